package timeline

import (
	"slices"
	"strings"
)

// tags assigns short tags such as "@A" to nodes, because node names are often too long for a bar.
// The legend explains the tags that were used.
type tags struct {
	nodes []string
	// used holds the indexes of the nodes whose tags were drawn.
	used map[int]bool
}

// newTags assigns short labels such as "@A" to a picture's nodes, unless there is only one node.
func newTags(p *Picture) tags {
	if len(p.Nodes) < 2 {
		return tags{}
	}
	return tags{p.Nodes, map[int]bool{}}
}

// of returns a node's short label, such as "@A", or "" if it has none, and adds it to the legend.
func (t *tags) of(node string) string {
	i := slices.Index(t.nodes, node)
	if i < 0 || node == "" {
		return ""
	}
	t.used[i] = true
	return tag(i)
}

// tag returns the tag of the i-th node: @A to @Z, then @AA and so on.
func tag(i int) string {
	letters := ""
	for ; i >= 0; i = i/26 - 1 {
		letters = string(rune('A'+i%26)) + letters
	}
	return "@" + letters
}

// legend returns a line such as "@A is node worker-1" for each node label that was drawn.
func (t *tags) legend() []string {
	var list []string
	for i, node := range t.nodes {
		if t.used[i] {
			list = append(list, tag(i)+" is node "+plain(node))
		}
	}
	return list
}

// mostNodes is the maximum number of nodes named in the text next to a chart lane.
const mostNodes = 3

// note returns the text shown next to a lane: short labels for its pods' nodes, such as "@A",
// followed by the outcome of the pod, index or Job.
func (t *tags) note(l *Lane) string {
	var on []string
	for i := range l.Pods {
		tag := t.of(l.Pods[i].Node)
		if tag == "" || slices.Contains(on, tag) {
			continue
		}
		if len(on) == mostNodes {
			on = append(on, "..")
			break
		}
		on = append(on, tag)
	}
	return strings.TrimSpace(strings.Join(on, " ") + " " + l.Note)
}

// labels returns the candidate labels for a bar, best first. For a container run, the best label
// includes the abbreviation of its node, such as "@A".
func (t *tags) labels(l *Lane, s *Span) []string {
	label := plain(s.Label)
	if !isRun(s.Kind) || label == "" {
		return []string{label}
	}
	i := slices.IndexFunc(l.Pods, func(p Pod) bool { return p.Name == s.Pod })
	if i < 0 {
		return []string{label}
	}
	labels := []string{label}
	if tag := t.of(l.Pods[i].Node); tag != "" {
		labels = []string{label + " " + tag, tag}
	}
	if indexNumber(label) != noIndex { // an index matters more than the node, and must fit narrow bars
		labels = []string{labels[0], label}
	}
	return labels
}
