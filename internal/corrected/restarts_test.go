package corrected

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestInRestarts(t *testing.T) {
	never := job.New("a", "x")
	one := never.WithRestartPolicy(pod.RestartOnFailure)
	indexed := one.WithCompletions(2).WithCompletionMode(job.Indexed)
	sidecar := job.New("a", "x")
	sidecar.Spec.Template.Spec.InitContainers = []pod.Container{{Name: "proxy", RestartPolicy: new(pod.RestartAlways)}}
	withRule := func(action pod.ContainerRestartRuleAction) *job.Job {
		j := job.New("a", "x")
		j.Spec.Template.Spec.Containers[0].RestartPolicyRules = []pod.ContainerRestartRule{{Action: action}}
		return j
	}
	for name, c := range map[string]struct {
		object     jobsim.Object
		run        string
		start, max time.Duration
		want       bool
	}{
		"four minutes":       {object: one, run: "fail after 4m", want: true},
		"ten minutes":        {object: one, run: "fail after 10m", want: true},
		"shorter":            {object: one, run: "fail after 239s"},
		"longer":             {object: one, run: "fail after 601s"},
		"range":              {object: one, run: "fail after 1s..1h", want: true},
		"shorter and longer": {object: one, run: "fail after 1s, fail after 1h"},
		"later attempt":      {object: one, run: "fail x6 after 1s, fail after 5m, succeed", want: true},
		"last attempt":       {object: one, run: "fail x6 after 1s, fail after 5m", want: true},
		"long success":       {object: one, run: "10% fail after 5s else succeed after 8m"},
		"slow start":         {object: one, run: "fail after 3m", start: time.Minute, want: true},
		"long maximum":       {object: one, run: "fail after 8m", max: 10 * time.Minute},
		"short maximum":      {object: one, run: "fail after 6m", max: time.Minute},
		"unknown length":     {object: one, run: "fail after 1h checkpoint 1m", want: true},
		"Never":              {object: never, run: "fail after 8m"},
		"Indexed":            {object: indexed, run: "fail after 8m", want: true},
		"Indexed, shorter":   {object: indexed, run: "fail after 1m"},
		"CronJob":            {object: cronjob.New("a", "@daily", one), run: "fail after 8m", want: true},
		"sidecar":            {object: sidecar, run: "succeed after 8m", want: true},
		"restart rule":       {object: withRule(pod.ActionRestart), run: "fail after 8m", want: true},
		"restart of all":     {object: withRule(pod.ActionRestartAllContainers), run: "fail after 1m", want: true},
	} {
		cfg := sim.Config{Workload: workload.MustParseRun(c.run), Latency: sim.Latency{Start: c.start}}
		cfg.Kubelet.CrashLoop.Max = c.max
		assert.Equal(t, c.want, InRestarts(cfg, []jobsim.Object{c.object}), name)
	}
}
