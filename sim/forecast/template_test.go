package forecast_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/forecast"
)

// A webhook may repair each pod, so a mistake in the template counts only until the export shows more.
func TestStartedPodsOutweighTheTemplate(t *testing.T) {
	const fine = "resources: {limits: {memory: 512Mi}}"
	for mistake, spoil := range map[string]*strings.Replacer{
		"a tiny limit":  strings.NewReplacer("512Mi", "512"),
		"a refused pod": strings.NewReplacer("restartPolicy: Never", "restartPolicy: Never, resources: {requests: {memory: 1Mi}}"),
	} {
		for name, test := range map[string]struct {
			job       testJob
			completes bool
		}{
			"a pod runs":                 {job: testJob{pods: pods(succeededPod(0, 100), runningPod(101))}, completes: true},
			"between two pods":           {job: testJob{pods: pods(succeededPod(0, 100))}, completes: true},
			"a repaired pod is starting": {job: testJob{pods: pods(waitingPod(149, "ContainerCreating"))}, completes: true},
			"the pods are gone":          {job: testJob{succeeded: 1}, completes: true},
			"there has been no pod":      {},
		} {
			t.Run(mistake+"/"+name, func(t *testing.T) {
				j := test.job
				j.spec, j.main = "completions: 3", script("sleep 100")+", "+fine
				template := spoil.Replace(strings.TrimSuffix(j.yaml(), j.podsYAML()))
				f := read(t, forecast.Options{Now: at(150)}, template+j.podsYAML())
				assert.Equal(t, test.completes, f.Jobs[0].Status == job.Complete, f)
				assert.Equal(t, !test.completes, strings.Contains(f.String(), "In its pod template, "), f)
			})
		}
	}
}
