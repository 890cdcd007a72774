package forecast

import (
	"math"
	"slices"
	"time"

	"github.com/jobsim/jobsim/sim/workload"
)

// This file has the rule for which past runs predict a run of a container.

// A runEnd says how a run ended.
type runEnd struct {
	exitCode int32
	reason   string
}

// A pastRun is a run of a container that ended by itself.
type pastRun struct {
	runEnd
	took time.Duration
	// restarts is the container's restart count in the pod, which shows only its last runs.
	restarts int32
	// failed is set for an exit code other than 0, and for any exit of a sidecar.
	failed bool
	// heldBackPod is set for a sidecar that exited before it passed its startup probe.
	heldBackPod bool
}

// runsByIndex holds one container's past runs by completion index, oldest first. The key allIndexes has them all.
type runsByIndex map[int][]pastRun

// agesByIndex holds how long one container's oldest run in progress has lasted, with the keys of runsByIndex.
type agesByIndex map[int]time.Duration

// isOutlived reports whether a run of the given age has clearly got past r. The margin for a failure
// is narrow, because the report would otherwise say that a run that has recovered fails now.
func (r pastRun) isOutlived(age time.Duration) bool {
	if r.failed {
		return age > r.took+r.took/10+maxStatusDelay
	}
	return isMuchLonger(age, r.took)
}

// isMuchLonger reports whether d is more than twice the usual duration plus a minute. The usual duration
// then no longer helps to predict the end.
func isMuchLonger(d, usual time.Duration) bool { return d > 2*usual+time.Minute }

// predictors returns the past runs that predict a run of the given index, which has lasted for elapsed.
// The index's own runs come first. Otherwise the other indexes predict it.
func (past runsByIndex) predictors(index int, elapsed time.Duration, ages agesByIndex) []pastRun {
	own := past[index]
	failedOnce := len(own) == 1 && own[0].failed && own[0].restarts <= 1
	keepsFailing := endsInFailure(own) && !past.otherHasRecovered(index, ages)
	runs := fitting(own, elapsed, ages[index], keepsFailing)
	hasSucceeded := func(r pastRun) bool { return !r.failed }
	if len(runs) > 0 && failedOnce && slices.ContainsFunc(past[allIndexes], hasSucceeded) {
		return nil // among successes, one failure does not tell a bad index from bad luck
	}
	if len(runs) > 0 || index == allIndexes {
		return runs
	}
	return fitting(past[allIndexes], elapsed, ages[allIndexes], len(own) == 0 && past.failsInGeneral(ages))
}

// fitting returns the successes that a run has not outlived after elapsed. If withFailures is set, it also
// returns the failures that the oldest run in progress, of the given age, has not outlived.
func fitting(runs []pastRun, elapsed, oldest time.Duration, withFailures bool) []pastRun {
	return slices.DeleteFunc(slices.Clone(runs), func(r pastRun) bool {
		if r.failed {
			return !withFailures || r.isOutlived(oldest)
		}
		return r.isOutlived(elapsed)
	})
}

// endsInFailure reports whether the latest of the runs failed. After a success, the container has recovered.
func endsInFailure(runs []pastRun) bool { return len(runs) > 0 && runs[len(runs)-1].failed }

// otherHasRecovered reports whether another index failed as often as the given failing index, last in the same way,
// and has since succeeded or outlived that failure. The indexes then probably shared an outage that is over.
func (past runsByIndex) otherHasRecovered(index int, ages agesByIndex) bool {
	last := len(past[index]) - 1
	failure := past[index][last]
	for other, runs := range past {
		failedAlike := other != index && other != allIndexes && len(runs) > last && runs[last].runEnd == failure.runEnd
		recovered := !endsInFailure(runs) || failure.isOutlived(ages[other])
		if failedAlike && recovered && runs[last].restarts >= failure.restarts {
			return true
		}
	}
	return false
}

// failsInGeneral reports whether the failures of some indexes say anything about the others. Most indexes
// with a result must be failing, and no index may have recovered. A single failing index counts only while
// no other index is running.
func (past runsByIndex) failsInGeneral(ages agesByIndex) bool {
	failing, succeeded := 0, 0
	for index, runs := range past {
		switch {
		case index == allIndexes || len(runs) == 0:
		case endsInFailure(runs):
			failing++
		case runs[0].failed: // this index has recovered, so the others may too
			return false
		default:
			succeeded++
		}
	}
	for index := range ages {
		if failing == 1 && !endsInFailure(past[index]) {
			return false
		}
	}
	return failing > succeeded
}

// typicalOutcome returns the most frequent end of the runs, after the median time of the runs with that end.
// Of two equally frequent ends, the later wins. runs must not be empty.
func typicalOutcome(runs []pastRun) workload.Outcome {
	timesOf := map[runEnd][]time.Duration{}
	var typical pastRun
	for _, r := range runs {
		timesOf[r.runEnd] = append(timesOf[r.runEnd], r.took)
		if len(timesOf[r.runEnd]) >= len(timesOf[typical.runEnd]) {
			typical = r
		}
	}
	times := timesOf[typical.runEnd]
	slices.Sort(times)
	median := times[(len(times)-1)/2]/2 + times[len(times)/2]/2
	o := workload.Outcome{ExitCode: typical.exitCode, Reason: typical.reason, After: median}
	if typical.heldBackPod {
		o.Health = &workload.Health{AnswersAfter: math.MaxInt64}
	}
	return o
}
