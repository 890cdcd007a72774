package lint_test

import (
	"strings"
	"testing"

	"github.com/jobsim/jobsim/sim/lint"
	"github.com/jobsim/jobsim/sim/manifest"
)

func TestRefusedReplacement(t *testing.T) {
	const options = "argocd.argoproj.io/sync-options: "
	const replace = options + "Replace=true"
	refused := func(evidence string) []verdict {
		return aNote("metadata.name", "with Replace=true, Argo CD fails to sync this Job while it exists, even if it is unchanged; "+
			"if the Job is safe to repeat in every sync, make it a Sync hook with a new name. "+
			"Otherwise remove any TTL and Replace=true, both in the manifests and in the cluster, and rename the Job whenever its pod template changes",
			"the API server refuses a replacement without the generated selector; "+evidence)
	}
	assumed := refused("the Job has Replace=true without Force=true, and its Application is assumed not to set ApplyOutOfSyncOnly=true")
	known := refused("the Job has Replace=true without Force=true")
	inherited := refused(`the Application "shop" has Replace=true, and the Job's own sync options lack Force=true`)

	job := func(annotations string) string { return annotatedJob("a", annotations, "", app) }
	applied := func(annotations string) []manifest.Source {
		return []manifest.Source{file("jobs/a.yaml", job(annotations))}
	}
	application := func(syncOptions, ignoredKind string) string {
		return "{apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {name: shop}, spec: {source: {path: jobs}, " +
			"syncPolicy: {syncOptions: [" + syncOptions + "]}, ignoreDifferences: [{kind: '" + ignoredKind + "'}]}}"
	}
	const respect, onlyChanged = "RespectIgnoreDifferences=true", "ApplyOutOfSyncOnly=true"
	checkRule(t, lint.ImmutableJob, []ruleCase{
		{name: "alone", input: job(replace), want: assumed},
		{name: "one of several options", input: job(options + "'Prune=false, Replace=true'"), want: assumed},
		{name: "a version in the name", input: annotatedJob("a-v2", replace, "", app), want: assumed},
		{name: "a TTL", input: annotatedJob("a", replace, "ttlSecondsAfterFinished: 600,", app), want: assumed},
		{name: "in a chart", input: fromChart + job(replace), want: assumed},
		{name: "a Job cannot set ApplyOutOfSyncOnly", input: job(options + "'Replace=true," + onlyChanged + "'"), want: assumed},
		{name: "forced", input: job(options + "'Force=true,Replace=true'")},
		{name: "an unknown option", input: job(options + "'Replace=true,${MORE}'")},
		{name: "lower case", input: job(options + "replace=true")},
		{name: "a Sync hook", input: job(replace + ", argocd.argoproj.io/hook: Sync")},
		{name: "a Helm hook", input: job(replace + ", " + pre)},
		{name: "a CronJob", input: strings.Replace(cron("@daily"), "{name: a}", "{name: a, annotations: {"+replace+"}}", 1)},
		{name: "a generated name", input: strings.Replace(job(replace), "name: a,", "generateName: a-,", 1)},
		{name: "its own selector", input: withPodMetadata(annotatedJob("a", replace, "manualSelector: true, selector: {matchLabels: {a: b}},", app), "labels: {a: b}")},

		{name: "no option", input: application("", ""), others: applied("")},
		{name: "a known Application", input: application("", ""), others: applied(replace), want: known},
		{name: "in the Application", input: application("Replace=true", ""), others: applied(""), want: inherited},
		{name: "in another Application", input: documents(application("Replace=true", ""), job(""))},
		{name: "an Application cannot force", input: application("Replace=true, Force=true", ""), others: applied(""), want: inherited},
		{name: "the Job may force", input: application("Replace=true", ""), others: applied(options + "$OPTIONS")},
		{name: "only the Job forces", input: application("Replace=true", ""), others: applied(options + "Force=true")},
		{name: "unchanged Jobs are skipped", input: application(onlyChanged, ""), others: applied(replace)},
		{name: "one of two Applications skips", input: documents(application(onlyChanged, ""), application("", "")), others: applied(replace), want: known},
		{name: "fields of Jobs are copied", input: application(respect, "Job"), others: applied(replace)},
		{name: "fields of all kinds are copied", input: application(respect, "*"), others: applied(replace)},
		{name: "fields of Secrets are copied", input: application(respect, "Secret"), others: applied(replace), want: known},
		{name: "fields are only ignored", input: application("", "Job"), others: applied(replace), want: known},
	})
}

func TestAdviceToRunOnceRemovesReplace(t *testing.T) {
	for options, want := range map[string]string{
		"Replace=true":            "remove the TTL and Replace=true",
		"Replace=true,Force=true": "remove the TTL and Replace=true",
		"Prune=false":             "remove the TTL, and rename",
	} {
		expect(t, lint.TTLReruns, want, annotatedJob("a", "argocd.argoproj.io/sync-options: '"+options+"'", "ttlSecondsAfterFinished: 86400,", app))
	}
}
