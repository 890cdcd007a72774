package lint

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/job"
)

func TestTrialCount(t *testing.T) {
	app := job.New("app", "app:1")
	for name, c := range map[string]struct {
		job  *job.Job
		want int64
	}{
		"one pod":           {app, 20},
		"no completions":    {app.WithCompletions(0), 20},
		"12,500 pods":       {app.WithCompletions(12_500), 20},
		"12,501 pods":       {app.WithCompletions(12_501), 19},
		"a wide work queue": {app.WithParallelism(50_000), 5},
		"a million pods":    {app.WithCompletions(1_000_000), 1},
	} {
		assert.Equal(t, c.want, (&subject{job: c.job}).trialCount(), name)
	}
}
