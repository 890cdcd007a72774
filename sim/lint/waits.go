package lint

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// maxWaits limits how many back-off delays are summed. That many delays already add up to years.
const maxWaits = 1_000_000

const (
	// defaultBackoffLimit is the backoffLimit of a Job that sets no limit.
	defaultBackoffLimit = 6
	// noBackoffLimit is the backoffLimit of a Job that sets only backoffLimitPerIndex.
	noBackoffLimit = math.MaxInt32
)

// serialLimit returns the value and field name of the limit that applies to consecutive failures:
// backoffLimitPerIndex, or backoffLimit if the Job runs one pod at a time. It returns 0 if there is
// no such limit.
func serialLimit(spec *job.Spec) (limit int32, name string) {
	jobLimit := field.ValueOr(spec.BackoffLimit, 0)
	podsAtOnce := field.ValueOr(spec.Parallelism, 1)
	if spec.Completions != nil {
		podsAtOnce = min(podsAtOnce, *spec.Completions)
	}
	isSerial := podsAtOnce == 1
	indexLimit := spec.BackoffLimitPerIndex
	switch {
	case indexLimit == nil:
		if isSerial {
			return jobLimit, "backoffLimit"
		}
	case spec.Template.Spec.RestartPolicy != pod.RestartNever: // only backoffLimit counts restarts
		if isSerial && jobLimit != noBackoffLimit {
			return jobLimit, "backoffLimit"
		}
	default: // each index runs one pod at a time, unless backoffLimit ends the Job first
		if podsAtOnce > 0 && *indexLimit <= jobLimit {
			return *indexLimit, "backoffLimitPerIndex"
		}
	}
	return 0, ""
}

// waits returns the back-off delays between the attempts of a Job or index that always fails, until
// its backoff limit is exceeded. It returns nil if the delays are unknown because parallel pods or
// containers count toward the same limit, or if the controller ignores the limit.
func (s *subject) waits() (list []time.Duration) {
	if s.controller.IgnoreBackoffLimit {
		return nil
	}
	spec := &s.job.Spec
	serial, _ := serialLimit(spec)
	limit := min(int(serial), maxWaits)
	if spec.Template.Spec.RestartPolicy == pod.RestartNever {
		for n := range limit {
			list = append(list, s.controller.ReplaceAfter(n+1))
		}
		return list
	}
	if len(spec.Template.Spec.Containers) != 1 || len(spec.Template.Spec.InitContainers) > 0 {
		return nil
	}
	// The Job fails when the restart count reaches the limit, or at the first restart if the limit
	// is 0. The first restart is immediate, and back-off applies to the later restarts.
	for n := range limit {
		list = append(list, s.crashLoop.Delays().After(n))
	}
	return list
}

// shortestWaits returns the shortest sequence of back-off delays in which the Job can reach its
// backoff limit. A successful pod resets the back-off but not the failure count, so each delay can
// repeat once per completion. In that case, note is a remark for the lint message.
func (s *subject) shortestWaits() (list []time.Duration, note string) {
	spec := &s.job.Spec
	waits := s.waits()
	completions := int(field.ValueOr(spec.Completions, 1))
	hasJobWideBackOff := spec.BackoffLimitPerIndex == nil && spec.Template.Spec.RestartPolicy == pod.RestartNever
	canReset := hasJobWideBackOff && completions > 1
	if !canReset || !slices.IsSorted(waits) { // a reset saves time only if the delays grow
		return waits, ""
	}
	for n := range waits { // for 2 completions: 10s, 10s, 20s, 20s, …
		list = append(list, waits[n/completions])
	}
	return list, fmt.Sprintf(" at least (they restart for each of %d completions)", completions)
}

// within returns the longest prefix of the back-off delays in list whose sum is at most deadline.
func within(list []time.Duration, deadline time.Duration) []time.Duration {
	remaining := deadline
	for i, wait := range list {
		remaining -= wait
		if remaining < 0 {
			return list[:i]
		}
	}
	return list
}

// sum returns the total of the delays, or the longest Duration if the total is longer than that.
func sum(waits []time.Duration) time.Duration {
	var total time.Duration
	for _, wait := range waits {
		total += min(wait, math.MaxInt64-total)
	}
	return total
}

// describeSum shows how the delays add up, as in "10s + 20s + 40s + … + 5m20s = 10m30s".
func describeSum(waits []time.Duration) string {
	const leading = 3 // how many delays are shown before the ellipsis
	var terms []string
	for i, wait := range waits {
		isLast := i == len(waits)-1
		if i < leading || isLast {
			terms = append(terms, wait.String())
		} else if i == leading {
			terms = append(terms, "…")
		}
	}
	return strings.Join(terms, " + ") + " = " + sum(waits).String()
}

// setsLimit reports whether the manifest sets backoffLimit or backoffLimitPerIndex explicitly. The
// linter does not report a deadline that conflicts only with the default limit.
func (s *subject) setsLimit() bool {
	return s.writtenSpec.BackoffLimit != nil || s.writtenSpec.BackoffLimitPerIndex != nil
}

