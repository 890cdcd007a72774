package laws

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/ordinary"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// The time that a Job has not wasted is the work of its completions, done once. That holds whatever has happened
// to its pods and nodes. A failed Job also keeps its checkpoints, so the law applies to it only if it has none.
func TestAFinishedJobKeepsItsWorkOnce(t *testing.T) {
	wasteful := 0
	for seed, j := range timedJobs(600) {
		j, work := withKnownWork(j)
		hasCheckpoints := slices.ContainsFunc(j.Runs(), func(r *ordinary.Run) bool { return r.Checkpoint > 0 })
		cfg := ordinary.Config(j)
		cfg.RecordUsage = true
		for i := range 6 {
			cfg.Nodes = append(cfg.Nodes, sim.Node{Name: fmt.Sprint("node-", i), Labels: j.NodeSelector, Pods: 2})
		}
		c := newCluster(t, cfg)
		mishaps := planMishaps(c, seed, work)
		check := func() bool {
			r, totals := c.Result("", j.Name), c.Totals()
			if applies := r.Status == job.Complete || r.Status == job.Failed && !hasCheckpoints; !applies {
				return false
			}
			usage, err := c.Usage()
			require.NoError(t, err)
			account, want := usage.Jobs[0], time.Duration(r.Succeeded)*work
			got := []time.Duration{totals.RunTime - totals.WastedTime, account.RunTime - account.WastedTime, totals.RunTime - r.WastedTime}
			require.Equal(t, []time.Duration{want, want, want}, got, "seed %d, with %v:\n%s", seed, mishaps, j)
			return true
		}
		c.Watch(func(e sim.WatchEvent) {
			// With checkpoints, a run that has saved a part of the work may go on, as on a lost node. It counts when it ends.
			if o, ok := e.Object.(*job.Job); ok && o.Status.Finished() && !hasCheckpoints {
				check()
			}
		})
		if r := runIn(t, c, j, 3*time.Hour); check() && r.Status == job.Complete && r.WastedTime > 0 {
			wasteful++
		}
	}
	assert.Greater(t, wasteful, 60, "complete Jobs that have lost work")
}

// withKnownWork returns a Job like j, and the sum of its containers' work. The Job has no sidecar, and each of its
// containers exits with 0 exactly when its work ends.
func withKnownWork(j ordinary.Job) (_ ordinary.Job, work time.Duration) {
	failOnTerm(&j)
	j.IsGeneralFirst = false
	j.Containers = slices.DeleteFunc(j.Containers, func(c ordinary.Container) bool { return c.Kind == ordinary.Sidecar })
	for i := range j.Containers {
		c := &j.Containers[i]
		if c.Kind == ordinary.Init && c.Own == nil {
			c.Own = &ordinary.Run{Work: 50 * time.Second}
		}
		if c.Own != nil {
			work += c.Own.Work
		} else {
			work += j.General.Work
		}
	}
	for _, run := range j.Runs() {
		if run.Trouble == "drained" { // behind a budget, overdue work would succeed late
			run.After = min(run.After, run.Work-time.Second)
		}
	}
	return j, work
}

// mishaps holds what can happen to a pod from outside its workload.
var mishaps = []struct {
	name string
	do   func(*sim.Cluster, *pod.Pod) error
}{
	{"a lost node", func(c *sim.Cluster, p *pod.Pod) error { return c.LoseNode(p.Spec.NodeName) }},
	{"a briefly lost node", func(c *sim.Cluster, p *pod.Pod) error {
		inAMinute(c, func() error { return c.RecoverNode(p.Spec.NodeName) })
		return c.LoseNode(p.Spec.NodeName)
	}},
	{"a lost node that is removed", func(c *sim.Cluster, p *pod.Pod) error {
		inAMinute(c, func() error { return c.RemoveNode(p.Spec.NodeName) })
		return c.LoseNode(p.Spec.NodeName)
	}},
	{"a lost pod that is deleted by force", func(c *sim.Cluster, p *pod.Pod) error {
		inAMinute(c, func() error { return c.DeletePod("", p.Name, new(int64(0))) })
		return c.LoseNode(p.Spec.NodeName)
	}},
	{"a reboot", func(c *sim.Cluster, p *pod.Pod) error { return c.RebootNode(p.Spec.NodeName) }},
	{"a kubelet's restart", func(c *sim.Cluster, p *pod.Pod) error { return c.RestartKubelet(p.Spec.NodeName) }},
	{"a shutdown", func(c *sim.Cluster, p *pod.Pod) error { return c.ShutdownNode(p.Spec.NodeName, 0) }},
	{"a deletion", func(c *sim.Cluster, p *pod.Pod) error { return c.DeletePod("", p.Name, nil) }},
	{"a forced deletion", func(c *sim.Cluster, p *pod.Pod) error { return c.DeletePod("", p.Name, new(int64(0))) }},
	{"a suspension", func(c *sim.Cluster, p *pod.Pod) error {
		suspend := func(on bool) error {
			return c.UpdateJob("", p.Labels[job.NameLabel], func(j *job.Job) { j.Spec.Suspend = &on })
		}
		inAMinute(c, func() error { return suspend(false) })
		return suspend(true)
	}},
}

