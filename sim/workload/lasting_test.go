package workload_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim/workload"
)

// asked is a custom Workload that gives a fixed answer when asked whether its outcome repeats on every retry.
type asked struct {
	workload.Workload
	lasts bool
}

func (a asked) Lasts(workload.Attempt, workload.Outcome) bool { return a.lasts }

func TestLasts(t *testing.T) {
	noImage, fail, succeed := workload.ImageCannotBePulled(), workload.Fail(), workload.Succeed()
	tries := func(ranges ...workload.Range) workload.Workload { return workload.Tries(ranges...) }
	for _, c := range []struct {
		name     string
		work     workload.Workload
		run, try int
		want     bool
	}{
		{"one outcome", fail, 1, 1, true},
		{"an image that is never there", noImage, 1, 1, true},
		{"a Func may return a different outcome later", workload.Func(noImage.Run), 1, 1, false},
		{"a workload that reports that its outcome lasts", asked{noImage, true}, 1, 1, true},
		{"a workload that reports that its outcome does not last", asked{noImage, false}, 1, 1, false},
		{"random times change nothing", workload.AfterUniform(1, 9, fail), 1, 1, true},
		{"a sequence with a different next run", workload.Sequence(fail, succeed), 1, 1, false},
		{"the last of a sequence", workload.Sequence(succeed, fail), 2, 1, true},
		{"there is no next run as long as the image is not there", workload.Sequence(noImage, succeed), 1, 7, true},
		{"the third try has the image", tries(workload.Range{First: 1, Last: 2, Do: noImage}, workload.Range{First: 3, Do: succeed}), 1, 2, false},
		{"the last range of tries is open-ended", tries(workload.Range{First: 1, Last: 2, Do: succeed}, workload.Range{First: 3, Do: noImage}), 1, 3, true},
		{"an earlier range covers a try that is still to come", tries(workload.Range{First: 5, Last: 5, Do: succeed}, workload.Range{First: 1, Do: noImage}), 1, 4, false},
		{"an earlier range covers a try that has passed", tries(workload.Range{First: 5, Last: 5, Do: succeed}, workload.Range{First: 1, Do: noImage}), 1, 6, true},
		{"Else applies after the last range", workload.Tries(workload.Range{First: 1, Last: 1, Do: succeed}).Else(noImage), 1, 2, true},
		{"Else applies only until a later range starts", workload.Tries(workload.Range{First: 3, Do: succeed}).Else(noImage), 1, 2, false},
		{"a Chance of 0.5", workload.Chance(0.5, noImage, noImage), 1, 1, false},
		{"a Chance of 1", workload.Chance(1, noImage, succeed), 1, 1, true},
		{"a script", &workload.Script{Rules: []workload.ScriptRule{{Container: "main", Run: noImage}}}, 1, 1, true},
		{"a queue gets shorter", workload.WorkQueue(3, succeed), 1, 1, false},
	} {
		i, err := workload.Start(c.work)
		require.NoError(t, err, c.name)
		a := workload.Attempt{Container: "main", Index: -1, Replica: 1, Run: c.run, Try: c.try, Rand: workload.NewRand(1)}
		assert.Equal(t, c.want, i.Lasts(a, i.Run(a)), c.name)
	}
	assert.False(t, (*workload.Instance)(nil).Lasts(workload.Attempt{}, workload.Outcome{}))
}
