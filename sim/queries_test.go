package sim_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// Between the queries, events are added, repeat and expire, and the cluster frees their memory.
func TestEventsOnFollowsARunningCluster(t *testing.T) {
	c := newCluster(t, sim.Config{EventTTL: 20 * time.Minute, Workload: workload.MustParseRun("fail x2, succeed"), KeepRemoved: 1},
		cronjob.New("c", "* * * * *", job.New("c", "app:1").WithCompletions(2).WithRestartPolicy(pod.RestartOnFailure)))
	want := map[[2]string][]jobsim.Event{} // by kind and name
	for range 25 {
		require.NoError(t, c.RunFor(13*time.Minute))
		for about := range want {
			want[about] = nil
		}
		for _, e := range c.Events("") {
			about := [2]string{e.InvolvedObject.Kind, e.InvolvedObject.Name}
			want[about] = append(want[about], e)
		}
		for about, events := range want {
			require.Equal(t, events, c.EventsOn(about[0], "", about[1]), "%s at %s", about, c.Elapsed())
		}
	}
	assert.Greater(t, len(want), 900)
}

func TestEachMatchingAgreesWithObjects(t *testing.T) {
	c := newCluster(t, sim.Config{Nodes: []sim.Node{{Name: "a"}, {Name: "b"}}},
		job.New("plain", "app:1").WithCompletions(9).WithLabels(map[string]string{"team": "red"}),
		job.New("indexed", "app:1").WithCompletions(9).WithCompletionMode(job.Indexed))
	require.NoError(t, c.Run())
	require.Greater(t, c.Archived(1), 10, "archived pods share the labels of another pod")

	const index = job.CompletionIndexAnnotation
	type labels = map[string]string
	notIn := []jobsim.LabelSelectorRequirement{{Key: index, Operator: jobsim.SelectorNotIn, Values: []string{"0", "1"}}}
	for _, test := range []struct {
		kind     string
		selector jobsim.LabelSelector
		want     int
	}{
		{pod.Kind, jobsim.LabelSelector{}, 18},
		{pod.Kind, jobsim.LabelSelector{MatchLabels: labels{"job-name": "plain"}}, 9},
		{pod.Kind, jobsim.LabelSelector{MatchLabels: labels{"job-name": "indexed", index: "7"}}, 1},
		{pod.Kind, jobsim.LabelSelector{MatchLabels: labels{"job-name": "indexed"}, MatchExpressions: notIn}, 7},
		{job.Kind, jobsim.LabelSelector{MatchLabels: labels{"team": "red"}}, 1},
		{"Node", jobsim.LabelSelector{MatchLabels: labels{"kubernetes.io/hostname": "b"}}, 1},
		{sim.KindEvent, jobsim.LabelSelector{MatchLabels: labels{"team": "red"}}, 0},
	} {
		before := test.selector.String()
		got := slices.Collect(c.EachMatching(test.kind, "", test.selector))
		assert.Len(t, got, test.want, before)
		assert.Equal(t, before, test.selector.String(), "the argument is not modified")
		want := slices.DeleteFunc(c.Objects(test.kind, ""), func(o jobsim.Object) bool { return !test.selector.Matches(o.GetObjectMeta().Labels) })
		assert.ElementsMatch(t, want, got, before)
	}
}

// Five Jobs queue for a node, a quota or both.
func TestJobIsStuckInAQueue(t *testing.T) {
	node := func(pods int) []sim.Node { return []sim.Node{{Name: "a", Pods: pods}} }
	quota := func(pods int) []sim.PodQuota { return []sim.PodQuota{{Namespace: "default", Name: "q", Pods: pods}} }
	for queue, config := range map[string]sim.Config{
		"node":  {Nodes: node(2)},
		"quota": {Quotas: quota(2)},
		"both":  {Nodes: node(1), Quotas: quota(3)},
	} {
		for _, test := range []struct {
			line     string
			deadline *int64
			want     bool
		}{
			{line: "succeed after 2h"},
			{line: "fail after 2h"},
			{line: "hang", want: true},
			{line: "hang", deadline: new(int64(7200))}, // only the Job controller has a task that frees capacity
		} {
			config.Workload = workload.MustParseRun(test.line)
			c := newCluster(t, config)
			for i := range 5 {
				j := job.New(fmt.Sprint("q", i), "app:1")
				if i == 0 {
					j.Spec.ActiveDeadlineSeconds = test.deadline
				}
				require.NoError(t, c.Create(j))
			}
			require.NoError(t, c.RunFor(time.Hour))
			for _, name := range []string{"q0", "q3", "q4"} {
				assert.Equal(t, test.want, c.JobIsStuck("default", name), "%s behind %q with a limit of %s", name, test.line, queue)
			}
		}
	}
}

// The pod that uses the quota has no task but its turn in the scheduler's queue.
func TestJobIsNotStuckBehindAPodThatAwaitsTheScheduler(t *testing.T) {
	config := sim.Config{Latency: sim.Latency{Schedule: 2 * time.Hour}, Quotas: []sim.PodQuota{{Namespace: "default", Name: "q", Pods: 1}}}
	c := newCluster(t, config, job.New("first", "app:1"), job.New("second", "app:1"))
	require.NoError(t, c.RunFor(time.Hour))
	require.False(t, c.JobGoesOn("default", "second"))
	assert.False(t, c.JobIsStuck("default", "second"))
}

// Without listed nodes, the node has each label that a pod asks for, but not its name.
func TestDefaultNodeKeepsItsName(t *testing.T) {
	for label, wantStuck := range map[string]bool{"kubernetes.io/hostname": true, "disk": false} {
		j := job.New("provision", "app:1")
		j.Spec.Template.Spec.NodeSelector = map[string]string{label: "big"}
		c := newCluster(t, sim.Config{}, j)
		require.NoError(t, c.RunFor(time.Hour))
		assert.Equal(t, wantStuck, c.JobIsStuck("default", "provision"), label)
	}
}
