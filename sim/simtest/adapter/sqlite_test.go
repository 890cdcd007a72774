package adapter

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A lockedSQLite is a driver and its only connection. Until the time unlocked, another client reads the
// database, so that nothing can be committed. Statements run when their rows are read.
type lockedSQLite struct {
	fullDriver
	unlocked             time.Time
	blocksWrites         bool // the other client writes instead
	busyTimeout          int64
	inTransaction        bool
	pending, rowsWritten int
}

type lockedStmt struct {
	fullStmt
	db     *lockedSQLite
	hasRun bool
}

func (d *lockedSQLite) Open(string) (driver.Conn, error) { return d, nil }
func (d *lockedSQLite) Rollback() error                  { return d.run("rollback") }

// Commit rolls back if it fails, as real drivers do.
func (d *lockedSQLite) Commit() error { defer d.Rollback(); return d.run("commit") }

func (d *lockedSQLite) BeginTx(context.Context, driver.TxOptions) (driver.Tx, error) {
	return d, d.run("begin")
}

func (d *lockedSQLite) PrepareContext(_ context.Context, query string) (driver.Stmt, error) {
	return &lockedStmt{fullStmt: fullStmt{query: query}, db: d}, nil
}

func (d *lockedSQLite) run(script string) error {
	for statement := range strings.SplitSeq(script, "; ") {
		_, _ = fmt.Sscanf(statement, "pragma busy_timeout = %d", &d.busyTimeout)
		needsLock := statement == "insert" && (!d.inTransaction || d.blocksWrites) || statement == "commit" && d.pending > 0
		switch {
		case needsLock && time.Now().Before(d.unlocked) && d.busyTimeout > 0:
			return errors.New("SQLite has waited in real time")
		case needsLock && time.Now().Before(d.unlocked):
			return errLocked
		case statement == "begin" && d.inTransaction:
			return errors.New("cannot start a transaction within a transaction")
		case statement == "begin":
			d.inTransaction = true
		case statement == "insert":
			d.pending++
		case statement == "rollback":
			d.inTransaction, d.pending = false, 0
		}
		if statement == "commit" || !d.inTransaction {
			d.inTransaction, d.pending, d.rowsWritten = false, 0, d.rowsWritten+d.pending
		}
	}
	return nil
}

func (s *lockedStmt) ExecContext(context.Context, []driver.NamedValue) (driver.Result, error) {
	return driver.ResultNoRows, s.db.run(s.query)
}

func (s *lockedStmt) QueryContext(context.Context, []driver.NamedValue) (driver.Rows, error) {
	return s, nil
}

func (s *lockedStmt) Columns() []string { return []string{"n"} }

func (s *lockedStmt) Next(dest []driver.Value) error {
	if s.hasRun {
		return io.EOF
	}
	err := s.db.run(s.query)
	s.hasRun, dest[0] = err == nil, s.db.busyTimeout
	return err
}

