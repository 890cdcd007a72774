package httpapi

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

// Traffic returns the numbers of watches, events and requests that the server has handled so far.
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

// HasNews reports whether a client may have something to react to, because a watch has been opened or has got an event.
// It compares the current counts with seen, an earlier result of [Server.Traffic].
func (s *Server) HasNews(seen Traffic) bool {
	return s.traffic.events.Load() != seen.Events || s.traffic.watches.Load() != seen.Watches
}

// AwaitSilence waits until clients have caused no API traffic for the given period of real time, or until ctx is done.
// seen holds the traffic counts that the previous call returned. AwaitSilence returns the latest counts, and whether the
// clients fell silent. The cluster must not be locked.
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
		case traffic.Watches != seen.Watches: // a controller is starting, and is silent for longer while its caches sync
			left = syncQuietPeriods * period
			lastTraffic = time.Now()
		case traffic != seen || traffic.Requests != traffic.Answers: // new traffic, or a request in flight
			left = max(left, period)
			lastTraffic = time.Now()
		}
		seen = traffic
	}
	return seen, true
}
