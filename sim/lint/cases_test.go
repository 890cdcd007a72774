package lint_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/sim/lint"
	"github.com/jobsim/jobsim/sim/manifest"
	"github.com/jobsim/jobsim/sim/workload"
)

// A verdict is a finding without the names of its rule and object.
type verdict struct {
	severity                 lint.Severity
	field, message, evidence string
}

func anError(field, message, evidence string) []verdict {
	return []verdict{{severity: lint.Error, field: field, message: message, evidence: evidence}}
}

func aNote(field, message, evidence string) []verdict {
	return []verdict{{severity: lint.Note, field: field, message: message, evidence: evidence}}
}

// A ruleCase is an input with everything that one rule must find in it.
type ruleCase struct {
	name string
	// input is the text of in.yaml, and others are the files beside it.
	input  string
	others []manifest.Source
	// do is the workload, as for --do. It replaces the checker's workload.
	do      string
	checker lint.Checker
	want    []verdict
}

// checkRule applies the rule to each case in a subtest.
func checkRule(t *testing.T, rule lint.Rule, cases []ruleCase) {
	t.Helper()
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			if c.do != "" {
				c.checker.Workload = workload.MustParseRun(c.do)
			}
			r := readForLint(t, c.input, c.others...)
			found, err := c.checker.CheckScope(t.Context(), withPolicies(r), lint.Scope{Origins: r.Origins, Only: []lint.Rule{rule}})
			require.NoError(t, err)
			var got []verdict
			for _, f := range found {
				assert.Equal(t, rule, f.Rule)
				got = append(got, verdict{severity: f.Severity, field: f.Field, message: f.Message, evidence: f.Arithmetic})
			}
			assert.Equal(t, c.want, got)
		})
	}
}

// readForLint reads in.yaml, which has the given text, and the other files as jobsim lint does.
func readForLint(t *testing.T, text string, others ...manifest.Source) *manifest.Result {
	t.Helper()
	sources := append([]manifest.Source{file("in.yaml", text)}, others...)
	r, err := manifest.Reader{Lint: true, JobTemplates: true}.Read(sources...)
	require.NoError(t, err)
	require.Empty(t, r.Invalid)
	require.NotEmpty(t, r.Objects)
	return r
}

// withPolicies returns the objects of r, followed by its policies.
func withPolicies(r *manifest.Result) []jobsim.Object {
	objects := slices.Clone(r.Objects)
	for _, p := range r.Policies {
		objects = append(objects, p)
	}
	return objects
}

func file(name, text string) manifest.Source {
	return manifest.Source{Name: name, Data: []byte("---\n" + text)}
}

// documents joins manifests of one line each. In a file, they are on the lines 2, 4, 6 and so on.
func documents(texts ...string) string { return strings.Join(texts, "\n---\n") }

// onFailure changes the pod's restartPolicy to OnFailure.
func onFailure(text string) string {
	return strings.Replace(text, "restartPolicy: Never", "restartPolicy: OnFailure", 1)
}

// withPodMetadata gives the pod template the fields of metadata.
func withPodMetadata(text, metadata string) string {
	return strings.Replace(text, " template: {", " template: {metadata: {"+metadata+"}, ", 1)
}

// withRunTime annotates a Job or CronJob with its run time.
func withRunTime(text, runTime string) string {
	return strings.Replace(text, "{name: a}", "{name: a, annotations: {jobsim.dev/run-time: "+runTime+"}}", 1)
}

// mainWith returns a list of containers with one container, main, that has the given fields.
func mainWith(fields string) string { return "containers: [{name: main, image: app, " + fields + "}]" }

// scaledJob returns a KEDA ScaledJob.
func scaledJob(annotations, spec, pod string) string {
	return "{apiVersion: keda.sh/v1alpha1, kind: ScaledJob, metadata: {name: a, annotations: {" + annotations + "}}, " +
		"spec: {jobTargetRef: " + jobSpecText(spec, pod) + "}}"
}

// jobSet returns a JobSet with a Job that has the given pod, and a plain Job. With the operator Any,
// neither has to complete.
func jobSet(operator, pod string) string {
	return "{apiVersion: jobset.x-k8s.io/v1alpha2, kind: JobSet, metadata: {name: a}, spec: {successPolicy: {operator: " + operator + "}, " +
		"replicatedJobs: [{name: w, template: {spec: " + jobSpecText("", pod) + "}}, {name: plain, template: {spec: " + jobSpecText("", app) + "}}]}}"
}

const (
	nativeSidecar = "initContainers: [{name: s, image: app, restartPolicy: Always}], "
	perIndex      = "completionMode: Indexed, completions: 2, backoffLimitPerIndex: 3,"
)
