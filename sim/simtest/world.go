package simtest

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jobsim/jobsim/internal/casetest"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/workload"
)

const (
	// maxRunTime limits the virtual time for which one process runs.
	maxRunTime = 7 * 24 * time.Hour
	// cleanUpTime is how long goroutines have to end after a case.
	cleanUpTime = time.Hour
)

// maxSteps limits the steps of one case. Tests lower it.
var maxSteps = 1_000_000

// A world is one case of a program: a cluster and its processes, inside a bubble.
//
// Two kinds of goroutine run the cluster. The driver does so whenever the processes are idle. A step
// does so itself, and does not wait for the driver: the program may hold a mutex that another
// goroutine is waiting for, and the bubble is then never idle.
type world struct {
	*stage
	// progress counts the steps and the driver's turns, for the watchdog. mains counts the calls of
	// Program.Main that have not ended.
	progress, mains atomic.Int64

	// mu guards the other fields, the trial, the cluster and the processes. No goroutine sleeps or calls
	// the program while it holds mu.
	mu      sync.Mutex
	t       *casetest.Recorder
	trial   *explore.Trial
	cluster *sim.Cluster
	id      explore.ID
	main    func(context.Context) error

	processes []*process // in the order of their start
	pods      map[string]*podState
	running   int // the processes that have started and not ended
	steps     int
	journal   journal
	outcome   explore.Outcome

	// launches are functions that the driver calls on new goroutines. It waits until the bubble is idle
	// before each, so that they start in a fixed order.
	launches []func()
	wake     chan struct{} // tells the driver to take a turn
	nextTask time.Duration // the time of the cluster's task for which the driver is waiting

	decided   bool  // the Job's fate is known, so that no further process starts
	over      bool  // nothing may use the cluster or take a step any more
	abandoned bool  // the search has gone on without the case, which must not use its trial
	misuse    error // why the case cannot be completed, or nil
	// These fields are set once any process has been killed or got SIGTERM, has stalled, or has panicked.
	hasStopped, hasStalled, hasPanicked bool
}

// A podState is what the runs of the program in one pod share.
type podState struct {
	steps        int
	stalledUntil time.Time
}

// podState returns the state of the named pod, and creates it on first use.
func (w *world) podState(name string) *podState {
	if w.pods[name] == nil {
		w.pods[name] = new(podState)
	}
	return w.pods[name]
}

// play runs the case from its setup to its clean-up. ctx must belong to the bubble.
func (w *world) play(ctx context.Context, parent testing.TB, setup func(testing.TB) Program) {
	outcome := new(explore.Outcome) // for the function Outcome; empty until the cluster has run
	ctx = context.WithValue(ctx, outcomeKey{}, outcome)
	ctx, cancel := context.WithCancel(ctx)
	t := casetest.NewRecorder(ctx, parent)

	var program Program
	isBuilt := w.build(t)
	if isBuilt {
		time.Sleep(time.Until(w.cluster.Start())) // sets the bubble's clock to the cluster's
		w.call("the setup function", func() { program = setup(t) })
	}
	shouldRun := w.begin(program)
	if shouldRun {
		w.drive()
	}
	hasOutcome := w.finish()
	if hasOutcome {
		*outcome = w.outcome
		w.call("Program.Check", func() { program.Check(outcome.Result) })
	}

	cancel()
	t.Close()
	w.waitForGoroutines()
}

// waitForGoroutines lets virtual time pass after a case, so that its goroutines can end. While a call
// of Program.Main remains, it goes on for about maxRunTime, because a killed process may be in a long sleep.
func (w *world) waitForGoroutines() {
	time.Sleep(cleanUpTime)
	for wait := cleanUpTime; wait < maxRunTime; wait *= 2 {
		if w.mains.Load() == 0 {
			return
		}
		time.Sleep(wait)
	}
}

// build initializes the world, with t as the case's test. It reports whether the cluster and its objects
// could be created, and aborts the case otherwise.
func (w *world) build(t *casetest.Recorder) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.t = t
	w.pods = map[string]*podState{}
	w.wake = make(chan struct{}, 1)
	if err := w.createCluster(); err != nil {
		w.abort(err)
	}
	return !w.over
}

// createCluster creates the cluster and its objects, and sets w.cluster and w.id.
func (w *world) createCluster() error {
	// The program's container runs as a process. The other containers keep their workload.
	programRule := w.rule
	programRule.Run = workload.Func(w.newProcess)
	config := w.trial.Config(w.config)
	config.Workload = &workload.Script{Rules: []workload.ScriptRule{programRule}, Else: config.Workload}
	c, err := sim.New(config)
	if err != nil {
		return err
	}
	w.cluster = c
	created, err := c.CreateAll(w.objects...)
	if err != nil {
		return err
	}
	if c.Start().Before(time.Now()) {
		return errors.New("Config.Start must not be before the year 2000, in which the clock of a bubble starts")
	}
	subject := created[w.subject]
	meta := subject.GetObjectMeta()
	w.id = explore.ID{Kind: kindOf(subject), Namespace: meta.Namespace, Name: meta.Name}
	return nil
}

