package cli_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
)

// This file tests that all commands agree on the pods that an API server or a kubelet refuses.

// A podShape describes the pods of a Job, and the other documents of its input. Each field of a pod must end with a comma.
type podShape struct{ podSpec, main, second, others string }

func (s podShape) jobSpec() string {
	containers := "{" + s.main + " name: main, image: app}"
	if s.second != "" {
		containers += ", {" + s.second + " name: second, image: app}"
	}
	return fmt.Sprintf("{activeDeadlineSeconds: 600, backoffLimit: 1, template: {metadata: {labels: {app: shop}}, "+
		"spec: {%s restartPolicy: Never, containers: [%s]}}}", s.podSpec, containers)
}

func (s podShape) job() string {
	return "{apiVersion: batch/v1, kind: Job, metadata: {name: a}, spec: " + s.jobSpec() + "}\n" + s.others
}

func (s podShape) cronJob() string {
	return "{apiVersion: batch/v1, kind: CronJob, metadata: {name: a}, spec: {schedule: '@daily', jobTemplate: {spec: " + s.jobSpec() + "}}}\n" + s.others
}

// assertAllSimulations checks that the Job completes in every command that runs it if refusal is empty. Otherwise
// it must complete in none, and run must show the refusal.
func assertAllSimulations(t *testing.T, s podShape, refusal string) {
	t.Helper()
	completes := refusal == ""
	clitest.InDirectory(t, s.cronJob())
	_, output := outcomeOf("cron in.yaml --do succeed --for 72h -o json")
	assert.Equal(t, completes, strings.Contains(output, `"Complete":`), output)

	clitest.InDirectory(t, s.job())
	assertVerdict(t, "run in.yaml --do succeed", refusal)
	_, output = outcomeOf("sweep in.yaml --do succeed --runs 2")
	assert.Equal(t, completes, strings.Contains(output, "100% of 2 runs"), output)
	status, output := outcomeOf("bounds in.yaml --do succeed")
	assert.Equal(t, completes, status == cmdutil.ExitComplete, output)
	status, output = outcomeOf(gate)
	assert.Equal(t, completes, status == cmdutil.ExitComplete, output)
}

func closedQuota(scopes string) string { return quotaWith("", "hard: {pods: 0}, "+scopes) }

func forClasses(operator, values string) string {
	return closedQuota("scopeSelector: {matchExpressions: [{scopeName: PriorityClass, operator: " + operator + ", values: [" + values + "]}]}")
}

func spreadBy(selector, key string) string {
	return "topologySpreadConstraints: [{maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, " +
		"labelSelector: {matchLabels: {" + selector + "}}, matchLabelKeys: [" + key + "]}],"
}

func prefersApart(term string) string {
	return "affinity: {podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: " +
		"{topologyKey: zone, labelSelector: {matchLabels: {app: shop}}, " + term + "}}]}},"
}

func memoryOf(list, amount string) string {
	return "resources: {" + list + ": {memory: '" + amount + "'}},"
}

