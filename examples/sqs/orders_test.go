package orders

import (
	"slices"
	"testing"
	"time"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/simtest/simexec"
)

// TestWorker finds each of the worker's four bugs, and passes the worker without them.
func TestWorker(t *testing.T) {
	app := simexec.Build(t, "./worker")
	for name, test := range map[string]struct {
		bug, work, only, want string
		pods                  int32
	}{
		"correct":                          {work: "1s", pods: 1},
		"early":                            {bug: "early", work: "1s", pods: 1, want: "ReceiveMessage.*DeleteMessage.*An order is lost"},
		"impatient":                        {bug: "impatient", work: "1s", pods: 1, want: "Complete, and has left 1"},
		"unsent":                           {bug: "unsent", work: "1s", pods: 1, want: `SendMessage \(FAILS\).*An order is lost`},
		"unsent, but the delete fails too": {bug: "unsent", work: "1s", pods: 1, only: "outage-one@step2"},
		"slow-correct":                     {work: "45s", pods: 2},
		"slow-once":                        {work: "45s", pods: 2, only: "none"},
		"slow-short":                       {bug: "short", work: "45s", pods: 2, only: "none", want: "packed 2 times"},
	} {
		t.Run(name, func(t *testing.T) {
			scenario := simtest.Scenario{Job: job.New("pack", "pack:1").WithParallelism(test.pods), Outage: 2 * time.Minute, WantFailure: test.want}
			mostCopies := 2 // SQS delivers at least once, so one failure may cause one repeat
			if scenario.Search.Case = test.only; test.only == "none" {
				mostCopies = 1
			}
			simtest.ExploreProgram(t, scenario, func(t testing.TB) simtest.Program {
				w := app.World(t)
				w.Env = map[string]string{"FROM": account + "orders", "TO": account + "packed", "WORK": test.work, "BUG": test.bug}
				queues := serveSQS(t, w)
				queues.Add("orders", "lamp")
				return simtest.Program{Main: w.Main, Check: func(r sim.Result) {
					left, packed := queues.Bodies("orders"), queues.Bodies("packed")
					if !slices.Contains(left, "lamp") && !slices.Contains(packed, "lamp") {
						t.Errorf("An order is lost.")
					}
					if r.Status != job.Complete || len(left) > 0 {
						t.Errorf("The Job is %s, and has left %d orders.", r.Status, len(left))
					}
					if len(packed) > mostCopies {
						t.Errorf("An order was packed %d times.", len(packed))
					}
				}}
			})
		})
	}
}
