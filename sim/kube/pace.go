package kube

import (
	"time"

	"github.com/jobsim/jobsim/sim/kube/internal/apiserver"
)

// Outside a synctest bubble, a run cannot know when an operator has finished reacting to a change.
// It therefore waits until there has been no API traffic for a while. The documentation of
// simenv.Attach states the times below.
const (
	// A run waits until there has been no traffic for the period silence, or for shortSilence once it has
	// waited for waitBudget in total. At one virtual time, it waits for at most maxSilences periods.
	silence, shortSilence = 100 * time.Millisecond, 2 * time.Millisecond
	waitBudget            = 5 * time.Second
	maxSilences           = 10
	// syncSilences is the number of periods to wait after a new watch. A controller polls twice, every
	// 0.1 s, for its caches to sync before it reacts to anything.
	syncSilences = 3
)

// pace records how runs have waited for clients.
type pace struct {
	started bool              // whether any run has waited
	seen    apiserver.Traffic // the traffic at the end of the latest wait

	waited   time.Duration // the real time for which the current run has waited
	at       time.Duration // the virtual time of the current run's latest wait, or -1 if it has not waited
	deadline time.Time     // the real time at which the run stops waiting at that virtual time
}

// awaitClients lets clients react to the watch events since the previous call, and reports whether it
// has waited. The first call waits even if nobody watches, because an operator may be starting.
func (k *Cluster) awaitClients(now time.Duration) bool {
	p, traffic := &k.pace, k.server.Traffic()
	if k.bubble || !k.server.AwaitClients || p.started && traffic.Events == p.seen.Events && traffic.Watches == p.seen.Watches {
		return false
	}
	began, period := time.Now(), silence
	if p.waited >= waitBudget {
		period = shortSilence
	}
	if p.at != now {
		p.at, p.deadline = now, began.Add(maxSilences*period)
	}
	if !began.Before(p.deadline) {
		return false
	}
	// Counting ticks makes the silence longer on a loaded machine, where clients are slower too.
	const tick = time.Millisecond
	for left := period; left > 0 && time.Now().Before(p.deadline); left -= tick {
		time.Sleep(tick)
		traffic = k.server.Traffic()
		switch {
		case traffic.Watches != p.seen.Watches:
			left = syncSilences * period
		case traffic != p.seen || traffic.Requests != traffic.Answers:
			left = max(left, period)
		}
		p.seen = traffic
	}
	p.started = true
	p.waited += time.Since(began)
	return true
}
