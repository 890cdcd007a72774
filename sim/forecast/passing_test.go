package forecast_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/sim/forecast"
)

// This file tests which obstacles may still pass by themselves.

const (
	noCPU          = "0/3 nodes are available: 3 Insufficient cpu."
	newNode        = "pod triggered scale-up: [{workers 3->4 (max: 9)}]"
	poolIsFull     = "pod didn't trigger scale-up: 1 max node group size reached"
	podIsTooLarge  = "pod didn't trigger scale-up: 1 Insufficient cpu"
	noInstanceType = "Failed to schedule pod, no instance type has enough resources"
	mayPass        = "The obstacle may still pass by itself. Check again in a few minutes."
)

func rejectedPod(message string) testPod {
	status := fmt.Sprintf(`conditions: [{type: PodScheduled, status: "False", reason: Unschedulable, message: %q}]`, message)
	return testPod{phase: "Pending", isUnbound: true, status: status}
}

func waitsWith(container, reason, message string) string {
	return fmt.Sprintf("{name: %s, state: {waiting: {reason: %s, message: %q}}}", container, reason, message)
}

func blockedPod(reason, message string) testPod {
	return testPod{phase: "Pending", containers: waitsWith("main", reason, message)}
}

func pullFails(message string) testPod {
	return blockedPod("ErrImagePull", `failed to pull and unpack image "app": `+message)
}

func jobOf(list ...testPod) string {
	return testJob{spec: fmt.Sprintf("parallelism: %d, completions: %[1]d", len(list)), pods: list}.yaml()
}

func setupFails(reason, message string) string {
	return jobOf(waitingPod(0, "ContainerCreating")) + event("Pod/j-1", reason, message, 1)
}

func creationFails(message string) string {
	return testJob{}.yaml() + event("Job/j", "FailedCreate", "Error creating: "+message, 1)
}

// repeatedEvent returns an event that occurred count times.
func repeatedEvent(object, reason, message string, first, last, count int) string {
	once := event(object, reason, message, first)
	once = strings.Replace(once, "lastTimestamp: "+stamp(first), "lastTimestamp: "+stamp(last), 1)
	return strings.Replace(once, "count: 1", fmt.Sprint("count: ", count), 1)
}

// checkObstacle checks whether the last Job's obstacle may pass, and returns the text about that Job.
func checkObstacle(t *testing.T, o forecast.Options, input string, wantMayPass bool) string {
	t.Helper()
	f := read(t, o, input)
	j := f.Jobs[len(f.Jobs)-1]
	text := paragraph(j.Explanation, j.NextStep)
	if wantMayPass {
		assert.Equal(t, "NewObstacle", j.DependsOn, text)
		assert.Regexp(t, "If nothing changes(?s:.*)"+mayPass+"\nNext: ", text)
		assert.NotContains(t, text, "stuck")
	} else {
		assert.Empty(t, j.DependsOn, text)
		assert.NotRegexp(t, "held up|may still pass", text)
	}
	return text
}

