package whatifcmd_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

const (
	shopTemplate = "template: {metadata: {labels: {app: shop, team: sales}}, spec: {restartPolicy: Never, containers: [{name: main, image: shop}]}}"
	shopJobSpec  = "{backoffLimit: 0, activeDeadlineSeconds: 3600, " + shopTemplate + "}"
	shopJob      = "---\n{apiVersion: batch/v1, kind: Job, metadata: {name: migrate, namespace: shop}, spec: " + shopJobSpec + "}\n"
	shopCronJob  = "---\n{apiVersion: batch/v1, kind: CronJob, metadata: {name: migrate, namespace: shop}, " +
		"spec: {schedule: '0 2 * * *', jobTemplate: {spec: " + shopJobSpec + "}}}\n"
	ofShop      = "matchLabels: {app: shop}"
	ofSales     = "matchLabels: {team: sales}"
	exceptJobs  = ", matchExpressions: [{key: batch.kubernetes.io/job-name, operator: DoesNotExist}]"
	blocksDrain = "blocksDrain"
)

func budget(name, limit, selector string) string {
	return fmt.Sprintf("---\n{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: %s, namespace: shop}, spec: {%s, selector: {%s}}}\n",
		name, limit, selector)
}

// shopServers returns a workload whose pods have the labels of shopJob. replicas is the whole field, or empty.
func shopServers(kind, replicas string) string {
	return fmt.Sprintf("---\napiVersion: apps/v1\nkind: %s\nmetadata: {name: web, namespace: shop}\nspec:\n  %s\n  %s\n",
		kind, replicas, strings.Replace(shopTemplate, "Never", "Always", 1))
}

func elsewhere(document string) string {
	return strings.Replace(document, "namespace: shop", "namespace: other", 1)
}

var (
	keepOne      = budget("shop", "minAvailable: 1", ofShop)
	keepTwo      = budget("shop", "minAvailable: 2", ofShop)
	shopAndSales = budget("shop", "maxUnavailable: 1", ofShop) + budget("sales", "maxUnavailable: 1", ofSales)
	threeServers = shopServers("Deployment", "replicas: 3")
)

