package whatif

import (
	"reflect"
	"time"

	"github.com/jobsim/jobsim/internal/util/hidden"
	"github.com/jobsim/jobsim/sim"
)

// On crowded nodes, the gate needs the other Jobs only to see whether a CronJob's first run completes beside them. One
// simulation shows that for all CronJobs that are first due on the same day. The remaining CronJobs get their own.

const completesBesideOthers = "it runs alone, because its first run also completes beside the other Jobs"

// A sharedRunKey identifies a simulation that several subjects share.
type sharedRunKey struct {
	timing
	begin time.Time // the runs before this time are left out
}

// completesInSharedRun reports whether the CronJob's first run completes so soon beside the other objects that its
// wait cannot change a critical weakness. The subject must depend only on room.
func (s *Subject) completesInSharedRun() bool {
	if !s.mayShareRun() {
		return false
	}
	due := s.scheduledTimes(sim.DefaultMaxTime, 1)[0]
	deadline := due.Add(longestStop / 2) // see isStoppedByRunOf
	if _, gap := s.shortestGap(); s.hasShorterGap() {
		deadline = due.Add(min(gap, longestStop/2)) // a longer run must be tried at that gap too
	}
	log, begin := s.sharedRunFor(due)
	id := cronID(s.cron)
	isComplete := func() bool { return log.firstRuns[id] != nil && !log.firstRuns[id].completed.IsZero() }
	for end := due; !isComplete(); end = end.Add(time.Minute) {
		if end.After(deadline) || !log.advance(end) {
			return false
		}
	}
	run := log.firstRuns[id]
	mayLackOldQueue := begin.After(s.startTime()) && due.Sub(run.freshStart) > warmUp
	return run.due.Equal(due) && run.completed.Before(deadline) && !mayLackOldQueue && !hidden.Of(log.cluster).UsesChance()
}

// mayShareRun reports whether the subject is a CronJob whose undisturbed run is the same in the other subjects' clusters,
// and has done its work if it completes.
func (s *Subject) mayShareRun() bool {
	if !s.NeedsOnlyVerdict || s.cron == nil || !s.needsOthersOnlyUndisturbed() || s.maySucceedFalsely() {
		return false
	}
	hasOwnAssumptions := len(s.Past) > 0 || s.variant != "" || !reflect.DeepEqual(s.object(), s.Room.objects[s.Index])
	return !hasOwnAssumptions
}

// sharedRunFor returns the simulation for a first run that is due at that time, and the time at which its runs begin.
func (s *Subject) sharedRunFor(due time.Time) (_ *runLog, begin time.Time) {
	begin = due.Truncate(24 * time.Hour).Add(-warmUp)
	if begin.Before(s.startTime()) || s.countsKeptJobs() && !s.hasCountsForAll() {
		begin = s.startTime()
	}
	key := sharedRunKey{s.timing(), begin.UTC()}
	if s.Room.sharedRuns[key] == nil {
		s.Room.sharedRuns[key] = s.startRunLog(s.pausesUntil(begin))
	}
	return s.Room.sharedRuns[key], begin
}

// hasCountsForAll reports whether the quotas on the number of Jobs and pods hold all that the objects keep and run.
func (s *Subject) hasCountsForAll() bool {
	demands := s.demands(false)
	return demands != nil && s.Room.counts.HasQuota(demands, false)
}

// HasSharedRun reports whether the report lacks the run's wait for other Jobs, because of [Input.NeedsOnlyVerdict].
func (r *Report) HasSharedRun() bool { return r.subject.hasSharedRun }
