package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube/internal/apiserver"
)

// These constants bound the real time for which advance waits for watching clients. docs/clients.md states them.
const (
	// watcherBudget is how long an advance waits in total without seeing a write. Once a client has written during a
	// wait, it is known to be a controller, and controllerBudget applies instead. The budget also limits a single wait,
	// in case the clients never fall silent.
	watcherBudget, controllerBudget = time.Second, 10 * time.Second
	// In an idle cluster, the rest of the advance passes at once, so a missed reaction does the most harm. The advance
	// then waits for a late write for idleTime, or for resumeTime if a Job waits for a client to resume it.
	idleTime, resumeTime = 200 * time.Millisecond, 3 * time.Second
	// maxQuiet is the largest value of the parameter "wait".
	maxQuiet = time.Minute
)

// clientHistory is what one advance tells the next about the clients.
type clientHistory struct {
	seen       apiserver.Traffic // the traffic at the end of the latest wait
	reacted    bool              // a client has written during a wait
	idleEvents int64             // the number of watch events when an advance last found the cluster idle
}

// A clientWait holds virtual time during one advance, so that watching clients can react to each change.
type clientWait struct {
	clientHistory
	server *apiserver.Server
	// fixed is the silence that the request asks for, or nil. If it is set, no budget applies.
	fixed *time.Duration

	at         time.Duration // the virtual time of the latest pause, or -1
	quiet      time.Duration // the silence that ends the next wait
	extra      time.Duration // how much longer the next wait lasts if no client writes
	unanswered time.Duration // how long the advance has waited since the latest write
	restless   bool          // a wait has timed out, so the advance no longer waits
	warning    string        // says when the advance first passed a change without waiting, or is empty
}

// budget returns how much real time the clients may take without writing. A client that has reacted
// before is a controller, and gets more.
func (w *clientWait) budget() time.Duration {
	if w.reacted {
		return controllerBudget
	}
	return watcherBudget
}

// pauses reports whether the advance must unlock the cluster and call await before virtual time moves on.
func (w *clientWait) pauses(c *sim.Cluster) bool {
	waitIsOff := w.fixed != nil && *w.fixed == 0
	if w.restless || waitIsOff || !w.server.IsWatched() {
		return false
	}
	if w.server.Traffic().Writes != w.seen.Writes {
		w.unanswered = 0
	}
	_, hasTask := c.Next()
	budgetIsSpent := w.fixed == nil && w.unanswered >= w.budget()
	if hasTask && budgetIsSpent {
		if w.warning == "" && w.server.HasNews(w.seen) {
			w.warning = fmt.Sprintf("at %s, advance stopped waiting for the watching clients, because none had written for %s of real time; "+
				"if a client must react to later changes, add the parameter wait=%s to wait after every change", c.Elapsed(), w.budget(), apiserver.QuietPeriod)
		}
		return false
	}
	w.quiet = apiserver.QuietPeriod
	if w.fixed != nil {
		w.quiet = *w.fixed
	}
	w.setExtra(c)
	// Watches get the changes of nodes only when the cluster is unlocked, so each new time needs a pause.
	isNewTime := c.Elapsed() != w.at
	w.at = c.Elapsed()
	return isNewTime || w.isDue()
}

// setExtra sets how much longer to wait for a write because the cluster is idle. That wait happens
// only once after each watch event.
func (w *clientWait) setExtra(c *sim.Cluster) {
	w.extra = 0
	events := w.server.Traffic().Events
	if events == w.idleEvents || !isIdle(c) {
		return
	}
	w.idleEvents = events
	w.extra = idleTime
	if slices.ContainsFunc(c.Jobs(""), isSuspended) {
		w.extra = resumeTime
	}
}

// isDue reports whether there is something to wait for.
func (w *clientWait) isDue() bool { return w.extra > 0 || w.server.HasNews(w.seen) }

// isIdle reports whether virtual time would leap ahead if no client acted, or every Job has finished.
func isIdle(c *sim.Cluster) bool {
	if c.Settled() {
		return true
	}
	untilNextTask := nextTask(c) - c.Elapsed()
	return untilNextTask > time.Minute && !c.ChangeDue(never)
}

func isSuspended(j *job.Job) bool {
	return j.Spec.Suspend != nil && *j.Spec.Suspend && !j.Status.Finished()
}

// await waits until the clients are silent. The cluster must not be locked.
func (w *clientWait) await(ctx context.Context) {
	if !w.isDue() {
		return
	}
	began := time.Now()
	writes := w.server.Traffic().Writes
	hasWritten := func() bool { return w.server.Traffic().Writes != writes }
	silent := w.awaitSilence(ctx)
	if silent { // give the clients the extra time for a write
		end := time.Now().Add(w.extra)
		for !hasWritten() && time.Now().Before(end) && ctx.Err() == nil {
			time.Sleep(pollTime)
		}
	}
	w.unanswered += w.quiet + w.extra // not the measured time, so that a loaded machine does not use up the budget sooner
	if hasWritten() {
		w.reacted = true
		w.unanswered = 0
		if !silent || w.server.Traffic() != w.seen { // a controller gets the larger budget to finish its work
			silent = w.awaitSilence(ctx)
		}
	}
	if !silent {
		w.restless = true
		w.warning = fmt.Sprintf("at %s, advance stopped waiting for the watching clients, because their requests did not pause for %s within %s of real time; "+
			"the clients may have reacted late to the changes after that", w.at, w.quiet, time.Since(began).Round(time.Second))
	}
}

// awaitSilence reports whether the clients fall silent within the budget.
func (w *clientWait) awaitSilence(ctx context.Context) (silent bool) {
	ctx, cancel := context.WithTimeout(ctx, w.budget()+10*w.quiet)
	defer cancel()
	w.seen, silent = w.server.AwaitSilence(ctx, w.seen, w.quiet)
	return silent
}
