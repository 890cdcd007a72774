//go:build linux && (amd64 || arm64)

package servers

import (
	"net/http"
	"sync"
	"testing"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/simtest/simexec"
)

func TestWorker(t *testing.T) {
	app := simexec.Build(t, "./cmd/redis")
	simtest.ExploreProgram(t, simtest.Scenario{Job: job.New("ship", "ship:1")}, func(t testing.TB) simtest.Program {
		w := app.World(t)
		serveRedis(t, w, "book") // or another recipe
		var shipped sync.Map
		w.HTTP = http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { shipped.Store(r.URL.Path, true) })
		return simtest.Program{Main: w.Main, Check: func(r sim.Result) {
			if _, ok := shipped.Load("/book"); !ok || r.Status != job.Complete {
				t.Errorf("The Job is %s. The book was shipped: %v.", r.Status, ok)
			}
		}}
	})
}
