package lint_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim/lint"
	"github.com/jobsim/jobsim/sim/manifest"
)

// said returns the messages and the evidence of one rule for a file with the documents.
func said(t *testing.T, rule lint.Rule, documents ...string) string {
	t.Helper()
	return saidBy(t, []lint.Rule{rule}, documents...)
}

// saidBy is like said for several rules, or for all rules if the list is nil.
func saidBy(t *testing.T, rules []lint.Rule, documents ...string) string {
	t.Helper()
	text := "---\n" + strings.Join(documents, "\n---\n")
	r, err := manifest.Reader{Lint: true}.Read(manifest.Source{Name: "in.yaml", Data: []byte(text)})
	require.NoError(t, err)
	require.Empty(t, r.Invalid, text)
	require.NotEmpty(t, r.Objects, text)
	found, err := lint.Checker{}.CheckScope(t.Context(), r.Objects, lint.Scope{Origins: r.Origins, Only: rules})
	require.NoError(t, err)
	var lines []string
	for _, f := range found {
		lines = append(lines, f.Message, f.Arithmetic)
	}
	return strings.Join(lines, "\n")
}

// expect checks that the rule says want about the documents, or nothing if want is empty.
func expect(t *testing.T, rule lint.Rule, want string, documents ...string) {
	t.Helper()
	if got := said(t, rule, documents...); want == "" {
		assert.Empty(t, got, documents)
	} else {
		assert.Contains(t, got, want, documents)
	}
}

func annotatedJob(name, annotations, spec, pod string) string {
	return strings.Replace(jobText(spec, pod), "{name: a}", "{name: "+name+", annotations: {"+annotations+"}}", 1)
}

func object(kind, name, annotations string) string {
	return fmt.Sprintf("{apiVersion: v1, kind: %s, metadata: {name: %s, annotations: {%s}}}", kind, name, annotations)
}

func deployment(annotations, spec, pod string) string {
	return "{apiVersion: apps/v1, kind: Deployment, metadata: {name: shop, annotations: {" + annotations + "}}, " +
		"spec: {" + spec + " template: {metadata: {labels: {app: shop, tier: web}}, spec: {" + pod + "}}}}"
}

const (
	pre       = "helm.sh/hook: pre-install"
	post      = "helm.sh/hook: post-install"
	preSync   = "argocd.argoproj.io/hook: PreSync"
	succeeded = ", helm.sh/hook-delete-policy: hook-succeeded"
	needsDB   = "containers: [{name: main, image: app, envFrom: [{secretRef: {name: db}}]}]"
)

func weight(n string) string { return ", helm.sh/hook-weight: '" + n + "'" }
func wave(n string) string   { return "argocd.argoproj.io/sync-wave: '" + n + "'" }

