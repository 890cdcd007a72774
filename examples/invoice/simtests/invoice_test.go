//go:build linux && (amd64 || arm64)

package simtests

import (
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/simtest/simexec"
)

func TestInvoice(t *testing.T) {
	app := simexec.Build(t, "..")
	scenario := simtest.Scenario{Manifest: "../job.yaml", Outage: 5 * time.Minute, Thorough: true}
	scenario.WantFailure = "charged 2 times" // leave this out to test a program that should pass
	simtest.ExploreProgram(t, scenario, func(t testing.TB) simtest.Program {
		var mu sync.Mutex
		charges := map[string]bool{}
		w := app.World(t)
		w.HTTP = http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			mu.Lock()
			defer mu.Unlock()
			charges[r.Header.Get("Idempotency-Key")] = true
		})
		return simtest.Program{Main: w.Main, Check: func(r sim.Result) {
			if r.Status != job.Complete || len(charges) != 1 {
				t.Errorf("The Job is %s, and has charged %d times.", r.Status, len(charges))
			}
		}}
	})
}
