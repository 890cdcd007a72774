package external_test

import (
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
	"github.com/jobsim/jobsim/sim/sched"
	"github.com/jobsim/jobsim/sim/workload"
)

// eventsByScheduler returns the events that the scheduler "mine" has recorded about a pod.
func eventsByScheduler(c *sim.Cluster, podName string) (lines []string) {
	for _, e := range c.EventsOn(pod.Kind, "", podName) {
		if e.Source.Component == "mine" || e.ReportingController == "mine" {
			lines = append(lines, fmt.Sprintf("%s %s x%d: %s", e.Type, e.Reason, max(e.Count, 1), e.Message))
		}
	}
	return lines
}

// nodeNames returns the node of each pod in the order of creation, or "" for a pod without a node.
func nodeNames(c *sim.Cluster) (names []string) {
	for _, p := range c.Pods("") {
		names = append(names, p.Spec.NodeName)
	}
	return names
}

func TestAGangIsBoundAsAWhole(t *testing.T) {
	for _, test := range []struct {
		name, cpu string
		isBound   bool
		nodes     []string
		freeOnA   int64
	}{
		{"all pods fit", "1", true, []string{"a", "a", "b"}, 0},
		{"the last pod does not fit", "2", false, []string{"", "", ""}, 2000},
		{"no pod fits", "3", false, []string{"", "", ""}, 2000},
	} {
		t.Run(test.name, func(t *testing.T) {
			c, err := inFirstRound(t, func(r *sched.Round) error {
				isBound, err := r.BindGang(r.Arrived(), r.FirstFit)
				assert.Equal(t, test.isBound, isBound)
				assert.Equal(t, test.freeOnA, r.Nodes()[0].Free("cpu"))
				assert.Equal(t, !test.isBound, r.Arrived()[0].Waiting())
				return err
			}, newJob("x", test.cpu), newJob("y", test.cpu), newJob("z", test.cpu))
			require.NoError(t, err)
			assert.Equal(t, test.nodes, nodeNames(c))
		})
	}
}

func TestEarlierPodsOfAGangCountOnTheirNodes(t *testing.T) {
	_, err := inFirstRound(t, func(r *sched.Round) error {
		x, b := r.Arrived()[0], r.Nodes()[1]
		_, err := r.BindGang(r.Arrived(), func(p *sched.Pod) *sched.Node {
			if p == x {
				return b
			}
			assert.Same(t, b, x.Node())
			assert.False(t, x.Waiting())
			return nil
		})
		assert.Nil(t, x.Node())
		return err
	}, newJob("x", "1"), newJob("y", "1"))
	require.NoError(t, err)
}

func TestMisuseStopsTheRun(t *testing.T) {
	var foreignPod *sched.Pod
	var foreignNode *sched.Node
	_, err := inFirstRound(t, func(r *sched.Round) error {
		foreignPod = r.Arrived()[0]
		foreignNode = r.Nodes()[0]
		return nil
	}, newJob("x", "1"))
	require.NoError(t, err)

	const (
		notOurs   = "the pod is nil or belongs to another cluster"
		inPlan    = "the function that chooses a gang's nodes must not bind or preempt"
		notFuture = ": the time is not in the future; it counts from the start of the cluster, so add Round.Elapsed to a delay"
	)
	// A round is the first round, with the pods x and y and the node a.
	type round struct {
		*sched.Round
		x, y *sched.Pod
		a    *sched.Node
	}
	bindGang := func(r round, choose func(*sched.Pod) *sched.Node, gang ...*sched.Pod) error {
		isBound, err := r.BindGang(gang, choose)
		assert.False(t, isBound)
		return err
	}
	whileChoosing := func(r round, f func() error) (err error) {
		_ = bindGang(r, func(*sched.Pod) *sched.Node { err = f(); return nil }, r.x)
		return err
	}
	for _, test := range []struct {
		name   string
		misuse func(round) error
		want   string
	}{
		{"the scheduler's own error", func(round) error { return errors.New("no license") }, "no license"},
		{"a nil pod", func(r round) error { return r.Bind(nil, r.a) }, notOurs},
		{"a pod of another cluster", func(r round) error { return r.Bind(foreignPod, r.a) }, notOurs},
		{"a node of another cluster", func(r round) error { return r.Bind(r.x, foreignNode) }, "node a has been removed or belongs to another cluster"},
		{"a pod twice in a gang", func(r round) error { return bindGang(r, r.FirstFit, r.x, r.x) }, "pod default/x-00001 is in the gang twice"},
		{"a gang that overfills a node", func(r round) error {
			return bindGang(r, func(*sched.Pod) *sched.Node { return r.a }, r.x, r.y)
		}, "pod default/y-00001 does not fit node a (the node has too little room); check with Node.Fits first"},
		{"a binding while choosing", func(r round) error {
			return whileChoosing(r, func() error { return bindGang(r, r.FirstFit, r.y) })
		}, inPlan},
		{"a preemption while choosing", func(r round) error {
			return whileChoosing(r, func() error { return r.Preempt(r.y) })
		}, inPlan},
		{"preempting a waiting pod", func(r round) error { return r.Preempt(r.x) }, "cannot preempt pod default/x-00001: it is not on a node"},
		{"preempting a nil pod", func(r round) error { return r.Preempt(nil) }, notOurs},
		{"a reason for a nil pod", func(r round) error { r.SetReason(nil, "none"); return nil }, "SetReason: " + notOurs},
		{"an alarm for now", func(r round) error { r.WakeAt(0); return nil }, "WakeAt(0s)" + notFuture},
		{"an alarm in the past", func(r round) error { r.WakeAt(-time.Second); return nil }, "WakeAt(-1s)" + notFuture},
	} {
		t.Run(test.name, func(t *testing.T) {
			c, err := inFirstRound(t, func(r *sched.Round) error {
				return test.misuse(round{Round: r, x: r.Arrived()[0], y: r.Arrived()[1], a: r.Nodes()[0]})
			}, newJob("x", "2"), newJob("y", "2"))
			assert.EqualError(t, err, "sim: at 0s: scheduler mine: "+test.want)
			waiting, fitting := c.Unbound()
			assert.Equal(t, 2, waiting, "no pod is bound")
			assert.Equal(t, 2, fitting, "no room is taken")
		})
	}
}

