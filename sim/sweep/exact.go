package sweep

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/jobsim/jobsim/backoff"
	"github.com/jobsim/jobsim/internal/fast"
	"github.com/jobsim/jobsim/internal/share"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// exact returns the probability that the Job of a prepared and valid scenario completes, rounded to
// twelve decimals. It returns nil if the probability can only be estimated.
func (s *Scenario) exact() *float64 {
	j := s.onlyJob()
	if j == nil {
		return nil
	}
	p, ok := s.byFormula(j)
	if !ok {
		p, ok = s.byEnumeration(j)
	}
	if !ok {
		return nil
	}
	return new(min(1, math.Round(p*1e12)/1e12))
}

// maxTerms bounds the work for one formula to some tens of milliseconds.
const maxTerms = 20_000_000

// formula computes the odds of a Job whose container runs fail independently, and whose outcome does
// not depend on how long they take. Products are converted so that no processor fuses them with a sum.
type formula struct {
	*fast.Spec
	work fast.Inspector
	// rate overrides the workload's probability of failure if it is not nil.
	rate *workload.Probability
	// terms counts the work. It is above maxTerms if the formula has no result.
	terms int
}

func (s *Scenario) byFormula(j *job.Job) (float64, bool) {
	f, w := formula{Spec: fast.SpecOf(j)}, s.Config.Workload
	if f.Spec == nil {
		return 0, false
	}
	if failing, ok := w.(failingWorkload); ok {
		f.rate, w = &failing.p, failing.w
	}
	f.First.Job = sampleName(j)
	extent, err := workload.ExtentOf(w, f.First)
	if err != nil || extent.MayHang || f.longest(extent.Longest) >= min(cmp.Or(s.Config.MaxTime, sim.DefaultMaxTime), cmp.Or(f.Deadline, math.MaxInt64)).Seconds() {
		return 0, false
	}
	work, _ := workload.Start(w) // ExtentOf has checked it
	f.work = fast.Inspect(work)
	var p float64
	switch {
	case f.OnFailure && (f.Parallelism > 1 || extent.Shortest <= time.Second):
		// The limit counts the restarts of all pods that are active during a sync.
		return 0, false
	case f.OnFailure:
		p = f.eachSucceedsWithin(max(1, f.Limit))
	case f.HasPerIndex && int64(f.Limit) >= int64(f.Completions)*int64(f.PerIndex):
		p = f.eachSucceedsWithin(f.PerIndex + 1)
	default:
		p = f.fewFail()
	}
	return p, f.terms <= maxTerms
}

// sampleName returns the Job's name, or a name that its generateName can give.
func sampleName(j *job.Job) string { return cmp.Or(j.Name, j.GenerateName+"00000") }

// longest returns a number of seconds that the Job does not exceed if no run is longer than run.
func (f *formula) longest(run time.Duration) float64 {
	attempt := run.Seconds() + (backoff.PodFailure().Max + 2*time.Second).Seconds()
	rounds := float64(f.Completions/f.Parallelism + 2)
	switch {
	case f.OnFailure:
		return rounds * (float64(f.Limit) + 2) * attempt
	case f.HasPerIndex:
		return rounds * (float64(min(f.PerIndex, f.Limit)) + 1) * attempt
	}
	return (rounds + 2*float64(f.Limit)) * attempt // a failure can hold up all pods, and adds a pod
}

// failure returns the probability that an attempt fails. It is the nth attempt, counted from 1, for
// the ith index, or for the ith pod of a NonIndexed Job, counted from 0.
func (f *formula) failure(i, n int) float64 {
	a := f.First
	if f.Indexed {
		a.Index = i
	} else {
		a.Replica = i + 1
	}
	if f.OnFailure {
		a.Run = n
	} else {
		a.Replica += n - 1
	}
	branches := f.work.Branches(a)
	if f.terms += 100 * len(branches); branches == nil {
		f.terms = maxTerms + 1
	}
	if f.rate != nil {
		return float64(*f.rate)
	}
	var p float64
	for i := range branches {
		if branches[i].Outcome.ExitCode != 0 {
			p += branches[i].Chance
		}
	}
	return p
}

