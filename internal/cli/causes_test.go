package cli

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func causeInput(t *testing.T, name string) string {
	return contentOf(t, filepath.Join("testdata", "causes", name+".yaml"))
}

func TestExplanationsNameTheCause(t *testing.T) {
	for _, c := range []struct {
		file, args string
		status     int
		want       []string
	}{
		{"finalizer-denied", "run --do succeed", exitBound, []string{"cannot remove the finalizer batch.kubernetes.io/job-tracking from its pod", "cannot be removed: pods", "denied by a webhook"}},
		{"overlap", "run", exitComplete, []string{"both ran from 1m10s to 1m25s; podReplacementPolicy: Failed prevents that"}},
		{"evicted-exit0", "run", exitComplete, []string{"evicted from node-1 through the Eviction API after 10m", "the work may be unfinished"}},
		{"node-returns", "run --timeline -", exitComplete, []string{"5m50s ↯ Node east was found to be unreachable", "It counted as failed", "8 succeeded (2 counted as failed"}},
		{"node-returns", "run -o json", exitComplete, []string{`"retry": true`}},
		{"dom-dow", "cron", exitComplete, []string{"day of month 1-7 or day of week MON"}},
		{"dom-dow", "run", exitComplete, []string{"fires on every day that matches either"}},
		{"edit-cause", "cron --for 72h", exitComplete, []string{"late; an edit of the schedule made this past slot due"}},
		{"edit-cause", "run --until 72h", exitComplete, []string{"An edit of the schedule made a time in the past due"}},
		{"kueue", "run", exitBound, []string{"Kueue decides when this Job starts"}},
		{"jobset", "run", exitUsage, []string{"copy spec.replicatedJobs[0].template.spec into the spec of a Job"}},
	} {
		t.Run(c.file+" "+c.args, func(t *testing.T) {
			args := append(strings.Fields(c.args), filepath.Join("testdata", "causes", c.file+".yaml"))
			if c.file == "node-returns" {
				args = append(args, "--do", "succeed after 10m")
			}
			status, stdout, stderr := invoke(args...)
			assert.Equal(t, c.status, status, stderr)
			for _, want := range c.want {
				assert.Contains(t, strings.Join(strings.Fields(stdout+stderr), " "), want)
			}
		})
	}
}

func TestAFinalizerThatStaysIsStuckAfterTheJobIsDeleted(t *testing.T) {
	denied := causeInput(t, "finalizer-denied")
	collector := strings.Replace(denied, "job-controller, verb: patch, kind: Pod", "generic-garbage-collector, verb: patch", 1)
	for _, c := range []struct{ input, policy, want string }{
		{denied, "Background", "cannot remove the finalizer"},
		{denied, "Foreground", "cannot remove the finalizer"},
		{denied, "Orphan", "cannot remove the finalizer"},
		{collector, "Foreground", "waits for the finalizer foregroundDeletion"},
		{collector, "Orphan", "waits for the finalizer orphan"},
	} {
		step := fmt.Sprintf("steps: [{at: 5s, delete: job/fin, propagationPolicy: %s}]\n", c.policy)
		status, stdout, stderr := program(t, []string{"--do", "succeed after 10s", "--max-steps", "10000"}, c.input+step)
		assert.Equal(t, exitBound, status)
		assert.Contains(t, stdout, c.want, c.policy)
		assert.Contains(t, stderr, "would repeat forever", c.policy)
	}
}

func TestAFinalizerThatStaysOutlastsTheDeadline(t *testing.T) {
	input := strings.Replace(causeInput(t, "finalizer-denied"), "\nspec:\n", "\nspec:\n  activeDeadlineSeconds: 300\n", 1)
	for _, do := range []string{"succeed", "fail", "hang"} {
		_, _, stderr := program(t, []string{"--do", do, "--max-steps", "10000"}, input)
		assert.Contains(t, stderr, "would repeat forever", do)
	}
}

func TestAFinalizerThatStayedForAWhileIsNamed(t *testing.T) {
	status, stdout, _ := program(t, nil, strings.Replace(causeInput(t, "finalizer-denied"), "faults: [{", "faults: [{until: 20m, ", 1))
	assert.Zero(t, status)
	assert.Contains(t, stdout, "failed to remove the finalizer")
}

func TestTheTimelineSaysWhichFailuresDoNotCount(t *testing.T) {
	const steps = "---\n{apiVersion: jobsim.dev/v1alpha1, kind: Cluster, steps: [{at: 2s, suspend: job/pi}, {at: 9s, resume: job/pi}]}"
	_, stdout, _ := program(t, []string{"--timeline", "-"}, good+steps)
	assert.Contains(t, stdout, "1 succeeded, 1 failed (1 failure not counted)")
}

func TestASkippedResourceWithAJobTemplateIsNamed(t *testing.T) {
	const scaledJob = `{apiVersion: keda.sh/v1alpha1, kind: ScaledJob, metadata: {name: s}, spec: {jobTargetRef: {template: {spec: {containers: [{name: c}]}}}}}`
	const rollout = `{apiVersion: argoproj.io/v1alpha1, kind: Rollout, metadata: {name: r}, spec: {template: {spec: {containers: [{name: c}]}}}}`
	const wrapper = `{apiVersion: workload.codeflare.dev/v1beta2, kind: AppWrapper, metadata: {name: w}, spec: {components: [{template:
  {apiVersion: apps/v1, kind: Deployment, spec: {template: {spec: {containers: [{name: c}]}}}}}]}}`
	status, _, stderr := program(t, nil, good+"---\n"+scaledJob+"\n---\n"+rollout+"\n---\n"+wrapper)
	assert.Zero(t, status)
	assert.Contains(t, stderr, "ScaledJob s: it contains a Job template, but its controller is not simulated; to run one such Job, copy spec.jobTargetRef")
	assert.Equal(t, 1, strings.Count(stderr, "Job template"))
}

func TestFieldSelectorsReadThePodSpec(t *testing.T) {
	manifest := strings.Replace(good, "restartPolicy: Never", "restartPolicy: Never\n      serviceAccountName: runner\n      hostNetwork: true", 1)
	_, stdout, _ := program(t, []string{"--", "get", "pods", "-o", "name", "--field-selector", "spec.serviceAccountName=runner,spec.hostNetwork=true"}, manifest)
	assert.Contains(t, stdout, "pod/pi-")
}
