package verdicts_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

// A trait is one way in which a Job can differ from the plain Job. Fields of a manifest are in YAML's flow style, and
// each ends with a comma.
type trait struct {
	name string
	// isQuick is set for the traits that a plain go test checks. They are those that users' manifests commonly have.
	isQuick bool
	// isBare leaves out the CronJob's annotated run time and its pod's deadline, which most real CronJobs lack.
	isBare bool

	cron                string // fields of the CronJob's spec, in place of Forbid; such a trait has no Job
	job, pod, container string // fields of the Job's spec, of the pod's spec and of the container
	podMeta             string // fields of the pod's metadata
	restartPolicy       string // the default is Never
	annotations         string // the annotations of the Job or CronJob
	helpers             string // further regular containers
	version             string // the apiVersion; the default is batch/v1
	others              string // further documents

	// kustomization holds further fields of the manifest's own kustomization, and flux holds fields of the spec of a
	// Flux object that deploys it.
	kustomization, flux string

	// questions replaces the usual commands. Such a trait has a Job, or a CronJob if cron is set, but not both.
	questions []question
	// Replacing the text fault with fix gives the trait's correct twin, which has a section of its own.
	fault, fix string
	isTwin     bool

	// prod and staging are the container's fields that these overlays patch. An overlay makes the manifest a base.
	prod, staging string
	// lacksKustomize leaves Kustomize out of PATH, although there is an overlay.
	lacksKustomize bool
}

const (
	wide     = "completions: 3, parallelism: 3,"
	deadline = "activeDeadlineSeconds: 1200,"
	oneCPU   = "resources: {requests: {cpu: 1}},"
	usesKey  = "env: [{name: A, valueFrom: {secretKeyRef: {name: s, key: a}}}],"
	rootUser = "securityContext: {runAsNonRoot: true, runAsUser: 0},"
	userID   = "securityContext: {runAsUser: 1000},"
	sidecar  = "initContainers: [{name: side, image: a, restartPolicy: Always}],"
	labelled = "labels: {app: j},"
	hostName = "kubernetes.io/hostname"
	twoHosts = "{nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [a, b]}]}]}"
)

var otherCronJob = document("batch/v1", "CronJob", "other", "spec: {schedule: '*/20 * * * *', jobTemplate: {spec: "+
	"{activeDeadlineSeconds: 900, template: {spec: {restartPolicy: Never, containers: [{"+oneCPU+" name: a, image: a}]}}}}}")

var plain = trait{name: "plain"}