// begin checks the result of the setup function, and reports whether the cluster should run.
func (w *world) begin(program Program) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case w.t.Failed() || w.t.Skipped():
		w.over = true
	case program.Main == nil || program.Check == nil:
		w.abort(errors.New("the setup function must return a Program with both Main and Check"))
	default:
		w.main = program.Main
	}
	return !w.over
}

// call calls a function of the test that is no part of a process, such as Program.Check, and waits for
// it. name describes the function in the error if it ends without returning.
func (w *world) call(name string, f func()) {
	returned := false
	w.t.Call(func() {
		f()
		returned = true
	})
	if !returned {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.checkGoexit(name)
	}
}

// checkGoexit is called if the named function has ended without returning. That is in order after
// t.Fatal or t.Skip. Otherwise a step must have ended it, and checkGoexit aborts the case.
func (w *world) checkGoexit(name string) {
	if !w.t.Failed() && !w.t.Skipped() {
		w.abort(fmt.Errorf("%s took a step of a process that has ended, or called runtime.Goexit. "+
			"Only Program.Main may use a fake that is bound to its process; elsewhere, use the fake's state directly", name))
	}
}

// abort ends the case because of a misuse. Only the first error is kept.
func (w *world) abort(err error) {
	if w.misuse == nil {
		w.misuse = err
	}
	w.over = true
}

// drive runs the cluster in step with the bubble's clock, until the case is over.
func (w *world) drive() {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		synctest.Wait() // until the program's goroutines are idle
		wait, more := w.turn()
		if !more {
			return
		}
		if wait > 0 {
			timer.Reset(wait)
			select {
			case <-timer.C: // the cluster's next task is due
			case <-w.wake: // a process has changed what is to be done next
			}
		}
	}
}

// turn runs the cluster's tasks that are due, and starts the first queued function, if any. It returns
// the time until the next turn, and whether the case goes on.
func (w *world) turn() (wait time.Duration, more bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.progress.Add(1)
	w.catchUp()
	if w.over {
		return 0, false
	}
	if len(w.launches) > 0 {
		launch := w.launches[0]
		w.launches = w.launches[1:]
		go launch()
		return 0, true
	}
	next, hasTasks := w.cluster.Next()
	if !w.decided {
		w.decided = w.trial.Over(w.id)
	}
	isFinished := w.decided && w.running == 0
	if isFinished || !hasTasks {
		return 0, false
	}
	w.nextTask = next
	return next - w.cluster.Elapsed(), true
}

// catchUp runs the cluster's tasks up to and including the present instant of the bubble's clock.
// If the cluster cannot go on, the case is over.
func (w *world) catchUp() {
	if w.over {
		return
	}
	lag := time.Since(w.cluster.Now())
	err := w.cluster.RunFor(lag)
	switch {
	case sim.IsBound(err) && w.running == 0:
		// The cluster has reached a limit such as MaxTime, which the outcome will say. No process is cut off.
		w.over = true
	case err != nil:
		w.abort(err)
	}
}

// reach reports a moment of a process to the search, which may disrupt the process there. name
// identifies the moment in the name of a case, and text describes it in a report.
func (w *world) reach(p *process, name, text string) {
	moment := explore.Moment{
		Name:      name,
		Text:      text,
		Namespace: p.attempt.Namespace,
		Pod:       p.attempt.Pod,
		Container: p.attempt.Container,
	}
	if err := w.trial.Reach(moment); err != nil {
		w.abort(err)
	}
	w.catchUp() // lets a disruption take effect
}

// unlock releases mu after a process may have run the cluster. If that has left work for the loop in
// drive, unlock wakes it.
func (w *world) unlock() {
	defer w.mu.Unlock()
	if !w.needsTurn() {
		return
	}
	select {
	case w.wake <- struct{}{}:
	default: // a wake-up is already pending
	}
}

// needsTurn reports whether the loop in drive must stop waiting: the case is over, a function is queued,
// or the cluster's next task is no longer at the time for which the loop is waiting.
func (w *world) needsTurn() bool {
	if w.over {
		return true
	}
	next, _ := w.cluster.Next()
	return len(w.launches) > 0 || next != w.nextTask
}

// finish ends the run of the cluster and cancels all processes. If the case has an outcome to check,
// finish stores it in w.outcome and returns true.
func (w *world) finish() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.over = true
	for _, p := range w.processes {
		p.cancel()
	}
	hasBegun := w.main != nil
	wasAborted := w.misuse != nil || w.abandoned
	if !hasBegun || wasAborted {
		return false
	}
	if w.t.Skipped() {
		return false
	}
	outcomes, err := w.trial.Outcomes(w.id)
	if err != nil {
		w.abort(err)
		return false
	}
	w.outcome = outcomes[0]
	return true
}
