package lint_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/lint"
	"github.com/jobsim/jobsim/sim/manifest"
	"github.com/jobsim/jobsim/sim/workload"
)

const (
	app     = "containers: [{name: main, image: app}]"
	endless = "{name: tail, image: app, command: [tail, -f, /log]}"
)

func jobText(spec, pod string) string {
	return "{apiVersion: batch/v1, kind: Job, metadata: {name: a}, spec: " + jobSpecText(spec, pod) + "}"
}

func jobSpecText(spec, pod string) string {
	return "{" + spec + " template: {spec: {restartPolicy: Never, " + pod + "}}}"
}

func cronText(cron, spec, pod string) string {
	return "{apiVersion: batch/v1, kind: CronJob, metadata: {name: a}, spec: {" + cron + ", jobTemplate: {spec: " + jobSpecText(spec, pod) + "}}}"
}

func read(t *testing.T, text string) []jobsim.Object {
	r, err := manifest.Read("in.yaml", []byte(text))
	require.NoError(t, err, text)
	return r.Objects
}

// brief returns "severity rule field" for each finding, with the start of pod fields left out.
func brief(t *testing.T, c lint.Checker, text string) string {
	found, err := c.Check(t.Context(), read(t, text))
	require.NoError(t, err)
	var lines []string
	for _, f := range found {
		field := strings.TrimPrefix(strings.TrimPrefix(f.Field, "spec.jobTemplate."), "spec.template.spec.")
		lines = append(lines, fmt.Sprint(f.Severity, " ", f.Rule, " ", field))
	}
	return strings.Join(lines, "; ")
}

func TestSeveritiesAndFields(t *testing.T) {
	const (
		forbid   = "schedule: '*/5 * * * *', concurrencyPolicy: Forbid"
		starves  = "forbid-starves spec.concurrencyPolicy"
		mayHang  = "note forbid-no-deadline spec.concurrencyPolicy"
		sleeps   = "containers: [{name: main, image: app, command: [sleep, '400']}]"
		beside   = "containers: [{name: main, image: app}, " + endless + "]"
		unwell   = "Probe: {exec: {command: [/bin/false]}}"
		nonRoot  = "securityContext: {runAsNonRoot: true, runAsUser: 0}, "
		berlin   = "timeZone: Europe/Berlin, schedule: "
		dstFound = "note clock-change spec.schedule"
	)
	for _, c := range []struct{ text, do, want string }{
		{cronText("schedule: '0 0 31 2 *'", "", app), "", "note never-fires spec.schedule"},
		{cronText("schedule: '0 0 31 4 *', startingDeadlineSeconds: 0", "", app), "", "note never-fires spec.schedule"},
		{cronText("schedule: '0 0 31 2 *', suspend: true", "", app), "", ""},
		{cronText("schedule: '0 0 * * *', startingDeadlineSeconds: 0", "", app), "", "error never-fires spec.startingDeadlineSeconds"},

		{jobText("activeDeadlineSeconds: 600,", app), "", ""},
		{jobText("activeDeadlineSeconds: 700,", app), "succeed after 1m", ""},
		{cronText("schedule: '@daily'", "activeDeadlineSeconds: 600,", app), "", ""},
		{jobText("activeDeadlineSeconds: 600, backoffLimit: 6,", app), "", "note limit-unreachable spec.backoffLimit"},
		{jobText("activeDeadlineSeconds: 300,", sleeps), "", "error deadline-too-short spec.activeDeadlineSeconds"},
		{jobText("activeDeadlineSeconds: 500, backoffLimit: 2,", sleeps), "", ""},

		{cronText(forbid, "", app), "fail", mayHang},
		{cronText(forbid, "", app), "succeed after 4m", mayHang},
		{cronText(forbid, "", app), "succeed after 1m..6m", "error " + starves},
		{cronText(forbid, "", app), "30% fail after 4m else succeed after 2m", "note " + starves},
		{cronText(forbid, "", sleeps), "", "error " + starves},

		{jobText("", beside), "", "error never-exits containers[1].command"},
		{jobText("", beside), "succeed", ""},
		{jobText("", "shareProcessNamespace: true, "+beside), "", "note never-exits containers[1].command"},
		{jobText("", "containers: ["+endless+"]"), "", "note never-exits containers[0].command"},
		{jobText("", "initContainers: ["+endless+"], "+app), "", "error never-exits initContainers[0].command"},
		{jobText("", "initContainers: [{name: s, image: app, restartPolicy: Always, command: [sleep, infinity]}], "+app), "", ""},
		{jobText("", "containers: [{name: main, image: app}, {name: s, image: app, args: [sh, -c, 'while :; do ship; done']}]"), "", "error never-exits containers[1].args"},
		{jobText("", "containers: [{name: main, image: app}, {name: s, image: app, command: [sh, -c, 'while :; do test -f /done && exit; done']}]"), "", ""},

		{jobText("", nonRoot+app), "", "error root-user securityContext.runAsUser"},
		{cronText(forbid, "", nonRoot+app), "succeed", mayHang + "; error root-user securityContext.runAsUser"},
		{jobText("", nonRoot+"containers: [{name: main, image: app, securityContext: {runAsUser: 1}}]"), "", ""},
		{jobText("", "securityContext: {runAsNonRoot: true}, initContainers: [{name: i, image: app, securityContext: {runAsUser: 0}}], "+app), "",
			"error root-user initContainers[0].securityContext.runAsUser"},

		{jobText("", "containers: [{name: main, image: app, command: [sleep, '100'], liveness"+unwell+"}]"), "", "error probe-fails containers[0].livenessProbe"},
		{jobText("", "containers: [{name: main, image: app, liveness"+unwell+"}]"), "", "note probe-fails containers[0].livenessProbe"},
		{jobText("", "containers: [{name: main, image: app, readiness"+unwell+"}]"), "", ""},
		{jobText("", "initContainers: [{name: s, image: app, restartPolicy: Always, startup"+unwell+"}], "+app), "", "error probe-fails initContainers[0].startupProbe"},

		{cronText("schedule: '0 4 1-7 * mon'", "", app), "", "note either-day spec.schedule"},
		{cronText("schedule: '0 4 */2 * 1'", "", app), "", "note either-day spec.schedule"},
		{cronText("schedule: '0 4 ? * 1'", "", app), "", ""},
		{cronText("schedule: '0 4 1 * */1'", "", app), "", ""},

		{cronText(berlin+"'30 2 * * *'", "", app), "", dstFound},
		{cronText(berlin+"'30 2 * * 0'", "", app), "", dstFound},
		{cronText("timeZone: America/New_York, schedule: '0 1 * * *'", "", app), "", dstFound},
		{cronText("timeZone: America/Havana, schedule: '@daily'", "", app), "", dstFound},
		{cronText(berlin+"'30 2 * * 1-5'", "", app), "", ""},
		{cronText(berlin+"'0 3 * * *'", "", app), "", ""},
		{cronText(berlin+"'*/5 * * * *'", "", app), "", ""},
		{cronText(berlin+"'@every 10m'", "", app), "", ""},
		{cronText("timeZone: Asia/Tokyo, schedule: '30 2 * * *'", "", app), "", ""},
	} {
		var checker lint.Checker
		if c.do != "" {
			checker.Workload = workload.MustParseRun(c.do)
		}
		assert.Equal(t, c.want, brief(t, checker, c.text), "%s with %q", c.text, c.do)

		if c.do == "" && strings.Contains(c.text, "kind: Job") && strings.HasPrefix(c.want, "error") && !strings.Contains(c.want, "limit-") {
			cluster, err := sim.New(sim.Config{Workload: workload.FromCommand()})
			require.NoError(t, err)
			require.NoError(t, cluster.Create(read(t, c.text)...))
			_ = cluster.Run() // the Job may be stuck
			assert.Zero(t, cluster.Totals().Complete, "an error means that the Job does not complete: %s", c.text)
		}
	}
}

