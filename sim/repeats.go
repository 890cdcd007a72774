package sim

import (
	"time"

	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/pod/kubelet"
)

// Some things are tried again for ever: the pull of an image that is never there, a container
// that cannot be created, a restart in a crash loop, a pod that a full quota refuses. Where
// nothing else is pending, nothing new will happen, and a run that waits for the end of all
// has no end.

// prospect is what will come of a pending task.
type prospect uint8

const (
	anything   prospect = iota
	nothing             // it was overtaken, or a run need not wait for it
	repetition          // what came of it before, after the same wait
)

// foreseeable is a task of which it may be known what will come of it.
type foreseeable interface {
	prospect(c *Cluster, e *entry) prospect
}

// onlyRepeats reports whether all that is pending will come to what it came to before. It
// looks at no more tasks, in all, than there are steps.
func (c *Cluster) onlyRepeats() bool {
	if c.planned > 0 || c.steps < c.looksAgain || c.queue.next < len(c.queue.due) {
		return false
	}
	repeats := false
	for i := range c.queue.heap {
		e := &c.queue.heap[i]
		expected := anything
		if t, ok := e.task.(foreseeable); ok {
			expected = t.prospect(c, e)
		}
		if expected == anything {
			c.looksAgain = c.steps + int64(i)
			return false
		}
		repeats = repeats || expected == repetition
	}
	return repeats
}

// bringsFurther reports whether a pending task is one of the Job or of its pods, and may come to
// something new.
func (c *Cluster) bringsFurther(r *jobRow, e *entry) bool {
	var worker *podWorker
	switch t := e.task.(type) {
	case *turn:
		return t.derived.owner == r
	case *workItem[jobKey]:
		return t.key == keyOfJob(r) && (t.queued || t.prospect(c, e) == anything)
	case *podWorker:
		worker = t
	case *container:
		worker = t.worker
	case *prober:
		worker = t.container.worker
	}
	return worker != nil && worker.pod != nil && worker.pod.derived.owner == r && e.task.(foreseeable).prospect(c, e) == anything
}

// prospect is that of the next look at the pod: what its containers wait for.
func (w *podWorker) prospect(c *Cluster, e *entry) prospect {
	if e.token != w.token || w.pod == nil {
		return nothing
	}
	p := w.view.of(w.pod)
	if w.expectsNews || w.view.held && !w.view.offline || w.eviction != nil || w.rejection != nil || p.DeletionTimestamp != nil || p.Spec.ActiveDeadlineSeconds != nil {
		return anything
	}
	for i := range w.containers {
		if !w.containers[i].waitsAsBefore(c) {
			return anything
		}
	}
	return repetition
}

// waitsAsBefore reports whether the container waits for nothing, or for a retry that will
// come, after the same wait, to what the last one came to.
func (k *container) waitsAsBefore(c *Cluster) bool {
	run := k.run()
	switch {
	case run.Image == kubelet.ImageFailed:
		next := c.cfg.Kubelet.ImagePull.Next(run.ImagePull, run.PullFailed, run.PullFailed)
		return next.Delay == run.ImagePull.Delay && k.lasts(c)
	case run.State == kubelet.Exited:
		restarts := k.worker.pod.get().Spec.ContainerShouldRestart(k.spec(), run.ExitCode)
		return !restarts || k.isLooping(c, run.FinishedAt)
	}
	return true
}

// prospect is that of a run that ends, or of a container that could not be created.
func (k *container) prospect(c *Cluster, e *entry) prospect {
	switch {
	case e.token&killBit != 0 && e.token != k.killToken|killBit, e.token&killBit == 0 && e.token != k.token, k.worker == nil:
		return nothing
	case e.token&killBit != 0:
		return anything
	case k.doing == retrying && k.lasts(c),
		k.doing == unnoticed && k.isLooping(c, k.run().FinishedAt),
		k.doing == working && k.outcome.Next == nil && !k.outcome.Hang && k.isLooping(c, c.cfg.Start.Add(e.at)):
		return repetition
	}
	return anything
}

