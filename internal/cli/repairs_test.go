package cli_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/sim/lint"
)

// These tests check what lint and the gate say about a faulty base whose overlays are not rendered.

const (
	lintAll      = "lint -R ."
	criticalGate = "whatif -R . --fail-on critical --only pull"
	excuse       = "an overlay that is not rendered may repair this"
	plainOverlay = "resources: [../base]\n"
)

// operations returns an overlay with a JSON patch for each of the operations. An operation has the form "op path value".
// Its path may start with JOB, POD, MAIN or HELPER, for the sample's specs and containers, or with QUOTA.
func (s sample) operations(operations ...string) string {
	job := "/spec"
	if s.cron != "" {
		job = "/spec/jobTemplate/spec"
	}
	pod := job + "/template/spec"
	places := strings.NewReplacer("JOB", job, "POD", pod, "MAIN", pod+"/containers/0", "HELPER", pod+"/containers/1", "QUOTA", "/spec")
	overlay := plainOverlay + "patches:\n"
	for _, operation := range operations {
		kind := "'.*Job'"
		if strings.Contains(operation, "QUOTA") {
			kind = "ResourceQuota"
		}
		words := append(strings.SplitN(places.Replace(operation), " ", 3), "null")
		overlay += fmt.Sprintf("- target: {kind: %s}\n  patch: |\n    - {op: %s, path: %s, value: %s}\n", kind, words[0], words[1], words[2])
	}
	return overlay
}

// merging returns an overlay with a strategic merge patch, which has the fields besides the sample's kind and name.
func (s sample) merging(fields string) string {
	kind := "Job"
	if s.cron != "" {
		kind = "CronJob"
	}
	return plainOverlay + "patches:\n- patch: |\n    apiVersion: batch/v1\n    kind: " + kind + "\n    metadata: {name: pi}\n    " + fields + "\n"
}

// mergingPod is like merging for fields of the pod of a sample that is a Job.
func mergingPod(fields string) string {
	return sample{}.merging("spec: {template: {spec: {" + fields + "}}}")
}

// inOverlays changes to a repository whose base is the sample. more holds its overlays and further files.
func (s sample) inOverlays(t *testing.T, more files) {
	t.Helper()
	in, _ := s.files()
	input := files{"base/in.yaml": in, "base/kustomization.yaml": "resources: [in.yaml]\n"}
	maps.Copy(input, more)
	clitest.InRepository(t, input)
}

// prod returns the files of one overlay.
func prod(overlay string) files { return files{"prod/kustomization.yaml": overlay} }

// assertBoth checks that lint fails with the rule and that the gate fails too, or that both pass if the rule is empty.
func assertBoth(t *testing.T, rule lint.Rule, flags string) {
	t.Helper()
	if rule == "" {
		assertVerdict(t, lintAll+flags, "")
		assertVerdict(t, criticalGate+flags, "")
		return
	}
	status, output := outcomeOf(lintAll + flags)
	assert.Equal(t, 1, status, output)
	assert.Regexp(t, ": error: .*: "+string(rule), output)
	if rule != lint.RemovedAPI { // that is only a doubt for the gate, which does not know the cluster's version
		assertVerdict(t, criticalGate+flags, "critical weakness")
	}
}

// secondFaults holds faults that can be added to a sample. Each has a container of its own, which no patch changes.
var secondFaults = []struct {
	rule                  lint.Rule
	container, spec, cron string
}{
	{rule: lint.RootUser, container: rootUser},
	{rule: lint.DeadlineTooShort, container: "command: [sh, -c, 'sleep 7000 && ./work'],", spec: "activeDeadlineSeconds: 600,"},
	{rule: lint.NeverExits, container: "command: [sleep, infinity],"},
	{rule: lint.ReplaceStarves, container: "command: [sleep, '4000'],", cron: "concurrencyPolicy: Replace,"},
	{rule: lint.BrokenCommand, container: "command: ['sh -c', date],"},
	{rule: lint.NotASidecar, container: "restartPolicy: Always,"},
}

// withSecondFaults returns the sample with each of secondFaults that its own fields leave room for.
func (s sample) withSecondFaults() (rules []lint.Rule, samples []sample) {
	for _, second := range secondFaults {
		if second.spec != "" && s.spec != "" || second.cron != "" && s.cron != "" {
			continue
		}
		with := s
		with.helpers = strings.TrimPrefix(s.helpers+", {"+second.container+" name: second, image: app}", ",")
		with.spec, with.cron = s.spec+second.spec, s.cron+second.cron
		rules, samples = append(rules, second.rule), append(samples, with)
	}
	return rules, samples
}

