package sim_test

// This file has the helpers that several test files use. The generators of property tests and benchmarks stay with them.

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/policy"
	"github.com/jobsim/jobsim/sim/timeline"
	"github.com/jobsim/jobsim/sim/workload"
)

func newCluster(t testing.TB, config sim.Config, objects ...jobsim.Object) *sim.Cluster {
	t.Helper()
	c, err := sim.New(config)
	require.NoError(t, err)
	require.NoError(t, c.Create(objects...))
	return c
}

// task returns a Job with one container, after applying the change functions to it.
func task(name string, change ...func(*job.Job)) *job.Job {
	j := &job.Job{ObjectMeta: jobsim.ObjectMeta{Name: name}}
	j.Spec.Template.Spec = pod.Spec{
		RestartPolicy: pod.RestartNever,
		Containers:    []pod.Container{{Name: "main", Image: "busybox:1"}},
	}
	for _, f := range change {
		f(j)
	}
	return j
}

func parallel(completions, parallelism int32) func(*job.Job) {
	return func(j *job.Job) { j.Spec.Completions, j.Spec.Parallelism = &completions, &parallelism }
}

func runToEnd(t testing.TB, c *sim.Cluster) *sim.Cluster {
	t.Helper()
	require.NoError(t, c.Run())
	return c
}

func resultOf(t testing.TB, j *job.Job, w workload.Workload) sim.Result {
	t.Helper()
	r, err := sim.RunJob(j, w)
	require.NoError(t, err)
	return r
}

// labelledPod returns a pod named bare-<i> that has the label app=web and no owner.
func labelledPod(i int) *pod.Pod {
	return &pod.Pod{
		ObjectMeta: jobsim.ObjectMeta{Name: fmt.Sprintf("bare-%d", i), Labels: map[string]string{"app": "web"}},
		Spec:       task("x").Spec.Template.Spec,
	}
}

// revisions watches c and appends one line to the returned slice for each watch event.
func revisions(c *sim.Cluster) *[]string {
	var lines []string
	c.Watch(func(e sim.WatchEvent) {
		text, err := json.Marshal(e.Object)
		lines = append(lines, fmt.Sprintf("%s %s %s %v", e.At, e.Type, text, err))
	})
	return &lines
}

// eventful returns a cluster with two Jobs whose pods take random times and fail at random. One Job will be
// suspended and resumed. The second result collects the cluster's watch events.
func eventful(t *testing.T, seed uint64) (*sim.Cluster, *[]string) {
	t.Helper()
	work := workload.AfterUniform(time.Second, 20*time.Second, workload.Chance(0.6, workload.Succeed(), workload.Fail()))
	c := newCluster(t, sim.Config{Seed: seed, Workload: work, Nodes: []sim.Node{{Name: "a", Pods: 3}, {Name: "b", Pods: 2}}})
	lines := revisions(c)
	onFailure := func(j *job.Job) { j.Spec.Template.Spec.RestartPolicy = pod.RestartOnFailure }
	require.NoError(t, c.Create(task("one", parallel(9, 4)), task("two", parallel(3, 2), onFailure)))
	c.At(25*time.Second, func(c *sim.Cluster) error {
		return c.UpdateJob("default", "one", func(j *job.Job) { j.Spec.Suspend = new(true) })
	})
	c.At(40*time.Second, func(c *sim.Cluster) error {
		return c.UpdateJob("default", "one", func(j *job.Job) { j.Spec.Suspend = new(false) })
	})
	return c, lines
}

func execProbe(command ...string) *pod.Probe {
	return &pod.Probe{Exec: &pod.ExecAction{Command: command}}
}

// jobOf returns a Job whose pod has the given number of containers.
func jobOf(containers int) *job.Job {
	j := job.New("many", "busybox")
	list := make([]pod.Container, containers)
	for i := range list {
		list[i] = pod.Container{Name: fmt.Sprintf("c%d", i), Image: "busybox"}
	}
	j.Spec.Template.Spec.Containers = list
	return j
}

// eventLines returns the events of all CronJobs, each formatted as "reason: message".
func eventLines(c *sim.Cluster) (lines []string) {
	for _, e := range c.Events("") {
		if e.InvolvedObject.Kind == cronjob.Kind {
			lines = append(lines, e.Reason+": "+e.Message)
		}
	}
	return lines
}

// newCronJob returns a CronJob whose pods have one busybox container.
func newCronJob(name, schedule string) *cronjob.CronJob {
	return &cronjob.CronJob{
		ObjectMeta: jobsim.ObjectMeta{Name: name},
		Spec: cronjob.Spec{Schedule: schedule, JobTemplate: cronjob.JobTemplate{Spec: job.Spec{
			Template: pod.Template{Spec: pod.Spec{RestartPolicy: pod.RestartNever, Containers: []pod.Container{{Name: "main", Image: "busybox:1"}}}},
		}}},
	}
}

func cronCluster(t *testing.T, work workload.Workload, c *cronjob.CronJob) *sim.Cluster {
	t.Helper()
	cluster := newCluster(t, sim.Config{Workload: work}, c)
	return cluster
}

