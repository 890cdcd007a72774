package sim_test

import (
	"fmt"
	"log"
	"time"

	"github.com/benbjohnson/clock"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// A mock clock drives the cluster, and both show the same date.
func ExampleFollow_mockClock() {
	c, err := sim.New(sim.Config{Workload: workload.After(20*time.Minute, workload.Succeed())})
	if err != nil {
		log.Fatal(err)
	}
	if err := c.Create(job.New("backup", "busybox:1.37")); err != nil {
		log.Fatal(err)
	}

	mock := clock.NewMock()
	mock.Set(c.Now()) // a new mock is in 1970, and a new cluster in 2026
	live := sim.Follow(c, mock)
	defer live.Stop()

	mock.Add(time.Hour)
	err = live.Do(func(c *sim.Cluster) error {
		completed := c.Job("default", "backup").Status.CompletionTime
		fmt.Println("completed", mock.Since(*completed), "ago")
		return nil
	})
	if err != nil {
		log.Fatal(err)
	}
	// Output: completed 39m59s ago
}