// otherChanges are operations that repair no fault of neverRuns.
var otherChanges = []string{
	"add /metadata/labels {tier: prod}",
	"add JOB/ttlSecondsAfterFinished 86400",
	"add MAIN/imagePullPolicy Always",
	"add POD/containers/- {name: extra, image: app, command: [echo], args: [a], env: [{name: A}], securityContext: {runAsUser: 1}}",
}

func TestOverlaysOfAJobThatNeverRuns(t *testing.T) {
	for i, name := range slices.Sorted(maps.Keys(neverRuns)) {
		c := neverRuns[name]
		if c.rule == lint.NeededTooEarly {
			continue // see TestOverlaysInOtherForms
		}
		t.Run(name+"/repaired", func(t *testing.T) {
			c.inOverlays(t, prod(c.operations(c.patch)))
			assertBoth(t, "", "")
			assertVerdict(t, gate, "not-checked")
			if c.rule != lint.InvalidImage { // such an image counts as a placeholder
				assertVerdict(t, lintAll+" --fail-on note", excuse)
			}
			slow.Test(t)
			clitest.NeedProgram(t, "kustomize")
			assertBoth(t, "", " --kustomize")
		})
		t.Run(name+"/something else is patched", func(t *testing.T) {
			c.inOverlays(t, prod(c.operations(otherChanges...)))
			assertBoth(t, c.rule, "")
		})
		t.Run(name+"/another overlay keeps the fault", func(t *testing.T) {
			c.inOverlays(t, files{"prod/kustomization.yaml": c.operations(c.patch), "dev/kustomization.yaml": plainOverlay})
			assertBoth(t, c.rule, "")
		})
		rules, samples := c.withSecondFaults()
		for k := range int(slow.Sample(1, uint64(len(samples)))) {
			k = (k + i) % len(samples)
			t.Run(name+"/"+string(rules[k])+" remains", func(t *testing.T) {
				samples[k].inOverlays(t, prod(samples[k].operations(c.patch)))
				assertBoth(t, rules[k], "")
			})
		}
	}
}

// The faults of these rules are not critical, so the gate fails only for the second fault.
func TestOverlaysOfAJobThatMayStillComplete(t *testing.T) {
	for rule, c := range map[lint.Rule]struct {
		sample
		patch string
	}{
		lint.LimitUnreachable: {sample{spec: "activeDeadlineSeconds: 8,", container: "command: [echo],"}, "add JOB/activeDeadlineSeconds 600"},
		lint.UncountedLimit:   {sample{spec: "completionMode: Indexed, completions: 1, backoffLimitPerIndex: 1,", onFailure: true}, "add POD/restartPolicy Never"},
		lint.ForbidStarves: {
			sample{cron: "concurrencyPolicy: Forbid,", spec: "activeDeadlineSeconds: 9000,", container: "command: [sleep, '4000'],"},
			"add /spec/schedule '10 */4 * * *'",
		},
	} {
		t.Run(string(rule), func(t *testing.T) {
			c.inOverlays(t, prod(c.operations(c.patch)))
			assertBoth(t, "", "")
			assertVerdict(t, lintAll+" --fail-on note", excuse)

			c.inOverlays(t, prod(c.operations(otherChanges...)))
			assertVerdict(t, lintAll, string(rule))

			rules, samples := c.withSecondFaults()
			samples[0].inOverlays(t, prod(c.operations(c.patch)))
			assertBoth(t, rules[0], "")
		})
	}
}