// limitUnreachable finds a deadline that expires before the last allowed attempt can begin.
func (s *subject) limitUnreachable() *Finding {
	deadline, hasDeadline := s.deadline()
	if !hasDeadline || !s.setsLimit() {
		return nil
	}
	waits, note := s.shortestWaits()
	// Timestamps are stored in whole seconds, so each delay can be up to a second shorter.
	rounding := apitime.Seconds(int64(len(waits)))
	if deadline >= sum(waits)-rounding {
		return nil
	}
	spec := &s.job.Spec
	highestUseful := len(within(waits, deadline))
	if spec.Template.Spec.RestartPolicy != pod.RestartNever {
		highestUseful++ // the restart that reaches the limit does not run
	}
	limit, name := serialLimit(spec)
	message := fmt.Sprintf("a %s of %d is never reached: activeDeadlineSeconds ends the Job ", name, limit)
	if int(limit) > highestUseful {
		message += fmt.Sprintf("first; a limit above %d makes no difference", highestUseful)
	} else {
		message += "before the restart that would reach it"
	}
	return &Finding{
		Field:      s.prefix + "spec." + name,
		Message:    message,
		Arithmetic: fmt.Sprintf("the waits before the limit are %s%s, and the deadline is %s", describeSum(waits), note, deadline),
	}
}

// logsVanish finds a Job with restartPolicy OnFailure whose backoff limit or deadline would delete
// the failing pod and its logs.
func (s *subject) logsVanish() *Finding {
	isOnFailure := s.job.Spec.Template.Spec.RestartPolicy == pod.RestartOnFailure
	isOverridden := slices.ContainsFunc(s.containers(), container.overridesRestartPolicy)
	if !isOnFailure || isOverridden {
		return nil
	}
	setting, effect := s.endOfRestarts()
	if setting == "" {
		return nil
	}
	return &Finding{
		Field:      s.prefix + "spec.template.spec.restartPolicy",
		Message:    "with OnFailure, a Job that fails deletes its pod and the logs that say why; Never keeps failed pods",
		Arithmetic: s.prefix + s.pathInResource(setting) + ": " + effect,
	}
}

// endOfRestarts returns the path of the setting that ends a Job whose container keeps restarting, and
// describes its effect. The path is "" if no setting is known to end the Job.
func (s *subject) endOfRestarts() (setting, effect string) {
	const limitField, deadlineField = "spec.backoffLimit", "spec.activeDeadlineSeconds"
	limit := field.ValueOr(s.job.Spec.BackoffLimit, defaultBackoffLimit)
	if limit == noBackoffLimit {
		deadline, hasDeadline := s.deadline()
		if !hasDeadline || s.isUnknown(deadlineField) {
			return "", ""
		}
		return deadlineField, fmt.Sprintf("no limit counts restarts, and the pods are deleted after %s", deadline)
	}
	if s.isUnknown(limitField) {
		return limitField, "the limit counts restarts, and the pod is deleted when they reach it"
	}
	lastRestart := max(1, limit) // a limit of 0 also ends the Job at the first restart
	return limitField, fmt.Sprintf("the limit is %d, and it counts restarts: the pod is deleted at restart %d", limit, lastRestart)
}

// uncountedLimit finds a backoffLimitPerIndex that has no effect because restartPolicy is OnFailure
// (upstream: isIndexFailed, which counts only failed pods, and pastBackoffLimitOnFailure).
func (s *subject) uncountedLimit() *Finding {
	spec := &s.job.Spec
	if spec.BackoffLimitPerIndex == nil || spec.Template.Spec.RestartPolicy != pod.RestartOnFailure {
		return nil
	}
	return &Finding{
		Field:      s.prefix + "spec.backoffLimitPerIndex",
		Message:    "with OnFailure, a failing index never reaches its limit, because restarts do not count; use restartPolicy: Never",
		Arithmetic: fmt.Sprintf("the limit is %d, and it counts the failed pods of each index, not the restarts in them", *spec.BackoffLimitPerIndex),
	}
}

// ttlTooShort finds a ttlSecondsAfterFinished that is shorter than the Job's longest back-off
// delay.
func (s *subject) ttlTooShort() *Finding {
	ttl, hasTTL := s.ttl()
	if !hasTTL {
		return nil
	}
	waits := s.waits()
	if deadline, ok := s.deadline(); ok {
		waits = within(waits, deadline)
	}
	if len(waits) == 0 || !slices.IsSorted(waits) { // the finding assumes that the last delay is the longest
		return nil
	}
	longest := waits[len(waits)-1]
	if ttl >= longest {
		return nil
	}
	lastAttempt := len(waits) + 1
	return &Finding{
		Field:      s.prefix + "spec.ttlSecondsAfterFinished",
		Message:    "the finished Job is deleted sooner than it waits between attempts, so an occasional check can miss its result and logs",
		Arithmetic: fmt.Sprintf("the longest wait, before attempt %d, is %s; the Job is kept for %s", lastAttempt, longest, ttl),
	}
}

// concise formats a duration without units that are zero at its end, as in "7m".
func concise(d time.Duration) string { return legible.TrimZeros(legible.Duration(d)) }
