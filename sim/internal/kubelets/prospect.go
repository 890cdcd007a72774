package kubelets

import (
	"time"

	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/pod/kubelet"
	"github.com/jobsim/jobsim/sim/internal/apiserver"
	"github.com/jobsim/jobsim/sim/internal/loop"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// Advances reports whether the entry is a kubelet's task for one of the Job's pods, and may have a
// new result.
func (k *Kubelets) Advances(job *store.Job, e *loop.Entry) bool {
	var w *podWorker
	switch t := e.Task.(type) {
	case *podWorker:
		w = t
	case *container:
		w = t.worker
	case *prober:
		w = t.container.worker
	case *mounts:
		w = t.worker
	case *preemption:
		w = t.worker
	}
	return w != nil && w.pod != nil && w.pod.Owner() == job && e.Task.(loop.Predictable).Prospect(e) == loop.Unknown
}

// Prospect implements loop.Predictable. A sync repeats if it only retries pulls, restarts and a
// status update that will always fail.
func (w *podWorker) Prospect(e *loop.Entry) loop.Prospect {
	if e.Token != w.token || w.pod == nil {
		return loop.NoEffect
	}
	p := w.view.of(w.pod)
	willSave := w.view.unsaved && !w.view.offline && !w.opts().Client.AlwaysFails(apiserver.VerbUpdateStatus, store.PodKind)
	if w.expectsChange || willSave || w.eviction != nil || w.rejection != nil || p.DeletionTimestamp != nil || p.Spec.ActiveDeadlineSeconds != nil {
		return loop.Unknown
	}
	for i := range w.containers {
		if !w.containers[i].waitsAsBefore() {
			return loop.Unknown
		}
	}
	return loop.Repeat
}

// Prospect implements loop.Predictable. A readiness probe repeats if it will fail forever.
func (p *prober) Prospect(e *loop.Entry) loop.Prospect {
	if e.Token != p.token {
		return loop.NoEffect
	}
	c := p.container
	_, changes := c.currentHealth().NextChange(e.At - c.healthSince)
	if p.state.Kind == kubelet.ReadinessProbe && c.run().Readiness == kubelet.ProbeFailure && !changes && p.response.result == kubelet.ProbeFailure {
		return loop.Repeat
	}
	return loop.Unknown
}

// Prospect implements loop.Predictable. A container repeats if it is in an endless crash loop or
// can never be created.
func (c *container) Prospect(e *loop.Entry) loop.Prospect {
	isKill := e.Token&killBit != 0
	switch {
	case isKill && e.Token != c.killToken|killBit, !isKill && e.Token != c.token, c.worker == nil:
		return loop.NoEffect
	case isKill:
		return loop.Unknown
	case c.activity == retryingConfig && c.outcomeRepeats(),
		c.activity == retryingSpec && c.specError() == c.run().ConfigError,
		c.activity == awaitingRelist && c.loopsForever(c.run().FinishedAt),
		c.activity == working && c.outcome.Next == nil && !c.outcome.Hang && c.loopsForever(c.loop().Start.Add(e.At)):
		return loop.Repeat
	}
	return loop.Unknown
}

// waitsAsBefore reports whether the container is either not waiting, or is waiting for a retry with
// the same delay and result as the previous retry.
func (c *container) waitsAsBefore() bool {
	run := c.run()
	switch {
	case c.activity == retryingSpec:
		return true // the container's own task reports whether this retry repeats
	case run.Image == kubelet.ImageFailed:
		next := c.worker.opts().Rules.ImagePull.Next(run.ImagePull, run.PullFailed, run.PullFailed)
		return next.Delay == run.ImagePull.Delay && c.outcomeRepeats()
	case run.State == kubelet.Exited:
		restarts := c.worker.pod.Get().Spec.ContainerShouldRestart(c.spec(), run.ExitCode)
		return !restarts || c.loopsForever(run.FinishedAt)
	}
	return true
}

// loopsForever reports whether a run that ends at the given time is followed by similar runs
// forever, with a constant back-off. That is never so in a Job's pod with the restartPolicy
// OnFailure, because the Job limits those restarts.
func (c *container) loopsForever(finished time.Time) bool {
	r, spec := c.worker.pod, c.spec()
	p := r.Get()
	limited := r.Owner() != nil && p.Spec.RestartPolicy == pod.RestartOnFailure
	if limited || !p.Spec.ContainerShouldRestart(spec, c.outcome.ExitCode) {
		return false
	}
	if spec.RestartsAllContainers(c.outcome.ExitCode) {
		return c.worker.allOutcomesRepeat()
	}
	backoff := c.run().CrashLoop
	return c.worker.opts().Rules.CrashLoop.Next(backoff, finished, finished).Delay == backoff.Delay && c.makesNoProgress()
}

// makesNoProgress reports whether no later run of a restarting container will advance its pod.
func (c *container) makesNoProgress() bool {
	p, spec := c.worker.pod.Get(), c.spec()
	if c.index < len(p.Spec.InitContainers) && spec.IsSidecar() && c.blocksNext() {
		return c.outcomeRepeats() && (spec.StartupProbe == nil || c.neverStartsUp())
	}
	return p.Spec.RestartPolicyOf(spec) == pod.RestartAlways && len(spec.RestartPolicyRules) == 0 || c.outcomeRepeats()
}

// blocksNext reports whether the kubelet has not yet tried to start the next container.
func (c *container) blocksNext() bool {
	next := &c.worker.runs[c.index+1]
	return next.Number == 0 && next.Image != kubelet.ImageFailed && next.ConfigError == ""
}

// constantLengthRuns is the number of equally long runs after which their length counts as constant.
const constantLengthRuns = 64

// neverStartsUp reports whether no run like the latest can pass its startup probe. A run that exits
// by itself may eventually be probed in time, unless it is always too short.
func (c *container) neverStartsUp() bool {
	// The delay counts from the start in whole seconds, so it can end up to a second earlier.
	delay := apitime.Seconds(int64(c.spec().StartupProbe.InitialDelaySeconds)) - time.Second
	tooShort := c.sameLength == constantLengthRuns && !c.outcome.Hang && c.outcome.After < max(delay, c.currentHealth().AnswersAfter)
	return tooShort || c.run().StartFailed || c.run().Startup == kubelet.ProbeFailure
}

// outcomeRepeats asks the workload whether all later attempts have the latest outcome. It runs
// between steps, so it must recover from a panic itself.
func (c *container) outcomeRepeats() bool {
	o := c.worker.opts()
	defer func() {
		if value := recover(); value != nil {
			o.Loop.Fail(o.Guard.Break(value, loop.WorkloadCall))
		}
	}()
	o.Guard.Attempt = &c.attempt
	return o.Workload.Lasts(c.attempt, c.outcome)
}

// allOutcomesRepeat reports whether every container that has run will do the same again.
func (w *podWorker) allOutcomesRepeat() bool {
	for i := range w.containers {
		if c := &w.containers[i]; c.run().Number > 0 && !c.outcomeRepeats() {
			return false
		}
	}
	return true
}
