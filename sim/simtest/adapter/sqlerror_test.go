package adapter

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
)

var errBusy = errors.New("SQLITE_BUSY")

// A fakeSQLite is a driver and its connections. A statement locks the database until a connection closes.
type fakeSQLite struct {
	driver.Conn
	isLocked bool
}

func (d *fakeSQLite) Open(string) (driver.Conn, error) { return d, nil }
func (d *fakeSQLite) Close() error                     { d.isLocked = false; return nil }

func (d *fakeSQLite) ExecContext(context.Context, string, []driver.NamedValue) (driver.Result, error) {
	if d.isLocked {
		return nil, errBusy
	}
	d.isLocked = true
	return driver.ResultNoRows, nil
}

func TestErrorOfFailedStatement(t *testing.T) {
	type otherDriver struct{ fakeSQLite }
	for d, want := range map[driver.Driver]error{new(fakeSQLite): errBusy, new(otherDriver): errLocked} {
		runCase(t, "sql-error@step2", func(ctx context.Context, t testing.TB) {
			db := sql.OpenDB(Connector(ctx, d, ""))
			defer db.Close()
			_, err := db.Exec("delete from t")
			assert.Same(t, want, err)
			_, err = db.Exec("delete from t")
			assert.NoError(t, err)
		})
	}
}
