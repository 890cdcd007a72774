package forecast_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/forecast"
	"github.com/jobsim/jobsim/sim/workload"
)

// The pod waits 40 minutes: first for a node with its label, and then for that node's CPU.
func TestWaitForANodeHasTheCauseThatHeldLongest(t *testing.T) {
	const selector, cpu = "didn't match Pod's node affinity/selector", "Insufficient cpu"
	for name, test := range map[string]struct {
		labeledAt time.Duration
		deadline  int64
		want, not string
	}{
		"the last cause":                {labeledAt: 10 * time.Second, want: cpu, not: selector},
		"the first cause":               {labeledAt: 39 * time.Minute, want: selector, not: cpu},
		"the last cause, in a failure":  {labeledAt: 10 * time.Second, deadline: 2430, want: cpu, not: selector},
		"the first cause, in a failure": {labeledAt: 39 * time.Minute, deadline: 2430, want: selector, not: cpu},
	} {
		t.Run(name, func(t *testing.T) {
			j := job.New("j", "app:1")
			if test.deadline > 0 {
				j = j.WithActiveDeadlineSeconds(test.deadline)
			}
			fast := map[string]string{"disk": "fast"}
			j.Spec.Template.Spec.NodeSelector = fast
			j.Spec.Template.Spec.Containers[0].Resources.Requests = pod.ResourceList{"cpu": "8"}
			c, err := sim.New(sim.Config{
				Workload: workload.MustParseRun("succeed after 1m"),
				Nodes:    []sim.Node{{Name: "a", Labels: map[string]string{"disk": "slow"}, Allocatable: pod.ResourceList{"cpu": "4"}}},
			})
			require.NoError(t, err)
			changeNode := func(at time.Duration, change func(*sim.Node)) {
				c.At(at, func(c *sim.Cluster) error { return c.UpdateNode("a", change) })
			}
			changeNode(test.labeledAt, func(n *sim.Node) { n.Labels = fast })
			changeNode(40*time.Minute, func(n *sim.Node) { n.Allocatable = pod.ResourceList{"cpu": "16"} })
			require.NoError(t, c.Create(j))
			require.NoError(t, c.Run())

			for _, report := range []string{forecastOfCluster(t, c).String(), c.Result("", "j").String()} {
				assert.Contains(t, report, "waited 40m for a node")
				assert.Contains(t, report, test.want)
				assert.NotContains(t, report, test.not)
			}
		})
	}
}

func TestMessagesOfTheSchedulerAddUp(t *testing.T) {
	const tainted = "0/3 nodes are available: 3 node(s) had untolerated taint(s)."
	rejected := func(message string, first, last, count int) string {
		return repeatedEvent("Pod/j-1", "FailedScheduling", message, first, last, count)
	}
	full := func(nodes int) string { return fmt.Sprintf("0/%d nodes are available: %[1]d Insufficient cpu.", nodes) }
	scheduledLate := succeededPod(1000, 1020).withStatus(condition("PodScheduled", "", 1000))
	scheduledLate.created = 0
	finished := testJob{status: completeAt(1020), pods: pods(scheduledLate)}.yaml()

	for name, test := range map[string]struct{ events, want string }{
		"only the number of nodes differs": {rejected(full(3), 0, 0, 1) + rejected(full(4), 300, 300, 1) + rejected(tainted, 600, 600, 1), "Insufficient cpu"},
		"a short interruption":             {rejected(full(3), 0, 990, 100) + rejected(tainted, 15, 15, 1), "Insufficient cpu"},
		"a long interruption":              {rejected(full(3), 0, 990, 2) + rejected(tainted, 15, 15, 1), "untolerated taint"},
	} {
		t.Run(name, func(t *testing.T) {
			assert.Regexp(t, "waited 16m40s for a node .*"+test.want, read(t, forecast.Options{}, finished+test.events).String())
		})
	}
}
