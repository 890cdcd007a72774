package scenario

import (
	"fmt"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// oddFeatures are the optional parts of a random scenario that imitate user mistakes, such as a pod template with
// fields that the Job controller sets itself, or edits to fields that belong to the system.
var oddFeatures = []feature{
	{"annotations of indexes in the template", 8, func(r *random, s *Scenario) {
		name := oneOf(r, job.CompletionIndexAnnotation, job.IndexFailureCountAnnotation, job.IndexIgnoredFailureCountAnnotation)
		s.Job.Spec.Template.Annotations = map[string]string{name: oneOf(r, "0", "1", "2")}
	}},
	{"the index's variable in the template", 8, func(_ *random, s *Scenario) {
		s.template().Containers[0].Env = []pod.EnvVar{{Name: "JOB_COMPLETION_INDEX", Value: "7"}}
	}},
	{"tracking finalizer in the template", 8, func(_ *random, s *Scenario) {
		s.Job.Spec.Template.Finalizers = []string{job.TrackingFinalizer}
	}},
	{"finalizer of the garbage collector", 8, func(r *random, s *Scenario) {
		s.Job.Finalizers = []string{oneOf(r, "orphan", "foregroundDeletion")}
	}},
	{"job edited at will", 10, func(r *random, s *Scenario) {
		for range 1 + r.IntN(3) {
			s.act(Action{At: r.when(s), Verb: Edit, Patch: oneOf(r, jobEdits...)})
		}
	}},
	{"pods edited at will", 10, func(r *random, s *Scenario) {
		for range 1 + r.IntN(3) {
			s.act(Action{At: r.when(s), Verb: EditPod, N: r.Int64N(5), Patch: oneOf(r, podEdits...)})
		}
	}},
	{"stray pod of an index", 8, func(r *random, s *Scenario) {
		s.act(Action{At: r.when(s), Verb: CreateStray, N: 2, Patch: oneOf(r, strayPods...)})
	}},
	{"resized again and again", 8, func(r *random, s *Scenario) {
		indexed(r, s)
		for range 3 + r.IntN(4) {
			n := r.IntN(12)
			s.act(Action{At: r.when(s), Verb: Edit, Patch: fmt.Sprintf(`{"spec":{"completions":%d,"parallelism":%d}}`, n, n)})
		}
	}},
	{"conditions set again and again", 8, func(r *random, s *Scenario) {
		for range 2 + r.IntN(4) {
			s.act(Action{At: r.when(s), Verb: SetCondition, N: r.Int64N(6), Patch: oneOf(r,
				"example.com/Broken=True", "example.com/Broken=False", "DisruptionTarget=True", "DisruptionTarget=False",
				"Ready=True", "Ready=False", "ContainersReady=True", "PodScheduled=False")})
		}
	}},
}

// jobEdits are merge patches for a Job. The API server rejects some always, and some only for certain Jobs.
var jobEdits = []string{
	`{"spec":{"podFailurePolicy":null}}`, `{"spec":{"successPolicy":null}}`, `{"spec":{"backoffLimitPerIndex":5}}`,
	`{"spec":{"parallelism":null}}`, `{"spec":{"backoffLimit":null}}`, `{"spec":{"suspend":null}}`,
	`{"spec":{"completions":2,"parallelism":2,"suspend":true}}`, `{"spec":{"completions":5,"parallelism":5,"suspend":false}}`,
	`{"spec":{"completions":0,"parallelism":0}}`, `{"spec":{"completions":1,"parallelism":1}}`,
	`{"spec":{"manualSelector":true}}`, `{"spec":{"manualSelector":null}}`, `{"spec":{"selector":null}}`,
	`{"spec":{"podReplacementPolicy":null}}`, `{"spec":{"activeDeadlineSeconds":0}}`,
	`{"metadata":{"finalizers":["example.com/hold"]}}`, `{"metadata":{"finalizers":null}}`,
	`{"metadata":{"finalizers":["foregroundDeletion"]}}`, `{"metadata":{"finalizers":["orphan"]}}`,
}

// podEdits are merge patches of a pod.
var podEdits = []string{
	`{"metadata":{"finalizers":null}}`, `{"metadata":{"finalizers":["example.com/hold"]}}`,
	`{"metadata":{"finalizers":["batch.kubernetes.io/job-tracking"]}}`,
	`{"metadata":{"ownerReferences":null}}`, `{"metadata":{"labels":null}}`,
	`{"metadata":{"annotations":{"batch.kubernetes.io/job-completion-index":"0"}}}`,
	`{"metadata":{"annotations":{"batch.kubernetes.io/job-index-failure-count":"-1"}}}`,
	`{"metadata":{"annotations":{"batch.kubernetes.io/job-index-ignored-failure-count":"5"}}}`,
}

// strayPods are JSON patches that give a user-created pod the annotations or finalizer of a Job's pod.
var strayPods = []string{
	`{"metadata":{"annotations":{"batch.kubernetes.io/job-completion-index":"0"}}}`,
	`{"metadata":{"annotations":{"batch.kubernetes.io/job-completion-index":"9"}}}`,
	`{"metadata":{"annotations":{"batch.kubernetes.io/job-completion-index":"1","batch.kubernetes.io/job-index-failure-count":"1"}}}`,
	`{"metadata":{"finalizers":["batch.kubernetes.io/job-tracking"]}}`,
}
