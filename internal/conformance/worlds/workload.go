package worlds

import (
	"time"

	"github.com/jobsim/jobsim/sim/workload"
)

// newWorkload returns a workload whose containers succeed or fail at random. r picks the success rate once, up front.
func newWorkload(r *random) workload.Workload {
	succeeds := []int{20, 50, 90, 100}[r.IntN(4)]
	slowest := []time.Duration{10 * time.Second, time.Minute, 15 * time.Minute}[r.IntN(3)]
	return workload.Func(func(a workload.Attempt) workload.Outcome {
		var outcome workload.Outcome
		if a.Rand.IntN(100) >= succeeds {
			outcome = failures[a.Rand.IntN(len(failures))].Run(a)
		}
		if a.Container == "init" && outcome.ExitCode == 0 {
			outcome.Reason = "" // oomKilledChild is an error for an init container
		}
		outcome.After = a.Rand.Duration(0, slowest)
		outcome.Log = []string{"hello from " + a.Pod}
		outcome.Term = terminations[a.Rand.IntN(len(terminations))]
		return outcome
	})
}

// failures lists the ways a container can fail. A plain failure is repeated to make it the most likely.
var failures = []workload.Workload{
	workload.Fail(), workload.Fail(), workload.Fail(), workload.Exit(42), workload.OOMKilled(), workload.OOMKilledChild(), workload.Hang(),
	workload.CommandNotFound("perl1"), workload.ConfigMapMissing("settings"),
	workload.Outcome{PullError: "failed to resolve image"},
	workload.Outcome{ExitCode: 2, Reason: "Error", Message: "line one\nline\ttwo"},
	workload.Outcome{ExitCode: 3, Reason: "DeadlineExceeded"},
}

// terminations lists the ways a process can react to SIGTERM.
var terminations = []*workload.Termination{
	nil, {}, {Ignore: true}, {After: 5 * time.Second, ExitCode: 143}, {After: time.Hour},
}
