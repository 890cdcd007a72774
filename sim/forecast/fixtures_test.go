package forecast_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim/forecast"
	"github.com/jobsim/jobsim/sim/workload"
)

// This file writes small exports as YAML, and checks their forecasts. All times are seconds after 10:00:00.

func at(seconds int) time.Time { return time.Date(2026, 3, 2, 10, 0, seconds, 0, time.UTC) }

func stamp(seconds int) string { return `"` + at(seconds).Format(time.RFC3339) + `"` }

// fields joins the entries of a YAML mapping or list, and leaves out the empty ones.
func fields(entries ...string) string {
	return strings.Join(slices.DeleteFunc(entries, func(e string) bool { return e == "" }), ", ")
}

// A testJob is a Job with its pods. By default it is named j, has restartPolicy Never and one
// container, main. Its pods are named j-1, j-2 and so on.
type testJob struct {
	name, namespace string
	created         int
	onFailure       bool
	image           string
	// These strings are further fields of the Job, of its pods' spec and of the container main.
	meta, spec, status, podSpec, main string
	// second is another regular container.
	second string
	pods   []testPod
	// The status counts the pods, and these pods that are not exported.
	active, failed, succeeded int
}

func (j testJob) yaml() string {
	active, failed, succeeded := j.active, j.failed, j.succeeded
	for _, p := range j.pods {
		switch {
		case p.isUncounted:
		case p.phase == "Succeeded":
			succeeded++
		case p.phase == "Failed" || p.isDeleted:
			failed++
		default:
			active++
		}
	}
	name := cmp.Or(j.name, "j")
	meta := fields(j.metaOf(name, j.created), j.meta)
	spec := fields(j.spec, "template: {spec: {"+j.specOfPods()+"}}")
	status := fields(fmt.Sprintf("startTime: %s, active: %d, failed: %d, succeeded: %d", stamp(j.created), active, failed, succeeded), j.status)
	return fmt.Sprintf("---\nkind: Job\nmetadata: {%s}\nspec: {%s}\nstatus: {%s}\n", meta, spec, status) + j.podsYAML()
}

func (j testJob) metaOf(name string, created int) string {
	return fmt.Sprintf("name: %s, uid: uid-%[1]s, namespace: %s, creationTimestamp: %s", name, cmp.Or(j.namespace, "default"), stamp(created))
}

func (j testJob) specOfPods() string {
	policy := "restartPolicy: Never"
	if j.onFailure {
		policy = "restartPolicy: OnFailure"
	}
	main := "{" + fields("name: main, image: "+cmp.Or(j.image, "app"), j.main) + "}"
	return fields(policy, "containers: ["+fields(main, j.second)+"]", j.podSpec)
}

// podsYAML returns the Job's pods without the Job.
func (j testJob) podsYAML() (docs string) {
	name := cmp.Or(j.name, "j")
	for i, p := range j.pods {
		meta := fields(j.metaOf(fmt.Sprintf("%s-%d", name, i+1), p.created), ownedBy("Job", name), p.meta)
		hasEnded := p.phase == "Succeeded" || p.phase == "Failed" || p.isDeleted
		if !hasEnded || p.isUncounted {
			meta = fields(meta, "finalizers: [batch.kubernetes.io/job-tracking]")
		}
		spec := fields(j.specOfPods(), p.spec)
		if !p.isUnbound {
			spec = fields(spec, "nodeName: a")
		}
		status := fields("phase: "+p.phase, "containerStatuses: ["+p.containers+"]", "initContainerStatuses: ["+p.initContainers+"]", p.status)
		docs += fmt.Sprintf("---\nkind: Pod\nmetadata: {%s}\nspec: {%s}\nstatus: {%s}\n", meta, spec, status)
	}
	return docs
}

// These are fields of a testJob or a testPod.
const (
	secondContainer = "{name: second, image: app}"
	withInit        = "initContainers: [{name: init, image: app}]"
	withSidecar     = "initContainers: [{name: proxy, image: app, restartPolicy: Always}]"
)

func ownedBy(kind, name string) string {
	return fmt.Sprintf("ownerReferences: [{apiVersion: batch/v1, kind: %s, name: %s, uid: uid-%[2]s, controller: true}]", kind, name)
}

func script(text string) string { return fmt.Sprintf("command: [sh, -c, %q]", text) }

func runTime(d string) string { return "annotations: {jobsim.dev/run-time: " + d + "}" }

func condition(kind, reason string, since int) string {
	return fmt.Sprintf(`conditions: [{type: %s, status: "True", reason: %q, lastTransitionTime: %s}]`, kind, reason, stamp(since))
}

func completeAt(end int) string { return condition("Complete", "", end) }

func failedAt(end int) string { return condition("Failed", "BackoffLimitExceeded", end) }

// A testPod is a pod of a testJob.
type testPod struct {
	created                           int
	phase                             string
	isDeleted, isUnbound, isUncounted bool
	// containers and initContainers are lists of statuses. The other strings are further fields.
	containers, initContainers string
	meta, spec, status         string
}

