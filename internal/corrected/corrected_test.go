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

func TestInV7(t *testing.T) {
	never := job.New("a", "x")
	one := never.WithRestartPolicy(pod.RestartOnFailure)
	podDeadline := one.WithBackoffLimit(3)
	podDeadline.Spec.Template.Spec.ActiveDeadlineSeconds = new(int64(60))
	const counted, saved = "fail x3", "succeed after 1h checkpoint 1m"
	for name, c := range map[string]struct {
		object          jobsim.Object
		run             string
		preempted, want bool
	}{
		"serial":                      {object: one.WithCompletions(2), run: counted, want: true},
		"work queue":                  {object: one.WithParallelism(2), run: counted, want: true},
		"CronJob":                     {object: cronjob.New("a", "@daily", one.WithCompletions(2)), run: counted, want: true},
		"one pod":                     {object: one, run: counted},
		"one pod, preempted":          {object: one, run: counted, preempted: true, want: true},
		"one pod with a deadline":     {object: podDeadline, run: counted, want: true},
		"one pod, rejected":           {object: one, run: `podRejected A "b", fail, succeed`, want: true},
		"Indexed":                     {object: one.WithCompletions(2).WithCompletionMode(job.Indexed), run: counted},
		"Never":                       {object: never.WithCompletions(2), run: counted, preempted: true},
		"chance":                      {object: one.WithCompletions(2), run: "10% fail"},
		"outage":                      {object: one.WithCompletions(2), run: "fail until 3m, succeed"},
		"checkpoint":                  {object: never.WithCompletions(2), run: saved},
		"checkpoint, preempted":       {object: never.WithCompletions(2), run: saved, preempted: true, want: true},
		"checkpoint of a single task": {object: never, run: saved, preempted: true},
	} {
		cfg := sim.Config{Workload: workload.MustParseRun(c.run)}
		if c.preempted {
			cfg.PreemptEvery = time.Hour
		}
		assert.Equal(t, c.want, InV7(cfg, []jobsim.Object{c.object}), name)
	}
}
