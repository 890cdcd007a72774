package kubectl

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/text/legible"
)

// marks holds the behavior that differs between "kubectl label" and "kubectl annotate".
type marks struct {
	name string // "label" or "annotation"
	of   func(*jobsim.ObjectMeta) *map[string]string
	// value returns the validation messages for a label or annotation value.
	value func(string) []string
	// taken returns kubectl's error for overwriting existing keys without --overwrite.
	taken func([]string) error
	// done returns the result to print, such as "labeled".
	done func(added, removed bool) string
}

var labels = marks{
	name:  "label",
	of:    func(m *jobsim.ObjectMeta) *map[string]string { return &m.Labels },
	value: field.IsLabelValue,
	taken: func(list []string) error {
		for i := range list {
			list[i] += ", and --overwrite is false"
		}
		return failedf("%s", legible.Aggregate(list))
	},
	done: func(added, removed bool) string {
		return map[[2]bool]string{{true, true}: "modified", {true, false}: "labeled", {false, true}: "unlabeled"}[[2]bool{added, removed}]
	},
}

var annotations = marks{
	name:  "annotation",
	of:    func(m *jobsim.ObjectMeta) *map[string]string { return &m.Annotations },
	value: func(string) []string { return nil },
	taken: func(list []string) error {
		return failedf("--overwrite is false but found the following declared annotation(s): %s", strings.Join(list, "; "))
	},
	done: func(bool, bool) string { return "annotated" },
}

func (s *session) label() error    { return s.mark(&labels) }
func (s *session) annotate() error { return s.mark(&annotations) }

// mark implements "kubectl label" and "kubectl annotate". Their arguments have the form TYPE NAME
// KEY=VALUE KEY-.
func (s *session) mark(k *marks) error {
	if err := s.beginChange(); err != nil {
		return err
	}
	set, remove, err := s.markArguments(k)
	if err != nil {
		return err
	}
	if s.isEmpty() {
		return errorf("one or more resources must be specified as <resource> <name> or <resource>/<name>")
	}
	if len(set)+len(remove) == 0 {
		return errorf("at least one %s update is required", k.name)
	}
	return s.eachSelected(func(o jobsim.Object) error { return s.markObject(k, o, set, remove) })
}

// markArguments removes the KEY=VALUE and KEY- arguments from s.args, and returns the keys to set
// and to remove.
func (s *session) markArguments(k *marks) (set map[string]string, remove []string, err error) {
	first := slices.IndexFunc(s.args, func(arg string) bool { return strings.Contains(arg, "=") || strings.HasSuffix(arg, "-") })
	if first < 0 {
		return nil, nil, nil
	}
	set = map[string]string{}
	for _, arg := range s.args[first:] {
		key, value, isSet := strings.Cut(arg, "=")
		switch gone, isGone := strings.CutSuffix(arg, "-"); {
		case isSet && len(k.value(value)) > 0:
			return nil, nil, errorf("invalid %s value: %q: %s", k.name, arg, strings.Join(k.value(value), ";"))
		case isSet:
			set[key] = value
		case isGone:
			remove = append(remove, gone)
		default:
			return nil, nil, errorf("unknown %s spec: %s", k.name, arg)
		}
	}
	for _, key := range remove {
		if _, both := set[key]; both {
			return nil, nil, errorf("can not both modify and remove a %s in the same command", k.name)
		}
	}
	s.args = s.args[:first]
	return set, remove, nil
}

func (s *session) markObject(k *marks, o jobsim.Object, set map[string]string, remove []string) error {
	has := field.CopyMap(*k.of(o.GetObjectMeta()))
	var taken []string
	added, removed := false, false
	for _, key := range slices.Sorted(maps.Keys(set)) {
		is, there := has[key]
		if there && is != set[key] {
			taken = append(taken, fmt.Sprintf("'%s' already has a value (%s)", key, legible.Line(is)))
		}
		added = added || !there || is != set[key]
		has[key] = set[key]
	}
	if len(taken) > 0 && !s.flag("overwrite") {
		return k.taken(taken)
	}
	for _, key := range remove {
		if _, there := has[key]; !there && k == &labels {
			if err := say(s.out, "label %q not found.", key); err != nil {
				return err
			}
		} else {
			removed = true
		}
		delete(has, key)
	}
	if !added && !removed && k == &labels {
		return s.done(o, "not labeled")
	}
	after, _, err := s.change(o, func(fields map[string]any) (map[string]any, error) {
		asFields(fields["metadata"])[k.name+"s"] = has
		return fields, nil
	})
	if err != nil {
		return refused(err)
	}
	return s.done(after, k.done(added, removed))
}
