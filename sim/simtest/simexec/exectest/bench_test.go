//go:build linux && (amd64 || arm64)

package exectest

import (
	"fmt"
	"net/http/httptest"
	"os/exec"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/simtest/simexec"
	"github.com/jobsim/jobsim/sim/simtest/simexec/exectest/bench"
)

// BenchmarkCase reports how many times as much processor time a case takes as a plain run of the program against
// a local server, and the processor time of the case for each call.
func BenchmarkCase(b *testing.B) {
	app, program := simexec.Build(b, "./cmd/probe"), buildPlain(b)
	loopback := httptest.NewServer(&server{stored: "a short reply"})
	defer loopback.Close()
	scenario := simtest.Scenario{Job: job.New("app", "app:1"), Search: explore.Search{Case: "none"}}
	for _, calls := range []int{10, 1000, 10_000} {
		b.Run(fmt.Sprint("calls=", calls), func(b *testing.B) {
			runPlain := func() {
				cmd := exec.Command(program, "calls", fmt.Sprint(calls))
				cmd.Env = []string{"SERVER=" + loopback.URL}
				require.NoError(b, cmd.Run())
			}
			setup := func(t testing.TB) simtest.Program {
				w := probe{args: fmt.Sprint("calls ", calls)}.world(t, app, &server{stored: "a short reply"})
				return simtest.Program{Main: w.Main, Check: func(r sim.Result) { require.Equal(t, job.Complete, r.Status) }}
			}
			var plain, simulated time.Duration
			for b.Loop() {
				plain += bench.ProcessorTime(runPlain)
				bench.WithTest(b, func(t *testing.T) {
					simulated += bench.ProcessorTime(func() { simtest.ExploreProgram(t, scenario, setup) })
				})
			}
			b.ReportMetric(float64(simulated)/float64(plain), "times")
			b.ReportMetric(float64(simulated.Microseconds())/float64(b.N*calls), "µs/call")
		})
	}
}
