package workload_test

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/workload"
)

// recordingSleep stands in for sleep. It records its arguments, or fails if they are not times.
const recordingSleep = `#!/bin/sh
[ $# -gt 0 ] || exit 1
for t; do case $t in infinity|[0-9]|[0-9][0-9]|[0-9].[0-9]|[0-9]m) ;; *) exit 1;; esac; done
echo "$@" >>"$SLEPT"
`

var (
	plainCommands = []string{
		"true", "false", ":", "exit", "exit 0", "exit 3", "exit 256", "exit 300", "exit -1", "exit 010", "exit '4'", "exit $?", "exit $(CODE)", "exit 1 2",
		"sleep 1", `sleep "2"`, "sleep 1m 0.5", "sleep $(CODE)", "sleep", "sleep 5ms", "sleep -1", `sleep 1\0`, "sleep '1 2'", "sleep infinity",
		"echo hi", `echo "a;b" 'exit 9'`, "echo a#b", "echo $UNSET", "echo $CODE", "echo $$", "echo $$(exit 5)", "echo '$(CODE)'", `echo "$${UNSET:?}"`,
		"echo a >&2", "echo a >/dev/null", "sleep 3 2>/dev/null", "echo a >missing/file", ": >missing/file", "false &>/dev/null", "date +%s", "date +a +b",
		"set -e", "set +e", "set -u", "set -x", "set -eux", "set -o errexit", "set -o pipefail", "set -Eeuo pipefail", "set -- a", "set -n",
		"exec sleep 4", "exec false", "exec true", "exec exit 0", "exec 2>&1",
	}
	otherCommands = []string{
		"[ -d / ]", "[ -d missing ]", "./missing", "cd missing", "X=1", "X=$(false)", "[[ a == a ]]", "((0))", "echo $((1/0))", "a=(1 2)", "shift",
		"trap 'exit 0' EXIT", "trap 'echo bye' EXIT", "f", "break", "continue", "return 0", "wait", "eval 'exit 0'", "echo (", "fi", "echo 'open",
		"cat <<E\nexit 7\nE\n:",
	}
	// In a compound command, each @ stands for a further command.
	compounds = []string{
		"@; @", "@; @", "@\n@", "@\n@", "@ && @", "@ && @", "@ || @", "@ || @", "@ &&\n@", "@ # exit 8\n@",
		"! @", "(@)", "{ @; }", "{ @; } | cat", "true | { @; }", "false | true", "{ false & }; @", "if @; then @; fi", "if @; then @; elif @; then @; else @; fi",
		"for i in 1 2; do @; done", "while true; do @; exit 6; done", "case a in a) @;; esac", "f() { false; }; @", "f() { exit 0; }; @", "sleep() { :; }; @",
	}
)

func randomScript(r *workload.Rand, depth int) string {
	pick := func(list []string) string { return list[r.IntN(len(list))] }
	switch {
	case depth > 0 && r.IntN(5) > 0:
		form := pick(compounds[:10])
		if r.IntN(4) == 0 {
			form = pick(compounds)
		}
		if strings.HasPrefix(form, "while") { // continue would make the loop endless
			return strings.Replace(form, "@", strings.ReplaceAll(randomScript(r, depth-1), "continue", "break"), 1)
		}
		for strings.Contains(form, "@") {
			form = strings.Replace(form, "@", randomScript(r, depth-1), 1)
		}
		return form
	case r.IntN(6) == 0:
		return pick(otherCommands)
	}
	return pick(plainCommands)
}

// runShell runs a script, and returns its exit code and the time that it asked to sleep.
func runShell(t *testing.T, dir, shell string, args ...string) (o workload.Outcome) {
	slept := filepath.Join(dir, "slept")
	require.NoError(t, os.WriteFile(slept, nil, 0o600))
	cmd := exec.CommandContext(t.Context(), shell, args...)
	cmd.Dir, cmd.Env = dir, []string{"PATH=" + dir + ":/usr/bin:/bin", "CODE=7", "SLEPT=" + slept}
	// With pipes, Run also waits for background jobs, which would otherwise record their sleeps for the next script.
	cmd.Stdout, cmd.Stderr = io.Discard, io.Discard
	err := cmd.Run()
	require.NotNil(t, cmd.ProcessState, "%v", err)
	times, err := os.ReadFile(slept)
	require.NoError(t, err)
	for word := range strings.FieldsSeq(string(times)) {
		if word == "infinity" {
			return workload.Outcome{After: o.After, Hang: true}
		}
		d, err := time.ParseDuration(strings.Replace(word+"s", "ms", "m", 1))
		require.NoError(t, err)
		o.After += d
	}
	o.ExitCode = int32(cmd.ProcessState.ExitCode())
	return o
}

func TestCommandsAgreeWithRealShells(t *testing.T) {
	slow.Test(t)
	for _, shell := range []string{"dash", "bash"} {
		if _, err := exec.LookPath(shell); err != nil || runtime.GOOS != "linux" {
			t.Skip("needs dash and bash on Linux")
		}
	}
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "sleep"), []byte(recordingSleep), 0o700))
	kubelet := strings.NewReplacer("$$", "$", "$(CODE)", "7")
	const scripts = 1000
	exact, doomed := 0, 0
	for seed := range uint64(scripts) {
		r := workload.NewRand(seed)
		shell, flags := []string{"dash", "bash"}[r.IntN(2)], []string{"-c", "-c", "-ec", "-uxc"}[r.IntN(4)]
		script := randomScript(r, 1+r.IntN(3))
		c := &pod.Container{Command: []string{shell, flags, script}, Env: []pod.EnvVar{{Name: "CODE", Value: "7"}}}
		got, ok := workload.CommandOutcome(c)
		if !ok {
			continue
		}
		want, assumption := runShell(t, dir, shell, flags, kubelet.Replace(script)), workload.CommandAssumption(c)
		switch {
		case assumption == "" && got.Hang && want.Hang: // the time before a hang only delays the log
			exact++
		case assumption == "":
			exact++
			require.Equal(t, want.String(), got.String(), "seed %d: %q", seed, c.Command)
		case (got.Hang || got.ExitCode != 0) && !dependsOnImage(assumption):
			doomed++
			require.True(t, want.Hang || want.ExitCode != 0, "seed %d: %q succeeds, but jobsim says %s, %s", seed, c.Command, got, assumption)
		}
	}
	require.Greater(t, exact, scripts/4)
	require.Greater(t, doomed, scripts/20)
}

// dependsOnImage reports whether an assumption is about more than the way in which a script fails.
func dependsOnImage(assumption string) bool {
	return strings.Contains(assumption, "redirection") || strings.Contains(assumption, "dash ") || strings.Contains(assumption, " is set") ||
		strings.HasSuffix(assumption, " more")
}