func TestOrderOfCreation(t *testing.T) {
	for _, c := range []struct{ name, job, secret, want string }{
		{"migrate", pre, "", "with the release's ordinary objects"},
		{"migrate", "helm.sh/hook: 'post-install, pre-install'", "", "creates it as a pre-install hook"},
		{"migrate", pre, post, "as a post-install hook of weight 0"},
		{"migrate", pre, pre + weight("1"), "give the Job a higher helm.sh/hook-weight"},
		{"migrate", pre + weight("10"), pre + weight("9"), ""},
		{"migrate", pre, pre, ""},
		{"a-migrate", pre, pre, "in the order of their names"},
		{"a-migrate", pre, pre + weight("-1"), ""},
		{"a-migrate", pre, pre + weight("${W}"), ""},
		{"db", pre, pre, ""},
		{"migrate", pre, pre + succeeded, ""},
		{"migrate", post, pre + succeeded, "has already deleted Secret db (in.yaml:4)"},
		{"migrate", "", pre + succeeded, "has already deleted"},
		{"migrate", post, "helm.sh/hook: 'pre-install,post-install'" + succeeded, ""},
		{"migrate", post, pre, ""},
		{"migrate", post, "", ""},
		{"migrate", post, succeeded[1:], ""},
		{"migrate", "", post, ""},
		{"migrate", "", "", ""},
		{"migrate", "helm.sh/hook: 'pre-upgrade,pre-rollback,pre-delete'", "", ""},
		{"migrate", "helm.sh/hook: pre-upgrade", wave("1"), "Argo CD creates it in wave 0 of the PreSync phase"},
		{"migrate", "helm.sh/hook: 'pre-install,pre-update'", "", ""},
		{"migrate", "helm.sh/hook: 'pre-install,pre-upgrade'", pre + succeeded, "on an upgrade"},
		{"migrate", "helm.sh/hook: post-upgrade", "helm.sh/hook: pre-upgrade" + succeeded, "a post-upgrade hook too"},
		{"migrate", "helm.sh/hook: 'pre-install,pre-upgrade'", pre, ""},
		{"migrate", "helm.sh/hook: 'pre-install,pre-upgrade'", "helm.sh/hook: 'pre-install,pre-upgrade'" + succeeded, ""},
		{"migrate", pre, "helm.sh/hook: pre-upgrade", ""},

		{"migrate", preSync, "", "in wave 0 of the Sync phase"},
		{"migrate", preSync, wave("-5"), "in wave -5 of the Sync phase"},
		{"a-migrate", preSync, preSync, ""},
		{"migrate", preSync, "helm.sh/hook: pre-upgrade", ""},
		{"migrate", preSync, pre + weight("1"), "in wave 1 of the PreSync phase"},
		{"migrate", pre + ", argocd.argoproj.io/hook: Sync", "", ""},
		{"migrate", wave("-1"), "", "creates it in wave -1"},
		{"migrate", "", wave("1"), "in wave 1"},
		{"migrate", wave("1"), wave("1"), ""},
		{"migrate", "argocd.argoproj.io/hook: PostSync", wave("9"), ""},
		{"migrate", "argocd.argoproj.io/hook: SyncFail", wave("9"), ""},
		{"migrate", preSync, "argocd.argoproj.io/hook: Skip", ""},
	} {
		expect(t, lint.NeededTooEarly, c.want, annotatedJob(c.name, c.job, "", needsDB), object("Secret", "db", c.secret))
	}
}

func TestWhatAJobNeeds(t *testing.T) {
	const (
		volume   = "volumes: [{name: v, configMap: {name: db}}], "
		external = "{apiVersion: external-secrets.io/v1, kind: ExternalSecret, metadata: {name: e}, spec: {target: {name: db%s}}}"
	)
	secret := object("Secret", "db", "")
	for _, c := range []struct{ pod, other, want string }{
		{needsDB, secret, `Failed: Error: secret "db" not found`},
		{"serviceAccountName: db, " + app, object("ServiceAccount", "db", ""), "FailedCreate"},
		{"volumes: [{name: v, persistentVolumeClaim: {claimName: db}}], " + app, object("PersistentVolumeClaim", "db", ""), "FailedScheduling"},
		{"volumes: [{name: v, persistentVolumeClaim: {claimName: db}}], " + app, claim("db", "accessModes: [ReadWriteOnce]"), "; replace pre-install with post-install"},
		{volume + "containers: [{name: main, image: app, volumeMounts: [{name: v, mountPath: /v}]}]", object("ConfigMap", "db", ""), "FailedMount"},
		{volume + app, object("ConfigMap", "db", ""), ""},
		{"nodeSelector: {pool: gpu}, initContainers: [{name: s, image: app, restartPolicy: Always}], " + needsDB, secret, "not found"},
		{strings.Replace(needsDB, "db", "db, optional: true", 1), secret, ""},
		{strings.Replace(needsDB, "db", "'${DB}'", 1), secret, ""},
		{app, object("ServiceAccount", "default", ""), ""},
		{needsDB, object("ConfigMap", "db", ""), ""},
		{needsDB, secret + "\n---\n" + object("Secret", "db", pre), ""},
		{needsDB, fmt.Sprintf(external, ""), "ExternalSecret e"},
		{needsDB, fmt.Sprintf(external, ", creationPolicy: Merge"), ""},
		{needsDB, "{apiVersion: bitnami.com/v1alpha1, kind: SealedSecret, metadata: {name: db}}", "SealedSecret db"},
	} {
		expect(t, lint.NeededTooEarly, c.want, annotatedJob("migrate", pre, "", c.pod), c.other)
	}
	inShop := annotatedJob("migrate, namespace: shop", pre, "", needsDB)
	expect(t, lint.NeededTooEarly, "not found", inShop, secret)
	expect(t, lint.NeededTooEarly, "", inShop, object("Secret", "db, namespace: other", ""))
	expect(t, lint.NeededTooEarly, "", annotatedJob("migrate", pre, "suspend: true,", needsDB), secret)
	expect(t, lint.NeededTooEarly, "", cronText("schedule: '@daily'", "", needsDB), object("Secret", "db", wave("1")))
}

