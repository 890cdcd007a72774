package bounds_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/bounds"
	"github.com/jobsim/jobsim/sim/workload"
)

// TestPods checks exact bounds for Jobs with several containers, a pod deadline, or a failure or success
// policy. A bound of 0 in the table is not checked.
func TestPods(t *testing.T) {
	runs := workload.Extent{Shortest: 10 * second, Longest: 60 * second, MaySucceed: true, MayFail: true}
	proxy := pod.Container{Name: "proxy", Image: "envoy"}
	onExitCode := func(action job.PodFailurePolicyAction) *job.PodFailurePolicy {
		return &job.PodFailurePolicy{Rules: []job.PodFailurePolicyRule{
			{Action: job.ActionIgnore, OnPodConditions: []job.PodFailurePolicyOnPodCondition{{Type: pod.DisruptionTarget, Status: "True"}}},
			{Action: action, OnExitCodes: &job.PodFailurePolicyOnExitCodes{Operator: job.ExitCodesIn, Values: []int32{42}}},
		}}
	}
	for _, c := range []struct {
		why              string
		edit             func(*job.Spec, *workload.Extent)
		earliest, latest time.Duration
		pods             int64
	}{
		{"one container", func(*job.Spec, *workload.Extent) {}, 11 * second, 131 * second, 2},
		{"two containers", func(s *job.Spec, _ *workload.Extent) {
			s.Template.Spec.Containers = append(s.Template.Spec.Containers, proxy)
		}, 11 * second, 131 * second, 2},
		{"an init container", func(s *job.Spec, r *workload.Extent) {
			s.Template.Spec.InitContainers, r.MayFail = []pod.Container{proxy}, false
		}, 21 * second, 121 * second, 1},
		{"a sidecar", func(s *job.Spec, _ *workload.Extent) {
			proxy.RestartPolicy = new(pod.RestartAlways)
			s.Template.Spec.InitContainers = []pod.Container{proxy}
		}, 0, 131 * second, 2},
		{"a pod that hangs has a deadline", func(s *job.Spec, r *workload.Extent) {
			s.Template.Spec.ActiveDeadlineSeconds, r.MayHang = new(int64(90)), true
		}, 0, 191 * second, 2},
		{"a failure that ends the Job", func(s *job.Spec, r *workload.Extent) {
			s.PodFailurePolicy, r.ExitCodes = onExitCode(job.ActionFailJob), []int32{42}
		}, 11 * second, 61 * second, 1},
		{"a failure that does not match the FailJob rule", func(s *job.Spec, r *workload.Extent) {
			s.PodFailurePolicy, r.ExitCodes = onExitCode(job.ActionFailJob), []int32{1}
		}, 11 * second, 131 * second, 2},
		{"one success meets the success policy", func(s *job.Spec, _ *workload.Extent) {
			s.CompletionMode, s.Completions, s.Parallelism = new(job.Indexed), new(int32(4)), new(int32(2))
			s.SuccessPolicy = &job.SuccessPolicy{Rules: []job.SuccessPolicyRule{{SucceededCount: new(int32(1))}}}
		}, 11 * second, 0, 0},
	} {
		j, r := job.New("pi", "perl:5.34"), runs
		j.Spec.BackoffLimit = new(int32(1))
		c.edit(&j.Spec, &r)
		b, err := bounds.Of(j, r)
		require.NoError(t, err, c.why)
		if c.earliest > 0 {
			assert.True(t, b.Earliest.At == c.earliest && b.Earliest.IsExact, "%s: %+v", c.why, b.Earliest)
		}
		if c.latest > 0 {
			assert.True(t, b.Latest.At == c.latest && b.Latest.IsExact, "%s: %+v", c.why, b.Latest)
			assert.True(t, b.Pods.Most == c.pods && b.Pods.IsExact, "%s: %+v", c.why, b.Pods)
		}
	}

	j := job.New("pi", "perl:5.34")
	j.Spec.PodFailurePolicy = onExitCode(job.ActionIgnore)
	b, err := bounds.Of(j, runs)
	require.NoError(t, err)
	assert.True(t, b.Latest.IsEndless && b.Pods.IsEndless)
	assert.Contains(t, b.Latest.Why, "the podFailurePolicy ignores failures")
}