func TestObstacleMayPassForFiveMinutes(t *testing.T) {
	gated := testPod{phase: "Pending", isUnbound: true, spec: "schedulingGates: [{name: example.com/gate}]"}
	for name, input := range map[string]string{
		"no room":            jobOf(rejectedPod(noCPU)),
		"unbound claim":      jobOf(rejectedPod("0/3 nodes are available: pod has unbound immediate PersistentVolumeClaims.")),
		"gate":               jobOf(gated),
		"the pod's deadline": testJob{spec: "backoffLimit: 0", podSpec: "activeDeadlineSeconds: 400", pods: pods(blockedPod("ErrImagePull", "pull QPS exceeded"))}.yaml(),
		"another scheduler":  jobOf(testPod{phase: "Pending", isUnbound: true, spec: "schedulerName: fargate-scheduler"}),
		"no address":         setupFails("FailedCreatePodSandBox", "failed to assign an IP address to container"),
		"no driver":          setupFails("FailedMount", "driver name disk.example not found in the list of registered CSI drivers"),
		"no Secret":          jobOf(blockedPod("CreateContainerConfigError", `secret "db" not found`)),
		"no ConfigMap":       jobOf(blockedPod("CreateContainerConfigError", `configmap "db" not found`)),
		"slow runtime":       jobOf(blockedPod("CreateContainerError", "context deadline exceeded")),
		"reserved name":      jobOf(blockedPod("CreateContainerError", `failed to reserve container name "main_j-1": name "main_j-1" is reserved for "9f2"`)),
		"throttled pull":     jobOf(blockedPod("ErrImagePull", "pull QPS exceeded"), runningPod(0)),
		"slow network":       jobOf(pullFails("dial tcp 10.0.0.1:443: i/o timeout")),
		"slow handshake":     jobOf(pullFails("net/http: TLS handshake timeout")),
		"slow registry":      jobOf(pullFails("request canceled (Client.Timeout exceeded while awaiting headers)")),
		"reset":              jobOf(pullFails("read: connection reset by peer")),
		"cut download":       jobOf(pullFails("unexpected EOF")),
		"registry is down":   jobOf(pullFails("503 Service Unavailable")),
		"rate limit":         jobOf(pullFails("429 Too Many Requests")),
		"webhook":            creationFails(`Internal error occurred: failed calling webhook "policy.example": no endpoints available`),
		"no service account": creationFails(`pods "j-" is forbidden: error looking up service account default/app: serviceaccount "app" not found`),
		"full quota":         creationFails(`pods "j-" is forbidden: exceeded quota: q, requested: pods=1, used: pods=3, limited: pods=3`),
		"new quota":          creationFails(`pods "j-" is forbidden: status unknown for quota: q, resources: pods`),
		"conflict":           creationFails(`Operation cannot be fulfilled on resourcequotas "q": the object has been modified`),
		"request timeout":    creationFails("Timeout: request did not complete within the allotted timeout"),
		"server timeout":     creationFails("the server was unable to return a response in the time allotted"),
		"slow etcd":          creationFails("etcdserver: request timed out"),
		"server is down":     creationFails("dial tcp 10.0.0.1:443: connect: connection refused"),
	} {
		t.Run(name, func(t *testing.T) {
			checkObstacle(t, forecast.Options{Now: at(299)}, input, true)
			checkObstacle(t, forecast.Options{Now: at(301)}, input, false)
		})
	}
}

func TestMistakeIsStuckAtOnce(t *testing.T) {
	for name, input := range map[string]string{
		"misspelled image":   jobOf(pullFails("docker.io/library/app:latest: not found")),
		"unknown registry":   jobOf(pullFails("dial tcp: lookup registry.exmaple: no such host")),
		"local registry":     jobOf(pullFails("dial tcp 127.0.0.1:5000: connect: connection refused")),
		"no access":          jobOf(pullFails("pull access denied")),
		"Docker Hub's limit": jobOf(pullFails("429 Too Many Requests - Server message: toomanyrequests: You have reached your pull rate limit.")),
		"unknown error":      jobOf(pullFails("no match for platform in manifest")),
		"only a back-off":    jobOf(blockedPod("ImagePullBackOff", `Back-off pulling image "app"`)),
		"invalid name":       jobOf(blockedPod("InvalidImageName", "invalid reference format")),
		"root":               jobOf(blockedPod("CreateContainerConfigError", "container has runAsNonRoot and image will run as root")),
		"missing key":        jobOf(blockedPod("CreateContainerConfigError", "couldn't find key url in Secret default/db")),
		"denied mount":       setupFails("FailedMount", "rpc error: code = PermissionDenied"),
		"Pod Security":       creationFails(`pods "j-" is forbidden: violates PodSecurity "restricted:latest"`),
		"policy":             creationFails(`admission webhook "policy.example" denied the request: the scan timed out`),
		"LimitRange":         creationFails(`pods "j-" is forbidden: maximum cpu usage per Container is 1, but limit is 2`),
		"validation":         creationFails(`Pod "j-" is invalid: spec.containers[0].volumeMounts[0].name: Not found: "v"`),
		"the whole quota":    creationFails(`pods "j-" is forbidden: exceeded quota: q, requested: cpu=8, used: cpu=0, limited: cpu=4`),

		"in the second pod": jobOf(rejectedPod("1 node(s) had untolerated taint"), pullFails("not found")),
		"beside a wait": testJob{spec: "parallelism: 2, completions: 2", pods: pods(rejectedPod(noCPU))}.yaml() +
			event("Job/j", "FailedCreate", "Error creating: denied", 1),
	} {
		t.Run(name, func(t *testing.T) {
			assert.Contains(t, checkObstacle(t, forecast.Options{Now: at(5)}, input, false), "Job j is stuck.")
		})
	}
}