func TestLifeOfAJob(t *testing.T) {
	const (
		stays, immutable, reruns = lint.FailedHookStays, lint.ImmutableJob, lint.TTLReruns

		inChart = ", labels: {app.kubernetes.io/managed-by: Helm}"
		ttl     = "ttlSecondsAfterFinished: 600,"
		flux    = "kustomize.toolkit.fluxcd.io/force: enabled"
	)
	for _, c := range []struct {
		rule                          lint.Rule
		name, annotations, spec, want string
	}{
		{stays, "check", pre + succeeded, "", "add before-hook-creation"},
		{stays, "check", pre + succeeded, ttl, "the TTL deletes it after 10m"},
		{stays, "check", pre + succeeded, "ttlSecondsAfterFinished: 60,", ""},
		{stays, "check-1", pre + succeeded, "", ""},
		{stays, "check", pre, "", ""},
		{stays, "check", succeeded[1:], "", ""},
		{stays, "check", pre + ", helm.sh/hook-delete-policy: 'hook-succeeded, hook-failed'", "", ""},
		{stays, "check", pre + ", helm.sh/hook-delete-policy: hook-failed", "", "only after a failure"},
		{stays, "check", pre + ", helm.sh/hook-delete-policy: before-hook-create", "", "does not know the policy"},
		{stays, "check", pre + ", helm.sh/hook-delete-policy: 'before-hook-creation hook-succeeded'", "", "does not know the policy"},
		{stays, "check", pre + ", helm.sh/hook-delete-policy: 'hook-succeeded,$MORE'", "", ""},
		{stays, "check", pre + succeeded + ", argocd.argoproj.io/hook-delete-policy: BeforeHookCreation", "", "add before-hook-creation"},
		{stays, "check", preSync + ", argocd.argoproj.io/hook-delete-policy: Unknown", "", ""},
		{stays, "check", preSync + ", argocd.argoproj.io/hook-delete-policy: HookFailed", "", "add BeforeHookCreation"},
		{stays, "check", preSync + ", argocd.argoproj.io/hook-delete-policy: HookSucceeded", "", "add BeforeHookCreation"},
		{stays, "check", preSync + ", argocd.argoproj.io/hook-delete-policy: 'HookSucceeded,BeforeHookCreation'", "", ""},

		{immutable, "setup" + inChart, "", "", "is refused"},
		{immutable, "setup-s3" + inChart, "", "", "is refused"},
		{immutable, "setup", "", "", ""},
		{immutable, "setup-1" + inChart, "", "", ""},
		{immutable, "setup-f3a9c" + inChart, "", "", ""},
		{immutable, "'setup-${REVISION}'" + inChart, "", "", ""},
		{immutable, "setup" + inChart, post, "", ""},
		{immutable, "setup" + inChart, "", "ttlSecondsAfterFinished: 3600,", ""},
		{immutable, "setup" + inChart, "", "ttlSecondsAfterFinished: 3601,", "stays for 1h"},
		{immutable, "setup" + inChart, "kustomize.toolkit.fluxcd.io/force: disabled", "", "is refused"},
		{immutable, "setup" + inChart, "argocd.argoproj.io/sync-options: 'Force=true,Replace=true'", "", ""},

		{reruns, "import", flux, ttl, "deleted 10m after"},
		{reruns, "import", flux, "", ""},
		{reruns, "import", "", ttl, ""},
		{reruns, "import", wave("1"), ttl, "OutOfSync"},
		{reruns, "import", wave("1") + ", " + preSync, ttl, ""},
		{reruns, "import", wave("1") + ", " + post, ttl, ""},
		{reruns, "import", "kustomize.toolkit.fluxcd.io/reconcile: disabled", ttl, ""},
	} {
		expect(t, c.rule, c.want, annotatedJob(c.name, c.annotations, c.spec, app))
	}
	expect(t, immutable, "is refused", "# Source: shop/templates/job.yaml\n"+jobText("", app))
}

