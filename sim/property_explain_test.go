package sim_test

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/timeline"
	"github.com/jobsim/jobsim/sim/workload"
)

// A disturbance acts on a running pod or its node. Each explanation that it touches must match mention.
type disturbance struct {
	name, mention string
	do            func(c *sim.Cluster, p *pod.Pod) error
}

var disturbances = []disturbance{
	{"evict", "Eviction API", func(c *sim.Cluster, p *pod.Pod) error { return c.EvictByAPI(p.Namespace, p.Name) }},
	{"delete", "deleted (before|after)|a deletion", func(c *sim.Cluster, p *pod.Pod) error { return c.DeletePod(p.Namespace, p.Name, nil) }},
	{"pressure", "kubelet evicted|kubelet's eviction", func(c *sim.Cluster, p *pod.Pod) error { return c.EvictPod(p.Namespace, p.Name, sim.Memory) }},
	{"drain", "drained", func(c *sim.Cluster, p *pod.Pod) error { return c.DrainNode(p.Spec.NodeName) }},
	{"reboot", "reboot", func(c *sim.Cluster, p *pod.Pod) error { return c.RebootNode(p.Spec.NodeName) }},
	{"shutdown", "shut down", func(c *sim.Cluster, p *pod.Pod) error {
		return thenRecover(c, p.Spec.NodeName, 2*time.Minute, c.ShutdownNode(p.Spec.NodeName, 30*time.Second))
	}},
	{"short loss", "lost", func(c *sim.Cluster, p *pod.Pod) error {
		return thenRecover(c, p.Spec.NodeName, 2*time.Minute, c.LoseNode(p.Spec.NodeName))
	}},
	{"long loss", "lost", func(c *sim.Cluster, p *pod.Pod) error {
		return thenRecover(c, p.Spec.NodeName, 8*time.Minute, c.LoseNode(p.Spec.NodeName))
	}},
}

var (
	failedPods     = regexp.MustCompile(`^(?:Pod \S+|(\d+) (?:more )?pods?(?: of index.*?)?) failed(?::| for)`)
	failedHeading  = regexp.MustCompile(`(\d+) (?:failed|counted as failed)`)
	podsOfAHeading = regexp.MustCompile(`; (\d+) pods?`)
)

func sumOf(re *regexp.Regexp, lines ...string) (sum int) {
	for _, line := range lines {
		for _, m := range re.FindAllStringSubmatch(line, -1) {
			n, err := strconv.Atoi(m[1])
			if err != nil {
				n = 1 // the line names one pod
			}
			sum += n
		}
	}
	return sum
}

// TestExplanationsAgreeWithTheRun disturbs random Jobs. The explanation must mention each kind of
// disturbance, and its counts must agree with the Job's status and the timeline's heading.
func TestExplanationsAgreeWithTheRun(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		j := job.New("j", "app").WithBackoffLimit(100).WithRestartPolicy(rapid.SampledFrom([]pod.RestartPolicy{pod.RestartNever, pod.RestartOnFailure}).Draw(t, "restart"))
		j.Spec.Completions, j.Spec.Parallelism = new(int32(8)), new(rapid.Int32Range(1, 3).Draw(t, "parallelism"))
		j.Spec.PodReplacementPolicy = new(rapid.SampledFrom([]job.PodReplacementPolicy{job.ReplaceFailed, job.ReplaceTerminatingOrFailed}).Draw(t, "replacement"))
		term := workload.Termination{
			After:    rapid.SampledFrom([]time.Duration{0, 500 * time.Millisecond, 20 * time.Second}).Draw(t, "stops after"),
			ExitCode: rapid.SampledFrom([]int32{0, 143}).Draw(t, "exit code at SIGTERM"),
		}
		cfg := sim.Config{
			Seed:     rapid.Uint64().Draw(t, "seed"),
			Workload: workload.OnTerm(term, workload.MustParseRun("15% fail after 20m else succeed after 20m")),
		}
		for n := range 6 {
			cfg.Nodes = append(cfg.Nodes, sim.Node{Name: fmt.Sprint("n", n)})
		}
		if rapid.Bool().Draw(t, "faults") {
			cfg.Faults = []sim.Fault{{Component: sim.ComponentJobController, Chance: 0.2}}
		}
		c, err := sim.New(cfg)
		require.NoError(t, err)
		recorder := timeline.Record(c)
		require.NoError(t, c.Create(j))

		var touched []disturbance
		for range rapid.IntRange(1, 5).Draw(t, "disturbances") {
			require.NoError(t, c.RunFor(9*time.Minute+time.Duration(rapid.IntRange(0, 100).Draw(t, "seconds"))*time.Second))
			d := disturbances[rapid.IntRange(0, len(disturbances)-1).Draw(t, "disturbance")]
			for _, p := range c.PodsOf("default", "j") {
				if ready := p.Status.Condition(pod.Ready); ready != nil && ready.Status == jobsim.ConditionTrue && p.DeletionTimestamp == nil {
					require.NoError(t, d.do(c, p), d.name)
					touched = append(touched, d)
					break
				}
			}
		}
		require.NoError(t, c.Run())

		r := c.Result("default", "j")
		for _, d := range touched {
			require.Regexp(t, d.mention, r.String(), d.name)
		}
		require.Equal(t, job.Complete, r.Status)
		require.Equal(t, r.Failed, sumOf(failedPods, r.Explanation...), "failed pods in\n%s", r)
		heading := recorder.Picture().Groups[0].Summary
		require.Equal(t, r.Pods, sumOf(podsOfAHeading, heading), heading)
		require.Equal(t, r.Failed, sumOf(failedHeading, heading), "%s\n%s", heading, r)
		require.True(t, strings.Contains(r.Explanation[0], fmt.Sprint(r.Succeeded, " pods succeeded")), r)
	})
}