func TestAgeOfAnObstacle(t *testing.T) {
	const throttled = "pull QPS exceeded"
	scheduledLate := waitingPod(0, "ContainerCreating").withStatus(condition("PodScheduled", "", 480))
	afterInit := blockedPod("ErrImagePull", throttled).withInit(hasExited("init", 0, 480, 0))
	besideCrashes := blockedPod("ErrImagePull", throttled).withContainer(isCrashLooping("second", 5, 470, 480))
	atRestart := testPod{phase: "Running", containers: fmt.Sprintf(
		"{name: main, restartCount: 2, state: {waiting: {reason: ErrImagePull, message: %s}}, lastState: {%s}}", throttled, terminated(470, 480, 1))}
	expired := testPod{phase: "Failed", containers: isWaiting("main", "ContainerCreating"), status: "reason: DeadlineExceeded"}
	noVolume := func(pod string, seconds int) string { return event("Pod/"+pod, "FailedMount", "no driver", seconds) }

	for name, test := range map[string]struct {
		input   string
		mayPass bool
	}{
		"a new node":            {jobOf(scheduledLate) + noVolume("j-1", 490), true},
		"an init container":     {testJob{podSpec: withInit, pods: pods(afterInit)}.yaml(), true},
		"its own run":           {testJob{onFailure: true, pods: pods(atRestart)}.yaml(), true},
		"another's restarts":    {testJob{onFailure: true, spec: "backoffLimit: 99", second: secondContainer, pods: pods(besideCrashes)}.yaml(), false},
		"a new and an old pod":  {jobOf(unschedulablePod(0), unschedulablePod(490)), false},
		"an earlier pod failed": {testJob{pods: pods(expired, waitingPod(480, "ContainerCreating"))}.yaml() + noVolume("j-1", 1) + noVolume("j-2", 490), false},
		"the pod is absent":     {testJob{active: 1}.yaml() + podCreated("j", "j-1", 480) + noVolume("j-1", 490), false},
	} {
		t.Run(name, func(t *testing.T) { checkObstacle(t, forecast.Options{Now: at(500)}, test.input, test.mayPass) })
	}
}

func TestOnlyEventsShowTheAgeOfAnObstacleWithoutThePresentTime(t *testing.T) {
	checkObstacle(t, forecast.Options{}, jobOf(rejectedPod(noCPU)), false)
	checkObstacle(t, forecast.Options{}, jobOf(rejectedPod(noCPU))+event("Pod/j-1", "FailedScheduling", noCPU, 1), true)
	checkObstacle(t, forecast.Options{}, jobOf(rejectedPod(noCPU))+repeatedEvent("Pod/j-1", "FailedScheduling", noCPU, 1, 301, 2), false)
	checkObstacle(t, forecast.Options{}, creationFails("etcdserver: request timed out"), true)
}

