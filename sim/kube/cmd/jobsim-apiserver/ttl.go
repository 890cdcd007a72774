package main

import (
	"maps"
	"time"

	"github.com/jobsim/jobsim/sim"
)

// delayTTL makes the TTL-after-finished controller see each change late. The lag is the virtual time that passes in two
// real seconds at the given speed, but at most one hour. A lag that cfg already sets for that controller is kept.
//
// Helm fails if a hook Job is gone before Helm has started to watch it, or before Helm has stopped
// watching it. Without a lag, a Job with ttlSecondsAfterFinished: 0 is deleted at the instant when
// it finishes.
func delayTTL(cfg *sim.Config, speed float64) {
	if speed == 0 {
		return
	}
	lags := map[sim.Component]time.Duration{sim.ComponentTTLAfterFinished: time.Duration(min(2*speed, 3600) * float64(time.Second))}
	maps.Copy(lags, cfg.WatchLag)
	cfg.WatchLag = lags
}
