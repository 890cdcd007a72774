package cli

import (
	"time"

	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

// slowQueue finds out whether a slow run spends its time on the messages of waiting pods.
type slowQueue struct {
	note func(string)
	next time.Time // when to take the next sample
	busy bool      // a sample is being taken, or the note has been printed
}

// sampleEvery is how long a run takes before it is sampled, and the time between samples.
const sampleEvery = 3 * time.Second

// check starts a sample of the cluster's changes if one is due. If quietQueue would have avoided a
// third of those changes, it prints a note.
func (q *slowQueue) check(c *sim.Cluster) {
	const sample, longQueue = 10_000, 20 // see sim.Config.QuietQueue
	if q.busy || time.Now().Before(q.next) {
		return
	}
	q.busy = true
	var changes, avoidable, atOnce int
	var at time.Duration
	var stop func()
	stop = c.Watch(func(e sim.WatchEvent) {
		if e.At != at {
			at, atOnce = e.At, 0
		}
		switch p, _ := e.Object.(*pod.Pod); {
		case p == nil || p.Spec.NodeName != "" || p.DeletionTimestamp != nil:
		case e.Type == sim.Added:
			avoidable-- // each pod gets its first message anyway
		default:
			if atOnce++; atOnce > longQueue {
				avoidable++
			}
		}
		if changes++; changes == sample {
			stop()
			q.next, q.busy = time.Now().Add(sampleEvery), avoidable > sample/3
			if q.busy {
				q.note("this run is slow because the scheduler keeps rewriting the messages of many waiting pods; " +
					"to stop that, set quietQueue: true in the Cluster document")
			}
		}
	})
}
