package sweep

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/jobsim/jobsim/sim"
)

// point is a scenario of the grid.
type point struct {
	settings []Setting
	scenario Scenario
}

// blockSize is the most runs that a worker takes at a time.
const blockSize = 64

// runner hands out blocks of runs to workers and sums up what they bring back.
// It is the one place of jobsim with several goroutines: each has its own cluster,
// and only what the mutex guards is shared.
type runner struct {
	sweep      *Sweep
	points     []point
	first, end int64 // the runs of this shard
	size       int64 // runs in a block

	mu      sync.Mutex
	next    int64 // the next block
	tallies []Tally
	done    int64
	failure error
	failed  int64 // the block of failure
}

// Run runs the sweep's simulations and returns their statistics. If ctx is done first, Run
// abandons the simulations in progress and returns ctx's error together with a Result that covers
// the finished ones and has Interrupted set. For any other error the Result is nil. If several
// simulations return an error, Run returns the error of the first one.
func (s Sweep) Run(ctx context.Context) (*Result, error) {
	if ctx == nil {
		ctx = context.Background()
	}
	s, err := s.withDefaults()
	if err != nil {
		return nil, err
	}
	points, err := s.points()
	if err != nil {
		return nil, err
	}
	r := newRunner(&s, points)
	var group errgroup.Group
	for range s.workers() {
		group.Go(func() error { return r.work(ctx) })
	}
	err = group.Wait()
	if r.failure != nil {
		return nil, r.failure
	}
	result := s.result(points, r.tallies)
	result.Interrupted = err != nil
	return result, err
}

func (s *Sweep) workers() int {
	if s.Workers > 0 {
		return min(s.Workers, maxWorkers)
	}
	return runtime.GOMAXPROCS(0)
}

// maxWorkers is more than any machine has use for. Each takes memory, also without a run.
const maxWorkers = 1024

func newRunner(s *Sweep, points []point) *runner {
	r := &runner{sweep: s, points: points, tallies: make([]Tally, len(points))}
	r.first, r.end = s.mine()
	// With few runs the blocks are small, so that all workers have some. The size does
	// not depend on how many workers there are: neither does the first failure.
	r.size = max(1, min(blockSize, (r.end-r.first)/blockSize))
	return r
}

// block is some runs of one point.
type block struct {
	number     int64
	point      int
	first, end int64
}

// take returns the next block. The blocks of all points take turns, so that a sweep
// which is interrupted has seen about as many runs of each.
func (r *runner) take() (block, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	n := int64(len(r.points))
	b := block{number: r.next, point: int(r.next % n)}
	b.first = r.first + r.next/n*r.size
	b.end = min(b.first+r.size, r.end)
	if b.first >= r.end || r.failure != nil {
		return block{}, false
	}
	r.next++
	return b, true
}

// work takes blocks until there are none.
func (r *runner) work(ctx context.Context) error {
	w := workplace{cluster: new(sim.Cluster), runs: make([]Ran, 0, r.size), fast: map[int]*fastPath{}}
	for {
		b, ok := r.take()
		if !ok {
			return nil
		}
		if err := r.serve(ctx, b, &w); err != nil {
			return err
		}
	}
}

// workplace is what a worker uses for one run after the other: a cluster, and room for the
// runs of a block.
type workplace struct {
	cluster *sim.Cluster
	runs    []Ran
	fast    map[int]*fastPath // by point
}

// fastPath returns the worker's fastPath for a point.
func (r *runner) fastPath(point int, w *workplace) *fastPath {
	if w.fast[point] == nil {
		w.fast[point] = r.points[point].scenario.fastPath()
	}
	return w.fast[point]
}

// fallBack reports that a run needs the full simulator.
func (r *runner) fallBack(cause string) {
	if r.sweep.Fallback != nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.sweep.Fallback(cause)
	}
}

// serve does the runs of a block. The error is that of ctx.
func (r *runner) serve(ctx context.Context, b block, w *workplace) error {
	runs := w.runs[:0]
	pause := func() error { // in a long run: those before it are counted meanwhile
		r.bring(b, runs, nil)
		runs = runs[:0]
		return ctx.Err()
	}
	var err error
	scenario, model := &r.points[b.point].scenario, r.fastPath(b.point, w)
	for number := b.first; number < b.end && err == nil && ctx.Err() == nil; number++ {
		seed := SeedOf(r.sweep.Seed, number)
		if !r.sweep.FullSimulator {
			result, cause := model.run(seed)
			if cause == "" {
				runs = append(runs, newRan(number, seed, result.Totals, model.maxTime))
				continue
			}
			r.fallBack(cause)
		}
		var ran Ran
		if ran, err = runOne(w.cluster, *scenario, number, seed, pause); err == nil {
			runs = append(runs, ran)
		}
	}
	stopped := ctx.Err()
	if stopped != nil && errors.Is(err, stopped) {
		err = nil
	}
	r.bring(b, runs, err)
	return stopped
}

// bring counts runs of a block, and reports the progress. Blocks are taken in order and each
// is brought, so the first failure is the same whoever finds it.
func (r *runner) bring(b block, runs []Ran, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, ran := range runs {
		r.tallies[b.point].add(ran, r.sweep.Worst)
	}
	if err != nil && (r.failure == nil || b.number < r.failed) {
		r.failure, r.failed = fmt.Errorf("%s%w", nameOf(r.points[b.point].settings), err), b.number
	}
	r.done += int64(len(runs))
	if r.sweep.Progress != nil {
		r.sweep.Progress(r.done, (r.end-r.first)*int64(len(r.points)))
	}
}
