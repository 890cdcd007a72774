package sim

import (
	"slices"

	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/diagnosis"
	"github.com/jobsim/jobsim/sim/internal/missing"
)

// Hindrance returns what keeps the named pod from doing its work, whatever its workload says. It returns "" if
// nothing does, or if there is no such pod.
func (d *insider) Hindrance(namespace, name string) string {
	st := stateOf((*Cluster)(d))
	r := st.store.Pods.Find(namespace, name)
	if r == nil {
		return ""
	}
	if cause := st.kubelets.Hindrance(r); cause != "" {
		return cause
	}
	p := r.Get()
	if p.Spec.NodeName != "" && st.nodes.Find(p.Spec.NodeName) == nil {
		return "node " + p.Spec.NodeName + " does not exist"
	}
	wait := st.waitOf(r)
	if p.Spec.NodeName == "" || wait.Reason == string(diagnosis.FailedMount) {
		return wait.Message
	}
	return ""
}

// NeedsMissing reports whether a pod with this spec refers to an object that [Config.Missing] lists, and that is
// still missing.
func (d *insider) NeedsMissing(namespace string, spec *pod.Spec) bool {
	st := stateOf((*Cluster)(d))
	return slices.ContainsFunc(missing.References(namespace, spec), func(ref missing.Ref) bool {
		covers := func(r Reference) bool {
			return missing.Ref{Kind: r.Kind, Namespace: r.Namespace, Name: r.Name}.Covers(ref)
		}
		return slices.ContainsFunc(st.cfg.Missing, covers) && st.missing.Has(ref.Kind, ref.Namespace, ref.Name)
	})
}