func pods(list ...testPod) []testPod { return list }

// These functions return the status of a container.

func isRunning(container string, start int) string {
	return fmt.Sprintf("{name: %s, state: {running: {startedAt: %s}}}", container, stamp(start))
}

func isWaiting(container, reason string) string {
	return fmt.Sprintf("{name: %s, state: {waiting: {reason: %s}}}", container, reason)
}

func hasExited(container string, start, end, code int) string {
	return fmt.Sprintf("{name: %s, state: {%s}}", container, terminated(start, end, code))
}

func isCrashLooping(container string, restarts, start, end int) string {
	return fmt.Sprintf("{name: %s, restartCount: %d, state: {waiting: {reason: CrashLoopBackOff}}, lastState: {%s}}", container, restarts, terminated(start, end, 1))
}

func terminated(start, end, code int) string {
	reason := "Error"
	if code == 0 {
		reason = "Completed"
	}
	return fmt.Sprintf("terminated: {exitCode: %d, reason: %s, startedAt: %s, finishedAt: %s}", code, reason, stamp(start), stamp(end))
}

// These functions return a pod whose container main started when the pod was created, if at all.

func runningPod(start int) testPod {
	return testPod{created: start, phase: "Running", containers: isRunning("main", start)}
}

func succeededPod(start, end int) testPod {
	return testPod{created: start, phase: "Succeeded", containers: hasExited("main", start, end, 0)}
}

func failedPod(start, end, code int) testPod {
	return testPod{created: start, phase: "Failed", containers: hasExited("main", start, end, code)}
}

func evictedPod(start, end int) testPod {
	return failedPod(start, end, 137).withStatus("reason: Evicted, message: 'The node was low on resource: memory.'")
}

func waitingPod(created int, reason string) testPod {
	return testPod{created: created, phase: "Pending", containers: isWaiting("main", reason)}
}

func unschedulablePod(created int) testPod {
	const status = `conditions: [{type: PodScheduled, status: "False", reason: Unschedulable, message: no room}]`
	return testPod{created: created, phase: "Pending", isUnbound: true, status: status}
}

func initializingPod(start int) testPod {
	return waitingPod(start, "PodInitializing").withInit(isRunning("init", start))
}

// These methods return a changed copy of a pod.

func (p testPod) withContainer(status string) testPod {
	p.containers = fields(p.containers, status)
	return p
}

func (p testPod) withInit(status string) testPod {
	p.initContainers = fields(p.initContainers, status)
	return p
}

func (p testPod) withMeta(more string) testPod {
	p.meta = fields(p.meta, more)
	return p
}

func (p testPod) withStatus(more string) testPod {
	p.status = fields(p.status, more)
	return p
}

func (p testPod) withIndex(index int) testPod {
	return p.withMeta(fmt.Sprintf(`annotations: {batch.kubernetes.io/job-completion-index: "%d"}`, index))
}

// uncounted returns a pod that has ended, and that the Job controller has not counted yet.
func (p testPod) uncounted() testPod {
	p.isUncounted = true
	return p
}

// deletedAt returns the pod after a deletion with a grace period of 30s.
func (p testPod) deletedAt(seconds int) testPod {
	p.isDeleted = true
	return p.withMeta("deletionGracePeriodSeconds: 30, deletionTimestamp: " + stamp(seconds+30))
}

// lostAt returns the pod after Kubernetes has noticed that its node is lost.
func (p testPod) lostAt(seconds int) testPod {
	return p.withStatus(`conditions: [{type: ContainersReady, status: "True"}, {type: Ready, status: "False", lastTransitionTime: ` + stamp(seconds) + "}]")
}

// event returns an event of an object such as "Job/j", or of a container such as "Pod/j-1/main".
func event(object, reason, message string, seconds int) string {
	kind, name, _ := strings.Cut(object, "/")
	name, container, hasContainer := strings.Cut(name, "/")
	involved := fmt.Sprintf("kind: %s, name: %s", kind, name)
	if hasContainer {
		involved += `, fieldPath: "spec.containers{` + container + `}"`
	}
	return fmt.Sprintf("---\nkind: Event\ninvolvedObject: {%s}\nreason: %s\nmessage: %q\ncount: 1\nfirstTimestamp: %s\nlastTimestamp: %[4]s\n",
		involved, reason, message, stamp(seconds))
}

func podCreated(job, pod string, seconds int) string {
	return event("Job/"+job, "SuccessfulCreate", "Created pod: "+pod, seconds)
}

// A testCronJob is the CronJob c. By default it was created at 09:59:00, and runs every 10 minutes.
type testCronJob struct {
	schedule string
	// age is how long before 09:59:00 it was created.
	age int
	// These strings are further fields of the CronJob and of its Jobs' spec.
	meta, spec, jobSpec, status string
}

