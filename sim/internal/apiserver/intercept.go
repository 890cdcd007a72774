package apiserver

import (
	"errors"

	"github.com/jobsim/jobsim/sim/internal/store"
)

// A Call describes a component's request to the Intercept function. Its fields are documented at
// sim.Call.
type Call struct {
	Component             string
	Verb                  Verb
	Kind, Namespace, Name string
}

var errCallIsOver = errors.New("sim: Intercept has returned: its call is over and cannot be carried out any more")

// intercept executes a request under the control of the Intercept function, if there is one.
func (c *Client) intercept(verb Verb, kind *store.Kind, op Operation) error {
	s := c.server
	if s.opts.Intercept == nil {
		return execute(s, op)
	}
	var done, returned bool
	var result error
	do := func() error {
		switch {
		case returned:
			return errCallIsOver
		case !done:
			done = true
			result = s.opts.Guard.Permit(func() error { return execute(s, op) })
		}
		return result
	}
	var err error
	key := op.Target()
	s.opts.Guard.Call("the function of Intercept", func() { err = s.opts.Intercept(Call{c.name, verb, kind.Name, key.Namespace, key.Name}, do) })
	if err == nil {
		err = do()
	}
	returned = true
	return err
}
