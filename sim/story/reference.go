package story

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kubectl"
)

// reference is an object as a command names it: job/pi, or job/NAMESPACE/pi.
type reference struct{ kind, namespace, name string }

func (r reference) String() string { return strings.ToLower(r.kind) + "/" + r.name }

// kind is the kind of the cluster's objects that a word means; empty: there is none.
func (s *Session) kind(word string) string {
	if kind := kubectl.KindNamed(word, s.cluster.APIResources()...); slices.Contains(s.kinds(), kind) {
		return kind
	}
	return ""
}

// kinds are those of the cluster's objects, but for events, in the order of the alphabet.
func (s *Session) kinds() []string {
	kinds := slices.DeleteFunc(s.cluster.Kinds(), func(kind string) bool { return kind == sim.KindEvent })
	slices.Sort(kinds)
	return kinds
}

// object takes an argument that names an object which exists, of one of these kinds, or of
// any if there are none.
func (s *Session) object(c *call, kinds ...string) reference {
	word := c.word("TYPE/NAME")
	if word == "" {
		return reference{}
	}
	parts := strings.Split(word, "/")
	r := reference{kind: s.kind(parts[0]), name: parts[len(parts)-1]}
	switch {
	case r.kind == "" || len(parts) == 1 || len(parts) > 3:
		c.fail("%s: must be TYPE/NAME, such as job/pi, and the type %s", word, strings.ToLower(strings.Join(s.kinds(), " or ")))
		return r
	case len(kinds) > 0 && !slices.Contains(kinds, r.kind):
		c.fail("%s: must be a %s", word, strings.ToLower(strings.Join(kinds, " or a ")))
		return r
	case len(parts) == 3:
		r.namespace = parts[1]
	}
	found, err := s.find(r)
	if err == nil {
		return found
	}
	if gone := s.expired(r); gone != nil {
		if c.verb.looksBack {
			return reference{job.Kind, gone.Namespace, gone.Name}
		}
		err = errors.New("its ttlSecondsAfterFinished has removed it")
	}
	if c.refused == nil {
		c.refused = fmt.Errorf("%s: %w", word, err)
	}
	return found
}

// find completes a reference: the object is in the default namespace, or else in the only
// one that has it. The name of a pod may be a number, which counts the pods from 1.
func (s *Session) find(r reference) (reference, error) {
	if n, err := strconv.Atoi(r.name); err == nil && r.kind == pod.Kind {
		pods := s.cluster.Pods(r.namespace)
		if n < 1 || n > len(pods) {
			return r, fmt.Errorf("the cluster has %s", legible.Count(len(pods), "pod"))
		}
		return reference{r.kind, pods[n-1].Namespace, pods[n-1].Name}, nil
	}
	if o := s.cluster.Object(r.kind, cmp.Or(r.namespace, sim.DefaultNamespace), r.name); o != nil {
		return reference{r.kind, o.GetObjectMeta().Namespace, r.name}, nil
	}
	var in []string
	for _, o := range s.cluster.Objects(r.kind, r.namespace) {
		if m := o.GetObjectMeta(); m.Name == r.name {
			in = append(in, m.Namespace)
		}
	}
	switch {
	case len(in) == 0:
		return r, fmt.Errorf("there is no such %s", strings.ToLower(r.kind))
	case slices.Contains(in, sim.DefaultNamespace):
		r.namespace = sim.DefaultNamespace
	case len(in) > 1:
		return r, fmt.Errorf("it is in the namespaces %s: say which, as in %s/%s/%s", strings.Join(in, ", "), strings.ToLower(r.kind), in[0], r.name)
	default:
		r.namespace = in[0]
	}
	return r, nil
}

// get returns the object; nil if it is gone.
func (s *Session) get(r reference) jobsim.Object {
	return s.cluster.Object(r.kind, r.namespace, r.name)
}