func (c testCronJob) yaml() string {
	meta := fields(testJob{}.metaOf("c", -60-c.age), c.meta)
	jobSpec := fields(c.jobSpec, "template: {spec: {"+testJob{}.specOfPods()+"}}")
	spec := fields(fmt.Sprintf("schedule: %q", cmp.Or(c.schedule, "*/10 * * * *")), c.spec, "jobTemplate: {spec: {"+jobSpec+"}}")
	return fmt.Sprintf("---\nkind: CronJob\nmetadata: {%s}\nspec: {%s}\nstatus: {%s}\n", meta, spec, c.status)
}

// runName returns the name of the Job that the CronJob c creates for a scheduled time.
func runName(scheduled int) string { return fmt.Sprintf("c-%d", at(scheduled).Unix()/60) }

// runAt returns the Job as the run of the CronJob c for a scheduled time. It was created on time, unless j.created is later.
func (j testJob) runAt(scheduled int) string {
	j.name = runName(scheduled)
	j.created = max(j.created, scheduled)
	j.meta = fields(j.meta, ownedBy("CronJob", "c"))
	return j.yaml()
}

// completeRun and failedRun return a run that took 20s, without its pod.

func completeRun(scheduled int) string {
	return testJob{succeeded: 1, status: completeAt(scheduled + 20)}.runAt(scheduled)
}

func failedRun(scheduled int) string {
	return testJob{spec: "backoffLimit: 0", failed: 1, status: failedAt(scheduled + 20)}.runAt(scheduled)
}

// These functions return fields of a CronJob's status.

func lastRun(scheduled int) string { return "lastScheduleTime: " + stamp(scheduled) }

func activeRun(scheduled int) string {
	return fmt.Sprintf("%s, active: [{kind: Job, namespace: default, name: %s, uid: uid-%[2]s}]", lastRun(scheduled), runName(scheduled))
}

// A scenario is an export with the text that its forecast must have.
type scenario struct {
	input string
	now   int
	// do is a workload for all containers, and rules are the rules of a workload file.
	do, rules string
	live      bool
	// rank says where the text shows the object. The default is "ongoing".
	rank string
	// want is the text, in which the indentation of each line is ignored.
	want string
}

func (s scenario) options(t *testing.T) forecast.Options {
	o := forecast.Options{Now: at(s.now)}
	if s.do != "" {
		o.Workload = workload.MustParseRun(s.do)
	}
	if s.rules != "" {
		w, err := workload.Parse("w.yaml", []byte("{apiVersion: jobsim.dev/v1alpha1, kind: Workload, rules: ["+s.rules+"]}"))
		require.NoError(t, err)
		o.Workload = w
		o.AllowUnmatched = true
	}
	if s.live {
		o.Live = &forecast.Live{}
	}
	return o
}

func read(t *testing.T, o forecast.Options, input string) *forecast.Forecast {
	t.Helper()
	f, err := forecast.Read(o, strings.NewReader(input))
	require.NoError(t, err)
	return f
}

// checkEach runs a subtest for each scenario. extract returns the part of the forecast to compare, and its rank.
func checkEach(t *testing.T, scenarios map[string]scenario, extract func(*forecast.Forecast) (text, rank string)) {
	for name, s := range scenarios {
		t.Run(name, func(t *testing.T) {
			text, rank := extract(read(t, s.options(t), s.input))
			assert.Equal(t, strings.TrimSpace(strings.ReplaceAll(s.want, "\t", "")), text)
			if rank != "" {
				assert.Equal(t, cmp.Or(s.rank, "ongoing"), rank)
			}
		})
	}
}

func paragraph(explanation []string, nextStep string) string {
	text := strings.Join(explanation, "\n")
	if nextStep != "" {
		text += "\nNext: " + nextStep
	}
	return text
}

// checkJobs compares the paragraph about the newest Job of each scenario.
func checkJobs(t *testing.T, scenarios map[string]scenario) {
	checkEach(t, scenarios, func(f *forecast.Forecast) (text, rank string) {
		j := f.Jobs[len(f.Jobs)-1]
		return paragraph(j.Explanation, j.NextStep), forecast.RankOf(f, "Job", j.Namespace, j.Name)
	})
}

// checkAbsentJobs compares the paragraph about the first Job of each scenario that is not in the input.
func checkAbsentJobs(t *testing.T, scenarios map[string]scenario) {
	checkEach(t, scenarios, func(f *forecast.Forecast) (text, rank string) {
		j := slices.Concat(f.MissingJobs, f.DeletedJobs)[0]
		return paragraph(j.Explanation, j.NextStep), forecast.RankOf(f, "Job", j.Namespace, j.Name)
	})
}

// checkCronJobs compares the paragraph about the CronJob of each scenario.
func checkCronJobs(t *testing.T, scenarios map[string]scenario) {
	checkEach(t, scenarios, func(f *forecast.Forecast) (text, rank string) {
		c := f.CronJobs[0]
		return paragraph(c.Explanation, c.NextStep), forecast.RankOf(f, "CronJob", c.Namespace, c.Name)
	})
}

// checkTexts compares the whole text of each scenario.
func checkTexts(t *testing.T, scenarios map[string]scenario) {
	checkEach(t, scenarios, func(f *forecast.Forecast) (text, rank string) { return f.String(), "" })
}
