package main

import (
	"fmt"
	"time"

	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

// These constants bound the real time for which advance waits for an external scheduler.
const (
	// bindTime limits the wait for an external scheduler if a pending pod fits a node. Otherwise preemptTime does.
	bindTime    = 3 * time.Second
	preemptTime = 200 * time.Millisecond
	pollTime    = 2 * time.Millisecond
	// maxTimeouts is the number of consecutive timeouts after which an external scheduler is no longer waited for.
	maxTimeouts = 5
)

// A schedulerWait is the state of a wait for an external scheduler to bind pods. Virtual time is paused meanwhile.
type schedulerWait struct {
	state    queueState
	deadline time.Time // the real time at which to stop waiting; zero once the wait has timed out, until state changes
	changes  int       // the number of pod creations, deletions and terminations so far
	timeouts int
	warning  string // describes the latest timeout, until a pod leaves the queue
}

type queueState struct{ waiting, fitting, changes int }

// observe counts e if it is the creation, deletion or termination of a pod. Call it for each change in the cluster.
func (w *schedulerWait) observe(e sim.WatchEvent) {
	p, isPod := e.Object.(*pod.Pod)
	isAddedOrDeleted := e.Type != sim.Modified
	if isPod && (isAddedOrDeleted || p.IsTerminal()) {
		w.changes++
	}
}

// awaitsScheduler reports whether virtual time must stay paused for an external scheduler to bind pods. Each change of
// the pending pods starts a new wait with a real-time deadline. If the deadline passes although a pod fits a node,
// awaitsScheduler prints a warning. After maxTimeouts such timeouts in a row, it stops waiting.
func (d *driver) awaitsScheduler(c *sim.Cluster) bool {
	w := &d.scheduler
	waiting, fitting := c.Unbound()
	if waiting < w.state.waiting { // a pod has left the queue, so forget the earlier timeouts
		w.timeouts = 0
		w.warning = ""
	}
	state := queueState{waiting: waiting, fitting: fitting, changes: w.changes}
	if state != w.state {
		w.state = state
		w.deadline = time.Now().Add(preemptTime) // if no pod fits a node, the scheduler can only preempt
		if fitting > 0 {
			w.deadline = time.Now().Add(bindTime)
		}
	}
	hasGivenUp := w.deadline.IsZero() || w.timeouts >= maxTimeouts
	if waiting == 0 || hasGivenUp {
		return false
	}
	if time.Now().Before(w.deadline) {
		return true
	}
	w.deadline = time.Time{} // timed out: wait no more until the state changes
	if fitting > 0 {
		w.timeouts++
		w.warning = fmt.Sprintf("at %s, no external scheduler bound a pod within %s, although %d would fit a node",
			c.Elapsed(), bindTime, fitting)
		fmt.Fprintln(d.stderr, "Warning:", w.warning)
	}
	return false
}
