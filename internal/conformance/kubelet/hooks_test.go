package kubelet

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/conformance/round"
	"github.com/jobsim/jobsim/pod"
)

// TestPostStartHooks compares how pods with postStart hooks end, and when each event first occurs. It does not
// compare every status, because jobsim does not show the waiting reason PostStartHookError.
func TestPostStartHooks(t *testing.T) {
	round.Play(t, "hooks", *round.Pods, func(t *testing.T, seed uint64) {
		s := generateHooks(seed)
		o, err := playOurs(s)
		require.NoError(t, err)
		var real *Trace
		synctest.Test(t, func(t *testing.T) {
			real, err = playReal(s, o, (*node).run)
			require.NoError(t, err)
		})
		about := fmt.Sprintf("%s\n%+v", asJSON(s.Spec), s.Containers)
		if assert.Equal(t, real.ending(), o.ending(), about) && o.reported < manyEvents {
			assert.Equal(t, real.Events(), o.Events(), about)
		}
	})
}

// ending describes when the pod ended, and the latest run of each container that has ended.
func (t *Trace) ending() string {
	shown := slices.DeleteFunc(slices.Clone(t.statuses), func(s seen) bool { return s.status == nil })
	var b strings.Builder
	hasEnded := func(s seen) bool { return s.status.Phase == pod.Succeeded || s.status.Phase == pod.Failed }
	if i := slices.IndexFunc(shown, hasEnded); i >= 0 {
		fmt.Fprintln(&b, shown[i].status.Phase, "at", shown[i].at)
	}
	for c := range shown[len(shown)-1].status.AllContainers() {
		end := pod.ContainerState{Terminated: cmp.Or(c.State.Terminated, c.LastTerminationState.Terminated)}
		fmt.Fprintln(&b, c.Name, "restarts:", c.RestartCount, stateText(end))
	}
	return b.String()
}

func TestInvalidImageNames(t *testing.T) {
	names := []string{"app:", ":1", "app:<no value>", "app:1.0+build", "example.com/Acme/app:1", "Shop/myApp", "app@sha256:" + strings.Repeat("a", 40)}
	for _, name := range names {
		for _, policy := range []string{pod.PullIfNotPresent, pod.PullAlways, pod.PullNever} {
			s := &Scenario{Spec: podOf(pod.RestartNever, 0, 0, 1), Containers: []Container{thenEnds(time.Second, 0, 0)}, Until: time.Minute}
			s.Spec.Containers[0].Image, s.Spec.Containers[0].ImagePullPolicy = name, policy
			judge(t, s)
		}
	}
}
