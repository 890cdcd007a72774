package adapter

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"reflect"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
)

// A fullDriver is a driver and its connection, with the optional methods that a counterDriver lacks. Each query
// has two result sets of four rows. Open rows block writes, as in SQLite.
type fullDriver struct {
	openRows  atomic.Int32
	isInvalid bool
	log       []string
}

type (
	fullStmt struct {
		conn  *fullDriver
		query string
	}
	checkingStmt struct{ fullStmt }
	fullRows     struct {
		fullStmt
		set int
		row [1]byte // is reused
	}
)

func (d *fullDriver) record(event ...any) error {
	d.log = append(d.log, fmt.Sprint(event...))
	return nil
}

func (d *fullDriver) Open(dsn string) (driver.Conn, error) { return d, d.record("open ", dsn) }
func (d *fullDriver) Close() error                         { return nil }
func (d *fullDriver) Begin() (driver.Tx, error)            { return nil, errors.ErrUnsupported }
func (d *fullDriver) Prepare(string) (driver.Stmt, error)  { return nil, errors.ErrUnsupported }
func (d *fullDriver) Commit() error                        { return d.record("commit") }
func (d *fullDriver) Rollback() error                      { return d.record("rollback") }
func (d *fullDriver) Ping(context.Context) error           { return errors.New("no pong") }
func (d *fullDriver) ResetSession(context.Context) error   { return d.record("reset") }
func (d *fullDriver) IsValid() bool                        { return !d.isInvalid }
func (d *fullDriver) CheckNamedValue(*driver.NamedValue) error {
	return d.record("the connection checks")
}

func (d *fullDriver) BeginTx(_ context.Context, options driver.TxOptions) (driver.Tx, error) {
	return d, d.record("begin ", options)
}

func (d *fullDriver) PrepareContext(_ context.Context, query string) (driver.Stmt, error) {
	if query == "checked ?" {
		return checkingStmt{fullStmt{d, query}}, nil
	}
	return fullStmt{d, query}, nil
}

func (s checkingStmt) CheckNamedValue(*driver.NamedValue) error {
	return s.conn.record("the statement checks")
}
func (s checkingStmt) NumInput() int { return 1 }

func (s fullStmt) NumInput() int                              { return -1 }
func (s fullStmt) Close() error                               { return nil }
func (s fullStmt) Exec([]driver.Value) (driver.Result, error) { return nil, errors.ErrUnsupported }
func (s fullStmt) Query([]driver.Value) (driver.Rows, error)  { return nil, errors.ErrUnsupported }

func (s fullStmt) ExecContext(_ context.Context, args []driver.NamedValue) (driver.Result, error) {
	switch {
	case s.conn.openRows.Load() > 0:
		return nil, errors.New("database is locked")
	case s.query == "bad":
		return nil, driver.ErrBadConn
	}
	s.conn.isInvalid = s.query == "invalidate"
	return driver.RowsAffected(7), s.conn.record(s.query, args)
}

func (s fullStmt) QueryContext(_ context.Context, args []driver.NamedValue) (driver.Rows, error) {
	s.conn.openRows.Add(1)
	return &fullRows{fullStmt: s, row: [1]byte{'0'}}, s.conn.record(s.query, args)
}

func (r *fullRows) Columns() []string                                 { return []string{fmt.Sprint("set", r.set)} }
func (r *fullRows) Close() error                                      { r.conn.openRows.Add(-1); return nil }
func (r *fullRows) HasNextResultSet() bool                            { return r.set == 0 }
func (r *fullRows) NextResultSet() error                              { r.set++; r.row[0] = '0'; return nil }
func (r *fullRows) ColumnTypeDatabaseTypeName(int) string             { return "DECIMAL" }
func (r *fullRows) ColumnTypeScanType(int) reflect.Type               { return reflect.TypeFor[string]() }
func (r *fullRows) ColumnTypeLength(int) (int64, bool)                { return 9, true }
func (r *fullRows) ColumnTypeNullable(int) (bool, bool)               { return false, true }
func (r *fullRows) ColumnTypePrecisionScale(int) (int64, int64, bool) { return 5, 2, true }

func (r *fullRows) Next(dest []driver.Value) error {
	switch {
	case r.row[0] == '4':
		return io.EOF
	case r.row[0] == '1' && r.query == "breaks":
		return errors.New("broken")
	}
	r.row[0]++
	dest[0] = r.row[:]
	return nil
}

// A bareConnector opens a driver without the adapter.
type bareConnector struct{ driver driver.Driver }

func (c bareConnector) Connect(context.Context) (driver.Conn, error) { return c.driver.Open("dsn") }
func (c bareConnector) Driver() driver.Driver                        { return c.driver }

// scanAll joins the values of a result set with one column.
func scanAll(rows *sql.Rows) (all string) {
	for value := ""; rows.Next() && rows.Scan(&value) == nil; {
		all += value
	}
	return all
}

