package kubectl

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
)

// waitsByDefault is the default timeout of "kubectl wait". waitsAtMost is the timeout if --timeout
// is negative.
const (
	waitsByDefault = 30 * time.Second
	waitsAtMost    = 168 * time.Hour
)

// condition is a state that "kubectl wait" waits for, parsed from one --for flag.
type condition struct {
	// deleted is set for --for=delete. Otherwise met reports whether an object satisfies the condition.
	deleted bool
	met     func(jobsim.Object) (bool, error)
}

// waiter holds the state of "kubectl wait", whose objects and conditions all share one timeout.
type waiter struct {
	*session
	timeout time.Duration
	// expired is true after the timeout. kubectl then fails the remaining objects unchecked.
	expired bool
	// stopped is set once the simulation has failed to advance, which ends the command.
	stopped bool
}

// wait implements "kubectl wait". If the session cannot advance time, it checks each condition
// once.
func (s *session) wait() error {
	conditions, err := waitConditions(s.list("for"))
	if err != nil {
		return err
	}
	sel, err := s.selection(false)
	if err != nil {
		return err
	}
	w := &waiter{session: s, timeout: s.duration("timeout", waitsByDefault)}
	if w.timeout < 0 {
		w.timeout = waitsAtMost
	}
	if s.waitsFor("create") {
		if err := w.untilCreated(sel); err != nil {
			return err
		}
	}
	objects, errs := s.resolved(sel)
	if s.waitsFor("delete") {
		errs = nil
	} else if len(objects) == 0 && len(errs) == 0 {
		return failedf("no matching resources found")
	}
	for _, o := range objects {
		errs = append(errs, w.untilAll(o, conditions))
		if w.stopped {
			break
		}
	}
	return aggregate(errs)
}

// waitsFor reports whether a --for flag equals keyword, ignoring case.
func (s *session) waitsFor(keyword string) bool {
	return slices.ContainsFunc(s.list("for"), func(text string) bool { return strings.EqualFold(text, keyword) })
}

// aggregate joins errors. If there are several, they lose the prefix "error: ", as in kubectl.
func aggregate(errs []error) error {
	errs = slices.DeleteFunc(errs, func(err error) bool { return err == nil })
	for _, err := range errs {
		if e, ok := errors.AsType[*Error](err); ok && e.Reason == "" && len(errs) > 1 {
			e.bare = true
		}
	}
	return errors.Join(errs...)
}

// untilCreated waits until the selected objects exist.
func (w *waiter) untilCreated(sel *selection) error {
	exist := func() bool {
		objects, missing := w.resolved(sel)
		return len(objects) > 0 && len(missing) == 0
	}
	mayBeNew := func(o jobsim.Object) bool {
		return len(sel.named) > 0 || slices.Contains(sel.resources, events) || slices.Contains(sel.resources, w.kinds.of(o)) && w.isSelected(sel, o)
	}
	if err := w.passUntil(w.now.Add(w.timeout), mayBeNew, exist); err != nil || exist() {
		return err
	}
	return w.gaveUp("")
}

// untilAll waits for o to meet each condition in turn, and prints "condition met" after each.
func (w *waiter) untilAll(o jobsim.Object, conditions []condition) error {
	for _, c := range conditions {
		if err := w.until(o, c); err != nil {
			return err
		}
		if err := say(w.out, "%s condition met", Reference(o)); err != nil {
			return err
		}
	}
	return nil
}

// until waits until o satisfies c. kubectl watches the object by name, so it keeps waiting if the
// object is deleted in the meantime.
func (w *waiter) until(o jobsim.Object, c condition) error {
	r, m := w.kinds.of(o), o.GetObjectMeta()
	name := r.plural + "/" + m.Name
	if w.expired {
		return w.gaveUp(" on " + name)
	}
	if _, err := w.stored(o); err != nil && !c.deleted {
		return err
	}
	var met bool
	var failure error
	over := func() bool {
		switch current, err := w.stored(o); {
		case met || failure != nil: // a later revision does not change the result
		case c.deleted:
			met = err != nil || current.GetObjectMeta().UID != m.UID
		case err == nil:
			met, failure = c.met(current)
		}
		return met || failure != nil
	}
	if w.timeout == 0 && !over() {
		return failedf("condition not met for %s", name)
	}
	mayChange := func(changed jobsim.Object) bool { return r == events || changed.GetObjectMeta().Name == m.Name }
	if err := w.passUntil(w.now.Add(w.timeout), mayChange, over); err != nil {
		w.stopped = true
		return err
	}
	if over() {
		return failure
	}
	return w.gaveUp(" on " + name)
}

// gaveUp returns the error of a wait that ended before its condition was met.
func (w *waiter) gaveUp(on string) error {
	w.expired = w.follow != nil && w.timeout > 0
	if w.follow != nil && w.cluster.Now().Before(w.now.Add(w.timeout)) {
		return failedf("interrupted while waiting for the condition%s", on)
	}
	return failedf("timed out waiting for the condition%s", on)
}

// passUntil advances simulated time until over returns true, or at most until end. Because over may
// be costly, it is called again only when an object changes for which relevant returns true. Events
// do not count as changes, so a caller that waits for an event must accept every object.
func (s *session) passUntil(end time.Time, relevant func(jobsim.Object) bool, over func() bool) error {
	if s.follow == nil || over() {
		return nil
	}
	return s.follow(max(0, end.Sub(s.cluster.Now())), func(o jobsim.Object) bool { return relevant(o) && over() })
}

// passNow runs everything that is due at the current time, without advancing the clock.
func (s *session) passNow() error {
	if s.follow == nil {
		return nil
	}
	return s.follow(0, func(jobsim.Object) bool { return false })
}

// waitConditions parses the --for flags.
func waitConditions(texts []string) ([]condition, error) {
	if len(texts) == 0 {
		return nil, errorf("unrecognized condition: []")
	}
	list := make([]condition, len(texts))
	for i, text := range texts {
		var err error
		switch kind, value, hasValue := strings.Cut(text, "="); {
		case strings.EqualFold(text, "delete"):
			list[i].deleted = true
		case strings.EqualFold(text, "create"):
			list[i].met = func(jobsim.Object) (bool, error) { return true, nil }
		case hasValue && kind == "jsonpath":
			list[i], err = waitForValue(value)
		case hasValue && kind == "condition":
			name, status, given := strings.Cut(value, "=")
			if !given {
				status = string(jobsim.ConditionTrue)
			}
			list[i].met = func(o jobsim.Object) (bool, error) { return hasCondition(o, name, status), nil }
		default:
			err = errorf("unrecognized condition: %q", text)
		}
		if err != nil {
			return nil, err
		}
	}
	return list, nil
}

// hasCondition reports whether o has a condition with the given type and status, ignoring case.
func hasCondition(o jobsim.Object, name, status string) bool {
	if j, ok := o.(*job.Job); ok { // a Job changes with each of its pods, too often to encode every revision
		return slices.ContainsFunc(j.Status.Conditions, func(c job.Condition) bool {
			return strings.EqualFold(string(c.Type), name) && strings.EqualFold(string(c.Status), status)
		})
	}
	fields, err := fieldsOf(o)
	if err != nil {
		return false
	}
	for _, c := range asList(asFields(fields["status"])["conditions"]) {
		t, _ := asFields(c)["type"].(string)
		is, _ := asFields(c)["status"].(string)
		if strings.EqualFold(t, name) {
			return strings.EqualFold(is, status)
		}
	}
	return false
}
