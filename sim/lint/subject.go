package lint

import (
	"cmp"
	"context"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/backoff"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/clone"
	"github.com/jobsim/jobsim/internal/firstrun"
	"github.com/jobsim/jobsim/internal/input/inventory"
	"github.com/jobsim/jobsim/internal/input/placeholders"
	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/policy"
	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/workload"
)

// subject is the Job or CronJob that is being checked.
type subject struct {
	ctx         context.Context
	work        workload.Workload
	controller  job.Controller
	crashLoop   backoff.CrashLoop
	release     int             // target Kubernetes minor version, or 0; see Checker.Kubernetes
	policies    []policy.Object // ResourceQuotas and LimitRanges in the object's namespace
	kind        string          // Job, CronJob, or the kind of a custom resource
	written     jobsim.TypeMeta // the apiVersion and kind as written in the manifest
	writtenSpec *job.Spec       // the Job spec as written in the manifest, without defaults
	meta        jobsim.ObjectMeta
	unknown     map[string]string   // the placeholders of the manifest, by the paths of their fields
	prefix      string              // path prefix of the Job's fields in the manifest
	cronJob     *cronjob.CronJob    // nil for a Job
	job         *job.Job            // for a CronJob, the Job from its template
	trials      *sweep.Tally        // cached results of simulating the Job; nil until runTrials is called
	runTime     time.Duration       // the annotated run time, or 0
	source      *inventory.Object   // the object's place among the others of its input, or nil if it is unknown
	template    *inventory.Template // nil unless the Job is a template in a custom resource
}

// newSubject returns a subject that holds a copy of o with its defaults set. It returns nil if o is
// not a Job or CronJob.
func (c Checker) newSubject(ctx context.Context, o jobsim.Object) *subject {
	s := &subject{ctx: ctx, work: c.Workload, release: c.Kubernetes, controller: c.Controller, crashLoop: c.CrashLoop}
	switch o := o.(type) {
	case *job.Job:
		if o == nil {
			return nil
		}
		s.kind = job.Kind
		s.meta = o.ObjectMeta
		s.writtenSpec = &o.Spec
		s.job = clone.Of(o)
	case *cronjob.CronJob:
		if o == nil {
			return nil
		}
		s.kind = cronjob.Kind
		s.meta = o.ObjectMeta
		s.writtenSpec = &o.Spec.JobTemplate.Spec
		s.prefix = "spec.jobTemplate."
		s.cronJob = clone.Of(o)
		s.cronJob.SetDefaults()
		s.job = sweep.Single(s.cronJob).(*job.Job)
	default:
		return nil
	}
	s.job.SetDefaults()
	s.written = *o.GetTypeMeta()
	s.unknown = placeholders.Of(&s.meta)
	s.runTime, _ = firstrun.RunTime(o) // package load reports an invalid value
	return s
}

// setSource records the subject's place among the objects of its input. source may be nil. If the Job
// is a template in a custom resource, the subject takes the kind of that resource.
func (s *subject) setSource(source *inventory.Object) {
	s.source = source
	if source != nil && source.Template != nil {
		s.kind = source.Kind
		s.template = source.Template
	}
}

// namespaceOf returns an object's namespace, or the default namespace if it has none.
func namespaceOf(m *jobsim.ObjectMeta) string { return cmp.Or(m.Namespace, sim.DefaultNamespace) }

// extraPodSpec returns the rarely used fields of the pod template. They are all zero if none is set.
func (s *subject) extraPodSpec() pod.ExtraSpec {
	return field.ValueOr(s.job.Spec.Template.Spec.Extra, pod.ExtraSpec{})
}

// deadline returns the Job's activeDeadlineSeconds. It reports false if the field is not set.
func (s *subject) deadline() (time.Duration, bool) {
	seconds := s.job.Spec.ActiveDeadlineSeconds
	if seconds == nil {
		return 0, false
	}
	return apitime.Seconds(*seconds), true
}

// ttl returns the Job's ttlSecondsAfterFinished. It reports false if the field is not set.
func (s *subject) ttl() (time.Duration, bool) {
	seconds := s.job.Spec.TTLSecondsAfterFinished
	if seconds == nil {
		return 0, false
	}
	return apitime.Seconds(int64(*seconds)), true
}

// hasConcurrencyPolicy reports whether the subject is a CronJob with the given policy.
func (s *subject) hasConcurrencyPolicy(policy cronjob.ConcurrencyPolicy) bool {
	return s.cronJob != nil && s.cronJob.Spec.ConcurrencyPolicy == policy
}

// isSuspendedCronJob reports whether the subject is a CronJob with suspend: true.
func (s *subject) isSuspendedCronJob() bool {
	return s.cronJob != nil && field.ValueOr(s.cronJob.Spec.Suspend, false)
}
