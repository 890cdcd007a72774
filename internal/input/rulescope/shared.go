package rulescope

import (
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/util/hidden"
	"github.com/jobsim/jobsim/internal/workloads/firstrun"
	"github.com/jobsim/jobsim/sim/manifest"
	"github.com/jobsim/jobsim/sim/workload"
)

// Rank decides in which order each object tries the rules. It reports whether an object borrows a rule, or tries its
// rules in another order than they were read.
func (s *Scope) Rank() (reorders bool) {
	for _, list := range s.members {
		for _, m := range list {
			m.order = s.orderFor(m)
			reorders = reorders || m.order != nil
		}
	}
	return reorders
}

// Share makes the script follow the order from [Scope.Rank] when the objects run in one cluster. The script must hold the
// scope's rules. They keep their numbers and patterns, so a Job that is not in the input tries them in the order of the script.
func (s *Scope) Share(script *workload.Script) {
	for i, r := range s.rules {
		hidden.Edit(&script.Rules[i]).Rule = r
		r.shared = script.Rules[i]
	}
}

// These rules stand for the sources that come before a borrowed rule.
var (
	annotatedTime = new(firstrun.RunTimeRule())
	otherInput    = []*workload.ScriptRule{{Container: "*", Run: workload.Succeed()}}
)

// Order returns the rules that the attempt's Job tries, or nil if r simply keeps its place in the shared Script.
func (r *rule) Order(a workload.Attempt, cronJob string) []*workload.ScriptRule {
	s := r.scope
	switch m := s.memberFor(&a, cronJob); {
	case m != nil && m.mayTry(r):
		return m.order
	case m == nil && r.isTaken && s.IsDescribedElsewhere != nil && s.IsDescribedElsewhere(a):
		return otherInput
	}
	return nil
}

// Has reports whether the attempt belongs to a Job, CronJob or Pod of the input.
func (s *Scope) Has(a workload.Attempt) bool { return s.memberFor(&a, hidden.Of(&a).CronJob) != nil }

// A member is a Job, CronJob or Pod of the input.
type member struct {
	target
	kind         string
	origin       manifest.Origin
	files        []string
	hasNamespace bool
	order        []*workload.ScriptRule // as for rule.Order
}

func (s *Scope) addMember(o jobsim.Object, origin manifest.Origin) *member {
	m := &member{target: targetOf(o), origin: origin, files: filesOf(origin), hasNamespace: o.GetObjectMeta().Namespace != ""}
	m.kind, _, _ = firstrun.Attempt(o)
	s.members[firstrun.Name(o)] = append(s.members[firstrun.Name(o)], m)
	return m
}

// mayTry reports whether the rule can select a pod of the member, which may be created in any namespace.
func (m *member) mayTry(r *rule) bool {
	return r.Job == "" && r.Pod == "" || m.mayMatch(workload.ScriptRule{Job: r.Job, Pod: r.Pod})
}

// orderFor returns the rules in the order in which the member tries them, or nil if the shared Script has that order.
func (s *Scope) orderFor(m *member) (order []*workload.ScriptRule) {
	if len(s.rules) == 0 || s.ownsOnlyDocument(m) {
		return nil
	}
	type entry struct {
		standing
		rule *workload.ScriptRule
	}
	var list []entry
	for _, r := range s.rules {
		if m.mayTry(r) {
			list = append(list, entry{r.standingFor(m.files), &r.shared})
		}
	}
	compare, isBorrowed := func(a, b entry) int { return a.compare(b.standing) }, func(e entry) bool { return e.isBorrowed }
	if slices.IsSortedFunc(list, compare) && !slices.ContainsFunc(list, isBorrowed) {
		return nil
	}
	slices.SortStableFunc(list, compare)
	for i, e := range list {
		if e.isBorrowed && (i == 0 || !list[i-1].isBorrowed) {
			order = append(order, annotatedTime)
		}
		order = append(order, e.rule)
	}
	return order
}

// ownsOnlyDocument reports whether all rules are in one document, and the member borrows none. It matches no pattern.
func (s *Scope) ownsOnlyDocument(m *member) bool {
	d := s.rules[0].document
	distance := d.nearnessTo(m.files).distance
	return !slices.ContainsFunc(s.rules, func(r *rule) bool { return r.document != d || distance > r.reach })
}

// memberFor returns the member from which the attempt's pod comes, or nil if there is none.
func (s *Scope) memberFor(a *workload.Attempt, cronJob string) *member {
	if a.Job == "" {
		return s.memberNamed("pod", a.Namespace, a.Pod)
	}
	if m := s.memberNamed("job", a.Namespace, a.Job); m != nil {
		return m
	}
	return s.memberNamed("cronjob", a.Namespace, cronJob)
}

// memberNamed also finds a member by its generateName. A member without a namespace counts in each, as kubectl -n may move it.
func (s *Scope) memberNamed(kind, namespace, name string) (found *member) {
	list := s.members[name]
	if prefix := len(name) - firstrun.GeneratedLength; list == nil && prefix > 0 {
		list = s.members[name[:prefix]+"*"]
	}
	for _, m := range list {
		if m.kind != kind || m.hasNamespace && m.namespace != namespace {
			continue
		}
		if found == nil || m.hasNamespace && !found.hasNamespace {
			found = m
		}
	}
	return found
}
