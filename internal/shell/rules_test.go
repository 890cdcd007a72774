package shell_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/shell"
	"github.com/jobsim/jobsim/pod"
)

func TestRulesV2(t *testing.T) {
	checkScripts(t, "sh", shell.V2, []scriptCase{
		{"echo $A >&2; sleep 2; exit 255", "exit 255 after 2s"},
		{"false && sleep 9; exit 3; sleep 9", "exit 3"},
		{"tail -f /log", "hang"}, // these rules state no assumptions
		{"date -R -I", "exit 0"},
		{"exit 256", unknown},
		{"exit -1", unknown},
		{"exit now", unknown},
		{"false; exit $?", unknown},
		{"exit 0; ./a", unknown},
		{"true || ./a", unknown},
		{"exit 0; :", unknown},
		{"./a; exit 1", unknown},
		{":", unknown},
		{"set -e", unknown},
		{"exec sleep 1", unknown},
		{"wait", unknown},
		{"sleep", unknown},
		{"sleep 1ms", unknown},
		{"echo a >/dev/null", unknown},
		{"echo 'a", unknown},
	})
}

func TestCommandLinesUnderEarlierRules(t *testing.T) {
	for _, c := range []struct {
		name      string
		container *pod.Container
		v2, v3    string
	}{
		{"a reference", withEnv(command("sleep", "$(N)"), pod.EnvVar{Name: "N", Value: "7"}), unknown, "exit 0 after 7s"},
		{"errexit", command("bash", "-ec", "false; exit 3"), "exit 1", "exit 1"},
		{"a flag with a plus", command("bash", "+e", "-c", "exit 3"), unknown, "exit 3"},
		{"nounset without a variable", command("bash", "-uc", "exit 3"), "exit 3", "exit 3"},
		{"nounset with a variable", command("bash", "-uc", "echo $HOME"), unknown, "exit 0"},
		{"a background job", command("bash", "-c", "sleep 1 &"), unknown, unknown},
		{"wait", command("bash", "-c", "wait"), unknown, unknown},
	} {
		t.Run(c.name, func(t *testing.T) {
			assert.Equal(t, c.v2, outcome(c.container, shell.V2))
			assert.Equal(t, c.v3, outcome(c.container, shell.V3))
		})
	}
}

func TestRulesV2IgnoreXtrace(t *testing.T) {
	c := command("sh", "-xc", "echo a")
	assert.Equal(t, "a", output(c, shell.V2))
	assert.Equal(t, "+ echo a|a", output(c, shell.V3))
}

func execProbe(text string) *pod.Probe {
	p := &pod.Probe{}
	p.Exec = &pod.ExecAction{Command: []string{"sh", "-c", text}}
	return p
}

// probed returns a container with an unknown command and a liveness probe that runs the script.
func probed(text string) *pod.Container {
	return &pod.Container{Command: []string{"server"}, LivenessProbe: execProbe(text)}
}

func TestHasActiveProbe(t *testing.T) {
	for _, c := range []struct {
		name      string
		container *pod.Container
		want      bool
	}{
		{"no probe", command("false"), false},
		{"a probe without a command", &pod.Container{LivenessProbe: &pod.Probe{}}, false},
		{"a probe that succeeds at once", probed("true"), false},
		{"an unknown probe", probed("./check"), false},
		{"a probe that fails", probed("false"), true},
		{"a probe that takes time", probed("sleep 1"), true},
		{"a probe that hangs", probed("sleep infinity"), true},
		{"a startup probe", &pod.Container{StartupProbe: execProbe("false")}, true},
		{"the last probe", &pod.Container{StartupProbe: execProbe("true"), ReadinessProbe: execProbe("false")}, true},
	} {
		t.Run(c.name, func(t *testing.T) { assert.Equal(t, c.want, shell.HasActiveProbe(c.container, shell.Current)) })
	}
}

func TestChangesBetweenRules(t *testing.T) {
	// changes lists the functions that report a change.
	changes := func(c *pod.Container) (names []string) {
		if shell.NewlyFollowed(c) {
			names = append(names, "followed")
		}
		if shell.Corrected(c) {
			names = append(names, "corrected")
		}
		if shell.CorrectedSinceV3(c, true) {
			names = append(names, "as init")
		}
		if shell.CorrectedSinceV3(c, false) {
			names = append(names, "shared")
		}
		return names
	}
	sh := func(text string) *pod.Container { return script("app", "sh", text) }
	for _, c := range []struct {
		name      string
		container *pod.Container
		want      []string
	}{
		{"an unknown program", sh("./a"), nil},
		{"an unknown program with a trap", sh("trap : TERM; ./a"), nil},
		{"plain steps", sh("echo a; sleep 1; exit 3"), []string{"as init"}},
		{"an endless sleep", sh("sleep infinity"), []string{"as init"}},
		{"an endless program", sh("echo a; tail -f /log"), []string{"followed", "as init"}},
		{"a script that V2 does not know", sh("set -e; exit 3"), []string{"corrected", "as init"}},
		{"another exit code", sh("date -R -I"), []string{"corrected", "as init"}},
		{"a script that only V2 knows", sh("sleep() { :; }; sleep infinity"), []string{"followed", "corrected"}},
		{"another exit code in a later step", sh("echo a; sleep 1; date -R -I"), []string{"corrected", "as init"}},
		{"a background job", sh("sleep 1 & wait"), []string{"as init", "shared"}},
		{"a trap that leaves the steps as they are", sh("trap : TERM; sleep infinity"), []string{"followed", "as init", "shared"}},
		{"a probe that all rules know", probed("false"), []string{"followed"}},
		{"a probe that V2 does not know", probed("exit 300"), []string{"corrected"}},
		{"a probe that V3 does not know", probed("sleep 1 & wait"), []string{"as init", "shared"}},
	} {
		t.Run(c.name, func(t *testing.T) { assert.Equal(t, c.want, changes(c.container)) })
	}
}
