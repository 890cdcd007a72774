package sim

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/pod/kubelet"
	"github.com/jobsim/jobsim/sim/workload"
)

// prober makes one probe of one container, as often as the probe says (upstream: worker in
// pkg/kubelet/prober). Its ticks count from when the kubelet has first seen the pod, those of a
// readinessProbe from when it has last looked at it: that makes the probe of a container that is
// not ready at once. Ticks that change nothing are left out.
type prober struct {
	container *container
	memory    kubelet.Probing
	token     uint32
	tick      time.Duration // when the next probe is due at the earliest
	notBefore time.Duration // ticks of earlier moments did not see yet that the container has started
	at        time.Duration // for when the pending task is; never: there is none
	// again: the kubelet looks at a container that it has not probed before, and then makes
	// another probe.
	again bool
	// noticed is the latest run that a readinessProbe has seen before its startupProbe had succeeded, and
	// notices says that the pending task is for that alone.
	noticed int32
	notices bool
	// asked is the run whose answer is awaited; 0: none. answer is that.
	asked  int32
	answer answer
}

// answer is what comes of a probe.
type answer struct {
	found  kubelet.ProbeResult
	output string
}

// startProbers begins with the probes of a pod that the kubelet has just seen.
func (w *podWorker) startProbers(c *Cluster) {
	for i := range w.containers {
		k := &w.containers[i]
		if spec := k.spec(); spec.HasProbes() {
			for kind := kubelet.StartupProbe; kind <= kubelet.ReadinessProbe; kind++ {
				if probe := kind.Of(spec); probe != nil {
					w.probers = append(w.probers, &prober{
						container: k, memory: kubelet.Probing{Kind: kind}, tick: c.now + apitime.Seconds(int64(probe.PeriodSeconds)), at: never,
					})
				}
			}
		}
	}
}

// stopProbers makes what is pending void, for the containers are used again.
func (w *podWorker) stopProbers() {
	for _, p := range w.probers {
		p.token++
	}
	w.probers = nil
}

// probe lets the probers know that the kubelet has looked at the pod. It does not while it
// waits for a container to stop.
func (w *podWorker) probe(c *Cluster) {
	if len(w.probers) == 0 {
		return
	}
	waits := slices.ContainsFunc(w.runs, func(r kubelet.Run) bool {
		return r.State == kubelet.Running && (r.Stopping || r.Replacing) && r.StopOrdered.Before(c.Now())
	})
	for _, p := range w.probers {
		run := p.container.run()
		if p.memory.Kind == kubelet.ReadinessProbe && !waits && p.isDue() && run.Readiness != kubelet.ProbeSuccess {
			p.again = p.memory.Look(run) && c.now >= p.begins(c)
			p.tick, p.notBefore = c.now, 0
		}
		p.arm(c)
	}
}

// restartProbers begins anew with the probes, since the kubelet was restarted. It makes none in a pod that it finds
// being deleted (upstream: SyncTerminatingPod).
func (w *podWorker) restartProbers(c *Cluster) {
	for _, p := range w.probers {
		p.restart(c)
	}
	if w.view.of(w.pod).DeletionTimestamp != nil {
		w.stopProbers()
	}
}

// restart begins anew with the probe, since the kubelet was restarted. A startupProbe is not made at once: the
// container counts as started until the kubelet has looked.
func (p *prober) restart(c *Cluster) {
	p.memory.Restart(p.container.run(), c.Now())
	p.token++
	p.asked, p.again, p.notBefore, p.at, p.tick = 0, false, 0, never, c.now
	if p.memory.Kind == kubelet.StartupProbe {
		p.tick += p.period()
	}
}

func (p *prober) spec() *pod.Probe { return p.memory.Kind.Of(p.container.spec()) }

func (p *prober) period() time.Duration { return apitime.Seconds(int64(p.spec().PeriodSeconds)) }