// A failed pod's sidecar exits with 143 when it is stopped, and a podFailurePolicy sees that code.
func TestSidecarMatchesFailurePolicy(t *testing.T) {
	j := job.New("pi", "perl").WithBackoffLimit(0)
	j.Spec.Template.Spec.InitContainers = []pod.Container{{Name: "proxy", Image: "proxy", RestartPolicy: new(pod.RestartAlways)}}
	j.Spec.PodFailurePolicy = &job.PodFailurePolicy{Rules: []job.PodFailurePolicyRule{
		{Action: job.ActionIgnore, OnExitCodes: &job.PodFailurePolicyOnExitCodes{Operator: job.ExitCodesIn, Values: []int32{143}}},
	}}
	work := workload.PerContainer(map[string]workload.Workload{"proxy": workload.Hang(), "pi": workload.MustParseRun("fail after 5s, succeed after 5s")})
	require.EqualValues(t, 2, play(t, j, 0, work).pods)
	b, err := bounds.Of(j, workload.Extent{MayHang: true}, workload.Extent{Shortest: 5 * second, Longest: 5 * second, MaySucceed: true, MayFail: true, ExitCodes: []int32{1}})
	require.NoError(t, err)
	assert.True(t, b.Pods.IsEndless)
}

func TestPathOfAPodWithItsOwnDeadline(t *testing.T) {
	const cut = "reaches the pod's own deadline"
	for name, c := range map[string]struct {
		runs        workload.Extent
		jobDeadline int64
		want        string // how the first run of the latest path ends
	}{
		"a run that is too long": {runs: workload.Extent{Shortest: 5 * time.Minute, Longest: 15 * time.Minute, MaySucceed: true}, want: cut},
		"a run that hangs":       {runs: workload.Extent{MayHang: true}, want: cut},
		"exactly the deadline":   {runs: workload.Extent{Shortest: 10 * time.Minute, Longest: 10 * time.Minute, MaySucceed: true}, want: cut},
		"a run that fits":        {runs: workload.Extent{Shortest: time.Minute, Longest: 5 * time.Minute, MaySucceed: true}, want: "succeeds after 5m0s"},
		"the Job ends first":     {runs: workload.Extent{MayHang: true}, jobDeadline: 300, want: "is stopped with the Job"},
	} {
		j := job.New("prune", "app:1").WithBackoffLimit(2)
		j.Spec.Template.Spec.ActiveDeadlineSeconds = new(int64(600))
		if c.jobDeadline > 0 {
			j = j.WithActiveDeadlineSeconds(c.jobDeadline)
		}
		b, err := bounds.Of(j, c.runs)
		require.NoError(t, err, name)
		assert.Equal(t, "0s: pod 1 begins and "+c.want, b.Latest.Path.Steps[0], name)
	}
}

// The main container alone would meet the deadline, but the init container has used up a part of it.
func TestPathCountsThePodsDeadlineFromThePodsStart(t *testing.T) {
	j := job.New("prune", "app:1").WithBackoffLimit(0)
	j.Spec.Template.Spec.InitContainers = []pod.Container{{Name: "fetch", Image: "fetch:1"}}
	j.Spec.Template.Spec.ActiveDeadlineSeconds = new(int64(600))
	b, err := bounds.Of(j, workload.Extent{Shortest: 6 * time.Minute, Longest: 6 * time.Minute, MaySucceed: true})
	require.NoError(t, err)
	assert.Contains(t, b.Latest.Path.Steps, "6m0s: pod 1, prune begins and reaches the pod's own deadline")
}