func TestGateWithDisruptionBudgets(t *testing.T) {
	const (
		enough  = "Deployment web has enough ready pods for PodDisruptionBudget shop"
		several = "PodDisruptionBudgets shop and sales select the Job's pods, and Kubernetes refuses to evict a running pod that has several budgets."
		unless  = "unless enough of the other pods that it selects are ready"
	)
	accepting := strings.Replace(shopJob, "name: migrate,", "name: migrate, annotations: {jobsim.dev/accept: blocksDrain},", 1)
	for name, c := range map[string]struct {
		job, beside string
		want, text  string
	}{
		"enough replicas":        {beside: keepOne + threeServers, text: enough},
		"just enough replicas":   {beside: keepTwo + shopServers("StatefulSet", "replicas: 2"), text: "StatefulSet web has enough"},
		"omitted replicas":       {beside: keepOne + shopServers("Deployment", ""), text: enough},
		"a DaemonSet":            {beside: keepOne + shopServers("DaemonSet", ""), text: "DaemonSet web has enough"},
		"a CronJob":              {job: shopCronJob, beside: keepOne + shopServers("Deployment", "replicas: 1"), text: enough},
		"a Cluster document":     {beside: keepOne + threeServers + clitest.ClusterDocument("nodes: [{name: a}, {name: b}]"), text: enough},
		"a budget that is twice": {beside: keepOne + keepOne + threeServers, text: enough},
		"no workload":            {beside: keepOne, want: blocksDrain, text: unless},
		"too few replicas":       {beside: keepTwo + shopServers("Deployment", "replicas: 1"), want: blocksDrain, text: unless},
		"too few by default":     {beside: keepTwo + shopServers("DaemonSet", ""), want: blocksDrain},
		"scaled to zero":         {beside: keepOne + shopServers("Deployment", "replicas: 0"), want: blocksDrain},
		"a placeholder":          {beside: keepOne + shopServers("Deployment", "replicas: ${COUNT}"), want: blocksDrain},
		"another namespace":      {beside: keepOne + elsewhere(threeServers), want: blocksDrain},
		"other labels":           {beside: keepOne + strings.Replace(threeServers, "app: shop", "app: web", 1), want: blocksDrain},
		"maxUnavailable":         {beside: budget("shop", "maxUnavailable: 1", ofShop) + threeServers, want: blocksDrain},
		"a percentage":           {beside: budget("shop", "minAvailable: 1%", ofShop) + threeServers, want: blocksDrain},

		"an old version": {beside: strings.Replace(keepOne, "policy/v1", "policy/v1beta1", 1), want: "not-checked",
			text: "The cases ran without PodDisruptionBudget shop"},

		"two budgets":               {beside: shopAndSales, want: blocksDrain, text: several},
		"two budgets and a CronJob": {job: shopCronJob, beside: shopAndSales, want: blocksDrain, text: several},
		"two budgets that are met":  {beside: keepOne + budget("sales", "minAvailable: 1", ofSales) + threeServers, want: blocksDrain, text: several},
		"two budgets, accepted":     {job: accepting, beside: shopAndSales},
		"the second selects others": {beside: keepOne + budget("db", "maxUnavailable: 1", "matchLabels: {app: db}") + threeServers},
		"the second is elsewhere":   {beside: keepOne + elsewhere(budget("sales", "maxUnavailable: 1", ofSales)) + threeServers},
		"one of two leaves out Jobs": {beside: strings.Replace(shopAndSales, ofShop, ofShop+exceptJobs, 1),
			want: blocksDrain, text: "PodDisruptionBudget sales selects"},
		"both leave out Jobs":         {beside: strings.NewReplacer(ofShop, ofShop+exceptJobs, ofSales, ofSales+exceptJobs).Replace(shopAndSales)},
		"labels that neither selects": {job: strings.Replace(shopJob, "app: shop, team: sales", "app: migrate", 1), beside: shopAndSales},
		"a CronJob that one leaves out": {job: shopCronJob, beside: keepOne + budget("sales", "maxUnavailable: 1", ofSales+exceptJobs) + threeServers,
			text: enough},
	} {
		t.Run(name, func(t *testing.T) {
			clitest.InDirectory(t, cmp.Or(c.job, shopJob)+c.beside)
			assert.Equal(t, c.want, quickVerdicts(t, "in.yaml"))
			assert.Equal(t, c.want, fullVerdicts(t, "in.yaml --only drain"))
			_, stdout, _ := clitest.Invoke("whatif", "in.yaml", "--only", "drain")
			assert.Contains(t, unwrapped(stdout), c.text)
		})
	}
}

func TestBudgetsInOtherFolders(t *testing.T) {
	variant := func(name string) string { return shopJob + threeServers + budget(name, "minAvailable: 1", ofShop) }
	for name, c := range map[string]struct {
		input      files
		want, text string
	}{
		"the workload is elsewhere": {input: files{"a/job.yaml": shopJob + keepOne, "b/web.yaml": threeServers}, want: blocksDrain},
		"the budget is elsewhere":   {input: files{"a/job.yaml": shopJob + threeServers, "b/budget.yaml": keepOne}, want: blocksDrain},
		"the same folder":           {input: files{"a/job.yaml": shopJob, "a/web.yaml": threeServers, "a/budget.yaml": keepOne}},
		"dev and prod": {
			input: files{"dev/all.yaml": variant("dev"), "prod/all.yaml": variant("prod")},
			text:  "it is deployed without PodDisruptionBudget prod; Deployment web has enough ready pods for PodDisruptionBudget dev",
		},
		"a third folder without a budget": {
			input: files{"ci/job.yaml": shopJob, "dev/all.yaml": variant("dev"), "prod/all.yaml": variant("prod")},
			text:  "it is deployed without PodDisruptionBudgets dev and prod",
		},
		"one cluster": {
			input: files{"a/all.yaml": variant("a"), "b/budget.yaml": keepOne, "cluster.yaml": clitest.ClusterDocument("nodes: [{name: a}]")},
			want:  blocksDrain,
		},
	} {
		t.Run(name, func(t *testing.T) {
			clitest.InRepository(t, c.input)
			assert.Equal(t, c.want, quickVerdicts(t, "-R ."))
			_, stdout, _ := clitest.Invoke("whatif", "-R", ".", "--all", "--only", "drain")
			assert.Contains(t, unwrapped(stdout), c.text)
		})
	}
}