// isLooping reports whether a run that ends at that time is followed by others like it for
// ever, each after the wait that came before this one. A Job counts the restarts of a pod
// with the restartPolicy OnFailure, and ends them.
func (k *container) isLooping(c *Cluster, finished time.Time) bool {
	r, spec := k.worker.pod, k.spec()
	p := r.get()
	counts := r.derived.owner != nil && p.Spec.RestartPolicy == pod.RestartOnFailure
	if counts || !p.Spec.ContainerShouldRestart(spec, k.outcome.ExitCode) {
		return false
	}
	if spec.RestartsAllContainers(k.outcome.ExitCode) {
		return k.worker.beginsAnewAsBefore(c)
	}
	entry := k.run().CrashLoop
	return c.cfg.Kubelet.CrashLoop.Next(entry, finished, finished).Delay == entry.Delay && k.leadsNowhere(c)
}

// leadsNowhere reports whether no later run of a container that is restarted will bring its pod further.
func (k *container) leadsNowhere(c *Cluster) bool {
	p, spec := k.worker.pod.get(), k.spec()
	if spec.IsSidecar() && k.holdsBackNext() {
		return k.lasts(c) && (spec.StartupProbe == nil || k.neverStartsUp())
	}
	return p.Spec.RestartPolicyOf(spec) == pod.RestartAlways && len(spec.RestartPolicyRules) == 0 || k.lasts(c)
}

// holdsBackNext reports whether the kubelet has not come to the container after this one.
func (k *container) holdsBackNext() bool {
	next := &k.worker.runs[k.index+1]
	return next.Number == 0 && next.Image != kubelet.ImageFailed && next.ConfigError == ""
}

// surelyAlike is after how many runs of exactly the same length that is taken to be no chance.
const surelyAlike = 64

// neverStartsUp reports whether no run like the latest passes its startupProbe. One that ends by itself
// may be probed in time some day, unless it is always too short for that.
func (k *container) neverStartsUp() bool {
	delay := apitime.Seconds(int64(k.spec().StartupProbe.InitialDelaySeconds)) - time.Second // since a start in whole seconds
	isTooShort := k.alike == surelyAlike && !k.outcome.Hang && k.outcome.After < max(delay, k.healthy().AnswersAfter)
	return isTooShort || k.run().StartFailed || k.run().Startup == kubelet.ProbeFailure
}

// lasts asks the workload whether all later attempts come to what the latest one came to. That is
// done between two steps, so it catches a panic itself.
func (k *container) lasts(c *Cluster) bool {
	defer func() {
		if value := recover(); value != nil {
			c.halfDone(value, aWorkload)
			c.fail(c.broken)
		}
	}()
	c.asked = &k.attempt
	return c.workload.Lasts(k.attempt, k.outcome)
}

// beginsAnewAsBefore reports whether all containers that have run will do the same again.
func (w *podWorker) beginsAnewAsBefore(c *Cluster) bool {
	for i := range w.containers {
		if k := &w.containers[i]; k.run().Number > 0 && !k.lasts(c) {
			return false
		}
	}
	return true
}

// prospect is that of a key's turn.
func (it *workItem[K]) prospect(c *Cluster, e *entry) prospect {
	q := it.queue
	switch {
	case it.dropped, it.wake != e.at, it.background:
		return nothing
	case q.repeats != nil && q.retry(c, it.retries) == q.retry(c, it.retries+1) && q.repeats(c, it.key):
		return repetition
	}
	return anything
}

// repeats reports whether the next sync of a Job will fail as the latest two did: because a
// quota is full.
func (jc *jobController) repeats(key jobKey) bool {
	_, known := jc.cluster.cfg.Reconciler.(job.Controller)
	r := jc.view.jobs.find(key.namespace, key.name)
	return known && !jc.cluster.meddled && r != nil && r.origin().derived.why.failsAgain &&
		r.get().Spec.ActiveDeadlineSeconds == nil && jc.cluster.quotas.isFull(key.namespace)
}
