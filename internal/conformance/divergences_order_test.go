package conformance

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/conformance/kube"
	"github.com/jobsim/jobsim/internal/conformance/ours"
	"github.com/jobsim/jobsim/internal/conformance/scenario"
)

// orders are scenarios whose result depends on the order in which the controller handles simultaneous
// work. They pass only if the test can force Kubernetes into every order that jobsim may take.
var orders = []struct {
	name  string
	build func(s *scenario.Scenario)
}{
	{"the release of an orphan fails as often as its pod changes at the moment", func(s *scenario.Scenario) {
		adopting(s)
		s.Faults = []scenario.Fault{{Call: scenario.PatchPod, From: odd, For: 20 * time.Second, Reason: "Forbidden"}}
		s.Actions = []scenario.Action{
			{At: 2 * odd, Verb: scenario.SetDeadline, N: 1},
			{At: podEnds - 1, Verb: scenario.DeleteOrphan},
		}
	}},
	{"a Job is synced between an edit and the look of the pod garbage collector", func(s *scenario.Scenario) {
		s.Job.Spec.Parallelism, s.Job.Spec.Completions = to(int32(8)), to(int32(8))
		s.Job.Spec.ActiveDeadlineSeconds = to(int64(15))
		s.Behaviors[0].Runs[0].After = 10 * time.Minute
		s.Nodes = []int{1}
		s.Limits.MaxUncountedPods = 1
		s.Actions = []scenario.Action{
			{At: 20 * time.Second, Verb: scenario.Suspend}, {At: 20*time.Second + odd, Verb: scenario.Resume},
		}
	}},
	{"a Job is synced between the deletion of its pods and its own", func(s *scenario.Scenario) {
		s.Job.Finalizers = []string{"example.com/hold"}
		s.Job.Spec.Parallelism, s.Job.Spec.Completions = to(int32(3)), to(int32(3))
		s.Job.Spec.Suspend = to(true)
		s.Nodes = []int{1}
		s.Actions = []scenario.Action{
			{At: 2*time.Second + odd, Verb: scenario.Resume},
			{At: 3*time.Second + odd, Verb: scenario.DeleteForeground},
		}
	}},
	{"a Job is edited when a delay would have ended that went with an earlier one", func(s *scenario.Scenario) {
		const edit = `{"metadata":{"labels":{"note":"%d"}}}`
		s.Behaviors[0].Runs[0].After = 2200 * time.Millisecond
		s.Actions = []scenario.Action{
			{At: time.Second - 1, Verb: scenario.SetDeadline, N: 60}, // so that the next sync has nothing to update
			{At: time.Second, Verb: scenario.EditPod, Patch: fmt.Sprintf(edit, 1)},
			{At: time.Second + 5*odd, Verb: scenario.EditPod, Patch: fmt.Sprintf(edit, 2)},
			{At: 2 * time.Second, Verb: scenario.SetDeadline, N: 61},
		}
	}},
	{"a Job is edited when refused pods are asked for again", func(s *scenario.Scenario) {
		s.Job.Spec.Parallelism, s.Job.Spec.Completions = to(int32(3)), to(int32(3))
		const edit = `{"metadata":{"labels":{"note":"edited"}}}`
		s.Actions = []scenario.Action{
			{At: 1, Verb: scenario.SetQuota, N: 1}, {At: 2, Verb: scenario.DeletePodNow},
			{At: time.Second, Verb: scenario.Edit, Patch: edit}, {At: 3 * time.Second, Verb: scenario.Suspend},
			{At: 3 * time.Second, Verb: scenario.Resume}, {At: 7 * time.Second, Verb: scenario.SetDeadline, N: 60},
			{At: 5 * time.Minute, Verb: scenario.LiftQuota},
		}
	}},
}

// podEnds is the time at which the pod of the simple scenario exits.
const podEnds = 11*time.Millisecond + 53*time.Millisecond + 5*time.Second

func TestOrders(t *testing.T) {
	for _, d := range orders {
		t.Run(d.name, func(t *testing.T) {
			s := simple()
			d.build(s)
			real, diff := compare(t, s, nil)
			require.Empty(t, diff, "\n%s", diff)
			t.Logf("another order than the usual one: %t", real.Raced)
		})
	}
}

// After failed deletions, one sync of this CronJob deletes an old Job and replaces the running Job. The Job controller
// then has two selectors in its queue of orphans. If the test hands it the old Job's selector, the garbage collector
// deletes the running pod before that pod loses its finalizer.
func TestSteeringPicksTheSelectorOfTheReleasedPod(t *testing.T) {
	s := scenario.GenerateCron(0xca781d848766bf3a, nil)
	s.Until = 13 * time.Hour
	s.Actions = slices.DeleteFunc(s.Actions, func(a scenario.Action) bool { return a.At > s.Until })
	watched, err := ours.PlayWatched(s)
	require.NoError(t, err)
	_, diff := playLike(t, s, kube.Plan{Like: watched})
	require.Empty(t, diff)
}
