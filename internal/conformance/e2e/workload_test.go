//go:build e2e

package e2e

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim/sim/workload"
)

// containers returns a workload that does what the commands in Kubernetes' tests do. An unknown
// command stops the cluster, so that no test passes on a guess.
func containers() workload.Workload {
	const startUp = time.Second
	exit := func(code int32) workload.Outcome { return workload.Outcome{After: startUp, ExitCode: code} }
	ignoreTerm := &workload.Termination{Ignore: true} // as a process with ID 1 does by default

	// markers holds the files that scripts have created. A privileged container's volume is on the
	// host, and other volumes belong to the pod.
	markers := map[string]bool{}
	marked := func(file string) bool {
		defer func() { markers[file] = true }()
		return markers[file]
	}
	return workload.Func(func(a workload.Attempt) workload.Outcome {
		if strings.Contains(a.Image, "/pause:") {
			return workload.Outcome{Hang: true, Term: new(workload.Termination)}
		}
		if a.Spec == nil { // a shell without input
			return exit(0)
		}
		volume := a.Pod
		if e := a.Spec.Extra; e != nil && e.SecurityContext != nil && e.SecurityContext.Privileged != nil {
			volume = a.Job
		}
		command := strings.Join(slices.Concat(a.Spec.Command, a.Spec.Args), " ")
		switch has := func(text string) bool { return strings.Contains(command, text) }; {
		case has("/data/foo") && marked(fmt.Sprint(volume, a.Index)):
			return exit(0)
		case has("sleep 1000000"):
			return workload.Outcome{Hang: true, Term: ignoreTerm}
		case has("trap _term SIGTERM"):
			return workload.Outcome{Hang: true, Term: &workload.Termination{After: 5 * time.Second, ExitCode: 143}}
		case has("exit 42"):
			return exit(42)
		case has("% 2"):
			return exit(int32(a.Index % 2))
		case has("$RANDOM"):
			return workload.Chance(0.5, exit(1), exit(0)).Run(a)
		case has("exit 1"), command == "/bin/false":
			return exit(1)
		case has("exit 0"), command == "/bin/true":
			return exit(0)
		case command == "sleep 300":
			return workload.Outcome{After: 300 * time.Second, Term: ignoreTerm}
		}
		return workload.Outcome{Err: fmt.Errorf("unknown command %q in pod %s", command, a.Pod)}
	})
}
