//go:build unix

package rent

import (
	"context"
	"database/sql"
	"errors"
	"testing"
	"testing/fstest"

	"github.com/golang-migrate/migrate/v4"
	"github.com/golang-migrate/migrate/v4/database/postgres"
	"github.com/golang-migrate/migrate/v4/source/iofs"
	"github.com/lib/pq"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/simtest/adapter"
)

// migrateUp is an ordinary migration program.
func migrateUp(db *sql.DB) error {
	files, err := iofs.New(fstest.MapFS{"1_schema.up.sql": {Data: []byte(Schema)}}, ".")
	if err != nil {
		return err
	}
	target, err := postgres.WithInstance(db, &postgres.Config{})
	if err != nil {
		return err
	}
	m, err := migrate.NewWithInstance("iofs", files, "postgres", target)
	if err != nil {
		return err
	}
	if err := m.Up(); !errors.Is(err, migrate.ErrNoChange) {
		return err
	}
	return nil
}

// golang-migrate marks a version as dirty while it applies that version. After a kill in that time, every
// retry refuses to run, until someone repairs the database by hand.
func TestKillLeavesDirtyVersion(t *testing.T) {
	db := startPostgres(t)
	server := adapter.Postgres(db.DB)
	scenario := simtest.Scenario{
		Job:         job.New("migrate", "migrate:1").WithBackoffLimit(2),
		Search:      explore.Search{Disruptions: explore.Named("oom")},
		WantFailure: `is killed.*Dirty database version 1.*The Job is Failed`,
	}
	simtest.ExploreProgram(t, scenario, func(t testing.TB) simtest.Program {
		db.reset(t, "")
		main := func(ctx context.Context) error {
			connector, err := pq.NewConnector(db.dsn)
			require.NoError(t, err)
			connector.Dialer(adapter.DialFunc(server.Dialer(ctx)))
			pool := sql.OpenDB(connector)
			defer pool.Close()
			return migrateUp(pool)
		}
		return simtest.Program{Main: main, Check: func(r sim.Result) {
			if r.Status != job.Complete {
				t.Errorf("The Job is %s.", r.Status)
			}
		}}
	})
}
