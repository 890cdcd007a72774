package manifest

import (
	"cmp"
	"encoding/json"
	"path/filepath"
	"reflect"
	"slices"

	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/sim/internal/policyrules"
	"github.com/jobsim/jobsim/sim/policy"
)

// policy decodes a policy document, such as a ResourceQuota, into the empty object o and adds it to
// the result.
func (s *session) policy(o policy.Object, n *document.Node) {
	if meta := n.Get("metadata"); s.Lint && meta != nil && placeholder.Match(n.JSON()) {
		*meta = *meta.Without("labels", "annotations")
		if placeholder.Match(n.JSON()) {
			s.leaveOut(ReasonPlaceholder, n.Line, document.Value{Node: n})
			return
		}
	}
	if findings := check(known()["v1."+o.APIResource().Kind], n); len(findings) > 0 {
		s.failObject(n, findings...)
		return
	}
	kept := new(pruner).prune(withoutServerManaged(n).Without("status"), reflect.TypeOf(o), "")
	if err := json.Unmarshal(kept.JSON(), o); err != nil {
		s.failObject(n, finding{line: n.Line, reason: ReasonWrongType, text: err.Error()})
		return
	}
	place := Place{File: s.file, Line: n.Line, Object: describe(n)}
	if _, err := policyrules.Prepare(o); err != nil {
		s.wrong(s.refusal(err, place, n))
		return
	}
	key := policyKey{identity: policyID(o)}
	if s.Lint && key.namespace != "" {
		key.namespace, key.dir = s.namespaceOf(o), filepath.Dir(s.file)
	}
	if i, ok := s.policies[key]; ok {
		s.result.Policies[i], s.result.PolicyPlaces[i] = nil, Place{}
		if !s.Independent {
			s.result.Warnings = append(s.result.Warnings, Warning{Place: place, Text: "replaces an earlier object of the same name"})
		}
	}
	if isDefaultClass(o) && slices.ContainsFunc(s.result.Policies, isDefaultClass) {
		if !s.Independent {
			s.failObject(n, finding{line: n.LineOf("globalDefault"), reason: ReasonRefused, text: "globalDefault: Forbidden: only one default can exist"})
		}
		return
	}
	s.policies[key] = len(s.result.Policies)
	s.result.Policies, s.result.PolicyPlaces = append(s.result.Policies, o), append(s.result.PolicyPlaces, place)
	if q, ok := o.(*policy.ResourceQuota); ok && (len(q.Spec.Scopes) > 0 || q.Spec.ScopeSelector != "") {
		path := "spec.scopes"
		if len(q.Spec.Scopes) == 0 {
			path = "spec.scopeSelector"
		}
		warning := s.notSimulated(n, path, "this quota can refuse the pods in its scope; jobsim does not enforce it")
		if s.Lint {
			s.markers = append(s.markers, namespaceMarker{namespace: key.namespace, value: path, warning: warning})
		} else {
			s.result.Warnings = append(s.result.Warnings, warning)
		}
	}
}

// policyKey identifies a policy object. A later policy replaces an earlier policy with the same
// key.
type policyKey struct {
	identity
	dir string
}

func policyID(o policy.Object) identity {
	r, m := o.APIResource(), o.GetObjectMeta()
	if r.Kind == policy.KindPriorityClass {
		return identity{r.Name, "", m.Name}
	}
	return identity{r.Name, cmp.Or(m.Namespace, "default"), m.Name}
}

func isDefaultClass(o policy.Object) bool {
	class, ok := o.(*policy.PriorityClass)
	return ok && class.GlobalDefault
}
