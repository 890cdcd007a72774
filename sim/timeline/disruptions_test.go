package timeline_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/timeline"
	"github.com/jobsim/jobsim/sim/workload"
)

// disruptionsOf returns the sentences of the marks of disruptions in the picture of one Job.
func disruptionsOf(p *timeline.Picture) (sentences []string) {
	for _, m := range p.Groups[0].Own.Marks {
		if m.Kind == timeline.MarkDisruption {
			sentences = append(sentences, m.Why)
		}
	}
	return sentences
}

func TestDisruptionsAreNamedAsInTheExplanation(t *testing.T) {
	const (
		preempted = "the pod was preempted, as on a spot node"
		evicted   = "the kubelet evicted the pod from node-1 (The node was low on resource: memory)"
		deleted   = "the pod was deleted before it finished"
	)
	train := job.New("train", "app:1")
	update := func(change func(*job.Spec)) func(*sim.Cluster) error {
		return func(c *sim.Cluster) error { return c.UpdateJob("", "train", func(j *job.Job) { change(&j.Spec) }) }
	}
	deleteJob := func(how jobsim.DeletionPropagation) func(*sim.Cluster) error {
		return func(c *sim.Cluster) error { return c.DeleteJob("", "train", how) }
	}
	for name, c := range map[string]struct {
		job    *job.Job
		line   string
		action func(*sim.Cluster) error // after 30s
		// want is the cause in the simulation, and wantSaved is the cause in its saved watch events.
		want, wantSaved string
	}{
		"preempted": {job: train, line: "preempted after 1m, succeed", want: preempted, wantSaved: preempted + ", or its node shut down"},
		"evicted":   {job: train, line: "evicted after 1m, succeed", want: evicted, wantSaved: evicted},
		"drained": {
			job: train, line: "drained after 1m, succeed",
			want: "node-1 was drained, which evicted the pod", wantSaved: "the pod was evicted from node-1 through the Eviction API",
		},
		"deleted":               {job: train, line: "deleted after 1m, succeed", want: deleted, wantSaved: deleted},
		"deleted without retry": {job: train.WithBackoffLimit(0), line: "deleted after 1m", want: deleted, wantSaved: deleted},
		"a node shuts down": {
			job: train, line: "succeed after 1m", action: func(c *sim.Cluster) error { return c.ShutdownNode("node-1", 30*time.Second) },
			want: "node-1 shut down, which terminated the pod", wantSaved: preempted + ", or its node shut down",
		},

		"a failure":           {job: train, line: "fail after 1m, succeed"},
		"the deadline":        {job: train.WithActiveDeadlineSeconds(45), line: "hang"},
		"too many restarts":   {job: train.WithRestartPolicy(pod.RestartOnFailure).WithBackoffLimit(1), line: "fail after 40s"},
		"a suspension":        {job: train, line: "hang", action: update(func(s *job.Spec) { s.Suspend = new(true) })},
		"less parallelism":    {job: train, line: "hang", action: update(func(s *job.Spec) { s.Parallelism = new(int32(0)) })},
		"the Job is deleted":  {job: train, line: "hang", action: deleteJob(jobsim.PropagateBackground)},
		"the Job awaits pods": {job: train, line: "hang", action: deleteJob(jobsim.PropagateForeground)},
		"an ended pod is deleted": {
			job: train, line: "fail after 30s, succeed",
			action: func(c *sim.Cluster) error { return c.DeletePod("", c.Pods("")[0].Name, nil) },
		},
	} {
		t.Run(name, func(t *testing.T) {
			work, err := workload.ParseRun(c.line)
			require.NoError(t, err)
			cluster, err := sim.New(sim.Config{Workload: work})
			require.NoError(t, err)
			recorder := timeline.Record(cluster)
			var watch bytes.Buffer
			cluster.Watch(func(e sim.WatchEvent) {
				object, err := json.Marshal(e.Object)
				require.NoError(t, err)
				fmt.Fprintf(&watch, "{\"at\":%v,\"type\":%q,\"object\":%s}\n", e.At.Seconds(), e.Type, object)
			})
			require.NoError(t, cluster.Create(c.job))
			require.NoError(t, cluster.RunFor(30*time.Second))
			first := cluster.Pods("")[0].Name
			if c.action != nil {
				require.NoError(t, c.action(cluster))
			}
			require.NoError(t, cluster.RunFor(3*time.Minute))
			saved, err := timeline.Read(&watch)
			require.NoError(t, err)

			if c.want == "" {
				assert.Empty(t, disruptionsOf(recorder.Picture()))
				assert.Empty(t, disruptionsOf(saved))
				return
			}
			assert.Contains(t, cluster.Explain(), c.want)
			for p, cause := range map[*timeline.Picture]string{recorder.Picture(): c.want, saved: c.wantSaved} {
				sentences := disruptionsOf(p)
				require.Len(t, sentences, 1)
				assert.Contains(t, sentences[0], "Pod "+first+" was disrupted: "+cause+".")
			}
		})
	}
}

// If the Job's status cannot be written, the controller deletes the pod some time before the Job shows why.
func TestTheControllersDeletionIsNoDisruptionIfTheStatusIsLate(t *testing.T) {
	isDown := false
	intercept := func(call sim.Call, perform func() error) error {
		if isDown && call.Kind == job.Kind {
			return errors.New("timeout")
		}
		return perform()
	}
	cluster, err := sim.New(sim.Config{Workload: workload.Hang(), Intercept: intercept})
	require.NoError(t, err)
	recorder := timeline.Record(cluster)
	require.NoError(t, cluster.Create(job.New("train", "app:1").WithActiveDeadlineSeconds(45)))
	require.NoError(t, cluster.RunFor(30*time.Second))
	isDown = true
	require.NoError(t, cluster.RunFor(30*time.Second))
	require.NotNil(t, cluster.Pods("")[0].DeletionTimestamp)
	assert.Empty(t, disruptionsOf(recorder.Picture()))
}
