package lint_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/sim/lint"
)

func TestFieldsThatAReleaseLacks(t *testing.T) {
	const (
		policy       = "podFailurePolicy: {rules: [{action: Ignore, onPodConditions: [{type: DisruptionTarget}]}]},"
		policyField  = "spec.jobTemplate.spec.podFailurePolicy"
		dailyAtEight = "schedule: '0 8 * * *'"
	)
	release := func(minor int) lint.Checker { return lint.Checker{Kubernetes: minor} }
	checkRule(t, lint.UnsupportedField, []ruleCase{
		{name: "no release is named", input: cronText(dailyAtEight, policy, app)},
		{name: "the policy is dropped unchecked", input: cronText(dailyAtEight, policy, app), checker: release(25),
			want: anError(policyField, "this needs Kubernetes 1.26, but the target is 1.25", "podFailurePolicy, before 1.26: The field is dropped.")},
		{name: "a condition has no status", input: cronText(dailyAtEight, policy, app), checker: release(26),
			want: anError(policyField+".rules[0].onPodConditions[0].status", "this needs Kubernetes 1.34, but the target is 1.26",
				"Leaving out onPodConditions[].status in a CronJob, before 1.34: The CronJob is refused.")},
		{name: "a condition has a status", input: cronText(dailyAtEight, strings.Replace(policy, "type:", "status: 'True', type:", 1), app), checker: release(26)},
		{name: "a plain Job", input: jobText("completionMode: NonIndexed, suspend: false,", app), checker: release(20)},
		{name: "a postStart hook", input: jobText("", mainWith("lifecycle: {postStart: {exec: {command: [a]}}}")), checker: release(29)},
		{name: "a preStop command", input: jobText("", mainWith("lifecycle: {preStop: {exec: {command: [a]}}}")), checker: release(29)},
	})
}

func TestVersionOfACronJob(t *testing.T) {
	removed := func(severity lint.Severity) []lint.Finding {
		return []lint.Finding{{
			Rule: lint.RemovedAPI, Severity: severity, Kind: "CronJob", Namespace: "default", Name: "nightly", Field: "apiVersion",
			Message:    "a current cluster refuses this manifest; write a CronJob of batch/v1",
			Arithmetic: "batch/v1beta1 CronJob was removed in Kubernetes 1.25",
		}}
	}
	for _, c := range []struct {
		name, apiVersion string
		release          int
		want             []lint.Finding
	}{
		{"the beta is the only version", "batch/v1beta1", 20, removed(lint.Note)},
		{"the beta is removed", "batch/v1beta1", 25, removed(lint.Error)},
		{"no version stands for batch/v1", "", 20, []lint.Finding{{
			Rule: lint.UnsupportedField, Severity: lint.Error, Kind: "CronJob", Namespace: "default", Name: "nightly", Field: "apiVersion",
			Message:    "this needs Kubernetes 1.21, but the target is 1.20",
			Arithmetic: "CronJob in batch/v1, before 1.21: Use batch/v1beta1.",
		}}},
	} {
		t.Run(c.name, func(t *testing.T) {
			nightly := scheduled("@daily", func(o *cronjob.CronJob) { o.TypeMeta = jobsim.TypeMeta{APIVersion: c.apiVersion, Kind: "CronJob"} })
			found, err := lint.Checker{Kubernetes: c.release}.Check(t.Context(), []jobsim.Object{nightly})
			require.NoError(t, err)
			assert.Equal(t, c.want, found)
		})
	}
}

func TestPodFieldsThatAReleaseLacks(t *testing.T) {
	const fromFile = "env: [{name: A, value: a}, {name: B, valueFrom: {fileKeyRef: {volumeName: v, path: p, key: K}}}]"
	unsupported := func(input string, minor int) (fields []string) {
		found, err := lint.Checker{Kubernetes: minor}.Check(t.Context(), read(t, input))
		require.NoError(t, err)
		for _, f := range found {
			if f.Rule == lint.UnsupportedField {
				fields = append(fields, f.Field)
			}
		}
		return fields
	}
	for _, c := range []struct {
		pod, field string
		since      int
	}{
		{"hostUsers: false, " + app, "hostUsers", 33},
		{"resources: {limits: {memory: 8Gi}}, " + app, "resources", 34},
		{"resources: {requests: {cpu: 1}}, " + app, "resources", 34},
		{"resourceClaims: [{name: gpu, resourceClaimTemplateName: gpu}], " + app, "resourceClaims", 34},
		{"volumes: [{name: v, emptyDir: {}}, {name: m, image: {reference: 'model:1'}}], " + app, "volumes[1].image", 35},
		{"volumes: [{name: v, emptyDir: {}}], " + mainWith(fromFile), "containers[0].env[1].valueFrom.fileKeyRef", 35},
	} {
		for prefix, input := range map[string]string{"": jobText("", c.pod), "spec.jobTemplate.": cronText("schedule: '@daily'", "", c.pod)} {
			assert.Equal(t, []string{prefix + "spec.template.spec." + c.field}, unsupported(input, c.since-1))
			assert.Empty(t, unsupported(input, c.since), c.field)
			assert.Empty(t, unsupported(input, 0), c.field)
		}
	}
	harmless := "hostUsers: true, resources: {}, resourceClaims: [], " + mainWith("resources: {limits: {cpu: 1}}")
	assert.Empty(t, unsupported(jobText("", harmless), 30))
}
