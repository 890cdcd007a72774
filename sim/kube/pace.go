package kube

import (
	"time"

	"github.com/jobsim/jobsim/sim/kube/internal/apiserver"
)

// Outside a synctest bubble, a run cannot know when an operator has finished reacting to a change.
// It therefore waits until there has been no API traffic for a while. The documentation of
// simenv.Attach states the times below.
const (
	// Before it advances virtual time, Run waits until there has been no API traffic for quietPeriod. After Run has
	// waited for a total of waitBudget, it switches to shortQuietPeriod. If the traffic never stops, Run advances
	// virtual time anyway after maxQuietPeriods periods.
	quietPeriod, shortQuietPeriod = 100 * time.Millisecond, 2 * time.Millisecond
	waitBudget                    = 5 * time.Second
	maxQuietPeriods               = 10
	// syncQuietPeriods multiplies the time without API traffic that Run waits for after a client opens a watch. Run
	// must wait longer then, because a starting controller is silent until it has polled its caches twice, 0.1 s apart.
	syncQuietPeriods = 3
)

// pace is the state that awaitClients keeps between its waits for clients to react to changes.
type pace struct {
	started bool              // whether awaitClients has ever waited
	seen    apiserver.Traffic // the traffic at the end of the latest wait

	waited   time.Duration // the real time for which the current run has waited
	at       time.Duration // the virtual time of the current run's latest wait, or -1 if it has not waited
	deadline time.Time     // the real time at which the run stops waiting at that virtual time
}

// awaitClients waits in real time until clients have stopped reacting to new watch events, and reports whether it
// waited. The argument is the virtual time. The first call waits even if nobody watches, because an operator may be
// starting. It waits only outside a synctest bubble, and only in a cluster that simenv.Attach created.
func (k *Cluster) awaitClients(now time.Duration) bool {
	p, traffic := &k.pace, k.server.Traffic()
	if k.bubble || !k.server.AwaitClients || p.started && traffic.Events == p.seen.Events && traffic.Watches == p.seen.Watches {
		return false
	}
	began, period := time.Now(), quietPeriod
	if p.waited >= waitBudget {
		period = shortQuietPeriod
	}
	if p.at != now {
		p.at, p.deadline = now, began.Add(maxQuietPeriods*period)
	}
	if !began.Before(p.deadline) {
		return false
	}
	// tick is the length of one sleep. The loop counts sleeps instead of measuring time, so that it waits longer on a
	// loaded machine, where clients are slower too.
	const tick = time.Millisecond
	for left := period; left > 0 && time.Now().Before(p.deadline); left -= tick {
		time.Sleep(tick)
		traffic = k.server.Traffic()
		switch {
		case traffic.Watches != p.seen.Watches:
			left = syncQuietPeriods * period
		case traffic != p.seen || traffic.Requests != traffic.Answers:
			left = max(left, period)
		}
		p.seen = traffic
	}
	p.started = true
	p.waited += time.Since(began)
	return true
}
