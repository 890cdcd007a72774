package jobcontroller

import (
	"cmp"
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
)

// label is a label and its value in a namespace. A label with an empty key stands for all objects
// in the namespace.
type label struct{ namespace, key, value string }

// labelIndex finds items by label, in the order of insertion (client-go: Indexer.ByIndex). Each
// item stores its insertion number, and setting that number to 0 removes the item in constant time.
// Index entries with an outdated number are stale. They are dropped when their label is looked up,
// or when the index has doubled in size.
type labelIndex[T any] struct {
	// numberOf returns a pointer to the field in which an item stores its insertion number.
	numberOf func(T) *uint32
	lists    map[label][]entry[T]
	last     uint32 // the latest insertion number
	// size counts all entries. When it reaches limit, the stale entries are dropped.
	size, limit int
}

// entry is a list item with its insertion number. It is stale if the item's number has changed.
type entry[T any] struct {
	item   T
	number uint32
}

func sortEntries[T any](list []entry[T]) {
	slices.SortFunc(list, func(a, b entry[T]) int { return cmp.Compare(a.number, b.number) })
}

// renumber gives an item a new insertion number, which invalidates its existing index entries.
func (x *labelIndex[T]) renumber(item T) {
	if x.size >= x.limit {
		for l := range x.lists {
			x.lookup(l)
		}
		x.limit = max(64, 2*x.size)
	}
	x.last++
	*x.numberOf(item) = x.last
}

// put adds an item to the index under a label, with the item's current insertion number.
func (x *labelIndex[T]) put(l label, item T) {
	field.Put(&x.lists, l, append(x.lists[l], entry[T]{item: item, number: *x.numberOf(item)}))
	x.size++
}

// lookup returns the items with a label, and drops removed items from that label's list. The result
// is valid until the index changes.
func (x *labelIndex[T]) lookup(l label) []entry[T] {
	list := x.lists[l]
	live := slices.DeleteFunc(list, func(e entry[T]) bool { return e.number != *x.numberOf(e.item) })
	x.size -= len(list) - len(live)
	if len(live) == 0 {
		delete(x.lists, l)
		return nil
	}
	x.lists[l] = live
	return live
}

// rarest returns the label in the selector's matchLabels that has the fewest indexed items. The
// smallest key breaks ties. Without matchLabels, it returns the label for the whole namespace.
func (x *labelIndex[T]) rarest(namespace string, s *jobsim.LabelSelector) label {
	best, fewest := label{namespace: namespace}, -1
	if s == nil {
		return best
	}
	for key, value := range s.MatchLabels {
		l := label{namespace, key, value}
		if n := len(x.lists[l]); fewest < 0 || n < fewest || n == fewest && key < best.key {
			best, fewest = l, n
		}
	}
	return best
}

// podIndex indexes each pod under all of its labels.
type podIndex struct{ labelIndex[*podState] }

func newPodIndex(numberOf func(*podState) *uint32) podIndex {
	return podIndex{labelIndex[*podState]{numberOf: numberOf}}
}

// add indexes a pod under its current labels, in place of its earlier labels.
func (x *podIndex) add(p *podState) {
	x.renumber(p)
	o := p.get()
	x.put(label{namespace: o.Namespace}, p)
	for key, value := range o.Labels {
		x.put(label{o.Namespace, key, value}, p)
	}
}

// appendMatching appends the pods that a selector matches to dst.
func (x *podIndex) appendMatching(dst []*podState, namespace string, s *jobsim.LabelSelector) []*podState {
	if len(x.lists) == 0 {
		return dst
	}
	for _, e := range x.lookup(x.rarest(namespace, s)) {
		if s.Matches(e.item.get().Labels) {
			dst = append(dst, e.item)
		}
	}
	return dst
}