func TestHookDeadlock(t *testing.T) {
	const waits = "{name: w, command: [kubectl, wait, job/migrate]}"
	for _, c := range []struct{ job, workload, init, want string }{
		{post, "", waits, "with helm --wait"},
		{post, "", "{name: w, args: [job-wr, migrate]}", "names the Job"},
		{post, "", "{name: w, env: [{name: DEPENDENCY_JOBS, value: 'a,migrate'}]}", "names the Job"},
		{post, "", "{name: wait-for-migrations}", "seems to wait for the migration"},
		{post, "", "{name: db, command: [app, migrate]}", ""},
		{post, "", "{name: w, command: [kubectl, wait, job/migrate-other]}", ""},
		{post, post + weight("-1"), waits, ""},
		{"helm.sh/hook: 'pre-install,post-upgrade'", "", waits, ""},
		{"", "", waits, ""},
		{"argocd.argoproj.io/hook: PostSync", "", waits, "with Argo CD"},
		{wave("1"), "", waits, "with Argo CD"},
		{post + ", argocd.argoproj.io/hook: Sync", "", waits, ""},
	} {
		expect(t, lint.HookDeadlock, c.want, annotatedJob("migrate", c.job, "", app), deployment(c.workload, "", "initContainers: ["+c.init+"]"))
	}
	waiting := deployment("", "", "initContainers: [{name: wait-for-migrations}]")
	expect(t, lint.HookDeadlock, "", annotatedJob("setup", post, "", app), waiting)
	expect(t, lint.HookDeadlock, "seems to wait", annotatedJob("setup", post, "", "containers: [{name: a, image: a, args: [db, migrate]}]"), waiting)
}

