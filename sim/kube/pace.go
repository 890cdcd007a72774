package kube

import (
	"context"
	"time"

	"github.com/jobsim/jobsim/sim/kube/internal/httpapi"
)

// The documentation of simenv.Attach states the times below.
const (
	// Before it advances virtual time, Run waits until there has been no API traffic for httpapi.QuietPeriod. After Run
	// has waited for a total of waitBudget, it switches to shortQuietPeriod. If the traffic never stops, Run advances
	// virtual time anyway after maxQuietPeriods periods.
	shortQuietPeriod = 2 * time.Millisecond
	waitBudget       = 5 * time.Second
	maxQuietPeriods  = 10
)

// pace is the state that awaitClients keeps between its waits for clients to react to changes.
type pace struct {
	started bool            // whether awaitClients has ever waited
	seen    httpapi.Traffic // the traffic at the end of the latest wait

	waited   time.Duration // the real time for which the current run has waited
	at       time.Duration // the virtual time of the current run's latest wait, or -1 if it has not waited
	deadline time.Time     // the real time at which the run stops waiting at that virtual time
}

// awaitClients waits in real time until clients have stopped reacting to new watch events, and reports whether it
// waited. now is the current virtual time. It never waits in a synctest bubble, or unless simenv.Attach has set the
// server's AwaitClients option.
func (k *Cluster) awaitClients(now time.Duration) bool {
	p := &k.pace
	if k.bubble || !k.server.AwaitClients {
		return false
	}
	// The first call waits even without new watch events, because an operator may be starting.
	if p.started && !k.server.HasNews(p.seen) {
		return false
	}
	began := time.Now()
	period := httpapi.QuietPeriod
	if p.waited >= waitBudget { // the run has waited long enough, so hurry
		period = shortQuietPeriod
	}
	// All waits at one virtual time share a deadline, so that a client that never falls silent cannot stop the clock.
	if p.at != now {
		p.at = now
		p.deadline = began.Add(maxQuietPeriods * period)
	}
	if !began.Before(p.deadline) {
		return false
	}
	ctx, cancel := context.WithDeadline(context.Background(), p.deadline)
	defer cancel()
	p.seen, _ = k.server.AwaitSilence(ctx, p.seen, period)
	p.started = true
	p.waited += time.Since(began)
	return true
}