func TestBindRefusesAPodThatIsNotItsToBind(t *testing.T) {
	t.Run("a bound pod", func(t *testing.T) {
		_, err := inFirstRound(t, func(r *sched.Round) error {
			require.NoError(t, r.Bind(r.Arrived()[0], r.Nodes()[0]))
			return r.Bind(r.Arrived()[0], r.Nodes()[1])
		}, newJob("x", "1"))
		assert.EqualError(t, err, `sim: at 0s: scheduler mine: Operation cannot be fulfilled on pods/binding "x-00001": `+
			`pod x-00001 is already assigned to node "a"; bind a pod only if its Waiting method returns true`)
	})
	t.Run("a pod of another scheduler", func(t *testing.T) {
		var theirs []*sched.Pod
		cfg := config(func(r *sched.Round) error { return r.Bind(theirs[0], r.Nodes()[0]) })
		addScheduler(&cfg, "first", func(r *sched.Round) error { theirs = r.Arrived(); return nil })
		c := start(t, cfg, newJob("x", "1"), newJob("y", "1").WithSchedulerName("first"))
		assert.EqualError(t, c.Run(), "sim: at 0s: scheduler mine: pod default/y-00001 belongs to another scheduler")
	})
}

func TestBindSaysWhyAPodDoesNotFit(t *testing.T) {
	onB := newJob("x", "1")
	onB.Spec.Template.Spec.NodeSelector = map[string]string{"kubernetes.io/hostname": "b"}
	lonely := newJob("x", "1")
	lonely.Spec.Template.Spec.Affinity = &pod.Affinity{
		PodAffinity: &pod.PodAffinity{RequiredDuringSchedulingIgnoredDuringExecution: podsOfJob("missing")},
	}
	taint := func(c *sim.Cluster) error {
		return c.UpdateNode("a", func(n *sim.Node) { n.Taints = []pod.Taint{{Key: "gpu", Effect: pod.NoSchedule}} })
	}
	for _, test := range []struct {
		prepare action
		job     *job.Job
		want    string
	}{
		{cordon("a"), newJob("x", "1"), "the node is cordoned"},
		{taint, newJob("x", "1"), "the node has an untolerated taint"},
		{all(), onB, "the node does not match the pod's node selector or affinity"},
		{all(), lonely, "the pod's affinity to other pods forbids it"},
		{all(cordon("b"), create(builtInJob("y", "1"))), avoiding(newJob("x", "1"), "y"), "the pod's anti-affinity forbids it"},
		{all(cordon("b"), create(avoiding(builtInJob("y", "1"), "x"))), newJob("x", "1"), "another pod's anti-affinity forbids it"},
	} {
		t.Run(test.want, func(t *testing.T) {
			c := start(t, config(func(r *sched.Round) error {
				if len(r.Arrived()) == 0 {
					return nil
				}
				return r.Bind(r.Arrived()[0], r.Nodes()[0])
			}))
			require.NoError(t, test.prepare(c))
			c.At(time.Minute, create(test.job))
			assert.EqualError(t, c.Run(), "sim: at 1m0s: scheduler mine: pod default/x-00001 does not fit node a ("+test.want+"); check with Node.Fits first")
		})
	}
}

