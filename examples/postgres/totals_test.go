//go:build linux && (amd64 || arm64)

package rent

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/simtest/simexec"
)

// TestCheckAtEachExit follows the section "CronJobs" of docs/programs.md. If a copy of the program stalls, a second
// copy waits for its lock, or exits with 0.
func TestCheckAtEachExit(t *testing.T) {
	db := startPostgres(t)
	db.reset(t, `create table sales (shop int, amount int);
		insert into sales values (1, 5), (2, 7);
		create table totals (shop int, amount int)`)
	socket := db.socket(t)
	app := simexec.Build(t, "./testdata/totals")
	for flag, wantFailure := range map[string]string{
		"-skip-if-busy=false":  "",
		"-skip-if-busy=true":   "",
		"-ignore-commit-error": "totals are missing",
	} {
		t.Run(flag, func(t *testing.T) {
			scenario := simtest.Scenario{
				Manifest: "testdata/totals/totals.yaml",
				Outage:   time.Hour, Thorough: true, LaterRuns: 1, WantFailure: wantFailure,
			}
			scenario.Search.Disruptions = explore.Named("stall", "oom", "error")
			simtest.ExploreProgram(t, scenario, func(t testing.TB) simtest.Program {
				_, err := db.Exec("delete from totals")
				require.NoError(t, err)
				w := app.World(t)
				w.Args = []string{flag}
				servePostgres(w, db.DB, socket)
				checkData := func() {
					assert.Equal(t, 2, db.number(t, "select count(*) from totals"), "The totals are missing.")
				}
				var running atomic.Int32
				return simtest.Program{
					Main: func(ctx context.Context) error {
						running.Add(1)
						defer running.Add(-1)
						err := w.Main(ctx)
						if err == nil && running.Load() == 1 {
							checkData()
						}
						return err
					},
					Check: func(sim.Result) { checkData() },
				}
			})
		})
	}
}
