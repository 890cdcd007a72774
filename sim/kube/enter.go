package kube

import (
	"errors"

	"github.com/jobsim/jobsim/sim"
)

// enter locks the cluster. It returns an error instead if the caller is a callback that already runs under the lock.
func (k *Cluster) enter() error {
	if !k.mu.Enter() {
		return errInside
	}
	return nil
}

var errInside = errors.New("kube: a callback, such as a Workload or a function passed to At, must not use the cluster's clients; use the cluster that it receives")

// refusedCallback reports whether err means that a request was refused because it came from a user's callback, which
// already holds the cluster's lock. It always returns false once the cluster has a fatal error.
func (k *Cluster) refusedCallback(err error) bool {
	return k.fatalErr.Load() == nil && (errors.Is(err, errInside) || errors.Is(err, sim.ErrInsideLive))
}
