package sweep_test

import (
	"context"
	"fmt"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/workload"
)

// flakyTask returns a Job whose pods fail six times out of ten.
func flakyTask() sweep.Scenario {
	j := job.New("flaky", "python:3.13").WithBackoffLimit(10)
	j.Spec.Template.Spec.Containers[0].Name = "main"
	return sweep.Scenario{
		Objects: []jobsim.Object{j},
		Config:  sim.Config{Workload: workload.MustParseRun("40% succeed after 2s else fail after 2s")},
	}
}

// How much does a higher backoffLimit help a task that fails six times out of ten?
func ExampleSweep_Run() {
	limits, err := sweep.ParseAxis("backoffLimit=0..4/2")
	if err != nil {
		fmt.Println(err)
		return
	}
	result, err := sweep.Sweep{
		Scenario: flakyTask(),
		Axes:     []sweep.Axis{limits},
		Runs:     1000,
	}.Run(context.Background())
	if err != nil {
		fmt.Println(err)
		return
	}
	for _, p := range result.Points {
		fmt.Printf("%v: %.3f, from %.3f to %.3f\n", p.Settings[0], p.Odds.P, p.Odds.Low, p.Odds.High)
	}
	// Output:
	// backoffLimit=0: 0.394, from 0.364 to 0.425
	// backoffLimit=2: 0.773, from 0.746 to 0.798
	// backoffLimit=4: 0.918, from 0.899 to 0.933
}

// This example finds the smallest backoffLimit with which a Job completes at least 80% of the time, and a
// matching activeDeadlineSeconds. Each of the Job's pods fails with a probability of 60%.
func ExampleChooser_Choose() {
	choice, err := sweep.Chooser{
		Sweep: sweep.Sweep{Scenario: flakyTask()},
		Want:  0.8,
	}.Choose(context.Background())
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Printf("%s: %d\nactiveDeadlineSeconds: %d\n", choice.Field, choice.Limit, choice.Deadline)
	// Output:
	// backoffLimit: 3
	// activeDeadlineSeconds: 92
}
