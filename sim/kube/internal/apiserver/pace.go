package apiserver

import (
	"context"
	"slices"
	"sync/atomic"
	"time"
)

// Outside a synctest bubble, nobody can know when a client has finished reacting to a change. A run
// therefore waits until there has been no API traffic for a while, before it advances virtual time.
const (
	// QuietPeriod is the usual length of that silence.
	QuietPeriod = 100 * time.Millisecond
	// syncQuietPeriods multiplies the silence that is required after a client opens a watch, because a starting
	// controller is silent until it has polled its caches twice, 0.1 s apart.
	syncQuietPeriods = 3
)

// Traffic counts what clients have done so far.
type Traffic struct {
	// Watches counts the watches that were opened, and Events the events that were queued for them.
	Watches, Events int64
	// Reads counts how often clients have asked a watch for its next event.
	Reads int64
	// Requests counts the requests that have begun, and Answers those that have been answered.
	// Writes counts the requests with a method other than GET.
	Requests, Answers, Writes int64
}

type traffic struct{ watches, events, reads, requests, answers, writes atomic.Int64 }

// Traffic returns the current counts.
func (s *Server) Traffic() Traffic {
	t := &s.traffic
	return Traffic{
		Watches:  t.watches.Load(),
		Events:   t.events.Load(),
		Reads:    t.reads.Load(),
		Requests: t.requests.Load(),
		Answers:  t.answers.Load(),
		Writes:   t.writes.Load(),
	}
}

// IsWatched reports whether a watch is open. The caller must have exclusive access to the cluster.
func (s *Server) IsWatched() bool {
	return slices.ContainsFunc(s.watches, func(w *watchQueue) bool { return !w.Stopped() })
}

// HasNews reports whether a client may have something to react to: since the traffic was as seen, a watch has been
// opened or has got an event.
func (s *Server) HasNews(seen Traffic) bool {
	return s.traffic.events.Load() != seen.Events || s.traffic.watches.Load() != seen.Watches
}

// AwaitSilence waits in real time until there has been no traffic for a period, or until ctx is done. seen is the
// result of the previous call. AwaitSilence returns the latest traffic, and whether the clients fell silent. The
// cluster must not be locked.
func (s *Server) AwaitSilence(ctx context.Context, seen Traffic, period time.Duration) (latest Traffic, silent bool) {
	// tick is the length of one sleep. The loop counts sleeps instead of measuring time, so that it waits longer on a
	// loaded machine, where clients are slower too.
	const tick = time.Millisecond
	lastTraffic := time.Now()
	for left := period; left > 0; left -= tick {
		if ctx.Err() != nil {
			return seen, time.Since(lastTraffic) >= period
		}
		time.Sleep(tick)
		traffic := s.Traffic()
		switch {
		case traffic.Watches != seen.Watches:
			left = syncQuietPeriods * period
			lastTraffic = time.Now()
		case traffic != seen || traffic.Requests != traffic.Answers:
			left = max(left, period)
			lastTraffic = time.Now()
		}
		seen = traffic
	}
	return seen, true
}
