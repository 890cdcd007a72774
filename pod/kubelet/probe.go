package kubelet

import (
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
)

// ProbeKind identifies a startup, liveness or readiness probe. The zero value
// is not valid.
type ProbeKind uint8

// The kinds of probes.
const (
	StartupProbe ProbeKind = iota + 1
	LivenessProbe
	ReadinessProbe
)

// probeKindNames holds the name of each probe kind as it appears in kubelet events.
var probeKindNames = [...]string{StartupProbe: "Startup", LivenessProbe: "Liveness", ReadinessProbe: "Readiness"}

func (k ProbeKind) word() string { return strings.ToLower(probeKindNames[k]) }

// Of returns c's startup, liveness or readiness probe, as selected by k. It
// returns nil if the container has no such probe.
func (k ProbeKind) Of(c *pod.Container) *pod.Probe {
	switch {
	case c == nil:
	case k == StartupProbe:
		return c.StartupProbe
	case k == LivenessProbe:
		return c.LivenessProbe
	case k == ReadinessProbe:
		return c.ReadinessProbe
	}
	return nil
}

// ProbeResult is the result of a single probe, or the state that the kubelet
// derives from consecutive probes.
type ProbeResult uint8

// The probe results.
const (
	// ProbeUnknown means that neither the success nor the failure threshold has
	// been reached yet.
	ProbeUnknown ProbeResult = iota
	ProbeSuccess
	ProbeFailure
	// ProbeAsPod means that a readiness probe has had no result since the
	// kubelet restarted. Until it has one, the container counts as ready if the
	// pod's Ready condition is true.
	ProbeAsPod
)

// initialResults holds the result that each kind of probe has before it first runs (upstream:
// newWorker).
var initialResults = [...]ProbeResult{StartupProbe: ProbeUnknown, LivenessProbe: ProbeSuccess, ReadinessProbe: ProbeFailure}

// Probing is the kubelet's state for one probe of one container (upstream:
// worker in pkg/kubelet/prober). Every periodSeconds, check [Probing.IsDue]. If
// it is true, call [Probing.Look], run the probe, and pass the result to
// [Probing.Note].
type Probing struct {
	// Kind selects the container's startup, liveness or readiness probe.
	Kind ProbeKind
	// run is the container run that was probed last. latest is the most recent probe result, and
	// times counts how often it occurred in a row. A container restart does not reset latest or
	// times.
	run    int32
	latest ProbeResult
	times  int32
	isHeld bool // probing is paused until the container restarts
}

func (p *Probing) result(r *Run) *ProbeResult {
	switch p.Kind {
	case StartupProbe:
		return &r.Startup
	case LivenessProbe:
		return &r.Liveness
	}
	return &r.Readiness
}

// IsDue reports whether the container should be probed now, ignoring
// initialDelaySeconds. A startup probe is due until it reaches its success or
// failure threshold. Liveness and readiness probes are due once the container
// has started.
func (p *Probing) IsDue(c *pod.Container, r *Run) bool {
	switch {
	case p == nil || r == nil || p.Kind.Of(c) == nil || r.State != Running || r.awaitsHook():
		return false
	case p.run != r.Number && p.Kind == StartupProbe:
		return true
	}
	return !(p.isHeld && p.run == r.Number) && r.hasStarted(c) != (p.Kind == StartupProbe)
}

// IsSettled reports whether the probe is passing, so that another successful
// probe would change nothing.
func (p *Probing) IsSettled(r *Run) bool {
	return p != nil && r != nil && p.run == r.Number && p.latest == ProbeSuccess && *p.result(r) == ProbeSuccess
}

// IsNew reports whether the container has not been probed since it last started
// or restarted.
func (p *Probing) IsNew(r *Run) bool { return p != nil && r != nil && p.run != r.Number }

// Look prepares for a probe. If the container has started or restarted since
// the last call, Look resets the probe's result in r and returns true. The
// caller must then call [Kubelet.Sync]. Call Look whenever a probe is due, even
// if you skip the probe because of initialDelaySeconds.
func (p *Probing) Look(r *Run) (isNew bool) {
	if !p.IsNew(r) || p.Kind == 0 || int(p.Kind) >= len(probeKindNames) {
		return false
	}
	p.run, p.isHeld = r.Number, false
	*p.result(r) = initialResults[p.Kind]
	return true
}

// Note records the result of one probe of the container c. Once the success or
// failure threshold is reached, it stores the result in r. It reports whether r
// changed, in which case the caller must call [Kubelet.Sync].
func (p *Probing) Note(c *pod.Container, r *Run, found ProbeResult) (hasChanged bool) {
	if p == nil || r == nil || p.Kind.Of(c) == nil {
		return false
	}
	if p.latest != found {
		p.latest, p.times = found, 0
	}
	p.times++
	threshold := p.Kind.Of(c).SuccessThreshold
	if found == ProbeFailure {
		threshold = p.Kind.Of(c).FailureThreshold
	}
	if p.times < threshold {
		return false
	}
	if p.Kind == StartupProbe || p.Kind == LivenessProbe && found == ProbeFailure {
		p.isHeld, p.times = true, 0
	}
	result := p.result(r)
	hasChanged = *result != found
	*result = found
	return hasChanged
}

// Unhealthy returns the Unhealthy event to record when a probe of kind k fails.
// The arguments are the pod, the container's index as in [pod.Spec.Container],
// and the probe's output.
func (k ProbeKind) Unhealthy(p *pod.Pod, i int, output string) jobsim.EventNote {
	if p == nil || p.Spec.Container(i) == nil || int(k) >= len(probeKindNames) || k == 0 {
		return jobsim.EventNote{}
	}
	s := podSync{pod: p, inits: len(p.Spec.InitContainers)}
	s.note(noteProbeFailed, i, probeKindNames[k]+" probe failed: "+output)
	return s.events[0]
}
