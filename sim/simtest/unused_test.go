package simtest_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/setup"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/workload"
)

// logKeeper keeps what a test logs.
type logKeeper struct {
	testing.TB
	text string
}

func (l *logKeeper) Log(args ...any) { l.text += fmt.Sprintln(args...) }

func TestMisspeltFaultFailsTheTest(t *testing.T) {
	for want, fault := range map[string]sim.Fault{
		`Faults[0].Kind: Unsupported value: "pods": supported values: ["Job" "Pod" "CronJob" "Event"]`:   {Kind: "pods"},
		`Faults[0].Verb: Unsupported value: "update": supported values: ["get" "create" "update status"`: {Verb: "update"},
		`Faults[0].Component: Unsupported value: "scheduler": supported values: ["job-controller"`:       {Component: "scheduler"},
	} {
		p := printed(t, func(t testing.TB) { simtest.New(t, sim.Config{Faults: []sim.Fault{fault}}) })
		assert.True(t, p.failed)
		assert.Contains(t, p.out, want)
	}
}

func TestValidFaultIsNotLogged(t *testing.T) {
	for _, fault := range []sim.Fault{{Component: sim.ComponentKubelet, Verb: sim.VerbUpdateStatus, Kind: "Pod", Last: 1}, {Last: 1}} {
		log := &logKeeper{TB: t}
		cfg := sim.Config{Faults: []sim.Fault{fault}, Workload: workload.Succeed()}
		simtest.Run(log, simtest.New(log, cfg, job.New("pi", "perl")))
		assert.Empty(t, log.text)
	}
}

func TestConfigAndTheClusterDocumentSupportTheSameFaults(t *testing.T) {
	for key, fault := range map[string]sim.Fault{"component": {Component: "x"}, "verb": {Verb: "x"}, "kind": {Kind: "x"}} {
		_, err := setup.Parse("cluster.yaml", []byte("{apiVersion: jobsim.dev/v1alpha1, kind: Cluster, faults: [{"+key+": x}]}"))
		require.Error(t, err)
		_, supported, _ := strings.Cut(err.Error(), "supported values: ")
		_, err = sim.New(sim.Config{Faults: []sim.Fault{fault}})
		assert.ErrorContains(t, err, "["+strings.ReplaceAll(supported, ",", "")+"]")
	}
}

// A wrong key fails no test by itself, so the rows of a table can share a workload.
func TestUnusedListsAWrongKey(t *testing.T) {
	ok := workload.Succeed()
	for name, c := range map[string]struct {
		work   workload.Workload
		unused int
	}{
		"container":       {workload.PerContainer(map[string]workload.Workload{"pi": ok}).Else(ok), 0},
		"wrong container": {workload.PerContainer(map[string]workload.Workload{"main": ok}).Else(ok), 1},
		"Job":             {workload.PerJob(map[string]workload.Workload{"pi": ok}).Else(ok), 0},
		"wrong Job":       {workload.PerJob(map[string]workload.Workload{"pie": ok}).Else(ok), 1},
		"index":           {workload.PerIndex(map[int]workload.Workload{0: ok}).Else(ok), 0},
		"wrong index":     {workload.PerIndex(map[int]workload.Workload{1: ok}).Else(ok), 1},
	} {
		t.Run(name, func(t *testing.T) {
			j := job.New("pi", "perl").WithCompletions(1)
			j.Spec.CompletionMode = new(job.Indexed)
			cluster := simtest.New(t, sim.Config{Workload: c.work}, j)
			require.NoError(t, cluster.RunFor(time.Minute))
			assert.Len(t, cluster.Unused(), c.unused)
		})
	}
}