// Each field is an error in the release before the one that has it, and accepted from then on.
func TestUnsupportedFields(t *testing.T) {
	const (
		indexed = "completionMode: Indexed, completions: 2,"
		rules   = "containers: [{name: main, image: app, restartPolicy: Never, restartPolicyRules: [{action: %s, exitCodes: {operator: In, values: [1]}}]}]"
	)
	for _, c := range []struct {
		since        int
		text, fields string
	}{
		{21, cronText("schedule: '@daily'", "", app), "apiVersion"},
		{22, jobText(indexed+"suspend: true,", app), "spec.completionMode spec.suspend"},
		{25, cronText("schedule: '@daily', timeZone: Etc/UTC", "", app), "spec.timeZone"},
		{26, jobText("podFailurePolicy: {rules: [{action: Ignore, onPodConditions: [{type: DisruptionTarget}]}]},", app), "spec.podFailurePolicy"},
		{29, jobText(indexed+"backoffLimitPerIndex: 1, maxFailedIndexes: 1, podReplacementPolicy: Failed, podFailurePolicy: {rules: [{action: FailIndex, onExitCodes: {operator: In, values: [1]}}]},", app),
			"spec.backoffLimitPerIndex spec.maxFailedIndexes spec.podReplacementPolicy spec.podFailurePolicy.rules[0].action"},
		{29, jobText("", "initContainers: [{name: s, image: app, restartPolicy: Always}], "+app), "initContainers[0].restartPolicy"},
		{30, jobText("", "containers: [{name: main, image: app, lifecycle: {preStop: {sleep: {seconds: 5}}}}]"), "containers[0].lifecycle.preStop.sleep"},
		{31, jobText(indexed+"successPolicy: {rules: [{succeededCount: 1}]},", app), "spec.successPolicy"},
		{32, jobText("managedBy: example.com/other,", app), "spec.managedBy"},
		{34, cronText("schedule: '@daily'", "podFailurePolicy: {rules: [{action: Ignore, onPodConditions: [{type: DisruptionTarget}]}]},", app),
			"spec.podFailurePolicy.rules[0].onPodConditions[0].status"},
		{35, jobText("", fmt.Sprintf(rules, "Restart")), "containers[0].restartPolicy containers[0].restartPolicyRules"},
		{36, jobText("", fmt.Sprintf(rules, "RestartAllContainers")), "containers[0].restartPolicyRules[0].action"},
	} {
		const start = "error unsupported-field "
		assert.Equal(t, start+strings.ReplaceAll(c.fields, " ", "; "+start), brief(t, lint.Checker{Kubernetes: c.since - 1}, c.text))
		assert.Empty(t, brief(t, lint.Checker{Kubernetes: c.since}, c.text))
	}
	beta := strings.Replace(cronText("schedule: '@daily'", "", app), "batch/v1", "batch/v1beta1", 1)
	for release, want := range map[int]lint.Severity{0: lint.Error, 24: lint.Note, 25: lint.Error} {
		objects := read(t, beta)
		objects[0].GetTypeMeta().APIVersion = "batch/v1beta1"
		found, err := lint.Checker{Kubernetes: release}.Check(t.Context(), objects)
		require.NoError(t, err)
		require.Len(t, found, 1)
		assert.Equal(t, want, found[0].Severity, release)
	}
}

func TestCheckWithoutTrialsStopsWhenCanceled(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := lint.Check(ctx, []jobsim.Object{job.New("pi", "perl")}, nil)
	assert.ErrorIs(t, err, context.Canceled)
}
