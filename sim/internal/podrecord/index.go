package podrecord

import (
	"maps"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// The pods of an Indexed Job also differ in their generateName, their hostname, one label and one
// annotation. All four can be derived from a pod name such as pi-7-x2kzq, so a Record does not
// store them.

const indexKey = job.CompletionIndexAnnotation

// indexed holds the fields of a pod that depend on its completion index. They are derived from the
// pod's name.
type indexed struct{ generateName, hostname, index string }

func indexFieldsOf(name string) indexed {
	end := strings.LastIndexByte(name, '-')
	hostname := name[:max(0, end)]
	return indexed{name[:end+1], hostname, hostname[strings.LastIndexByte(hostname, '-')+1:]}
}

// others holds the labels and annotations that a Job's pods share: all but the completion index.
type others struct{ labels, annotations []entry }

type entry struct{ key, value string }

// sharedMetadataOf returns a pod's labels and annotations without the completion index, or nil if the pod
// has no index.
func sharedMetadataOf(p *pod.Pod) *others {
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

// match reports whether the pod has exactly the labels and annotations in o plus a completion
// index, and whether its index, generateName and hostname agree with its name.
func (o *others) match(p *pod.Pod) bool {
	in := indexFieldsOf(p.Name)
	return in.index != "" && p.GenerateName == in.generateName && p.Spec.Hostname == in.hostname &&
		has(p.Labels, o.labels, in.index) && has(p.Annotations, o.annotations, in.index)
}

// has reports whether m contains exactly the given entries and the completion index.
func has(m map[string]string, entries []entry, index string) bool {
	for _, e := range entries {
		if value, ok := m[e.key]; !ok || value != e.value {
			return false
		}
	}
	return len(m) == len(entries)+1 && m[indexKey] == index
}

// setIndex derives p's completion index, generateName and hostname from its name. It clones the
// label and annotation maps first, because other pods share them.
func setIndex(p *pod.Pod) {
	in := indexFieldsOf(p.Name)
	p.GenerateName, p.Spec.Hostname = in.generateName, in.hostname
	p.Labels, p.Annotations = maps.Clone(p.Labels), maps.Clone(p.Annotations)
	p.Labels[indexKey], p.Annotations[indexKey] = in.index, in.index
}
