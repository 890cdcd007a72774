package laws

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/ordinary"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/forecast"
	"github.com/jobsim/jobsim/sim/workload"
)

// An export does not show a pod that a disruption has removed, saved work, the failures of a probe, the order of pods
// that start together, or when a pod's deadline or end has begun to stop a container. So the Jobs have none of those.
func TestAForecastWithTheWorkloadEndsAsTheRunDoes(t *testing.T) {
	compared := 0
	for seed, j := range jobs(200) {
		j.Parallelism, j.PodDeadline = 1, nil
		j.Containers = slices.DeleteFunc(j.Containers, func(c ordinary.Container) bool { return c.Kind == ordinary.Sidecar })
		for i, c := range j.Containers {
			if c.Kind == ordinary.Init { // after its failure, a forecast may be late by a back-off or a grace period
				j.Containers[i].Script, j.Containers[i].Own = "", &ordinary.Run{Work: time.Minute}
			}
		}
		withoutChance(&j)
		for _, run := range j.Runs() {
			run.Checkpoint = 0
			if slices.Contains([]string{"preempted", "evicted", "drained", "deleted"}, run.Trouble) {
				run.Trouble = "fail"
			}
			if strings.Contains(run.Responses, "onProbe") {
				run.Responses = ""
			}
		}
		compared += checkForecast(t, seed, j, ordinary.Config(j).Workload)
	}
	assert.Greater(t, compared, 150)
}

// The export shows how long the init container took, and the annotation gives the time of the regular containers.
func TestAForecastFromTheAnnotationEndsAsTheRunDoes(t *testing.T) {
	compared := 0
	for seed, j := range jobs(60) {
		j.RunTime, j.General, j.PodDeadline = 25*time.Minute, ordinary.Run{}, nil
		for i := range j.Containers {
			c := &j.Containers[i]
			if c.Own = nil; c.Kind == ordinary.Init {
				c.Script, c.Own = "", &ordinary.Run{Work: 10 * time.Minute}
			}
		}
		compared += checkForecast(t, seed, j, nil)
	}
	assert.Greater(t, compared, 45)
}

// checkForecast exports the Job after two thirds of its run, and compares the forecast with the whole run. w may be nil.
// It returns 1 if it could compare them, and otherwise 0.
func checkForecast(t *testing.T, seed uint64, j ordinary.Job, w workload.Workload) (compared int) {
	t.Helper()
	whole := runAlone(t, j, patience)
	if !hasFinished(whole) {
		return 0
	}
	c := newCluster(t, ordinary.Config(j))
	runIn(t, c, j, whole.Duration*2/3)
	if slices.ContainsFunc(c.Pods(""), func(p *pod.Pod) bool { return p.DeletionTimestamp != nil }) {
		return 0 // a forecast lets such a pod use its whole grace period
	}
	export, err := json.Marshal(map[string]any{"apiVersion": "v1", "kind": "List", "items": slices.Concat(c.Objects("Job", ""), c.Objects("Pod", ""))})
	require.NoError(t, err)
	f, err := forecast.Read(forecast.Options{Now: c.Now(), Workload: w, AllowUnmatched: true}, bytes.NewReader(export))
	require.NoError(t, err, "seed %d\n%s", seed, j)
	got := f.Jobs[0]
	if got.Status == forecast.Unknown {
		return 0
	}
	const rounding = 3 * time.Second // an export has whole seconds
	assert.Equal(t, whole.Reason, got.Reason, "seed %d\n%s", seed, j)
	assert.WithinDuration(t, sim.DefaultStart.Add(whole.Duration), got.End, rounding, "seed %d\n%s", seed, j)
	return 1
}
