package explain

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/internal/diagnosis"
	"github.com/jobsim/jobsim/sim/internal/history"
)

// A tally counts how often each cause occurred. Causes with the same description share an entry.
// The entries are in order of first occurrence.
type tally []entry

// A finding is a diagnosis.Cause together with its English description.
type finding struct {
	text  string
	cause diagnosis.Cause
	// note is the end of text that says how the podFailurePolicy treats a failure.
	note string
	// action is the action of the podFailurePolicy rule that matches the failure, or "" if there is none.
	action job.PodFailurePolicyAction
}

// worded pairs the cause c with its description, words(c).
func worded(words func(diagnosis.Cause) string, c diagnosis.Cause) finding {
	return finding{text: words(c), cause: c}
}

type entry struct {
	finding // the cause, as found for the first pod
	count   int
	pod     string      // the name of the first pod with this cause
	nodes   []string    // the pods' nodes, if the description mentions a node
	indexes job.Indexes // the pods' completion indexes, up to maxListed+1
	longest time.Duration
	// hasUnknownIndex is set if a pod is known only from events, which do not show its index.
	hasUnknownIndex bool
}

// weight returns a cause's importance: its count, or the maximum if the cause failed the Job.
func (e *entry) weight() int {
	if e.action == job.ActionFailJob {
		return math.MaxInt
	}
	return e.count
}

// maxEntries is the most causes that are counted separately. Further causes share one count.
const maxEntries = 50

func (t *tally) add(f finding, p *history.Pod, n int) *entry {
	text := f.text
	i := slices.IndexFunc(*t, func(e entry) bool { return e.text == text })
	if i < 0 && len(*t) >= maxEntries && text != "" && f.action != job.ActionFailJob {
		return t.add(finding{}, p, n)
	}
	if i < 0 {
		i, *t = len(*t), append(*t, entry{finding: f, pod: p.Meta.Name})
	}
	e := &(*t)[i]
	e.count += n
	if index, err := strconv.Atoi(p.Index()); err == nil && e.indexes.Count() <= maxListed {
		e.indexes = e.indexes.Add(index)
	}
	if strings.Contains(text, node) && !slices.Contains(e.nodes, p.Spec.NodeName) {
		e.nodes = append(slices.Clip(e.nodes), p.Spec.NodeName)
	}
	return e
}

func (t tally) total() (n int) {
	for _, e := range t {
		n += e.count
	}
	return n
}

// top returns the n most important causes in t, and the total count of the rest.
func (t tally) top(n int) (tally, int) {
	list := slices.DeleteFunc(slices.Clone(t), func(e entry) bool { return e.text == "" })
	slices.SortStableFunc(list, func(a, b entry) int {
		return cmp.Compare(b.weight(), a.weight())
	})
	list = list[:min(n, len(list))]
	return list, t.total() - list.total()
}

// subject names the affected pods for the start of a sentence: "pod x" or "3 pods of index 7".
func (e *entry) subject() string {
	pods := legible.Count(e.count, "pod")
	if n := e.indexes.Count(); n > 0 && n <= maxListed && !e.hasUnknownIndex {
		pods += " of " + indexes(e.indexes.String())
	}
	return pick(e.count, "pod "+e.pod, pods)
}

// node is a placeholder for the node's name in a description, so that pods on different nodes are
// counted together.
const node = "{node}"

// String returns the cause's description, with the names of the nodes.
func (e *entry) String() string { return e.withNodes(e.text) }

// failure is like String for the cause of a failure, but uses the plural for several pods.
func (e *entry) failure() string { return e.withNodes(failureOf(e.count, e.cause) + e.note) }

// withNodes replaces the placeholder {node} in text with the entry's nodes, as in "node a" or
// "their node (a, b)".
func (e *entry) withNodes(text string) string {
	name := "their node (" + strings.Join(legible.Items(e.nodes, 3), ", ") + ")"
	if len(e.nodes) == 1 {
		name = e.nodes[0]
		if !strings.HasPrefix(name, "node") {
			name = "node " + name
		}
	}
	return strings.ReplaceAll(text, node, name)
}
