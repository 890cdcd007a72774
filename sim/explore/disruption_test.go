package explore_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/workload"
)

// replay runs the named case to its end, and returns its cluster and its result. The case may have any
// built-in disruption.
func replay(t *testing.T, name string, cfg sim.Config, objects ...jobsim.Object) (*sim.Cluster, explore.Result) {
	t.Helper()
	var cluster *sim.Cluster
	cfg.NumberedPods = true
	keep := sim.Step{Do: func(c *sim.Cluster) error { cluster = c; return nil }}
	cfg.Steps = append([]sim.Step{keep}, cfg.Steps...)
	r := mustExplore(t, explore.Search{Disruptions: explore.All(), Case: name, Run: finishes(cfg, objects...)})
	require.NoError(t, r.Results[0].Err)
	return cluster, r.Results[0]
}

// at returns a configuration with one step.
func at(t time.Duration, do func(*sim.Cluster) error) sim.Config {
	return sim.Config{Steps: []sim.Step{{At: t, Do: do}}}
}

// withPodSpec returns a Job named pay whose pod spec has been edited.
func withPodSpec(edit func(*pod.Spec)) *job.Job {
	j := job.New("pay", "x")
	edit(&j.Spec.Template.Spec)
	return j
}

var twoMinutesWithSidecars = workload.IfSidecar(workload.Hang(), twoMinutes)

func TestDescriptions(t *testing.T) {
	const ofPod = "pod pay-00001 on node-1"
	pay := job.New("pay", "x").WithContainer("mail", "x")
	for _, c := range []struct{ name, want string }{
		{"none", "Nothing is disrupted."},
		{"fail@1m", "At 1m, a container fails once (container pay of " + ofPod + ")."},
		{"oom@1m:container=mail", "At 1m, a container is OOM-killed (container mail of " + ofPod + ")."},
		{"delete@1m+ignore-sigterm", "At 1m, a pod is deleted (" + ofPod + "). Containers ignore SIGTERM."},
		{"restart@1s+suspend@2s", "At 1s, the Job controller restarts (Job pay). At 2s, the Job is suspended for 5m (Job pay)."},
		{"pull@0s", "At 0s, image pulls fail for 5m (Job pay)."},
		{"cron-down@30s", "At 30s, CronJob controller down 5m."},
		{"hang@0s", "At 0s, a container hangs (container pay of Job pay)."},
		{"no-exit@0s:container=mail", "At 0s, one container never exits (container mail of Job pay)."},
		{"no-room@0s", "At 0s, no node has room for 5m (Job pay)."},
		{"drain@1m", "At 1m, a node is drained (" + ofPod + ")."},
		{"evict@1m", "At 1m, a node runs low on memory (" + ofPod + ")."},
		{"preempt@1m", "At 1m, a spot node is reclaimed (" + ofPod + ")."},
		{"lose-node@1m", "At 1m, a node is lost for 10m (" + ofPod + ")."},
		{"node-gone@1m", "At 1m, a node is lost for good (" + ofPod + ")."},
		{"fail-always@0s", "At 0s, a container always fails (container pay of Job pay)."},
		{"bad-image@0s", "At 0s, an image can't be pulled (Job pay)."},
		{"dependency@0s", "At 0s, a dependency is down for 3m (Job pay)."},
		{"no-room-ever@0s", "At 0s, no node ever has room (Job pay)."},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, r := replay(t, c.name, sim.Config{}, pay)
			assert.Equal(t, c.want, r.Description)
		})
	}
}

