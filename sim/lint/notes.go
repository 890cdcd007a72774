package lint

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/apikinds"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim"
)

// everyMinute finds a schedule that restricts the hour but not the minute. It accepts a plain range
// of hours, as in "* 9-17 * * *", where every minute is probably meant.
func (s *subject) everyMinute() *Finding {
	fields := s.scheduleFields()
	if len(fields) != 5 || fields[0] != "*" {
		return nil
	}
	hour := fields[1]
	if hour == "*" || hour == "?" || strings.Contains(hour, "-") && !strings.Contains(hour, "/") {
		return nil
	}
	return &Finding{
		Field:      "spec.schedule",
		Message:    fmt.Sprintf("the schedule fires every minute of each hour that it names; for one run in each, write %q", "0 "+strings.Join(fields[1:], " ")),
		Arithmetic: fmt.Sprintf("the minute field of %q is *, which matches 60 minutes", s.cronJob.Spec.Schedule),
	}
}

// wholeStep matches a field of a schedule that steps through all minutes or hours.
var wholeStep = regexp.MustCompile(`^(?:[*?]|(\d+)(?:-(\d+))?)/(\d+)$`)

// unevenStep finds a step that does not divide the hour or the day. Cron starts counting again in each.
func (s *subject) unevenStep() *Finding {
	fields := s.scheduleFields()
	if len(fields) != 5 {
		return nil
	}
	for i, unit := range []struct {
		size         int
		name, period string
	}{{60, "minute", "hour"}, {24, "hour", "day"}} {
		m := wholeStep.FindStringSubmatch(fields[i])
		if m == nil || m[2] != "" && m[2] != strconv.Itoa(unit.size-1) {
			continue
		}
		first, _ := strconv.Atoi(m[1])
		step, _ := strconv.Atoi(m[3])
		if first >= step || unit.size%step == 0 {
			continue
		}
		last := unit.size - 1 - (unit.size-1-first)%step
		found := &Finding{
			Field:      "spec.schedule",
			Message:    fmt.Sprintf("the schedule does not fire every %d %ss: the step starts again each %s", step, unit.name, unit.period),
			Arithmetic: fmt.Sprintf("with %s, the gaps are %d and %s", fields[i], step, legible.Count(unit.size-last+first, unit.name)),
		}
		if first == last {
			found.Arithmetic = fmt.Sprintf("%s matches only %s %d of the %s", fields[i], unit.name, first, unit.period)
		} else if _, err := strconv.Atoi(fields[1]); err == nil {
			continue // in a single hour, the gaps are even
		}
		return found
	}
	return nil
}

// noFailedHistory finds a CronJob that keeps no failed Job.
func (s *subject) noFailedHistory() *Finding {
	if s.cronJob == nil || field.ValueOr(s.cronJob.Spec.FailedJobsHistoryLimit, 1) != 0 {
		return nil
	}
	return &Finding{
		Field:      "spec.failedJobsHistoryLimit",
		Message:    "a failed Job and its logs are deleted at once; keep at least 1 to see why it failed",
		Arithmetic: "the limit is 0, and a Job's pods are deleted with it",
	}
}

// deadlineCaveat follows the advice to give a CronJob with Forbid a deadline.
const deadlineCaveat = ". A deadline ends a hang, but not a pod on a lost node, which blocks until the node returns or is removed; see jobsim whatif"

// forbidNoDeadline finds a CronJob with concurrencyPolicy Forbid and no deadline to end a hung Job.
func (s *subject) forbidNoDeadline() *Finding {
	if s.cronJob == nil || s.cronJob.Spec.ConcurrencyPolicy != cronjob.ForbidConcurrent ||
		s.job.Spec.ActiveDeadlineSeconds != nil || s.job.Spec.Template.Spec.ActiveDeadlineSeconds != nil {
		return nil
	}
	return &Finding{
		Field:      "spec.concurrencyPolicy",
		Message:    "with Forbid, one Job that hangs blocks all later runs; set spec.jobTemplate.spec.activeDeadlineSeconds" + deadlineCaveat,
		Arithmetic: "neither the Job nor its pods have activeDeadlineSeconds, and startingDeadlineSeconds never ends a Job",
	}
}