func TestOverlaysInOtherForms(t *testing.T) {
	const (
		rootPod   = "securityContext: {runAsNonRoot: true, runAsUser: 0},"
		setsUser  = "add POD/securityContext/runAsUser 1000"
		component = "apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\n"
		settings  = "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: c}, data: {v: '5'}}\n"
	)
	root := sample{pod: rootPod}
	rootInTwo := sample{pod: rootPod, helpers: "{name: helper, image: app}"}
	helper := neverRuns["a helper that never exits"].sample
	helper.others = settings
	key := neverRuns["a key for a variable"].sample
	vault := neverRuns["an injected agent without further settings"].sample
	untagged := neverRuns["an image without a tag"].sample
	starved := sample{metadata: "annotations: {jobsim.dev/run-time: 2h},", cron: "concurrencyPolicy: Replace,"}
	late := sample{metadata: "annotations: {jobsim.dev/run-time: 2h},", spec: "activeDeadlineSeconds: 600,"}
	doubtful := late
	doubtful.container = "command: [./fetch, '&&', ./report],"
	quota := neverRuns["a quota that needs a request"].sample
	rootContainer := sample{container: rootUser}
	labeled := sample{metadata: "labels: {tier: batch},", pod: rootPod}
	targeting := func(target string) string {
		return strings.Replace(root.operations(setsUser), "'.*Job'", "Job, "+target, 1)
	}
	capital := sample{helpers: "{name: helper, image: 'ghcr.io/Acme/app:1'}"}
	batches := sample{metadata: "annotations: {jobsim.dev/run-time: 4m},", spec: "activeDeadlineSeconds: 600, completions: 3,"}
	longBatches := batches
	longBatches.metadata = late.metadata
	patchesOf := func(overlay string) string { return strings.TrimPrefix(overlay, plainOverlay) }
	replacing := func(kind, path string) files {
		return prod(plainOverlay + "replacements:\n- source: {kind: ConfigMap, name: c, fieldPath: data.v}\n" +
			"  targets: [{select: {kind: " + kind + "}, fieldPaths: ['spec.template.spec.containers." + path + "']}]\n")
	}
	for name, c := range map[string]struct {
		sample
		files files
		want  lint.Rule // the rule that still fails
	}{
		"a base without an overlay": {sample: root, want: lint.RootUser},
		"the base's own patch": {
			sample: root,
			files:  files{"base/kustomization.yaml": "resources: [in.yaml]\n" + patchesOf(root.operations(setsUser)), "prod/kustomization.yaml": plainOverlay},
		},
		"a middle layer": {sample: root, files: files{"mid/kustomization.yaml": root.operations(setsUser), "prod/kustomization.yaml": "resources: [../mid]"}},
		"a component": {
			sample: root,
			files:  files{"user/kustomization.yaml": component + patchesOf(root.operations(setsUser)), "prod/kustomization.yaml": plainOverlay + "components: [../user]"},
		},
		"another overlay deletes the Job": {
			sample: root,
			files:  files{"prod/kustomization.yaml": root.operations(setsUser), "dev/kustomization.yaml": root.merging("$patch: delete")},
		},

		"its label":     {sample: labeled, files: prod(targeting("labelSelector: tier=batch"))},
		"another label": {sample: labeled, files: prod(targeting("labelSelector: tier=web")), want: lint.RootUser},
		"a label from the base": {sample: root, files: files{
			"base/kustomization.yaml": "resources: [in.yaml]\nlabels: [{pairs: {tier: batch}}]",
			"prod/kustomization.yaml": targeting("labelSelector: tier=batch"),
		}},
		"a similar name": {sample: root, files: prod(targeting("name: pi-weekly")), want: lint.RootUser},
		"a name from the base": {sample: root, files: files{
			"base/kustomization.yaml": "resources: [in.yaml]\nnameSuffix: -weekly",
			"prod/kustomization.yaml": targeting("name: pi-weekly"),
		}},

		"more pods at once":       {sample: batches, files: prod(batches.operations("add JOB/parallelism 3"))},
		"fewer completions":       {sample: batches, files: prod(batches.operations("add JOB/completions 1"))},
		"more pods that are slow": {sample: longBatches, files: prod(batches.operations("add JOB/parallelism 3")), want: lint.DeadlineTooShort},

		"a user that the container overrides": {sample: rootContainer, files: prod(mergingPod("securityContext: {runAsUser: 1}")), want: lint.RootUser},
		"a null context":                      {sample: root, files: prod(mergingPod("securityContext: null"))},
		"a replaced context":                  {sample: root, files: prod(mergingPod("securityContext: {$patch: replace, fsGroup: 1}"))},
		"a merged context":                    {sample: root, files: prod(mergingPod("securityContext: {fsGroup: 1}")), want: lint.RootUser},
		"a context without a user":            {sample: root, files: prod(root.operations("add MAIN/securityContext {privileged: false}")), want: lint.RootUser},
		"a test of the user":                  {sample: root, files: prod(root.operations("test POD/securityContext/runAsUser 0")), want: lint.RootUser},
		"a user for both containers":          {sample: rootInTwo, files: prod(root.operations(setsUser))},
		"a user for one of two":               {sample: rootInTwo, files: prod(root.operations("add MAIN/securityContext {runAsUser: 1}")), want: lint.RootUser},

		"the helper's command":      {sample: helper, files: prod(mergingPod("containers: [{name: helper, command: [echo]}]"))},
		"a deleted helper":          {sample: helper, files: prod(mergingPod("containers: [{name: helper, $patch: delete}]"))},
		"another container's args":  {sample: helper, files: prod(mergingPod("containers: [{name: main, args: [a]}]")), want: lint.NeverExits},
		"the same in a JSON patch":  {sample: helper, files: prod(helper.operations("add MAIN/args [a]")), want: lint.NeverExits},
		"a replacement":             {sample: helper, files: replacing("Job", "[name=helper].command.1")},
		"one for another container": {sample: helper, files: replacing("Job", "0.image"), want: lint.NeverExits},
		"one for another kind":      {sample: helper, files: replacing("Deployment", "1.command.1"), want: lint.NeverExits},
		"a transformer": {
			sample: helper,
			files: files{
				"prod/kustomization.yaml": plainOverlay + "transformers: [t.yaml]",
				"prod/t.yaml": "{apiVersion: builtin, kind: PatchTransformer, metadata: {name: t}, target: {kind: Job}, " +
					"patch: '- {op: remove, path: /spec/template/spec/containers/1/command}'}",
			},
		},

		"the variable":              {sample: key, files: prod(mergingPod("containers: [{name: main, env: [{name: P, valueFrom: {secretKeyRef: {key: password}}}]}]"))},
		"another variable":          {sample: key, files: prod(mergingPod("containers: [{name: main, env: [{name: Q, value: a}]}]")), want: lint.MissingKey},
		"a new tag":                 {sample: untagged, files: prod(plainOverlay + "images: [{name: shop, newTag: '1'}]")},
		"a tag for an invalid name": {sample: capital, files: prod(plainOverlay + "images: [{name: ghcr.io/Acme/app, newTag: '2'}]"), want: lint.InvalidImage},
		"a new name":                {sample: capital, files: prod(plainOverlay + "images: [{name: ghcr.io/Acme/app, newName: ghcr.io/acme/app}]")},
		"another image":             {sample: untagged, files: prod(plainOverlay + "images: [{name: perl, newTag: '6'}]"), want: lint.InvalidImage},
		"a variable of a hook that starts too early": {
			sample: neverRuns["a Secret that Helm creates after the hook"].sample,
			files:  prod(mergingPod("containers: [{name: main, env: [{name: Q, value: a}]}]")),
			want:   lint.NeededTooEarly,
		},

		"a common annotation for the agent": {sample: vault, files: prod(plainOverlay + "commonAnnotations: {vault.hashicorp.com/agent-pre-populate-only: 'true'}")},
		"a secret for the agent": {
			sample: vault, want: lint.InjectedSidecar,
			files: prod(plainOverlay + "commonAnnotations: {vault.hashicorp.com/agent-inject-secret-db: db}"),
		},
		"an annotation named schedule": {sample: starved, files: prod(plainOverlay + "commonAnnotations: {example.com/schedule: daily}"), want: lint.ReplaceStarves},
		"a shorter run":                {sample: starved, files: prod(starved.operations("add /metadata/annotations/jobsim.dev~1run-time 1m"))},
		"args of a run that starves":   {sample: starved, files: prod(starved.operations("add MAIN/args [a]")), want: lint.ReplaceStarves},
		"a comment":                    {sample: late, files: prod(late.merging("spec: {backoffLimit: 2} # activeDeadlineSeconds: 9000")), want: lint.DeadlineTooShort},
		"args of a doubtful command":   {sample: doubtful, files: prod(late.operations("add MAIN/args [a]")), want: lint.DeadlineTooShort},

		"a LimitRange with defaults": {
			sample: quota,
			files: files{
				"prod/kustomization.yaml": "resources: [../base, limits.yaml]",
				"prod/limits.yaml":        "{apiVersion: v1, kind: LimitRange, metadata: {name: l}, spec: {limits: [{type: Container, defaultRequest: {memory: 1Gi}}]}}",
			},
		},
		"a quota for another namespace": {
			files: files{
				"base/kustomization.yaml": "namespace: shop\nresources: [in.yaml]",
				"base/quota.yaml":         quota.others,
				"ops/kustomization.yaml":  "namespace: ops\nresources: [../base/quota.yaml]",
			},
		},
		"a quota outside the overlays": {files: files{"quota.yaml": quota.others, "prod/kustomization.yaml": plainOverlay}, want: lint.PodsRefused},
		"an invalid pod": {
			sample: sample{pod: "hostNetwork: true,", container: "ports: [{containerPort: 80}],", helpers: "{name: helper, image: app, ports: [{containerPort: 80}]}"},
			files:  prod(plainOverlay), want: lint.PodsRefused,
		},
	} {
		t.Run(name, func(t *testing.T) {
			c.inOverlays(t, c.files)
			assertBoth(t, c.want, "")
		})
	}
}