func TestCasesOfEachScope(t *testing.T) {
	pay := job.New("pay", "x")
	cron := cronjob.New("pay", "*/5 * * * *", pay)
	work := workload.Func(func(a workload.Attempt) workload.Outcome {
		if a.Job == "short" {
			return workload.Outcome{After: time.Second}
		}
		return workload.Outcome{After: 2 * time.Minute, Hang: a.Sidecar}
	})
	several := pay.WithContainer("mail", "x").WithInitContainer("init", "x")
	for _, c := range []struct {
		name, disruption string
		object           jobsim.Object
		want             string
	}{
		{"a Job until it ends", "restart", pay, "@1s @1m @1m31s @1m59s @2m @2m1s"},
		{"a container while it runs", "oom", pay, "@1s @1m @1m31s @1m59s @2m"},
		{
			"each container of each pod", "oom", job.New("short", "x").WithContainer("mail", "x").WithParallelism(2),
			"@500ms @500ms:container=mail @500ms:pod=2 @500ms:pod=2:container=mail @1s @1s:container=mail @1s:pod=2 @1s:pod=2:container=mail",
		},
		{"a pod once for all its containers", "lose-node", pay.WithContainer("mail", "x"), "@1s @1m @1m31s @1m59s @2m @2m1s"},
		{"a pod that has no node", "delete", withPodSpec(func(s *pod.Spec) { s.NodeSelector = map[string]string{"kubernetes.io/hostname": "other"} }), ""},
		{"before each pod", "pull", pay.WithCompletions(2), "@0s @2m1s"},
		{"a full cluster before each pod", "no-room", pay.WithCompletions(2), "@0s @2m1s"},
		{"a bad image before each pod", "bad-image", pay.WithCompletions(2), "@0s @2m1s"},
		{"a cluster that stays full before the first pod only", "no-room-ever", pay.WithCompletions(2), "@0s"},
		{"a bad image from the first run of a CronJob", "bad-image-all", cron, "@0s"},
		{"a Job has no first run for a bad image", "bad-image-all", pay, ""},
		{"before pods of one instant", "pull", pay.WithParallelism(2), "@0s"},
		{"before each container", "hang", several, "@0s @0s:container=init @0s:container=mail"},
		{"before the first pod only", "dependency", pay.WithCompletions(2), "@0s"},
		{"a Job without pods", "dependency", pay.WithSuspend(true), ""},
		{"several regular containers", "no-exit", several, "@0s @0s:container=mail"},
		{"one regular container", "no-exit", pay.WithInitContainer("init", "x"), ""},
		{"a sidecar", "slow-sidecar", pay.WithSidecar("proxy", "x"), "@0s"},
		{"no sidecar", "slow-sidecar", several, ""},
		{"the first run of a CronJob", "hang-all", cron, "@0s"},
		{"a Job has no first run", "hang-all", pay, ""},
		{"the schedule of a CronJob", "cron-down", cron, "@5m"},
		{"a Job has no schedule", "cron-down", pay, ""},
		{"only the first Job of a CronJob", "pull", cronjob.New("pay", "* * * * *", pay), "@0s"},
	} {
		t.Run(c.name, func(t *testing.T) {
			run := finishes(sim.Config{Workload: work}, c.object)
			r := mustExplore(t, explore.Search{Disruptions: explore.Named(c.disruption), Run: run})
			got := strings.ReplaceAll(strings.Join(names(r)[1:], " "), c.disruption+"@", "@")
			assert.Equal(t, c.want, got)
			assert.Empty(t, r.Missed)
			assert.True(t, r.Exhaustive)
		})
	}
}

func TestTargetsThatCannotBeDisrupted(t *testing.T) {
	pay := job.New("pay", "x")
	for _, c := range []struct {
		name, caseName string
		object         *job.Job
	}{
		{"a Job that has ended", "restart@3m", pay},
		{"another Job", "restart@1s:job=mail", pay},
		{"a later Job", "restart@1s:nth=2", pay},
		{"an unknown container", "hang@0s:container=mail", pay},
		{"a pod that has not been created", "a@1s:pod=2", pay},
		{"a pod that has been counted", "a@3m", pay.WithCompletions(2)},
		{"a container that has not started", "oom@1s", pay.WithInitContainer("init", "x")},
		{"a Job that is suspended already", "suspend@1s", pay.WithSuspend(true)},
	} {
		t.Run(c.name, func(t *testing.T) {
			disruptions := append(explore.All(), harmlessOn(explore.EachPod)...)
			_, err := explore.Search{Disruptions: disruptions, Case: c.caseName, Run: finishes(sim.Config{}, c.object)}.Explore(t.Context())
			assert.EqualError(t, err, fmt.Sprintf("case %q cannot happen: its Job, pod or container is not there at that time", c.caseName))
		})
	}
}

