package sim

import (
	"errors"
	"fmt"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/control"
)

// The door: every request to the API server is carried out by doEffect,
// whoever makes it and whatever it is about. What may refuse a request is one more
// admission; what comes between its effect and the answer belongs in doEffect.

// actorUser makes the requests of the methods of Cluster, which no function of
// [Config.Intercept] sees.
const actorUser Component = "user"

// The verbs of users. verbUpdate replaces an object, and verbSet is about the cluster itself: its
// nodes, quotas and components.
const (
	verbUpdate Verb = "update"
	verbSet    Verb = "set"
)

// request is what an actor asks of the API server.
type request struct {
	actor Component
	verb  Verb
	// kind and about are what it is about; both nil for a request about the
	// cluster itself.
	kind  *kind
	about target
	// revision is the one that the object must have; 0: whichever it has.
	revision int64
	// invalid is what is wrong with the request in itself; nil: nothing.
	invalid error
	// ahead counts the objects of that kind and namespace that the same call
	// creates before this one.
	ahead int
	// owner is the Job whose controller creates a pod; else nil.
	owner *jobRow
}

// target is what a request is about: a row, which is that of a stored object or
// to become one; the object of a name; or an event.
type target interface {
	key() (namespace, name string)
	// refuse is why what is stored does not let the request pass: the object is
	// gone, there is one of its name, or it is at another revision (upstream:
	// storage.Preconditions, Store.create).
	refuse(v Verb, revision int64) error
}

// effect is what a request does to the store. For what is asked for at every revision of a pod
// it is a small value: a function would cost memory each time. The effects are addition, podCreation,
// writing, metaWriting, eventWriting, deletion and, for all else, effectFunc.
type effect interface{ take() error }

// do carries out a request whose effect is a function; see doEffect.
func (c *Cluster) do(q request, effect func() error) error {
	return doEffect(c, q, effectFunc(effect))
}

type effectFunc func() error

func (f effectFunc) take() error { return f() }

// doEffect carries out a request, unless a fault or the function of [Config.Intercept] prevents it.
func doEffect[E effect](c *Cluster, q request, e E) error {
	if c.meddled && q.actor != actorUser {
		return c.meddle(q, func() error { return carryOut(c, q, e) })
	}
	return carryOut(c, q, e)
}

// carryOut carries out a request: it takes effect if all admissions let it pass, and what
// is stored does.
func carryOut[E effect](c *Cluster, q request, e E) error {
	if err := c.allow(q); err != nil {
		return err
	}
	return e.take()
}

// allow refuses a request, in the order in which the API server looks.
func (c *Cluster) allow(q request) error {
	if q.invalid != nil {
		return q.invalid
	}
	if err := c.admit(q); err != nil || q.about == nil {
		return err
	}
	return q.about.refuse(q.verb, q.revision)
}

// set carries out a request of the user's about the cluster itself.
func (c *Cluster) set(effect func() error) error {
	c = c.orZero()
	return c.do(request{actor: actorUser, verb: verbSet}, effect)
}

// admission decides whether a request may go on; an error refuses it.
type admission func(*Cluster, request) error

// admissions are those that every cluster has, in the order in which they are asked.
var admissions = []admission{notWhileCalled, ofKnownClass, withinQuota}

// admit lets a request pass all admissions.
func (c *Cluster) admit(q request) error {
	if c.isZero() {
		return errZeroCluster
	}
	for _, a := range c.admissions {
		if err := a(c, q); err != nil {
			return err
		}
	}
	return nil
}

var errZeroCluster = errors.New("sim: the zero Cluster is of no use: make one with New")

// notWhileCalled refuses requests of functions that the cluster calls in the
// middle of something else, and that may only look.
func notWhileCalled(c *Cluster, q request) error {
	if c.broken != nil {
		return c.broken
	}
	if c.calling == "" {
		return nil
	}
	return fmt.Errorf("sim: %s must not change the cluster while it is called; let it use Cluster.At(c.Elapsed(), …)", c.calling)
}

// call calls a function of the user's that may only look.
func (c *Cluster) call(what string, f func()) {
	defer c.passOn()
	defer func(before string) { c.calling = before }(c.calling)
	outer := c.called
	c.calling, c.called = what, what
	f()
	c.called = outer
}

// What call calls a Workload, and a function that edits an object.
const (
	aWorkload = "a Workload"
	anEdit    = "the function of an update"
)

// ask makes a request for a change of a stored object. A row of a replica stands
// for the stored one.
func ask[T, D any, C change[T]](c *Cluster, who Component, v Verb, r *row[T, D], change C) error {
	return askAt(c, who, v, r, 0, change)
}

// askAt is ask for an object that must be at a revision.
func askAt[T, D any, C change[T]](c *Cluster, who Component, v Verb, r *row[T, D], revision int64, change C) error {
	stored := r.origin()
	q := request{actor: who, verb: v, kind: stored.table.kind, about: stored, revision: revision}
	return doEffect(c, q, writing[T, D, C]{v, stored, change})
}

