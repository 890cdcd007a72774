package simtest_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/workload"
)

// t stands for the parameter of a test function. To run the example, copy its body into such a function.
var t *testing.T

// An example gets no *testing.T, so this test runs the examples.
func TestExamples(test *testing.T) {
	t = test
	ExampleRunJob()
	ExampleSlots()
	ExampleExplore()
	ExampleExploreProgram()
}

func ExampleRunJob() {
	// In func TestRetries(t *testing.T):
	j := job.New("pi", "perl:5.34").WithBackoffLimit(2)
	r := simtest.RunJob(t, j, workload.MustParseRun("fail x2, succeed after 1m"))
	if r.Status != job.Complete || r.Pods != 3 {
		t.Errorf("The Job is %s after %d pods.", r.Status, r.Pods)
	}
}

// Only the second night fails. The CronJob's name selects all of its other Jobs.
func ExampleSlots() {
	// In func TestOneBadNight(t *testing.T):
	backup := cronjob.New("backup", "0 2 * * *", job.New("backup", "restic"))
	secondNight := backup.JobName(sim.DefaultStart.Add(26 * time.Hour))
	work := workload.PerJob(map[string]workload.Workload{
		secondNight: workload.MustParseRun("fail after 1m"),
		"backup":    workload.MustParseRun("succeed after 20m"),
	})
	c := simtest.New(t, sim.Config{Workload: work}, backup)
	for _, slot := range simtest.Slots(t, c, 3*24*time.Hour) {
		if hasFailed := slot.Result == sim.SlotFailed; hasFailed != (slot.Job == secondNight) {
			t.Error(slot)
		}
	}
}

func ExampleExplore() {
	// In func TestSurvivesOneFailure(t *testing.T):
	j := job.New("pi", "perl:5.34").WithBackoffLimit(2)
	simtest.Explore(t, j, workload.MustParseRun("succeed after 1m"), func(t testing.TB, r sim.Result) {
		if r.Status != job.Complete {
			t.Errorf("The Job is %s.", r.Status)
		}
	})
}

// The program marks its work as done too early. If it is killed between its two steps, no retry pays the rent.
func ExampleExploreProgram() {
	// In func TestPayRent(t *testing.T):
	scenario := simtest.Scenario{Job: job.New("rent", "rent:1")}
	scenario.WantFailure = "not paid" // leave this out to test a program that should pass
	simtest.ExploreProgram(t, scenario, func(t testing.TB) simtest.Program {
		var store sync.Map // a fake database, which all pods of one case share
		insert := func(ctx context.Context, key string) (isNew bool) {
			simtest.Step(ctx, "insert", key) // the search kills and stalls the program here
			_, exists := store.LoadOrStore(key, true)
			return !exists
		}
		return simtest.Program{
			Main: func(ctx context.Context) error {
				if insert(ctx, "done") {
					insert(ctx, "payment")
				}
				return nil
			},
			Check: func(sim.Result) {
				if _, isPaid := store.Load("payment"); !isPaid {
					t.Error("The rent was not paid.")
				}
			},
		}
	})
}