func TestOverlayThatScalesDownBelowTheBudget(t *testing.T) {
	clitest.NeedProgram(t, "kustomize")
	for count, want := range map[string]string{"1": blocksDrain, "2": ""} {
		clitest.InRepository(t, files{
			"base/all.yaml":           shopJob + keepTwo + threeServers,
			"base/kustomization.yaml": "resources: [all.yaml]\n",
			"prod/kustomization.yaml": "resources: [../base]\nreplicas: [{name: web, count: " + count + "}]\n",
		})
		assert.Equal(t, want, quickVerdicts(t, "-R . --kustomize"), count)
	}
}

func TestSummaryNamesTheJobsWhoseBudgetIsIgnored(t *testing.T) {
	clitest.InDirectory(t, shopJob+keepOne+threeServers+elsewhere(shopJob))
	_, stdout, _ := quickGate("in.yaml")
	assert.Contains(t, unwrapped(stdout), "For shop/migrate: A PodDisruptionBudget was ignored")
}

// The Jobs of one input share its list of budgets, so ignoring a budget for the first Job must not change that list.
func TestMetBudgetIsIgnoredForEachOfTwoJobs(t *testing.T) {
	secondJob := strings.Replace(shopJob, "name: migrate", "name: seed", 1)
	input := shopJob + secondJob + keepOne + threeServers + clitest.ClusterDocument("nodes: [{name: a}, {name: b}]")
	status, stdout, stderr := clitest.OnFile(t, input, "whatif", "--only", "drain", "--fail-on", "critical")
	assert.Zero(t, status, stderr)
	assert.Contains(t, unwrapped(stdout), "For shop/migrate, shop/seed: A PodDisruptionBudget was ignored")
}

func TestReplayOfADrainWithBudgets(t *testing.T) {
	for name, c := range map[string]struct{ beside, want string }{
		"a budget that is met": {keepOne + threeServers, "BackoffLimitExceeded"},
		"two budgets":          {shopAndSales, "completed"},
	} {
		_, stdout, stderr := clitest.OnFile(t, shopJob+c.beside, "run", "--case", "drain@1m")
		assert.Contains(t, stdout, c.want, name)
		assert.NotContains(t, stderr, "is not there", name)
	}
}

func TestDrainStepKeepsItsErrorForSeveralBudgets(t *testing.T) {
	input := shopJob + shopAndSales + clitest.ClusterDocument("nodes: [{name: a}], steps: [{at: 2s, drainNode: a}]")
	status, _, stderr := clitest.OnFile(t, input, "run")
	assert.NotZero(t, status)
	assert.Contains(t, stderr, "more than one PodDisruptionBudget")
}

func TestBudgetOfAnUnclearNamespace(t *testing.T) {
	anywhere := strings.NewReplacer("namespace: shop", "labels: {}").Replace
	for _, input := range []string{anywhere(shopJob) + keepOne, shopJob + anywhere(keepOne)} {
		clitest.InDirectory(t, input)
		assert.Equal(t, "not-checked", quickVerdicts(t, "in.yaml"))
		assert.Equal(t, blocksDrain, quickVerdicts(t, "in.yaml -n shop"))
	}
	clitest.InDirectory(t, anywhere(shopJob)+budget("all", "minAvailable: 1", ""))
	assert.Empty(t, quickVerdicts(t, "in.yaml"))
}
