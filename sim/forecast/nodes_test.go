package forecast_test

import (
	"cmp"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/forecast"
	"github.com/jobsim/jobsim/sim/workload"
)

// The exports in testdata/nodes come from real kubelets (Kubernetes 1.34.3, containerd 1.6.20), and are cut down.
const nodesDay = "2026-12-27T"

func TestExportsOfRealNodes(t *testing.T) {
	const running = "Running"
	unknownCommand := []string{`[sleep, "3600"]`, "[envoy]"}
	noPods := []string{"\n  kind: Pod", "\n  kind: Other", "- kind: Pod", "- kind: Other"}
	jobAlone := []string{"kind: Pod", "kind: Other", "kind: Event", "kind: Other"}
	withTrap := []string{`[sleep, "3600"]`, `[sh, -c, "trap 'sleep 5; exit 0' TERM; sleep 3600 & wait"]`}
	for name, test := range map[string]struct {
		file, now string // file defaults to the name of the test
		edit      []string
		do        string
		status    job.ConditionType
		cause     string
		realEnd   string // when the real Job finished, if the forecast must be close to it
		want, not string // regular expressions
	}{
		"liveness-kill": {now: "04:29:16", status: job.Failed, cause: "ProbeFailed", not: "exited with",
			want: `2 pods failed: container main failed its liveness probe (?s:.*)can't open '/run/healthy'`},
		"success-liveness": {now: "04:29:00", status: job.Failed, cause: "ProbeFailed", realEnd: "04:29:23", not: "completes|follows its command",
			want: `failed its liveness probe .* stopping it since 04:28:49.* grace period of 30s ends, at 04:29:19`},
		"success-pods-deleted": {now: "04:28:56", status: job.Failed, realEnd: "04:29:49", not: "completes|export|stuck",
			want: `assumed to fail again, after 3s`},
		"success-sidecar-grace": {now: "04:29:04", status: job.Failed, realEnd: "04:29:36", not: "completes",
			want: `Sidecar proxy of .* has been stopping since 04:29:03(?s:.*)DeadlineExceeded`},
		"grace-period": {now: "04:29:00", status: job.Failed, cause: "Running", realEnd: "04:29:57", not: "gives up",
			want: `Unless it exits sooner, .* ends, at 04:29:55`},
		"lost-node": {now: "04:32:49", status: running, cause: "NodeLost", not: "completes at|back now",
			want: `evicted at 04:37:42(?s:.*)if the node stays lost, .*SuccessCriteriaMet at 04:39:1\d.* completes only when the lost node comes back`},
		"lost-node-decided": {now: "04:40:56", status: running, cause: "TerminatingOnLostNode", not: "completes at|never|overdue",
			want: `the Job completes only when the lost node comes back or is removed`},
		"lost-node-deadline": {now: "04:40:56", status: running, cause: "NodeLost", not: "fails at|never|overdue",
			want: `the Job fails only when the lost node comes back or is removed: DeadlineExceeded`},
		"onfailure-deleted": {now: "04:29:04", status: job.Failed, cause: "CrashLoop", not: "export|Note",
			want: `controller deleted pod onfailure-btqsf .* container main was started 3 times and crashed into a restart back-off`},
		"onfailure-0-restarts": {now: "04:29:08", status: job.Failed, cause: "ProbeFailed", not: "0 restarts", want: "restarted 3 times"},
		"init-stuck": {now: "04:40:56", status: running, cause: "Initializing", not: "x48tx has been running|never",
			want: `Pending for 12m39s, and is waiting for init container wait-for-db(?s:.*)\nNext: kubectl logs pod/init-stuck-x48tx -c wait-for-db`},
		"busy-namespace": {now: "04:36:15", status: job.Failed, cause: "CrashLoop", not: "Note|Job shop/(sync-b|retry-b)",
			want: `(?s)^Job shop/sync-a .*still running.*2 more Jobs: shop/sync-b, shop/sync-c.*Job shop/retry-a .*1 more Job: shop/retry-b.*ttlSecondsAfterFinished`},
		"evicted-106751-days": {now: "04:28:33", status: running, cause: "StorageLimit", not: "days|restarted", want: `due at 04:28:41 \(in 8s\)\.`},

		"probe below its threshold": {file: "liveness-kill", now: "04:29:16", edit: []string{"failureThreshold: 1", "failureThreshold: 3"},
			status: job.Failed, cause: "Exited", want: "exited with code 137", not: "probe"},
		"readiness probe": {file: "liveness-kill", now: "04:29:16", edit: []string{"Liveness probe", "Readiness probe"},
			status: job.Failed, cause: "Exited", want: "exited with code 137", not: "probe"},
		"stop long after a probe": {file: "success-liveness", now: "04:29:00", status: job.Failed, want: "has been stopping since 04:28:59", not: "failed its",
			edit: []string{`04:28:49Z", message: "Stopping`, `04:28:59Z", message: "Stopping`}},
		"expired events": {file: "liveness-kill", now: "04:29:16", edit: []string{"kind: Event", "kind: Other"},
			status: job.Failed, cause: "Exited", want: "may have stopped container main for its liveness probe", not: "failed its"},
		"failed hook": {file: "liveness-kill", now: "04:29:16",
			edit:   []string{"Unhealthy", "FailedPostStartHook", "Liveness probe", "PostStartHook", "Stopping container main", "FailedPostStartHook"},
			status: job.Failed, cause: "HookFailed", want: "container main failed its postStart hook", not: "probe"},
		"probe kills the retries": {file: "success-liveness", now: "04:29:00", edit: []string{"backoffLimit: 0", "backoffLimit: 2"},
			status: job.Failed, cause: "ProbeFailed", want: "fail its liveness probe in every attempt(?s:.*)after 2 more attempts", not: "completes"},
		"probe is failing": {file: "success-liveness", now: "04:28:50", edit: []string{"failureThreshold: 1", "failureThreshold: 9", "Killing", "Other"},
			status: job.Failed, cause: "ProbeFailed", want: "If that goes on, the kubelet stops it at 04:28:57", not: "completes"},
		"probe has recovered": {file: "success-liveness", now: "04:29:00", edit: []string{"failureThreshold: 1", "failureThreshold: 9", "Killing", "Other"},
			status: job.Complete, want: "assumes that it passes its liveness probe", not: "failing"},
		"startup probe is failing": {file: "success-liveness", now: "04:28:50", status: job.Complete, want: "which the forecast does not assume", not: "fails at",
			edit: []string{"failureThreshold: 1", "failureThreshold: 9", "Killing", "Other", "liveness-", "l-", "liveness", "startup", "Liveness", "Startup", "started: true", "started: false"}},
		"workload against the evidence": {file: "success-liveness", now: "04:29:00", do: "succeed after 5m",
			status: job.Failed, cause: "ProbeFailed", realEnd: "04:29:23", want: "With this workload", not: "completes"},
		"command ends in the grace period": {file: "success-liveness", now: "04:29:00", edit: []string{`"120"`, `"25"`},
			status: job.Complete, cause: "ProbeFailed", want: "completes at 04:29:09", not: "fails at"},
		"unknown sidecar": {file: "success-sidecar-grace", now: "04:29:04", edit: unknownCommand, status: job.Failed, realEnd: "04:29:36", not: "never",
			want: "depends on the response to SIGTERM.* exit now, the Job completes at 04:29:05"},
		"sidecar without events": {file: "success-sidecar-grace", now: "04:29:04", edit: []string{"kind: Event", "kind: Other"},
			status: job.Failed, realEnd: "04:29:36", want: "stopping since 04:29:02", not: "never"},
		"eviction is overdue": {file: "lost-node", now: "04:50:00", status: running, cause: "NodeLost", not: "next attempt|completes",
			want: "should have been evicted at 04:37:42(?s:.*)can finish only when the lost node comes back"},
		"short toleration": {file: "lost-node", now: "04:32:49", edit: []string{"tolerationSeconds: 300", "tolerationSeconds: 20"},
			status: running, cause: "NodeLost", want: "evicted at 04:33:02(?s:.*)next attempt is due at 04:33:0[2-4]", not: "completes at"},
		"endless toleration": {file: "lost-node", now: "04:32:49", edit: []string{", tolerationSeconds: 300", ""},
			status: running, cause: "NodeLost", want: "it is not evicted", not: "next attempt"},
		"pod outlasts its grace period": {file: "grace-period", now: "04:31:00", status: job.Failed, cause: "Running", not: "fails at",
			want: "should have been killed at 04:29:55(?s:.*)fails when its pods have ended"},
		"lost pod that was not ready": {file: "lost-node-decided", now: "04:40:56", edit: []string{"ContainersReady", "Other"},
			status: running, cause: "TerminatingOnLostNode", want: "completes only when the lost node comes back", not: "completes at"},
		"close to the deadline": {file: "success-sidecar-grace", now: "04:29:04", edit: []string{"activeDeadlineSeconds: 30", "activeDeadlineSeconds: 60"},
			status: job.Complete, want: "completes at 04:29:34(?s:.*)close to its deadline at 04:29:44", not: "SIGTERM"},
		"status without a start": {file: "success-sidecar-grace", now: "04:29:04", edit: []string{`startTime: "2026-12-27T04:28:44Z", `, "", "activeDeadlineSeconds: 30", "activeDeadlineSeconds: 40"},
			status: job.Failed, want: "DeadlineExceeded", not: "completes"},
		"far from the deadline": {file: "success-sidecar-grace", now: "04:29:04", edit: []string{"activeDeadlineSeconds: 30", "activeDeadlineSeconds: 600"},
			status: job.Complete, want: "completes at 04:29:34", not: "deadline"},
		"sidecar with a trap":   {file: "success-sidecar-grace", now: "04:29:04", edit: withTrap, status: job.Complete, want: "completes at 04:29:09", not: "SIGTERM"},
		"trap that has not run": {file: "success-sidecar-grace", now: "04:29:13", edit: withTrap, status: job.Failed, realEnd: "04:29:36", want: "fails at", not: "completes"},
		"next sidecar ignores SIGTERM": {file: "success-sidecar-grace", now: "04:29:04", edit: []string{"kind: Pod", "kind: Other", "kind: Event", "kind: Other"},
			status: job.Failed, want: "DeadlineExceeded", not: "completes"},
		"next sidecar is unknown": {file: "success-sidecar-grace", now: "04:29:04", edit: append([]string{"kind: Pod", "kind: Other", "kind: Event", "kind: Other"}, unknownCommand...),
			status: job.Complete, want: "If a sidecar ignores it until the grace period ends, the Job fails", not: "never"},
		"probe that cannot succeed": {file: "success-liveness", now: "04:28:45", edit: []string{`[cat, "/run/healthy"]`, `["false"]`, "kind: Event", "kind: Other"},
			status: job.Failed, realEnd: "04:29:23", want: "liveness probe cannot succeed", not: "completes"},
		"deleted without events": {file: "onfailure-deleted", now: "04:29:04", edit: []string{"kind: Event", "kind: Other"},
			status: job.Failed, want: "no events to tell what they did", not: "export"},
		"terminating pod not exported": {file: "grace-period", now: "04:29:00", edit: noPods, status: job.Failed, cause: "Running", not: "fails now|export",
			want: "fails when its pods have ended(?s:.*)counts 1 terminating pod"},
		"lost pod not exported": {file: "lost-node-decided", now: "04:40:56", edit: jobAlone, status: job.Complete, not: "completes now",
			want: "completes when its pods have ended"},
		"uncounted failure not exported": {file: "evicted-106751-days", now: "04:28:33", edit: jobAlone, status: job.Failed, not: "completes|stuck|due now",
			want: "assumed to fail again(?s:.*)counts 1 finished pod"},
		"failing pod not exported": {file: "success-liveness", now: "04:29:00", edit: noPods, status: job.Complete, cause: "ProbeFailed", not: "no events",
			want: "its events show that container main failed its liveness probe"},
		"init container has just begun": {file: "init-stuck", now: "04:28:30", status: running, want: "init container wait-for-db", not: "Next"},
	} {
		t.Run(name, func(t *testing.T) {
			var o forecast.Options
			if test.do != "" {
				o.Workload = workload.MustParseRun(test.do)
			}
			f := readExport(t, o, "nodes/"+cmp.Or(test.file, name), nodesDay+test.now+"Z", test.edit...)
			assert.Equal(t, test.status, outcomeOf(f.Jobs[0]).Status)
			assert.Equal(t, test.cause, causeIn(f).Kind)
			assert.Regexp(t, test.want, f.String())
			assert.NotRegexp(t, test.not, f.String())
			if test.realEnd != "" {
				end, err := time.Parse(time.RFC3339, nodesDay+test.realEnd+"Z")
				require.NoError(t, err)
				assert.WithinDuration(t, end, outcomeOf(f.Jobs[0]).End, 8*time.Second)
			}
		})
	}
}