func TestARoundIsValidOnlyDuringTheCall(t *testing.T) {
	var round *sched.Round
	var x *sched.Pod
	_, err := inFirstRound(t, func(r *sched.Round) error {
		round = r
		x = r.Arrived()[0]
		return nil
	}, newJob("x", "1"))
	require.NoError(t, err)
	assert.EqualError(t, round.Bind(x, round.Nodes()[0]), "the Round is valid only during the call of Schedule")
	assert.Empty(t, round.Arrived())
}

func TestASchedulerChangesTheClusterOnlyThroughItsRound(t *testing.T) {
	var c *sim.Cluster
	c = start(t, config(func(*sched.Round) error { return c.Cordon("a") }), newJob("x", "1"))
	assert.ErrorContains(t, c.Run(), "sim: scheduler mine must not change the cluster directly")
}

func TestSetReason(t *testing.T) {
	var x *sched.Pod
	c := start(t, config(func(r *sched.Round) error {
		switch r.Elapsed() {
		case 0:
			x = r.Arrived()[0]
			r.SetReason(x, "over quota")
			r.WakeAt(time.Minute)
			r.WakeAt(2 * time.Minute)
		case time.Minute:
			r.SetReason(x, "over quota")
			r.SetReason(x, "no room")
		case 2 * time.Minute:
			require.NoError(t, r.Bind(x, r.Nodes()[1]))
			r.SetReason(x, "too late")
		}
		return nil
	}), newJob("x", "1"))
	require.NoError(t, c.RunFor(time.Minute))
	p := c.Pod("", "x-00001")
	assert.Equal(t, &pod.Condition{
		Type:               pod.Scheduled,
		Status:             jobsim.ConditionFalse,
		Reason:             "Unschedulable",
		Message:            "no room",
		LastTransitionTime: c.Start(),
		ObservedGeneration: p.Generation,
	}, p.Status.Condition(pod.Scheduled))

	require.NoError(t, c.RunFor(2*time.Minute))
	assert.Equal(t, jobsim.ConditionTrue, c.Pod("", "x-00001").Status.Condition(pod.Scheduled).Status)
	assert.Equal(t, []string{
		"Warning FailedScheduling x1: over quota",
		"Warning FailedScheduling x1: no room",
		"Normal Scheduled x1: Successfully assigned default/x-00001 to b",
	}, eventsByScheduler(c, "x-00001"))
}

func TestPreempt(t *testing.T) {
	var log []string
	var x *sched.Pod
	slowToStop := once("x", "2")
	slowToStop.Spec.Template.Spec.Containers[0].Command = []string{"sleep", "600"}
	cfg := config(logged(&log, func(r *sched.Round) error {
		switch r.Elapsed() {
		case 0:
			x = r.Arrived()[0]
			r.WakeAt(time.Minute)
			return r.Bind(x, r.Nodes()[1])
		case time.Minute:
			return errors.Join(r.Preempt(x), r.Preempt(x)) // the second call does nothing
		}
		return nil
	}))
	cfg.Workload = workload.FromCommand()
	c := start(t, cfg, slowToStop)
	require.NoError(t, c.RunFor(time.Minute))
	p := c.Pod("", "x-00001")
	assert.NotNil(t, p.DeletionTimestamp)
	disruption := p.Status.Condition(pod.DisruptionTarget)
	require.NotNil(t, disruption)
	assert.Equal(t, jobsim.ConditionTrue, disruption.Status)
	assert.Equal(t, "PreemptionByScheduler", disruption.Reason)
	assert.Equal(t, "mine: preempting to accommodate another pod", disruption.Message)
	assert.Equal(t, c.Now(), disruption.LastTransitionTime)
	assert.Equal(t, []string{
		"Normal Scheduled x1: Successfully assigned default/x-00001 to b",
		"Normal Preempted x1: Preempted by scheduler mine on node b",
	}, eventsByScheduler(c, "x-00001"))

	require.NoError(t, c.Run())
	assert.Equal(t, []string{"0s arrived[x] nodes[a b]", "1m0s", "1m30s left[x] nodes[b]"}, log, "the pod keeps its room until it has stopped")
}
