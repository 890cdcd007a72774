package kubelet

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/pod"
)

// playShared runs p from the given start time until it succeeds, and returns its final status. pool may be nil.
func playShared(p *pod.Pod, pool *pool, start time.Time) pod.Status {
	benchPod(p, make([]Run, 1), start, pool)
	return p.Status
}

func TestSharedParts(t *testing.T) {
	pool := new(pool)
	a := playShared(onePod(pod.RestartNever), pool, epoch)
	b := playShared(onePod(pod.RestartNever), pool, epoch)
	require.Equal(t, a, b)
	assert.Same(t, &a.Conditions[0], &b.Conditions[0])
	assert.Same(t, &a.ContainerStatuses[0], &b.ContainerStatuses[0])
	assert.Same(t, a.StartTime, b.StartTime)

	later := playShared(onePod(pod.RestartNever), pool, sec(1))
	assert.Equal(t, playShared(onePod(pod.RestartNever), nil, sec(1)), later, "the same as without")
	assert.NotEqual(t, a, later)
}

// Syncing later pods never modifies a status that the pool has returned, even after the pool has dropped that
// status from its cache.
func TestSharedPartsNeverChange(t *testing.T) {
	pool := new(pool)
	kept := playShared(onePod(pod.RestartNever), pool, epoch)
	for i := range 50 {
		playShared(onePod(pod.RestartNever), pool, sec(float64(i)))
	}
	assert.Equal(t, playShared(onePod(pod.RestartNever), nil, epoch), kept)
}

func TestSharedKeepsPodsApart(t *testing.T) {
	pool := new(pool)
	for _, change := range []func(*pod.Pod){
		func(*pod.Pod) {},
		func(p *pod.Pod) { p.Generation = 7 },
		func(p *pod.Pod) { p.Spec.Containers[0].Name = "other" },
		func(p *pod.Pod) { p.Spec.Containers[0].Image = "other" },
		func(p *pod.Pod) { p.Status.Conditions[0].LastTransitionTime = sec(-1) },
		func(p *pod.Pod) { withInits(p, "s+") },
	} {
		p, alone := onePod(pod.RestartNever), onePod(pod.RestartNever)
		change(p)
		change(alone)
		runs, aloneRuns := make([]Run, 2), make([]Run, 2)
		got := pool.Sync(Kubelet{}, Observation{Now: epoch, Pod: p, Runs: runs})
		want := Kubelet{}.Sync(Observation{Now: epoch, Pod: alone, Runs: aloneRuns})
		assert.Equal(t, want, got)
	}
}