// removedAPI finds an apiVersion that no current API server has.
func (s *subject) removedAPI() *Finding {
	release := apikinds.RemovedIn(s.written.APIVersion, s.written.Kind)
	if release == "" {
		return nil
	}
	severity := Note
	if minor, _ := strconv.Atoi(strings.TrimPrefix(release, "1.")); s.release >= minor {
		severity = Error
	}
	return &Finding{
		Severity:   severity,
		Field:      "apiVersion",
		Message:    fmt.Sprintf("a current cluster refuses this manifest; write a %s of batch/v1", s.kind),
		Arithmetic: fmt.Sprintf("%s %s was removed in Kubernetes %s", s.written.APIVersion, s.written.Kind, release),
	}
}

// eitherDay reports a schedule that restricts both the day of the month and the day of the week.
// Cron fires if either matches.
func (s *subject) eitherDay() *Finding {
	fields := s.scheduleFields()
	if len(fields) != 5 || isWildcard(fields[2]) || isWildcard(fields[4]) {
		return nil
	}
	return &Finding{
		Field:      "spec.schedule",
		Message:    "the schedule fires on days that match the day of the month or the day of the week, not only on days that match both",
		Arithmetic: fmt.Sprintf("the day of the month is %s and the day of the week is %s; set one to * and check it in the container", fields[2], fields[4]),
	}
}

// scheduleFields returns the fields of the schedule, or nil for a Job.
func (s *subject) scheduleFields() []string {
	if s.cronJob == nil {
		return nil
	}
	return strings.Fields(s.cronJob.Spec.Schedule)
}

// isWildcard reports whether the cron library treats a field as unrestricted.
func isWildcard(field string) bool {
	return slices.ContainsFunc(strings.Split(field, ","), func(part string) bool {
		part = strings.TrimSuffix(part, "/1")
		return part == "*" || part == "?"
	})
}

// clockChange reports a scheduled time that a daylight saving change skips or repeats in the first
// simulated year. Schedules that fire in every hour are unaffected and are not reported.
func (s *subject) clockChange() *Finding {
	fields := s.scheduleFields()
	if len(fields) == 0 || fields[0] == "@hourly" || len(fields) == 5 && (isWildcard(fields[1]) || fields[1] == "0-23") {
		return nil
	}
	schedule, err := cronjob.Controller{}.Schedule(s.cronJob)
	if err != nil {
		return nil
	}
	var effects []string
	for at := sim.DefaultStart.In(schedule.Location()); ; {
		if _, at = at.ZoneBounds(); at.IsZero() || at.After(sim.DefaultStart.AddDate(1, 0, 0)) {
			break
		}
		if effect := s.effectOfChange(at); effect != "" {
			effects = append(effects, effect)
		}
	}
	if effects == nil {
		return nil
	}
	return &Finding{
		Field:      "spec.schedule",
		Message:    fmt.Sprintf("a clock change in %s skips or repeats a run; choose another hour, or timeZone: Etc/UTC", schedule.Location()),
		Arithmetic: strings.Join(effects, ", and "),
	}
}

// effectOfChange describes the first scheduled time that the clock change at t skips or repeats.
func (s *subject) effectOfChange(t time.Time) string {
	slots, err := cronjob.Controller{}.Slots(s.cronJob, cronjob.Interval{From: t.Add(-3 * time.Hour), To: t.Add(3 * time.Hour)})
	if err != nil {
		return ""
	}
	const layout = "15:04 on 2006-01-02"
	for slot := range slots {
		if slot.Outcome == cronjob.SlotIsLeftOut {
			return slot.Time.Format(layout) + " is skipped"
		}
		if slot.Repeated {
			return slot.Time.Format(layout) + " occurs twice"
		}
	}
	return ""
}
