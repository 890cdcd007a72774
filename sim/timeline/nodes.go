package timeline

import (
	"slices"
	"strings"
)

// tags are the signs of nodes, "@A", by the names of the nodes: names are often too long for a
// bar. A legend explains those that were written.
type tags struct {
	nodes []string
	// used is which of them were written.
	used map[int]bool
}

// newTags returns the signs of a picture's nodes; where there is only one, it has none.
func newTags(p *Picture) tags {
	if len(p.Nodes) < 2 {
		return tags{}
	}
	return tags{p.Nodes, map[int]bool{}}
}

// of is the sign of a node; empty: it has none.
func (t *tags) of(node string) string {
	i := slices.Index(t.nodes, node)
	if i < 0 || node == "" {
		return ""
	}
	t.used[i] = true
	return tag(i)
}

// tag is the sign of the node at a place: @A to @Z, then @AA and so on.
func tag(i int) string {
	letters := ""
	for ; i >= 0; i = i/26 - 1 {
		letters = string(rune('A'+i%26)) + letters
	}
	return "@" + letters
}

// legend are the nodes whose signs were written.
func (t *tags) legend() []string {
	var list []string
	for i, node := range t.nodes {
		if t.used[i] {
			list = append(list, tag(i)+" is node "+plain(node))
		}
	}
	return list
}

// mostNodes is how many nodes a note names.
const mostNodes = 3

// note says on which nodes the pods of a lane were, and what it came to.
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

// labels are what may be written on a span, or beside it, the best first: a run has the sign of
// its node.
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
