package shell_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/workloads/shell"
	"github.com/jobsim/jobsim/pod"
)

var fuzzSeeds = []string{
	"set -euo pipefail; echo start $(date); sleep 1.5m; exit 3",
	"trap 'kill $!; exit 143' TERM INT; trap 'echo $?' EXIT; sleep 60 & wait $!",
	"stop() { exit 0; }; trap stop SIGTERM; while true; do ./work || break; sleep 5; done",
	"until nc -z db 5432; do sleep 2; done; exec /scripts/run.sh \"$@\"",
	"for i in 1 2 $(seq 3) {1..4}; do printf '%s\\n' \"$i\"; continue; done; for ((i=0; i<3; i++)); do :; done",
	"if [ \"$JOB_COMPLETION_INDEX\" -eq 0 ]; then false; elif [[ -n ${A:-x} ]]; then true; else exit $((1 + 2)); fi",
	"case $A in a|b) exit 1;; *) ! tail -f /dev/null;; esac",
	"pg_dump -f out db | gzip > /b/x.gz 2>&1; aws s3 cp /b/x.gz s3://b; echo done",
	"./work; rc=$?; curl -sS -X POST --retry 3 http://localhost:15020/quitquitquit; exit $rc",
	"export B=1; . /env; cd /app && (timeout 5 env C=2 sh -c 'sleep $(A)') || { eval exit; }",
	"cat <<EOF\n$(POD) $$(A) `date`\nEOF\nnohup ./work &",
	"f() { f; f; return; }; trap f EXIT; f",
	"sleep 100000d; sleep 100000d",
	"sleep infinity",
	"echo 'unclosed",
}

// FuzzScript checks that no analysis of a container's command panics or hangs. The fuzzer itself reports a hang.
func FuzzScript(f *testing.F) {
	for _, text := range fuzzSeeds {
		f.Add("sh -c", text)
		f.Add("/bin/bash -e -o pipefail -c", text)
	}
	f.Add("sleep", "$(A)")
	f.Add("", "curl -s http://api")
	f.Fuzz(func(t *testing.T, command, text string) {
		env := []pod.EnvVar{{Name: "A", Value: "5"}, {Name: "POD", ValueFrom: &pod.EnvVarSource{}}}
		c := &pod.Container{Image: "alpine", Command: strings.Fields(command), Args: []string{text}, Env: env}
		start := time.Unix(0, 0)
		if trace := shell.Parse(c); trace != nil {
			require.GreaterOrEqual(t, trace.Total().After, time.Duration(0))
			trace.Assumption()
			shell.Pod{}.Reveal(c, trace.Log(start))
		}
		require.GreaterOrEqual(t, shell.LeastTime(c), time.Duration(0))
		shell.Respond(c, true, start, time.Second)
		shell.Respond(c, false, start, 24*time.Hour)
		shell.MaskOf(c, true)
		shell.MaskOf(c, false)
		shell.AbandonedWork(c)
		shell.FaultOf(c)
		shell.FirstProgram(c)
		shell.IgnoredHTTPError(c)
		shell.IsUnparsable(text)
		shell.IsWorkerLoop(c)
		shell.Programs(c)
		shell.SourcesFile(c)
		shell.TrapThatMaySucceed(c)
	})
}
