package lint_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/lint"
	"github.com/jobsim/jobsim/sim/manifest"
	"github.com/jobsim/jobsim/sim/workload"
)

func rulesOf(findings []lint.Finding) []lint.Rule {
	var rules []lint.Rule
	for _, f := range findings {
		rules = append(rules, f.Rule)
	}
	return rules
}

func TestFindingsNameTheirObjects(t *testing.T) {
	named := func(metadata string) string {
		return strings.Replace(onFailure(jobText("", app)), "name: a", metadata, 1)
	}
	r := readForLint(t, documents(
		named("name: plain"),
		"{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {"+app+"}}",
		named("name: other, namespace: shop"),
		named("name: $APP, namespace: $TEAM"),
		onFailure(cron("@daily")),
		onFailure(scaledJob("", "", app)),
	))
	found, err := lint.Checker{}.CheckScope(t.Context(), r.Objects, lint.Scope{Origins: r.Origins})
	require.NoError(t, err)
	var got []string
	for _, f := range found {
		got = append(got, f.Kind+" "+f.Namespace+"/"+f.Name)
	}
	assert.Equal(t, []string{"Job default/plain", "Job shop/other", "Job $TEAM/$APP", "CronJob default/a", "ScaledJob default/a"}, got)
}

func TestCheckSkipsWhatItCannotUse(t *testing.T) {
	restarting := read(t, onFailure(jobText("", app)))[0]
	objects := []jobsim.Object{(*job.Job)(nil), (*cronjob.CronJob)(nil), restarting}
	withoutSources := lint.Scope{Origins: make([]manifest.Origin, len(objects))}
	found, err := lint.Checker{}.CheckScope(t.Context(), objects, withoutSources)
	require.NoError(t, err)
	assert.Equal(t, []lint.Rule{lint.LogsVanish}, rulesOf(found))
}

func TestCheckLeavesTheObjectsUnchanged(t *testing.T) {
	const spec, pod = "suspend: true, activeDeadlineSeconds: 9,", "nodeName: gpu-7, " + app
	text := "---\n" + documents(jobText(spec, pod), forbidding("@yearly", spec, pod))
	objects := read(t, text)
	_, err := lint.Check(t.Context(), objects, workload.Succeed())
	require.NoError(t, err)
	assert.Equal(t, read(t, text), objects)
}

// The Jobs of another controller get only the findings that do not depend on the built-in controller.
func TestRulesForAnotherController(t *testing.T) {
	const (
		rootUser = "securityContext: {runAsNonRoot: true, runAsUser: 0}, "
		idle     = "{name: idle, image: app, command: [sleep, infinity], livenessProbe: {exec: {command: [/bin/false]}}, envFrom: [{secretRef: {name: db}}]}"
		broken   = "{name: broken, image: app, restartPolicy: Always, command: [sh, -c]}"
		masking  = "{name: masking, image: app, command: [sh, -c, 'work || true']}"
		affinity = "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone, labelSelector: {matchLabels: {app: shop}}}]}}, "
		budget   = "{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: b}, spec: {minAvailable: 1, selector: {matchLabels: {app: shop}}}}"
		quota    = "{apiVersion: v1, kind: ResourceQuota, metadata: {name: q}, spec: {hard: {pods: 0}}}"
		managed  = "managedBy: MANAGER,"
		ttl      = "ttlSecondsAfterFinished: 1,"
	)
	for _, c := range []struct {
		name, input     string
		builtIn, others []lint.Rule
	}{
		{name: "limits", input: jobText(managed+ttl+"backoffLimit: 3, activeDeadlineSeconds: 30,", mainWith("command: [sleep, '99']")),
			builtIn: []lint.Rule{lint.LimitUnreachable, lint.DeadlineTooShort, lint.TTLTooShort}},
		{name: "restarts", input: onFailure(jobText(managed+perIndex+"backoffLimit: 1,", app)), builtIn: []lint.Rule{lint.LogsVanish, lint.UncountedLimit}},
		{name: "a quota", input: documents(jobText(managed, app), quota), builtIn: []lint.Rule{lint.PodsRefused}},
		{name: "containers", input: jobText(managed, rootUser+"containers: ["+idle+", "+broken+", "+masking+"]"),
			builtIn: []lint.Rule{lint.NeverExits, lint.RootUser, lint.ProbeFails, lint.BrokenCommand, lint.NotASidecar, lint.HiddenExitCode},
			others:  []lint.Rule{lint.RootUser, lint.BrokenCommand, lint.NotASidecar, lint.HiddenExitCode}},
		{name: "Forbid", input: forbidding("0 0,1 1 1 *", managed, mainWith("command: [sleep, 2h]")), builtIn: []lint.Rule{lint.ForbidStarves}},
		{name: "Forbid and a schedule", input: forbidding("* 2 1 1 1", managed, app),
			builtIn: []lint.Rule{lint.EveryMinute, lint.ForbidNoDeadline, lint.EitherDay}, others: []lint.Rule{lint.EveryMinute, lint.EitherDay}},
		{name: "Replace", input: cronText("concurrencyPolicy: Replace, schedule: '@monthly'", managed, mainWith("command: [sleep, 40d]")),
			builtIn: []lint.Rule{lint.ReplaceStarves}},
		{name: "a hook", input: documents(
			withPodMetadata(annotatedJob("a", pre+succeeded, managed, needsDB), "annotations: {"+injectVault+"}"), object("Secret", "db", "")),
			builtIn: []lint.Rule{lint.InjectedSidecar, lint.NeededTooEarly, lint.FailedHookStays}, others: []lint.Rule{lint.FailedHookStays}},
		{name: "selectors", input: documents(labeledLikeShop(jobText(managed, app)), deployment("", "", affinity), shopService, budget),
			builtIn: []lint.Rule{lint.ServiceSelectsJob, lint.BudgetSelectsJob, lint.AntiAffinitySelectsJob}},
	} {
		t.Run(c.name, func(t *testing.T) {
			rulesWith := func(manager string) []lint.Rule {
				return allRules(t, strings.Replace(c.input, "MANAGER", manager, 1), nil)
			}
			assert.Equal(t, c.builtIn, rulesWith(job.ControllerName))
			assert.Equal(t, c.others, rulesWith("example.com/other"))
			assert.Equal(t, c.others, rulesWith("$MANAGER"))
		})
	}
}