func TestRepairHidesNoWeaknessThatOnlyTheGateFinds(t *testing.T) {
	const (
		setsUser     = "add MAIN/securityContext/runAsUser 1000"
		setsDeadline = "add JOB/activeDeadlineSeconds 3000"
		noSuchNode   = "nodeSelector: {kubernetes.io/arch: x86_64},"
		longSleep    = "command: [sleep, '100'],"
	)
	for name, c := range map[string]struct {
		sample
		patch, want string
	}{
		"no node beside a user":     {sample: sample{pod: noSuchNode, container: rootUser}, patch: setsUser, want: "neverCompletes"},
		"no node beside a deadline": {sample: sample{spec: "activeDeadlineSeconds: 60,", pod: noSuchNode, container: longSleep}, patch: setsDeadline, want: "neverCompletes"},
		"the pod's own deadline": {
			sample: sample{spec: "activeDeadlineSeconds: 60,", pod: "activeDeadlineSeconds: 70,", container: longSleep},
			patch:  setsDeadline, want: "neverCompletes",
		},
		"a hang under Forbid": {sample: sample{cron: "concurrencyPolicy: Forbid,", container: rootUser}, patch: setsUser, want: "blocksLaterRuns"},

		"a longer deadline for the pod": {sample: sample{pod: "activeDeadlineSeconds: 70,", container: longSleep}, patch: "add POD/activeDeadlineSeconds 3000"},
		"more pods at once":             {sample: sample{spec: "activeDeadlineSeconds: 200, completions: 3,", container: longSleep}, patch: "add JOB/parallelism 3"},
		"a command that succeeds":       {sample: sample{container: "command: ['false'],"}, patch: "add MAIN/command [echo]"},
	} {
		t.Run(name, func(t *testing.T) {
			c.inOverlays(t, prod(c.operations(c.patch)))
			assertVerdict(t, "whatif -R . --fail-on critical -o github", c.want)
		})
	}
}

