package adapter

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"testing"
	"time"
)

// PostgresWithClock is like [Postgres], but now(), transaction_timestamp() and clock_timestamp() show virtual
// time until t ends. Call it in the setup function with that function's t, before creating the tables.
//
// It creates functions of those names in the schema jobsim, and appends "jobsim, pg_catalog" to the search_path
// of db's database, which db's user must own. Both changes stay. Keywords such as current_timestamp, and
// column defaults that were created before the first call, still show real time.
func PostgresWithClock(t testing.TB, db *sql.DB) Server {
	t.Helper()
	s := Postgres(db)
	s.clockCase = t.Context()
	if _, err := db.Exec(installClock + releaseClock + setClock(time.Now())); err != nil {
		t.Fatalf("jobsim: adapter.PostgresWithClock needs a connection as the owner of a PostgreSQL database: %v", err)
	}
	t.Cleanup(func() { _, _ = db.Exec(releaseClock) }) // the test may have closed db
	return s
}

// installClock creates the virtual clock. A sequence holds the current time in microseconds, because every
// transaction sees its latest value. now() must not move during a transaction, so it looks up the
// transaction's real start in a table. While the clock is not set, the functions return real time.
const installClock = `do $$ begin
	if to_regclass('jobsim.ticks') is null then
		create schema if not exists jobsim;
		create sequence if not exists jobsim.clock minvalue 0;
		create table jobsim.ticks (since timestamptz primary key, shown timestamptz);
		grant usage on schema jobsim to public;
		grant select on jobsim.clock, jobsim.ticks to public;
		create or replace function jobsim.clock_timestamp() returns timestamptz language sql as
			'select coalesce(to_timestamp(nullif(last_value, 0) / 1e6), pg_catalog.clock_timestamp()) from jobsim.clock';
		create or replace function jobsim.now() returns timestamptz stable language sql as
			'select coalesce((select shown from jobsim.ticks where since <= pg_catalog.now() order by since desc limit 1), pg_catalog.now())';
		create or replace function jobsim.transaction_timestamp() returns timestamptz stable language sql as 'select jobsim.now()';
	end if;
	if not 'jobsim' = any (current_schemas(false)) then
		execute format('alter database %I set search_path = %s, jobsim, pg_catalog', current_database(), current_setting('search_path'));
	end if;
end $$;`

const releaseClock = `delete from jobsim.ticks; select setval('jobsim.clock', 0);`

// setClock returns the statement that sets the virtual clock.
func setClock(now time.Time) string {
	return fmt.Sprintf(`insert into jobsim.ticks values (pg_catalog.clock_timestamp(), to_timestamp(setval('jobsim.clock', %d) / 1e6));`, now.UnixMicro())
}

// showVirtualTime sets the virtual clock, if time has passed.
func (a *postgresAdmin) showVirtualTime() error {
	return a.use(func(conn *sql.Conn) error {
		if time.Now().Equal(a.shownTime) {
			return nil
		}
		// A serializable transaction could conflict with the program's transactions.
		_, err := conn.ExecContext(context.Background(), "set transaction isolation level read committed;"+setClock(time.Now()))
		if err == nil {
			a.shownTime = time.Now()
		}
		return err
	})
}

// inspectClock checks that the virtual clock belongs to this case, and sets d.clockDatabase. It tells the
// report if a column's default or a role's search_path bypasses that clock.
func (d *dialer) inspectClock() error {
	if d.server.clockCase != d.testCase.T.Context() {
		return errors.New("each case needs its own clock. Call adapter.PostgresWithClock in the setup function, with that function's t")
	}
	const query = `select current_database(), array_to_string(array(
		select pg_get_expr(adbin, adrelid) from pg_attrdef union select unnest(rolconfig) from pg_roles), ';')`
	return d.admin.use(func(conn *sql.Conn) error {
		var definitions string
		err := conn.QueryRowContext(context.Background(), query).Scan(&d.clockDatabase, &definitions)
		if clockUseOf(definitions).bypasses {
			d.testCase.Remark(clockBypassed)
		}
		return err
	})
}
