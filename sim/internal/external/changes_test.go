package external_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/sched"
)

// logged returns a scheduler that appends the changes of each round to log, and then calls s.
func logged(log *[]string, s schedule) schedule {
	return func(r *sched.Round) error {
		line := r.Elapsed().String()
		for _, list := range []struct{ name, items string }{
			{"arrived", fmt.Sprint(r.Arrived())},
			{"updated", fmt.Sprint(r.Updated())},
			{"left", fmt.Sprint(r.Left())},
			{"nodes", fmt.Sprint(r.Changed())},
		} {
			if list.items != "[]" {
				line += " " + list.name + list.items
			}
		}
		*log = append(*log, strings.NewReplacer("default/", "", "-00001", "").Replace(line))
		return s(r)
	}
}

// An action changes a cluster.
type action = func(*sim.Cluster) error

func all(actions ...action) action {
	return func(c *sim.Cluster) (err error) {
		for _, a := range actions {
			err = errors.Join(err, a(c))
		}
		return err
	}
}

func create(o jobsim.Object) action { return func(c *sim.Cluster) error { return c.Create(o) } }

func cordon(node string) action { return func(c *sim.Cluster) error { return c.Cordon(node) } }

func bind(jobName, node string) action {
	return func(c *sim.Cluster) error { return c.Bind("", jobName+"-00001", node) }
}

func label(jobName, value string) action {
	return func(c *sim.Cluster) error {
		return editPod(c, jobName+"-00001", func(p *pod.Pod) { p.Labels["note"] = value })
	}
}

func deletePod(jobName string) action {
	return func(c *sim.Cluster) error { return c.DeletePod("", jobName+"-00001", nil) }
}

// once returns a Job that does not replace its pod.
func once(name, cpu string) *job.Job { return newJob(name, cpu).WithBackoffLimit(0) }

// barePod returns a pod without a Job, for the scheduler "mine". It is bound if node is not empty.
func barePod(name, node string) *pod.Pod {
	p := &pod.Pod{Spec: newJob(name, "1").Spec.Template.Spec}
	p.Name = name + "-00001"
	p.Spec.NodeName = node
	return p
}

