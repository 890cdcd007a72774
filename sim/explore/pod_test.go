package explore

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

// clock returns the time that lies that many seconds after the start of the cluster.
func clock(seconds int) time.Time {
	return sim.DefaultStart.Add(time.Duration(seconds) * time.Second)
}

func runningSince(seconds int) pod.ContainerState {
	return pod.ContainerState{Running: &pod.ContainerStateRunning{StartedAt: clock(seconds)}}
}

func exited(from, to int, code int32) pod.ContainerState {
	return pod.ContainerState{Terminated: &pod.ContainerStateTerminated{StartedAt: clock(from), FinishedAt: clock(to), ExitCode: code}}
}

// podIn returns a pod on a node that its Job has not counted. Its only container, pay, is in that state.
func podIn(phase pod.Phase, state pod.ContainerState, edits ...func(*pod.Pod)) *pod.Pod {
	p := new(pod.Pod)
	p.Finalizers = []string{job.TrackingFinalizer}
	p.Spec.NodeName = "a"
	p.Status.Phase = phase
	p.Status.ContainerStatuses = []pod.ContainerStatus{{Name: "pay", State: state}}
	for _, edit := range edits {
		edit(p)
	}
	return p
}

func ready(p *pod.Pod)       { p.Status.Conditions = []pod.Condition{{Type: "Ready", Status: "True"}} }
func terminating(p *pod.Pod) { p.DeletionTimestamp = new(clock(0)) }
func counted(p *pod.Pod)     { p.Finalizers = nil }
func unscheduled(p *pod.Pod) { p.Spec.NodeName = "" }
func restarted(p *pod.Pod)   { p.Status.ContainerStatuses[0].LastTerminationState = exited(1, 2, 1) }

func asInitContainer(p *pod.Pod) {
	p.Status.InitContainerStatuses = p.Status.ContainerStatuses
	p.Status.ContainerStatuses = nil
}

func TestStateOfAPod(t *testing.T) {
	for _, c := range []struct {
		name        string
		pod         *pod.Pod
		event       sim.WatchType
		disruptable bool
		running     []string
	}{
		{"unscheduled", podIn(pod.Pending, pod.ContainerState{}, unscheduled), sim.Added, false, nil},
		{"scheduled", podIn(pod.Pending, pod.ContainerState{}), sim.Modified, true, nil},
		{"running", podIn(pod.Running, runningSince(0)), sim.Modified, true, []string{"pay"}},
		{"running without a finalizer", podIn(pod.Running, runningSince(0), counted), sim.Modified, true, []string{"pay"}},
		{"ended", podIn(pod.Succeeded, exited(0, 1, 0)), sim.Modified, true, nil},
		{"counted", podIn(pod.Succeeded, exited(0, 1, 0), counted), sim.Modified, false, nil},
		{"removed", podIn(pod.Pending, pod.ContainerState{}), sim.Deleted, false, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := endedJob(0, time.Minute).addPod(0, time.Second)
			p.observe(c.pod, sim.WatchEvent{At: time.Second, Type: c.event}, sim.DefaultStart)
			require.Len(t, p.states, 2, "the last state of an instant replaces the others")
			assert.Equal(t, podState{}, p.stateAt(0))
			assert.Equal(t, p.states[0], p.stateAt(time.Second))
			assert.Equal(t, podState{since: time.Second, disruptable: c.disruptable, running: c.running}, p.stateAt(time.Second+1))
		})
	}
}

func TestRunsOfAPod(t *testing.T) {
	span := func(start, end time.Duration) run { return run{container: "pay", start: start, end: end} }
	const start = 5 * time.Second
	for _, c := range []struct {
		name string
		pod  *pod.Pod
		want []run
	}{
		{"waiting", podIn(pod.Pending, pod.ContainerState{}), nil},
		{"ready", podIn(pod.Running, runningSince(5), ready), []run{span(start, forever)}},
		{"not ready, as on a lost node", podIn(pod.Running, runningSince(5)), []run{span(start, start)}},
		{"terminating", podIn(pod.Running, runningSince(5), ready, terminating), []run{span(start, start)}},
		{"restarted", podIn(pod.Failed, exited(5, 60, 1), restarted), []run{span(time.Second, 2*time.Second), span(start, time.Minute)}},
		{"started with the cluster", podIn(pod.Failed, exited(0, 5, 1)), []run{span(0, start)}},
		{"started before the cluster", podIn(pod.Failed, exited(-1, 5, 1)), nil},
		{"an init container", podIn(pod.Pending, exited(0, 5, 0), asInitContainer), nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := endedJob(0, time.Minute).addPod(0, time.Second)
			p.observe(c.pod, sim.WatchEvent{At: time.Minute}, sim.DefaultStart)
			assert.Equal(t, c.want, p.runs)
			p.observe(c.pod, sim.WatchEvent{At: time.Hour}, sim.DefaultStart)
			assert.Equal(t, c.want, p.runs, "after a change that leaves the runs alone")
		})
	}
}

