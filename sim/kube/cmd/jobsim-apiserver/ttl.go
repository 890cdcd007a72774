package main

import (
	"maps"
	"time"

	"github.com/jobsim/jobsim/sim"
)

// delayTTL configures the TTL-after-finished controller to see each change two real seconds late, but at most one
// virtual hour late. speed is in virtual seconds per real second. If cfg already sets this lag, it is kept.
//
// Helm needs the lag: it fails if a hook Job is deleted before or while Helm watches the Job. Without a lag, a Job with
// ttlSecondsAfterFinished: 0 is deleted as soon as it finishes.
func delayTTL(cfg *sim.Config, speed float64) {
	if speed == 0 {
		return
	}
	lags := map[sim.Component]time.Duration{sim.ComponentTTLAfterFinished: time.Duration(min(2*speed, 3600) * float64(time.Second))}
	maps.Copy(lags, cfg.WatchLag)
	cfg.WatchLag = lags
}
