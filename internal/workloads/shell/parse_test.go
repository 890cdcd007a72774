package shell_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/workloads/shell"
	"github.com/jobsim/jobsim/pod"
)

// unknown is the outcome of a command that jobsim cannot interpret.
const unknown = "unknown"

// outcome describes how a command ends, and what that depends on.
func outcome(c *pod.Container) string {
	steps := shell.Parse(c)
	if steps == nil {
		return unknown
	}
	total := steps.Total()
	text := fmt.Sprint("exit ", total.ExitCode)
	if total.Hang {
		text = "hang"
	}
	if total.Hang && total.ExitCode != 0 {
		text += fmt.Sprint(" with exit code ", total.ExitCode)
	}
	if total.After > 0 {
		text += " after " + total.After.String()
	}
	if assumption := steps.Assumption(); assumption != "" {
		text += ", " + assumption
	}
	return text
}

// A scriptCase is a script, which is also the name of the case, and the expected result.
type scriptCase struct{ script, want string }

// checkScripts checks the outcome of each script in the named shell.
func checkScripts(t *testing.T, shellName string, cases []scriptCase) {
	t.Helper()
	for _, c := range cases {
		t.Run(c.script, func(t *testing.T) {
			assert.Equal(t, c.want, outcome(script("app", shellName, c.script)))
		})
	}
}

func command(words ...string) *pod.Container {
	return &pod.Container{Image: "app", Command: words}
}

func argsOnly(image string, words ...string) *pod.Container {
	return &pod.Container{Image: image, Args: words}
}

func withEnv(c *pod.Container, env ...pod.EnvVar) *pod.Container {
	c.Env = env
	return c
}

func asSidecar(c *pod.Container) *pod.Container {
	c.RestartPolicy = new(pod.RestartAlways)
	return c
}

// longestScript is the length of the longest script that jobsim parses.
const longestScript = 8192

// padded returns the text with trailing spaces, so that it has the length.
func padded(text string, length int) string { return text + strings.Repeat(" ", length-len(text)) }

func TestCommandLines(t *testing.T) {
	for _, c := range []struct {
		name      string
		container *pod.Container
		want      string
	}{
		{"no container", nil, unknown},
		{"no command", command(), unknown},
		{"a known program", command("sleep", "10"), "exit 0 after 10s"},
		{"a program without arguments", command("false"), "exit 1"},
		{"command and args", &pod.Container{Command: []string{"sleep"}, Args: []string{"3"}}, "exit 0 after 3s"},
		{"a program in /bin", command("/bin/false"), "exit 1"},
		{"a program in /usr/bin", command("/usr/bin/false"), "exit 1"},
		{"a program elsewhere", command("/opt/false"), unknown},
		{"an unknown program", command("migrate"), unknown},
		{"an endless program", command("tail", "-f", "/dev/null"), "hang"},
		{"a built-in without a shell", command("exit", "1"), unknown},
		{"a built-in that does nothing", command(":"), unknown},
		{"args in an image without an entry point", argsOnly("docker.io/library/busybox:1.36", "sleep", "1"), "exit 0 after 1s"},
		{"args in another image", argsOnly("my-busybox", "sleep", "1"), unknown},
		{"a shell in the args", argsOnly("app", "sh", "-c", "exit 3"), "exit 3, assuming that the image's entry point, if any, runs the args"},
		{"a shell in the args of a base image", argsOnly("ubuntu@sha256:1", "sh", "-c", "exit 3"), "exit 3"},
		{"ash", command("/bin/ash", "-c", "exit 3"), "exit 3"},
		{"another shell", command("zsh", "-c", "exit 3"), unknown},
		{"a sidecar with known commands", asSidecar(command("sh", "-c", "exit 1")), "exit 1"},
		{"a sidecar with an unknown program", asSidecar(command("sh", "-c", "./proxy; exit 1")), unknown},
	} {
		t.Run(c.name, func(t *testing.T) { assert.Equal(t, c.want, outcome(c.container)) })
	}
}