func TestSelectors(t *testing.T) {
	labeled := func(annotations, pod string) string {
		return strings.Replace(annotatedJob("a", annotations, "", pod), "template: {", "template: {metadata: {labels: {app: shop, task: a}}, ", 1)
	}
	service := func(spec string) string {
		return "{apiVersion: v1, kind: Service, metadata: {name: s}, spec: {" + spec + "}}"
	}
	budget := func(spec string) string {
		return "{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: b}, spec: {" + spec + "}}"
	}
	const (
		numbered = "selector: {app: shop}, ports: [{port: 80}]"
		named    = "selector: {app: shop}, ports: [{port: 80, targetPort: http}]"
		selector = "selector: {matchLabels: {app: shop}}"
	)
	shop, plain := deployment("", "", ""), labeled("", app)
	for _, c := range []struct{ job, spec, want string }{
		{plain, numbered, "sends some of its traffic"},
		{labeled(post, app), numbered, "sends some of its traffic"},
		{labeled(pre, app), numbered, ""},
		{plain, named, ""},
		{labeled("", "containers: [{name: a, image: a, ports: [{name: http, containerPort: 80}]}]"), named, "sends"},
		{labeled("", "containers: [{name: a, image: a, readinessProbe: {tcpSocket: {port: 80}}}]"), numbered, ""},
		{labeled("", mainWith("readinessProbe: {tcpSocket: {port: 80}}")), "publishNotReadyAddresses: true, " + numbered, "sends"},
		{plain, "clusterIP: None, " + numbered, "also resolves to"},
		{plain, "clusterIP: None, selector: {app: shop}", ""},
		{labeled("helm.sh/hook: post-delete", app), numbered, ""},
		{labeled("helm.sh/hook: pre-delete", app), numbered, ""},
		{labeled("", "subdomain: s, "+app), "clusterIP: None, " + numbered, ""},
		{plain, "type: ExternalName, " + numbered, ""},
		{plain, "selector: {app: shop, tier: web}, ports: [{port: 80}]", ""},
		{plain, "selector: {task: a}, ports: [{port: 80}]", ""},
		{plain, "ports: [{port: 80}]", ""},
	} {
		expect(t, lint.ServiceSelectsJob, c.want, c.job, shop, service(c.spec))
	}
	for spec, want := range map[string]string{
		"maxUnavailable: 1, " + selector:                        "allows no eviction",
		"minAvailable: 50%, " + selector:                        "allows no eviction",
		"minAvailable: 1, " + selector:                          "may evict too many",
		"maxUnavailable: 1, selector: {matchLabels: {task: a}}": "",
		"minAvailable: 0, " + selector:                          "",
		"maxUnavailable: 1":                                     "",
	} {
		expect(t, lint.BudgetSelectsJob, want, plain, shop, budget(spec))
	}
	for expression, want := range map[string]string{
		"key: batch.kubernetes.io/job-name, operator: DoesNotExist": "",
		"key: controller-uid, operator: DoesNotExist":               "",
		"key: job-name, operator: NotIn, values: [a]":               "",
		"key: job-name, operator: NotIn, values: [b]":               "allows no eviction",
	} {
		spec := "maxUnavailable: 1, selector: {matchLabels: {app: shop}, matchExpressions: [{" + expression + "}]}"
		expect(t, lint.BudgetSelectsJob, want, plain, shop, budget(spec))
	}
	for _, c := range []struct{ spec, term, want string }{
		{"", "labelSelector: {matchLabels: {app: shop}}", "if each zone has one"},
		{"replicas: 0,", "labelSelector: {matchLabels: {app: shop}}", ""},
		{"", "labelSelector: {matchLabels: {app: shop}}, matchLabelKeys: [pod-template-hash]", ""},
		{"", "labelSelector: {matchLabels: {tier: web}}", ""},
		{"", "labelSelector: {matchLabels: {task: a}}", ""},
	} {
		affinity := "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone, " + c.term + "}]}}"
		expect(t, lint.AntiAffinitySelectsJob, c.want, plain, deployment("", c.spec, affinity))
		expect(t, lint.AntiAffinitySelectsJob, "", labeled("", "nodeName: node-1, "+app), deployment("", c.spec, affinity))
	}
}

func TestPodAnnotations(t *testing.T) {
	const (
		vault = "vault.hashicorp.com/agent-inject: 'true'"
		istio = "sidecar.istio.io/nativeSidecar: 'false'"
		evict = "cluster-autoscaler.kubernetes.io/safe-to-evict: 'false'"
	)
	onPod := func(text, annotations string) string {
		return strings.Replace(text, "template: {", "template: {metadata: {annotations: {"+annotations+"}}, ", 1)
	}
	for annotations, want := range map[string]string{
		vault: "Vault agent",
		vault + ", vault.hashicorp.com/agent-pre-populate-only: 'true'": "",
		vault + ", vault.hashicorp.com/agent-pre-populate-only: '${P}'": "",
		vault + ", vault.hashicorp.com/agent-enable-quit: 'true'":       "",
		"vault.hashicorp.com/agent-inject: 'false'":                     "",
		vault + ", vault.hashicorp.com/agent-inject-status: injected":   "",
		vault + ", vault.hashicorp.com/agent-pre-populate: 'false'":     "/agent/v1/quit",
		vault + ", vault.hashicorp.com/agent-cache-enable: 'true'":      "/agent/v1/quit",
		istio: "Istio proxy",
		istio + ", sidecar.istio.io/inject: 'false'":             "",
		"sidecar.istio.io/inject: 'true'":                        "",
		"config.linkerd.io/proxy-enable-native-sidecar: 'false'": "Linkerd proxy",
	} {
		expect(t, lint.InjectedSidecar, want, onPod(jobText("", app), annotations))
	}
	expect(t, lint.InjectedSidecar, "", onPod(jobText("", "containers: [{name: a, image: a, command: [scuttle, work]}]"), istio))
	expect(t, lint.InjectedSidecar, "Vault agent", onPod(jobText("", "containers: [{name: a, image: a, command: [scuttle, work]}]"), vault))
	expect(t, lint.InjectedSidecar, "", onPod(jobText("", "hostNetwork: true, "+app), istio))

	expect(t, lint.MisplacedAnnotation, "agent-pre-populate-only", annotatedJob("a", vault, "", app))
	expect(t, lint.MisplacedAnnotation, "labels, and use a native sidecar", annotatedJob("a", "sidecar.istio.io/inject: 'true'", "", app))
	expect(t, lint.MisplacedAnnotation, "a label in spec.template.metadata.labels", annotatedJob("a", "sidecar.istio.io/inject: 'false'", "", app))
	expect(t, lint.MisplacedAnnotation, "", onPod(annotatedJob("a", evict, "", app), evict))
	onTemplate := strings.Replace(cronText("schedule: '@daily'", "", app), "jobTemplate: {", "jobTemplate: {metadata: {annotations: {"+evict+"}}, ", 1)
	expect(t, lint.MisplacedAnnotation, "move it to spec.jobTemplate.spec.template.metadata.annotations", onTemplate)
}

