package pod

import (
	"strings"

	"github.com/jobsim/jobsim/internal/k8s/field"
)

const schemeHTTP = "HTTP"

// fieldProbe pairs a probe with its field name in the container, such as "livenessProbe".
type fieldProbe struct {
	field string
	*Probe
}

// probes returns the container's probes in the order in which the API server validates them.
func (c *Container) probes() [3]fieldProbe {
	return [...]fieldProbe{{"livenessProbe", c.LivenessProbe}, {"readinessProbe", c.ReadinessProbe}, {"startupProbe", c.StartupProbe}}
}

// validateProbes validates a container's probes (upstream: validateLivenessProbe,
// validateReadinessProbe, validateStartupProbe).
func validateProbes(errs *field.Errors, p field.Path, c *Container) {
	for _, probe := range c.probes() {
		if probe.Probe == nil {
			continue
		}
		at := p.Child(probe.field)
		validateProbe(errs, at, probe.Probe)
		switch {
		case probe.Probe != c.ReadinessProbe:
			if probe.SuccessThreshold != 1 {
				errs.Invalid(at.Child("successThreshold"), probe.SuccessThreshold, "must be 1")
			}
		case probe.TerminationGracePeriodSeconds != nil:
			errs.Invalid(at.Child("terminationGracePeriodSeconds"), *probe.TerminationGracePeriodSeconds, "must not be set for readinessProbes")
		}
	}
}

func validateProbe(errs *field.Errors, p field.Path, probe *Probe) {
	validateHandler(errs, p, probe)
	errs.Nonnegative(p.Child("initialDelaySeconds"), int64(probe.InitialDelaySeconds))
	errs.Nonnegative(p.Child("timeoutSeconds"), int64(probe.TimeoutSeconds))
	errs.Nonnegative(p.Child("periodSeconds"), int64(probe.PeriodSeconds))
	errs.Nonnegative(p.Child("successThreshold"), int64(probe.SuccessThreshold))
	errs.Nonnegative(p.Child("failureThreshold"), int64(probe.FailureThreshold))
	if grace := probe.TerminationGracePeriodSeconds; grace != nil && *grace <= 0 {
		errs.Invalid(p.Child("terminationGracePeriodSeconds"), *grace, "must be greater than 0")
	}
}

// validateHandler checks that the probe sets exactly one of exec, httpGet, tcpSocket and grpc, and
// validates that handler.
func validateHandler(errs *field.Errors, p field.Path, probe *Probe) {
	handlers := 0
	for _, h := range [...]struct {
		name     string
		isGiven  bool
		validate func(*field.Errors, field.Path, *Probe)
	}{
		{"exec", probe.Exec != nil, validateExec},
		{"httpGet", probe.HTTPGet != nil, validateHTTPGet},
		{"tcpSocket", probe.TCPSocket != nil, func(errs *field.Errors, p field.Path, probe *Probe) { validatePort(errs, p, probe.TCPSocket.Port) }},
		{"grpc", probe.GRPC != nil, func(errs *field.Errors, p field.Path, probe *Probe) {
			validatePort(errs, p, Port{Number: probe.GRPC.Port})
		}},
	} {
		if !h.isGiven {
			continue
		}
		if handlers++; handlers > 1 {
			errs.Forbidden(p.Child(h.name), "may not specify more than 1 handler type")
			continue
		}
		h.validate(errs, p.Child(h.name), probe)
	}
	if handlers == 0 {
		errs.Required(p, "must specify a handler type")
	}
}

func validateExec(errs *field.Errors, p field.Path, probe *Probe) {
	if len(probe.Exec.Command) == 0 {
		errs.Required(p.Child("command"), "")
	}
}

func validateHTTPGet(errs *field.Errors, p field.Path, probe *Probe) {
	get := probe.HTTPGet
	require(errs, p.Child("path"), get.Path)
	validatePort(errs, p, get.Port)
	optionalEnum(errs, p.Child("scheme"), &get.Scheme, schemeHTTP, "HTTPS")
	for _, h := range get.HTTPHeaders {
		errs.InvalidEach(p.Child("httpHeaders"), h.Name, field.IsHTTPHeaderName(h.Name))
	}
}

// validatePort validates a port number or port name (upstream: ValidatePortNumOrName).
func validatePort(errs *field.Errors, p field.Path, port Port) {
	p = p.Child("port")
	if port.isName() {
		errs.InvalidEach(p, port.Name, isPortName(port.Name))
	} else {
		validatePortNumber(errs, p, port.Number)
	}
}

// isPortName returns the validation messages for a port name, or nil if it is valid (upstream:
// IsValidPortName).
func isPortName(name string) []string {
	const letters, others = "abcdefghijklmnopqrstuvwxyz", "0123456789-"
	var msgs []string
	for _, check := range [...]struct {
		isWrong bool
		msg     string
	}{
		{len(name) > 15, "must be no more than 15 characters"},
		{name == "" || strings.Trim(name, letters+others) != "", "must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)"},
		{!strings.ContainsAny(name, letters), "must contain at least one letter (a-z)"},
		{strings.Contains(name, "--"), "must not contain consecutive hyphens"},
		{strings.HasPrefix(name, "-") || strings.HasSuffix(name, "-"), "must not begin or end with a hyphen"},
	} {
		if check.isWrong {
			msgs = append(msgs, check.msg)
		}
	}
	return msgs
}