func TestAnErrorOfADisruptionFailsItsCase(t *testing.T) {
	broken := explore.Disruption{Name: "broken", On: explore.BeforeEachPod, Do: func(*sim.Cluster, explore.Target) error {
		return errors.New("no disk")
	}}
	r := mustExplore(t, explore.Search{Disruptions: []explore.Disruption{broken}, Run: finishes(sim.Config{}, job.New("pay", "x"))})
	require.NotNil(t, r.Smallest)
	assert.Equal(t, "broken@0s", r.Smallest.Case)
	assert.ErrorContains(t, r.Smallest.Err, "no disk")
}

func TestHowTheFirstContainerEnds(t *testing.T) {
	for _, c := range []struct{ name, want string }{
		{"fail@1m", "1 Error at 1m0s"},
		{"oom@1m", "137 OOMKilled at 1m0s"},
		{"fail-always@0s", "1 Error at 1s"},
		{"dependency@0s", "1 Error at 2s"},
		{"preempt@1m", "143 Error at 1m0s"},
		{"preempt@1m+ignore-sigterm", "137 Error at 1m30s"},
	} {
		t.Run(c.name, func(t *testing.T) {
			cluster, _ := replay(t, c.name, sim.Config{}, job.New("pay", "x").WithBackoffLimit(0))
			end := cluster.PodOf("", "pay", 1).Status.ContainerStatuses[0].State.Terminated
			assert.Equal(t, c.want, fmt.Sprintf("%d %s at %s", end.ExitCode, end.Reason, end.FinishedAt.Sub(cluster.Start())))
		})
	}
}

func TestSpareNodes(t *testing.T) {
	addsNode := at(time.Second, func(c *sim.Cluster) error { return c.AddNode(sim.Node{Name: "own"}) })
	for _, c := range []struct {
		name, caseName string
		cfg            sim.Config
		want           []string
	}{
		{"no node fails", "delete@1m", sim.Config{}, []string{"node-1"}},
		{"a node is low on memory", "evict@1m", sim.Config{}, []string{"node-1", "spare-1"}},
		{"two nodes fail", "drain@1m+drain@2m:pod=2", sim.Config{}, []string{"node-1", "spare-1", "spare-2"}},
		{"the scenario lists its nodes", "drain@1m", sim.Config{Nodes: []sim.Node{{Name: "own"}}}, []string{"own"}},
		{"the scenario adds a node", "drain@1m", addsNode, []string{"node-1", "own"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			cluster, _ := replay(t, c.caseName, c.cfg, job.New("pay", "x"))
			var nodes []string
			for _, node := range cluster.Objects("Node", "") {
				nodes = append(nodes, node.GetObjectMeta().Name)
			}
			assert.ElementsMatch(t, c.want, nodes)
		})
	}
}