func TestWhetherAFailedJobLosesItsLogs(t *testing.T) {
	// The Job ends at 1m. Its pod has been running, and then changes once more.
	const soon = time.Minute + 2*time.Second
	failed := exited(0, 5, 1)
	for _, c := range []struct {
		name  string
		pod   *pod.Pod
		event sim.WatchEvent
		want  bool
	}{
		{"a failed pod stays", podIn(pod.Failed, failed), sim.WatchEvent{At: soon, Type: sim.Modified}, false},
		{"a failed pod is removed with the Job's end", podIn(pod.Failed, failed), sim.WatchEvent{At: soon, Type: sim.Deleted}, true},
		{"a failed pod is removed later", podIn(pod.Failed, failed), sim.WatchEvent{At: soon + 1, Type: sim.Deleted}, false},
		{"a running pod is terminating", podIn(pod.Running, runningSince(0), terminating), sim.WatchEvent{At: soon}, true},
		{"a pod in back-off is terminating", podIn(pod.Running, pod.ContainerState{}, restarted, terminating), sim.WatchEvent{At: soon}, true},
		{"an init container has failed", podIn(pod.Failed, failed, asInitContainer, terminating), sim.WatchEvent{At: soon}, true},
		{"an init container has succeeded", podIn(pod.Pending, exited(0, 5, 0), asInitContainer, terminating), sim.WatchEvent{At: soon}, false},
		{"a pod succeeds after a restart", podIn(pod.Succeeded, exited(3, 5, 0), restarted, terminating), sim.WatchEvent{At: soon}, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			j := endedJob(0, time.Minute)
			p := j.addPod(0, time.Second)
			p.observe(podIn(pod.Running, runningSince(0)), sim.WatchEvent{At: time.Second}, sim.DefaultStart)
			p.observe(c.pod, c.event, sim.DefaultStart)
			assert.Equal(t, c.want, j.losesLogs())
		})
	}
}

func TestASucceededPodKeepsNoLogsOfAFailure(t *testing.T) {
	j := endedJob(0, time.Minute)
	succeeds, fails := j.addPod(0, time.Second), j.addPod(0, time.Second)
	event := sim.WatchEvent{At: time.Minute}
	succeeds.observe(podIn(pod.Running, runningSince(0)), event, sim.DefaultStart)
	succeeds.observe(podIn(pod.Succeeded, exited(0, 5, 0)), event, sim.DefaultStart)
	fails.observe(podIn(pod.Running, runningSince(0), terminating), event, sim.DefaultStart)
	assert.True(t, j.losesLogs())
}

func TestWhetherAPodQuitEarly(t *testing.T) {
	for _, c := range []struct {
		name string
		pod  *pod.Pod
		want bool
	}{
		{"it succeeded before the end of its work", podIn(pod.Succeeded, exited(0, 9, 0)), true},
		{"it succeeded in the last second of its work", podIn(pod.Succeeded, exited(0, 10, 0)), false},
		{"it failed", podIn(pod.Failed, exited(0, 9, 1)), false},
		{"its container has no state", podIn(pod.Succeeded, pod.ContainerState{}), false},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := endedJob(0, time.Minute).addPod(0, time.Second)
			p.workEnds = map[string]time.Duration{"pay": 10500 * time.Millisecond}
			p.observe(c.pod, sim.WatchEvent{At: time.Minute}, sim.DefaultStart)
			assert.Equal(t, c.want, p.quitEarly)
		})
	}
}

func TestOverlappingRuns(t *testing.T) {
	type span struct {
		container string
		index     int
		from, to  time.Duration
	}
	for _, c := range []struct {
		name  string
		width int32
		runs  []span
		want  bool
	}{
		{"one after the other", 1, []span{{"a", -1, 5, 9}, {"a", -1, 0, 5}, {"a", -1, 9, 12}}, false},
		{"two at once", 1, []span{{"a", -1, 0, 6}, {"a", -1, 5, 9}}, true},
		{"different containers", 1, []span{{"a", -1, 0, 6}, {"b", -1, 5, 9}}, false},
		{"as many as the Job asks for", 2, []span{{"a", -1, 0, 6}, {"a", -1, 5, 9}}, false},
		{"one more than the Job asks for", 2, []span{{"a", -1, 0, 6}, {"a", -1, 5, 9}, {"a", -1, 5, 9}}, true},
		{"different indexes", 2, []span{{"a", 0, 0, 6}, {"a", 1, 5, 9}}, false},
		{"the same index", 2, []span{{"a", 0, 0, 6}, {"a", 0, 5, 9}}, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			j := endedJob(0, time.Minute)
			j.peakParallelism = c.width
			for _, s := range c.runs {
				p := j.addPod(s.from, s.to)
				p.index = s.index
				p.runs = []run{{container: s.container, start: s.from, end: s.to}}
			}
			assert.Equal(t, c.want, j.subject.overlaps())
		})
	}
}
