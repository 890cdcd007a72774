//go:build unix

package rent

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/simtest/adapter"
)

// A session is a connection with the context for its requests.
type session struct {
	*pgx.Conn
	ctx context.Context
}

func (s session) exec(sql string) error {
	_, err := s.Exec(s.ctx, sql)
	return err
}

// TestDialer tests jobsim's dialer with the behavior of a real server. It is no example.
func TestDialer(t *testing.T) {
	db := startPostgres(t)
	server := adapter.Postgres(db.DB)
	for _, c := range []struct {
		name, caseName string
		// run gets two sessions, of which the first has taken a lock on the table.
		run   func(t testing.TB, holder, other session)
		takes time.Duration
		rows  int
	}{
		{"a slow query takes no time", "none", func(t testing.TB, _, other session) {
			assert.NoError(t, other.exec("select pg_sleep(0.2)"))
		}, 0, 0},
		{"a wait ends with the lock", "none", func(t testing.TB, holder, other session) {
			time.AfterFunc(100*time.Second, func() { assert.NoError(t, holder.exec("commit")) })
			assert.NoError(t, other.exec("insert into t values ('')"))
		}, 100 * time.Second, 1},
		{"a wait ends with the client's timeout", "none", func(t testing.TB, _, other session) {
			ctx, cancel := context.WithTimeout(other.ctx, 45*time.Second)
			defer cancel()
			_, err := other.Exec(ctx, "select from t")
			assert.ErrorIs(t, err, context.DeadlineExceeded)
		}, 45 * time.Second, 0},
		{"a request outlives its client", "oom@10s", func(t testing.TB, _, other session) {
			assert.Error(t, other.exec("insert into t values ('')"))
		}, 10 * time.Second, 1},
		{"the server ends a deadlock", "none", func(t testing.TB, holder, other session) {
			require.NoError(t, other.exec("begin; select pg_advisory_xact_lock(1)"))
			var errs [2]error
			var both sync.WaitGroup
			both.Go(func() { errs[0] = holder.exec("select pg_advisory_xact_lock(1)") })
			both.Go(func() { errs[1] = other.exec("select from t") })
			both.Wait()
			assert.ErrorContains(t, errors.Join(errs[:]...), "deadlock detected")
		}, 0, 0},
		{"a large copy waits for the lock", "none", func(t testing.TB, holder, other session) {
			rows := pgx.CopyFromSlice(1000, func(int) ([]any, error) { return []any{strings.Repeat("x", 1000)}, nil })
			time.AfterFunc(time.Minute, func() { assert.NoError(t, holder.exec("commit")) })
			_, err := other.CopyFrom(other.ctx, pgx.Identifier{"t"}, []string{"x"}, rows)
			assert.NoError(t, err)
		}, time.Minute, 1000},
		{"a copy's source takes time", "none", func(t testing.TB, holder, other session) {
			require.NoError(t, holder.exec("commit"))
			rows := pgx.CopyFromSlice(3, func(int) ([]any, error) { time.Sleep(time.Minute); return []any{""}, nil })
			_, err := other.CopyFrom(other.ctx, pgx.Identifier{"t"}, []string{"x"}, rows)
			assert.NoError(t, err)
		}, 3 * time.Minute, 3},
		{"a batch fills the buffers in both directions", "none", func(t testing.TB, _, other session) {
			var batch pgx.Batch
			for range 200 {
				batch.Queue("select $1::text", strings.Repeat("x", 10_000))
			}
			assert.NoError(t, other.SendBatch(other.ctx, &batch).Close())
		}, 0, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			scenario := simtest.Scenario{Job: job.New("dial", "dial:1").WithBackoffLimit(0), Search: explore.Search{Case: c.caseName}}
			simtest.ExploreProgram(t, scenario, func(t testing.TB) simtest.Program {
				db.reset(t, "create table t (x text)")
				main := func(ctx context.Context) error {
					config, err := pgx.ParseConfig(db.dsn + " application_name=program")
					require.NoError(t, err)
					config.DialFunc = server.Dialer(ctx)
					connect := func() session {
						conn, err := pgx.ConnectConfig(ctx, config)
						require.NoError(t, err)
						return session{conn, context.WithoutCancel(ctx)}
					}
					holder, other := connect(), connect()
					require.NoError(t, holder.exec("begin; lock table t"))
					began := time.Now()
					c.run(t, holder, other)
					assert.Equal(t, c.takes, time.Since(began))
					return nil
				}
				return simtest.Program{Main: main, Check: func(sim.Result) {
					assert.Zero(t, db.number(t, "select count(*) from pg_stat_activity where application_name = 'program'"), "connections are left")
					assert.Equal(t, c.rows, db.number(t, "select count(*) from t"))
				}}
			})
		})
	}
}
