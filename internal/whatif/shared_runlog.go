package whatif

import (
	"maps"
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
)

// A runLog simulates all objects without any failure, and follows the runs of the CronJobs.
type runLog struct {
	cluster   *sim.Cluster
	err       error // the error that has ended the simulation
	firstRuns map[explore.ID]*loggedRun

	unfinished map[jobsim.UID]time.Time // when each run was due
	// fresh is when a run last began with all earlier runs over. lastWait is when a pod last lacked room.
	fresh, lastEnd, lastWait time.Time
}

// A loggedRun is the first Job of a CronJob.
type loggedRun struct {
	uid        jobsim.UID
	due        time.Time
	freshStart time.Time // the result of freshStartBefore when the Job was created
	completed  time.Time // zero unless the Job has completed
}

// startRunLog creates the subject's objects in a cluster with the pauses.
func (s *Subject) startRunLog(pauses []sim.Step) *runLog {
	cfg := s.timedConfig()
	cfg.Steps, cfg.QuietQueue, cfg.MaxBytes, cfg.EventTTL = pauses, true, s.maxUndisturbedBytes(), time.Hour
	log := &runLog{firstRuns: map[explore.ID]*loggedRun{}, unfinished: map[jobsim.UID]time.Time{}}
	if log.cluster, log.err = sim.New(cfg); log.err != nil {
		return log
	}
	log.cluster.WatchEvents(log.noteEvent)
	log.cluster.Watch(log.noteChange)
	_, log.err = log.cluster.CreateAll(s.Objects...)
	return log
}

// advance simulates the cluster until at least end, and reports whether that succeeded.
func (log *runLog) advance(end time.Time) bool {
	if log.err == nil && end.After(log.cluster.Now()) {
		log.err = log.cluster.RunFor(end.Sub(log.cluster.Now()))
	}
	return log.err == nil
}

func (log *runLog) noteEvent(e sim.WatchEvent) {
	if reason := e.Object.(*jobsim.Event).Reason; e.Type != sim.Deleted && (reason == "FailedScheduling" || reason == "FailedCreate") {
		log.lastWait = log.cluster.Now()
	}
}

func (log *runLog) noteChange(e sim.WatchEvent) {
	j, isJob := e.Object.(*job.Job)
	if !isJob || j.ControllerOf() == nil { // a plain Job runs from the start in any case
		return
	}
	owner := explore.ID{Kind: j.ControllerOf().Kind, Namespace: j.Namespace, Name: j.ControllerOf().Name}
	_, wasUnfinished := log.unfinished[j.UID]
	switch slot, _ := cronjob.SlotOf(j.ObjectMeta); {
	case e.Type == sim.Added:
		if len(log.unfinished) == 0 && slot.After(log.lastEnd) { // otherwise Forbid has delayed it
			log.fresh = slot
		}
		log.unfinished[j.UID] = slot
		if log.firstRuns[owner] == nil {
			log.firstRuns[owner] = &loggedRun{uid: j.UID, due: slot, freshStart: log.freshStartBefore(slot)}
		}
	case e.Type == sim.Deleted:
		delete(log.unfinished, j.UID)
	case wasUnfinished && j.Status.Finished():
		delete(log.unfinished, j.UID)
		log.lastEnd = log.cluster.Now()
		if first := log.firstRuns[owner]; first.uid == j.UID && j.Status.CompletionTime != nil {
			first.completed = log.lastEnd
		}
	}
}

// freshStartBefore returns the last time before which no run of a CronJob matters at end, which is about now. That is
// when the oldest unfinished run was due, if no pod has lacked room since. Otherwise it is when a run last began with
// all earlier runs over. The result is zero if there is no such time.
func (log *runLog) freshStartBefore(end time.Time) time.Time {
	oldest := slices.MinFunc(slices.AppendSeq([]time.Time{end}, maps.Values(log.unfinished)), time.Time.Compare)
	if oldest.After(log.lastWait) {
		return oldest
	}
	return log.fresh
}
