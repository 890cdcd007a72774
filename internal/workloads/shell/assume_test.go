package shell_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/pod"
)

func TestAssumptionsAboutTheShell(t *testing.T) {
	for _, c := range []struct{ script, inBash, assumedInSh string }{
		{"set -eu; exit 0", "exit 0", ""},
		{"set -o pipefail", "exit 0", ", assuming that sh is a shell with pipefail (Debian 12's exits with 2)"},
		{"set -E", "exit 0", ", assuming that sh is a shell with bash's options"},
		{"for ((;;)); do :; done", "hang", ", assuming that sh is a shell with bash's syntax"},
		{"exit -1", "exit 255", ", assuming that sh accepts a negative exit code"},
	} {
		t.Run(c.script, func(t *testing.T) {
			assert.Equal(t, c.inBash, outcome(script("app", "bash", c.script)))
			assert.Equal(t, c.inBash+c.assumedInSh, outcome(script("app", "sh", c.script)))
		})
	}
}

func TestAssumptionsAboutPrograms(t *testing.T) {
	for _, c := range []struct{ image, shell, want string }{
		{"alpine:3", "/bin/sh", "exit 0"},
		{"alpine:3", "bash", "exit 0, assuming that the image has bash"},
		{"library/busybox", "/bin/dash", "exit 0, assuming that the image has /bin/dash"},
		{"busybox", "/usr/bin/sh", "exit 0, assuming that the image has /usr/bin/sh"},
		{"debian", "/usr/bin/bash", "exit 0"},
	} {
		t.Run(c.shell+" in "+c.image, func(t *testing.T) {
			assert.Equal(t, c.want, outcome(script(c.image, c.shell, "true")))
		})
	}
}

func TestAssumptionsAboutFiles(t *testing.T) {
	checkScripts(t, "bash", []scriptCase{
		{"tail -n 5 -f /log", "hang, assuming that /log exists (without a file, tail exits with 1)"},
		{"/bin/tail log -f", "hang, assuming that log exists (without a file, tail exits with 1)"},
		{"tail -F /log", "hang"},
		{"tail --retry -f /log", "hang"},
		{"yes please", "hang"},
		{"echo a >/dev/null 2>&1; echo b >/dev/termination-log", "exit 0"},
		{"echo a >>/log", "exit 0, assuming that the redirection >>/log works"},
		{"cat <<E\na\nE\nsleep infinity", "hang"},
		{"tail -f 'a\tb'", `hang, assuming that a\tb exists (without a file, tail exits with 1)`},
	})
}

func TestAssumptionsAboutVariables(t *testing.T) {
	checkScripts(t, "bash", []scriptCase{
		{"echo $A", "exit 0"},
		{"set -u; echo $A ${B} $A", "exit 0, assuming that $A is set and $B is set"},
		{"set -o nounset; echo $A; set +u", "exit 0, assuming that $A is set"},
		{"set -u; echo $PATH $HOME $HOSTNAME $PWD", "exit 0"},
		{"set -u; A=1; echo $A ${B:-2} $?; sleep infinity", "hang"},
		{"set -u; export -n A; sleep infinity", "hang"},
		{"set -u; echo $A $B $C $D", "exit 0, assuming that $A is set, $B is set, $C is set and $D is set"},
		{"set -u; echo $A $B $C $D $E", "exit 0, assuming that $A is set, $B is set, $C is set, $D is set, and 1 more"},
	})
	t.Run("the option on the command line and a variable in the manifest", func(t *testing.T) {
		c := withEnv(command("bash", "-uc", "echo $A $B"), pod.EnvVar{Name: "A"})
		assert.Equal(t, "exit 0, assuming that $B is set", outcome(c))
	})
}
