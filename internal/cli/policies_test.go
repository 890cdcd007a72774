package cli_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli"
	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/internal/dev/slow"
)

// jobOfFourCPUs returns a Job whose pod requests 4 CPUs. The namespace may be empty.
func jobOfFourCPUs(namespace string) string {
	return fmt.Sprintf("{apiVersion: batch/v1, kind: Job, metadata: {name: big, namespace: %q}, spec: {template: {spec: "+
		"{restartPolicy: Never, containers: [{name: main, image: app, resources: {limits: {cpu: 4}}}]}}}}\n", namespace)
}

func quotaOfCPUs(namespace, name string, cpus int) string {
	return fmt.Sprintf("{apiVersion: v1, kind: ResourceQuota, metadata: {name: %s, namespace: %q}, spec: {hard: {requests.cpu: %d}}}\n", name, namespace, cpus)
}

func limitRangeOfCPUs(namespace, name string, cpus int) string {
	return fmt.Sprintf("{apiVersion: v1, kind: LimitRange, metadata: {name: %s, namespace: %q}, spec: {limits: [{type: Container, max: {cpu: %d}}]}}\n", name, namespace, cpus)
}

// refusalVerdicts reports whether lint and whatif find that the only Job in the files gets no pod.
func refusalVerdicts(t *testing.T, args ...string) (byLint, byWhatif bool) {
	t.Helper()
	status, stdout, stderr := clitest.Invoke(append([]string{"lint", "-R"}, args...)...)
	require.NotEqual(t, cmdutil.ExitUsage, status, stderr)
	byLint = strings.Contains(stdout, "pods-refused")
	status, _, stderr = clitest.Invoke(append([]string{"whatif", "-R", "--only", "oom", "--budget", "2", "--require", "completes"}, args...)...)
	require.NotEqual(t, cmdutil.ExitUsage, status, stderr)
	return byLint, status == cmdutil.ExitFailed
}

const policyTestCluster = "{apiVersion: jobsim.dev/v1alpha1, kind: Cluster}\n"

func TestWhichPoliciesApply(t *testing.T) {
	type files = map[string]string
	job, small, large := jobOfFourCPUs(""), quotaOfCPUs("", "q", 1), quotaOfCPUs("", "q", 8)
	teamJob, teamSmall, teamLarge := jobOfFourCPUs("team"), quotaOfCPUs("team", "q", 1), quotaOfCPUs("team", "q", 8)
	for name, c := range map[string]struct {
		files   files
		args    string
		refused bool
	}{
		"both state the namespace": {files{"app/job.yaml": teamJob, "policy/q.yaml": teamSmall}, ".", true},
		"large enough":             {files{"app/job.yaml": teamJob, "policy/q.yaml": teamLarge}, ".", false},
		"another namespace":        {files{"app/job.yaml": job, "app/q.yaml": teamSmall}, ".", false},
		"unrelated folder":         {files{"app/job.yaml": job, "policy/q.yaml": small}, ".", false},
		"named file":               {files{"app/job.yaml": job, "policy/q.yaml": small}, "app ./policy/q.yaml", true},
		"Cluster document":         {files{"app/job.yaml": job, "policy/q.yaml": small, "c.yaml": policyTestCluster}, ".", true},
		"folder above":             {files{"app/job.yaml": job, "q.yaml": small}, ".", true},
		"absolute and relative":    {files{"a/b/job.yaml": job, "a/q.yaml": small}, "--recursive=false $PWD/a/b a", true},
		"nearest of one name":      {files{"app/job.yaml": job, "app/q.yaml": large, "q.yaml": small}, ".", false},
		"two names":                {files{"app/job.yaml": job, "app/q.yaml": quotaOfCPUs("", "own", 8), "q.yaml": small}, ".", true},
		"two kinds":                {files{"app/job.yaml": job, "app/q.yaml": limitRangeOfCPUs("", "q", 8), "q.yaml": small}, ".", true},
		"own folder before below":  {files{"job.yaml": teamJob, "q.yaml": teamLarge, "test/q.yaml": teamSmall}, ".", false},
		"above before beside":      {files{"app/job.yaml": teamJob, "q.yaml": teamLarge, "test/q.yaml": teamSmall}, ".", false},
	} {
		t.Run(name, func(t *testing.T) {
			clitest.InRepository(t, c.files)
			root, err := filepath.Abs(".")
			require.NoError(t, err)
			args := strings.Fields(c.args)
			for i := range args {
				args[i] = strings.Replace(args[i], "$PWD", root, 1)
			}
			byLint, byWhatif := refusalVerdicts(t, args...)
			assert.Equal(t, c.refused, byLint, "lint")
			assert.Equal(t, c.refused, byWhatif, "whatif")
		})
	}
}