// allRules returns the rule of each finding in a file.
func allRules(t *testing.T, text string, work workload.Workload) []lint.Rule {
	t.Helper()
	r := readForLint(t, text)
	found, err := lint.Checker{Workload: work}.CheckScope(t.Context(), withPolicies(r), lint.Scope{Origins: r.Origins})
	require.NoError(t, err)
	return rulesOf(found)
}

func TestPlaceholdersWithholdOnlyWhatDependsOnThem(t *testing.T) {
	const (
		idle     = "{name: idle, image: app, command: [sleep, infinity]}"
		deadline = "activeDeadlineSeconds: 60,"
		twice    = "0 0,1 1 1 *"
		policy   = "podReplacementPolicy: Failed, maxFailedIndexes: $N, completionMode: Indexed, completions: 1, backoffLimitPerIndex: 0,"
	)
	slow := workload.After(2*time.Hour, workload.Succeed())
	for _, c := range []struct {
		name, input string
		work        workload.Workload
		want        []lint.Rule
	}{
		{name: "the field of the finding", input: jobText("ttlSecondsAfterFinished: $N,", app)},
		{name: "a field that the rule reads", input: jobText("ttlSecondsAfterFinished: 1, parallelism: $N,", app)},
		{name: "a field of a Job template", input: cronText("schedule: '@daily'", "ttlSecondsAfterFinished: 1, parallelism: $N,", app)},
		{name: "an unrelated field", input: jobText("ttlSecondsAfterFinished: 1,", "containers: [{name: a, image: $IMAGE}]"), want: []lint.Rule{lint.TTLTooShort}},
		{name: "a rule that reads only its own field", input: cronText("schedule: '* 2 * * *'", "parallelism: $N,", app), want: []lint.Rule{lint.EveryMinute}},

		{name: "the same container", input: jobText("", mainWith("command: [sleep, infinity], restartPolicy: $POLICY"))},
		{name: "another container", input: jobText("", "containers: ["+idle+", {name: b, image: b, restartPolicy: $POLICY}]"), want: []lint.Rule{lint.NeverExits}},
		{name: "the pod of a container", input: jobText("", "hostPID: $SHARED, containers: ["+idle+"]")},
		{name: "a container of the pod", input: jobText(deadline, mainWith("command: [sleep, '99'], env: $ENV"))},

		{name: "retries of a known command", input: jobText(deadline+policy, mainWith("command: [sleep, '99']")), want: []lint.Rule{lint.DeadlineTooShort}},
		{name: "retries of a workload before the deadline", input: jobText(deadline+policy, app), work: slow},
		{name: "retries of a workload under Forbid", input: forbidding(twice, policy, app), work: slow, want: []lint.Rule{lint.ForbidNoDeadline}},
		{name: "a workload and an unrelated field", input: jobText(deadline, "containers: [{name: a, image: $IMAGE}]"), work: slow, want: []lint.Rule{lint.DeadlineTooShort}},
	} {
		t.Run(c.name, func(t *testing.T) {
			assert.Equal(t, c.want, allRules(t, c.input, c.work))
		})
	}
}

// The placeholder is invalid as the name of a controller, so the field is read as unset.
func TestAnUnknownControllerMayBeAnother(t *testing.T) {
	assert.Empty(t, lintText(t, onFailure(jobText("managedBy: $MANAGER,", app))))
}
