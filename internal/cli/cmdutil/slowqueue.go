package cmdutil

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

const (
	// sampleSize is the number of object changes in one sample.
	sampleSize = 10_000
	// longQueue is the number of waiting pods above which sim.Config.QuietQueue has an effect.
	longQueue = 20
)

// check starts a sample of the cluster's changes if one is due.
func (q *slowQueue) check(c *sim.Cluster) {
	if q.busy || time.Now().Before(q.next) {
		return
	}
	q.busy = true
	var sample queueSample
	var stopWatching func()
	stopWatching = c.Watch(func(e sim.WatchEvent) {
		sample.add(e)
		if sample.changes == sampleSize {
			stopWatching()
			q.conclude(sample)
		}
	})
}

// conclude evaluates a full sample of the cluster's object changes. If the setting quietQueue would have
// avoided more than a third of them, it prints a note and stops sampling. Otherwise it schedules the next
// sample.
func (q *slowQueue) conclude(sample queueSample) {
	if sample.avoidable > sampleSize/3 {
		q.note("this run is slow because the scheduler keeps rewriting the messages of many waiting pods; " +
			"to stop that, set quietQueue: true in the Cluster document")
		return
	}
	q.busy = false
	q.next = time.Now().Add(sampleEvery)
}

// A queueSample counts changes to objects, and estimates how many of them quietQueue would avoid.
type queueSample struct {
	changes, avoidable int
	// atOnce counts the changes to waiting pods at the virtual time at.
	at     time.Duration
	atOnce int
}

// add counts one change.
func (s *queueSample) add(e sim.WatchEvent) {
	s.changes++
	if e.At != s.at {
		s.at = e.At
		s.atOnce = 0
	}
	p, isPod := e.Object.(*pod.Pod)
	waitsForNode := isPod && p.Spec.NodeName == "" && p.DeletionTimestamp == nil
	if !waitsForNode {
		return
	}
	if e.Type == sim.Added {
		s.avoidable-- // each pod gets its first message anyway
		return
	}
	s.atOnce++
	if s.atOnce > longQueue {
		s.avoidable++
	}
}