func TestLintAndWhatifAgreeOnPolicies(t *testing.T) {
	inputs := int(slow.Sample(10, 40))
	refused := 0
	for seed := range uint64(inputs) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 0))
			oneOf := func(options ...string) string { return options[random.IntN(len(options))] }
			folder := func() string { return oneOf(".", "a", "a/x", "b", "b/y") }
			namespace := func() string { return oneOf("", "", "default", "team") }

			files := map[string]string{folder() + "/job.yaml": jobOfFourCPUs(namespace())}
			args := []string{"."}
			for i := range 1 + random.IntN(5) {
				document := quotaOfCPUs
				if random.IntN(3) == 0 {
					document = limitRangeOfCPUs
				}
				file := fmt.Sprintf("%s/policy%d.yaml", folder(), i)
				files[file] = document(namespace(), oneOf("p", "q"), 1+random.IntN(6))
				if random.IntN(5) == 0 {
					args = append(args, file)
				}
			}
			switch random.IntN(6) {
			case 0:
				files["setup.yaml"] = policyTestCluster
			case 1:
				args = append(args, "-n", "team")
				for file, text := range files { // -n rejects any other namespace
					files[file] = strings.Replace(text, `"default"`, `"team"`, 1)
				}
			}
			clitest.InRepository(t, files)
			byLint, byWhatif := refusalVerdicts(t, args...)
			assert.Equal(t, byWhatif, byLint, "%v\n%v", args, files)
			if byLint {
				refused++
			}
		})
	}
	assert.Greater(t, refused, inputs/10)
	assert.Less(t, refused, inputs*9/10)
}

const (
	roomyQuota = "{apiVersion: v1, kind: ResourceQuota, metadata: {name: team}, spec: {hard: {pods: '10'}}}\n"

	ownSelector = `{apiVersion: batch/v1, kind: Job, metadata: {name: a}, spec: {manualSelector: true, selector: {matchLabels: {job-name: other}},
  template: {metadata: {labels: {job-name: other}}, spec: {restartPolicy: Never, containers: [{name: main, image: app, envFrom: [{secretRef: {name: db}}]}]}}}}
`
)

// A quota that admits the Job changes nothing for lint, even if the Job has its own selector or the
// input has two variants of the quota.
func TestLintWithAQuotaThatAdmitsTheJob(t *testing.T) {
	clitest.InDirectory(t, clitest.FlakyJob)
	for name, text := range map[string]string{"own.yaml": ownSelector, "quota.yaml": roomyQuota, "variant.yaml": roomyQuota} {
		require.NoError(t, clitest.Save(name, text))
	}
	for _, files := range []string{"own.yaml quota.yaml", "in.yaml quota.yaml variant.yaml"} {
		status, stdout, stderr := clitest.Invoke(strings.Fields("lint --do succeed " + files)...)
		assert.Zero(t, status, "%s: %s", files, stderr)
		assert.NotContains(t, stdout, "pods-refused", files)
	}
}

// Applying only a quota says nothing about whether a later Job uses a missing object.
func TestQuotaAloneDoesNotWarnOfAMissingObject(t *testing.T) {
	clitest.InDirectory(t, ownSelector)
	require.NoError(t, clitest.Save("quota.yaml", roomyQuota))
	var out bytes.Buffer
	commands := strings.NewReader("missing secret/db\nkubectl apply -f quota.yaml\nkubectl apply -f in.yaml\n")
	assert.Zero(t, cli.Run(t.Context(), []string{"shell"}, commands, &out, &out))
	assert.Contains(t, out.String(), "job.batch/a created")
	assert.NotContains(t, out.String(), "no pod refers")
}
