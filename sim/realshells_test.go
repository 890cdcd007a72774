package sim_test

import (
	"bufio"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

var (
	scriptSeed  = flag.Uint64("script-seed", 1, "the seed of the scripts that run in real shells")
	scriptCount = flag.Int("scripts", 12, "the number of scripts that run in each real shell")
)

// drawSleeps returns a script with a trap and several sleeps, and the seconds that one pass takes.
func drawSleeps(r *rand.Rand) (script string, seconds int, isEndless bool) {
	oneOf := func(choices ...string) string { return choices[r.IntN(len(choices))] }
	exitingTrap := func() string {
		return "trap '" + oneOf("", "", "echo bye; ", "sleep 7; ") + oneOf("exit 75", "exit 3", "exit 0") + "' TERM"
	}
	isEndless = r.IntN(4) == 0
	var steps []string
	for range 2 + r.IntN(3) {
		if !isEndless && r.IntN(5) == 0 {
			steps = append(steps, oneOf(exitingTrap(), "trap 'echo bye' TERM", "trap '' TERM"))
		}
		length := 1 + r.IntN(90)
		seconds += length
		steps = append(steps, fmt.Sprint("sleep ", length, oneOf("", "", " & wait $!"), oneOf("", "; echo step")))
	}
	script = strings.Join(steps, "; ")
	if isEndless {
		script = "while true; do " + script + "; done"
	}
	return exitingTrap() + "; " + script, seconds, isEndless
}

// If jobsim names no assumption, a container under a line ends when and how a real shell does.
func TestAScriptWithSeveralSleepsEndsAsInRealShells(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("the test reads /proc")
	}
	for name, shell := range map[string][]string{"bash": {"bash"}, "dash": {"dash"}, "ash": {"busybox", "ash"}} {
		t.Run(name, func(t *testing.T) {
			if _, err := exec.LookPath(shell[0]); err != nil {
				t.Skip(err)
			}
			r, compared := rand.New(rand.NewPCG(*scriptSeed, 0)), 0
			for range *scriptCount {
				script, seconds, isEndless := drawSleeps(r)
				j := job.New("a", "app").WithBackoffLimit(0)
				j.Spec.Template.Spec.Containers[0].Command = []string{name, "-c", script}
				j.Spec.Template.Spec.TerminationGracePeriodSeconds = new(int64(3600))
				for range 3 {
					signal := time.Duration(r.IntN(seconds))*time.Second + time.Second/2
					line := fmt.Sprint("drained after ", signal)
					if !isEndless {
						line += ", succeed"
					}
					result, err := sim.RunJob(j, workload.MustParseRun(line))
					require.NoError(t, err, script)
					if strings.Contains(result.String(), "assum") {
						continue
					}
					compared++
					run := result.Runs[0]
					got := shellEnd{after: run.End - run.Start, exitCode: int(run.ExitCode)}
					assert.Equal(t, endInRealShell(t, shell, script, signal), got, "%s, with SIGTERM after %s", script, signal)
				}
			}
			t.Logf("%d of %d runs had no assumption", compared, 3**scriptCount)
			assert.Greater(t, compared, 2**scriptCount)
		})
	}
}

type shellEnd struct {
	after    time.Duration
	exitCode int
}

// nap replaces sleep in a real shell. It reports its length and a pipe, and ends when that pipe is opened.
const nap = "#!/bin/sh\nmkfifo $DIR/$$; echo $1 $DIR/$$ >&3; exec cat $DIR/$$\n"

// endInRealShell runs the script on a virtual clock, so that no real time decides the result.
func endInRealShell(t *testing.T, shell []string, script string, signal time.Duration) shellEnd {
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "nap"), []byte(nap), 0o700))
	// Each trap with an action leaves a mark, which shows whether it has interrupted the wait.
	const ignores = "trap ''"
	script = strings.NewReplacer("sleep", "nap", ignores, ignores, "trap '", "trap ': >$DIR/mark; ").Replace(script)
	cmd := exec.Command(shell[0], slices.Concat(shell[1:], []string{"-c", script})...)
	cmd.Env = []string{"PATH=" + dir + ":" + os.Getenv("PATH"), "DIR=" + dir}
	naps := startWithReports(t, cmd)

	var now time.Duration
	wasSignaled := false
	for report := range naps {
		var seconds int
		var pipe string
		_, err := fmt.Sscan(report, &seconds, &pipe)
		require.NoError(t, err)
		end := now + time.Duration(seconds)*time.Second
		if !wasSignaled && signal < end {
			wasSignaled = true
			awaitRest(cmd.Process)
			require.NoError(t, cmd.Process.Signal(syscall.SIGTERM))
			awaitRest(cmd.Process)
			if _, err := os.Stat(filepath.Join(dir, "mark")); err == nil {
				now = signal
				t.Cleanup(func() { assert.NoError(t, os.WriteFile(pipe, nil, 0)) }) // the nap outlives the shell
				continue
			}
		}
		now = end
		require.NoError(t, os.WriteFile(pipe, nil, 0))
	}
	return shellEnd{after: now, exitCode: cmd.ProcessState.ExitCode()}
}

// startWithReports starts cmd, and returns the lines that are written to its descriptor 3. The channel
// is closed when cmd has ended.
func startWithReports(t *testing.T, cmd *exec.Cmd) <-chan string {
	const last = "end"
	read, write, err := os.Pipe()
	require.NoError(t, err)
	cmd.ExtraFiles = []*os.File{write}
	require.NoError(t, cmd.Start())
	go func() {
		defer write.Close()
		_ = cmd.Wait() // the caller reads the exit code
		fmt.Fprintln(write, last)
	}()
	lines := make(chan string)
	go func() {
		defer read.Close()
		defer close(lines)
		for scanner := bufio.NewScanner(read); scanner.Scan() && scanner.Text() != last; {
			lines <- scanner.Text()
		}
	}()
	return lines
}

// awaitRest returns when the process is asleep or has ended.
func awaitRest(p *os.Process) {
	for ; ; time.Sleep(time.Millisecond) {
		stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", p.Pid))
		if err != nil || strings.Contains(string(stat), ") S ") {
			return
		}
	}
}
