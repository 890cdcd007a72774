package apiserver

import (
	"errors"

	"github.com/jobsim/jobsim/sim/internal/store"
)

// An Interceptor decides the result of a component's request, as sim.Config.Intercept does.
type Interceptor func(component string, verb Verb, kind string, key store.Key, do func() error) error

var errCallIsOver = errors.New("sim: the intercepted request cannot be performed after Intercept has returned")

// intercept executes a request under the control of the Intercept function, if there is one.
func (c *Client) intercept(verb Verb, kind *store.Kind, op Operation) error {
	s := c.server
	if s.opts.Intercept == nil {
		return execute(s, op)
	}
	// Intercept may call do any number of times, but only until it returns. The request is executed once.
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
	s.opts.Guard.Call("the function of Intercept", func() { err = s.opts.Intercept(c.name, verb, kind.Name, key, do) })
	if err == nil { // Intercept lets the request pass, whether or not it has called do
		err = do()
	}
	returned = true
	return err
}
