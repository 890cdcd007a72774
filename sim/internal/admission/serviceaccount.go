package admission

import (
	"cmp"

	"github.com/jobsim/jobsim/sim/internal/apiserver"
	"github.com/jobsim/jobsim/sim/internal/missing"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// ServiceAccounts rejects a pod whose service account is missing (upstream: the ServiceAccount
// admission plugin). That plugin runs before a name is generated, so the error has only the name's
// prefix.
func ServiceAccounts(s *missing.Set) apiserver.Admission {
	return func(c apiserver.Creation) error {
		r, isPod := c.Row.(*store.Pod)
		if !isPod || s.IsEmpty() {
			return nil
		}
		p := r.Get()
		if reason := s.AccountError(p.Namespace, &p.Spec); reason != "" {
			return apiserver.Forbidden("pods", cmp.Or(p.GenerateName, p.Name), reason)
		}
		return nil
	}
}
