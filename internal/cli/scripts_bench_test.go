package cli_test

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/dev/cputime"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// repeatTo4kB repeats the lines until they fill 4 kB. Each copy has its number in the place of N.
func repeatTo4kB(lines string) string {
	var text strings.Builder
	for i := 0; text.Len() < 4<<10; i++ {
		text.WriteString(strings.ReplaceAll(lines, "N", fmt.Sprint(i)))
	}
	return text.String()
}

// BenchmarkLongScripts reports the processor time with a script of 4 kB, as a multiple of the time without that script.
func BenchmarkLongScripts(b *testing.B) {
	loads := repeatTo4kB("if [ -f /data/N.csv ]; then\n  load --table \"tN\" --from /data/N.csv | tee -a /tmp/logN\nfi\n")
	settings := repeatTo4kB("export TABLE_N=\"/data/tables/N.csv\"\n")
	comments := repeatTo4kB("# Step N of this script is explained in the handbook.\n")
	const (
		trap   = "trap 'exit 75' TERM\n"
		flaky  = "6% fail after 20s, succeed after 4m..9m"
		stops  = "30% preempted after 1m else succeed after 4m..9m"
		sleeps = trap + "sleep 300 & wait"
	)
	for _, c := range []struct{ name, script, short, line string }{
		{name: "no trap for TERM", script: "set -eu\ntrap 'rm -f /tmp/lock' EXIT\n" + loads, line: flaky},
		{name: "an unknown trap", script: "set -eu\ntrap './save; exit 75' TERM\n" + loads, line: stops},
		// A trap that jobsim follows changes the cases, so the other Job has the same trap.
		{name: "a followed trap", script: settings + trap + "./load & wait", short: trap + "./load & wait", line: stops},
		{name: "a followed script", script: comments + sleeps, short: sleeps},
	} {
		for _, task := range []string{"RunJob", "eight tests", "sweep --runs 3000 --engine full", "sweep --runs 100000", "whatif"} {
			b.Run(c.name+"/"+task, func(b *testing.B) {
				tasks := [...]func(){scriptTask(b, task, c.script, c.line), scriptTask(b, task, c.short, c.line)}
				var used [2]time.Duration
				for b.Loop() {
					for i, run := range tasks {
						runtime.GC()
						before := cputime.Used()
						run()
						used[i] += cputime.Used() - before
					}
				}
				b.ReportMetric(used[0].Seconds()/used[1].Seconds(), "times-the-time")
			})
		}
	}
}

// scriptTask returns a function that does the task with a Job that runs the script. The script and the line may be empty.
func scriptTask(b *testing.B, task, script, line string) func() {
	jobOf := func(comment string) *job.Job {
		if script == "" {
			return job.New("load", "tools:1")
		}
		return job.New("load", "tools:1", "sh", "-c", script+comment)
	}
	var work workload.Workload = workload.FromCommand()
	args := strings.Fields(task)
	if line != "" {
		work, args = workload.MustParseRun(line), append(args, "--do", line)
	}
	runOften := func(j *job.Job) {
		for range 500 {
			_, err := sim.RunJob(j, work)
			assert.NoError(b, err)
		}
	}
	switch task {
	case "RunJob":
		return func() { runOften(jobOf("")) }
	case "eight tests":
		return func() {
			var group sync.WaitGroup
			for i := range 8 {
				group.Go(func() { runOften(jobOf(fmt.Sprint("\n# test ", i))) })
			}
			group.Wait()
		}
	}
	manifest, err := yaml.Marshal(jobOf(""))
	require.NoError(b, err)
	input := filepath.Join(b.TempDir(), "in.yaml")
	require.NoError(b, os.WriteFile(input, manifest, 0o600))
	return func() {
		status, _, stderr := clitest.Invoke(append(args, input)...)
		require.Zero(b, status, stderr)
	}
}
