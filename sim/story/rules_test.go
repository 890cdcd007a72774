package story_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// applied returns the commands that apply a manifest.
func applied(kind, metadata, spec, workload string) string {
	version := map[string]string{"Job": "batch/v1", "Pod": "v1"}[kind]
	manifest := "{apiVersion: " + version + ", kind: " + kind + ", metadata: {name: a, " + metadata + "}, spec: " + spec + "}\n"
	if workload != "" {
		manifest += "---\n{apiVersion: jobsim.dev/v1alpha1, kind: Workload, rules: [" + workload + "]}\n"
	}
	output := map[string]string{"Job": "job.batch", "Pod": "pod"}[kind]
	return "apply -f -\n# A manifest.\n" + manifest + "----\n" + output + "/a created\n\n"
}

func assertPasses(t *testing.T, text string) {
	t.Helper()
	result, err := play(t, "a.story", text)
	require.NoError(t, err)
	assert.Empty(t, result.Failures)
}

func TestEveryStoryHasTheSameRules(t *testing.T) {
	const main = `containers: [{name: main, image: "a:1"}]`
	for name, test := range map[string]struct{ commands, right, wrong string }{
		"a command that fails": {
			commands: "kubectl create job a --image=busybox -- sh -c 'exit 1'\n",
			right:    "reason=BackoffLimitExceeded",
			wrong:    "status=Complete",
		},
		"an annotated run time": {
			commands: applied("Job", "annotations: {jobsim.dev/run-time: 40m}",
				"{activeDeadlineSeconds: 600, template: {spec: {restartPolicy: Never, "+main+"}}}", ""),
			right: "reason=DeadlineExceeded",
			wrong: "status=Complete",
		},
		"a native sidecar": {
			commands: applied("Job", "",
				`{template: {spec: {restartPolicy: OnFailure, initContainers: [{name: proxy, image: "b:1", restartPolicy: Always}], `+main+"}}}",
				"{container: main, run: succeed after 20m}"),
			right: "status=Complete restarts<=0",
			wrong: "status=Failed",
		},
		"attempts that several pods share": {
			commands: "do fail x3, succeed after 1m\njob a onfailure completions=10 parallelism=5\n",
			right:    "status=Complete",
			wrong:    "status=Failed",
		},
	} {
		t.Run(name, func(t *testing.T) {
			for _, line := range []string{"", "defaults v2\n", "defaults v12\n", "defaults ''\n"} {
				text := line + test.commands + "run\nexpect job/a "
				assertPasses(t, text+test.right+"\n")
				result, err := play(t, "a.story", text+test.wrong+"\n")
				require.NoError(t, err)
				assert.Len(t, result.Failures, 1, line)
			}
		})
	}
}

func TestRetriesFollowANewRule(t *testing.T) {
	const (
		pulling = "do imageCannotBePulled\njob a\nrun 1h\n"
		done    = "run\nexpect job/a status=Complete\n"
	)
	crashing := "do fail\n" + applied("Pod", "", `{restartPolicy: OnFailure, containers: [{name: main, image: "a:1"}]}`, "") + "run 1h\n"
	for name, text := range map[string]string{
		"the image appears":             pulling + "do succeed\n" + done,
		"a rule for the Job":            pulling + "do job/a succeed\n" + done,
		"another rule follows":          pulling + "do job/a succeed\ndo job/b fail\n" + done,
		"the failing rule is dropped":   pulling + "do\n{apiVersion: jobsim.dev/v1alpha1, kind: Workload, rules: [{job: b, run: fail}]}\n----\n\n" + done,
		"a bare pod's crash loop stops": crashing + "do succeed\nrun\nget pod a -o jsonpath={.status.phase}\n----\nSucceeded\n",
	} {
		t.Run(name, func(t *testing.T) { assertPasses(t, text) })
	}
	t.Run("a rule for another Job changes nothing", func(t *testing.T) {
		result, err := play(t, "a.story", pulling+"do job/b succeed\nrun\n")
		require.NoError(t, err)
		require.Len(t, result.Failures, 1)
		assert.Contains(t, result.Failures[0].Got, "stopped at 1h0m0s: nothing is left to happen but the same retries")
	})
}