func TestConnectorMatchesBareDriver(t *testing.T) {
	type probe func(testing.TB, *sql.DB) string
	exec := func(query string, args ...any) probe {
		return func(_ testing.TB, db *sql.DB) string {
			result, err := db.Exec(query, args...)
			if err != nil {
				return "fails"
			}
			return fmt.Sprint(result.RowsAffected())
		}
	}
	query := func(query string, args ...any) probe {
		return func(t testing.TB, db *sql.DB) (seen string) {
			rows, err := db.Query(query, args...)
			require.NoError(t, err)
			defer rows.Close()
			for more := true; more; more = rows.NextResultSet() {
				types, err := rows.ColumnTypes()
				require.NoError(t, err)
				seen += fmt.Sprint(*types[0], scanAll(rows), rows.Err())
			}
			return seen
		}
	}
	begin := func(options sql.TxOptions, end func(*sql.Tx) error) probe {
		return func(_ testing.TB, db *sql.DB) string {
			tx, err := db.BeginTx(context.Background(), &options)
			return fmt.Sprint(err == nil && end(tx) == nil)
		}
	}
	for name, probe := range map[string]probe{
		"a bad connection":             exec("bad"),
		"an invalid connection":        exec("invalidate"),
		"the connection's checker":     exec("a", []int{1}),
		"the statement's checker":      exec("checked ?", []int{1}),
		"a missing argument":           exec("checked ?"),
		"a named argument":             exec("a", 1, sql.Named("id", 2)),
		"result sets and column types": query("a", 1),
		"rows that break":              query("breaks"),
		"an isolation level":           begin(sql.TxOptions{Isolation: sql.LevelSerializable}, (*sql.Tx).Commit),
		"a read-only transaction":      begin(sql.TxOptions{ReadOnly: true}, (*sql.Tx).Rollback),
		"a ping":                       func(_ testing.TB, db *sql.DB) string { return fmt.Sprintf("%v %T", db.Ping(), db.Driver()) },
		"a write while rows are open": func(t testing.TB, db *sql.DB) string {
			rows, err := db.Query("a")
			require.NoError(t, err)
			defer rows.Close()
			require.True(t, rows.Next())
			return exec("a")(t, db)
		},
	} {
		observe := func(t testing.TB, wrap func(driver.Driver) driver.Connector) (seen []string) {
			full := new(fullDriver)
			for _, d := range []driver.Driver{full, new(counterDriver)} {
				db := sql.OpenDB(wrap(d))
				seen = append(seen, probe(t, db), probe(t, db)) // the second probe reuses the connection
				require.NoError(t, db.Close())
			}
			return append(seen, full.log...)
		}
		t.Run(name, func(t *testing.T) {
			want := observe(t, func(d driver.Driver) driver.Connector { return bareConnector{d} })
			runCase(t, "none", func(ctx context.Context, t testing.TB) {
				assert.Equal(t, want, observe(t, func(d driver.Driver) driver.Connector { return Connector(ctx, d, "dsn") }))
			})
		})
	}
}

func TestRawNamesItsLimit(t *testing.T) {
	runCase(t, "none", func(ctx context.Context, t testing.TB) {
		db := sql.OpenDB(Connector(ctx, new(fullDriver), ""))
		defer db.Close()
		conn, err := db.Conn(ctx)
		require.NoError(t, err)
		defer conn.Close()
		assert.ErrorContains(t, conn.Raw(func(raw any) error { return fmt.Errorf("got %T", raw) }), "WithoutRawAccess")
	})
}

func TestConnectorFindsIgnoredRowsErr(t *testing.T) {
	for checksErr, wantFailure := range map[bool]string{false: `select t \(REPLY CUT\).*saved 12\.`, true: ""} {
		simtest.ExploreProgram(t, search(wantFailure), func(t testing.TB) simtest.Program {
			d, saved := new(fullDriver), ""
			main := func(ctx context.Context) error {
				db := sql.OpenDB(Connector(ctx, d, ""))
				defer db.Close()
				rows, err := db.Query("select id from t")
				if err != nil {
					return err
				}
				ids := scanAll(rows)
				if checksErr && rows.Err() != nil {
					return rows.Err()
				}
				saved = ids
				return nil
			}
			return simtest.Program{Main: main, Check: func(sim.Result) {
				assert.Zero(t, d.openRows.Load(), "the end of a process closes its rows")
				if saved != "1234" {
					t.Errorf("The program has saved %s.", saved)
				}
			}}
		})
	}
}

func TestCutRowsEndTransaction(t *testing.T) {
	for _, d := range []driver.Driver{new(counterDriver), new(fullDriver)} { // one row, and several
		runCase(t, "cut-reply@step3", func(ctx context.Context, t testing.TB) {
			db := sql.OpenDB(Connector(ctx, d, ""))
			defer db.Close()
			tx, err := db.Begin()
			require.NoError(t, err)
			assert.ErrorIs(t, tx.QueryRow("select n from t").Scan(new(int)), syscall.ECONNRESET)
			assert.Error(t, tx.Commit())
		})
	}
}