// isDue reports whether the container is to be probed. Of one that stops it only matters whether
// it is ready, unless it is a sidecar (upstream: StopLivenessAndStartup).
func (p *prober) isDue() bool {
	run, spec := p.container.run(), p.container.spec()
	return (p.memory.Kind == kubelet.ReadinessProbe || !run.Stopping || spec.IsSidecar()) && p.memory.IsDue(spec, run)
}

// awaitsStartup reports whether a readinessProbe has not seen a run yet that has still to pass its startupProbe. At
// its next tick it is not made, but has the kubelet look at the pod (upstream: doProbe sets the initial value).
func (p *prober) awaitsStartup() bool {
	run := p.container.run()
	return p.memory.Kind == kubelet.ReadinessProbe && run.State == kubelet.Running && p.noticed != run.Number && p.memory.IsNew(run) && !p.isDue()
}

// begins is when initialDelaySeconds are over. They count from the whole second of the start.
func (p *prober) begins(c *Cluster) time.Duration {
	started := apitime.Whole(p.container.run().StartedAt)
	return started.Sub(c.cfg.Start) + apitime.Seconds(int64(p.spec().InitialDelaySeconds))
}

// arm schedules the next probe that may change something.
func (p *prober) arm(c *Cluster) {
	at := never
	p.notices = p.awaitsStartup()
	switch {
	case p.asked > 0:
		return
	case p.isDue():
		at = p.next(c)
	case p.notices:
		at = p.tickFrom(max(c.now, p.container.run().StartedAt.Sub(c.cfg.Start)+1))
	}
	if at == p.at {
		return
	}
	p.token++
	if p.at = at; at != never {
		c.after(at-c.now, p, p.token)
	}
}

// next is when that is; never: no probe will change anything.
func (p *prober) next(c *Cluster) time.Duration {
	k, from := p.container, max(c.now, p.notBefore)
	if p.memory.Kind != kubelet.ReadinessProbe { // which sees a run only after its start
		from = max(from, k.run().StartedAt.Sub(c.cfg.Start)+1)
	}
	if p.memory.Kind == kubelet.StartupProbe && p.memory.IsNew(k.run()) {
		return p.tickFrom(from)
	}
	at := p.tickFrom(max(p.begins(c), from))
	for p.memory.IsSettled(k.run()) {
		if _, a := k.answer(p.memory.Kind, at); a.found != kubelet.ProbeSuccess {
			break
		}
		change, ok := k.healthy().NextChange(at - k.healthSince)
		if !ok || change > math.MaxInt64-k.healthSince-p.period() { // or beyond the end of time
			return never
		}
		at = p.tickFrom(k.healthSince + change)
	}
	return at
}

// tickFrom is the first tick that is not before that time.
func (p *prober) tickFrom(from time.Duration) time.Duration {
	if from <= p.tick {
		return p.tick
	}
	period := p.period()
	return p.tick + (from-p.tick+period-1)/period*period
}

// fire makes a probe, or is the moment of its answer.
func (p *prober) fire(c *Cluster, token uint32) {
	if token != p.token {
		return
	}
	if p.at = never; p.asked > 0 {
		p.answered(c)
		return
	}
	p.tick = c.now + p.period()
	if p.notices {
		p.noticed = p.container.run().Number
		c.kubelets.resync(c, p.container.worker)
		return
	}
	if p.memory.Kind == kubelet.StartupProbe && p.isFirst(c) {
		return
	}
	takes, a := p.container.answer(p.memory.Kind, c.now)
	p.asked, p.answer = p.container.run().Number, a
	if takes > 0 {
		c.after(takes, p, p.token)
		return
	}
	p.answered(c)
}