func TestWhenAJobEndsAfterAnOutage(t *testing.T) {
	const never = 0
	pay := job.New("pay", "x")
	tolerant := withPodSpec(func(s *pod.Spec) { s.Tolerations = []pod.Toleration{{Operator: "Exists"}} })
	oneNode := sim.Config{Nodes: []sim.Node{{Name: "a"}}}
	twoNodes := sim.Config{Nodes: []sim.Node{{Name: "a"}, {Name: "b"}}}
	cordoned := sim.Config{Nodes: []sim.Node{{Name: "a", Unschedulable: true}}}
	removesNode := at(2*time.Minute, func(c *sim.Cluster) error { return c.RemoveNode("node-1") })
	sidecars := sim.Config{Workload: twoMinutesWithSidecars}
	for _, c := range []struct {
		name, caseName string
		cfg            sim.Config
		object         jobsim.Object
		want           time.Duration
	}{
		{"the only node is uncordoned after 10m", "drain@1m", oneNode, pay, 13*time.Minute + time.Second},
		{"the only node is back 10m after it was reclaimed", "preempt@1m", oneNode, pay, 13*time.Minute + time.Second},
		{"an image stays bad", "bad-image@0s", sim.Config{}, pay, never},
		{"a node stays lost", "node-gone@1m", sim.Config{}, pay, never},
		{"a drained node is removed before its uncordon", "drain@1m", removesNode, pay, 3*time.Minute + 11*time.Second},
		{"every node is full", "no-room@0s", twoNodes, pay, 7*time.Minute + time.Second},
		{"every node is full for a pod that tolerates a cordon", "no-room@0s", twoNodes, tolerant, 7*time.Minute + time.Second},
		{"a cordoned node stays cordoned", "no-room@0s", cordoned, pay, never},
		{"a cluster stays full", "no-room-ever@0s", sim.Config{}, tolerant, never},
		{"a Job that says it is not suspended", "suspend@1m", sim.Config{}, pay.WithSuspend(false), 8*time.Minute + time.Second},
		{"the CronJob controller is back after 5m", "cron-down@1h", sim.Config{}, cronjob.New("pay", "@hourly", pay), time.Hour + 7*time.Minute + time.Second},
		{"a sidecar uses its grace period", "slow-sidecar@0s", sidecars, pay.WithSidecar("proxy", "x"), 2*time.Minute + 31*time.Second},
		{"a sidecar does not ignore SIGTERM with the others", "ignore-sigterm", sidecars, pay.WithSidecar("proxy", "x"), 2*time.Minute + time.Second},
		{"a pod is deleted just after it got its node", "delete@1ns", sim.Config{}, pay, 2*time.Minute + 11*time.Second},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, r := replay(t, c.caseName, c.cfg, c.object)
			assert.Equal(t, c.want, r.Outcomes[0].Ended)
		})
	}
}

func TestAFullNodeRejectsAPodThatNamesIt(t *testing.T) {
	_, r := replay(t, "no-room@0s", sim.Config{}, withPodSpec(func(s *pod.Spec) { s.NodeName = "node-1" }).WithBackoffLimit(0))
	assert.Equal(t, []explore.Consequence{explore.Fails}, r.Outcomes[0].Consequences)
}

func TestADisruptionHitsOnlyItsOwnJob(t *testing.T) {
	for _, name := range []string{"pull", "dependency", "hang", "bad-image"} {
		t.Run(name, func(t *testing.T) {
			sameContainer := job.New("pay", "x")
			sameContainer.Name = "mail"
			_, r := replay(t, name+"@0s:job=a/pay", sim.Config{}, in("a", job.New("pay", "x")), in("a", sameContainer), in("b", job.New("pay", "x")))
			var onTime []string
			for _, o := range r.Outcomes {
				if o.Ended == 2*time.Minute+time.Second {
					onTime = append(onTime, o.ID.String())
				}
			}
			assert.ElementsMatch(t, []string{"Job a/mail", "Job b/pay"}, onTime)
		})
	}
}

func TestTheDefaultWorkloadCanIgnoreSIGTERM(t *testing.T) {
	r := mustExplore(t, explore.Search{Case: "delete@1s+ignore-sigterm", Run: func(trial *explore.Trial) error {
		c, err := sim.New(trial.Config(sim.Config{}))
		require.NoError(t, err)
		require.NoError(t, c.Create(job.New("pay", "x")))
		_, err = trial.Finish()
		return err
	}})
	require.NoError(t, r.Results[0].Err)
	assert.True(t, r.Results[0].Outcomes[0].Has(explore.WorkRepeated))
}
