package adapter

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"io"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
)

// A counterDriver has one table, of which it keeps only the number of rows. Any statement adds a row if it
// begins with "insert", and returns that number. Like SQLite, it executes a query when the row is read.
type counterDriver struct {
	rows, openHandles atomic.Int64
	direct            bool // its connections execute statements without preparing them
}

type (
	counterConn struct {
		*counterDriver
		inTx        bool
		uncommitted int64
	}
	directConn  struct{ *counterConn }
	counterStmt struct {
		conn  *counterConn
		query string
	}
	counterRows struct {
		stmt counterStmt
		done bool
	}
)

func (d *counterDriver) Open(string) (driver.Conn, error) {
	d.openHandles.Add(1)
	if d.direct {
		return directConn{&counterConn{counterDriver: d}}, nil
	}
	return &counterConn{counterDriver: d}, nil
}

func (c *counterConn) Prepare(query string) (driver.Stmt, error) {
	c.openHandles.Add(1)
	return counterStmt{c, query}, nil
}

func (c *counterConn) Begin() (driver.Tx, error) { c.openHandles.Add(1); c.inTx = true; return c, nil }
func (c *counterConn) Commit() error             { c.rows.Add(c.uncommitted); return c.Rollback() }
func (c *counterConn) Rollback() error           { c.inTx, c.uncommitted = false, 0; return c.Close() }
func (c *counterConn) Close() error              { c.openHandles.Add(-1); return nil }

func (c directConn) ExecContext(_ context.Context, query string, _ []driver.NamedValue) (driver.Result, error) {
	return counterStmt{c.counterConn, query}.Exec(nil)
}

func (c directConn) QueryContext(_ context.Context, query string, _ []driver.NamedValue) (driver.Rows, error) {
	return counterStmt{c.counterConn, query}.Query(nil)
}

func (s counterStmt) NumInput() int                             { return -1 }
func (s counterStmt) Close() error                              { return s.conn.Close() }
func (s counterStmt) Query([]driver.Value) (driver.Rows, error) { return &counterRows{stmt: s}, nil }

func (s counterStmt) Exec([]driver.Value) (driver.Result, error) {
	switch {
	case !strings.HasPrefix(s.query, "insert"):
	case s.conn.inTx:
		s.conn.uncommitted++
	default:
		s.conn.rows.Add(1)
	}
	return driver.RowsAffected(1), nil
}

func (r *counterRows) Columns() []string                     { return []string{"n"} }
func (r *counterRows) ColumnTypeDatabaseTypeName(int) string { return "INT" }
func (r *counterRows) Close() error                          { return nil }

func (r *counterRows) Next(dest []driver.Value) error {
	if r.done {
		return io.EOF
	}
	r.done = true
	_, err := r.stmt.Exec(nil)
	dest[0] = r.stmt.conn.rows.Load()
	return err
}

// seed inserts three rows into an empty table.
func seed(db *sql.DB, inTx, prepared bool) error {
	var n int
	if err := db.QueryRow("select count(*) from t").Scan(&n); err != nil || n > 0 {
		return err
	}
	const insert = "insert into t values (?)"
	exec, prepare, commit := db.Exec, db.Prepare, func() error { return nil }
	if inTx {
		tx, err := db.Begin()
		if err != nil {
			return err
		}
		exec, prepare, commit = tx.Exec, tx.Prepare, tx.Commit
	}
	if prepared {
		stmt, err := prepare(insert)
		if err != nil {
			return err
		}
		exec = func(_ string, args ...any) (sql.Result, error) { return stmt.Exec(args...) }
	}
	for i := range 3 {
		if _, err := exec(insert, i); err != nil {
			return err
		}
	}
	return commit()
}

