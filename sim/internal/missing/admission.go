package missing

import (
	"cmp"
	"fmt"

	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/apiserver"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// Admit rejects a pod whose service account is missing (upstream: the ServiceAccount admission
// plugin). That plugin runs before a name is generated, so the error has only the name's prefix.
func (s *Set) Admit(c apiserver.Creation) error {
	r, isPod := c.Row.(*store.Pod)
	if !isPod || s.IsEmpty() {
		return nil
	}
	p := r.Get()
	if reason := s.AccountError(p.Namespace, &p.Spec); reason != "" {
		return apiserver.NewError("Forbidden", fmt.Sprintf("pods %q is forbidden: %s", cmp.Or(p.GenerateName, p.Name), reason))
	}
	return nil
}

// AccountError returns why [Set.Admit] rejects a pod with this spec, or "" if it admits the pod.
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
