package timeline_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/timeline"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestRestartsOnALostNodeAreDrawn(t *testing.T) {
	j := job.New("pi", "perl")
	j.Spec.Template.Spec.RestartPolicy = pod.RestartOnFailure
	c := simtest.New(t, sim.Config{Workload: workload.MustParseRun("fail after 30s, succeed after 20s")}, j)
	recorders := []*timeline.Recorder{timeline.Record(c), timeline.Record(c)}
	c.At(time.Second, func(c *sim.Cluster) error { return c.LoseNode("node-1") })
	require.NoError(t, c.RunFor(2*time.Minute))

	for _, r := range recorders {
		p := r.Picture()
		assert.Equal(t, 30*time.Second, one(t, p, timeline.RunFailed).To)
		assert.Equal(t, 50*time.Second, one(t, p, timeline.RunSucceeded).To)
		assert.Empty(t, spansOf(p, timeline.Running))
		lane := p.Groups[0].Lanes[0]
		assert.Equal(t, "exited unseen, 2 runs", lane.Note)
		require.Len(t, lane.Marks, 2)
		assert.Equal(t, timeline.MarkUnseen, lane.Marks[1].Kind)
		assert.Equal(t, 50*time.Second, lane.Marks[1].At)
	}
	assert.False(t, c.Result("default", "pi").Runs[0].Exited, "the cluster has not seen the exit")
}

func TestAxisFitsTheJob(t *testing.T) {
	end := func(j *job.Job, do string) time.Duration {
		return record(t, sim.Config{Workload: workload.MustParseRun(do)}, j, nil).End
	}
	assert.Equal(t, 31*time.Second, end(job.New("pi", "perl"), "succeed after 30s"))
	assert.Equal(t, 10*time.Minute, end(job.New("pi", "perl"), "hang"))

	withTTL := job.New("pi", "perl")
	withTTL.Spec.TTLSecondsAfterFinished = new(int32(60))
	assert.Equal(t, 91*time.Second, end(withTTL, "succeed after 30s"), "the Job's removal is drawn")
}