func TestConnectorFindsPartialSeed(t *testing.T) {
	const partial = `connect, select t, insert t, is killed`
	for _, c := range []struct {
		name                   string
		direct, inTx, prepared bool
		wantFailure            string
	}{
		{"direct", true, false, false, partial},
		{"prepared by database/sql", false, false, false, partial},
		{"prepared", true, false, true, partial},
		{"direct in a transaction", true, true, false, ""},
		{"prepared in a transaction", false, true, true, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			simtest.ExploreProgram(t, search(c.wantFailure, "oom", "error", "lost-reply", "cut-reply", "sql-error"), func(t testing.TB) simtest.Program {
				d := &counterDriver{direct: c.direct}
				main := func(ctx context.Context) error {
					db := sql.OpenDB(Connector(ctx, d, ""))
					defer db.Close()
					return seed(db, c.inTx, c.prepared)
				}
				return simtest.Program{Main: main, Check: func(r sim.Result) {
					assert.Equal(t, job.Complete, r.Status)
					assert.EqualValues(t, 3, d.rows.Load())
					assert.Zero(t, d.openHandles.Load())
				}}
			})
		})
	}
}

func TestFailedCommitEndsTransaction(t *testing.T) {
	for name, want := range map[string]int{"error@step4": 1, "lost-reply@step4": 2} {
		runCase(t, name, func(ctx context.Context, t testing.TB) {
			d := new(counterDriver)
			db := sql.OpenDB(Connector(ctx, d, ""))
			defer db.Close()
			tx, err := db.Begin()
			require.NoError(t, err)
			_, err = tx.Exec("insert into t")
			require.NoError(t, err)
			require.Error(t, tx.Commit())
			_, err = db.Exec("insert into t")
			require.NoError(t, err)
			assert.EqualValues(t, want, d.rows.Load())
		})
	}
}

func TestQueryTakesEffectInItsCall(t *testing.T) {
	runCase(t, "lost-reply@step2", func(ctx context.Context, t testing.TB) {
		db := sql.OpenDB(Connector(ctx, new(counterDriver), ""))
		defer db.Close()
		var n int
		require.Error(t, db.QueryRow("insert into t returning n").Scan(&n))
		rows, err := db.Query("select n from t")
		require.NoError(t, err)
		defer rows.Close()
		types, err := rows.ColumnTypes()
		require.NoError(t, err)
		assert.Equal(t, "INT", types[0].DatabaseTypeName())
		require.True(t, rows.Next())
		require.NoError(t, rows.Scan(&n))
		assert.Equal(t, 1, n)
	})
}

func TestStalledQueryTakesEffectAfterItsTimeout(t *testing.T) {
	runCase(t, "stall@step2", func(ctx context.Context, t testing.TB) {
		d := &counterDriver{direct: true}
		db := sql.OpenDB(Connector(ctx, d, ""))
		defer db.Close()
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		assert.ErrorIs(t, db.QueryRowContext(ctx, "insert into t returning n").Scan(new(int)), context.DeadlineExceeded)
		assert.EqualValues(t, 1, d.rows.Load())
	})
}

// After a reset, the commit fails too. Only a connection that stays open shows the ignored error.
func TestConnectorFindsIgnoredStatementError(t *testing.T) {
	exec := func(tx *sql.Tx, query string) error { _, err := tx.Exec(query); return err }
	query := func(tx *sql.Tx, query string) error { return tx.QueryRow(query).Scan(new(int)) }
	for _, c := range []struct {
		run         func(*sql.Tx, string) error
		statement   string
		checksError bool
		wantFailure string
	}{
		{exec, "insert into t", false, `insert t \(SQL ERROR\), commit`},
		{query, "insert into t", false, `insert t \(SQL ERROR\), commit`},
		{exec, "insert into t", true, ""},
		{exec, "rollback to s", false, ""},
	} {
		simtest.ExploreProgram(t, search(c.wantFailure, "error", "sql-error"), func(t testing.TB) simtest.Program {
			main := func(ctx context.Context) error {
				d := new(counterDriver)
				db := sql.OpenDB(Connector(ctx, d, ""))
				defer db.Close()
				tx, err := db.Begin()
				if err != nil {
					return err
				}
				defer tx.Rollback()
				failure := c.run(tx, c.statement)
				if failure != nil && c.checksError {
					return failure
				}
				if err = tx.Commit(); err == nil && d.rows.Load() == 0 {
					assert.NoError(t, failure)
				}
				return err
			}
			return simtest.Program{Main: main, Check: func(r sim.Result) { assert.Equal(t, job.Complete, r.Status) }}
		})
	}
}
