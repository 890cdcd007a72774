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

// tally counts occurrences of texts, in order of first occurrence.
type tally []entry

// A finding is a cause together with its description.
type finding struct {
	text  string
	cause diagnosis.Cause
	// failsJob is set if a podFailurePolicy fails the Job because of the cause.
	failsJob bool
}

// worded returns a finding for c, using the words function to describe it.
func worded(words func(diagnosis.Cause) string, c diagnosis.Cause) finding {
	return finding{text: words(c), cause: c}
}

type entry struct {
	finding // of the first pod
	count   int
	pod     string      // the first pod
	nodes   []string    // of all pods, if the text mentions the node
	indexes job.Indexes // of all pods, until there are more than maxListed
	longest time.Duration
}

// weight ranks entries. A failure that ended the Job comes before all others.
func (e *entry) weight() int {
	if e.failsJob {
		return math.MaxInt
	}
	return e.count
}

// maxEntries limits a tally. Further texts are counted in one entry with an empty text.
const maxEntries = 50

func (t *tally) add(f finding, p *history.Pod, n int) *entry {
	text := f.text
	i := slices.IndexFunc(*t, func(e entry) bool { return e.text == text })
	if i < 0 && len(*t) >= maxEntries && text != "" && !f.failsJob {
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

// top returns the n most important entries, and the count of all others.
func (t tally) top(n int) (tally, int) {
	list := slices.DeleteFunc(slices.Clone(t), func(e entry) bool { return e.text == "" })
	slices.SortStableFunc(list, func(a, b entry) int {
		return cmp.Compare(b.weight(), a.weight())
	})
	list = list[:min(n, len(list))]
	return list, t.total() - list.total()
}

// subject returns "pod x", "3 pods" or "3 pods of index 7". The name of a pod shows its index.
func (e *entry) subject() string {
	pods := legible.Count(e.count, "pod")
	if n := e.indexes.Count(); n > 0 && n <= maxListed {
		pods += " of " + indexes(e.indexes.String())
	}
	return pick(e.count, "pod "+e.pod, pods)
}

// node is a placeholder for the node's name in a description, so that pods on different nodes are
// counted together.
const node = "{node}"

// String returns the text with the nodes filled in.
func (e *entry) String() string {
	name := "their node (" + strings.Join(legible.Items(e.nodes, 3), ", ") + ")"
	if len(e.nodes) == 1 {
		if name = e.nodes[0]; !strings.HasPrefix(name, "node") {
			name = "node " + name
		}
	}
	return strings.ReplaceAll(e.text, node, name)
}