func TestReportsOfAutoscalers(t *testing.T) {
	waits := jobOf(rejectedPod(noCPU))
	triggered := func(seconds int) string { return event("Pod/j-1", "TriggeredScaleUp", newNode, seconds) }
	notTriggered := func(seconds int) string { return event("Pod/j-1", "NotTriggerScaleUp", poolIsFull, seconds) }
	tooLarge := func(seconds int) string { return event("Pod/j-1", "NotTriggerScaleUp", podIsTooLarge, seconds) }
	fitsNoNode := jobOf(rejectedPod("0/3 nodes are available: 3 node(s) didn't match Pod's node affinity/selector."))
	nominated := repeatedEvent("Pod/j-1", "Nominated", "Pod should schedule on: nodeclaim/a", 2, 842, 8)
	awaitsVolume := jobOf(rejectedPod("0/3 nodes are available: pod has unbound immediate PersistentVolumeClaims."))
	claimIsInUse := jobOf(rejectedPod("0/3 nodes are available: 3 node has pod using PersistentVolumeClaim with the same name and ReadWriteOncePod access mode."))
	karpenterSays := func(reason string) string {
		return event("Pod/j-1", "FailedScheduling", "Failed to schedule pod, "+reason, 10)
	}
	const noMoreNodes = "node limits have been exhausted for nodepool (NodePool=batch)"
	somePodsFit := testJob{spec: "parallelism: 2, completions: 2, activeDeadlineSeconds: 900", main: script("sleep 600"), pods: pods(rejectedPod(noCPU), runningPod(0))}.yaml()

	for name, test := range map[string]struct {
		input   string
		now     int
		mayPass bool
		want    string
	}{
		"announced": {
			input: waits + triggered(10), now: 909, mayPass: true,
			want: "Insufficient cpu).\nThe autoscaler first announced a node for pod j-1 14m59s ago. Its latest announcement is TriggeredScaleUp: " + newNode + ".\n",
		},
		"announced too long ago":    {input: waits + triggered(10), now: 910, want: "15m ago"},
		"nominated":                 {input: waits + nominated, now: 850, mayPass: true, want: "Nominated"},
		"nominated again and again": {input: waits + nominated, now: 910, want: "15m8s ago"},
		"the pool is full": { // any pod that ends makes room
			input: waits + notTriggered(10), now: 299, mayPass: true,
			want: "Insufficient cpu).\nFor pod j-1, the autoscaler reported NotTriggerScaleUp: " + poolIsFull + ".\n",
		},
		"the pool stays full":              {input: waits + notTriggered(10), now: 300, want: poolIsFull},
		"a full pool and a wrong selector": {input: fitsNoNode + notTriggered(10), now: 20, want: poolIsFull},
		"the pod is too large":             {input: waits + tooLarge(10), now: 20, want: podIsTooLarge},
		"announced, then refused":          {input: waits + triggered(10) + tooLarge(20), now: 30, want: podIsTooLarge},
		"announced, then full":             {input: waits + triggered(10) + notTriggered(20), now: 300, want: poolIsFull},
		"refused, then announced":          {input: waits + notTriggered(10) + triggered(600), now: 700, mayPass: true, want: newNode},
		"refused, then announced in vain":  {input: waits + notTriggered(10) + triggered(600), now: 1600, want: newNode},
		"refused by Karpenter":             {input: waits + nominated + event("Pod/j-1", "FailedScheduling", noInstanceType, 845), now: 850, want: noInstanceType},
		"refused by the scheduler":         {input: waits + nominated + event("Pod/j-1", "FailedScheduling", noCPU, 845), now: 850, mayPass: true},
		"refused by the other autoscaler":  {input: waits + nominated + notTriggered(845), now: 850, mayPass: true, want: "Nominated"},
		"a pool's limit is 0":              {input: fitsNoNode + karpenterSays("all available instance types exceed limits for nodepool"), now: 20, want: "exceed limits"},
		"a pool is at its limit":           {input: waits + karpenterSays("all available instance types exceed limits for nodepool"), now: 20, mayPass: true},
		"a pool has all its nodes":         {input: waits + karpenterSays(noMoreNodes), now: 299, mayPass: true},
		"the pool keeps all its nodes":     {input: waits + karpenterSays(noMoreNodes), now: 300, want: noMoreNodes},
		"none of the pool's nodes suits":   {input: fitsNoNode + karpenterSays(noMoreNodes), now: 20, want: noMoreNodes},
		"an older Karpenter consolidates":  {input: waits + karpenterSays("would schedule against a non-initialized node a"), now: 20, mayPass: true},
		"refused while a claim waits":      {input: awaitsVolume + notTriggered(10), now: 299, mayPass: true, want: poolIsFull},
		"the claim is never bound":         {input: awaitsVolume + notTriggered(10), now: 300, want: poolIsFull},
		"announced beside a claim":         {input: claimIsInUse + triggered(10), now: 909, mayPass: true},
		"failed, then in back-off": {
			input: waits + triggered(10) + event("Pod/j-1", "FailedScaleUp", "out of resources", 20) + notTriggered(30), now: 40,
			want: "reported FailedScaleUp: out of resources.",
		},
		"announced for the second pod": {
			input: jobOf(rejectedPod(noCPU), rejectedPod(noCPU)) + notTriggered(5) + event("Pod/j-2", "TriggeredScaleUp", newNode, 10), now: 600, mayPass: true,
			want: "for pod j-2",
		},
		"announced beside a mistake":    {input: jobOf(rejectedPod(noCPU), pullFails("not found")) + triggered(10), now: 20},
		"some pods fit":                 {input: somePodsFit, now: 20, want: "DeadlineExceeded"},
		"some pods fit, and more will":  {input: somePodsFit + triggered(10), now: 20, mayPass: true},
		"announced beside another Job":  {input: testJob{name: "a", pods: pods(runningPod(0))}.yaml() + waits + triggered(10), now: 20, mayPass: true},
		"the announced node has no CSI": {input: setupFails("FailedMount", "no driver") + triggered(0), now: 400, want: "no driver).\nIf nothing changes"},
	} {
		t.Run(name, func(t *testing.T) {
			assert.Contains(t, checkObstacle(t, forecast.Options{Now: at(test.now)}, test.input, test.mayPass), test.want)
		})
	}
}

