package explore_test

import (
	"context"
	"errors"
	"fmt"
	"log"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/workload"
)

// A Job with backoffLimit 1 survives any one failure. Which two does it not survive?
func Example() {
	search := explore.Search{
		Disruptions: explore.Named("drain", "oom"),
		Depth:       2,
		Run: func(trial *explore.Trial) error {
			c, err := sim.New(trial.Config(sim.Config{Workload: workload.MustParseRun("succeed after 2m"), NumberedPods: true}))
			if err != nil {
				return err
			}
			if err := errors.Join(c.Create(job.New("pay", "pay:1").WithBackoffLimit(1)), c.Run()); err != nil {
				return err
			}
			if r := c.Result("default", "pay"); r.Status != job.Complete {
				return errors.New(r.Reason)
			}
			return nil
		},
	}
	report, err := search.Explore(context.Background())
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(report.Smallest.Case, "gives", report.Smallest.Err)
	fmt.Println(report.Smallest.Description)
	// Output:
	// drain@1s+drain@12s:pod=2 gives BackoffLimitExceeded
	// At 1s, a node is drained (pod pay-00001 on node-1). At 12s, a node is drained (pod pay-00002 on spare-1).
}