func TestRuleWithOnlyOnTerm(t *testing.T) {
	script, err := workload.Parse("w.yaml", []byte("{apiVersion: jobsim.dev/v1alpha1, kind: Workload, rules: [{container: '*', run: {onTerm: {after: 5s, exitCode: 0}}}]}"))
	require.NoError(t, err)
	o := forecast.Options{Workload: script, AllowUnmatched: true}

	f := readExport(t, o, "nodes/init-stuck", nodesDay+"04:40:56Z")
	assert.Contains(t, f.String(), "depends on when and how init container wait-for-db will exit")
	assert.NotRegexp(t, "completes|workload describes", f.String())

	f = readExport(t, o, "nodes/success-sidecar-grace", nodesDay+"04:29:04Z")
	assert.Contains(t, f.String(), "completes at 04:29:09")
}

func TestSettingThatDeletedAJob(t *testing.T) {
	const name = "c-29540760" // the run of 10:00
	cron := func(spec, jobSpec string) string {
		return "kind: CronJob\nmetadata: {name: c, creationTimestamp: '2026-03-02T09:59:00Z'}\nstatus: {lastScheduleTime: " + minute(0) + "}\n" +
			"spec: {" + spec + " schedule: '0 * * * *', jobTemplate: {spec: {" + jobSpec +
			" template: {spec: {restartPolicy: Never, containers: [{name: main, image: app}]}}}}}\n" +
			coreEvent("kind: Job, name: "+name, "DeadlineExceeded", "", 1, 1)
	}
	deleted := coreEvent("kind: CronJob, name: c", "SuccessfulDelete", "Deleted job "+name, 1, 1)
	for input, want := range map[string]string{
		cron("failedJobsHistoryLimit: 0,", ""):                             "failedJobsHistoryLimit: 0",
		cron("", "ttlSecondsAfterFinished: 60,"):                           "ttlSecondsAfterFinished: 60",
		cron("failedJobsHistoryLimit: 0,", "ttlSecondsAfterFinished: 60,"): "failedJobsHistoryLimit: 0 or ttlSecondsAfterFinished: 60",
		cron("", "ttlSecondsAfterFinished: 60,") + deleted:                 "failedJobsHistoryLimit: 1",
		cron("", "ttlSecondsAfterFinished: 3600,"):                         "",
		cron("", ""): "",
	} {
		for _, only := range []string{"", name} {
			f, err := forecast.Read(forecast.Options{Job: only, Now: time.Date(2026, 3, 2, 10, 30, 0, 0, time.UTC)}, strings.NewReader(input))
			require.NoError(t, err)
			assert.Equal(t, want, regexp.MustCompile(`\w+: \d+( or \w+: \d+)?`).FindString(f.String()), f)
		}
	}
}
