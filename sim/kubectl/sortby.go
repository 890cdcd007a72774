package kubectl

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
)

// sort orders objects by the --sort-by field. Objects with equal values keep their order. Objects
// without the field come first, in reverse order, which is a side effect of kubectl's comparison.
// It is an error if no object has the field. When printing a table, the real kubectl drops that
// error and prints no rows.
func (s *session) sort(objects []jobsim.Object) error {
	text := s.text("sort-by", "")
	if text == "" || len(objects) < 2 {
		return nil
	}
	path, spec, err := relaxedPath(text)
	if err != nil {
		return err
	}
	var without []jobsim.Object
	var with []keyed
	for _, o := range objects {
		fields, err := fieldsOf(o)
		if err != nil {
			return err
		}
		values, err := path.Find(fields)
		if err != nil {
			return failedf("%w", err)
		}
		if len(values) == 0 || values[0] == nil {
			without = append(without, o)
			continue
		}
		key, ok := sortKey(values[0])
		if !ok {
			return failedf("Field %s is an unsortable type", spec)
		}
		amount, _ := pod.ParseQuantity(key) // empty if the key is not a quantity
		with = append(with, keyed{o, key, amount})
	}
	if len(with) == 0 {
		return failedf("couldn't find any field with path %q in the list of objects", spec)
	}
	slices.Reverse(without)
	slices.SortStableFunc(with, keyed.compare)
	copy(objects, without)
	for i, k := range with {
		objects[len(without)+i] = k.object
	}
	return nil
}

// keyed is an object with its sort key. amount is the key parsed as a quantity, or empty if the key
// is not a quantity.
type keyed struct {
	object jobsim.Object
	key    string
	amount pod.Quantity
}

// sortKey converts a JSON string or number to a sort key. It returns false for other types, which
// cannot be sorted.
func sortKey(value any) (string, bool) {
	if n, ok := value.(json.Number); ok {
		return n.String(), true
	}
	text, ok := value.(string)
	return text, ok
}

// compare compares two sort keys numerically if both are numbers or quantities, and bytewise
// otherwise. Timestamps sort correctly as strings.
func (k keyed) compare(other keyed) int {
	if k.amount != "" && other.amount != "" {
		return k.amount.Cmp(other.amount)
	}
	return strings.Compare(k.key, other.key)
}
