// Package attempts numbers the runs of a container across the pods of a Job with restartPolicy OnFailure.
//
// Each pod uses up one number when it is created, for the container's first run in that pod. Each
// restart uses up one more. The numbers therefore have no gaps, and none is used twice.
package attempts

import (
	"cmp"
	"math"
	"slices"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// RestartShare returns one pod's share of the backoffLimit: if each pod that runs at once has that many restarts, the
// Job fails. It returns math.MaxInt if restarts do not count.
func RestartShare(s *job.Spec) int {
	if s.Template.Spec.RestartPolicy != pod.RestartOnFailure || s.BackoffLimit == nil {
		return math.MaxInt
	}
	atOnce := max(1, min(field.ValueOr(s.Parallelism, 1), field.ValueOr(s.Completions, math.MaxInt32)))
	return int((podrules.FatalRestarts(*s.BackoffLimit)-1)/atOnce + 1)
}

// A Count holds the restarts of one container in the pods of a Job, or of one completion index. The
// zero value has no restarts.
type Count []tally

// A tally counts the restarts that happened while at most the given number of pods had been created.
type tally struct{ pods, restarts int }

// First returns the number of the container's first run in a pod. The argument replica is the pod's
// position in the order of creation, starting at 1.
func (c Count) First(replica int) int {
	i, _ := slices.BinarySearchFunc(c, replica, func(t tally, pods int) int { return cmp.Compare(t.pods, pods) })
	return replica + c[:i].restarts()
}

// Restart records n restarts, which happened when the given number of pods had been created. It
// returns the number of the run that the last of those restarts began.
func (c *Count) Restart(pods, n int) int {
	i, found := slices.BinarySearchFunc(*c, pods, func(t tally, pods int) int { return cmp.Compare(t.pods, pods) })
	if !found {
		*c = slices.Insert(*c, i, tally{pods: pods, restarts: (*c)[:i].restarts()})
	}
	for later := i; later < len(*c); later++ {
		(*c)[later].restarts += n
	}
	return pods + (*c)[i].restarts
}

func (c Count) restarts() int {
	if len(c) == 0 {
		return 0
	}
	return c[len(c)-1].restarts
}
