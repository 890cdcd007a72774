package runcmd_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
)

func causeInput(t *testing.T, name string) string {
	return clitest.ReadText(t, filepath.Join("testdata", "causes", name+".yaml"))
}

func TestExplanationsNameTheCause(t *testing.T) {
	for _, c := range []struct {
		file, args string
		status     int
		want       []string
	}{
		{"finalizer-denied", "run --do succeed", cmdutil.ExitBound, []string{"cannot remove the finalizer batch.kubernetes.io/job-tracking from its pod", "cannot be removed: pods", "denied by a webhook"}},
		{"overlap", "run", cmdutil.ExitComplete, []string{"both ran from 1m10s to 1m25s; podReplacementPolicy: Failed prevents that"}},
		{"evicted-exit0", "run", cmdutil.ExitComplete, []string{"evicted from node-1 through the Eviction API after 10m", "the work may be unfinished"}},
		{"node-returns", "run --timeline -", cmdutil.ExitComplete, []string{"5m50s ↯ Node east was found to be unreachable", "It counted as failed", "8 succeeded (2 counted as failed"}},
		{"node-returns", "run -o json", cmdutil.ExitComplete, []string{`"retry": true`}},
		{"dom-dow", "cron", cmdutil.ExitComplete, []string{"day of month 1-7 or day of week MON"}},
		{"dom-dow", "run", cmdutil.ExitComplete, []string{"fires on every day that matches either"}},
		{"edit-cause", "cron --for 72h", cmdutil.ExitComplete, []string{"late; an edit of the schedule made this past slot due"}},
		{"edit-cause", "run --until 72h", cmdutil.ExitComplete, []string{"An edit of the schedule made a time in the past due"}},
		{"kueue", "run", cmdutil.ExitBound, []string{"Kueue decides when this Job starts"}},
		{"jobset", "run", cmdutil.ExitUsage, []string{"copy spec.replicatedJobs[0].template.spec into the spec of a Job"}},
	} {
		t.Run(c.file+" "+c.args, func(t *testing.T) {
			args := append(strings.Fields(c.args), filepath.Join("testdata", "causes", c.file+".yaml"))
			if c.file == "node-returns" {
				args = append(args, "--do", "succeed after 10m")
			}
			status, stdout, stderr := clitest.Invoke(args...)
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
		status, stdout, stderr := clitest.RunProgram(t, []string{"--do", "succeed after 10s", "--max-steps", "10000"}, c.input+step)
		assert.Equal(t, cmdutil.ExitBound, status)
		assert.Contains(t, stdout, c.want, c.policy)
		assert.Contains(t, stderr, "would repeat forever", c.policy)
	}
}

func TestAFinalizerThatStaysOutlastsTheDeadline(t *testing.T) {
	input := strings.Replace(causeInput(t, "finalizer-denied"), "\nspec:\n", "\nspec:\n  activeDeadlineSeconds: 300\n", 1)
	for _, do := range []string{"succeed", "fail", "hang"} {
		_, _, stderr := clitest.RunProgram(t, []string{"--do", do, "--max-steps", "10000"}, input)
		assert.Contains(t, stderr, "would repeat forever", do)
	}
}

func TestAFinalizerThatStayedForAWhileIsNamed(t *testing.T) {
	status, stdout, _ := clitest.RunProgram(t, nil, strings.Replace(causeInput(t, "finalizer-denied"), "faults: [{", "faults: [{until: 20m, ", 1))
	assert.Zero(t, status)
	assert.Contains(t, stdout, "failed to remove the finalizer")
}

func TestTheTimelineSaysWhichFailuresDoNotCount(t *testing.T) {
	const steps = "---\n{apiVersion: jobsim.dev/v1alpha1, kind: Cluster, steps: [{at: 2s, suspend: job/pi}, {at: 9s, resume: job/pi}]}"
	_, stdout, _ := clitest.RunProgram(t, []string{"--timeline", "-"}, clitest.GoodJob+steps)
	assert.Contains(t, stdout, "1 succeeded, 1 failed (1 failure not counted)")
}

func TestRunNamesTheCause(t *testing.T) {
	for _, test := range []struct {
		file   string
		flags  []string
		status int
		want   string
	}{
		{"drained", []string{"--do", "succeed after 3m"}, cmdutil.ExitFailed, "node a was drained, which evicted the pod"},
		{"proxy-keeps-running", nil, cmdutil.ExitBound, "still running container istio-proxy, although container main exited with code 0.\nA pod ends only when all its containers have ended. If one is only a helper, make it a native sidecar"},
		{"quota-refuses", []string{"--do", "succeed"}, cmdutil.ExitBound, "is forbidden: exceeded quota: q"},
		{"pileup", []string{"--do", "imageCannotBePulled"}, cmdutil.ExitBound, "287 Jobs have not finished after 5m to 23h55m. For example, report-29453765:\n  Pod report-29453765-ps6c5 is waiting for image registry.example/app:1"},
	} {
		status, stdout, _ := clitest.Invoke(append([]string{"run", "testdata/explain/" + test.file + ".yaml"}, test.flags...)...)
		assert.Equal(t, test.status, status, test.file)
		assert.Equal(t, 1, strings.Count(stdout, test.want), stdout)
		assert.Less(t, strings.Count(stdout, "\n"), 100, test.file)
	}
}
