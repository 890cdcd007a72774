package setup

import (
	"io"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kubectl"
)

func TestPatchStepActsAsKubectlPatch(t *testing.T) {
	for _, with := range []string{
		`{}`,
		`{spec: {backoffLimit: 3.0}}`,
		`{spec: {backoffLimit: 1e2}}`,
		`{spec: {backoffLimit: -1}}`,
		`{spec: {backoffLimit: null}}`,
		`{spec: {completions: 7}}`,
		`{spec: null}`,
		`{metadata: {name: other}}`,
		`{metadata: {resourceVersion: "99"}}`,
		`{metadata: {annotations: {a: "on", b: "1.0", c: "é\n"}}}`,
		`{spec: {template: {spec: {containers: [{image: x}]}}}}`,
		`{spec: {template: {spec: {containers: [{name: pi, resources: {requests: {cpu: 0.50}}}]}}}}`,
	} {
		t.Run(with, func(t *testing.T) {
			var byStep, byKubectl sim.Cluster
			for _, cluster := range []*sim.Cluster{&byStep, &byKubectl} {
				require.NoError(t, cluster.Reset(sim.Config{}))
				require.NoError(t, cluster.Create(job.New("pi", "perl").WithSuspend(true)))
			}
			stepErr := ApplyStep(&byStep, "step", []byte("{patch: job/pi, with: "+with+"}"))
			kubectlErr := kubectl.Run(&byKubectl, io.Discard, "patch", "job/pi", "-p", with)
			assert.Equal(t, byKubectl.Job("", "pi"), byStep.Job("", "pi"))
			if kubectlErr == nil {
				assert.NoError(t, stepErr)
				return
			}
			var want, got *kubectl.Error
			require.ErrorAs(t, kubectlErr, &want)
			require.ErrorAs(t, stepErr, &got)
			assert.Equal(t, want, got)
		})
	}
}

// An object can be deleted before the time of its step.
func TestPatchStepOfAMissingObject(t *testing.T) {
	c, err := sim.New(sim.Config{})
	require.NoError(t, err)
	for _, kind := range []string{"Job", "CronJob", "Pod"} {
		err := patched(target{kind: kind, name: "gone"}, "{}")(c, "")
		assert.True(t, kubectl.IsNotFound(err), kind)
		assert.EqualError(t, err, kubectl.Run(c, io.Discard, "patch", kind, "gone", "-p", "{}").Error())
	}
}
