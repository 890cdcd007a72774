//go:build linux && (amd64 || arm64)

package exectest

import (
	"net"
	"net/http"
	"testing"
	"time"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/simtest/adapter"
	"github.com/jobsim/jobsim/sim/simtest/simexec"
)

func TestQueueWorker(t *testing.T) {
	t.Parallel()
	app := simexec.Build(t, "./cmd/worker")
	for name, test := range map[string]struct {
		search           explore.Search
		delay            time.Duration
		bug, wantFailure string
	}{
		"correct": {search: explore.Search{Budget: 20}},
		"late":    {search: explore.Search{Budget: 2, Disruptions: explore.Named("fail")}, delay: 300 * time.Millisecond},
		"stalled": {search: explore.Search{Case: "stall@step10"}},
		"broken":  {search: explore.Search{Case: "fail@1s"}, bug: "ack-early", wantFailure: `consumer_timeout.*basic\.ack.*Complete, and has shipped 1 `},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := &broker{delay: test.delay}
			address := listen(t, b.serve)
			scenario := simtest.Scenario{Job: job.New("ship", "ship:1"), Search: test.search, WantFailure: test.wantFailure}
			simtest.ExploreProgram(t, scenario, func(t testing.TB) simtest.Program {
				b.locked(func() { b.holders = map[byte]net.Conn{'a': nil, 'b': nil} })
				shipped := map[string]bool{}
				w := app.World(t)
				w.Args = []string{test.bug}
				w.Servers["rabbit:5672"] = adapter.Server{Address: address}
				w.HTTP = http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { b.locked(func() { shipped[r.URL.Path] = true }) })
				return simtest.Program{Main: w.Main, Check: func(r sim.Result) {
					if r.Status != job.Complete || len(shipped) != 2 {
						t.Errorf("The Job is %s, and has shipped %d orders.", r.Status, len(shipped))
					}
				}}
			})
		})
	}
}