// runs checks that the cluster can run for two more minutes. It tolerates a [sim.BoundError] or [sim.IdleError],
// which only means that the simulation stopped early.
func runs(t *testing.T, c *sim.Cluster) {
	if err := c.RunFor(2 * time.Minute); err != nil && !sim.IsBound(err) {
		t.Fatal(err)
	}
}

// barePod returns a pod with one container and no owner, after applying the change functions to it.
func barePod(name string, change ...func(*pod.Pod)) *pod.Pod {
	p := &pod.Pod{ObjectMeta: jobsim.ObjectMeta{Name: name}}
	p.Spec = pod.Spec{RestartPolicy: pod.RestartNever, Containers: []pod.Container{{Name: "main", Image: "busybox:1"}}}
	for _, f := range change {
		f(p)
	}
	return p
}

// late returns a cluster whose Job controller sees each revision 2 s late. The cluster has one Job, x,
// with a parallelism of 2. The second result is the cluster's log of changes; see recorded.
func late(t *testing.T, config sim.Config, completions int32) (*sim.Cluster, *[]string) {
	t.Helper()
	c := newCluster(t, config.WithLag(jobController, 2*time.Second))
	lines := recorded(c)
	require.NoError(t, c.Create(task("x", parallel(completions, 2))))
	return c, lines
}

// manualSelector gives a Job the selector app=x, so that it can adopt pods with that label.
func manualSelector(j *job.Job) {
	j.Spec.ManualSelector, j.Spec.Selector = new(true), &jobsim.LabelSelector{MatchLabels: map[string]string{"app": "x"}}
	j.Spec.Template.Labels = map[string]string{"app": "x"}
}

func labelled(p *pod.Pod) { p.Labels = map[string]string{"app": "x"} }

func twentyMinutes(t *testing.T, j *job.Job) *sim.Cluster {
	return newCluster(t, sim.Config{Workload: workload.MustParseRun("succeed after 20m")}, j)
}

func suspendedJob() *job.Job { return job.New("etl", "app:1").WithSuspend(true) }

func createETL(c *sim.Cluster) error { return c.Create(job.New("etl", "app:1")) }

func resumeETL(c *sim.Cluster) error {
	return c.UpdateJob("default", "etl", func(j *job.Job) { j.Spec.Suspend = new(false) })
}

// followInBubble returns a Live for a new cluster, and stops it when the test ends.
func followInBubble(t *testing.T, config sim.Config, objects ...jobsim.Object) *sim.Live {
	live := sim.Follow(newCluster(t, config, objects...), sim.RealClock{})
	t.Cleanup(live.Stop)
	return live
}

func replaceETL(c *sim.Cluster) error { return errors.Join(cancelETL(c), createETL(c)) }

