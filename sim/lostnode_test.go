package sim_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/timeline"
)

func loseFirstNode(c *sim.Cluster) error    { return c.LoseNode("a") }
func recoverFirstNode(c *sim.Cluster) error { return c.RecoverNode("a") }
func markFirstNodeOut(c *sim.Cluster) error { return c.MarkOutOfService("a") }

// loseNodeUnder runs j, loses its node at 20s, and then makes the further steps.
func loseNodeUnder(t *testing.T, j *job.Job, app, other string, steps ...sim.Step) (sim.Result, timeline.Group) {
	c, drawn := runApp(t, j, appBesideOther(app, other), func(c *sim.Cluster) error {
		for _, step := range steps {
			c.At(step.At, step.Do)
		}
		return loseFirstNode(c)
	})
	return c.Result("", "app"), drawn
}

// The pod of a node that is out of service fails without its kubelet, and so does not end with its latest exit.
func TestWaitsAfterANodeIsOutOfService(t *testing.T) {
	withInit := appJob.WithInitContainer("other", "tool")
	withSecond := job.New("app", "app")
	withSecond.Spec.Template.Spec.Containers = append(withSecond.Spec.Template.Spec.Containers, pod.Container{Name: "other", Image: "tool"})
	restarts := appJob.WithRestartPolicy(pod.RestartOnFailure)
	for name, test := range map[string]struct {
		job       *job.Job
		app       string
		wantWaits string
	}{
		"one container":          {appJob, "succeed after 20m", "[1s]"},
		"an init container":      {withInit, "succeed after 20m", "[1s]"},
		"a container that ended": {withSecond, "succeed after 20m", "[1s]"},
		"an earlier restart":     {restarts, "fail after 5s, succeed after 20m", "[0s 1s]"},
		"a wait for a restart":   {restarts, "fail after 5s, fail after 10s, succeed after 20m", "[0s 1s]"},
	} {
		for _, policy := range []job.PodReplacementPolicy{job.ReplaceTerminatingOrFailed, job.ReplaceFailed} {
			for _, end := range []clusterAction{markFirstNodeOut, removeFirstNode} {
				r, _ := loseNodeUnder(t, test.job.WithPodReplacementPolicy(policy), test.app, "succeed after 5s", sim.Step{At: 10 * time.Minute, Do: end})
				assert.Equal(t, test.wantWaits, fmt.Sprint(r.Waits()), "%s, %s:\n%s", name, policy, r)
			}
		}
	}
}

func TestRunOnANodeThatIsOutOfServiceIsShown(t *testing.T) {
	mark := sim.Step{At: 10 * time.Minute, Do: markFirstNodeOut}
	r, drawn := loseNodeUnder(t, appJob.WithInitContainer("other", "tool"), "succeed after 20m", "succeed after 5s", mark)
	assert.Contains(t, r.String(), "started at 6m11s, when that pod had not been seen to end")
	bar := drawn.Lanes[0].Spans[1]
	assert.Equal(t, "app run-stopped 5s 10m20s", fmt.Sprint(bar.Container, " ", bar.Kind, " ", bar.From, " ", bar.To))
}

func TestWaitsAfterALostNodeReturns(t *testing.T) {
	back := sim.Step{At: 10 * time.Minute, Do: recoverFirstNode}
	for name, test := range map[string]struct {
		job       *job.Job
		app       string
		steps     []sim.Step
		wantWaits string
	}{
		"an unseen failure before the eviction": {job: appJob, app: "fail after 3m, succeed after 3m", steps: []sim.Step{back}, wantWaits: "[1s]"},
		"an unseen failure after the eviction":  {job: appJob, app: "fail after 8m, succeed after 3m", steps: []sim.Step{back}, wantWaits: "[1s]"},
		"an unseen success":                     {job: appJob, app: "succeed after 3m", steps: []sim.Step{back}, wantWaits: "[1s]"},
		"a further pod after the return": {
			job: appJob.WithCompletions(3), app: "fail after 3m, succeed after 5m", steps: []sim.Step{back}, wantWaits: "[1s]",
		},
		"a drain in place of the eviction": {
			job: appJob, app: "fail after 1m, succeed after 3m", steps: []sim.Step{{At: 2 * time.Minute, Do: drainFirstNode}, back}, wantWaits: "[1s]",
		},
		"a return before the eviction": {
			job: appJob, app: "fail after 3m, succeed after 3m", steps: []sim.Step{{At: 4 * time.Minute, Do: recoverFirstNode}}, wantWaits: "[1m1s]",
		},
		"only failed pods are replaced": {
			job: appJob.WithPodReplacementPolicy(job.ReplaceFailed), app: "fail after 3m, succeed after 3m", steps: []sim.Step{back}, wantWaits: "[7m1s]",
		},
	} {
		t.Run(name, func(t *testing.T) {
			r, _ := loseNodeUnder(t, test.job, test.app, "succeed", test.steps...)
			assert.Equal(t, test.wantWaits, fmt.Sprint(r.Waits()))
			assert.True(t, r.Runs[1].Retry)
		})
	}
}

// Without a lost node, the wait counts from the last exit, even if the Job counts the deletion before the pod has ended.
func TestWaitAfterADeletionInCrashLoopBackOff(t *testing.T) {
	for name, controller := range map[string]job.Controller{"default": {}, "without delay": job.WithoutLimitAndDelay()} {
		for _, j := range []*job.Job{appJob, appJob.WithInitContainer("other", "tool")} {
			const do = "fail after 5s, fail after 10s, succeed"
			config := sim.Config{Workload: appBesideOther(do, do), Controller: controller, NumberedPods: true}
			c := newCluster(t, config, j.WithRestartPolicy(pod.RestartOnFailure))
			c.At(20*time.Second, evictFirstPod)
			require.NoError(t, c.Run())
			runs := c.Result("", "app").Runs
			assert.Equal(t, runs[2].Start-runs[1].End, runs[2].Wait, name)
		}
	}
}
