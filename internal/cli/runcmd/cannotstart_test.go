package runcmd_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

const (
	runsAsRoot  = `cannotStart CreateContainerConfigError "image will run as root"`
	multiAttach = `cannotStart ContainerCreating "Multi-Attach error"`
	noDevices   = `podRejected UnexpectedAdmissionError "no healthy devices"`
)

// assertQuotedTwice checks that both the explanation and the timeline have the text.
func assertQuotedTwice(t *testing.T, out, text string) {
	t.Helper()
	explanation, timeline, _ := strings.Cut(strings.Join(strings.Fields(out), " "), "# Timeline")
	assert.Contains(t, explanation, text)
	assert.Contains(t, timeline, text)
}

func TestCannotStartIsStuck(t *testing.T) {
	for line, want := range map[string]string{
		runsAsRoot:  "CreateContainerConfigError: image will run as root",
		multiAttach: "ContainerCreating: Multi-Attach error",
		`cannotStart CreateContainerError "name is reserved"`: "CreateContainerError: name is reserved",
	} {
		manifest := clitest.JobWith("", "securityContext: {runAsNonRoot: true},", "")
		status, out, stderr := clitest.OnFile(t, manifest, "run", "--do", line, "--timeline", "-")
		assertQuotedTwice(t, out, want)
		assert.Equal(t, 3, status, line)
		assert.Contains(t, stderr, "container main waits: "+want)

		_, out, stderr = clitest.OnFile(t, manifest, "sweep", "--do", line, "--set", "failure=0", "--runs", "3")
		assert.Contains(t, out+stderr, "stuck: "+want)
	}
}

func TestPodRejectedFailsEveryPod(t *testing.T) {
	const slowPulls = "---\napiVersion: jobsim.dev/v1alpha1\nkind: Cluster\nlatency: {pull: 30s}\n"
	for _, manifest := range []string{
		clitest.JobWith("", "", "resources: {limits: {nvidia.com/gpu: 1}},"),
		clitest.JobWith("", "initContainers: [{name: fetch, image: curl}],", ""),
		strings.Replace(clitest.JobWith("", "", ""), "containers: [", "containers: [{name: first, image: app}, ", 1) + slowPulls,
	} {
		for _, flags := range [][]string{nil, {"--set", "failure=0"}} {
			status, out, stderr := clitest.OnFile(t, manifest, append([]string{"run", "--do", noDevices, "--timeline", "-"}, flags...)...)
			assertQuotedTwice(t, out, "UnexpectedAdmissionError: no healthy devices")
			assert.Equal(t, 1, status, stderr)
			assert.Contains(t, out, "failed after 10m31s: BackoffLimitExceeded")
			assert.Contains(t, out, "7 pods failed: the kubelet of node-1 rejected them (UnexpectedAdmissionError: no healthy devices)")
		}
		_, out, _ := clitest.OnFile(t, manifest, "get", "events", "--do", noDevices, "-f")
		assert.Contains(t, out, "no healthy devices")
		assert.NotContains(t, out, "Pulling")
		assert.NotContains(t, out, "Started")
	}

	_, out, _ := clitest.OnFile(t, clitest.JobWith("", "", ""), "run", "--do", `podRejected Terminated "Pod was rejected: gone"`)
	assert.Contains(t, out, "rejected them (Terminated: gone)")
}

func TestMisusedReasons(t *testing.T) {
	for line, want := range map[string]string{
		`cannotStart`:                    "looks like '" + runsAsRoot,
		`cannotStart "no reason"`:        "looks like '" + runsAsRoot,
		`cannotStart Reason after 5s`:    "looks like '" + runsAsRoot,
		`podRejected "no reason", fail`:  "looks like '" + noDevices,
		`podRejected "two words" "text"`: "looks like '" + noDevices,
		"fail, " + noDevices:             "run 2: podRejected is valid only for the first run of the pod's first container",
	} {
		status, _, stderr := clitest.OnFile(t, clitest.JobWith("", "", ""), "run", "--do", line, "--set", "restartPolicy=OnFailure")
		assert.Equal(t, 2, status, line)
		assert.Contains(t, stderr, want)
	}
}
