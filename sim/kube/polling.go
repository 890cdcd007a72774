package kube

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube/internal/storage"
)

// A client that polls without sleeping keeps a synctest bubble busy, so time cannot advance and the
// run never continues. The code in this file runs the due tasks on the client's goroutine, and
// aborts the run if the client still keeps polling.

const (
	// pollsBeforeWork is how many requests a client can make without progress (see countPoll) before the cluster runs
	// the simulation's pending work for the current virtual time on that client's goroutine.
	pollsBeforeWork = 1_000
	// pollsBeforeError is how many requests a client can make without progress (see countPoll) before Run and all later
	// calls fail. It stops a client that polls without sleeping.
	pollsBeforeError = 30_000
)

// call describes a client's request.
type call struct {
	verb, resource string
	storage.Key
}

func (c call) String() string {
	if c.verb == "" {
		return "a request for discovery, a log or a watch"
	}
	return strings.TrimSpace(c.verb + " " + c.resource + " " + strings.Trim(c.Key.String(), "/"))
}

// polling counts the requests that clients have made at the current virtual time.
type polling struct {
	at        time.Duration
	revision  int64        // the sum of the cluster's revisions after the latest request
	unchanged int          // the number of requests since the cluster last changed
	counts    map[call]int // how often each request was made
	changes   map[call]int // how often each request changed the cluster
	current   call         // the request in progress
}

// describe records the verb and target of the current request, for detecting and reporting a client that polls without
// sleeping (see countPoll). Only the first call during a request has an effect. The cluster must be locked.
func (k *Cluster) describe(verb string, gvr schema.GroupVersionResource, at storage.Key) {
	if k.polling.current.verb == "" {
		k.polling.current = call{verb, gvr.Resource, at}
	}
}

// request locks the cluster and calls f to serve a client's request. In a synctest bubble, it also counts the request,
// to detect clients that poll without sleeping.
func (k *Cluster) request(f func(*sim.Cluster) error) error {
	if !k.bubble {
		return k.do(f)
	}
	if k.fatalErr.Load() != nil && k.rejectedRequests.Add(1) > pollsBeforeWork {
		time.Sleep(time.Second) // the client keeps ignoring the error; sleeping lets the bubble's time advance
	}
	return k.do(func(c *sim.Cluster) error {
		k.polling.current = call{}
		err := f(c)
		if k.running.Load() || k.activeFollower() != nil {
			return cmp.Or(k.countPoll(), err)
		}
		k.polling = polling{}
		return err
	})
}

// countPoll counts the request just served, to detect a client that stops virtual time by polling without sleeping. A
// request makes no progress if it changes nothing, or repeats a write (same verb and object) at the same virtual time.
// After pollsBeforeWork such requests, countPoll runs the work that is scheduled for the current virtual time. After
// pollsBeforeError such requests, it aborts the run.
func (k *Cluster) countPoll() error {
	p := &k.polling
	if now := k.sim.Elapsed(); p.counts == nil || p.at != now {
		*p = polling{at: now, revision: p.revision, current: p.current, counts: map[call]int{}, changes: map[call]int{}}
	}
	p.counts[p.current]++
	p.unchanged++
	withoutProgress := p.unchanged
	if revision := k.simRevision + k.unsimulatedRevision; revision != p.revision {
		p.revision = revision
		p.unchanged = 0
		withoutProgress = 0
		if p.current.Name != "" {
			p.changes[p.current]++
			withoutProgress = p.changes[p.current]
		}
	}
	workIsDue := withoutProgress > 0 && withoutProgress%pollsBeforeWork == 0
	switch {
	case withoutProgress >= pollsBeforeError:
		busiest := slices.MaxFunc(slices.Collect(maps.Keys(p.counts)), func(a, b call) int {
			return cmp.Or(cmp.Compare(p.counts[a], p.counts[b]), cmp.Compare(a.String(), b.String()))
		})
		return k.abort(fmt.Errorf("kube: virtual time cannot advance beyond %s, because a client makes requests without a pause; the busiest is %q (%d times): "+
			"make the client sleep between requests, wait on a watch, or requeue after a delay", p.at, busiest, p.counts[busiest]))
	case workIsDue && k.activeFollower() == nil: // after Follow, sim.Live runs the due tasks itself
		defer k.wakeRun()
		defer k.mu.Calls()()
		if err := k.sim.RunFor(0); err != nil {
			return k.abort(err)
		}
	}
	return nil
}

// abort makes the current run, and every later call to the cluster or its clients, return err.
func (k *Cluster) abort(err error) error {
	if k.fatalErr.CompareAndSwap(nil, &err) {
		close(k.aborted)
	}
	return err
}
