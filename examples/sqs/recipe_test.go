package orders

import (
	"testing"
	"time"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/simtest/simexec"
)

func TestOrders(t *testing.T) {
	app := simexec.Build(t, "./worker")
	scenario := simtest.Scenario{Job: job.New("pack", "pack:1"), Outage: 2 * time.Minute}
	simtest.ExploreProgram(t, scenario, func(t testing.TB) simtest.Program {
		w := app.World(t)
		w.Env["FROM"], w.Env["TO"] = account+"orders", account+"packed"
		queues := serveSQS(t, w)
		queues.Add("orders", "lamp")
		return simtest.Program{Main: w.Main, Check: func(r sim.Result) {
			if packed := queues.Bodies("packed"); r.Status != job.Complete || len(packed) == 0 {
				t.Errorf("The Job is %s, and has packed %v.", r.Status, packed)
			}
		}}
	})
}
