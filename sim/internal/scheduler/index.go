package scheduler

import (
	"maps"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// A label is a key with its value. The zero label stands for every pod.
type label struct{ key, value string }

// podsByLabel holds a set of pods for each label. It has no empty sets.
type podsByLabel map[label]map[*store.Pod]bool

func (m *podsByLabel) add(l label, r *store.Pod) {
	if (*m)[l] == nil {
		field.Put(m, l, map[*store.Pod]bool{})
	}
	(*m)[l][r] = true
}

func (m podsByLabel) remove(l label, r *store.Pod) {
	delete(m[l], r)
	if len(m[l]) == 0 {
		delete(m, l)
	}
}

// rarestRequiredLabel returns the label that the fewest pods in m have, among the labels that the
// selector requires. If the selector requires none, it returns the zero label, which stands for every pod.
func (m podsByLabel) rarestRequiredLabel(selector *jobsim.LabelSelector) (best label) {
	if selector == nil {
		return best
	}
	consider := func(l label) {
		if best == (label{}) || len(m[l]) < len(m[best]) {
			best = l
		}
	}
	for _, key := range field.Keys(selector.MatchLabels) {
		consider(label{key: key, value: selector.MatchLabels[key]})
	}
	for _, e := range selector.MatchExpressions {
		if e.Operator == jobsim.SelectorIn && len(e.Values) == 1 {
			consider(label{key: e.Key, value: e.Values[0]})
		}
	}
	return best
}

// A placedIndex finds the pods on nodes that may affect a pod through affinity or anti-affinity,
// without visiting the other pods. The zero value is an empty index.
type placedIndex struct {
	// having lists each pod under its labels. avoiding lists each pod under one label that each of
	// its anti-affinity terms requires.
	having, avoiding podsByLabel
	// labels holds the labels under which each pod is listed in either map.
	labels map[*store.Pod][]label
}

// labelsOf returns the pod's labels that have one of the keys. The list starts with the zero label,
// which stands for every pod.
func labelsOf(p *pod.Pod, keys []string) []label {
	labels := []label{{}}
	for _, key := range keys {
		if value, ok := p.Labels[key]; ok {
			labels = append(labels, label{key: key, value: value})
		}
	}
	return labels
}

// add lists a pod. keys must include all label keys that any selector uses.
func (x *placedIndex) add(r *store.Pod, keys []string) {
	labels := labelsOf(r.Get(), keys)
	for _, l := range labels {
		x.having.add(l, r)
	}
	for _, t := range antiAffinityTerms(r.Get()) {
		l := x.avoiding.rarestRequiredLabel(t.LabelSelector)
		x.avoiding.add(l, r)
		labels = append(labels, l)
	}
	field.Put(&x.labels, r, labels)
}

func (x *placedIndex) remove(r *store.Pod) {
	for _, l := range x.labels[r] {
		x.having.remove(l, r)
		x.avoiding.remove(l, r)
	}
	delete(x.labels, r)
}

// related returns the scheduled pods that p's affinity or anti-affinity selects, and the pods whose
// anti-affinity selects p. The result may include other pods too. keys are all label keys that any selector uses.
func (x *placedIndex) related(p *pod.Pod, keys []string) map[*store.Pod]bool {
	pods := map[*store.Pod]bool{}
	for _, terms := range [][]pod.PodAffinityTerm{podrules.AffinityTerms(p), antiAffinityTerms(p)} {
		for _, t := range terms {
			maps.Copy(pods, x.having[x.having.rarestRequiredLabel(t.LabelSelector)])
		}
	}
	for _, l := range labelsOf(p, keys) {
		maps.Copy(pods, x.avoiding[l])
	}
	return pods
}

// reindex updates the index after a pod has arrived on a node, left it or changed its labels.
func (s *Scheduler) reindex(r *store.Pod) {
	s.forgetAffinity()
	s.placed.remove(r)
	if s.opts.Nodes.NodeOf(r) != nil {
		s.placed.add(r, s.selectorKeys)
	}
}
