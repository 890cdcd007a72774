package missing

import (
	"cmp"
	"fmt"

	"github.com/jobsim/jobsim/pod"
)

// AccountError returns why admission rejects a pod with this spec, or "" if its service account exists.
func (s *Set) AccountError(namespace string, spec *pod.Spec) string {
	name := accountOf(spec)
	if !s.Has(ServiceAccount, namespace, name) {
		return ""
	}
	return fmt.Sprintf("error looking up service account %s/%s: serviceaccount %q not found", namespace, name, name)
}

func accountOf(spec *pod.Spec) string {
	if spec.Extra == nil {
		return "default"
	}
	return cmp.Or(spec.Extra.ServiceAccountName, spec.Extra.DeprecatedServiceAccount, "default")
}
