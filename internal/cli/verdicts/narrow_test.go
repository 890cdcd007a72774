package verdicts_test

import "fmt"

const (
	allow          = "concurrencyPolicy: Allow,"
	forbid         = "concurrencyPolicy: Forbid,"
	replace        = "concurrencyPolicy: Replace,"
	indexed        = wide + "completionMode: Indexed,"
	usesSettings   = "envFrom: [{configMapRef: {name: settings}}],"
	failsOnExit3   = "podFailurePolicy: {rules: [{action: FailJob, onExitCodes: {operator: In, values: [3]}}]},"
	defaultMemory  = "spec: {limits: [{type: Container, default: {memory: 1Gi}}]}"
	scriptVolume   = "volumes: [{name: s, configMap: {name: s}}],"
	runsFromVolume = "volumeMounts: [{name: s, mountPath: /s}], command: [/s/run.sh],"
)

var (
	settings = document("v1", "ConfigMap", "settings", "data: {a: b}")

	ofLint       = []question{askLint}
	ofChecks     = []question{askLint, askGate}
	ofRun        = []question{runWith("")}
	ofAll        = []question{askLint, askGate, runWith("")}
	ofWeaknesses = []question{weaknessesWith()}
)

// narrowTraits lists the traits that exist for one kind of verdict or one rule, and so run few commands.
var narrowTraits = []trait{
	// Rules of the controllers, the kubelet and admission.
	{
		name: "init-exit-code", questions: ofRun, isQuick: true,
		job: failsOnExit3, pod: "initContainers: [{" + script("exit 3") + " name: init, image: a}],",
		fault: "exit 3", fix: "exit 0",
	},
	{
		name: "two-containers", questions: ofRun, isQuick: true,
		container: script("exit 1"), helpers: "{" + script("exit 0") + " name: upload, image: a}",
		fault: "exit 1", fix: "exit 0",
	},
	{
		name: "in-turn", questions: []question{runWith("fail x2, succeed, fail x2, succeed, fail x2, succeed")}, isQuick: true,
		job: "completions: 3, activeDeadlineSeconds: 100,",
	},
	{
		name: "success-policy", questions: ofRun, isQuick: true,
		job:    indexed + "successPolicy: {rules: [{succeededIndexes: '0'}]},",
		others: runs("{indexes: {0: succeed after 1m, '*': hang}}"),
	},
	{
		name: "failed-history", questions: []question{askStory}, isQuick: true,
		cron: "successfulJobsHistoryLimit: 0,", job: "backoffLimit: 0,", container: script("exit 1"), isBare: true,
		fault: "exit 1", fix: "exit 0",
	},
	{
		name: "no-default-limit", questions: ofAll, isQuick: true,
		pod:    "initContainers: [{name: init, image: a}],",
		others: quota("hard: {limits.cpu: 4}") + document("v1", "LimitRange", "l", defaultMemory),
		fault:  "{memory: 1Gi}", fix: "{cpu: 500m}",
	},
	{
		name: "flux-and-own-patch", questions: []question{askGate},
		cron: forbid, isBare: true,
		flux:          patchOfCronJob("/spec/timeZone", "Etc/UTC"),
		kustomization: patchOfCronJob("/spec/jobTemplate/spec/backoffLimit", "3600"),
		fault:         "backoffLimit", fix: "activeDeadlineSeconds",
	},

	// Weaknesses.
	{
		name: "trap-zero", questions: []question{askGate}, isQuick: true,
		container: script("trap 'exit 0' TERM; sleep 600 & wait"),
		fault:     "exit 0", fix: "exit 143",
	},
	{
		name: "fails-on-any-code", questions: ofWeaknesses,
		job:   "podFailurePolicy: {rules: [{action: FailJob, onExitCodes: {operator: NotIn, values: [42]}}]},",
		fault: "NotIn", fix: "In",
	},
	{
		name: "helper", questions: ofWeaknesses,
		helpers: "{name: proxy, image: a}",
		fault:   "{name: proxy, image: a}]", fix: "], initContainers: [{name: proxy, image: a, restartPolicy: Always}]",
	},
	{
		name: "one-retry", questions: []question{weaknessesWith("--depth", "2", "--only", "oom,drain")},
		job:   "backoffLimit: 1,",
		fault: "backoffLimit: 1", fix: "backoffLimit: 2",
	},
	{
		name: "replace-long-run", questions: ofWeaknesses,
		cron: replace, annotations: "jobsim.dev/run-time: 55m,", job: "activeDeadlineSeconds: 10800,", isBare: true,
		fault: "Replace", fix: "Forbid",
	},
	{
		name: "allow-long-run", questions: ofWeaknesses,
		cron: allow, annotations: "jobsim.dev/run-time: 55m,", job: "activeDeadlineSeconds: 10800,", isBare: true,
		fault: "Allow", fix: "Forbid",
	},

	// Errors of lint.
	{
		name: "early-hook", questions: ofChecks, isQuick: true,
		annotations: "argocd.argoproj.io/hook: PreSync,", container: usesSettings, others: settings,
		fault: "PreSync", fix: "Sync",
	},
	{
		name: "endless-helper", questions: ofChecks, isQuick: true,
		helpers: "{name: helper, image: a, command: [sleep, infinity]}",
		fault:   "infinity", fix: "'5'",
	},
	{
		name: "always-restarted", questions: ofChecks,
		helpers: "{name: proxy, image: a, restartPolicy: Always}",
		fault:   "{name: proxy, image: a, restartPolicy: Always}]", fix: "], initContainers: [{name: proxy, image: a, restartPolicy: Always}]",
	},
	{
		name: "no-execute-bit", questions: ofAll,
		pod: scriptVolume, container: runsFromVolume,
		fault: "configMap: {", fix: "configMap: {defaultMode: 0755, ",
	},
	{
		name: "empty-tag", questions: ofAll,
		helpers: "{name: helper, image: 'shop:'}",
		fault:   "shop:", fix: "shop:1",
	},
	{
		name: "memory-in-millibytes", questions: ofAll,
		container: "resources: {limits: {memory: 300m}},",
		fault:     "300m", fix: "300Mi",
	},
	{
		name: "newer-field", questions: []question{lintWith("--kubernetes", "1.27")},
		job:   "podReplacementPolicy: Failed,",
		fault: "podReplacementPolicy: Failed,",
	},
	{
		name: "restart-always", questions: ofChecks, isQuick: true,
		restartPolicy: "Always",
		fault:         "Always", fix: "Never",
	},
	{
		name: "beta-version", questions: ofLint, isQuick: true,
		cron: allow, version: "batch/v1beta1",
		fault: "v1beta1", fix: "v1",
	},
	{
		name: "zero-starting-deadline", questions: ofChecks,
		cron: "startingDeadlineSeconds: 0,", job: deadline,
		fault: "startingDeadlineSeconds: 0,",
	},
	{
		name: "forbid-longer-run", questions: ofChecks,
		cron: forbid, annotations: "jobsim.dev/run-time: 3h,", job: "activeDeadlineSeconds: 21600,", isBare: true,
		fault: "0 * * * *", fix: "0 */6 * * *",
	},
	{
		name: "replace-longer-run", questions: ofChecks,
		cron: replace, annotations: "jobsim.dev/run-time: 3h,", isBare: true,
		fault: "0 * * * *", fix: "0 */6 * * *",
	},
}

// patchOfCronJob returns the field patches, with a patch that adds a value to each CronJob.
func patchOfCronJob(path, value string) string {
	return fmt.Sprintf("patches: [{target: {kind: CronJob}, patch: '- {op: add, path: %s, value: %s}'}],", path, value)
}
