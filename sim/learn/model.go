package learn

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/sweep"
)

const (
	// Enough is the number of runs below which a failure rate is marked as unreliable. With
	// thirty runs, the confidence interval is still up to 34 percentage points wide.
	Enough = 30
	// EnoughTimes is the number of run times below which quantiles are marked as unreliable.
	EnoughTimes = 10
	// EnoughToDiffer is the number of runs that an attempt needs to be treated separately from
	// earlier attempts.
	EnoughToDiffer = 10
)

// Model holds the statistics that [From] collects.
type Model struct {
	// Pods is the number of distinct pods in the input.
	Pods int
	// Rules are in the order in which a workload tries them.
	Rules []Rule
}

// Rule holds the statistics of one container name across the pods of one Job or CronJob.
type Rule struct {
	// Namespace, Job, Pod and Container are patterns, as in [workload.ScriptRule]. Namespace is
	// empty if all pods are in one namespace. Job is NAME-* for the Jobs of a CronJob. Pod is
	// set only for pods without a Job.
	Namespace, Job, Pod, Container string
	// IsInit reports whether the container is a regular init container, and IsSidecar whether
	// it is a sidecar. At most one of them is true.
	IsInit, IsSidecar bool
	// RestartPolicy is the restart policy of the pods.
	RestartPolicy pod.RestartPolicy
	// Pods is how many pods have the container.
	Pods int
	// Runs counts the runs that ended by themselves, and Failures counts the failed ones among
	// them. Forgotten counts the failures whose exit code and run time the pod no longer shows.
	Runs, Failures, Forgotten int
	// Attempts counts the runs by attempt number, for runs whose number is known.
	Attempts []Attempt
	// Stretches divides the attempts, in order, into ranges with different failure rates. It
	// has one element if the rates do not differ, and none if no run has ended.
	Stretches []Stretch
	// Going counts the runs that were still in progress. Longest is the longest time that one
	// of them is known to have run.
	Going   int
	Longest time.Duration
	// LeftOut counts the runs that were stopped from outside, by reason. Waiting counts the
	// containers that never ran, by reason.
	LeftOut, Waiting []Count
}

// Count is the number of occurrences of one reason.
type Count struct {
	// Why is the reason, in Kubernetes' wording if there is one.
	Why string
	// Seen is the number of occurrences.
	Seen int
}

// Attempt counts the runs and failures of one attempt number.
type Attempt struct {
	// Number is the attempt number, starting at 1.
	Number int
	// Runs counts the runs with this attempt number, and Failures counts the failed ones among
	// them.
	Runs, Failures int
}

// Stretch is a range of attempts that are modelled with the same distribution.
type Stretch struct {
	// First and Last are attempt numbers, inclusive. If Last is 0, the range has no end.
	First, Last int
	// Runs counts the finished runs, and Failures counts the failed ones among them. Forgotten
	// counts the failures that are missing from Ends because their exit code is unknown.
	Runs, Failures, Forgotten int
	// Ends groups the runs by outcome: exit code 0 first, then the most frequent.
	Ends []End
}

// Odds returns the probability that a run fails, with its 95% Wilson interval.
func (s *Stretch) Odds() sweep.Odds {
	if s == nil {
		return sweep.NewOdds(0, 0)
	}
	return sweep.NewOdds(int64(s.Failures), int64(s.Runs))
}

// Odds returns the probability that a run fails, with its 95% Wilson interval.
func (a Attempt) Odds() sweep.Odds { return sweep.NewOdds(int64(a.Failures), int64(a.Runs)) }

// End groups the runs that had the same exit code and reason.
type End struct {
	// ExitCode is the exit code of the process.
	ExitCode int32
	// Reason is the reason in the container's terminated state. It is empty for Completed and
	// Error, which follow from the exit code.
	Reason string
	// Times has the run time of each run, in whole seconds and in ascending order.
	Times []time.Duration
}

// most is how many quantiles a line has at most: the deciles, with both ends.
const most = 11

// Quantiles returns the deciles of the run times, from the minimum to the maximum, interpolated
// to a millisecond. With few run times it returns fewer, equally spaced quantiles. The result
// is empty if there are no run times.
func (e *End) Quantiles() []time.Duration {
	if e == nil || len(e.Times) == 0 {
		return nil
	}
	n := min(most, len(e.Times))
	points := make([]time.Duration, n)
	for i := range points {
		points[i] = e.at(i, max(1, n-1))
	}
	return points
}

// at is the run time at i/of of the way from the shortest to the longest.
func (e *End) at(i, of int) time.Duration {
	way := i * (len(e.Times) - 1)
	below, rest := e.Times[way/of], way%of
	if rest == 0 {
		return below
	}
	step := e.Times[way/of+1] - below
	return below + (step / time.Duration(of) * time.Duration(rest)).Round(time.Millisecond)
}

// Quantile is an estimated quantile of the run time, with a 95% confidence interval that holds
// for any distribution. The ends of the interval are observed run times, whose ranks come from
// the Wilson interval.
type Quantile struct {
	// Value is the quantile; Low and High are the ends of the interval.
	Value, Low, High time.Duration
}

// Quantile returns the given percentile, from 0 to 100, of the run times. It returns the zero
// Quantile if there are none.
func (e *End) Quantile(percent int) Quantile {
	if e == nil || len(e.Times) == 0 {
		return Quantile{}
	}
	percent = max(0, min(100, percent))
	n := len(e.Times)
	// The hits are rounded: a quantile between two run times belongs to both.
	odds := sweep.NewOdds(int64((percent*n+50)/100), int64(n))
	low, high := int(odds.Low*float64(n)), int(odds.High*float64(n))+1
	return Quantile{Value: e.at(percent, 100), Low: e.Times[min(low, n-1)], High: e.Times[min(high, n-1)]}
}

// stretches cuts numbered attempts where their rates differ: an attempt begins a new
// stretch if its interval does not overlap with that of the stretch before it, and if it
// has [EnoughToDiffer] runs: of the many late attempts that few Jobs come to, one or the
// other would differ by chance.
func stretches(attempts []Attempt) []Stretch {
	var list []Stretch
	for _, a := range attempts {
		if n := len(list); n > 0 && (a.Runs < EnoughToDiffer || overlap(list[n-1].Odds(), a.Odds())) {
			list[n-1].Last = a.Number
			list[n-1].Runs += a.Runs
			list[n-1].Failures += a.Failures
			continue
		}
		list = append(list, Stretch{First: a.Number, Last: a.Number, Runs: a.Runs, Failures: a.Failures})
	}
	return list
}

func overlap(a, b sweep.Odds) bool { return a.Low <= b.High && b.Low <= a.High }

// add counts a run that has ended.
func (s *Stretch) add(r run) {
	i := slices.IndexFunc(s.Ends, func(e End) bool { return e.ExitCode == r.exitCode && e.Reason == r.reason })
	if i < 0 {
		i = len(s.Ends)
		s.Ends = append(s.Ends, End{ExitCode: r.exitCode, Reason: r.reason})
	}
	s.Ends[i].Times = append(s.Ends[i].Times, r.length)
}
