package forecast_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim/forecast"
)

func TestActiveListStandsInForTheJobs(t *testing.T) {
	const cronJob = `apiVersion: batch/v1
kind: CronJob
metadata: {name: backup, uid: c, creationTimestamp: "2026-02-01T09:00:00Z"}
spec:
  schedule: "0 3 * * *"
  concurrencyPolicy: %s
  %s
  jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: app}]}}, %s}}
status:
  lastScheduleTime: "2026-03-02T03:00:00Z"
  active: %s
---
`
	const otherJob = `apiVersion: batch/v1
kind: Job
spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: app}]}}}
status: {conditions: [{type: Complete, status: "True", lastTransitionTime: "2026-03-01T03:01:00Z"}]}
metadata: {name: other, uid: o, creationTimestamp: "2026-03-01T03:00:00Z", namespace: %s}`
	const itsPod = `apiVersion: v1
kind: Pod
metadata:
  name: backup-29540340-x
  creationTimestamp: "2026-03-02T03:00:00Z"
  ownerReferences: [{apiVersion: batch/v1, kind: Job, name: backup-29540340, uid: j, controller: true}]
spec: {containers: [{name: main, image: app}]}
status: {phase: %s}`
	const completed = `apiVersion: v1
kind: Event
metadata: {name: e, creationTimestamp: "2026-03-02T03:05:00Z"}
involvedObject: {kind: Job, namespace: default, name: backup-29540340, uid: j}
reason: Completed
message: Job completed
lastTimestamp: "2026-03-02T03:05:00Z"`
	const held, overdue, day = "HeldBack", "AwaitsNextSync", 24 * time.Hour
	const twoDays = "activeDeadlineSeconds: 172800"
	for name, test := range map[string]struct {
		policy, spec, jobSpec, active, more string
		age                                 time.Duration // of the listed Job
		live                                *forecast.Live
		want                                string
	}{
		"only the CronJob":        {want: held},
		"a starting deadline":     {spec: "startingDeadlineSeconds: 300", want: held},
		"no active Job":           {active: "[]", want: overdue},
		"an older Job is listed":  {active: "[{name: backup-29538900}]", want: overdue},
		"no missed run":           {age: 2 * time.Minute},
		"just started":            {age: time.Second},
		"Allow":                   {policy: "Allow", want: overdue},
		"suspended":               {spec: "suspend: true", want: "Suspended"},
		"long past the deadline":  {jobSpec: "activeDeadlineSeconds: 600", age: day + 2*time.Minute, want: overdue},
		"perhaps started late":    {jobSpec: twoDays, age: 3*day + 330*time.Second, want: held},
		"too old even so":         {jobSpec: twoDays, age: 3*day + 331*time.Second, want: overdue},
		"perhaps queued":          {jobSpec: "activeDeadlineSeconds: 600, suspend: true", want: held},
		"a Job in its namespace":  {more: fmt.Sprintf(otherJob, "default"), want: overdue},
		"a Job elsewhere":         {more: fmt.Sprintf(otherJob, "shop"), want: held},
		"a running pod":           {more: fmt.Sprintf(itsPod, "Running"), want: held},
		"a successful pod":        {more: fmt.Sprintf(itsPod, "Succeeded"), want: overdue},
		"an event shows its end":  {more: completed, want: overdue},
		"listed from the cluster": {live: &forecast.Live{}, want: overdue},
	} {
		t.Run(name, func(t *testing.T) {
			active := cmp.Or(test.active, "[{name: backup-29540340, uid: j}]")
			input := fmt.Sprintf(cronJob, cmp.Or(test.policy, "Forbid"), test.spec, test.jobSpec, active) + test.more
			now := time.Date(2026, 3, 2, 3, 0, 0, 0, time.UTC).Add(cmp.Or(test.age, 6*day+6*time.Hour))
			f, err := forecast.Read(forecast.Options{Now: now, Live: test.live}, strings.NewReader(input))
			require.NoError(t, err)
			got := f.CronJobs[0]
			assert.EqualValues(t, test.want, cmp.Or(got.Cause, &forecast.Cause{}).Kind)
			assert.Empty(t, cmp.Or(got.Runs[len(got.Runs)-1].Holdup, &forecast.Cause{}).WaitsFor, "runs hold only facts")
			if name == "just started" {
				assert.Contains(t, f.String(), "diagnose an export of cronjobs,jobs,pods,events")
			}
			if test.want != held {
				return
			}
			assert.Contains(t, f.String(), "is held back if its Job backup-29540340 is still running")
			assert.NotRegexp(t, "controller|assumes that it has ended|next Job", f.String())
			assert.Equal(t, "kubectl get 'cronjobs,jobs,pods,events' -o yaml -n default", got.NextStep)
			assert.Zero(t, got.Next)
			assert.False(t, got.Skipped)
		})
	}
}
