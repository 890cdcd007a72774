package attempts

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// A pod may start long after its creation, and still gets the number that it used up then.
func TestNumbersFollowCreationsAndRestarts(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var c Count
	firsts := []int{1}
	for number := 2; number < 200; number++ {
		if r.IntN(2) == 0 {
			firsts = append(firsts, number)
		} else {
			assert.Equal(t, number, c.Restart(len(firsts), 1))
		}
	}
	for i, want := range firsts {
		assert.Equal(t, want, c.First(i+1))
	}
}

func TestEarlierRestartsMayBeRecordedLater(t *testing.T) {
	var c Count
	c.Restart(3, 1)
	assert.Equal(t, 3, c.Restart(1, 2))
	assert.Equal(t, []int{1, 4, 5, 7}, []int{c.First(1), c.First(2), c.First(3), c.First(4)})
}

func TestRestartShare(t *testing.T) {
	restarts := job.New("pi", "perl:5.34").WithRestartPolicy(pod.RestartOnFailure)
	for name, test := range map[string]struct {
		job  *job.Job
		want int
	}{
		"Never":              {job.New("pi", "perl:5.34").WithBackoffLimit(2), math.MaxInt},
		"no limit yet":       {restarts, math.MaxInt},
		"a limit of 0":       {restarts.WithBackoffLimit(0), 1},
		"one pod":            {restarts.WithBackoffLimit(6), 6},
		"three pods":         {restarts.WithBackoffLimit(6).WithParallelism(3), 2},
		"a remainder":        {restarts.WithBackoffLimit(7).WithParallelism(3), 3},
		"fewer completions":  {restarts.WithBackoffLimit(6).WithParallelism(3).WithCompletions(2), 3},
		"a parallelism of 0": {restarts.WithBackoffLimit(6).WithParallelism(0), 6},
		"the largest limit":  {restarts.WithBackoffLimit(math.MaxInt32).WithParallelism(2), 1 << 30},
	} {
		assert.Equal(t, test.want, RestartShare(&test.job.Spec), name)
	}
}
