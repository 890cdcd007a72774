package kubectl

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/text/legible"
)

// events implements "kubectl events", which lists events in chronological order.
func (s *session) events() error {
	object, err := s.eventObject()
	if err != nil {
		return err
	}
	types, err := s.eventTypes()
	if err != nil {
		return err
	}
	isAsked := func(e *jobsim.Event) bool {
		return (len(types) == 0 || slices.ContainsFunc(types, func(t string) bool { return strings.EqualFold(t, string(e.Type)) })) &&
			(object.resource == nil || object.isOf(&e.InvolvedObject))
	}
	o := TableOptions{NoHeaders: s.flag("no-headers"), WithNamespace: s.flag("all-namespaces")}
	if s.flag("watch") {
		tabs := newTabber(s.out, o)
		return s.watchEvents(isAsked, func(now time.Time, list ...*jobsim.Event) error {
			for i := range list { // as in a watch, align each row only with the rows above it
				if _, err := eventList(now, list[i:i+1], o).write(tabs, o); err != nil {
					return err
				}
				o.NoHeaders = true
			}
			return nil
		})
	}
	list := eventsAbout(s.cluster, s.listedNamespace(), object, isAsked)
	if len(list) > 0 {
		_, err := eventList(s.now, list, o).write(newTabber(s.out, o), o)
		return err
	}
	if s.flag("all-namespaces") {
		return say(s.errOut, "No events found.")
	}
	return say(s.errOut, "No events found in %s namespace.", legible.Line(s.namespace))
}

func (t *target) isOf(ref *jobsim.ObjectReference) bool {
	return ref.Kind == t.resource.kind && ref.APIVersion == t.resource.apiVersion && ref.Name == t.name
}

// eventObject parses --for and returns the object whose events to show.
func (s *session) eventObject() (target, error) {
	text := s.text("for", "")
	if text == "" {
		return target{}, nil
	}
	word, name, ok := strings.Cut(text, "/")
	if !ok {
		return target{}, errorf("--for must be in resource/name form")
	}
	if strings.Contains(name, "/") {
		return target{}, errorf("arguments in resource/name form may not have more than one slash")
	}
	r, err := s.kinds.named(word)
	return target{resource: r, name: name}, err
}

// eventTypes parses --types and returns the event types in lower case.
func (s *session) eventTypes() ([]string, error) {
	types := legible.Each(s.list("types"), strings.ToLower)
	if slices.ContainsFunc(types, func(t string) bool { return t != "normal" && t != "warning" }) {
		return nil, errorf("valid --types are Normal or Warning")
	}
	return types, nil
}

// eventWriter prints events, with their ages measured at now.
type eventWriter func(now time.Time, list ...*jobsim.Event) error

// watchEvents prints the existing events, and then each new or repeated event as of the time when
// it occurred. The cluster does not report events as object changes, so watchEvents polls for them
// whenever time has advanced.
func (s *session) watchEvents(isAsked func(*jobsim.Event) bool, write eventWriter) error {
	type key struct{ namespace, name string }
	counts := map[key]int32{} // the last count seen for each event
	look := func() (news []*jobsim.Event) {
		for o := range eachEvent(s.cluster, s.listedNamespace(), isAsked) {
			e := o.(*jobsim.Event)
			k := key{e.Namespace, e.Name}
			if count, known := counts[k]; known && count == e.Count {
				continue
			}
			counts[k], news = e.Count, append(news, e)
		}
		return news
	}
	err := write(s.now, byKey(look())...)
	if err != nil || s.follow == nil {
		return err
	}
	writeNews := func() error {
		for _, e := range look() {
			if err := write(e.LastTimestamp, e); err != nil {
				return err
			}
		}
		return nil
	}
	last := s.now
	followed := s.follow(noTimeLimit, func(jobsim.Object) bool {
		if now := s.cluster.Now(); now.After(last) {
			last, err = now, writeNews()
		}
		return err != nil
	})
	if err == nil {
		err = writeNews()
	}
	return errors.Join(err, followed)
}
