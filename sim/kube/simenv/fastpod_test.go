package simenv

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
)

// awaitEnd polls the Job until it has finished, for at most the given time.
func (r runner) awaitEnd(timeout time.Duration) error {
	return wait.PollUntilContextTimeout(r.Context(), 500*time.Millisecond, timeout, false, func(ctx context.Context) (bool, error) {
		j, err := r.jobs.Get(ctx, "pay", metav1.GetOptions{})
		if err != nil {
			return false, err
		}
		return finished(j)
	})
}

// followsPod returns a function that waits for a pod in one of the phases, as before it follows the pod's log.
func followsPod(phases ...corev1.PodPhase) func(runner) error {
	return func(r runner) error {
		if err := r.create("pay", 0); err != nil {
			return err
		}
		err := wait.PollUntilContextTimeout(r.Context(), 2*time.Second, time.Minute, false, func(ctx context.Context) (bool, error) {
			pods, err := r.pods.List(ctx, metav1.ListOptions{})
			return err == nil && slices.ContainsFunc(pods.Items, func(p corev1.Pod) bool { return slices.Contains(phases, p.Status.Phase) }), err
		})
		if err != nil {
			return err
		}
		return r.awaitEnd(time.Minute)
	}
}

func TestStatedRunTimeOfZeroIsKept(t *testing.T) {
	waitsBriefly := func(r runner) error {
		if err := r.create("pay", 0); err != nil {
			return err
		}
		return r.awaitEnd(5 * time.Second)
	}
	for name, c := range map[string]struct {
		do        string
		f         func(runner) error
		wantFails bool
	}{
		"misses a fast pod": {do: "succeed after 0s", f: followsPod("Running"), wantFails: true},
		"sees a slow pod":   {do: "succeed after 2s", f: followsPod("Running")},
		"sees a fast pod":   {do: "succeed after 0s", f: followsPod("Running", "Succeeded", "Failed")},
		"a short timeout":   {do: "succeed", f: waitsBriefly},
	} {
		t.Run(name, func(t *testing.T) {
			s := function(c.do, c.f)
			s.Search.Case = "none"
			report, failed, err := s.explore(t)
			require.NoError(t, err)
			assert.Equal(t, c.wantFails, failed, report)
		})
	}
}
