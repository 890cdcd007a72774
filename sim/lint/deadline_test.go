package lint_test

import (
	"cmp"
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim/lint"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestAnnotatedRunTimeBesideUnknownContainers(t *testing.T) {
	const (
		manifest = "{apiVersion: batch/v1, kind: Job, metadata: {name: j, annotations: {jobsim.dev/run-time: %s}}, spec: {activeDeadlineSeconds: 3600, %s " +
			"template: {spec: {restartPolicy: Never, %s initContainers: [{name: first, image: 'x:1', %s}], containers: [{name: main, image: 'x:1'}]}}}}"
		sidecar, sleeper = "restartPolicy: Always", "command: [sh, -c, 'sleep 1800; ./dump']"
		tooLong          = "because of its annotated run time, a pod takes at least 2h0m0s, and the deadline is 1h0m0s"
	)
	for name, c := range map[string]struct {
		runTime, spec, podSpec, first string
		work                          workload.Workload
		want                          string
	}{
		"an init container":          {want: tooLong},
		"a sidecar":                  {first: sidecar, want: tooLong},
		"a shared process namespace": {first: sidecar, podSpec: "shareProcessNamespace: true,", want: tooLong},
		"two pods in a row": {runTime: "40m", spec: "completions: 2,",
			want: "because of its annotated run time, a pod takes at least 40m0s, 2 pods run one after the other, and the deadline is 1h0m0s"},
		"a sleep before the work": {runTime: "40m", first: sleeper,
			want: "because of its annotated run time and the sleeps in its commands, a pod takes at least 1h10m0s, and the deadline is 1h0m0s"},

		"the work fits":                 {runTime: "59m58s"},
		"a sleep that may be cut short": {runTime: "40m", first: sleeper, podSpec: "shareProcessNamespace: true,"},
		"no completions":                {spec: "completions: 0,"},
		"no parallelism":                {spec: "parallelism: 0,"},
		"a workload":                    {work: workload.Succeed()},
		"a workload without trials":     {work: workload.Succeed(), podSpec: "securityContext: {runAsNonRoot: true, runAsUser: 0},"},
		"a work queue":                  {runTime: "40m", spec: "parallelism: 3,"},
		"a successPolicy":               {runTime: "40m", spec: "completions: 3, completionMode: Indexed, successPolicy: {rules: [{succeededCount: 1}]},"},
	} {
		t.Run(name, func(t *testing.T) {
			objects := read(t, fmt.Sprintf(manifest, cmp.Or(c.runTime, "2h"), c.spec, c.podSpec, c.first))
			findings, err := lint.Checker{Workload: c.work}.Check(t.Context(), objects)
			require.NoError(t, err)
			got := ""
			for _, f := range findings {
				if f.Rule == lint.DeadlineTooShort {
					got = f.Arithmetic
				}
			}
			assert.Equal(t, c.want, got)
		})
	}
}
