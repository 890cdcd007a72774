package exportcmd_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/dev/slow"
)

// Each Job has three workers and a deadline of 30 minutes.
func TestDiagnoseBlamesTheWorkerThatCouldNotStart(t *testing.T) {
	const (
		roomForTwo = "nodes: [{name: a, pods: 2}, {name: b, unschedulable: true}], "
		unplaced   = "Unschedulable j-2-00001"
		namesIt    = `j-2-00001.*FailedScheduling.*Next: .*=j-2-00001`
	)
	for name, c := range map[string]exportCase{
		"no node":                  {job: troubledJob{cluster: roomForTwo}, want: namesIt, not: "could not start", cause: unplaced},
		"no node in a deleted Job": {job: troubledJob{cluster: roomForTwo}, kinds: "events", want: namesIt, cause: unplaced},
		"no node, and no event of the deletion": {
			job: troubledJob{cluster: roomForTwo}, drop: "Deleted pod: j-2",
			want: namesIt, cause: unplaced,
		},
		"no node, while the others are still stopping": {
			job: troubledJob{do: "{do: hang, onTerm: {ignore: true}}", cluster: roomForTwo}, until: "1810s",
			want: namesIt, cause: unplaced,
		},
		"no node after an early failure": {
			job:  troubledJob{do: "{indexes: {'0': 'fail, hang', '*': hang}}", cluster: roomForTwo},
			want: `Next: .*=j-0-00002`, cause: "Unschedulable j-0-00002",
		},
		"no image for the first worker": {
			job:  troubledJob{do: "{indexes: {'0': imageCannotBePulled, '*': hang}}"},
			want: `j-0-00001.*Failed to pull.*Next: .*=j-0-00001`, cause: "ImagePull j-0-00001",
		},
		"no quota": {
			job:  troubledJob{cluster: "quotas: [{name: q, pods: 2}]"},
			want: `exceeded quota.*describe resourcequota`, cause: "FailedCreate",
		},
		"a late node": {
			job:  troubledJob{cluster: roomForTwo + "steps: [{at: 20m, uncordonNode: b}]"},
			want: `waited 20m for a node`, cause: "Running j-2-00001 main",
		},
		"the Job was scaled down to the pods that fit": {
			job:  troubledJob{cluster: roomForTwo + "steps: [{at: 5m, patch: job/j, with: {spec: {parallelism: 2}}}]"},
			want: `pod j-0-00001 had been running for 30m.*Next: .*=j-0-00001`, cause: "Running j-0-00001 main",
		},
		"a pod without a node was deleted and replaced": {
			job:  troubledJob{cluster: roomForTwo + "steps: [{at: 5m, delete: pod/j-2-00001}, {at: 6m, uncordonNode: b}]"},
			want: `Next: .*=j-2-00002`, cause: "Running j-2-00002 main",
		},
	} {
		c.job.spec = "activeDeadlineSeconds: 1800, completionMode: Indexed, completions: 3, parallelism: 3,"
		t.Run(name, c.check)
	}
}

func TestBriefWaitBeforeTheDeadlineDoesNotHideAHang(t *testing.T) {
	for name, test := range map[string]struct{ step, from, cause string }{
		"a brief wait":    {"cordonNode: node-1", "29m", "Running j-0-00001 main"},
		"a long wait":     {"cordonNode: node-1", "26m", "Unschedulable j-2-00001"},
		"a brief refusal": {"setQuota: q, pods: 1", "29m", "Running j-0-00001 main"},
		"a long refusal":  {"setQuota: q, pods: 1", "26m", "FailedCreate"},
	} {
		t.Run(name, exportCase{cause: test.cause, want: "pod j-0-00001", job: troubledJob{
			spec:    "activeDeadlineSeconds: 1800, completionMode: Indexed, completions: 3, parallelism: 2,",
			do:      "{indexes: {'0': hang, '*': succeed after " + test.from + "}}",
			cluster: "quotas: [{name: q, pods: 2}], steps: [{at: 1m, " + test.step + "}]",
		}}.check)
	}
}

func TestNextCommandIsAboutAPodInTheText(t *testing.T) {
	podName, failedPods := regexp.MustCompile(`j-(\d+-)?\d{5}`), regexp.MustCompile(`\d pods (of .* )?failed: `)
	checked := 0
	for seed := range slow.Sample(60, 600) {
		r := rand.New(rand.NewPCG(seed, 1))
		manifest := randomParallelJob(r).manifest()
		kinds := []string{"jobs,pods,events", "jobs,pods,events", "jobs,events", "events"}[r.IntN(4)]
		_, report, _ := clitest.OnFile(t, exportOf(t, manifest, kinds), "diagnose")
		text, command, _ := strings.Cut(report, "Next: ")
		// The text counts the pods that failed in the same way, and the command shows the log of one of them.
		isExample := strings.HasPrefix(command, "kubectl logs") && failedPods.MatchString(text)
		if pod := podName.FindString(command); pod != "" && !isExample {
			assert.Contains(t, text, pod, "seed %d, export of %s:\n%s", seed, kinds, manifest)
			checked++
		}
	}
	assert.Greater(t, checked, 30)
}

// randomParallelJob returns a Job with several pods that cannot finish by its deadline.
func randomParallelJob(r *rand.Rand) troubledJob {
	deadline, pods := time.Duration(120+r.IntN(1500))*time.Second, 2+r.IntN(4)
	j := randomLateJob(r, deadline)
	j.spec = fmt.Sprintf("activeDeadlineSeconds: %.0f, completionMode: Indexed, completions: %d, parallelism: %[2]d, backoffLimit: 99,", deadline.Seconds(), pods)
	if r.IntN(2) == 0 {
		j.cluster = fmt.Sprintf("nodes: [{name: a, pods: %d}]", 1+r.IntN(pods))
	}
	first := []string{"hang", "'fail, hang'", "succeed after 1m", "imageCannotBePulled"}[r.IntN(4)]
	j.do = fmt.Sprintf("{indexes: {'0': %s, '*': %s}}", first, j.do)
	return j
}
