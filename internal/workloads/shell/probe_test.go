package shell_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/workloads/shell"
	"github.com/jobsim/jobsim/pod"
)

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
	glued := &pod.Probe{}
	glued.Exec = &pod.ExecAction{Command: []string{"sh -c", "pg_isready"}}
	for _, c := range []struct {
		name      string
		container *pod.Container
		want      bool
	}{
		{"no probe", command("false"), false},
		{"a probe without a command", &pod.Container{LivenessProbe: &pod.Probe{}}, false},
		{"a probe that succeeds at once", probed("true"), false},
		{"an unknown probe", probed("./check"), false},
		{"a probe that cannot start", &pod.Container{LivenessProbe: glued}, false},
		{"a probe that fails", probed("false"), true},
		{"a probe that takes time", probed("sleep 1"), true},
		{"a probe that hangs", probed("sleep infinity"), true},
		{"a startup probe", &pod.Container{StartupProbe: execProbe("false")}, true},
		{"the last probe", &pod.Container{StartupProbe: execProbe("true"), ReadinessProbe: execProbe("false")}, true},
	} {
		t.Run(c.name, func(t *testing.T) { assert.Equal(t, c.want, shell.HasActiveProbe(c.container)) })
	}
}
