package shell_test

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/host"
	"github.com/jobsim/jobsim/internal/workloads/shell"
)

// stubs are the programs that the scripts of TestAdviceInRealShells run. The work fails if $BROKEN is set.
var stubs = map[string]string{
	"work":    `[ -z "$BROKEN" ]`,
	"pg_dump": `[ -z "$BROKEN" ] && echo rows`,
	"curl":    `[ -z "$BROKEN" ] || [ "$1" != --fail ] || exit 22`,
	"pack":    `while read -r line; do echo "$line"; done`,
	"upload":  `[ -f "$1" ]`,
	"ls":      `:`,
}

// adviceCases has a script for each form of advice, and the script after the advice was followed.
var adviceCases = []struct {
	script, advice, fixed string
	needsBash             bool
}{
	{
		script: "pg_dump | pack >f; upload f", advice: "use set -eo pipefail", needsBash: true,
		fixed: "set -eo pipefail; pg_dump | pack >f; upload f",
	},
	{
		script: "pg_dump | pack >f; upload f", advice: "use set -e and dump to a file first",
		fixed: "set -e; pg_dump >raw; pack <raw >f; upload f",
	},
	{
		script: "pg_dump | pack >f && upload f; echo done", advice: `also end that list of commands with "|| exit"`, needsBash: true,
		fixed: "set -eo pipefail; pg_dump | pack >f && upload f || exit; echo done",
	},
	{
		script: "pg_dump | pack >f && upload f; echo done", advice: `also end that list of commands with "|| exit"`,
		fixed: "set -e; pg_dump >raw && pack <raw >f && upload f || exit; echo done",
	},
	{
		script: "set -o pipefail; pg_dump | pack >f; upload f", advice: `add "|| exit"`, needsBash: true,
		fixed: "set -o pipefail; pg_dump | pack >f || exit; upload f",
	},
	{
		script: "pg_dump | pack >f && echo ok || echo failed", advice: `replace it with "|| { echo ...; exit 1; }"`,
		fixed: "set -e; pg_dump >raw && pack <raw >f && echo ok || { echo failed; exit 1; }",
	},
	{script: "pg_dump >f; upload f", advice: `add "|| exit"`, fixed: "pg_dump >f || exit; upload f"},
	{script: "pg_dump >f; upload f", advice: "save its exit code", fixed: "pg_dump >f; code=$?; upload f; exit $code"},
	{script: "work; ls", advice: `add "|| exit"`, fixed: "work || exit; ls"},
	{script: "work; echo done", advice: "save its exit code", fixed: "work; code=$?; echo done; exit $code"},
	{script: "work || true", advice: "ignore only the failures that you expect", fixed: "work || [ $? = 3 ]"},
	{script: "curl url || exit 1", advice: "add --fail to curl;", fixed: "curl --fail url || exit 1"},
	{script: "set -e; curl url; echo done", advice: "add --fail to curl;", fixed: "set -e; curl --fail url; echo done"},
	{script: "curl url; echo done", advice: `add --fail to curl, and "|| exit"`, fixed: "curl --fail url || exit; echo done"},
}

func problemOf(program, script string) string {
	c := command(program, "-c", script)
	return cmp.Or(shell.IgnoredHTTPError(c), shell.MaskOf(c, true)).Problem
}

func TestAdviceEndsTheFinding(t *testing.T) {
	for _, c := range adviceCases {
		for _, program := range []string{"bash", "sh"} {
			if program == "bash" || !c.needsBash {
				assert.Contains(t, problemOf(program, c.script), c.advice, "%s -c %q", program, c.script)
				assert.Empty(t, problemOf(program, c.fixed), "%s -c %q", program, c.fixed)
			}
		}
	}
}

func TestAdviceInRealShells(t *testing.T) {
	host.SkipOnWindows(t, "executable scripts, and its bash may only start WSL")
	programs := t.TempDir()
	for name, body := range stubs {
		require.NoError(t, os.WriteFile(filepath.Join(programs, name), []byte("#!/bin/sh\n"+body+"\n"), 0o700))
	}
	for name, words := range map[string][]string{"bash": {"bash"}, "dash": {"dash"}, "ash": {"busybox", "ash"}} {
		t.Run(name, func(t *testing.T) {
			if _, err := exec.LookPath(words[0]); err != nil {
				t.Skip(err)
			}
			succeeds := func(script, broken string) bool {
				cmd := exec.CommandContext(t.Context(), words[0], slices.Concat(words[1:], []string{"-c", script})...)
				cmd.Dir = t.TempDir()
				cmd.Env = []string{"PATH=" + programs, "BROKEN=" + broken}
				return cmd.Run() == nil
			}
			for _, c := range adviceCases {
				if name == "bash" || !c.needsBash {
					assert.True(t, succeeds(c.script, "yes"), "%q must hide the failure", c.script)
					assert.False(t, succeeds(c.fixed, "yes"), "%q must fail with its work", c.fixed)
					assert.True(t, succeeds(c.fixed, ""), "%q must succeed with its work", c.fixed)
				}
			}
		})
	}
}
