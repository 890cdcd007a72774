//go:build linux && (amd64 || arm64)

package rent

import (
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/simtest/adapter"
	"github.com/jobsim/jobsim/sim/simtest/simexec"
)

// socket returns the path of the server's Unix socket.
func (db database) socket(t *testing.T) string {
	config, err := pgx.ParseConfig(db.dsn)
	require.NoError(t, err)
	return config.Host + "/.s.PGSQL.5432"
}

// TestBinary tests the unchanged program in cmd/rent, which keeps the address that it has in the cluster.
func TestBinary(t *testing.T) {
	db := startPostgres(t)
	socket := db.socket(t)
	app := simexec.Build(t, "./cmd/rent")
	for flag, wantFailure := range map[string]string{"-lock=false": `stalls before insert payments.*has paid 1800`, "-lock=true": ""} {
		t.Run(flag, func(t *testing.T) {
			scenario := simtest.Scenario{Job: job.New("rent", "rent:1"), WantFailure: wantFailure}
			simtest.ExploreProgram(t, scenario, func(t testing.TB) simtest.Program {
				db.reset(t, Schema)
				w := app.World(t)
				w.Args = []string{flag}
				servePostgres(w, db.DB, socket)
				return simtest.Program{Main: w.Main, Check: func(r sim.Result) {
					if paid := db.number(t, "select coalesce(sum(amount), 0) from payments"); r.Status != job.Complete || paid != 900 {
						t.Errorf("The Job is %s, and has paid %d.", r.Status, paid)
					}
				}}
			})
		})
	}
}

func TestBinaryIsNotAheadOfTheVirtualClock(t *testing.T) {
	db := startPostgres(t)
	app := simexec.Build(t, "./testdata/due")
	scenario := simtest.Scenario{Job: job.New("due", "due:1").WithBackoffLimit(0), Search: explore.Search{Case: "none"}}
	socket := db.socket(t)
	simtest.ExploreProgram(t, scenario, func(t testing.TB) simtest.Program {
		w, server := app.World(t), adapter.PostgresWithClock(t, db.DB)
		server.Address = socket
		w.Servers["db:5432"] = server
		w.Env["DATABASE_URL"] = "postgres://test@db:5432/postgres?sslmode=disable"
		return simtest.Program{Main: w.Main, Check: func(r sim.Result) { require.Equal(t, job.Complete, r.Status) }}
	})
}
