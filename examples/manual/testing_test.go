// Package demo runs the Go code that README.md and the pages in docs show.
package demo

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestOneJob(t *testing.T) {
	j := job.New("pi", "perl:5.34").WithCompletions(3).WithActiveDeadlineSeconds(150)
	r := simtest.RunJob(t, j, workload.MustParseRun("succeed after 1m"))

	assert.Equal(t, job.ReasonDeadlineExceeded, r.Reason, r)
	assert.Equal(t, 2, r.Succeeded)
}

func TestManifest(t *testing.T) {
	c := simtest.Run(t, simtest.Load(t, "../manifests/flaky.yaml"))
	assert.Equal(t, job.Complete, c.Result("default", "flaky").Status)
}

func TestDisruption(t *testing.T) {
	config := sim.Config{
		Nodes:    []sim.Node{{Name: "a"}, {Name: "b"}},
		Workload: workload.MustParseRun("succeed after 10m"),
	}
	c := simtest.New(t, config, job.New("pi", "perl:5.34").WithBackoffLimit(0))
	c.At(time.Minute, func(c *sim.Cluster) error { return c.DrainNode("a") })

	r := simtest.Run(t, c).Result("default", "pi")
	assert.Equal(t, job.ReasonBackoffLimitExceeded, r.Reason, r)
}
