package pod

import (
	"slices"

	"github.com/jobsim/jobsim/internal/k8s/field"
)

// The longest lists that the restart rules of a container may have.
const (
	maxRestartPolicyRules = 20
	maxExitCodesValues    = 255
)

// The values that a field of a restart policy may have, in the order in which the
// API server names them.
var (
	containerRestartPolicies = []RestartPolicy{RestartAlways, RestartNever, RestartOnFailure}
	restartRuleActions       = []ContainerRestartRuleAction{ActionRestart, ActionRestartAllContainers}
	exitCodesOperators       = []ExitCodesOperator{ExitCodesIn, ExitCodesNotIn}
)

// validateContainerRestartPolicy checks the restart policy of one container, which it may
// have since 1.35 (KEP-5307), and its rules.
func validateContainerRestartPolicy(errs *field.Errors, p field.Path, c *Container) {
	if c.RestartPolicy == nil {
		requirePolicyForRules(errs, p, c)
	} else {
		supported(errs, p.Child("restartPolicy"), *c.RestartPolicy, containerRestartPolicies)
	}
	p = p.Child("restartPolicyRules")
	if n := len(c.RestartPolicyRules); n > maxRestartPolicyRules {
		errs.TooMany(p, n, maxRestartPolicyRules)
	}
	for i := range c.RestartPolicyRules {
		validateRestartRule(errs, p.Index(i), &c.RestartPolicyRules[i])
	}
}

// validateInitRestartPolicy does the same for an init container. The API server does not
// look at the rules of one that lacks the policy.
func validateInitRestartPolicy(errs *field.Errors, p field.Path, c *Container) {
	if c.RestartPolicy == nil {
		requirePolicyForRules(errs, p, c)
		return
	}
	validateContainerRestartPolicy(errs, p, c)
}

func requirePolicyForRules(errs *field.Errors, p field.Path, c *Container) {
	if len(c.RestartPolicyRules) > 0 {
		errs.Required(p.Child("restartPolicy"), "must specify restartPolicy when restart rules are used")
	}
}

func validateRestartRule(errs *field.Errors, p field.Path, r *ContainerRestartRule) {
	supported(errs, p.Child("action"), r.Action, restartRuleActions)
	p = p.Child("exitCodes")
	if r.ExitCodes == nil {
		errs.Required(p, "must be specified")
		return
	}
	supported(errs, p.Child("operator"), r.ExitCodes.Operator, exitCodesOperators)
	if n := len(r.ExitCodes.Values); n > maxExitCodesValues {
		errs.TooMany(p.Child("values"), n, maxExitCodesValues)
	}
}

// supported refuses a value that is none of these. One that is not given is none, too.
func supported[T ~string](errs *field.Errors, p field.Path, value T, values []T) {
	if !slices.Contains(values, value) {
		field.NotSupported(errs, p, value, values)
	}
}
