package kubelet

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/backoff"
)

func TestKubeletRestartClearsRun(t *testing.T) {
	entry := backoff.Entry{Delay: time.Minute, Updated: epoch}
	tests := []struct {
		why       string
		run, want Run
	}{
		{"the back-offs are lost", Run{State: Exited, Number: 3, Image: ImagePresent, CrashLoop: entry, ImagePull: entry},
			Run{State: Exited, Number: 3, Image: ImagePresent, Found: true}},
		{"a failed pull is retried", Run{Image: ImageFailed, PullError: "not found", PullFailed: epoch}, Run{Found: true}},
		{"a stop is forgotten", Run{State: Running, Stopping: true, StopOrdered: epoch, PodGraceSeconds: 30, Replacing: true, Marked: true},
			Run{State: Running}},
	}
	for _, test := range tests {
		test.run.Restart()
		assert.Equal(t, test.want, test.run, test.why)
	}
	assert.NotPanics(t, (*Run)(nil).Restart)
}

func TestKubeletRestartResetsProbes(t *testing.T) {
	tests := []struct {
		why    string
		state  RunState
		now    float64
		want   Probing
		result ProbeResult
	}{
		{"after 10s, a container must pass its startup probe again", Running, 10, Probing{Kind: StartupProbe}, ProbeUnknown},
		{"after 10s, a container is not ready", Running, 10, Probing{Kind: ReadinessProbe}, ProbeFailure},
		{"after over 10s, a container counts as started", Running, 10.1, Probing{Kind: StartupProbe, run: 2, isHeld: true}, ProbeSuccess},
		{"after over 10s, a container counts as live", Running, 10.1, Probing{Kind: LivenessProbe, run: 2}, ProbeSuccess},
		{"after over 10s, a container is as ready as its pod", Running, 10.1, Probing{Kind: ReadinessProbe, run: 2}, ProbeAsPod},
		{"a container that has exited keeps its result", Exited, 60, Probing{Kind: LivenessProbe}, ProbeFailure},
	}
	for _, test := range tests {
		// The kubelet knows the start time only in whole seconds.
		r := Run{State: test.state, Number: 2, StartedAt: sec(0.5), Startup: ProbeFailure, Liveness: ProbeFailure, Readiness: ProbeSuccess}
		p := Probing{Kind: test.want.Kind, run: 1, latest: ProbeFailure, times: 2, isHeld: true}
		p.Restart(&r, sec(test.now))
		assert.Equal(t, test.want, p, test.why)
		assert.Equal(t, test.result, *p.result(&r), test.why)
	}
}

func TestProbeRestartIgnoresInvalidArguments(t *testing.T) {
	r := Run{State: Running}
	(*Probing)(nil).Restart(&r, epoch)
	(&Probing{Kind: ReadinessProbe + 1}).Restart(&r, epoch)
	assert.Equal(t, Run{State: Running}, r)

	p := Probing{Kind: StartupProbe, times: 2}
	p.Restart(nil, epoch)
	assert.Equal(t, Probing{Kind: StartupProbe, times: 2}, p)
}
