//go:build unix

package rent

import (
	"context"
	"database/sql"
	"testing"
	"time"

	"github.com/lib/pq"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/simtest/adapter"
)

// withPool returns a Main that calls run with a pool of lib/pq's connections.
func withPool(server adapter.Server, dsn string, run func(*sql.DB) error) func(context.Context) error {
	return func(ctx context.Context) error {
		connector, err := pq.NewConnector(dsn)
		if err != nil {
			return err
		}
		connector.Dialer(adapter.DialFunc(server.Dialer(ctx)))
		pool := sql.OpenDB(connector)
		defer pool.Close()
		return run(pool)
	}
}

// TestAdapter tests the parts of jobsim's adapter that need a real server. It is no example.
func TestAdapter(t *testing.T) {
	db := startPostgres(t)
	t.Run("rows break off", db.testCutRows)
	t.Run("slow replies", db.testSlowReplies)
	t.Run("real clock", db.testRealClock)
	t.Run("virtual clock", db.testVirtualClock)
}

var undisturbed = simtest.Scenario{Job: job.New("a", "a:1"), Search: explore.Search{Case: "none"}}

func (db database) testCutRows(t *testing.T) {
	for checksErr, wantFailure := range map[bool]string{false: `REPLY CUT.*read 5000 rows`, true: ""} {
		scenario := simtest.Scenario{Job: undisturbed.Job, WantFailure: wantFailure, Search: explore.Search{Disruptions: explore.Named("cut-reply")}}
		simtest.ExploreProgram(t, scenario, func(t testing.TB) simtest.Program {
			var n int
			main := withPool(adapter.Postgres(db.DB), db.dsn, func(pool *sql.DB) error {
				rows, err := pool.Query("select generate_series(1, $1::int)", 10_000)
				require.NoError(t, err)
				for n = 0; rows.Next(); {
					n++
				}
				if checksErr {
					return rows.Err()
				}
				return nil
			})
			return simtest.Program{Main: main, Check: func(sim.Result) { assert.True(t, n == 10_000, "read %d rows", n) }}
		})
	}
}

func (db database) testSlowReplies(t *testing.T) {
	for _, maxConnections := range []int{1, 0} {
		db.SetMaxOpenConns(maxConnections)
		simtest.ExploreProgram(t, undisturbed, func(t testing.TB) simtest.Program {
			main := withPool(adapter.Postgres(db.DB), db.dsn, func(pool *sql.DB) error {
				closed := db.Stats().MaxIdleClosed
				for range 5 {
					_, err := pool.Exec("select pg_sleep(0.02)")
					require.NoError(t, err)
				}
				if maxConnections == 1 {
					assert.Zero(t, db.Stats().InUse, "the test's only connection is taken")
				} else {
					assert.Equal(t, closed, db.Stats().MaxIdleClosed, "the dialer does not keep its connection")
				}
				return nil
			})
			return simtest.Program{Main: main, Check: func(sim.Result) { assert.Zero(t, db.Stats().OpenConnections) }}
		})
	}
}

func (db database) testRealClock(t *testing.T) {
	scenario := undisturbed
	scenario.WantFailure = "may read the server's real clock"
	db.reset(t, "create table t (at timestamptz default pg_catalog.now())")
	simtest.ExploreProgram(t, scenario, func(t testing.TB) simtest.Program {
		main := withPool(adapter.PostgresWithClock(t, db.DB), db.dsn, (*sql.DB).Ping)
		return simtest.Program{Main: main, Check: func(sim.Result) { t.Error("Show the report.") }}
	})
}

func (db database) testVirtualClock(t *testing.T) {
	shows := func(t testing.TB, want time.Time, row *sql.Row) {
		var got time.Time
		require.NoError(t, row.Scan(&got))
		assert.WithinDuration(t, want, got, 0)
	}
	_, err := db.Exec("create user app")
	require.NoError(t, err)
	simtest.ExploreProgram(t, undisturbed, func(t testing.TB) simtest.Program {
		server := adapter.PostgresWithClock(t, db.DB)
		db.reset(t, "create table t (at timestamptz default now())")
		shows(t, time.Now(), db.QueryRow("insert into t default values returning at"))
		var ended time.Time
		main := withPool(server, db.dsn+" user=app", func(pool *sql.DB) error {
			for _, level := range []sql.IsolationLevel{sql.LevelReadCommitted, sql.LevelSerializable} {
				began := time.Now()
				tx, err := pool.BeginTx(context.Background(), &sql.TxOptions{Isolation: level, ReadOnly: true})
				require.NoError(t, err)
				for range 2 {
					shows(t, began, tx.QueryRow("select now()"))
					shows(t, began, tx.QueryRow("select transaction_timestamp()"))
					shows(t, time.Now(), tx.QueryRow("select clock_timestamp()"))
					time.Sleep(time.Hour + time.Microsecond)
				}
				require.NoError(t, tx.Commit())
			}
			time.Sleep(time.Minute)
			ended = time.Now()
			return nil
		})
		return simtest.Program{Main: main, Check: func(sim.Result) { shows(t, ended, db.QueryRow("select now()")) }}
	})
	assert.Equal(t, 1, db.number(t, "select (now() = current_timestamp and clock_timestamp() >= now())::int"), "the clock is real again")
}