func TestPodsThatTheAPIServerRefuses(t *testing.T) {
	const (
		exceeded        = "exceeded quota: q"
		inBoth          = "exists in both matchLabelKeys and labelSelector"
		batchByDefault  = "---\n{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: batch}, value: 1, globalDefault: true}\n"
		defaultRequests = "---\n{apiVersion: v1, kind: LimitRange, metadata: {name: l}, spec: {limits: [{type: Container, defaultRequest: {cpu: 1}}]}}\n"
	)
	batchInCluster := clitest.ClusterDocument("priorityClasses: [{name: batch, value: 1, globalDefault: true}]")
	crossNamespace := closedQuota("scopes: [CrossNamespacePodAffinity]")
	for name, c := range map[string]struct {
		podShape
		refusal string
	}{
		"best effort":                    {podShape{others: closedQuota("scopes: [BestEffort]")}, exceeded},
		"a request":                      {podShape{main: memoryOf("requests", "1Gi"), others: closedQuota("scopes: [BestEffort]")}, ""},
		"a default request":              {podShape{others: closedQuota("scopes: [BestEffort]") + defaultRequests}, ""},
		"in scope by a default request":  {podShape{others: closedQuota("scopes: [NotBestEffort]") + defaultRequests}, exceeded},
		"the pod's deadline":             {podShape{podSpec: "activeDeadlineSeconds: 500,", others: closedQuota("scopes: [Terminating]")}, exceeded},
		"only the Job's deadline":        {podShape{others: closedQuota("scopes: [Terminating]")}, ""},
		"one of two scopes":              {podShape{others: closedQuota("scopes: [NotTerminating, NotBestEffort]")}, ""},
		"a roomy quota":                  {podShape{others: quotaWith("", "hard: {pods: 20}, scopes: [NotTerminating]")}, ""},
		"a scoped quota for Jobs":        {podShape{others: quotaWith("", "hard: {count/jobs.batch: 0, count/cronjobs.batch: 0}, scopes: [NotTerminating]")}, ""},
		"its class":                      {podShape{podSpec: "priorityClassName: batch,", others: forClasses("In", "batch")}, exceeded},
		"no class":                       {podShape{others: forClasses("In", "batch")}, ""},
		"the default class":              {podShape{others: forClasses("In", "batch") + batchByDefault}, exceeded},
		"the Cluster's default class":    {podShape{others: forClasses("Exists", "") + batchInCluster}, exceeded},
		"exempt by the default class":    {podShape{others: forClasses("NotIn", "batch") + batchByDefault}, ""},
		"exempt by the Cluster's class":  {podShape{others: forClasses("DoesNotExist", "") + batchInCluster}, ""},
		"affinity across namespaces":     {podShape{podSpec: prefersApart("namespaces: [db]"), others: crossNamespace}, exceeded},
		"affinity within the namespace":  {podShape{podSpec: prefersApart(""), others: crossNamespace}, ""},
		"too much for the pod's limit":   {podShape{podSpec: memoryOf("limits", "1Gi"), main: memoryOf("limits", "600Mi"), second: memoryOf("limits", "600Mi")}, "memory limit of 1Gi"},
		"an exact fit":                   {podShape{podSpec: memoryOf("limits", "1Gi"), main: memoryOf("limits", "512Mi"), second: memoryOf("limits", "512Mi")}, ""},
		"too much for the pod's request": {podShape{podSpec: memoryOf("requests", "1Gi"), main: memoryOf("limits", "2Gi")}, "aggregate container requests of 2Gi"},
		"a spread key in the selector":   {podShape{podSpec: spreadBy("app: shop", "app")}, inBoth},
		"a generated label in both":      {podShape{podSpec: spreadBy("job-name: a", "job-name")}, inBoth},
		"another spread key":             {podShape{podSpec: spreadBy("app: shop", "job-name")}, ""},
		"a key that the pod lacks":       {podShape{podSpec: spreadBy("tier: web", "tier")}, ""},
		"a node and a gate":              {podShape{podSpec: "nodeName: node-1, schedulingGates: [{name: g}],"}, "until all schedulingGates have been cleared"},
	} {
		t.Run(name, func(t *testing.T) {
			assertAllSimulations(t, c.podShape, c.refusal)
			assertVerdict(t, "lint in.yaml", c.refusal)
			_, output := outcomeOf("lint in.yaml")
			assert.NotContains(t, output, "; see \n")
			assert.NotContains(t, output, "not simulated")
		})
	}
}

func TestPodsOfAnotherOperatingSystem(t *testing.T) {
	const windows, rejected = "os: {name: windows},", "PodOSNotSupported"
	linuxNodes := clitest.ClusterDocument("nodes: [{name: a}, {name: b, labels: {pool: win}}]")
	mixedNodes := clitest.ClusterDocument("nodes: [{name: a}, {name: b, labels: {kubernetes.io/os: windows}}, {name: c, labels: {kubernetes.io/os: windows}}]")
	for name, c := range map[string]struct {
		podShape
		refusal string
	}{
		"listed Linux nodes":       {podShape{podSpec: windows, others: linuxNodes}, rejected},
		"a selector for Linux":     {podShape{podSpec: windows + "nodeSelector: {kubernetes.io/os: linux},"}, rejected},
		"a Linux pod":              {podShape{podSpec: "os: {name: linux},", others: linuxNodes}, ""},
		"the default node":         {podShape{podSpec: windows}, ""},
		"a selector for Windows":   {podShape{podSpec: windows + "nodeSelector: {kubernetes.io/os: windows},", others: mixedNodes}, ""},
		"a RuntimeClass":           {podShape{podSpec: windows + "runtimeClassName: windows,", others: mixedNodes}, ""},
		"a selector for its label": {podShape{podSpec: windows + "nodeSelector: {pool: win},", others: strings.Replace(linuxNodes, "a}", "a, labels: {pool: win}}", 1)}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			assertAllSimulations(t, c.podShape, c.refusal)
			clitest.InDirectory(t, strings.Replace(c.job(), "Never", "OnFailure", 1))
			assertVerdict(t, "run in.yaml --do succeed", c.refusal)
		})
	}
}

