package conformance

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/conformance/round"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// ranks are the criteria that order surplus pods for deletion. The first criterion that differs decides
// (upstream: controller.ActivePods). They are duplicated here so that a mutation can break one of them.
var ranks = []struct {
	name    string
	compare func(a, b *pod.Pod) int
}{
	{"on a node", by(func(p *pod.Pod) int { return count(p.Spec.NodeName != "") })},
	{"by phase", by(func(p *pod.Pod) int { return count(p.Status.Phase == pod.Running) })},
	{"ready", by(func(p *pod.Pod) int { return count(p.IsReady()) })},
	{"for how long ready", by(func(p *pod.Pod) int { return -seconds(readySince(p)) })},
	{"by restarts", func(a, b *pod.Pod) int { return slices.Compare(restarts(b), restarts(a)) }},
	{"by age", by(func(p *pod.Pod) int { return -seconds(p.CreationTimestamp) })},
}

func by(rank func(*pod.Pod) int) func(a, b *pod.Pod) int {
	return func(a, b *pod.Pod) int { return cmp.Compare(rank(a), rank(b)) }
}

func count(b bool) int {
	if b {
		return 1
	}
	return 0
}

// seconds returns t as Unix seconds, or 0 for the zero time.
func seconds(t time.Time) int {
	if t.IsZero() {
		return 0
	}
	return int(t.Unix())
}

func readySince(p *pod.Pod) time.Time {
	if c := p.Status.Condition(pod.Ready); c != nil && c.Status == jobsim.ConditionTrue {
		return c.LastTransitionTime
	}
	return time.Time{}
}

// restarts returns the highest restart count among the regular containers, and then among the sidecars.
func restarts(p *pod.Pod) []int32 {
	var regular, sidecars int32
	for _, c := range p.Status.ContainerStatuses {
		regular = max(regular, c.RestartCount)
	}
	for _, c := range p.Status.InitContainerStatuses {
		if p.Spec.HasSidecar(c.Name) {
			sidecars = max(sidecars, c.RestartCount)
		}
	}
	return []int32{regular, sidecars}
}

// removalMutations returns two mutations for each criterion in ranks: one reverses the criterion, and
// one omits it.
func removalMutations() []mutation {
	var all []mutation
	for i, r := range ranks {
		steps := make([]func(a, b *pod.Pod) int, len(ranks))
		for j := range ranks {
			steps[j] = ranks[j].compare
		}
		steps[i] = func(a, b *pod.Pod) int { return r.compare(b, a) }
		all = append(all, mutation{rule: "surplus pods: the other way round " + r.name, replan: removeBy(steps)})
		left := slices.Delete(slices.Clone(steps), i, i+1)
		all = append(all, mutation{rule: "surplus pods: not " + r.name, replan: removeBy(left)})
	}
	return all
}

// removeBy returns a replan function that picks the surplus pods again, ordered by steps. It skips
// Indexed Jobs, whose pods are ranked by index first.
func removeBy(steps []func(a, b *pod.Pod) int) func(job.Observation, *job.Plan) {
	return func(o job.Observation, p *job.Plan) {
		indexed := o.Job.Spec.CompletionMode != nil && *o.Job.Spec.CompletionMode == job.Indexed
		if indexed || !p.Findings.Managed || len(p.Delete) == 0 {
			return
		}
		var active []*pod.Pod
		for _, p := range o.Pods {
			owned := p.ControllerOf() == nil || p.ControllerOf().UID == o.Job.UID
			if owned && p.IsActive() && o.Job.Spec.Selector.Matches(p.Labels) {
				active = append(active, p)
			}
		}
		slices.SortStableFunc(active, func(a, b *pod.Pod) int {
			for _, step := range steps {
				if c := step(a, b); c != 0 {
					return c
				}
			}
			return 0
		})
		for i := range p.Delete {
			p.Delete[i].Pod = active[i]
			p.Delete[i].Ready = active[i].IsReady()
		}
	}
}

// TestMutationsOfNothing checks that harmless mutations pass, which shows that the comparison detects
// the injected bugs and not the injection itself.
func TestMutationsOfNothing(t *testing.T) {
	var right []func(a, b *pod.Pod) int
	for _, r := range ranks {
		right = append(right, r.compare)
	}
	for _, m := range []mutation{
		{rule: "nothing"},
		{rule: "surplus pods in the right order", replan: removeBy(right)},
		{rule: "statuses are copied", change: func(_ job.Observation, out *job.Outcome) { eachStatus(out, func(*job.Status) {}) }},
	} {
		t.Run(m.rule, func(t *testing.T) {
			t.Parallel()
			require.Zero(t, m.caughtBy(t, *round.Seed, withinScenarios))
		})
	}
}