func TestBusyTimeoutCountsInVirtualTime(t *testing.T) {
	const lockTime = time.Minute
	exec := func(statements ...string) func(*sql.DB) error {
		return func(db *sql.DB) (err error) {
			for _, statement := range statements {
				_, err = db.Exec(statement)
			}
			return err
		}
	}
	inTransaction := func(statements ...string) func(*sql.DB) error {
		return func(db *sql.DB) error {
			tx, _ := db.Begin()
			defer tx.Rollback()
			for _, statement := range statements {
				if _, err := tx.Exec(statement); err != nil {
					return err
				}
			}
			return tx.Commit()
		}
	}
	for _, c := range []struct {
		name         string
		run          func(*sql.DB) error
		blocksWrites bool
		takes        time.Duration
		want         error
	}{
		{"a writer waits for a reader", exec("insert"), false, lockTime, nil},
		{"a query that writes", func(db *sql.DB) error { return db.QueryRow("insert").Scan(new(int)) }, false, lockTime, nil},
		{"a commit", inTransaction("select n from t", "insert"), false, lockTime, nil},
		{"a commit as a statement", exec("begin", "select n from t", "insert", "commit"), false, lockTime, nil},
		{"a script starts again", exec("begin; insert; commit"), false, lockTime, nil},
		{"the rest of a transaction is not repeated", exec("begin", "insert; commit"), false, 0, errLocked},
		{"the first write of a transaction", inTransaction("insert"), true, lockTime, nil},
		{"a write after a read", inTransaction("select n from t", "insert"), true, 0, errLocked},
		{"a write after a transaction", exec("begin", "select n from t", "commit", "insert"), true, lockTime, nil},
		{"a shorter timeout", exec("select 1", "pragma busy_timeout = 5000", "insert"), false, 5 * time.Second, errLocked},
		{"no timeout", exec("select 1", "pragma busy_timeout = 0", "insert"), false, 0, errLocked},
		{"a script sets the timeout", exec("pragma busy_timeout = 0", "pragma busy_timeout = 70000; insert"), false, lockTime, nil},
		{"a script sets a shorter timeout", exec("pragma busy_timeout = 5000; insert"), false, 5 * time.Second, errLocked},
		{"a script's timeout stays", exec("pragma busy_timeout = 5000; select 1", "insert"), false, 5 * time.Second, errLocked},
		{"a script without a timeout", exec("select 1; insert"), false, lockTime, nil},
		{"a context", func(db *sql.DB) error {
			ctx, cancel := context.WithTimeout(context.Background(), time.Second)
			defer cancel()
			_, err := db.ExecContext(ctx, "insert")
			return err
		}, false, time.Second, context.DeadlineExceeded},
	} {
		t.Run(c.name, func(t *testing.T) {
			runCase(t, "none", func(ctx context.Context, t testing.TB) {
				began := time.Now()
				d := &lockedSQLite{unlocked: began.Add(lockTime), blocksWrites: c.blocksWrites, busyTimeout: 90_000}
				db := sql.OpenDB(Connector(ctx, d, ""))
				defer db.Close()
				assert.Equal(t, c.want, c.run(db))
				assert.WithinDuration(t, began.Add(c.takes), time.Now(), 100*time.Millisecond)
				assert.Equal(t, map[bool]int{true: 1}[c.want == nil], d.rowsWritten)
			})
		})
	}
}

func TestDriverGetsScriptWithoutTimeout(t *testing.T) {
	w := new(busyWaiter)
	for sql, want := range map[string]string{
		"PRAGMA busy_timeout=3000; insert":                 "PRAGMA busy_timeout=0; insert",
		"-- setup\npragma main.busy_timeout('30'); insert": "-- setup\npragma main.busy_timeout('0'); insert",
	} {
		assert.Equal(t, want, w.forDriver(sql))
	}
	for _, sql := range []string{"pragma busy_timeout = 30;", "select 1; insert into t values ('; pragma busy_timeout = 30')"} {
		assert.Equal(t, sql, w.forDriver(sql))
	}
	const script = "pragma busy_timeout = 30; insert"
	assert.Equal(t, script, (*busyWaiter)(nil).forDriver(script), "another database")
}

func TestKillEndsBusyWait(t *testing.T) {
	d := &lockedSQLite{busyTimeout: 90_000}
	runCase(t, "oom@10s", func(ctx context.Context, t testing.TB) {
		d.unlocked = time.Now().Add(time.Minute)
		db := sql.OpenDB(Connector(ctx, d, ""))
		defer db.Close()
		_, _ = db.Exec("select 1")
		var timeout int
		require.NoError(t, db.QueryRow("pragma busy_timeout").Scan(&timeout))
		assert.Equal(t, 90_000, timeout, "the program sees its own setting")
		_, _ = db.Exec("insert")
	})
	assert.Zero(t, d.rowsWritten)
}
