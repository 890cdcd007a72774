package scenario

import (
	"fmt"
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// indexFeatures are the optional parts of a random scenario that test Indexed Jobs, podFailurePolicy and successPolicy.
var indexFeatures = []feature{
	{"completionMode NonIndexed", 8, func(_ *random, s *Scenario) { s.Job.Spec.CompletionMode = new(job.NonIndexed) }},
	{"completionMode Indexed", 15, indexed},
	{"backoffLimitPerIndex", 10, limitPerIndex},
	{"maxFailedIndexes", 8, func(r *random, s *Scenario) {
		limitPerIndex(r, s)
		s.Job.Spec.MaxFailedIndexes = r.int32(0, min(3, *s.Job.Spec.Completions))
	}},
	{"maxFailedIndexes changed", 8, func(r *random, s *Scenario) {
		if r.percent(70) {
			limitPerIndex(r, s)
			r.some(s, func(b *Behavior) { b.fail(r) })
		}
		for range 1 + r.IntN(2) {
			s.act(Action{At: r.when(s), Verb: Edit, Patch: oneOf(r,
				`{"spec":{"maxFailedIndexes":null}}`, `{"spec":{"maxFailedIndexes":0}}`,
				`{"spec":{"maxFailedIndexes":1}}`, `{"spec":{"maxFailedIndexes":2}}`, `{"spec":{"maxFailedIndexes":9}}`,
			)})
		}
	}},
	{"podFailurePolicy", 14, failurePolicy},
	{"a condition set on a pod", 8, func(r *random, s *Scenario) {
		s.act(Action{At: r.when(s), Verb: SetCondition, N: r.Int64N(5), Patch: oneOf(r, conditions...)})
	}},
	{"successPolicy", 8, successPolicy},
	{"completions and parallelism changed together", 8, resized},
	{"completions and parallelism changed together again", 8, resized},
	{"an index without its pod", 8, func(r *random, s *Scenario) {
		indexed(r, s)
		s.act(Action{At: r.when(s), Verb: EditPod, N: r.Int64N(5), Patch: oneOf(r,
			`{"metadata":{"annotations":{"batch.kubernetes.io/job-completion-index":"1"}}}`,
			`{"metadata":{"annotations":{"batch.kubernetes.io/job-completion-index":"9"}}}`,
			`{"metadata":{"annotations":{"batch.kubernetes.io/job-completion-index":"x"}}}`,
			`{"metadata":{"annotations":{"batch.kubernetes.io/job-completion-index":null}}}`,
			`{"metadata":{"annotations":{"batch.kubernetes.io/job-index-failure-count":"7"}}}`,
		)})
	}},
}

func isIndexed(j *job.Job) bool {
	return j.Spec.CompletionMode != nil && *j.Spec.CompletionMode == job.Indexed
}

// indexed makes the Job an Indexed Job.
func indexed(r *random, s *Scenario) {
	s.Job.Spec.CompletionMode = new(job.Indexed)
	if s.Job.Spec.Completions == nil {
		s.Job.Spec.Completions = r.int32(1, 6)
	}
}

// noCompletions sets the Job's completions to 0. Half the time the Job is also Indexed and suspended,
// and is scaled up before it resumes.
func noCompletions(r *random, s *Scenario) {
	s.Job.Spec.Completions = new(int32)
	if r.percent(50) {
		return
	}
	s.Job.Spec.CompletionMode, s.Job.Spec.Parallelism, s.Job.Spec.Suspend = new(job.Indexed), new(int32), new(true)
	n, at := 1+r.IntN(5), r.anyTime()
	s.act(Action{At: at, Verb: Edit, Patch: fmt.Sprintf(`{"spec":{"completions":%d,"parallelism":%d}}`, n, n)})
	s.act(Action{At: at + oneOf(r, 0, 1, r.upTo(10)), Verb: Resume})
}

// limitPerIndex makes the Job Indexed and sets backoffLimitPerIndex.
func limitPerIndex(r *random, s *Scenario) {
	indexed(r, s)
	s.Job.Spec.BackoffLimitPerIndex = r.int32(0, 3)
	if r.percent(60) {
		s.Job.Spec.BackoffLimit = nil
	}
}

// conditions lists pod conditions that a user may set. Pod failure policy rules match on them.
var conditions = []string{
	"example.com/Broken=True", "example.com/Broken=True", "example.com/Broken=False", "example.com/Broken=Unknown",
	"DisruptionTarget=True", "DisruptionTarget=False", "not a type=True",
}

// failurePolicy gives the Job a podFailurePolicy and usually makes some of its pods fail. It often sets
// a condition on one pod too.
func failurePolicy(r *random, s *Scenario) {
	spec := &s.Job.Spec
	if r.percent(35) {
		limitPerIndex(r, s)
	}
	if r.percent(70) {
		r.some(s, func(b *Behavior) { b.fail(r) })
	}
	spec.Template.Spec.RestartPolicy = pod.RestartNever
	if spec.PodReplacementPolicy != nil {
		spec.PodReplacementPolicy = new(job.ReplaceFailed)
	}
	spec.PodFailurePolicy = &job.PodFailurePolicy{}
	for range 1 + r.IntN(4) {
		spec.PodFailurePolicy.Rules = append(spec.PodFailurePolicy.Rules, failureRule(r, s))
	}
	if r.percent(40) {
		s.act(Action{At: r.when(s), Verb: SetCondition, N: r.Int64N(5), Patch: oneOf(r, conditions...)})
	}
}

func failureRule(r *random, s *Scenario) job.PodFailurePolicyRule {
	rule := job.PodFailurePolicyRule{Action: oneOf(r, job.ActionCount, job.ActionIgnore, job.ActionIgnore, job.ActionFailJob)}
	if s.Job.Spec.BackoffLimitPerIndex != nil && r.percent(40) {
		rule.Action = job.ActionFailIndex
	}
	if r.percent(35) {
		rule.OnPodConditions = []job.PodFailurePolicyOnPodCondition{{Type: oneOf[pod.ConditionType](r, pod.DisruptionTarget, "example.com/Broken")}}
		if r.percent(30) {
			rule.OnPodConditions[0].Status = oneOf(r, jobsim.ConditionTrue, jobsim.ConditionFalse)
		}
		if r.percent(30) { // Ready=False matches most failed pods
			rule.OnPodConditions = append(rule.OnPodConditions, job.PodFailurePolicyOnPodCondition{Type: pod.Ready, Status: jobsim.ConditionFalse})
		}
		return rule
	}
	rule.OnExitCodes = &job.PodFailurePolicyOnExitCodes{
		Operator: oneOf(r, job.ExitCodesIn, job.ExitCodesIn, job.ExitCodesNotIn),
		Values:   oneOf(r, []int32{1}, []int32{2, 3}, []int32{1, 143}, []int32{3, 137, 143}),
	}
	if r.percent(25) {
		t := s.template()
		all := slices.Concat(t.InitContainers, t.Containers)
		rule.OnExitCodes.ContainerName = new(oneOf(r, all...).Name)
	}
	return rule
}

// successPolicy makes the Job Indexed and gives it a random successPolicy.
func successPolicy(r *random, s *Scenario) {
	indexed(r, s)
	n := max(1, *s.Job.Spec.Completions)
	s.Job.Spec.SuccessPolicy = &job.SuccessPolicy{}
	for range 1 + r.IntN(2) {
		var rule job.SuccessPolicyRule
		named := n
		if r.percent(60) {
			first := r.Int32N(n)
			last := first + r.Int32N(n-first)
			rule.SucceededIndexes, named = new(fmt.Sprintf("%d-%d", first, last)), last-first+1
			if first == last {
				rule.SucceededIndexes = new(fmt.Sprint(first))
			}
		}
		if rule.SucceededIndexes == nil || r.percent(40) {
			rule.SucceededCount = r.int32(1, max(1, named))
		}
		s.Job.Spec.SuccessPolicy.Rules = append(s.Job.Spec.SuccessPolicy.Rules, rule)
	}
}

// resized changes the completions and parallelism of an Indexed Job in a single edit.
func resized(r *random, s *Scenario) {
	indexed(r, s)
	n := r.IntN(9)
	s.act(Action{At: r.when(s), Verb: Edit, Patch: fmt.Sprintf(`{"spec":{"completions":%d,"parallelism":%d}}`, n, n)})
}