// isFirst reports whether a startupProbe sees the run for the first time, and is not made yet. The
// kubelet looks at the pod then.
func (p *prober) isFirst(c *Cluster) bool {
	k := p.container
	counted := k.run().Startup == kubelet.ProbeSuccess // as the run before did
	if p.memory.Look(k.run()) {
		c.kubelets.resync(c, k.worker)
	}
	if !counted && c.now >= p.begins(c) {
		return false
	}
	p.arm(c)
	return true
}

// answered takes what a probe has found, unless the run has ended meanwhile.
func (p *prober) answered(c *Cluster) {
	k := p.container
	run, isCurrent := k.run(), p.asked == k.run().Number && p.isDue()
	p.asked, p.tick = 0, max(p.tick, c.now)
	if isCurrent {
		p.memory.Look(run)
		if p.answer.found == kubelet.ProbeFailure && !k.worker.view.offline {
			note := p.memory.Kind.Unhealthy(k.worker.pod.get(), k.index, p.answer.output)
			c.recordShared(k.worker.pod, ComponentKubelet, &note)
		}
		if p.memory.Note(k.spec(), run, p.answer.found) || p.again {
			for _, other := range k.worker.probers {
				if p.memory.Kind == kubelet.StartupProbe && other.container == k {
					other.notBefore = c.now + 1
				}
			}
			c.kubelets.resync(c, k.worker)
		}
	}
	p.again = false
	p.arm(c)
}

// prospect is that of the next probe: one that fails as before, and will for ever.
func (p *prober) prospect(_ *Cluster, e *entry) prospect {
	if e.token != p.token {
		return nothing
	}
	k := p.container
	_, changes := k.healthy().NextChange(e.at - k.healthSince)
	if p.memory.Kind == kubelet.ReadinessProbe && k.run().Readiness == kubelet.ProbeFailure && !changes && p.answer.found == kubelet.ProbeFailure {
		return repetition
	}
	return anything
}

// healthy is what the run says of its health.
func (k *container) healthy() workload.Health {
	if k.health == nil {
		return workload.Health{}
	}
	return *k.health
}

// answer is what a probe finds that is made at that time, and how long it takes.
func (k *container) answer(kind kubelet.ProbeKind, at time.Duration) (takes time.Duration, a answer) {
	probe, health := kind.Of(k.spec()), k.healthy()
	timeout := apitime.Seconds(int64(probe.TimeoutSeconds))
	refused, timedOut := probeErrors(probe, timeout)
	switch {
	case !health.Answers(at-k.healthSince, kind == kubelet.ReadinessProbe):
		a = answer{kubelet.ProbeFailure, refused}
	case health.Takes < timeout:
		return health.Takes, answer{found: kubelet.ProbeSuccess}
	default:
		takes, a = timeout, answer{kubelet.ProbeFailure, timedOut}
	}
	if health.Output != "" {
		a.output = health.Output
	}
	return takes, a
}

// probeErrors are what a probe says of a program that answers, but not well, and of one that
// does not answer in time (upstream: pkg/probe). Pods have no IP addresses.
func probeErrors(p *pod.Probe, timeout time.Duration) (refused, timedOut string) {
	switch {
	case p.HTTPGet != nil:
		get := p.HTTPGet
		return "HTTP probe failed with statuscode: 503", fmt.Sprintf("Get \"%s://%s:%s%s\": context deadline exceeded (Client.Timeout exceeded while awaiting headers)",
			strings.ToLower(get.Scheme), get.Host, get.Port, get.Path)
	case p.TCPSocket != nil:
		dial := fmt.Sprintf("dial tcp %s:%s: ", p.TCPSocket.Host, p.TCPSocket.Port)
		return dial + "connect: connection refused", dial + "i/o timeout"
	case p.GRPC != nil:
		return `service unhealthy (responded with "NOT_SERVING")`, fmt.Sprintf("timeout: health rpc did not complete within %v", timeout)
	case p.Exec != nil:
		return "", fmt.Sprintf("command timed out: %q timed out after %s", strings.Join(p.Exec.Command, " "), timeout)
	}
	return "", ""
}
