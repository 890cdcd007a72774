package podrecord

import (
	"maps"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// The pods of an Indexed Job differ also in their generateName, their hostname, a label and an
// annotation. All four follow from a name such as pi-7-x2kzq, so that a Record needs no more for them.

const indexKey = job.CompletionIndexAnnotation

// indexed is what a name says of them.
type indexed struct{ generateName, hostname, index string }

func indexedBy(name string) indexed {
	end := strings.LastIndexByte(name, '-')
	hostname := name[:max(0, end)]
	return indexed{name[:end+1], hostname, hostname[strings.LastIndexByte(hostname, '-')+1:]}
}

// others are the labels and annotations of a model but for the index.
type others struct{ labels, annotations []entry }

type entry struct{ key, value string }

// othersOf returns those of a pod; nil: it has no index.
func othersOf(p *pod.Pod) *others {
	if p.Labels[indexKey] == "" || p.Annotations[indexKey] == "" {
		return nil
	}
	return &others{withoutIndex(p.Labels), withoutIndex(p.Annotations)}
}

func withoutIndex(m map[string]string) (entries []entry) {
	for _, key := range slices.Sorted(maps.Keys(m)) {
		if key != indexKey {
			entries = append(entries, entry{key, m[key]})
		}
	}
	return entries
}

// match reports whether a pod has these, and the index that its name says.
func (o *others) match(p *pod.Pod) bool {
	in := indexedBy(p.Name)
	return in.index != "" && p.GenerateName == in.generateName && p.Spec.Hostname == in.hostname &&
		has(p.Labels, o.labels, in.index) && has(p.Annotations, o.annotations, in.index)
}

// has reports whether a map has the entries, the index, and nothing else.
func has(m map[string]string, entries []entry, index string) bool {
	for _, e := range entries {
		if value, ok := m[e.key]; !ok || value != e.value {
			return false
		}
	}
	return len(m) == len(entries)+1 && m[indexKey] == index
}

// setIndex gives a copy of a model the index that its name says.
func setIndex(p *pod.Pod) {
	in := indexedBy(p.Name)
	p.GenerateName, p.Spec.Hostname = in.generateName, in.hostname
	p.Labels, p.Annotations = maps.Clone(p.Labels), maps.Clone(p.Annotations)
	p.Labels[indexKey], p.Annotations[indexKey] = in.index, in.index
}
