package apiserver

import (
	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// A Client makes the requests of one component. Its methods accept rows of a lagging view, and
// apply the request to the stored object.
type Client struct {
	server     *Server
	name       string
	unreliable bool // faults or Intercept may fail a request
	// crashed is set from a crash until the component's next start.
	crashed bool
	// crashesForever is set if a permanent fault caused the latest crash.
	crashesForever bool
	stop, start    func()
}

// Name returns the name of the client's component.
func (c *Client) Name() string { return c.name }

// A Verb is the operation of a request. It has the same values as sim.Verb.
type Verb string

// These are the verbs that components use.
const (
	VerbGet          Verb = "get"
	VerbCreate       Verb = "create"
	VerbUpdateStatus Verb = "update status"
	VerbPatch        Verb = "patch"
	VerbBind         Verb = "bind"
	VerbDelete       Verb = "delete"
)

// An Operation is the server's side of one request.
type Operation interface {
	// Target returns the object that the request is about.
	Target() store.Key
	// Execute checks the request's preconditions and carries it out.
	Execute() error
}

// Do submits a request about a kind that the store does not hold, such as an event.
func (c *Client) Do(verb Verb, kind *store.Kind, op Operation) error {
	return submit(c, verb, kind, op)
}

// submit sends a request to the API server. It is generic so that op is allocated on the heap only
// if fault injection or Intercept applies to the client.
func submit[O Operation](c *Client, verb Verb, kind *store.Kind, op O) error {
	if c.unreliable {
		return c.submitUnreliably(verb, kind, op)
	}
	return execute(c.server, op)
}

func execute[O Operation](s *Server, op O) error {
	if err := s.opts.Guard.CheckWrite(); err != nil {
		return err
	}
	return op.Execute()
}

// checkRow returns an error if the object is gone, or if revision is neither 0 nor the object's
// revision (upstream: storage.Preconditions).
func checkRow(r store.AnyRow, revision int64) error {
	switch {
	case r.Removed():
		return NotFound(r.Kind().Resource, r.Key().Name)
	case revision != 0 && revision != r.Revision():
		return conflict(r.Kind(), r.Key().Name)
	}
	return nil
}

// byName is an operation that looks up its object by name when the request is executed.
type byName struct {
	table store.AnyTable
	key   store.Key
	uid   jobsim.UID // if not empty, the UID that the object must have
	do    func(store.AnyRow) error
}

func (op byName) Target() store.Key { return op.key }

func (op byName) Execute() error {
	r := op.table.FindAny(op.key.Namespace, op.key.Name)
	switch {
	case r == nil:
		return NotFound(op.table.Kind().Resource, op.key.Name)
	case op.uid != "" && op.uid != r.UID():
		return conflict(op.table.Kind(), op.key.Name)
	}
	return op.do(r)
}

func (c *Client) submitByName(verb Verb, op byName) error {
	return submit(c, verb, op.table.Kind(), op)
}

// Get reads an object of a stored kind, bypassing any lag.
func (c *Client) Get(kind string, key store.Key) (store.AnyRow, error) {
	var found store.AnyRow
	err := c.submitByName(VerbGet, byName{table: c.server.resourceOf(kind).table(), key: key, do: func(r store.AnyRow) error {
		found = r
		return nil
	}})
	if err != nil {
		return nil, err
	}
	return found, nil
}

// A mutation changes an object and reports whether the object now differs. See
// [store.Writer.Update] for the rules.
type mutation[T any] interface{ apply(*T) bool }

// write is an operation that applies a mutation to a stored object.
type write[T any, M mutation[T]] struct {
	writer   store.Writer[T]
	row      *store.Row[T]
	revision int64 // if not 0, the revision that the object must have
	mutation M
	validate func(o, old *T) []*jobsim.FieldError
}

func (op write[T, M]) Target() store.Key { return op.row.Key() }

func (op write[T, M]) Execute() error {
	if err := checkRow(op.row, op.revision); err != nil {
		return err
	}
	return op.writer.Update(op.row, func(o *T) bool { return op.mutation.apply(o) }, op.validate)
}
