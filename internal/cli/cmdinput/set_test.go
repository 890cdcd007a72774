package cmdinput_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestSetNotesAnUnsimulatedField(t *testing.T) {
	const note = "Note: --set: spec.template.spec.schedulerName is not simulated"
	for _, command := range [][]string{{"run", "--fail-on-warning", "--do", "succeed"}, {"sweep", "--do", "succeed", "--runs", "1"}, {"bounds"}} {
		status, _, stderr := clitest.OnFile(t, clitest.JobWith("", "", ""), append(command, "--set", "template.spec.schedulerName=volcano")...)
		assert.Zero(t, status, stderr)
		assert.Equal(t, 1, strings.Count(stderr, note), stderr)
	}
	_, _, stderr := clitest.OnFile(t, clitest.JobWith("", "schedulerName: volcano,", ""), "run", "--set", "backoffLimit=1")
	assert.Contains(t, stderr, "schedulerName is not simulated")
	assert.NotContains(t, stderr, "Note: --set", "the manifest's own warning is not repeated")
}

func TestAnExternalSchedulerIsSimulated(t *testing.T) {
	const cluster = "---\n{apiVersion: jobsim.dev/v1alpha1, kind: Cluster, externalSchedulers: [mine]}\n"
	const remark = "schedulerName is not simulated"
	for name, want := range map[string]int{"mine": 0, "mien": 1} {
		for _, command := range []string{"run", "whatif"} {
			_, _, stderr := clitest.OnFile(t, clitest.JobWith("", "schedulerName: "+name+",", "")+cluster, command, "--do", "succeed")
			assert.Equal(t, want, strings.Count(stderr, remark), stderr)
		}
		_, _, stderr := clitest.OnFile(t, clitest.JobWith("", "", "")+cluster, "run", "--set", "template.spec.schedulerName="+name)
		assert.Equal(t, want, strings.Count(stderr, remark), stderr)
	}

	namesake := strings.Replace(clitest.JobWith("", "schedulerName: mine,", ""), "name: pi", "name: pi, namespace: other", 1)
	_, _, stderr := clitest.OnFile(t, clitest.JobWith("", "schedulerName: volcano,", "")+"---\n"+namesake+cluster, "run")
	assert.Equal(t, 1, strings.Count(stderr, remark), stderr)
	assert.Contains(t, stderr, "in.yaml:4: ")
}

func TestAFlagMayReferToAMissingObject(t *testing.T) {
	const field = "template.spec.serviceAccountName"
	for _, test := range []struct {
		name  string
		args  []string
		warns bool
	}{
		{"set", []string{"run", "--set", field + "=x"}, false},
		{"set to another name", []string{"run", "--set", field + "=y"}, true},
		{"vary", []string{"sweep", "--runs", "1", "--vary", field + "=y,x"}, false},
		{"vary among other names", []string{"sweep", "--runs", "1", "--vary", field + "=y,z"}, true},
	} {
		t.Run(test.name, func(t *testing.T) {
			_, _, stderr := clitest.OnFile(t, clitest.JobWith("", "", ""), append(test.args, "--do", "succeed", "--missing", "sa/x")...)
			assert.Equal(t, test.warns, strings.Contains(stderr, "no pod refers to it"), stderr)
		})
	}
}

func TestSetAFieldThatIsNotSimulated(t *testing.T) {
	status, stdout, stderr := clitest.RunProgram(t, []string{"--do", "succeed", "--set", "template.spec.subdomain=workers", "--", "get", "pods", "-o", "yaml"}, clitest.GoodJob)
	assert.Zero(t, status, stderr)
	assert.Contains(t, stdout, "subdomain: workers")
}

func TestSetTakesThePathsOfACronJob(t *testing.T) {
	clitest.InDirectory(t, clitest.PayCronJob("", ""))
	for flags, want := range map[string]string{
		"--set spec.jobTemplate.spec.activeDeadlineSeconds=20": "DeadlineExceeded",
		"--set spec.activeDeadlineSeconds=20":                  "DeadlineExceeded",
		"--set spec.concurrencyPolicy=Forbid":                  "concurrencyPolicy: Forbid",
		"--set spec.suspend=true":                              "Suspended",
		"--set podFailurePolicy={rulez:[]}":                    "Invalid value",
	} {
		_, stdout, stderr := clitest.Invoke(append([]string{"run", "in.yaml", "--do", "hang", "--until", "12m"}, strings.Fields(flags)...)...)
		assert.Contains(t, stdout+stderr, want, flags)
	}
}
