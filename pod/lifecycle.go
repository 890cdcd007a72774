package pod

import (
	"fmt"

	"github.com/jobsim/jobsim/internal/field"
)

// Lifecycle holds the hooks of a container. Only a preStop hook that sleeps is simulated. Other
// hooks are assumed to succeed at once.
type Lifecycle struct {
	// PreStop runs before the container is sent SIGTERM. Its time counts against the grace period,
	// but at least 2 s remain. It does not run if the container exits by itself.
	PreStop *LifecycleHandler `json:"preStop,omitempty"`
	// PostStart runs after the container is created.
	PostStart *LifecycleHandler `json:"postStart,omitempty"`
}

// LifecycleHandler is the action of a hook. Exactly one field must be set.
type LifecycleHandler struct {
	// Sleep waits. The other actions are the same as in a [Probe].
	Sleep     *SleepAction     `json:"sleep,omitempty"`
	Exec      *ExecAction      `json:"exec,omitempty"`
	HTTPGet   *HTTPGetAction   `json:"httpGet,omitempty"`
	TCPSocket *TCPSocketAction `json:"tcpSocket,omitempty"`
}

// SleepAction waits.
type SleepAction struct {
	// Seconds is how long, from 0 to the terminationGracePeriodSeconds of the pod.
	Seconds int64 `json:"seconds"`
}

// PreStopSeconds is how long the preStop hook of the container takes; 0: it has none.
func (c *Container) PreStopSeconds() int64 {
	if c == nil || c.Lifecycle == nil || c.Lifecycle.PreStop == nil || c.Lifecycle.PreStop.Sleep == nil {
		return 0
	}
	return c.Lifecycle.PreStop.Sleep.Seconds
}

// validateLifecycle follows upstream's validateLifecycle, validateHandler and validateSleepAction.
func validateLifecycle(errs *field.Errors, p field.Path, l *Lifecycle, graceSeconds *int64) {
	if l != nil {
		validateHook(errs, p.Child("postStart"), l.PostStart, graceSeconds)
		validateHook(errs, p.Child("preStop"), l.PreStop, graceSeconds)
	}
}

func validateHook(errs *field.Errors, p field.Path, h *LifecycleHandler, graceSeconds *int64) {
	if h == nil {
		return
	}
	others := Probe{Exec: h.Exec, HTTPGet: h.HTTPGet, TCPSocket: h.TCPSocket}
	switch {
	case h.Sleep == nil:
		validateHandler(errs, p, &others)
	case others != Probe{}:
		validateHandler(errs, p, &others)
		errs.Forbidden(p.Child("sleep"), "may not specify more than 1 handler type")
	case graceSeconds != nil && (h.Sleep.Seconds < 0 || h.Sleep.Seconds > *graceSeconds):
		errs.Invalid(p.Child("sleep"), h.Sleep.Seconds,
			fmt.Sprintf("must be non-negative and less than terminationGracePeriodSeconds (%d)", *graceSeconds))
	}
}
