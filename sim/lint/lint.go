// Package lint finds Job and CronJob settings that the API server accepts but
// that are unlikely to work as intended, such as a backoffLimit that cannot be
// reached before activeDeadlineSeconds. Each [Finding] includes the calculation
// that supports it.
//
//	findings, err := lint.Check(ctx, objects, work)
//
// Most rules need only the manifest. Checks that depend on how long containers
// run simulate the Job [Trials] times, and their findings say so. These checks
// are skipped if the workload is nil.
//
// Back-off delays are computed only if they are predictable: for Jobs that run
// one pod at a time or that set backoffLimitPerIndex. [LimitUnreachable] and
// [TTLTooShort] apply only to those Jobs.
//
// To silence rules for a Job or CronJob, list them in an annotation:
//
//	jobsim.dev/lint-ignore: logs-vanish,ttl-too-short
package lint

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/clone"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/policy"
	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/workload"
)

// IgnoreAnnotation is the annotation that silences rules for a Job or CronJob.
// Its value is a comma-separated list of rule names.
const IgnoreAnnotation = "jobsim.dev/lint-ignore"

// Trials is the number of times a Job is simulated for checks that depend on
// container run times.
const Trials = 20

// Rule is the name of a lint check.
type Rule string

// The lint rules.
const (
	// LimitUnreachable reports a backoffLimit or backoffLimitPerIndex that can
	// never be reached, because the back-off delays alone exceed
	// activeDeadlineSeconds.
	LimitUnreachable Rule = "limit-unreachable"
	// DeadlineTooShort reports an activeDeadlineSeconds that expires before most
	// successful runs would finish, or before the Job can use all its retries.
	// It counts both run times and back-off delays.
	DeadlineTooShort Rule = "deadline-too-short"
	// LogsVanish reports a Job with restartPolicy OnFailure. If such a Job
	// reaches its backoffLimit or deadline, its pod is deleted and the logs are
	// lost.
	LogsVanish Rule = "logs-vanish"
	// UncountedLimit reports a backoffLimitPerIndex combined with restartPolicy
	// OnFailure. The limit counts failed pods, so container restarts never reach
	// it.
	UncountedLimit Rule = "uncounted-limit"
	// TTLTooShort reports a ttlSecondsAfterFinished that is shorter than the Job's longest
	// back-off delay. A client that polls the Job once per back-off delay may find it deleted
	// before seeing its result.
	TTLTooShort Rule = "ttl-too-short"
	// ForbidStarves reports a CronJob with concurrencyPolicy Forbid whose Jobs
	// can run longer than the interval between scheduled times, which causes
	// runs to be skipped.
	ForbidStarves Rule = "forbid-starves"
	// NeverFires reports a CronJob that never creates a Job, because of its
	// schedule or its startingDeadlineSeconds.
	NeverFires Rule = "never-fires"
	// EveryMinute reports a schedule such as "* */3 * * *", which runs every
	// minute of the selected hours instead of once in each.
	EveryMinute Rule = "every-minute"
	// ForbidNoDeadline reports a CronJob with concurrencyPolicy Forbid and no
	// activeDeadlineSeconds. One hung Job then blocks all later Jobs.
	ForbidNoDeadline Rule = "forbid-no-deadline"
	// RemovedAPI reports an apiVersion that Kubernetes no longer serves. Package manifest
	// converts such objects to batch/v1 as it reads them, which hides the problem. To get this
	// finding, copy the original APIVersion and Kind from the object's manifest.Origin back into
	// the object before calling [Check].
	RemovedAPI Rule = "removed-api"
	// PodsRefused reports a Job that can never get a pod, because a ResourceQuota or LimitRange
	// among the objects refuses it. It is a note because those objects may be meant for another
	// variant of the Job.
	PodsRefused Rule = "pods-refused"
)

// Severity says how serious a finding is.
type Severity string

// The severities.
const (
	// Error marks a setting that cannot work as written.
	Error Severity = "error"
	// Note marks a setting that can be surprising but is often intentional.
	Note Severity = "note"
)

// Rules lists all lint rules, in the order in which [Check] reports them.
var Rules = []Rule{LimitUnreachable, DeadlineTooShort, LogsVanish, UncountedLimit, TTLTooShort, ForbidStarves, NeverFires, EveryMinute, ForbidNoDeadline, RemovedAPI, PodsRefused}