// inAMinute calls f a minute from now. It drops the error, because the object may be gone by then.
func inAMinute(c *sim.Cluster, f func() error) {
	c.At(c.Elapsed()+time.Minute, func(*sim.Cluster) error { _ = f(); return nil })
}

// planMishaps schedules up to three mishaps within twice the time of the work, and returns their descriptions.
func planMishaps(c *sim.Cluster, seed uint64, work time.Duration) (planned []string) {
	r := rand.New(rand.NewPCG(seed, 1))
	for range r.IntN(4) {
		mishap, at, n := mishaps[r.IntN(len(mishaps))], time.Duration(r.Int64N(int64(2*work))), r.Int()
		planned = append(planned, fmt.Sprint(mishap.name, " at ", at))
		c.At(at, func(c *sim.Cluster) error {
			if pods := slices.DeleteFunc(c.Pods(""), (*pod.Pod).IsTerminal); len(pods) > 0 {
				_ = mishap.do(c, pods[n%len(pods)]) // for example, the pod may have no node
			}
			return nil
		})
	}
	return planned
}

// A program saves its checkpoints before it knows that it will crash. The work is longer than all failures together,
// because a stated failure happens even if the work ends first.
func TestAFailureIsTheSuccessAndAKill(t *testing.T) {
	resumed := 0
	for seed, j := range timedJobs(400) {
		j.Completions, j.Parallelism = 1, 1
		main := slices.IndexFunc(j.Containers, func(c ordinary.Container) bool { return c.Name == ordinary.Main })
		j.Containers[main].Script = ""              // a running trap replaces a stated failure, but a kill would still hit it
		after := j.General.After + time.Millisecond // no other event happens at that instant
		times, code := max(1, j.General.Times), []int32{1, 42, 137}[seed%3]
		success := fmt.Sprintf("succeed after %s checkpoint %s saving %ds", time.Duration(times)*after+j.General.Work, j.General.Work/4, seed%5)
		line := fmt.Sprintf("exit %d after %s x%d, %s", code, after, times, success)
		got := runIn(t, clusterWithMain(t, j, line), j, 3*time.Hour)

		c := clusterWithMain(t, j, success)
		killFirstAttempts(c, times, after, code)
		want := runIn(t, c, j, 3*time.Hour)
		require.Equal(t, figures(want), figures(got), "seed %d, with %q for the container main:\n%s", seed, line, j)
		if got.Status == job.Complete && after > j.General.Work/4 {
			resumed++
		}
	}
	assert.Greater(t, resumed, 20, "complete Jobs that have failed after a checkpoint")
}

// clusterWithMain returns a cluster for j, in which the line replaces the rule of the container main.
func clusterWithMain(t *testing.T, j ordinary.Job, line string) *sim.Cluster {
	cfg := ordinary.Config(j)
	script := cfg.Workload.(*workload.Script)
	script.Rules = slices.Insert(script.Rules, 0, workload.ScriptRule{Container: ordinary.Main, Run: workload.MustParseRun(line)})
	return newCluster(t, cfg)
}

// killFirstAttempts kills each of the first n attempts of the container main, if it still runs after the given time.
// Each new pod and each restart uses up one attempt. The Job must run one pod at a time.
func killFirstAttempts(c *sim.Cluster, n int, after time.Duration, code int32) {
	type run struct {
		pod      string
		restarts int32
	}
	attempts, started := map[run]int{}, map[run]bool{}
	c.Watch(func(e sim.WatchEvent) {
		p, ok := e.Object.(*pod.Pod)
		if !ok {
			return
		}
		if e.Type == sim.Added {
			attempts[run{pod: p.Name}] = len(attempts) + 1
		}
		for _, s := range p.Status.ContainerStatuses {
			r := run{p.Name, s.RestartCount}
			if s.Name != ordinary.Main || s.State.Running == nil || started[r] {
				continue
			}
			started[r] = true
			if r.restarts > 0 {
				attempts[r] = len(attempts) + 1
			}
			if attempts[r] <= n {
				c.At(e.At+after, func(c *sim.Cluster) error {
					_ = c.KillContainer("", r.pod, ordinary.Main, code, "") // the pod may have been stopped
					return nil
				})
			}
		}
	})
}