// writing is the effect of a request for a change.
type writing[T, D any, C change[T]] struct {
	verb   Verb
	row    *row[T, D]
	change C
}

func (w writing[T, D, C]) take() error {
	if w.verb == VerbUpdateStatus {
		return writeStatus(w.row, w.change)
	}
	write(w.row, w.change)
	return nil
}

func (r *row[T, D]) key() (namespace, name string) {
	m := r.meta()
	return m.Namespace, m.Name
}

func (r *row[T, D]) refuse(v Verb, revision int64) error {
	switch {
	case v == VerbCreate:
		m := r.meta()
		if there := r.table.find(m.Namespace, m.Name); there != nil {
			return alreadyExists(r.table.kind, m.Name, there.meta().DeletionTimestamp != nil)
		}
	case r.removed:
		return notFound(r.table.kind, r.meta().Name)
	case revision != 0 && revision != r.revision:
		return conflict(r.table.kind, r.meta().Name)
	}
	return nil
}

// named is the object that has a name when the request is carried out.
type named struct {
	table           anyTable
	namespace, name string
	uid             jobsim.UID // that it must have; empty: any
	found           stored
}

func (n *named) key() (namespace, name string) { return n.namespace, n.name }

func (n *named) refuse(v Verb, revision int64) error {
	n.found = n.table.lookup(n.namespace, n.name)
	switch {
	case n.found == nil:
		return notFound(n.table.of(), n.name)
	case n.uid != "" && n.uid != n.found.meta().UID:
		return conflict(n.table.of(), n.name)
	}
	return n.found.refuse(v, revision)
}

// doNamed makes a request about the object of a name: effect gets it.
func (c *Cluster) doNamed(who Component, v Verb, n named, effect func(stored) error) error {
	return c.do(request{actor: who, verb: v, kind: n.table.of(), about: &n}, func() error { return effect(n.found) })
}

// get asks for the object of a name. It sees what is stored, where an informer
// may be late.
func (c *Cluster) get(who Component, kind, namespace, name string) (stored, error) {
	n := &named{table: c.tables.of(kind), namespace: namespace, name: name}
	if err := c.do(request{actor: who, verb: VerbGet, kind: n.table.of(), about: n}, noEffect); err != nil {
		return nil, err
	}
	return n.found, nil
}

func noEffect() error { return nil }

// APIError is an error response from the API server, such as NotFound or Conflict. Validation
// errors in an object's fields are reported as *jobsim.InvalidError instead.
type APIError struct {
	// Reason is the machine-readable cause, such as NotFound, AlreadyExists, Forbidden, Conflict,
	// BadRequest, Invalid or NamespaceTerminating.
	Reason string
	// Message is the human-readable description, in the API server's wording.
	Message string
}

func (e *APIError) Error() string { return e.Message }

// Is lets the simulated controllers recognize NotFound, AlreadyExists and Conflict errors with
// errors.Is. Other callers should check Reason.
func (e *APIError) Is(target error) bool { return refusals[e.Reason] == target && target != nil }

// refusals are those, by Reason.
var refusals = map[string]error{
	reasonNotFound: control.ErrNotFound, reasonAlreadyExists: control.ErrAlreadyExists, reasonConflict: control.ErrConflict,
}

// StatusReason returns e.Reason. The simulated kubectl prints it in "Error from server (Reason)".
func (e *APIError) StatusReason() string { return e.Reason }

// Reasons that a controller distinguishes. NamespaceTerminating is not a reason but
// the cause of one of them upstream.
const (
	reasonNotFound             = "NotFound"
	reasonAlreadyExists        = "AlreadyExists"
	reasonConflict             = "Conflict"
	reasonNamespaceTerminating = "NamespaceTerminating"
)

func notFound(k *kind, name string) error { return notFoundError(k.resource, name) }

func notFoundError(resource, name string) error {
	return &APIError{reasonNotFound, fmt.Sprintf("%s %q not found", resource, name)}
}

func isNotFound(err error) bool { return hasReason(err, reasonNotFound) }

func hasReason(err error, reason string) bool {
	refused, ok := err.(*APIError)
	return ok && refused.Reason == reason
}

// ignoreNotFound is the error of a request about an object that may be gone.
func ignoreNotFound(err error) error {
	if isNotFound(err) {
		return nil
	}
	return err
}

// alreadyExists refuses a name that is taken, also by an object that is only
// being deleted (upstream: Store.create).
func alreadyExists(k *kind, name string, deleting bool) error {
	message := fmt.Sprintf("%s %q already exists", k.resource, name)
	if deleting {
		message = "object is being deleted: " + message
	}
	return &APIError{reasonAlreadyExists, message}
}

func conflict(k *kind, name string) error {
	return &APIError{reasonConflict, fmt.Sprintf("Operation cannot be fulfilled on %s %q: the object has been modified; "+
		"please apply your changes to the latest version and try again", k.resource, name)}
}

// pod is the row that a request names.
func (c *Cluster) pod(namespace, name string) (*podRow, error) {
	if r := c.pods.find(namespace, name); r != nil {
		return r, nil
	}
	return nil, notFoundError("pods", name)
}
