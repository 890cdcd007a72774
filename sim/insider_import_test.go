package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/util/hidden"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// A Job and its pod reach the same result if they are imported into another cluster, in either order. The
// test copies them every second, which covers the init container, the main container, the restart back-off
// and the finished Job. It does not compare finish times, because workloads and back-offs start over after
// an import.
func TestImportAtAnyMoment(t *testing.T) {
	config := sim.Config{Workload: workload.Func(func(a workload.Attempt) workload.Outcome {
		if a.Container != "init" && a.Run < 3 {
			return workload.Outcome{After: 5 * time.Second, ExitCode: 1}
		}
		return workload.Outcome{After: 5 * time.Second}
	})}
	j := job.New("pi", "perl:5.34")
	j.Spec.Template.Spec.RestartPolicy = pod.RestartOnFailure
	j.Spec.Template.Spec.InitContainers = []pod.Container{{Name: "init", Image: "busybox:1"}}
	from := newCluster(t, config, j)
	for range 60 {
		require.NoError(t, from.RunFor(time.Second))
		j, p := from.Job("default", "pi"), from.Pods("default")[0]
		config.Start = from.Now()
		for _, objects := range [][]jobsim.Object{{j, p}, {p, j}} {
			c := newCluster(t, config)
			for _, o := range objects {
				_, err := sim.Import(c, o)
				require.NoError(t, err)
			}
			require.NoError(t, c.Run())
			pods := c.PodsOf("default", "pi")
			require.Len(t, pods, 1, from.Elapsed())
			require.Equal(t, p.CreationTimestamp, pods[0].CreationTimestamp)
			require.EqualValues(t, 2, pods[0].Status.Restarts(), from.Elapsed())
			require.True(t, c.Job("default", "pi").Status.IsTrue(job.Complete), from.Elapsed())
		}
	}
}

// These are the values that the documentation of Import calls reliable.
func TestResultOfAJobThatIsImportedWithFailedPods(t *testing.T) {
	config := sim.Config{Workload: workload.MustParseRun("fail after 20s")}
	whole := newCluster(t, config, job.New("load", "app"))
	require.NoError(t, whole.RunFor(100*time.Second))
	require.EqualValues(t, 3, whole.Job("default", "load").Status.Failed)
	config.Start, config.Seed = whole.Now(), 1
	rest := newCluster(t, config)
	require.NoError(t, hidden.Of(rest).Resume(whole.Job("default", "load"), whole.Pods("default")))
	reliable := func(c *sim.Cluster) []any {
		require.NoError(t, c.Run())
		r := c.Result("default", "load")
		return []any{r.Status, r.Reason, r.Duration, r.Pods, r.Active, r.Succeeded, r.Failed}
	}
	require.Equal(t, reliable(whole), reliable(rest))
	require.False(t, whole.Result("default", "load").RunsCut)
	require.True(t, rest.Result("default", "load").RunsCut, "the waits of an imported Job are incomplete")
}

// podByHand returns a running pod with a minimal status, as a user might write it by hand.
func podByHand() *pod.Pod {
	p := &pod.Pod{ObjectMeta: jobsim.ObjectMeta{Name: "pi"}, Spec: job.New("pi", "perl:5.34").Spec.Template.Spec}
	p.Status = pod.Status{Phase: pod.Running, ContainerStatuses: []pod.ContainerStatus{
		{Name: p.Spec.Containers[0].Name, State: pod.ContainerState{Running: &pod.ContainerStateRunning{}}},
	}}
	return p
}

// A running pod can be imported without statuses for its init containers.
func TestImportWithoutInitStatuses(t *testing.T) {
	p := podByHand()
	p.Spec.InitContainers = []pod.Container{{Name: "init", Image: "busybox:1"}}
	c, err := sim.New(sim.Config{})
	require.NoError(t, err)
	_, err = sim.Import(c, p)
	require.NoError(t, err)
	require.NoError(t, c.Run())
	require.Equal(t, pod.Succeeded, c.Pod("default", "pi").Status.Phase)
}

func TestImportOfAJobThatStartsLater(t *testing.T) {
	c, err := sim.New(sim.Config{})
	require.NoError(t, err)
	j, start := job.New("pi", "perl:5.34"), c.Now().Add(time.Hour)
	j.Status.StartTime = &start
	_, err = sim.Import(c, j)
	require.ErrorContains(t, err, "set Config.Start")
	require.Nil(t, c.Job("default", "pi"))

	later, err := sim.New(sim.Config{Start: start})
	require.NoError(t, err)
	_, err = sim.Import(later, j)
	require.NoError(t, err)
	require.NoError(t, later.Run())
	_, err = sim.Import(c, later.Job("default", "pi"))
	require.NoError(t, err, "it has finished")
}

func TestImportWithAWorkloadThatCannotStart(t *testing.T) {
	for _, o := range []workload.Outcome{{PullError: "missing"}, {ConfigError: "missing"}, {StartError: "missing"}} {
		c, err := sim.New(sim.Config{Workload: workload.Func(func(workload.Attempt) workload.Outcome { return o })})
		require.NoError(t, err)
		_, err = sim.Import(c, podByHand())
		require.NoError(t, err)
		require.ErrorContains(t, c.Run(), "pod pi was imported as running, but its workload does not start: missing")
	}
}

func TestImportOfAUIDThatIsTaken(t *testing.T) {
	c, err := sim.New(sim.Config{})
	require.NoError(t, err)
	j, err := sim.Create(c, job.New("pi", "perl:5.34"))
	require.NoError(t, err)
	p := podByHand()
	p.UID = j.UID
	_, err = sim.Import(c, p)
	require.ErrorContains(t, err, "belongs to another object")

	require.NoError(t, c.DeleteJob("default", "pi", jobsim.PropagateBackground))
	_, err = sim.Import(c, p)
	require.NoError(t, err)
	_, err = sim.Import(c, p)
	require.ErrorContains(t, err, "already exists")
	p.Name = "twin"
	_, err = sim.Import(c, p)
	require.ErrorContains(t, err, "belongs to another object")
}