func TestPlaceholderCausesNoRefusal(t *testing.T) {
	const doubt = "The cases ran without ResourceQuota q, because a placeholder decides"
	const unknownClass = "priorityClassName: '${CLASS}',"
	for name, c := range map[string]struct {
		podShape
		doubt string
	}{
		"the class decides the scope": {podShape{podSpec: unknownClass, others: forClasses("NotIn", "batch")}, doubt},
		"the resources decide it":     {podShape{main: "resources: '${RESOURCES}',", others: closedQuota("scopes: [BestEffort]")}, doubt},
		"the class does not matter":   {podShape{podSpec: unknownClass, others: closedQuota("scopes: [Terminating]")}, ""},
		"the pod's limit":             {podShape{podSpec: memoryOf("limits", "${M}"), main: memoryOf("requests", "256Mi")}, ""},
		"the pod's request":           {podShape{podSpec: memoryOf("requests", "${M}"), main: memoryOf("limits", "256Mi")}, ""},
		"a container's request":       {podShape{podSpec: "resources: {limits: {cpu: 500m}},", main: "resources: {requests: {cpu: '${CPU}'}},"}, ""},
		"the limit that a quota needs": {
			podShape{podSpec: memoryOf("limits", "${M}"), main: memoryOf("requests", "256Mi"), others: quotaWith("", "hard: {limits.memory: 8Gi}")}, "",
		},
	} {
		t.Run(name, func(t *testing.T) {
			clitest.InDirectory(t, c.job())
			assertVerdict(t, "lint in.yaml", "")
			assertVerdict(t, "whatif in.yaml --fail-on critical --only drain", "")
			assertVerdict(t, gate, c.doubt)
		})
	}
}

func TestScopedQuotaHoldsUpLaterRuns(t *testing.T) {
	hourly := func(policy, seconds, quota string) string {
		return "{apiVersion: batch/v1, kind: CronJob, metadata: {name: a}, spec: {schedule: '@hourly', concurrencyPolicy: " + policy +
			", jobTemplate: {spec: {activeDeadlineSeconds: 9000, template: {spec: {restartPolicy: Never, " +
			"containers: [{name: main, image: app, command: [sleep, '" + seconds + "']}]}}}}}}\n" + quotaWith("", quota)
	}
	for name, c := range map[string]struct{ input, failure string }{
		"kept pods":              {hourly("Forbid", "100", "hard: {count/pods: 3}, scopes: [NotTerminating]"), "fill a quota"},
		"kept pods out of scope": {hourly("Forbid", "100", "hard: {count/pods: 3}, scopes: [Terminating]"), ""},
		"kept Jobs":              {hourly("Forbid", "100", "hard: {count/jobs.batch: 3}, scopes: [NotTerminating]"), ""},
		"an empty selector":      {hourly("Forbid", "100", "hard: {count/jobs.batch: 3}, scopeSelector: {}"), "fill a quota"},
		"a backlog":              {hourly("Allow", "4000", "hard: {pods: 1}, scopes: [BestEffort]"), "further behind"},
		"a backlog out of scope": {hourly("Allow", "4000", "hard: {pods: 1}, scopes: [NotBestEffort]"), ""},
	} {
		t.Run(name, func(t *testing.T) {
			clitest.InDirectory(t, c.input)
			assertVerdict(t, gate, c.failure)
		})
	}
}
