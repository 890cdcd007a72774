package jobsim_test

import (
	"fmt"
	"log"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// Outside a test, sim.RunJob takes the place of simtest.RunJob.
func Example() {
	j := job.New("pi", "perl:5.34").WithBackoffLimit(4)
	r, err := sim.RunJob(j, workload.MustParseRun("fail x2, succeed"))
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(r.Status, r.Pods, r.Waits())
	// Output: Complete 3 [10s 20s]
}
