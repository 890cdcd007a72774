package firstrun

import (
	"time"

	"github.com/jobsim/jobsim/sim/workload"
)

// InstantRunTime is the run time that a search assumes for a run that succeeds at once.
const InstantRunTime = 2 * time.Second

// SucceedsAtOnce reports whether the container starts, and succeeds without a run time, as "echo hi" does. Such a
// run leaves no moment for a failure.
func SucceedsAtOnce(o workload.Outcome) bool {
	starts := o.Err == nil && o.PullError == "" && o.ConfigError == "" && o.AdmissionError == ""
	succeedsInOneStep := !o.Hang && o.Next == nil && o.ExitCode == 0
	return starts && succeedsInOneStep && o.After == 0
}
