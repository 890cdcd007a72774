package kubectl

import (
	"errors"
	"slices"
	"strings"

	"github.com/jobsim/jobsim"
)

// describe implements "kubectl describe".
func (s *session) describe() error {
	if s.isEmpty() {
		return errorf("You must specify the type of resource to describe. Use \"kubectl api-resources\" for a complete list of supported resources.")
	}
	sel, err := s.selection(true)
	if err != nil {
		return err
	}
	objects, missing := s.resolved(sel)
	if len(missing) == 1 && len(s.args) == 2 {
		return s.describePrefix(sel, missing[0])
	}
	showEvents := len(objects) == 1 && len(missing) == 0
	for i, o := range objects {
		text, err := s.described(o, showEvents)
		if err != nil {
			return err
		}
		if i > 0 {
			text = "\n\n" + text
		}
		if err := say(s.out, "%s", strings.TrimSuffix(text, "\n")); err != nil {
			return err
		}
	}
	if len(objects) == 0 && len(missing) == 0 {
		return s.nothingFound()
	}
	return errors.Join(missing...)
}

// describePrefix describes every object whose name starts with the requested name, which matched no
// object exactly. If there is no such object, it returns the not-found error passed as missing.
func (s *session) describePrefix(sel *selection, missing error) error {
	if strings.Contains(s.args[0], "/") {
		return missing
	}
	t := sel.named[0]
	found := false
	for _, o := range s.listed(t.resource, &selection{}) {
		if !strings.HasPrefix(o.GetObjectMeta().Name, t.name) {
			continue
		}
		found = true
		text, err := s.described(o, false)
		if err != nil {
			return err
		}
		if err := say(s.out, "%s", text); err != nil {
			return err
		}
	}
	if !found {
		return missing
	}
	return nil
}

func (s *session) described(o jobsim.Object, showEvents bool) (string, error) {
	if err := s.kinds.of(o).refuses("describing"); err != nil {
		return "", err
	}
	if s.changed("show-events") {
		showEvents = s.flag("show-events")
	}
	options := DescribeOptions{Now: s.now, HideEvents: !showEvents, Legacy: s.legacy}
	if showEvents {
		options.Events = s.eventsOf(o)
	}
	return Describe(o, options), nil
}

// eventsOf returns the events about an object. It matches them by name, namespace and UID, and also
// by kind unless the resource sets anyInvolvedKind.
func (s *session) eventsOf(o jobsim.Object) []*jobsim.Event {
	r, m := s.kinds.of(o), o.GetObjectMeta()
	hasName := func(e *jobsim.Event) bool { return e.InvolvedObject.Name == m.Name }
	named := eventsAbout(s.cluster, m.Namespace, target{resource: r, name: m.Name}, hasName)
	return slices.DeleteFunc(named, func(e *jobsim.Event) bool {
		ref := &e.InvolvedObject
		otherUID := m.UID != "" && ref.UID != m.UID
		otherKind := !r.anyInvolvedKind && ref.Kind != r.kind
		return ref.Namespace != m.Namespace || otherUID || otherKind
	})
}