func TestRoundsReportChanges(t *testing.T) {
	gated := newJob("x", "1")
	gated.Spec.Template.Spec.SchedulingGates = []pod.SchedulingGate{{Name: "quota"}}
	ungate := func(c *sim.Cluster) error {
		return editPod(c, "x-00001", func(p *pod.Pod) { p.Spec.SchedulingGates = nil })
	}
	addNode := func(c *sim.Cluster) error { return c.AddNode(sim.Node{Name: "c"}) }
	removeNode := func(c *sim.Cluster) error { return c.RemoveNode("b") }
	addNeighbor := func(c *sim.Cluster) error { return c.SetNeighbor(pod.Neighbor{Kind: "Deployment", Name: "web"}, true) }
	annotate := func(c *sim.Cluster) error {
		return editPod(c, "y-00001", func(p *pod.Pod) { p.Annotations = map[string]string{"note": "1"} })
	}
	forceDelete := func(c *sim.Cluster) error { return c.DeletePod("", "x-00001", new(int64(0))) }
	setCondition := func(c *sim.Cluster) error {
		return c.SetPodCondition("", "y-00001", pod.Condition{Type: "example.com/checked", Status: jobsim.ConditionTrue})
	}
	var queue []*sched.Pod
	giveReason := func(r *sched.Round) error {
		queue = append(queue, r.Arrived()...)
		r.SetReason(queue[0], fmt.Sprint("waited ", r.Elapsed()))
		return nil
	}
	shy := func() *job.Job { return avoiding(newJob("x", "3"), "y") }
	const first = "0s arrived[x] nodes[a b]"
	for _, test := range []struct {
		name      string
		scheduler schedule
		object    jobsim.Object
		actions   []action // one for each minute, from 1m on
		want      []string
	}{
		{"a pod runs and ends", firstFit(), newJob("x", "1"), nil, []string{first, "10m0s left[x] nodes[a]"}},
		{"pods of one instant arrive together", idle, newJob("x", "1"),
			[]action{all(create(newJob("y", "1")), create(newJob("z", "1")))},
			[]string{first, "1m0s arrived[y z]"}},
		{"a round waits for the other tasks of its instant", idle, newJob("x", "1"),
			[]action{all(cordon("a"), create(newJob("y", "1")))},
			[]string{first, "1m0s arrived[y] nodes[a]"}},
		{"a gated pod arrives without its gate", idle, gated,
			[]action{label("x", "1"), ungate},
			[]string{"2m0s arrived[x] nodes[a b]"}},
		{"the edits of one instant count once", idle, newJob("x", "1"),
			[]action{all(label("x", "1"), label("x", "2")), label("x", "3")},
			[]string{first, "1m0s updated[x]", "2m0s updated[x]"}},
		{"a pod that is yet to arrive is not updated", idle, newJob("x", "1"),
			[]action{all(create(barePod("y", "")), annotate)},
			[]string{first, "1m0s arrived[y]"}},
		{"the scheduler's own reason is no edit", giveReason, newJob("x", "1"),
			[]action{cordon("a")},
			[]string{first, "1m0s nodes[a]"}},
		{"someone else binds the pod", idle, newJob("x", "1"),
			[]action{bind("x", "b"), label("x", "1")},
			[]string{first, "1m0s", "11m0s left[x] nodes[b]"}},
		{"a pod that no longer waits is not updated", idle, newJob("x", "1"),
			[]action{all(label("x", "1"), bind("x", "b"))},
			[]string{first, "1m0s", "11m0s left[x] nodes[b]"}},
		{"a pod that is bound before its round neither arrives nor leaves", idle, newJob("x", "1"),
			[]action{all(create(barePod("y", "")), bind("y", "b"))},
			[]string{first, "1m0s", "11m0s nodes[b]"}},
		{"a waiting pod is deleted", idle, once("x", "1"), []action{deletePod("x")}, []string{first, "1m0s left[x]"}},
		{"a waiting pod without a Job is deleted", idle, barePod("x", ""), []action{deletePod("x")}, []string{first, "1m0s left[x]"}},
		{"a running pod is deleted by force", firstFit(), barePod("x", ""), []action{forceDelete}, []string{first, "1m0s left[x] nodes[a]"}},
		{"a pod leaves a missing node", idle, barePod("x", ""), []action{bind("x", "nowhere"), forceDelete}, []string{first, "1m0s", "2m0s left[x]"}},
		{"a pod of the built-in scheduler frees its room", idle, builtInJob("x", "1"), nil, []string{"10m0s nodes[a b]"}},
		{"a pod of an outside scheduler frees its room", idle, newJob("x", "1"),
			[]action{create(newJob("y", "1").WithSchedulerName("outside")), label("y", "1"), bind("y", "b")},
			[]string{first, "13m0s nodes[b]"}},
		{"a pod on a missing node frees no room", idle, newJob("x", "1"), []action{create(barePod("y", "nowhere"))}, []string{first}},
		{"nodes are added, changed and removed", idle, newJob("x", "1"),
			[]action{addNode, cordon("b"), removeNode},
			[]string{first, "1m0s nodes[c]", "2m0s nodes[b]", "3m0s nodes[b]"}},
		{"a node is listed once", idle, newJob("x", "1"), []action{all(cordon("b"), removeNode)}, []string{first, "1m0s nodes[b]"}},
		{"a new neighbor affects all nodes", idle, newJob("x", "1"), []action{addNeighbor}, []string{first, "1m0s nodes[a b]"}},
		{"with affinity, a node affects all nodes", idle, shy(), []action{cordon("b")}, []string{first, "1m0s nodes[b a]"}},
		{"with affinity, a bound pod affects all nodes", idle, shy(),
			[]action{create(newJob("y", "1").WithSchedulerName("outside")), bind("y", "b"), label("y", "1"), setCondition},
			[]string{first, "2m0s nodes[a b]", "3m0s nodes[a b]", "12m0s nodes[a b]"}},
		{"with affinity, a pod that is created on a node affects all nodes", idle, shy(),
			[]action{create(barePod("y", "b"))},
			[]string{first, "1m0s nodes[a b]", "11m0s nodes[a b]"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			var log []string
			c := start(t, config(logged(&log, test.scheduler)), test.object)
			for i, a := range test.actions {
				c.At(time.Duration(i+1)*time.Minute, a)
			}
			require.NoError(t, c.RunFor(time.Hour))
			assert.Equal(t, test.want, log)
		})
	}
}

func TestEachSchedulerSeesItsOwnPods(t *testing.T) {
	var mine, theirs []string
	cfg := config(logged(&mine, firstFit()))
	addScheduler(&cfg, "theirs", logged(&theirs, firstFit()))
	c := start(t, cfg, newJob("x", "2"))
	c.At(time.Minute, create(newJob("y", "2").WithSchedulerName("theirs")))
	require.NoError(t, c.Run())
	assert.Equal(t, []string{"0s arrived[x] nodes[a b]", "10m0s left[x] nodes[a]", "11m0s nodes[b]"}, mine)
	assert.Equal(t, []string{"1m0s arrived[y] nodes[a b]", "10m0s nodes[a]", "11m0s left[y] nodes[b]"}, theirs)
}

func TestEachAlarmGetsOneRound(t *testing.T) {
	var log []string
	c := start(t, config(logged(&log, func(r *sched.Round) error {
		switch r.Elapsed() {
		case 0:
			r.WakeAt(time.Minute)
			r.WakeAt(time.Nanosecond)
			r.WakeAt(time.Minute)
		case time.Minute:
			r.WakeAt(3 * time.Minute)
		}
		return nil
	})), newJob("x", "1"))
	require.NoError(t, c.RunFor(time.Hour))
	assert.Equal(t, []string{"0s arrived[x] nodes[a b]", "1ns", "1m0s", "3m0s"}, log)
}
