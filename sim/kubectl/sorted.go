package kubectl

import (
	"slices"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/text/legible"
)

// byKey returns the objects in the API server's list order, which is by their etcd key,
// namespace/name. The sort is stable.
func byKey[T jobsim.Object](objects []T) []T {
	type keyed struct {
		key    string
		object T
	}
	list := make([]keyed, len(objects))
	for i, o := range objects {
		m := o.GetObjectMeta()
		list[i] = keyed{m.Namespace + "/" + m.Name, o}
	}
	slices.SortStableFunc(list, func(a, b keyed) int { return strings.Compare(a.key, b.key) })
	return legible.Each(list, func(k keyed) T { return k.object })
}
