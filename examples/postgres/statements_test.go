//go:build linux && (amd64 || arm64)

package rent

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/simtest/simexec"
)

// lockTimeout makes the first update of a sale fail, and leaves its connection open. A sequence counts the updates,
// because the error does not roll it back.
const lockTimeout = `
	create sequence updates;
	create function time_out() returns trigger language plpgsql as 'begin raise lock_not_available; end';
	create trigger time_out before update on sales for each row when (nextval('updates') = 1) execute function time_out();`

// TestIgnoredErrors shows which test data a search needs to find an ignored error of a statement.
func TestIgnoredErrors(t *testing.T) {
	const (
		schema   = "create table sales (id int, settled bool default false); create table runs ();"
		oneSale  = "insert into sales values (1);"
		twoSales = "insert into sales values (1), (2);"
	)
	db := startPostgres(t)
	socket := db.socket(t)
	app := simexec.Build(t, "./testdata/settle")
	for name, test := range map[string]struct{ ignored, data, wantFailure string }{
		"one row hides a missing rows.Err": {ignored: "rows", data: oneSale},
		"two rows show it":                 {ignored: "rows", data: twoSales, wantFailure: "not settled"},
		"a reset hides an ignored error":   {ignored: "update", data: twoSales},
		"a trigger shows it":               {ignored: "update", data: twoSales + lockTimeout, wantFailure: "not settled"},
		"the corrected program passes":     {data: twoSales + lockTimeout},
	} {
		t.Run(name, func(t *testing.T) {
			scenario := simtest.Scenario{Job: job.New("settle", "settle:1"), WantFailure: test.wantFailure}
			scenario.Search.Disruptions = explore.Named("error", "cut-reply")
			simtest.ExploreProgram(t, scenario, func(t testing.TB) simtest.Program {
				db.reset(t, schema+test.data)
				w := app.World(t)
				w.Args = []string{"-ignore", test.ignored}
				servePostgres(w, db.DB, socket)
				return simtest.Program{Main: w.Main, Check: func(sim.Result) {
					assert.Zero(t, db.number(t, "select count(*) from sales where not settled"), "A sale is not settled.")
				}}
			})
		})
	}
}