func TestHiddenExitCode(t *testing.T) {
	const piped, ignored = "is piped on", "ignoring the exit code"
	container := func(flags, script string) string {
		return fmt.Sprintf("[{name: c, image: app, command: [bash, %s, %q]}]", flags, script)
	}
	for _, c := range []struct{ flags, script, want string }{
		{"-c", "pg_dump a | gzip > f", piped},
		{"-ec", "for d in a b; do PW=x /usr/bin/mysqldump $d | gzip | upload; done", piped},
		{"-c", "set -o pipefail; pg_dump a | gzip > f", ""},
		{"-o, pipefail, -c", "pg_dump a | gzip > f", ""},
		{"-c", "pg_dump a | gzip > f; exit ${PIPESTATUS[0]}", ""},
		{"-c", ". /lib.sh; pg_dump a | gzip > f", ""},
		{"-c", "pg_dump a > f && gzip f", ""},
		{"-c", "pg_dump --version | head -1; pg_dump a > f", ""},
		{"-c", "list | sort", ""},
		{"-c", "work || true", ignored},
		{"-c", "work; cleanup || :", ignored},
		{"-c", "set -eu; echo start; work || true", ignored},
		{"-c", "set -eu; work; cleanup || true", ""},
		{"-ec", "work; cleanup || true", ""},
		{"-c", "work || exit 1; cleanup || true", ""},
		{"-c", "prepare || true; work", ""},
		{"-c", "work || retry", ""},
		{"-c", "timeout 1h await-operator || true", ""},
		{"-c", "", ""},
	} {
		expect(t, lint.HiddenExitCode, c.want, jobText("", "containers: "+container(c.flags, c.script)))
	}
	expect(t, lint.HiddenExitCode, "", jobText("", "initContainers: "+container("-c", "chown a b || true")+", "+app))
	expect(t, lint.HiddenExitCode, piped, jobText("", "initContainers: "+container("-c", "pg_dump a | gzip > f")+", "+app))
}