func TestGateSaysThatAnotherFaultOutlastsTheDeadline(t *testing.T) {
	c := sample{spec: "activeDeadlineSeconds: 60,", container: "command: [sh, -c, 'sleep 100; exit 1'],"}
	c.inOverlays(t, prod(c.operations("add JOB/activeDeadlineSeconds 3000")))
	assertVerdict(t, criticalGate, "Its overlays may repair the deadline")

	c.inOverlays(t, prod(plainOverlay))
	_, output := outcomeOf(criticalGate)
	assert.NotContains(t, output, "Its overlays")
}

func TestFaultBesideSomethingThatIsAssumed(t *testing.T) {
	const gated, unknown = "schedulingGates: [{name: queue}],", "{name: helper, image: app}"
	for name, c := range map[string]struct {
		sample
		want lint.Rule
	}{
		"a gate":                 {sample: sample{pod: gated}},
		"a gate and a node name": {sample: sample{pod: gated + "nodeName: a,"}, want: lint.PodsRefused},
		"a short sleep":          {sample: sample{spec: "activeDeadlineSeconds: 600,", container: "command: [sleep, '70'],", helpers: unknown}},
		"a long sleep": {
			sample: sample{spec: "activeDeadlineSeconds: 600,", container: "command: [sleep, '7000'],", helpers: unknown},
			want:   lint.DeadlineTooShort,
		},
	} {
		t.Run(name, func(t *testing.T) {
			c.inOverlays(t, nil)
			assertBoth(t, c.want, "")
		})
	}
}

func TestBaseAloneHasNoExcuse(t *testing.T) {
	c := neverRuns["the root user"]
	c.inOverlays(t, prod(c.operations(c.patch)))
	assertVerdict(t, "lint base/in.yaml", string(c.rule))
	assertVerdict(t, gate, "An overlay that is not rendered may repair what lint reports as root-user")
}

func TestPatchOfFluxIsAnExcuseForLint(t *testing.T) {
	for _, name := range []string{"the root user", "a quota that needs a request"} {
		c := neverRuns[name]
		patches := strings.ReplaceAll(strings.TrimPrefix(c.operations(c.patch), plainOverlay), "\n", "\n  ")
		flux := "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: a}\nspec:\n  path: ./base\n  " + patches
		c.inOverlays(t, files{"flux.yaml": flux})
		assertVerdict(t, lintAll, "")
		assertVerdict(t, lintAll+" --fail-on note", excuse)
	}
}