// firstSuccess returns, for each k below attempts, the probability that the ith index or pod
// succeeds after exactly k failures. It omits the values that are too small to matter.
func (f *formula) firstSuccess(i, attempts int) (odds []float64) {
	const negligible = 1e-20
	for allFailed := 1.0; len(odds) < attempts && allFailed > negligible && f.terms <= maxTerms; {
		q := f.failure(i, len(odds)+1)
		odds, allFailed = append(odds, allFailed*(1-q)), allFailed*q
	}
	return odds
}

// eachSucceedsWithin returns the probability that no index or pod needs more attempts.
func (f *formula) eachSucceedsWithin(attempts int) float64 {
	p := 1.0
	for i := 0; i < f.Completions && f.terms <= maxTerms; i++ {
		p *= sum(f.firstSuccess(i, attempts))
	}
	return p
}

// fewFail returns the probability that at most backoffLimit pods fail. A NonIndexed Job completes
// if that holds for its first completions+backoffLimit pods, which is a binomial tail if all pods
// have the same odds.
func (f *formula) fewFail() float64 {
	parts := int64(f.Completions)
	if !f.Indexed {
		parts += int64(f.Limit)
	}
	if float64(parts)*(float64(f.Limit)+1) > maxTerms {
		f.terms = maxTerms + 1
		return 0
	}
	total := make([]float64, f.Limit+1) // the probability of each number of failures so far
	total[0] = 1
	for i := 0; i < int(parts) && f.terms <= maxTerms; i++ {
		var adds []float64 // the same for this index or pod
		if f.Indexed {
			adds = f.firstSuccess(i, min(f.Limit, f.PerIndex)+1)
		} else {
			q := f.failure(i, 1)
			adds = []float64{1 - q, q}
		}
		f.terms += len(total) * len(adds)
		for n := f.Limit; n >= 0; n-- {
			var p float64
			for k, add := range adds[:min(len(adds), n+1)] {
				p += float64(total[n-k] * add)
			}
			total[n] = p
		}
	}
	return sum(total)
}

func sum(values []float64) (total float64) {
	for _, v := range values {
		total += v
	}
	return total
}

// maxEnumerated is how many container runs the enumeration of one scenario may simulate.
const maxEnumerated = 1000

var errNotEnumerable = errors.New("the outcomes cannot be enumerated")

// plainSpec returns the fast.Spec of a Job without its policies, which add no randomness, or nil if
// there is none.
func plainSpec(j *job.Job) *fast.Spec {
	plain := *j
	plain.Spec.PodFailurePolicy, plain.Spec.SuccessPolicy = nil, nil
	return fast.SpecOf(&plain)
}

// byEnumeration runs the full simulator once for each combination of the workload's random choices.
// It needs fixed run times, and gives up if there are many combinations.
func (s *Scenario) byEnumeration(j *job.Job) (complete float64, ok bool) {
	work, err := workload.Start(s.Config.Workload)
	if err != nil || plainSpec(j) == nil {
		return 0, false
	}
	// path holds, for each container run in turn, how many of its branches are still to be taken.
	var path []int
	var depth, runs int
	var chance float64
	leaf := *s
	leaf.Config.Workload = workload.Func(func(a workload.Attempt) workload.Outcome {
		branches := fast.Inspect(work).Branches(a)
		if runs++; branches == nil || runs > maxEnumerated ||
			slices.ContainsFunc(branches, func(b share.Branch[workload.Outcome]) bool { return b.Longest != b.Outcome.After }) {
			return workload.Outcome{Err: errNotEnumerable}
		}
		if len(branches) == 1 {
			return work.Run(a)
		}
		if depth++; depth > len(path) {
			path = append(path, len(branches)-1)
		}
		b := &branches[path[depth-1]]
		chance *= b.Chance
		return b.Outcome
	})
	for c := new(sim.Cluster); ; path[len(path)-1]-- {
		depth, chance = 0, 1
		ran, err := runOne(c, leaf, 0, 0, func() error { return nil })
		if err != nil {
			return 0, false
		}
		if ran.End == EndComplete {
			complete += chance
		}
		for len(path) > 0 && path[len(path)-1] == 0 {
			path = path[:len(path)-1]
		}
		if len(path) == 0 {
			return complete, true
		}
	}
}