func TestShellOptions(t *testing.T) {
	const failsMidway = "false; exit 3"
	for _, c := range []struct {
		name string
		args []string
		want string
	}{
		{"only -c", []string{"-c", failsMidway}, "exit 3"},
		{"a group of flags", []string{"-ec", failsMidway}, "exit 1"},
		{"separate flags", []string{"-c", "-e", failsMidway}, "exit 1"},
		{"a flag that is turned off", []string{"-e", "+e", "-c", failsMidway}, "exit 3"},
		{"a named option", []string{"-o", "errexit", "-c", failsMidway}, "exit 1"},
		{"a named option after flags", []string{"-euo", "pipefail", "-c", failsMidway}, "exit 1"},
		{"set in a login shell", []string{"-lc", "set -e; " + failsMidway}, "exit 1"},
		{"the end of the options", []string{"-c", "--", failsMidway}, "exit 3"},
		{"arguments of the script", []string{"-c", failsMidway, "name", "argument"}, "exit 3"},
		{"the longest script", []string{"-c", padded("exit 3", longestScript)}, "exit 3"},
		{"a script that is too long", []string{"-c", padded("exit 3", longestScript+1)}, unknown},
		{"a carriage return", []string{"-c", "sleep 1\r\nexit 3"}, unknown},
		{"no arguments", nil, unknown},
		{"a script file", []string{"true"}, unknown},
		{"no script", []string{"-c"}, `exit 2, assuming that the command is broken (nothing follows "-c")`},
		{"no script after the end of the options", []string{"-c", "--"}, unknown},
		{"no name after -o", []string{"-c", "-o"}, unknown},
		{"an unknown named option", []string{"-o", "noexec", "-c", "exit 3"}, unknown},
		{"an unknown option that looks like a script", []string{"-c", "-n; exit 3"}, unknown},
		{"an unknown option with a plus", []string{"-c", "+n; exit 3"}, unknown},
		{"a lone minus", []string{"-", "-c", "exit 3"}, unknown},
		{"a lone plus", []string{"+", "-c", "exit 3"}, unknown},
	} {
		t.Run(c.name, func(t *testing.T) {
			container := &pod.Container{Command: []string{"bash"}, Args: c.args}
			assert.Equal(t, c.want, outcome(container))
		})
	}
}

func TestReferencesToVariables(t *testing.T) {
	seven := pod.EnvVar{Name: "N", Value: "7"}
	secret := pod.EnvVar{Name: "N", ValueFrom: &pod.EnvVarSource{}}
	for _, c := range []struct {
		name, word string
		env        []pod.EnvVar
		want       string
	}{
		{"a value", "a$(N)b$(N)", []pod.EnvVar{seven}, "a7b7"},
		{"an undefined variable", "$(M)", []pod.EnvVar{seven}, "$(M)"},
		{"an escaped reference", "$$(N)", []pod.EnvVar{seven}, "$(N)"},
		{"a reference to an earlier variable", "$(M)", []pod.EnvVar{seven, {Name: "M", Value: "$(N)s"}}, "7s"},
		{"a reference to a later variable", "$(M)", []pod.EnvVar{{Name: "M", Value: "$(N)s"}, seven}, "$(N)s"},
		{"a value from elsewhere", "$(N)", []pod.EnvVar{secret}, "<value of N>"},
		{"a value from elsewhere overrides", "$(N)", []pod.EnvVar{seven, secret}, "<value of N>"},
		{"the longest word", padded("$(N)", longestScript), []pod.EnvVar{seven}, "7"},
		{"a word that is too long", padded("$(N)", longestScript+1), []pod.EnvVar{seven}, "$(N)"},
		{"the longest value", "$(N)", []pod.EnvVar{{Name: "N", Value: padded("7", longestScript)}}, "7"},
		{"a value that is too long", "$(N)", []pod.EnvVar{{Name: "N", Value: padded("7", longestScript+1)}}, "$(N)"},
	} {
		t.Run(c.name, func(t *testing.T) {
			printed := logAtIndex(-1, withEnv(command("echo", c.word), c.env...))
			assert.Equal(t, c.want, strings.TrimSpace(printed))
		})
	}
}