// heap runs the garbage collector and returns the number of heap bytes in use.
func heap() int64 {
	runtime.GC()
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

// onEast returns a cluster that has run for 10 s with one node, "east", and one pod, "a".
func onEast(t *testing.T, work workload.Workload, change ...func(*pod.Pod)) *sim.Cluster {
	t.Helper()
	c := newCluster(t, sim.Config{Workload: work, Nodes: []sim.Node{{Name: "east"}}}, barePod("a", change...))
	require.NoError(t, c.RunFor(10*time.Second))
	return c
}

func requesting(list pod.ResourceList) func(*job.Job) {
	return func(j *job.Job) {
		j.Spec.Template.Spec.Containers[0].Resources = pod.ResourceRequirements{Limits: list, Requests: list}
	}
}

func nodeOf(t *testing.T, c *sim.Cluster, job string) string {
	t.Helper()
	require.NoError(t, c.RunFor(time.Second))
	return c.PodOf("default", job, 1).Spec.NodeName
}

// jobOfPods returns a Job that runs n pods at once. They have the label app=report, and the spec in the YAML fields.
func jobOfPods(t *testing.T, name string, n int32, fields string) *job.Job {
	j := job.New(name, "app:1").WithCompletions(n).WithParallelism(n)
	j.Spec.Template.Labels = map[string]string{"app": "report"}
	spec := pod.Spec{RestartPolicy: pod.RestartNever}
	require.NoError(t, yaml.UnmarshalStrict([]byte("{"+fields+"}"), &spec))
	if spec.Containers == nil {
		spec.Containers = j.Spec.Template.Spec.Containers
	}
	j.Spec.Template.Spec = spec
	return j
}

func ofClass(name string) func(*job.Job) {
	return func(j *job.Job) { j.Spec.Template.Spec.PriorityClassName = name }
}

func podWithDeadline(name string, seconds *int64) *pod.Pod {
	spec := pod.Spec{RestartPolicy: pod.RestartNever, ActiveDeadlineSeconds: seconds, Containers: []pod.Container{{Name: "main", Image: "app"}}}
	return &pod.Pod{ObjectMeta: jobsim.ObjectMeta{Name: name}, Spec: spec}
}

func teamQuota(hard pod.ResourceList) *policy.ResourceQuota {
	return &policy.ResourceQuota{ObjectMeta: jobsim.ObjectMeta{Name: "team"}, Spec: policy.QuotaSpec{Hard: hard}}
}

func classObject(name string, value int32) *policy.PriorityClass {
	return &policy.PriorityClass{ObjectMeta: jobsim.ObjectMeta{Name: name}, Value: value}
}

func newAudit(c *sim.Cluster) *audit {
	a := &audit{jobs: map[jobsim.UID]*jobStory{}, pods: map[jobsim.UID]*podStory{}, names: map[string]jobsim.UID{}}
	c.Watch(a.observe)
	c.OnRefusedStatus(a.checkRefusal)
	return a
}

// thenRecover schedules the return of a node.
func thenRecover(c *sim.Cluster, node string, after time.Duration, err error) error {
	c.At(c.Elapsed()+after, func(c *sim.Cluster) error { _ = c.RecoverNode(node); return nil })
	return err
}

// foreverSeeds returns the seeds of some rare scenarios, followed by the seeds that the flags select.
func foreverSeeds(seeds ...uint64) []uint64 {
	for i := range *foreverCount {
		seeds = append(seeds, *foreverFrom+i)
	}
	return seeds
}

// assertMatched fails if a property never found one of its patterns, as after a sentence was reworded. A smaller sample
// than the default, which repeats a failure, need not have them all.
func assertMatched(t *testing.T, matched map[string]int, patterns ...string) {
	t.Helper()
	for _, pattern := range patterns {
		assert.False(t, matched[pattern] == 0 && *foreverCount >= defaultForeverCount, "nothing matched %q, so its check is idle", pattern)
	}
}

func anyOf[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

func shaped(j *job.Job, shape string) *job.Job {
	switch shape {
	case "OnFailure":
		return j.WithRestartPolicy(pod.RestartOnFailure)
	case "Indexed":
		return j.WithCompletions(3).WithCompletionMode(job.Indexed).WithBackoffLimitPerIndex(1)
	case "Ignore":
		codes := &job.PodFailurePolicyOnExitCodes{Operator: "In", Values: []int32{1}}
		return j.WithPodFailurePolicy(job.PodFailurePolicyRule{Action: job.ActionIgnore, OnExitCodes: codes})
	case "deadline":
		return j.WithActiveDeadlineSeconds(5000)
	case "pod deadline":
		j.Spec.Template.Spec.ActiveDeadlineSeconds = new(int64(600))
	}
	return j
}

func countPods(n pod.Quantity) []policy.Object {
	return []policy.Object{&policy.ResourceQuota{ObjectMeta: jobsim.ObjectMeta{Name: "q"}, Spec: policy.QuotaSpec{Hard: pod.ResourceList{"count/pods": n}}}}
}

// refusingBudget returns a disruption budget that refuses to evict any running pod.
func refusingBudget() *policy.PodDisruptionBudget {
	return &policy.PodDisruptionBudget{
		ObjectMeta: jobsim.ObjectMeta{Name: "all"},
		Spec:       policy.BudgetSpec{MinAvailable: &policy.PodCount{Value: 100}, Selector: &jobsim.LabelSelector{}},
	}
}

func sinceStart(t time.Time) time.Duration { return t.Sub(sim.DefaultStart) }

// runApp runs the Job for an hour. If at20s is not nil, it is called after 20 seconds.
func runApp(t *testing.T, j *job.Job, w workload.Workload, at20s clusterAction) (*sim.Cluster, timeline.Group) {
	c := newCluster(t, sim.Config{Workload: w, NumberedPods: true, Nodes: []sim.Node{{Name: "a"}, {Name: "b"}}})
	recorder := timeline.Record(c)
	require.NoError(t, c.Create(j))
	if at20s != nil {
		c.At(20*time.Second, at20s)
	}
	require.NoError(t, c.RunFor(time.Hour))
	return c, recorder.Picture().Groups[0]
}

func appBesideOther(app, other string) workload.Workload {
	return workload.PerContainer(map[string]workload.Workload{"app": workload.MustParseRun(app), "other": workload.MustParseRun(other)})
}

func evictFirstPod(c *sim.Cluster) error { return c.EvictByAPI("default", "app-00001") }

func besideSidecar(w workload.Workload) workload.Workload {
	return workload.PerContainer(map[string]workload.Workload{"proxy": w}).Else(workload.Succeed())
}

func probedSidecar(j *job.Job, _ *sim.Cluster) {
	j.Spec.Template.Spec.InitContainers = []pod.Container{{
		Name: "proxy", Image: "envoy", RestartPolicy: new(pod.RestartAlways), StartupProbe: &pod.Probe{},
	}}
	j.Spec.Template.Spec.InitContainers[0].StartupProbe.Exec = &pod.ExecAction{Command: []string{"ping"}}
}

func succeedsAfter(d time.Duration) workload.Workload { return workload.Outcome{After: d} }