// traits lists the traits in the order of the table. After adding one, run the test with -update.
var traits = []trait{
	{name: "no-retries", job: "backoffLimit: 0,", isQuick: true},
	{name: "deadline", job: "activeDeadlineSeconds: 1800,", isQuick: true},
	{name: "short-deadline", job: "activeDeadlineSeconds: 100,", isQuick: true},
	{name: "both-deadlines", job: deadline + "backoffLimit: 0,", pod: deadline, isBare: true},
	{name: "both-deadlines-reached", job: deadline + "backoffLimit: 0,", pod: deadline, isBare: true, others: runs("succeed after 30m")},
	{name: "many-retries", job: "backoffLimit: 10,", container: script("exit 3"), isQuick: true},
	{name: "ttl", job: "ttlSecondsAfterFinished: 0,"},
	{name: "wide", job: wide},
	{name: "indexed", job: wide + "completionMode: Indexed, backoffLimitPerIndex: 1,"},
	{name: "max-failed-indexes", job: wide + "completionMode: Indexed, backoffLimitPerIndex: 1, maxFailedIndexes: 2,"},
	{name: "work-queue", job: "parallelism: 2,"},
	{name: "suspended", job: "suspend: true,"},
	{name: "replace-failed", job: "podReplacementPolicy: Failed,"},
	{name: "ignore-disruptions", job: "podFailurePolicy: {rules: [{action: Ignore, onPodConditions: [{type: DisruptionTarget}]}]},"},
	{name: "on-failure", restartPolicy: "OnFailure", isQuick: true},
	{name: "random-run-time", others: runs("succeed after 2m..6m")},

	{name: "allow", cron: "concurrencyPolicy: Allow,", isBare: true, isQuick: true},
	{name: "allow-deadline", cron: "concurrencyPolicy: Allow,", job: "activeDeadlineSeconds: 1800,", isBare: true},
	{name: "forbid", cron: "concurrencyPolicy: Forbid,", isBare: true, isQuick: true},
	{name: "replace", cron: "concurrencyPolicy: Replace,", isBare: true, isQuick: true},
	{name: "starting-deadline", cron: "concurrencyPolicy: Forbid, startingDeadlineSeconds: 120,", isQuick: true},

	{name: "label", pod: "nodeSelector: {pool: batch},"},
	{name: "host-name", pod: "nodeSelector: {kubernetes.io/hostname: a},"},
	{name: "two-hosts", pod: "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: " + twoHosts + "}},"},
	{name: "node-name", pod: "nodeName: a,"},
	{name: "arm", pod: "nodeSelector: {kubernetes.io/arch: arm64},"},
	{name: "tolerates-all", pod: "tolerations: [{operator: Exists}],"},
	{name: "beside", pod: required("podAffinity", "db", hostName)},
	{name: "beside-given", pod: required("podAffinity", "db", hostName), others: application("db")},
	{name: "beside-other", pod: required("podAffinity", "db", hostName), others: application("web")},
	{name: "apart", job: wide, pod: required("podAntiAffinity", "j", hostName), podMeta: labelled},
	{name: "apart-zones", job: wide, pod: required("podAntiAffinity", "j", "topology.kubernetes.io/zone"), podMeta: labelled},
	{name: "host-port", job: wide, container: "ports: [{containerPort: 80, hostPort: 80}],"},
	{name: "one-node", container: oneCPU, others: nodes(1)},
	{name: "tight-nodes", job: wide, container: oneCPU, others: nodes(1)},
	{name: "roomy-nodes", container: oneCPU, others: nodes(4) + otherCronJob},
	{name: "priority", pod: "priorityClassName: high,"},
	{name: "other-priority", pod: "priorityClassName: high,", others: document("scheduling.k8s.io/v1", "PriorityClass", "low", "value: 1")},

	{name: "cpu-quota", job: wide, container: oneCPU, others: quota("hard: {requests.cpu: 2}")},
	{name: "job-quota", others: quota("hard: {count/jobs.batch: 6}") + otherCronJob},
	{name: "scoped-quota", others: quota("hard: {pods: 5}, scopes: [Terminating]")},
	{name: "refusing-scoped-quota", others: quota("hard: {pods: 0}, scopes: [BestEffort]")},
	{name: "budget", podMeta: labelled, others: document("policy/v1", "PodDisruptionBudget", "b", "spec: {minAvailable: 1, selector: {matchLabels: {app: j}}}")},
	{name: "secret", container: usesKey},
	{name: "missing-key", container: usesKey, others: document("v1", "Secret", "s", "stringData: {b: x}"), isQuick: true},
	{name: "repairing-overlay", container: rootUser, prod: userID, isQuick: true},
	{name: "other-overlay", container: rootUser, prod: oneCPU},
	{name: "two-overlays", container: rootUser, prod: userID, staging: oneCPU, isQuick: true},
	{name: "unrendered-overlay", container: rootUser, prod: userID, lacksKustomize: true},

	{name: "init", pod: "initContainers: [{name: init, image: a}],"},
	{name: "init-sleep", pod: "initContainers: [{" + script("sleep 60; ./check") + " name: init, image: a}],"},
	{name: "sidecar", pod: sidecar},
	{name: "sidecar-on-failure", pod: sidecar, restartPolicy: "OnFailure", isQuick: true},
	{name: "istio", podMeta: "annotations: {sidecar.istio.io/inject: 'true'},"},
	{name: "vault", podMeta: "annotations: {vault.hashicorp.com/agent-inject: 'true'},"},
	{name: "vault-init-only", podMeta: "annotations: {vault.hashicorp.com/agent-inject: 'true', vault.hashicorp.com/agent-pre-populate-only: 'true'},", isQuick: true},
	{name: "echo", container: script("echo hi")},
	{name: "sleep", container: script("sleep 30")},
	{name: "sleep-then-work", container: script("sleep 300 && ./work"), isQuick: true},
	{name: "exit", container: script("exit 3")},
	{name: "trap", container: script("trap 'exit 0' TERM; ./work & wait")},
	{name: "one-word", container: "command: [npm run seed],"},
	{name: "probe", container: "livenessProbe: {exec: {command: [cat, /tmp/ok]}},"},
	{name: "failing-probe", container: "livenessProbe: {exec: {command: ['false']}},"},
	{name: "pre-stop", container: "lifecycle: {preStop: {exec: {command: [sleep, '20']}}},"},
	{name: "post-start", container: "lifecycle: {postStart: {exec: {command: [sleep, '20']}}},"},
}

func document(version, kind, name, body string) string {
	return fmt.Sprintf("---\n{apiVersion: %s, kind: %s, metadata: {name: %s}, %s}\n", version, kind, name, body)
}

func script(text string) string { return fmt.Sprintf("command: [sh, -c, %q],", text) }