func TestJobWhoseNodeIsComingHasItsOwnParagraph(t *testing.T) {
	waiting := func(name string) string { return testJob{name: name, pods: pods(rejectedPod(noCPU))}.yaml() }
	announced := func(name string) string { return event("Pod/"+name+"-1", "TriggeredScaleUp", newNode, 10) }
	for name, test := range map[string]struct {
		events   string
		areAlike bool
	}{
		"both are announced":       {announced("a") + announced("b"), true},
		"the other's pool is full": {announced("a") + event("Pod/b-1", "NotTriggerScaleUp", poolIsFull, 10), false},
		"the other has no report":  {announced("a"), false},
	} {
		text := read(t, forecast.Options{Now: at(20)}, waiting("a")+waiting("b")+test.events).String()
		assert.Equal(t, test.areAlike, strings.Contains(text, "The same cause"), "%s: %s", name, text)
	}
}

func TestAutoscalersTextIsEscaped(t *testing.T) {
	f := read(t, forecast.Options{Now: at(20)}, jobOf(rejectedPod(noCPU))+event("Pod/j-1", "NotTriggerScaleUp", "a\x1b[2Jb", 10))
	assert.Contains(t, f.String(), "NotTriggerScaleUp")
	assert.NotContains(t, f.String(), "\x1b")
}

