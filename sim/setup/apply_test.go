package setup_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/setup"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestApplyStep(t *testing.T) {
	c, err := sim.New(sim.Config{Workload: workload.Hang(), Nodes: []sim.Node{{Name: "east"}}})
	require.NoError(t, err)
	require.NoError(t, c.Create(job.New("pi", "perl")))
	require.NoError(t, c.RunFor(time.Minute))
	for step, want := range map[string]string{
		"":                                     "body: has 0 steps",
		"loseNode: east\n---\nloseNode: east":  "body: has 2 steps",
		"[{loseNode: east}]":                   "a step needs one of these verbs",
		"{looseNode: east}":                    `body:1: step: looseNode: Forbidden: unknown verb "looseNode"`,
		"{loseNode: west}":                     `there is no such node: supported values: "east"`,
		"{addNode: east}":                      "a node with this name already exists",
		"{loseNode: east, at: 1m}":             `unknown field "at"`,
		"{loseNode: east, evict: job/pi}":      `unknown field "evict"`,
		"{evict: job/tau}":                     "body:1: there is no job/tau in namespace default",
		"{evict: job/pi, namespace: accounts}": "there is no job/pi in namespace accounts",
	} {
		assert.ErrorContains(t, setup.ApplyStep(c, "body", []byte(step)), want, step)
	}
	require.NoError(t, c.RunFor(time.Hour))
	assert.Equal(t, 1, c.Result("", "pi").Pods, "a refused step changes nothing")

	for _, step := range []string{"{addNode: west}", `{"loseNode": "east"}`, "{cordonNode: west}", "uncordonNode: west"} {
		require.NoError(t, setup.ApplyStep(c, "body", []byte(step)), step)
	}
	require.NoError(t, c.RunFor(time.Hour))
	assert.Equal(t, "west", c.PodOf("", "pi", 2).Spec.NodeName)
}