// runs returns a Workload with one line for all containers.
func runs(line string) string {
	return "---\n{apiVersion: jobsim.dev/v1alpha1, kind: Workload, rules: [{run: " + line + "}]}\n"
}

func quota(spec string) string { return document("v1", "ResourceQuota", "q", "spec: {"+spec+"}") }

// required returns a required pod affinity or anti-affinity.
func required(kind, app, topologyKey string) string {
	term := fmt.Sprintf("{topologyKey: %s, labelSelector: {matchLabels: {app: %s}}}", topologyKey, app)
	return fmt.Sprintf("affinity: {%s: {requiredDuringSchedulingIgnoredDuringExecution: [%s]}},", kind, term)
}

// nodes returns a Cluster whose nodes have two processors each.
func nodes(count int) string {
	var list []string
	for i := range count {
		list = append(list, fmt.Sprintf("{name: n%d, cpu: 2, memory: 4Gi}", i))
	}
	return clitest.ClusterDocument("nodes: [" + strings.Join(list, ", ") + "]")
}

// application returns a Deployment whose pods have the label app.
func application(app string) string {
	template := fmt.Sprintf("{metadata: {labels: {app: %s}}, spec: {containers: [{name: a, image: a}]}}", app)
	return document("apps/v1", "Deployment", app, fmt.Sprintf("spec: {selector: {matchLabels: {app: %s}}, template: %s}", app, template))
}

// manifest returns a Job or a CronJob with the trait. The plain CronJob is hourly, forbids overlaps and has an
// annotated run time. Its only deadline is the pod's.
func (tr trait) manifest(kind string) string {
	if kind == "CronJob" && !tr.isBare {
		tr.annotations += "jobsim.dev/run-time: 4m,"
		tr.pod += deadline
	}
	spec := fmt.Sprintf("{%s template: {metadata: {%s}, spec: {%s restartPolicy: %s, containers: [{%s name: main, image: app}, %s]}}}",
		tr.job, tr.podMeta, tr.pod, cmp.Or(tr.restartPolicy, "Never"), tr.container, tr.helpers)
	if kind == "CronJob" {
		spec = fmt.Sprintf("{schedule: '0 * * * *', %s jobTemplate: {spec: %s}}", cmp.Or(tr.cron, "concurrencyPolicy: Forbid,"), spec)
	}
	text := fmt.Sprintf("---\n{apiVersion: %s, kind: %s, metadata: {annotations: {%s}, name: j}, spec: %s}\n%s",
		cmp.Or(tr.version, "batch/v1"), kind, tr.annotations, spec, tr.others)
	return tr.corrected(text)
}

// corrected returns the text with the trait's fix if the trait is a twin, and otherwise unchanged.
func (tr trait) corrected(text string) string {
	if !tr.isTwin {
		return text
	}
	return strings.Replace(text, tr.fault, tr.fix, 1)
}

// traitsOf returns the traits that apply to the kind, each followed by its twin.
func traitsOf(kind string) []trait {
	var list []trait
	for _, tr := range slices.Concat([]trait{plain}, traits, narrowTraits) {
		isOnlyJob := tr.cron == "" && tr.questions != nil
		if kind == "Job" && tr.cron != "" || kind == "CronJob" && isOnlyJob {
			continue
		}
		list = append(list, tr)
		if tr.fault != "" {
			tr.name += twinSuffix
			tr.isTwin = true
			list = append(list, tr)
		}
	}
	return list
}

const twinSuffix = ", corrected"

// manifestFile is where the files of a trait have its manifest.
const manifestFile = "base/j.yaml"

// files returns the contents of a repository that has the manifest and its overlays.
func (tr trait) files(kind string) map[string]string {
	files := map[string]string{manifestFile: tr.manifest(kind)}
	if tr.flux != "" {
		files["base/kustomization.yaml"] = tr.corrected("{" + tr.kustomization + " resources: [j.yaml]}\n")
		files["flux.yaml"] = document("kustomize.toolkit.fluxcd.io/v1", "Kustomization", "app", "spec: {"+tr.flux+" path: ./base}")
	}
	for folder, fields := range map[string]string{"prod": tr.prod, "staging": tr.staging} {
		if fields == "" {
			continue
		}
		spec := "{template: {spec: {containers: [{" + fields + " name: main}]}}}"
		if kind == "CronJob" {
			spec = "{jobTemplate: {spec: " + spec + "}}"
		}
		files["base/kustomization.yaml"] = "resources: [j.yaml]\n"
		files[folder+"/kustomization.yaml"] = fmt.Sprintf("resources: [../base]\npatches: [{patch: %q}]\n", document("batch/v1", kind, "j", "spec: "+spec))
	}
	return files
}
