package lintcmd_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestStopSignalNeedsAnOS(t *testing.T) {
	const signal = "lifecycle: {stopSignal: SIGINT},"
	const template = "template: {spec: {restartPolicy: Never, containers: [{" + signal + " name: main, image: perl}]}}"
	for name, test := range map[string]struct {
		input, target string
		isRefused     bool
	}{
		"1.38":          {input: clitest.JobWith("", "", signal), target: "1.38", isRefused: true},
		"1.39":          {input: clitest.JobWith("", "", signal), target: "1.39", isRefused: true},
		"1.37":          {input: clitest.JobWith("", "", signal), target: "1.37"},
		"no target":     {input: clitest.JobWith("", "", signal)},
		"the fix":       {input: clitest.JobWith("", "os: {name: linux},", signal), target: "1.38"},
		"a placeholder": {input: clitest.JobWith("", `os: "${OS}",`, signal), target: "1.38"},
		"another field": {input: clitest.JobWith("", "volumes: [{name: a, emptyDir: {mode: 448}}],", ""), target: "1.38"},
		"a CronJob": {
			input:  "{apiVersion: batch/v1, kind: CronJob, metadata: {name: a}, spec: {schedule: '@daily', jobTemplate: {spec: {" + template + "}}}}",
			target: "1.38", isRefused: true,
		},
		"a ScaledJob": {
			input:  "{apiVersion: keda.sh/v1alpha1, kind: ScaledJob, metadata: {name: a}, spec: {jobTargetRef: {" + template + "}}}",
			target: "1.38", isRefused: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			args := []string{"lint"}
			if test.target != "" {
				args = append(args, "--kubernetes", test.target)
			}
			status, stdout, stderr := clitest.OnFile(t, test.input, args...)
			assert.Equal(t, test.isRefused, status != 0, stdout+stderr)
			assert.Equal(t, test.isRefused, strings.Contains(stdout, "os.name"), stdout)
		})
	}
}

func TestExportFromANewerCluster(t *testing.T) {
	written := clitest.JobWith("", "", "")
	exported := strings.Replace(written, "name: pi", "name: pi, uid: j1", 1)
	const pod = "---\n{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {restartPolicy: Never, containers: [{name: a, image: a}]}, status: %s}"
	for name, test := range map[string]struct{ input, wantError string }{
		"a Job":                {input: exported + "status: {newCount: 1, conditions: [{type: Complete, newDetail: a}]}"},
		"a pod":                {input: exported + fmt.Sprintf(pod, "{extraNodeAllocatableResources: [{requests: {cpu: '4'}}]}")},
		"a quota":              {input: exported + "---\n{apiVersion: v1, kind: ResourceQuota, metadata: {name: q}, status: {newCount: 1}}"},
		"a name from the spec": {input: exported + "status: {parallelism: 1}"},
		"a misplaced field":    {input: written + "status: {backoffLimit: 1}", wantError: `unknown field "status.backoffLimit"`},
		"a misspelled spec":    {input: strings.Replace(exported, "template", "backofLimit: 1, template", 1), wantError: `unknown field "spec.backofLimit"`},
		"a wrong type":         {input: exported + "status: {active: many}", wantError: "cannot unmarshal"},
	} {
		for _, command := range []string{"lint", "run", "whatif --only oom"} {
			t.Run(name+"/"+command, func(t *testing.T) {
				status, stdout, stderr := clitest.OnFile(t, test.input, strings.Fields(command)...)
				assert.Equal(t, test.wantError == "", status == 0, stdout+stderr)
				assert.Contains(t, strings.Join(strings.Fields(stdout+stderr), " "), test.wantError)
			})
		}
	}
}
