package runcmd_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/internal/dev/slow"
)

// A rival describes a Job or CronJob that competes for a node with two CPUs.
type rival struct {
	sleep, cpu       string
	jobSpec, podSpec string // further fields, each followed by a comma
}

func (r rival) template() string {
	const format = `{%s template: {spec: {%s restartPolicy: Never, containers: [{name: main, image: app,
  command: [sleep, %q], resources: {requests: {cpu: %q}}}]}}}`
	return fmt.Sprintf(format, r.jobSpec, r.podSpec, r.sleep, r.cpu)
}

func (r rival) job(name string) string {
	return fmt.Sprintf("---\n{apiVersion: batch/v1, kind: Job, metadata: {name: %s}, spec: %s}\n", name, r.template())
}

func (r rival) cronJob(name, policy string) string {
	const format = `---
{apiVersion: batch/v1, kind: CronJob, metadata: {name: %s}, spec: {schedule: "0 */6 * * *", concurrencyPolicy: %s,
  successfulJobsHistoryLimit: 99, failedJobsHistoryLimit: 99, jobTemplate: {spec: %s}}}
`
	return fmt.Sprintf(format, name, policy, r.template())
}

func rivalCluster(fields string) string {
	return "{apiVersion: jobsim.dev/v1alpha1, kind: Cluster, " + fields + " nodes: [{name: a, cpu: 2}]}\n"
}

func cpuQuota(cpu string) string {
	return "---\n{apiVersion: v1, kind: ResourceQuota, metadata: {name: q}, spec: {hard: {requests.cpu: " + cpu + "}}}\n"
}

const thirtyHours = "108000"

func TestRunAndCronTellWaitingFromStuck(t *testing.T) {
	node := rivalCluster("")
	long := rival{sleep: thirtyHours, cpu: "2"}.job("long")
	small := rival{sleep: thirtyHours, cpu: "1"}.job("small")
	short := func(cpu, podSpec string) string {
		return rival{sleep: "60", cpu: cpu, podSpec: podSpec}.cronJob("short", "Forbid")
	}
	const claim = "volumes: [{name: v, persistentVolumeClaim: {claimName: data}}],"
	const barePod = `---
{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {restartPolicy: Never, containers: [{name: main, image: app,
  command: [sleep, "108000"], resources: {requests: {cpu: 2}}}]}}
`
	for name, test := range map[string]struct {
		input string
		stuck bool
	}{
		"waits for a Job":             {node + long + short("1", ""), false},
		"waits for a pod":             {node + barePod + short("1", ""), false},
		"waits for a deadline":        {node + rival{sleep: "infinity", cpu: "2", jobSpec: "activeDeadlineSeconds: 108000,"}.job("long") + short("1", ""), false},
		"waits for a Job that hangs":  {node + rival{sleep: "infinity", cpu: "2"}.job("long") + short("1", ""), true},
		"too large for the node":      {node + long + short("3", ""), true},
		"waits for quota":             {node + cpuQuota("1") + small + short("1", ""), false},
		"too large for the quota":     {node + cpuQuota("1") + small + short("2", ""), true},
		"claim is missing":            {rivalCluster("missing: [pvc/data],") + small + short("1", claim), true},
		"claim is missing, node full": {rivalCluster("missing: [pvc/data],") + long + short("1", claim), true},
		"a step creates the claim":    {rivalCluster("missing: [pvc/data], steps: [{at: 30h, create: pvc/data}],") + short("1", claim), false},
	} {
		t.Run(name, func(t *testing.T) {
			status, _, stderr := clitest.RunProgram(t, nil, test.input)
			_, report, _ := clitest.Invoke("cron", "in.yaml", "--for", "24h", "-o", "json")
			assert.Equal(t, test.stuck, strings.Contains(report, `"stuck": true`), report)
			if test.stuck {
				assert.Equal(t, cmdutil.ExitBound, status, stderr)
				assert.Contains(t, stderr, "stuck")
				return
			}
			assert.Equal(t, cmdutil.ExitComplete, status, stderr)
			_, later, _ := clitest.Invoke("run", "in.yaml", "--until", "31h", "--", "get", "jobs")
			assert.Regexp(t, `short-\d+ +Complete`, later)
		})
	}
}

// randomRivals returns a cluster with two Jobs and a CronJob that compete for a node and perhaps a quota.
func randomRivals(random *rand.Rand) string {
	oneOf := func(values ...string) string { return values[random.IntN(len(values))] }
	draw := func() rival {
		return rival{
			sleep:   oneOf("60", "18000", thirtyHours, thirtyHours, "infinity"),
			cpu:     oneOf("1", "1", "2", "2", "3"),
			jobSpec: oneOf("", "", "", "parallelism: 2, completions: 2,", "activeDeadlineSeconds: 100000,"),
		}
	}
	quota, policy := "", oneOf("Allow", "Forbid", "Replace")
	if policy == "Forbid" { // refused Jobs retry every minute, so a pile of them would slow the test down
		quota = oneOf("", cpuQuota("2"), cpuQuota("3"))
	}
	return rivalCluster("") + quota + draw().job("a") + draw().job("b") + draw().cronJob("c", policy)
}

func TestAJobThatIsCalledStuckDoesNotFinishLater(t *testing.T) {
	t.Chdir(t.TempDir())
	commands := []struct {
		args  string
		stuck *regexp.Regexp // the group is the name of a Job that is called stuck
	}{
		{"run in.yaml", regexp.MustCompile(`(?:the first is|24h: Job) ([\w-]+)`)},
		{"cron in.yaml --for 24h -o json", regexp.MustCompile(`"job": "([\w-]+)",\s+"stuck": true`)},
	}
	verdicts := map[string]int{}
	sample := slow.Sample(8, 30)
	for seed := range sample {
		input := randomRivals(rand.New(rand.NewPCG(seed, 0)))
		require.NoError(t, os.WriteFile("in.yaml", []byte(input), 0o600))
		_, later, _ := clitest.Invoke("run", "in.yaml", "--until", "100h", "--", "get", "jobs")
		require.Regexp(t, `(?m)^a +(Running|Complete|Failed) `, later)
		for _, command := range commands {
			_, stdout, stderr := clitest.Invoke(strings.Fields(command.args)...)
			for _, match := range command.stuck.FindAllStringSubmatch(stdout+stderr, -1) {
				verdicts[command.args]++
				finished := `(?m)^` + match[1] + ` +(Complete|Failed) `
				require.NotRegexp(t, finished, later, "seed %d, %s:\n%s", seed, command.args, input)
			}
		}
	}
	for _, command := range commands {
		assert.Greater(t, verdicts[command.args], int(sample/10), command.args)
	}
}
