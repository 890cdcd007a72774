package conformance

import (
	"flag"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/conformance/ours"
	"github.com/jobsim/jobsim/internal/conformance/round"
	"github.com/jobsim/jobsim/internal/conformance/scenario"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// withinScenarios is the number of scenarios within which each mutation must be detected.
const withinScenarios = 500

// mutationSeed is independent of the -seed flag. With an arbitrary seed the scenarios might miss a
// mutation by chance, and that would not be a bug in jobsim.
var mutationSeed = flag.Uint64("mutation-seed", 1, "the `seed` of the scenarios that have to catch the wrong rules")

// mutation is a Job controller with a deliberate bug. It wraps the correct controller and alters its
// input or its output. The zero mutation has no bug.
type mutation struct {
	rule string
	// right is the correct controller, configured with the scenario's limits.
	right job.Controller
	// observe, if not nil, alters the input of both Plan and Settle. planSees alters only the input of Plan.
	observe, planSees func(*job.Observation)
	// replan, if not nil, alters the result of Plan. change alters the result of Settle.
	replan func(job.Observation, *job.Plan)
	change func(job.Observation, *job.Outcome)
	// start, if not nil, returns a fresh instance of a stateful mutation for each scenario.
	start func() mutation
}

func (m mutation) Plan(o job.Observation) job.Plan {
	seen := m.seen(o)
	if m.planSees != nil {
		m.planSees(&seen)
	}
	p := m.right.Plan(seen)
	if m.replan != nil {
		m.replan(seen, &p)
	}
	for i := range p.Delete {
		p.Delete[i].Pod = original(o, p.Delete[i].Pod)
	}
	return p
}

func (m mutation) Settle(o job.Observation, p job.Plan, r job.Results) job.Outcome {
	out := m.right.Settle(m.seen(o), p, r)
	for i := range out.Release {
		out.Release[i] = original(o, out.Release[i])
	}
	if m.change != nil {
		m.change(o, &out)
	}
	return out
}

func (m mutation) seen(o job.Observation) job.Observation {
	if m.observe != nil {
		m.observe(&o)
	}
	return o
}

// caughtBy compares the mutated controller with Kubernetes on up to n random scenarios. It returns the 1-based number
// of the first scenario in which they differ, or 0 if there is none. The parameter "run" seeds the scenarios.
func (m mutation) caughtBy(t *testing.T, run uint64, n int) int {
	for i := range n {
		s := scenario.Generate(round.SeedOf(run, "scenario", i))
		if i >= 50 && !m.changes(s) {
			// The mutation has no effect on this scenario, so skip the comparison with Kubernetes. The first 50
			// scenarios are never skipped, to check that the comparison reports no false differences.
			continue
		}
		if _, diff := compare(t, s, m.of(s)); diff != "" {
			return i + 1
		}
	}
	return 0
}

// of returns the mutated controller for one run of a scenario.
func (m mutation) of(s *scenario.Scenario) mutation {
	if m.start != nil {
		m = m.start()
	}
	m.right = ours.Controller(s.Limits)
	return m
}

// changes reports whether the mutation changes jobsim's trace of the scenario.
func (m mutation) changes(s *scenario.Scenario) bool {
	right, err := ours.Play(s, nil)
	wrong, wrongErr := ours.Play(s, m.of(s))
	return err != nil || wrongErr != nil || !scenario.Same(right, wrong)
}

// original returns the observed pod with p's UID, since p may be a modified copy.
func original(o job.Observation, p *pod.Pod) *pod.Pod {
	for _, q := range o.Pods {
		if q.UID == p.UID {
			return q
		}
	}
	return p
}

// mutations are deliberate bugs in the Job controller's basic rules.
var mutations = []mutation{
	{rule: "the limit is one too high", observe: limitOf(func(_ *job.Observation, limit int32) int32 { return limit + 1 })},
	{rule: "the limit is one too low", observe: limitOf(func(_ *job.Observation, limit int32) int32 { return max(0, limit-1) })},
	{rule: "the delay counts from the first failed pod, not the last", observe: delayFromFirst},
	{rule: "the deadline goes before the limit", change: deadlineFirst},
	{rule: "completions go before the limit", observe: limitOf(func(o *job.Observation, limit int32) int32 {
		if succeeded(o) >= wanted(o.Job) {
			return math.MaxInt32
		}
		return limit
	})},
	{rule: "pods not yet counted are forgotten", change: func(_ job.Observation, out *job.Outcome) {
		if out.Status != nil {
			status := *out.Status
			status.UncountedTerminatedPods = &job.UncountedTerminatedPods{}
			out.Status = &status
		}
	}},
}

// TestMutations injects each bug into jobsim's Job controller and checks that the comparison detects it.
func TestMutations(t *testing.T) {
	for _, m := range slices.Concat(mutations, editMutations, removalMutations()) {
		t.Run(m.rule, func(t *testing.T) {
			t.Parallel()
			n := m.caughtBy(t, *mutationSeed, withinScenarios)
			require.NotZero(t, n, "not caught")
			t.Logf("caught by scenario %d", n)
		})
	}
}

// limitOf returns an observe function that makes the controller see a different backoffLimit.
func limitOf(limit func(*job.Observation, int32) int32) func(*job.Observation) {
	return func(o *job.Observation) {
		j := *o.Job
		j.Spec.BackoffLimit = new(limit(o, *j.Spec.BackoffLimit))
		o.Job = &j
	}
}

// delayFromFirst gives all observed failed pods the earliest of their finish times, so that the back-off delay counts
// from the first failure instead of the last.
func delayFromFirst(o *job.Observation) {
	var first time.Time
	eachFailure(o.Pods, func(end *pod.ContainerStateTerminated) {
		if first.IsZero() || end.FinishedAt.Before(first) {
			first = end.FinishedAt
		}
	})
	pods := make([]*pod.Pod, len(o.Pods))
	for i, p := range o.Pods {
		changed := *p
		changed.Status.ContainerStatuses = nil
		for _, s := range p.Status.ContainerStatuses {
			if end := s.State.Terminated; end != nil && p.Status.Phase == pod.Failed {
				early := *end
				early.FinishedAt = first
				s.State.Terminated = &early
			}
			changed.Status.ContainerStatuses = append(changed.Status.ContainerStatuses, s)
		}
		pods[i] = &changed
	}
	o.Pods = pods
}

func eachFailure(pods []*pod.Pod, f func(*pod.ContainerStateTerminated)) {
	for _, p := range pods {
		for _, s := range p.Status.ContainerStatuses {
			if p.Status.Phase == pod.Failed && s.State.Terminated != nil {
				f(s.State.Terminated)
			}
		}
	}
}

// deadlineFirst changes the reason BackoffLimitExceeded to DeadlineExceeded if the Job's deadline has
// also passed.
func deadlineFirst(o job.Observation, out *job.Outcome) {
	deadline, start := o.Job.Spec.ActiveDeadlineSeconds, o.Job.Status.StartTime
	if deadline == nil || start == nil || o.Now.Sub(*start) < time.Duration(*deadline)*time.Second {
		return
	}
	for _, status := range []**job.Status{&out.Status, &out.Final} {
		if *status == nil {
			continue
		}
		changed := **status
		changed.Conditions = append([]job.Condition(nil), changed.Conditions...)
		for i := range changed.Conditions {
			if c := &changed.Conditions[i]; c.Reason == job.ReasonBackoffLimitExceeded {
				c.Reason, c.Message = job.ReasonDeadlineExceeded, "Job was active longer than specified deadline"
			}
		}
		*status = &changed
	}
}

// succeeded counts the pods that have succeeded so far.
func succeeded(o *job.Observation) int32 {
	n := o.Job.Status.Succeeded
	for _, p := range o.Pods {
		if p.Status.Phase == pod.Succeeded && p.HasFinalizer(job.TrackingFinalizer) {
			n++
		}
	}
	return n
}

// wanted returns the number of successful pods that complete the Job.
func wanted(j *job.Job) int32 {
	if j.Spec.Completions == nil {
		return 1
	}
	return *j.Spec.Completions
}
