package cli

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// jobWithPodSpec returns a Job whose pod spec has the given fields.
func jobWithPodSpec(fields string) string {
	return "apiVersion: batch/v1\nkind: Job\nmetadata: {name: a}\nspec: {backoffLimit: 2, template: {spec: {" + fields + "}}}\n"
}

func TestRunBelievesTheManifest(t *testing.T) {
	const never, main = "restartPolicy: Never, ", `containers: [{name: main, image: "app:1"}]`
	for _, c := range []struct {
		spec, do string
		status   int
		want     string
	}{
		{never + `containers: [{name: work, image: busybox, command: [sleep, "30"]},
			{name: shipper, image: busybox, command: [sh, -c, "while true; do sleep 10; done"]}]`, "", 3, "still running container shipper"},
		{never + `initContainers: [{name: proxy, image: busybox, restartPolicy: Always, command: [sleep, infinity], startupProbe: {exec: {command: ["false"]}}}],
			containers: [{name: main, image: "app:1", command: [sleep, "5"]}]`, "", 3, "proxy failed its startup probe"},
		{never + "securityContext: {runAsNonRoot: true, runAsUser: 0}, " + main, "succeed", 3, "CreateContainerConfigError: container's runAsUser breaks non-root policy"},
		{never + "nodeSelector: {kubernetes.io/arch: arm64}, " + main, "succeed", 0, "assumed a linux/arm64 node"},
		{never + "nodeSelector: {pool: batch}, " + main, "succeed", 0, "1 pod succeeded"},
		{"restartPolicy: OnFailure, " + main, "fail x2, succeed", 0, "A real run of more than a second would fail"},
	} {
		args := []string{"run", "--show", "result"}
		if c.do != "" {
			args = append(args, "--do", c.do)
		}
		if c.status == 0 {
			args = append(args, "--fail-on-warning")
		}
		status, out, stderr := onFile(t, jobWithPodSpec(strings.ReplaceAll(c.spec, "\n\t\t\t", " ")), args...)
		assert.Equal(t, c.status, status, "%s\n%s", c.spec, stderr)
		assert.Contains(t, out, c.want)
	}
}

func TestNodeWarningOnlyIfThePodCannotRun(t *testing.T) {
	for field, warns := range map[string]bool{
		"nodeSelector: {pool: batch}": false, "nodeSelector: {kubernetes.io/os: windows}": false,
		"nodeSelector: {kubernetes.io/hostname: big}": true, "nodeSelector: {kubernetes.io/arch: x86_64}": true, "nodeName: big": true,
	} {
		_, _, stderr := onFile(t, jobWithPodSpec(field+", restartPolicy: Never, containers: [{name: main, image: x}]"), "sweep", "--runs", "1", "--do", "succeed")
		assert.Equal(t, warns, strings.Contains(stderr, "the default node does not match"), field)
	}
}

func TestSweepNamesTheLastAllowedRunOfVariedSettings(t *testing.T) {
	for _, c := range []struct {
		policy, vary string
		warns        bool
	}{
		{"Never", "--vary restartPolicy=Never,OnFailure", true},
		{"Never", "--vary spec.template.spec.restartPolicy=Never,OnFailure --vary limit=2,5", true},
		{"Never", "--vary restartPolicy=Never,OnFailure --vary limit=4,5", false},
		{"OnFailure", "--vary template.spec.restartPolicy=Never", false},
		{"OnFailure", "--vary deadline=60,600", true},
	} {
		args := append(strings.Fields("sweep --runs 1 "+c.vary), "--do", "fail x2, succeed")
		status, _, stderr := onFile(t, jobWithPodSpec("restartPolicy: "+c.policy+", containers: [{name: main, image: x}]"), args...)
		assert.Zero(t, status, stderr)
		assert.Equal(t, c.warns, strings.Contains(stderr, "more than a second would fail"), c.vary)
	}
}
