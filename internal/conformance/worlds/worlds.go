// Package worlds generates random clusters with varied Jobs and disruptions, for tests that compare
// either a snapshot of the objects or every revision.
package worlds

import (
	"math/rand/v2"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

// Horizon is the simulated time before which New schedules all Job creations and disruptions. Jobs may run for longer.
const Horizon = 10 * time.Minute

// New returns a simulated cluster, generated from seed, that has not run yet. Random Jobs and disruptions are
// scheduled in it. The observers receive every watch event, starting with the first.
func New(seed uint64, observers ...func(sim.WatchEvent)) (*sim.Cluster, error) {
	r := &random{rand.New(rand.NewPCG(seed, 0))}
	work := newWorkload(r)
	nodes := []sim.Node{{Name: "node-1", Pods: r.IntN(6)}, {Name: "minikube"}}
	if r.IntN(2) == 1 { // half of the clusters have only one node
		nodes = nodes[1:]
	}
	c, err := sim.New(sim.Config{
		Seed:     seed,
		Workload: work,
		Nodes:    nodes,
		Latency:  sim.Latency{Schedule: r.upTo(1), Pull: r.upTo(5), Start: r.upTo(3)},
	})
	if err != nil {
		return nil, err
	}
	for _, observe := range observers {
		c.Watch(observe)
	}
	for _, name := range names[:1+r.IntN(len(names))] {
		j := r.job(name)
		c.At(r.upTo(30), func(c *sim.Cluster) error { return c.Create(j) })
	}
	for _, d := range operations {
		if !r.percent(d.percent) {
			continue
		}
		name := names[r.IntN(len(names))]
		n := r.IntN(10)
		c.At(r.upTo(int64(Horizon/time.Second)), func(c *sim.Cluster) error {
			_ = d.do(c, name, n) // the API server may refuse it
			return nil
		})
	}
	return c, nil
}

var names = []string{"pi", "e", "a-long-job-name-here"}

// random generates the random parts of the cluster that New returns.
type random struct{ *rand.Rand }

func (r *random) percent(n int) bool { return r.IntN(100) < n }

// upTo returns a random duration below n seconds. Half of the time, it also stays below 20 seconds.
func (r *random) upTo(n int64) time.Duration {
	if r.IntN(2) == 0 {
		n = min(n, 20)
	}
	return time.Duration(r.Int64N(n * int64(time.Second)))
}

func (r *random) job(name string) *job.Job {
	j := &job.Job{
		ObjectMeta: jobsim.ObjectMeta{Name: name},
		Spec: job.Spec{Template: pod.Template{Spec: pod.Spec{
			RestartPolicy: pod.RestartNever,
			Containers:    []pod.Container{{Name: "main", Image: "busybox:1.36"}},
		}}},
	}
	for _, f := range features {
		if r.percent(f.percent) {
			f.draw(r, j)
		}
	}
	return j
}

// features lists the settings that a random Job may get, each with its probability. Add new Job fields here.
var features = []struct {
	name    string
	percent int
	draw    func(*random, *job.Job)
}{
	{"parallelism", 70, func(r *random, j *job.Job) { j.Spec.Parallelism = new(r.Int32N(5)) }},
	{"completions", 70, func(r *random, j *job.Job) { j.Spec.Completions = new(r.Int32N(8)) }},
	{"backoffLimit", 60, func(r *random, j *job.Job) { j.Spec.BackoffLimit = new(r.Int32N(6)) }},
	{"restartPolicy", 40, func(_ *random, j *job.Job) { j.Spec.Template.Spec.RestartPolicy = pod.RestartOnFailure }},
	{"activeDeadlineSeconds", 20, func(r *random, j *job.Job) { j.Spec.ActiveDeadlineSeconds = new(1 + r.Int64N(300)) }},
	{"suspend", 15, func(_ *random, j *job.Job) { j.Spec.Suspend = new(true) }},
	{"podReplacementPolicy", 25, func(_ *random, j *job.Job) { j.Spec.PodReplacementPolicy = new(job.ReplaceFailed) }},
	{"ttlSecondsAfterFinished", 10, func(r *random, j *job.Job) { j.Spec.TTLSecondsAfterFinished = new(r.Int32N(100)) }},
	{"manualSelector", 10, func(_ *random, j *job.Job) {
		labels := map[string]string{"app": j.Name}
		j.Spec.ManualSelector, j.Spec.Template.Labels = new(true), labels
		j.Spec.Selector = &jobsim.LabelSelector{MatchLabels: labels}
	}},
	{"labels", 30, func(_ *random, j *job.Job) { j.Labels = map[string]string{"chapter": "jobs", "a": "b"} }},
	{"annotations", 20, func(_ *random, j *job.Job) { j.Spec.Template.Annotations = map[string]string{"note": "two\nlines"} }},
	{"command", 50, func(_ *random, j *job.Job) {
		c := &j.Spec.Template.Spec.Containers[0]
		c.Command, c.Args = []string{"sh", "-c", "echo hi\nsleep 5"}, []string{"--verbose"}
		c.Env = []pod.EnvVar{{Name: "N", Value: "1"}, {Name: "EMPTY"}}
	}},
	{"untagged image", 20, func(_ *random, j *job.Job) { j.Spec.Template.Spec.Containers[0].Image = "perl" }},
	{"two containers", 20, func(_ *random, j *job.Job) {
		s := &j.Spec.Template.Spec
		s.Containers = append(s.Containers, pod.Container{Name: "second", Image: "busybox"})
	}},
	{"init container", 20, func(_ *random, j *job.Job) {
		s := &j.Spec.Template.Spec
		s.InitContainers = append(s.InitContainers, pod.Container{Name: "init", Image: "busybox"})
	}},
	{"sidecar", 20, func(_ *random, j *job.Job) {
		s := &j.Spec.Template.Spec
		s.InitContainers = append(s.InitContainers, pod.Container{Name: "log", Image: "busybox", RestartPolicy: new(pod.RestartAlways)})
	}},
	{"grace period", 20, func(r *random, j *job.Job) { j.Spec.Template.Spec.TerminationGracePeriodSeconds = new(r.Int64N(40)) }},
	{"pod deadline", 10, func(r *random, j *job.Job) { j.Spec.Template.Spec.ActiveDeadlineSeconds = new(1 + r.Int64N(60)) }},
}

// operations lists the actions that New may schedule in a random cluster, such as suspending a Job or losing a node.
// percent is the chance that New picks the action. New calls do at a random time, with a random Job name and a random n
// from 0 to 9.
var operations = []struct {
	name    string
	percent int
	do      func(c *sim.Cluster, job string, n int) error
}{
	{"suspend", 20, edit(func(s *job.Spec, _ int) { s.Suspend = new(true) })},
	{"resume", 30, edit(func(s *job.Spec, _ int) { s.Suspend = new(false) })},
	{"suspend again", 10, edit(func(s *job.Spec, _ int) { s.Suspend = new(true) })},
	{"resume again", 10, edit(func(s *job.Spec, _ int) { s.Suspend = new(false) })},
	{"scale", 20, edit(func(s *job.Spec, n int) { s.Parallelism = new(int32(n)) })},
	{"deadline", 10, edit(func(s *job.Spec, n int) { s.ActiveDeadlineSeconds = new(int64(10*n + 1)) })},
	{"limit", 10, edit(func(s *job.Spec, n int) { s.BackoffLimit = new(int32(n)) })},
	{"delete a pod", 20, toPod(func(c *sim.Cluster, name string) error { return c.DeletePod(sim.DefaultNamespace, name, nil) })},
	{"delete a pod at once", 10, toPod(func(c *sim.Cluster, name string) error { return c.DeletePod(sim.DefaultNamespace, name, new(int64)) })},
	{"evict a pod", 20, toPod(func(c *sim.Cluster, name string) error { return c.EvictPod(sim.DefaultNamespace, name, "memory") })},
	{"lose a node", 15, func(c *sim.Cluster, _ string, _ int) error { return c.LoseNode("minikube") }},
	{"recover the node", 15, func(c *sim.Cluster, _ string, _ int) error { return c.RecoverNode("minikube") }},
	{"full nodes", 10, func(c *sim.Cluster, _ string, n int) error { return setCapacity(c, n-1) }},
	{"quota", 10, func(c *sim.Cluster, _ string, n int) error { return c.SetPodQuota(sim.DefaultNamespace, "few", n) }},
	{"restart the controller", 15, func(c *sim.Cluster, _ string, _ int) error { return c.RestartJobController() }},
	{"delete the job", 10, remove(jobsim.PropagateBackground)},
	{"delete the job, foreground", 10, remove(jobsim.PropagateForeground)},
	{"delete the job, orphan", 10, remove(jobsim.PropagateOrphan)},
}

func edit(change func(s *job.Spec, n int)) func(*sim.Cluster, string, int) error {
	return func(c *sim.Cluster, name string, n int) error {
		return c.UpdateJob(sim.DefaultNamespace, name, func(j *job.Job) { change(&j.Spec, n) })
	}
}

// toPod returns a function that calls do on one of the cluster's pods, if there are any. The returned function's int
// argument, modulo the number of pods, selects the pod.
func toPod(do func(c *sim.Cluster, pod string) error) func(*sim.Cluster, string, int) error {
	return func(c *sim.Cluster, _ string, n int) error {
		pods := c.Pods(sim.DefaultNamespace)
		if len(pods) == 0 {
			return nil
		}
		return do(c, pods[n%len(pods)].Name)
	}
}

func remove(how jobsim.DeletionPropagation) func(*sim.Cluster, string, int) error {
	return func(c *sim.Cluster, name string, _ int) error { return c.DeleteJob(sim.DefaultNamespace, name, how) }
}

// setCapacity sets the pod capacity of the node named "minikube". 0 means unlimited, and -1 cordons the node instead.
func setCapacity(c *sim.Cluster, pods int) error {
	if pods < 0 {
		return c.Cordon("minikube")
	}
	if err := c.SetNodePods("minikube", pods); err != nil {
		return err
	}
	return c.Uncordon("minikube")
}
