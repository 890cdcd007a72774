package conformance

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/conformance/scenario"
	"github.com/jobsim/jobsim/sim/kube/controller"
)

// TestLateControllers runs scenarios in which the Job controller sees changes late and jobsim once
// differed from Kubernetes. It tests both the simulated controller and sim/kube/controller.
func TestLateControllers(t *testing.T) {
	for _, test := range []struct {
		name  string
		build func(s *scenario.Scenario)
	}{
		{"a sync does not wait for a patch with which a pod is gone", func(s *scenario.Scenario) {
			s.Job.Spec.ActiveDeadlineSeconds, s.Job.Spec.BackoffLimit = to(int64(4)), new(int32)
			s.Behaviors[0].Runs[0].Hang, s.Behaviors[0].Stop = true, 100*time.Millisecond
			s.Actions = []scenario.Action{{At: 4528 * time.Millisecond, Verb: scenario.Suspend}, {At: 5454 * time.Millisecond, Verb: scenario.Resume}}
		}},
		{"a Job waits for what was written to a pod of the one before it", func(s *scenario.Scenario) {
			s.Behaviors[0].Runs[0].Hang, s.Behaviors[0].Stop = true, 10*time.Second
			s.Actions = []scenario.Action{{At: 9*time.Second + odd, Verb: scenario.DeleteBackground}, {At: 9*time.Second + odd + 1, Verb: scenario.Create}}
		}},
		{"the deletions of a Job that is past its deadline are not expected", func(s *scenario.Scenario) {
			s.Job.Spec.ActiveDeadlineSeconds = to(int64(12))
			s.Behaviors[0].Runs[0].Hang = true
			s.Actions = []scenario.Action{{At: 12147 * time.Millisecond, Verb: scenario.Scale, N: 2}}
		}},
		{"a pod that loses its owner before its finalizer is not counted again", func(s *scenario.Scenario) {
			s.Job.Spec.Completions = to(int32(4))
			s.Behaviors[0].Runs[0].After = 10 * time.Second
			s.Actions = []scenario.Action{{At: 12700 * time.Millisecond, Verb: scenario.EditPod, Patch: `{"metadata":{"ownerReferences":null}}`}}
		}},
		{"a sync orphans pods before it adopts others", func(s *scenario.Scenario) {
			adopting(s)
			s.Behaviors[0].Runs[0].Hang = true
			s.Faults = []scenario.Fault{{Call: scenario.PatchPod, For: time.Minute, Count: 1, Reason: "InternalError"}}
			s.Actions = []scenario.Action{{At: 9*time.Second + odd, Verb: scenario.CreateStray}, {At: 9*time.Second + 2*odd, Verb: scenario.ReleasePod}}
		}},
		{"a surplus pod that is gone when its finalizer is to come off stays ready", func(s *scenario.Scenario) {
			s.Behaviors[0].Runs[0].Hang = true
			s.Faults = []scenario.Fault{{Call: scenario.PatchPod, For: time.Minute, Count: 1, After: true, Reason: "Timeout"}}
			s.Actions = []scenario.Action{{At: 9 * time.Second, Verb: scenario.Scale, N: 0}, {At: 10500 * time.Millisecond, Verb: scenario.DeletePodNow}}
		}},
		{"a pod is made for a Job that is gone", func(s *scenario.Scenario) {
			s.Actions = []scenario.Action{{At: 1, Verb: scenario.DeleteBackground}}
		}},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := simple()
			s.JobController.Lag = 1070 * time.Millisecond
			test.build(s)
			_, diff := compare(t, s, nil)
			assert.Empty(t, diff)
			_, diff = compareWith(t, s, nil, &controller.Controller{InTurn: true})
			assert.Empty(t, diff, "with the controller for API servers")
		})
	}
}