// Finding describes one problem that a rule found in a Job or CronJob.
type Finding struct {
	// Rule is the rule that produced the finding.
	Rule Rule `json:"rule"`
	// Kind, Namespace and Name identify the Job or CronJob.
	Kind      string `json:"kind"`
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	// Field is the path of the offending field, such as spec.backoffLimit.
	Field string `json:"field"`
	// Message describes the problem and its consequence.
	Message string `json:"message"`
	// Arithmetic is the calculation or evidence that supports Message.
	Arithmetic string `json:"arithmetic"`
	// Severity says how serious the finding is. It is [Note] for the rules LogsVanish,
	// TTLTooShort, EveryMinute, ForbidNoDeadline, RemovedAPI and PodsRefused, and [Error] for the
	// other rules.
	Severity Severity `json:"severity"`
}

// Check lints the Jobs and CronJobs in objects. It uses ResourceQuotas and
// LimitRanges for [PodsRefused], and ignores other kinds. The findings are
// ordered by object, and then as in [Rules].
//
// The workload work supplies container run times. If it is nil, Check skips the checks that
// depend on run times. Those checks simulate the Job, and Check returns an error if a simulation
// cannot be run or ctx is canceled during one.
func Check(ctx context.Context, objects []jobsim.Object, work workload.Workload) ([]Finding, error) {
	if ctx == nil {
		ctx = context.Background()
	}
	var findings []Finding
	policies := resourcePolicies(objects)
	for _, o := range objects {
		s := subject{ctx: ctx, work: work, policies: policies}
		switch o := o.(type) {
		case *job.Job:
			if o == nil {
				continue
			}
			s.kind, s.meta, s.job = "Job", o.ObjectMeta, clone.Of(o)
		case *cronjob.CronJob:
			if o == nil {
				continue
			}
			s.kind, s.meta, s.cronJob = "CronJob", o.ObjectMeta, clone.Of(o)
			s.cronJob.SetDefaults()
			s.job = sweep.Single(s.cronJob).(*job.Job)
			s.prefix = "spec.jobTemplate."
		default:
			continue
		}
		s.written = *o.GetTypeMeta()
		s.job.SetDefaults()
		found, err := s.check()
		if err != nil {
			return nil, err
		}
		findings = append(findings, found...)
	}
	return findings, nil
}

// subject is an object that is looked at.
type subject struct {
	ctx      context.Context
	work     workload.Workload
	policies []policy.Object
	kind     string
	written  jobsim.TypeMeta
	meta     jobsim.ObjectMeta
	prefix   string           // of the fields of the Job
	cronJob  *cronjob.CronJob // nil: it is a Job
	job      *job.Job         // for a CronJob, the Job from its template
	trials   *sweep.Tally     // once they have been run
}

// check looks for each rule that is not ignored.
func (s *subject) check() ([]Finding, error) {
	ignored := strings.FieldsFunc(s.meta.Annotations[IgnoreAnnotation], func(r rune) bool { return r == ',' || r == ' ' })
	var findings []Finding
	for _, look := range looks {
		if slices.Contains(ignored, string(look.rule)) || look.ofJobs && s.job.ManagedByExternalController() {
			continue
		}
		found, err := look.find(s)
		if err != nil {
			return nil, err
		}
		if found == nil {
			continue
		}
		if look.rule == ForbidNoDeadline && slices.ContainsFunc(findings, func(f Finding) bool { return f.Rule == ForbidStarves }) {
			continue // that finding already asks for a deadline
		}
		found.Rule, found.Kind, found.Name, found.Namespace = look.rule, s.kind, s.meta.Name, cmp.Or(s.meta.Namespace, sim.DefaultNamespace)
		found.Severity = look.severity
		findings = append(findings, *found)
	}
	return findings, nil
}

// looks are the rules and how each is looked for; a nil Finding is none. Those of Jobs are
// about what the built-in Job controller does, so that a Job of another one has none of them.
var looks = []struct {
	rule     Rule
	severity Severity
	ofJobs   bool
	find     func(*subject) (*Finding, error)
}{
	{LimitUnreachable, Error, true, pure((*subject).limitUnreachable)},
	{DeadlineTooShort, Error, true, (*subject).deadlineTooShort},
	{LogsVanish, Note, true, pure((*subject).logsVanish)},
	{UncountedLimit, Error, true, pure((*subject).uncountedLimit)},
	{TTLTooShort, Note, true, pure((*subject).ttlTooShort)},
	{ForbidStarves, Error, true, (*subject).forbidStarves},
	{NeverFires, Error, false, pure((*subject).neverFires)},
	{EveryMinute, Note, false, pure((*subject).everyMinute)},
	{ForbidNoDeadline, Note, true, pure((*subject).forbidNoDeadline)},
	{RemovedAPI, Note, false, pure((*subject).removedAPI)},
	{PodsRefused, Note, true, (*subject).podsRefused},
}

// pure makes a look of one that cannot go wrong.
func pure(find func(*subject) *Finding) func(*subject) (*Finding, error) {
	return func(s *subject) (*Finding, error) { return find(s), nil }
}