func TestRefusalOfANodeIsQuotedAfterTheDeadline(t *testing.T) {
	gone := testJob{spec: "activeDeadlineSeconds: 300", failed: 1, status: condition("Failed", "DeadlineExceeded", 300)}.yaml() +
		podCreated("j", "j-1", 0) + event("Pod/j-1", "FailedScheduling", noCPU, 0) + event("Job/j", "SuccessfulDelete", "Deleted pod: j-1", 300)
	refused := event("Pod/j-1", "NotTriggerScaleUp", poolIsFull, 10)
	textOf := func(input string) string { return read(t, forecast.Options{}, input).String() }

	assert.Contains(t, textOf(gone+refused), noCPU+" The autoscaler reported NotTriggerScaleUp: "+poolIsFull)
	assert.Contains(t, textOf(gone+event("Pod/j-1", "FailedScheduling", noInstanceType, 10)), "end with FailedScheduling: "+noInstanceType+".\n")
	assert.NotContains(t, textOf(gone+refused+event("Pod/j-1", "FailedMount", "no driver", 100)), "autoscaler")
}

func TestHeldUpJobDoesNotHideAStuckJob(t *testing.T) {
	old := testJob{name: "old", pods: pods(unschedulablePod(0))}.yaml()
	recent := testJob{name: "recent", created: 590, pods: pods(unschedulablePod(590))}.yaml()
	text := read(t, forecast.Options{Now: at(600)}, old+recent).String()
	assert.Contains(t, text, "Job old is stuck.")
	assert.Contains(t, text, "Job recent is held up.")
}

func TestCronJobWhoseJobIsHeldUp(t *testing.T) {
	forbid := testCronJob{spec: "concurrencyPolicy: Forbid", status: activeRun(0)}.yaml() + testJob{pods: pods(unschedulablePod(0))}.runAt(0)
	assert.Contains(t, read(t, forecast.Options{Now: at(30)}, forbid).String(), "if its current Job has finished by then")
	assert.Contains(t, read(t, forecast.Options{Now: at(330)}, forbid).String(), "skips its run")
	assert.Contains(t, read(t, scenario{now: 30, do: "hang"}.options(t), forbid).String(), "skips its run", "a workload assumes that the obstacle is gone")

	replace := strings.Replace(forbid, "Forbid", "Replace", 1)
	checkObstacle(t, forecast.Options{Now: at(30)}, replace, true)
	checkObstacle(t, forecast.Options{Now: at(330)}, replace, false)
}

func TestSilentWaitForANodeNamesTheClaims(t *testing.T) {
	for volumes, want := range map[string]string{
		"{name: v, emptyDir: {}}":                                "The scheduler may be down.",
		"{name: v, persistentVolumeClaim: {claimName: scratch}}": "The scheduler may be waiting for the volume of claim scratch, or it may be down.",
		"{name: v, ephemeral: {volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}}": "claim j-1-v,",
	} {
		input := testJob{podSpec: "volumes: [" + volumes + "]", pods: pods(testPod{phase: "Pending", isUnbound: true})}.yaml() + podCreated("j", "j-1", 0)
		assert.Contains(t, read(t, forecast.Options{Now: at(90)}, input).String(), want)
	}
}

func TestStartOnANewNodeIsNotOverdue(t *testing.T) {
	input := jobOf(waitingPod(0, "ContainerCreating").withStatus(condition("PodScheduled", "", 420)))
	assert.False(t, read(t, forecast.Options{Now: at(720)}, input).Jobs[0].Overdue)
	assert.True(t, read(t, forecast.Options{Now: at(721)}, input).Jobs[0].Overdue)
}

func TestOutcomeThatANewObstacleCannotChange(t *testing.T) {
	crashing := testPod{phase: "Running", containers: isCrashLooping("main", 1, 20, 30)}
	j := testJob{onFailure: true, spec: "parallelism: 2, completions: 2, backoffLimit: 3", pods: pods(crashing, blockedPod("ErrImagePull", "pull QPS exceeded"))}
	assert.Contains(t, checkObstacle(t, forecast.Options{Now: at(35)}, j.yaml(), false), "BackoffLimitExceeded")
}