func TestReplaceStarves(t *testing.T) {
	const sleeps = "[{name: s, image: app, command: [sleep, '200']}]"
	script := func(text string) string { return "[{name: s, image: app, command: [sh, -c, './work; " + text + "']}]" }
	for _, c := range []struct{ cron, spec, pod, runTime, want string }{
		{"'* * * * *'", "", "containers: " + script("sleep 100"), "", "at least 1m40s"},
		{"'* * * * *'", "", "initContainers: " + script("sleep 40") + ", " + app, "30s", "at least 1m10s"},
		{"'* * * * *'", "", "containers: " + script("sleep 50"), "", ""},
		{"'* * * * *'", "", "containers: " + script("sleep 100"), "30s", ""},
		{"'* * * * *'", "", "containers: " + script("sleep 100; exit 1"), "", "at least 1m40s"}, // it is deleted before it can fail
		{"'* * * * *'", "", "containers: " + script("./ready || sleep 100"), "", ""},
		{"'* * * * *'", "", "containers: " + script("./done && exit 0; sleep 100"), "", ""},
		{"'* * * * *'", "", "shareProcessNamespace: true, containers: " + script("sleep 100"), "", ""},
		{"'* * * * *'", "", "initContainers: " + strings.Replace(script("sleep 100"), "{", "{restartPolicy: Always, ", 1) + ", " + app, "", ""},
		{"'*/5 * * * *'", "", app, "7m", "at least 7m, and scheduled times are at most 5m apart"},
		{"'*/5 * * * *'", "", app, "5m", ""},
		{"'*/5 * * * *'", "", app, "", ""},
		{"'*/3 * * * *'", "", "containers: " + sleeps, "", "at least 3m20s"},
		{"'*/3 * * * *'", "", "containers: " + sleeps, "", "less often, or shorten the run"}, // Forbid would give forbid-starves
		{"'*/5 * * * *'", "", "initContainers: " + sleeps + ", " + app, "2m", "at least 5m20s"},
		{"'*/5 * * * *'", "", "containers: [" + endless + "]", "", ""},
		{"'*/5 * * * *'", "", "containers: [{name: w, image: app, command: [sh, -c, 'while true; do ./work; done']}]", "7m", "at least 7m"}, // the annotation says that the loop ends
		{"'*/5 * * * *', suspend: true", "", app, "7m", ""},
		{"'*/5 * * * *'", "activeDeadlineSeconds: 60,", app, "7m", ""},
		{"'*/5 * * * *'", "completions: 0,", app, "7m", ""},
		{"'*/5 * * * 1-6'", "", app, "7m", ""},
		{"'0 * * 1-11 *'", "", app, "2h", ""},
		{"'0 0,8 * * *'", "", app, "17h", "at most 16h apart"},
		{"'0 0 31 2 *'", "", app, "17h", ""},
	} {
		text := cronText("concurrencyPolicy: Replace, schedule: "+c.cron, c.spec, c.pod)
		if c.runTime != "" {
			text = strings.Replace(text, "{name: a}", "{name: a, annotations: {jobsim.dev/run-time: "+c.runTime+"}}", 1)
		}
		expect(t, lint.ReplaceStarves, c.want, text)
		expect(t, lint.ReplaceStarves, "", strings.Replace(text, "Replace", "Allow", 1))
	}
	expect(t, lint.DeadlineTooShort, "the deadline ends most runs", annotatedJob("a", "jobsim.dev/run-time: 40m", "activeDeadlineSeconds: 1200,", app))
}

func TestEvidenceNamesTheFieldOfACustomResource(t *testing.T) {
	text := "---\n{apiVersion: keda.sh/v1alpha1, kind: ScaledJob, metadata: {name: a}, spec: {jobTargetRef: {template: {spec: {" + app + "}}}}}"
	r, err := manifest.Reader{Lint: true, JobTemplates: true}.Read(manifest.Source{Name: "in.yaml", Data: []byte(text)})
	require.NoError(t, err)
	found, err := lint.Checker{}.CheckScope(t.Context(), r.Objects, lint.Scope{Origins: r.Origins, Only: []lint.Rule{lint.LogsVanish}})
	require.NoError(t, err)
	require.Len(t, found, 1)
	assert.Contains(t, found[0].Arithmetic, "spec.jobTargetRef.backoffLimit: ")
}

func TestExternalSecretsThatCreateASecret(t *testing.T) {
	const late = "never starts its work"
	for policy, want := range map[string]string{"Owner": late, "Orphan": late, "CreateOrMerge": late, "None": ""} {
		secret := "{apiVersion: external-secrets.io/v1, kind: ExternalSecret, metadata: {name: db}, spec: {target: {creationPolicy: " + policy + "}}}"
		expect(t, lint.NeededTooEarly, want, annotatedJob("a", pre, "", needsDB), secret)
	}
}
