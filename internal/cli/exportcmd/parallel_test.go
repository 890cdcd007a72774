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

func TestWaitBeforeTheDeadlineDoesNotHideAHang(t *testing.T) {
	for name, test := range map[string]struct{ step, from, want string }{
		"a brief wait":    {"cordonNode: node-1", "29m", "pod j-0-00001"},
		"a long wait":     {"cordonNode: node-1", "26m", "FailedScheduling.*pod j-0-00001"},
		"a brief refusal": {"setQuota: q, pods: 1", "29m", "pod j-0-00001"},
		"a long refusal":  {"setQuota: q, pods: 1", "26m", "exceeded quota.*pod j-0-00001"},
	} {
		t.Run(name, exportCase{cause: "Running j-0-00001 main", want: test.want, job: troubledJob{
			spec:    "activeDeadlineSeconds: 1800, completionMode: Indexed, completions: 3, parallelism: 2,",
			do:      "{indexes: {'0': hang, '*': succeed after " + test.from + "}}",
			cluster: "quotas: [{name: q, pods: 2}], steps: [{at: 1m, " + test.step + "}]",
		}}.check)
	}
}

// No pod has succeeded, and a second pod is added late.
func TestPodIsBehindOnlyAfterATenthOfTheDeadline(t *testing.T) {
	for name, test := range map[string]struct{ room, from, cause string }{
		"a brief wait":    {"nodes", "28m", "Running j-00001 main"},
		"a long wait":     {"nodes", "26m", "Unschedulable j-00002"},
		"a brief refusal": {"quotas", "28m", "Running j-00001 main"},
		"a long refusal":  {"quotas", "26m", "FailedCreate"},
	} {
		t.Run(name, exportCase{cause: test.cause, want: "pod j-00001", job: troubledJob{
			spec:    "activeDeadlineSeconds: 1800, completions: 2,",
			cluster: test.room + ": [{name: a, pods: 1}], steps: [{at: " + test.from + ", patch: job/j, with: {spec: {parallelism: 2}}}]",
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

// Each Job has four workers that start together, and a deadline of 30 minutes.
func TestDiagnoseBlamesTheWorkerThatIsFurthestBehind(t *testing.T) {
	const (
		crashes  = "exit 3 after 20s"
		timesOut = "exit 1 after 12m"
		crashed  = "CrashLoop j-1-00001 main"
		inInit   = "Running j-1-00001 setup"
		namesIt  = `j-1-00001.*Next: .*=j-1-00001`
		quota    = "quotas: [{name: q, pods: 3}]"
		oneNode  = "nodes: [{name: a, pods: 3}]"
		sidecar  = "initContainers: [{name: setup, image: app, restartPolicy: Always}],"
	)
	hangsInInit := inIndex(1, "hang", "succeed")
	for name, c := range map[string]exportCase{
		"crashes":                            {job: troubledJob{do: inIndex(1, crashes, "hang")}, want: namesIt, not: "j-3", cause: crashed},
		"crashes, while the others time out": {job: troubledJob{do: inIndex(1, crashes, timesOut)}, want: namesIt, cause: crashed},
		"crashes, and no event of the deletion": {
			job: troubledJob{do: inIndex(1, crashes, "hang")}, drop: "Deleted pod: j-1",
			want: namesIt, cause: crashed,
		},
		"crashes, while the others are still stopping": {
			job: troubledJob{do: inIndex(1, crashes, "{do: hang, onTerm: {ignore: true}}")}, until: "1810s",
			want: namesIt, cause: crashed,
		},
		"all crash about as often": {job: troubledJob{do: inIndex(1, "fail after 9m", timesOut)}, cause: "CrashLoop j-3-00001 main"},
		"an init container hangs":  {job: troubledJob{pod: withInit, init: hangsInInit}, want: namesIt, cause: inInit},
		"an init container hangs, and another pod crashes": {
			job:  troubledJob{pod: withInit, init: hangsInInit, do: inIndex(2, crashes, "hang")},
			want: `j-1-00001.*j-2-00001.*CrashLoopBackOff`, cause: inInit,
		},
		"an init container crashes, while the others wait for it": {
			job:  troubledJob{pod: withInit, init: inIndex(1, crashes, "hang")},
			want: namesIt, cause: "CrashLoop j-1-00001 setup",
		},
		"an init container has recovered": {
			job: troubledJob{pod: withInit, init: inIndex(1, "'fail, succeed'", "succeed")},
			not: "j-1", cause: "Running j-3-00001 main",
		},
		"early restarts do not explain a hang": {
			job:  troubledJob{do: "{indexes: {'1': 'fail after 1m, hang', '2': 'fail after 1m, hang', '*': succeed after 1h}}"},
			want: "j-2-00001.*started 2 times", cause: "Running j-1-00001 main",
		},
		"a probe fails, while the others crash": {
			job: troubledJob{
				container: "livenessProbe: {tcpSocket: {port: 80}, periodSeconds: 300},",
				do:        inIndex(3, "{do: hang, onProbe: {answersAfter: 1h}}", crashes),
			},
			cause: "ProbeFailed j-3-00001 main",
		},
		"a sidecar restarts": {
			job: troubledJob{pod: sidecar, init: inIndex(1, "'fail after 20m, hang'", "hang")},
			not: "j-1", cause: "Running j-3-00001 main",
		},
		"a restarted pod has succeeded, and was not exported": {
			job: troubledJob{do: "{indexes: {'1': 'fail, succeed', '3': hang, '*': succeed}}"}, kinds: "jobs,events",
			not: "j-1", cause: "Running j-3-00001 main",
		},
		"a pod of a deleted Job has succeeded after a restart of its init container": {
			job:   troubledJob{pod: withInit, init: inIndex(1, "'fail, succeed'", "succeed after 1m"), do: inIndex(3, "hang", "succeed")},
			kinds: "events", not: "j-1", cause: "Running j-3-00001 main",
		},
		"no quota, while the others time out":   {job: troubledJob{do: timesOut, cluster: quota}, cause: "FailedCreate"},
		"no quota, while the others initialize": {job: troubledJob{pod: withInit, init: inIndex(0, "succeed", "hang"), cluster: quota}, cause: "FailedCreate"},
		"no quota, while all others initialize": {job: troubledJob{pod: withInit, init: "hang", cluster: quota}, want: "exceeded quota", cause: "FailedCreate"},
		"no node, while another initializes":    {job: troubledJob{pod: withInit, init: hangsInInit, cluster: oneNode}, want: "j-1-00001", cause: "Unschedulable j-3-00001"},
		"the only pod that fits initializes": {
			job:  troubledJob{pod: withInit, init: "hang", cluster: "quotas: [{name: q, pods: 1}]"},
			want: "exceeded quota", cause: "Initializing j-0-00001 setup",
		},
		"no node, while another crashes": {
			job:  troubledJob{do: inIndex(1, crashes, "hang"), cluster: oneNode},
			want: `j-1-00001.*CrashLoopBackOff`, cause: "Unschedulable j-3-00001",
		},
		"no image and no node": {
			job:  troubledJob{do: inIndex(1, "imageCannotBePulled", "hang"), cluster: oneNode},
			want: `j-3-00001`, cause: "ImagePull j-1-00001",
		},
		"no image and no quota": {
			job:  troubledJob{do: inIndex(1, "imageCannotBePulled", timesOut), cluster: quota},
			want: `exceeded quota`, cause: "ImagePull j-1-00001",
		},
	} {
		c.job.spec = "activeDeadlineSeconds: 1800, completionMode: Indexed, completions: 4, parallelism: 4, backoffLimit: 99,"
		c.job.policy = "OnFailure"
		t.Run(name, c.check)
	}
}

// Each Job runs three of its parts at a time, and has a deadline of 30 minutes. Some parts succeed.
func TestDiagnoseBlamesAHangAmongIndependentPods(t *testing.T) {
	const twoHang = "{indexes: {'2': hang, '3': hang, '*': succeed after 1m}}"
	for name, c := range map[string]exportCase{
		"newer pods are healthy": {
			job:  troubledJob{do: inIndex(1, "hang", "succeed after 9m")},
			want: `j-1-00001 had been running for 30m.*Next: .*=j-1-00001`, cause: "Running j-1-00001 main",
		},
		"newer pods are initializing": {
			job:   troubledJob{pod: withInit, init: "succeed after 6m", do: inIndex(1, "hang", "succeed after 7m")},
			cause: "Running j-1-00001 main",
		},
		"the hung pods fill the node": {
			job:  troubledJob{do: twoHang, cluster: "nodes: [{name: a, pods: 2}]"},
			want: `FailedScheduling.*j-2-00001 had been running.*Next: .*=j-2-00001`, cause: "Running j-2-00001 main",
		},
		"the hung pods fill the quota": {
			job:  troubledJob{do: twoHang, cluster: "quotas: [{name: q, pods: 2}]"},
			want: `exceeded quota.*Next: .*=j-2-00001`, cause: "Running j-2-00001 main",
		},
		"two pods hang equally long": {job: troubledJob{do: "{indexes: {'0': hang, '1': hang, '*': succeed}}"}, cause: "Running j-1-00001 main"},
		"a coordinator waits for a later pod that hangs": {
			job:  troubledJob{do: "{indexes: {'0': hang, '5': hang, '*': succeed after 2m}}"},
			want: `j-5-00001.*j-0-00001 had been running`, cause: "Running j-5-00001 main",
		},
		"hung init containers fill the quota": {
			job:  troubledJob{pod: withInit, init: twoHang, do: "succeed", cluster: "quotas: [{name: q, pods: 2}]"},
			want: "exceeded quota", cause: "Initializing j-2-00001 setup",
		},
		"an init container hangs beside long runs": {
			job:   troubledJob{pod: withInit, init: inIndex(1, "hang", "succeed"), do: inIndex(3, "succeed after 19m", "succeed after 12m")},
			cause: "Running j-1-00001 setup",
		},
		"an init container hangs beside slow ones": {
			job:   troubledJob{pod: withInit, init: inIndex(1, "hang", "succeed after 6m"), do: "succeed after 7m"},
			cause: "Running j-1-00001 setup",
		},
		"no hang explains a missing image": {
			job:  troubledJob{do: "{indexes: {'1': hang, '4': imageCannotBePulled, '*': succeed after 1m}}"},
			want: `j-1-00001 had been running`, cause: "ImagePull j-4-00001",
		},
		"nothing was running": {
			job:   troubledJob{do: "succeed after 2m", cluster: "steps: [{at: 1m, cordonNode: node-1}]"},
			cause: "Unschedulable j-5-00001",
		},
	} {
		c.job.spec = "activeDeadlineSeconds: 1800, completionMode: Indexed, completions: 9, parallelism: 3,"
		t.Run(name, c.check)
	}
}

func TestOneRestartDoesNotHideAnotherPod(t *testing.T) {
	for name, c := range map[string]exportCase{
		"a crash loop that began late": {
			job:  troubledJob{do: "{indexes: {'0': 'fail after 5s, hang', '3': exit 3 after 5s, '*': succeed after 14m}}"},
			want: `j-3-00001.*CrashLoopBackOff`, cause: "CrashLoop j-3-00001 main",
		},
		"a hang beside an early restart": {
			job:  troubledJob{do: "{indexes: {'0': 'fail after 5s, hang', '1': hang}}"},
			want: `j-0-00001.*started 2 times.*j-1-00001 had been running for 30m`, cause: "Running j-0-00001 main",
		},
		"a hang beside a late restart": {
			job:  troubledJob{do: "{indexes: {'1': hang, '3': 'fail after 5s, succeed after 12m', '*': succeed after 12m}}"},
			want: `j-3-00001.*started 2 times.*j-1-00001 had been running for 30m`, cause: "CrashLoop j-3-00001 main",
		},
		"a long run that has ended": {
			job: troubledJob{do: "{indexes: {'0': 'fail after 20m, hang', '1': succeed after 20m, '*': succeed}}"},
			not: "had been running", cause: "CrashLoop j-0-00001 main",
		},
	} {
		c.job.spec = "activeDeadlineSeconds: 1800, completionMode: Indexed, completions: 4, parallelism: 2, backoffLimit: 99,"
		c.job.policy = "OnFailure"
		t.Run(name, c.check)
	}
}
