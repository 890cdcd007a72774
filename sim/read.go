package sim

import (
	"cmp"
	"iter"
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// Job returns a copy of the named Job, or nil if it does not exist.
func (c *Cluster) Job(namespace, name string) *job.Job {
	return c.orZero().jobs.find(namespace, name).copied()
}

// Pod returns a copy of the named pod, or nil if it does not exist.
func (c *Cluster) Pod(namespace, name string) *pod.Pod {
	return c.orZero().pods.find(namespace, name).copied()
}

// CronJob returns a copy of the named CronJob, or nil if it does not exist.
func (c *Cluster) CronJob(namespace, name string) *cronjob.CronJob {
	return c.orZero().cronJobs.find(namespace, name).copied()
}

// CronJobs returns copies of the CronJobs in a namespace, in creation order. An empty namespace
// means all namespaces.
func (c *Cluster) CronJobs(namespace string) []*cronjob.CronJob {
	return copies(c.orZero().cronJobs.all(namespace))
}

// Jobs returns copies of the Jobs in a namespace, in creation order. An empty namespace means all
// namespaces.
func (c *Cluster) Jobs(namespace string) []*job.Job { return copies(c.orZero().jobs.all(namespace)) }

// Pods returns copies of the pods in a namespace, in creation order. An empty namespace means all
// namespaces.
func (c *Cluster) Pods(namespace string) []*pod.Pod { return copies(c.orZero().pods.all(namespace)) }

// PodsOf returns copies of the pods that the named Job controls, in creation order.
func (c *Cluster) PodsOf(namespace, name string) []*pod.Pod {
	c = c.orZero()
	owner := c.jobs.find(namespace, name)
	var pods []*pod.Pod
	for r := range c.pods.all(namespace) {
		if owner != nil && r.derived.owner == owner {
			pods = append(pods, r.copied())
		}
	}
	return pods
}

// PodOf returns a copy of the named Job's nth pod, or nil if the Job has had fewer than n pods.
// Pods are numbered from 1 in the order in which the Job created or adopted them. A deleted pod is
// returned while the cluster retains it; see [Config.KeepRemoved].
func (c *Cluster) PodOf(namespace, name string, n int) *pod.Pod {
	c, namespace = c.orZero(), cmp.Or(namespace, DefaultNamespace)
	owner := c.jobs.find(namespace, name)
	isWanted := func(r *podRow) bool {
		o := r.derived.owner
		return int(r.derived.ordinal) == n && o != nil && (o == owner || owner == nil) && o.namespace() == namespace && o.name() == name
	}
	for r := range c.pods.all(namespace) {
		if isWanted(r) {
			return r.copied()
		}
	}
	var latest *podRow
	for r := range c.pods.removedRows() {
		if isWanted(r) {
			latest = r
		}
	}
	return latest.copied()
}

// RemovedPods returns copies of the deleted pods that the cluster still retains; see
// [Config.KeepRemoved]. The pods are in their final state and in the order of removal. An empty
// namespace means all namespaces.
func (c *Cluster) RemovedPods(namespace string) []*pod.Pod {
	c = c.orZero()
	var pods []*pod.Pod
	for r := range c.pods.removedRows() {
		if namespace == "" || namespace == r.namespace() {
			pods = append(pods, r.copied())
		}
	}
	return pods
}

// ExpiredJobs returns copies of the Jobs that were deleted because their ttlSecondsAfterFinished
// expired, if the cluster still retains them; see [Config.KeepRemoved]. The Jobs are in their final
// state and in the order of removal. A Job is omitted if a newer Job has the same name. An empty
// namespace means all namespaces.
func (c *Cluster) ExpiredJobs(namespace string) []*job.Job {
	c = c.orZero()
	var jobs []*job.Job
	for r := range c.jobs.removedRows() {
		m := r.meta()
		if (namespace == "" || namespace == m.Namespace) && hasExpired(*r.get()) && c.jobs.findKept(m.Namespace, m.Name) == r {
			jobs = append(jobs, r.copied())
		}
	}
	return jobs
}

// hasExpired reports whether a Job was deleted when its time to live was over.
func hasExpired(j job.Job) bool {
	at := j.DeletionTimestamp
	if at == nil {
		return false
	}
	j.DeletionTimestamp = nil // of a Job that is being deleted nothing is to become
	clean, err := job.CleanUp(*at, &j)
	return err == nil && clean.Delete
}

// Objects returns copies of the objects of the given kind, such as "Job", in creation order. An
// empty namespace means all namespaces. The kind may also be "Event" or "Node"; for nodes, the
// namespace is ignored. Objects returns nil for a kind that is not simulated.
func (c *Cluster) Objects(kind, namespace string) []jobsim.Object {
	return slices.Collect(c.EachObject(kind, namespace))
}

// EachObject is like [Cluster.Objects], but copies one object at a time, which saves memory in a
// large cluster. It skips objects that are removed during the iteration.
func (c *Cluster) EachObject(kind, namespace string) iter.Seq[jobsim.Object] {
	c = c.orZero()
	switch t := c.tables.of(kind); {
	case kind == KindEvent:
		return c.eachEvent(namespace)
	case kind == nodeKind && !c.isZero():
		return c.eachNode
	case t != nil:
		return eachStored(t, namespace)
	}
	return func(func(jobsim.Object) bool) {}
}

func (c *Cluster) eachEvent(namespace string) iter.Seq[jobsim.Object] {
	return func(yield func(jobsim.Object) bool) {
		for e := range c.EventsWhere(namespace, nil) {
			if !yield(&e) {
				return
			}
		}
	}
}

func (c *Cluster) eachNode(yield func(jobsim.Object) bool) {
	for _, n := range slices.Clone(c.scheduler.nodes) {
		if !yield(n.object()) {
			return
		}
	}
}

func eachStored(t anyTable, namespace string) iter.Seq[jobsim.Object] {
	return func(yield func(jobsim.Object) bool) {
		var rows []stored // the caller may change the table
		t.each(namespace, func(r stored) { rows = append(rows, r) })
		for _, r := range rows {
			if !r.isRemoved() && !yield(r.toKeep()) {
				return
			}
		}
	}
}

// Object returns a copy of the object with the given kind and name, or nil if it does not exist. It
// does not find events; use [Cluster.EventsOn] for those.
func (c *Cluster) Object(kind, namespace, name string) jobsim.Object {
	c = c.orZero()
	if t := c.tables.of(kind); t != nil {
		if r := t.lookup(namespace, name); r != nil {
			return r.toKeep()
		}
	}
	if kind == nodeKind && !c.isZero() {
		if n := c.scheduler.node(name); n != nil {
			return n.object()
		}
	}
	return nil
}

// Kinds returns the names of the simulated kinds, such as "Job" and "Pod".
func (c *Cluster) Kinds() []string {
	return legible.Each(c.APIResources(), func(r jobsim.APIResource) string { return r.Kind })
}

// APIResources describes the resources that the simulated API server serves, like kubectl
// api-resources.
func (c *Cluster) APIResources() []jobsim.APIResource {
	var list []jobsim.APIResource
	for i := range kinds {
		k := &kinds[i]
		list = append(list, jobsim.APIResource{Name: k.plural(), APIVersion: k.apiVersion, Kind: k.name})
	}
	return append(list, jobsim.APIResource{Name: "events", APIVersion: "v1", Kind: KindEvent})
}
