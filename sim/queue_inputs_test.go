package sim_test

import (
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/policy"
	"github.com/jobsim/jobsim/sim/workload"
)

// A randomQueue generates a cluster that is too small for its Jobs, and whose nodes change.
type randomQueue struct {
	*rand.Rand
	nodes             int
	limited, affinity bool
	spread            bool // most Jobs keep their own pods apart
}

func pickOne[T any](g *randomQueue, values ...T) T { return values[g.IntN(len(values))] }

// newRandomQueue returns a cluster to which the Jobs and changes arrive within ten minutes.
func newRandomQueue(seed uint64, jobs int, cfg sim.Config) (*sim.Cluster, error) {
	g := &randomQueue{Rand: rand.New(rand.NewPCG(seed, 0))}
	g.nodes, g.limited, g.affinity = 1+g.IntN(9), g.IntN(6) > 0, g.IntN(2) == 0
	g.spread = g.affinity && g.IntN(3) > 0
	cfg.Seed = seed
	cfg.Workload = workload.OnTerm(workload.Termination{After: pickOne(g, 0, 20*time.Second)}, workload.MustParseRun("succeed after 1m..5m"))
	cfg.Latency.Schedule = pickOne(g, 0, 0, time.Second)
	for i := range g.nodes {
		cfg.Nodes = append(cfg.Nodes, g.node(i))
	}
	classes := []sim.PriorityClass{
		{Name: "p0", Value: -5}, {Name: "p1", Value: 10}, {Name: "p2", Value: 20}, {Name: "p3", Value: 30, PreemptionPolicy: pod.PreemptNever},
	}
	if g.IntN(2) > 0 {
		cfg.PriorityClasses = classes
	}
	if g.IntN(3) == 0 {
		cfg.Faults = []sim.Fault{{Component: pickOne(g, sim.ComponentScheduler, sim.ComponentKubelet), From: time.Minute, Until: 6 * time.Minute}}
	}
	c, err := sim.New(cfg)
	if err != nil {
		return nil, err
	}
	sometime := func(change func() error) {
		c.At(time.Duration(g.IntN(60))*10*time.Second, func(*sim.Cluster) error {
			_ = change() // for example, the node may have been removed
			return nil
		})
	}
	if cfg.PriorityClasses == nil && g.IntN(2) == 0 {
		for _, class := range classes {
			sometime(func() error {
				return c.Create(&policy.PriorityClass{ObjectMeta: jobsim.ObjectMeta{Name: class.Name}, Value: class.Value})
			})
		}
	}
	for i := range jobs {
		sometime(func() error { return c.Create(g.job(i)) })
	}
	for range g.IntN(jobs / 2) {
		sometime(func() error { return g.change(c, jobs) })
	}
	return c, nil
}

func (g *randomQueue) node(i int) sim.Node {
	n := sim.Node{Name: fmt.Sprint("n", i), Pods: pickOne(g, 2, 3, 6), Labels: map[string]string{"zone": pickOne(g, "a", "b")}}
	if g.limited {
		n.Allocatable = pod.ResourceList{"cpu": pickOne[pod.Quantity](g, "2", "4", "8"), "memory": pickOne[pod.Quantity](g, "4Gi", "8Gi")}
	}
	if g.IntN(4) == 0 {
		n.Taints = []pod.Taint{{Key: "special", Effect: pickOne(g, pod.NoSchedule, pod.PreferNoSchedule)}}
	}
	return n
}

func (g *randomQueue) job(i int) *job.Job {
	j := job.New(fmt.Sprint("j", i), "app").WithBackoffLimit(10).WithCompletions(3).WithParallelism(pickOne[int32](g, 1, 3))
	j.Spec.Template.Labels = map[string]string{"app": pickOne(g, "x", "y")}
	spec := &j.Spec.Template.Spec
	spec.PriorityClassName = fmt.Sprint("p", g.IntN(4))
	spec.Containers[0].Resources.Requests = pod.ResourceList{"cpu": pickOne[pod.Quantity](g, "1", "3"), "memory": pickOne[pod.Quantity](g, "1Gi", "4Gi")}
	terms := []pod.PodAffinityTerm{{
		TopologyKey: pickOne(g, "zone", "kubernetes.io/hostname"), LabelSelector: &jobsim.LabelSelector{MatchLabels: map[string]string{"app": pickOne(g, "x", "y")}},
	}}
	switch kind := g.IntN(10); {
	case kind > 2 && g.spread:
		terms[0].LabelSelector.MatchLabels = map[string]string{"job-name": j.Name}
		spec.Affinity = &pod.Affinity{PodAntiAffinity: &pod.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: terms}}
	case kind == 0:
		spec.NodeSelector = map[string]string{"zone": "a"}
	case kind == 1:
		spec.Tolerations = []pod.Toleration{{Key: "special", Operator: pod.TolerationExists}}
	case kind <= 3 && g.affinity:
		spec.Affinity = &pod.Affinity{PodAffinity: &pod.PodAffinity{RequiredDuringSchedulingIgnoredDuringExecution: terms}}
	case kind <= 6 && g.affinity:
		spec.Affinity = &pod.Affinity{PodAntiAffinity: &pod.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: terms}}
	}
	return j
}

func (g *randomQueue) change(c *sim.Cluster, jobs int) error {
	i, podName := g.IntN(g.nodes+1), ""
	node, jobName := fmt.Sprint("n", i), fmt.Sprint("j", g.IntN(jobs))
	if pods := c.Pods(""); len(pods) > 0 {
		podName = pickOne(g, pods...).Name
	}
	editPod := func(edit func(*pod.Pod)) error {
		return c.Update(pod.Kind, "default", podName, func(o jobsim.Object) { edit(o.(*pod.Pod)) })
	}
	return pickOne(g,
		func() error { return c.AddNode(g.node(i)) },
		func() error { return c.RemoveNode(node) },
		func() error { return c.UpdateNode(node, func(n *sim.Node) { *n = g.node(i) }) },
		func() error { return c.Cordon(node) },
		func() error { return c.DrainNode(node) },
		func() error { return c.LoseNode(node) },
		func() error { return c.RecoverNode(node) },
		func() error { return c.ShutdownNode(node, 0) },
		func() error { return c.EvictPod("default", podName, "memory") },
		func() error { return c.DeletePod("default", podName, nil) },
		func() error { return c.DeleteJob("default", jobName, jobsim.PropagateBackground) },
		func() error { return editPod(func(p *pod.Pod) { p.Labels["app"] = pickOne(g, "x", "y") }) },
		func() error {
			return editPod(func(p *pod.Pod) {
				p.Spec.Tolerations = append(p.Spec.Tolerations, pod.Toleration{Key: "special", Operator: pod.TolerationExists})
			})
		},
	)()
}
