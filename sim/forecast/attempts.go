package forecast

import (
	"time"

	"github.com/jobsim/jobsim/internal/firstrun"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// attempts is the Workload that decides how each container runs in one forecast simulation.
type attempts struct {
	jobs           []*exportedJob
	now            time.Time
	given          *workload.Instance // the user's workload, or nil to repeat each container's past behavior
	allowUnmatched bool
	// fruitless counts new pods and restarts since a Job last made progress. Past the limit (see
	// maxFruitless), cutAt records the time and all later containers hang, ending the simulation.
	fruitless int
	cutAt     time.Time
	// progress holds each Job's last seen progress, by name.
	progress map[string]jobProgress
}

// jobProgress holds the fields of a Job's status that change if the Job gets closer to its end.
type jobProgress struct {
	succeeded     int32
	failedIndexes string
}

// A simulation stops after maxFruitless attempts without progress, plus fruitlessPerPod for each
// pod that the Job runs in parallel.
const maxFruitless, fruitlessPerPod = 1000, 10

// observe handles a watch event. It increments w.fruitless for each new pod, and resets the counter
// when a Job's successes or failed indexes change.
func (w *attempts) observe(e sim.WatchEvent) {
	switch o := e.Object.(type) {
	case *job.Job:
		current := jobProgress{succeeded: o.Status.Succeeded, failedIndexes: field.ValueOr(o.Status.FailedIndexes, "")}
		if previous, known := w.progress[o.Name]; !known || current != previous {
			w.progress[o.Name] = current
			w.fruitless = 0
		}
	case *pod.Pod:
		if e.Type == sim.Added {
			w.fruitless++
		}
	}
}

// jobOf returns the exported Job that an attempt belongs to, or nil if there is none.
func (w *attempts) jobOf(a workload.Attempt) *exportedJob {
	for _, j := range w.jobs {
		if j.Namespace == a.Namespace && j.Name == a.Job {
			return j
		}
	}
	return nil
}

// Run implements [workload.Workload]. It returns the predicted outcome of a container run, and
// records in the run's Job what the prediction is based on.
func (w *attempts) Run(a workload.Attempt) workload.Outcome {
	j := w.jobOf(a)
	if j == nil { // a CronJob's next Job
		return workload.Outcome{Hang: true}
	}
	w.countFruitless(a, j)
	if !w.cutAt.IsZero() {
		return workload.Outcome{Hang: true}
	}
	if j.keepsFromStarting(a) {
		return workload.Outcome{ConfigError: "blocked in the export"}
	}

	isExported, elapsed := j.exportedRun(a, w.now)
	run := containerRun{Attempt: a, started: a.Start.Add(-elapsed), isExported: isExported}
	run.outcome, run.from = w.undisturbed(a, j, elapsed)
	o, from := j.applyStops(run)
	j.recordSource(a.Container, from)
	return j.checkOverrun(a, o, from, elapsed)
}

// countFruitless counts an attempt if it is a restart; observe counts the new pods. It sets w.cutAt
// once too many attempts have made no progress.
func (w *attempts) countFruitless(a workload.Attempt, j *exportedJob) {
	isRestart := a.Run > 1 && a.Try == 1
	if isRestart {
		w.fruitless++
	}
	limit := maxFruitless + fruitlessPerPod*int(*j.Spec.Parallelism)
	if w.cutAt.IsZero() && w.fruitless > limit {
		w.cutAt = a.Start
	}
}

// keepsFromStarting reports whether the Job's obstacle keeps an attempt's container from starting.
func (j *exportedJob) keepsFromStarting(a workload.Attempt) bool {
	p := j.byName[a.Pod]
	if p == nil { // a new pod is blocked by the same problem as the exported pods
		return j.staysBlocked()
	}
	isRunning := statusOf(p, a.Container).State.Running != nil
	return j.blocked[a.Pod] && !isRunning
}

// exportedRun reports whether an attempt is its container's latest run in an exported pod. If that
// run is under way, elapsed is how long it has lasted by now. Otherwise elapsed is 0.
func (j *exportedJob) exportedRun(a workload.Attempt, now time.Time) (isExported bool, elapsed time.Duration) {
	p := j.byName[a.Pod]
	if p == nil {
		return false, 0
	}
	status := statusOf(p, a.Container)
	latestRun := int(status.RestartCount) + 1
	if a.Run != latestRun {
		return false, 0
	}
	if status.State.Running == nil {
		return true, 0
	}
	return true, now.Sub(status.State.Running.StartedAt)
}

// statusOf returns the status of a pod's container, or an empty status if the pod shows none.
func statusOf(p *pod.Pod, container string) pod.ContainerStatus {
	for status := range p.Status.AllContainers() {
		if status.Name == container {
			return *status
		}
	}
	return pod.ContainerStatus{}
}

// undisturbed returns the outcome that a run has unless the kubelet stops it, and the source of that
// outcome. The run has already lasted for elapsed.
func (w *attempts) undisturbed(a workload.Attempt, j *exportedJob, elapsed time.Duration) (workload.Outcome, source) {
	var given workload.Outcome
	if j.described {
		given = w.sample(a, j, elapsed)
		leavesEndOpen := isUnmatched(given.Err) || firstrun.HasOnlyResponses(given)
		if !w.allowUnmatched || !leavesEndOpen {
			return given, fromWorkload
		}
	}
	o, from := j.withoutWorkload(a.Container, a.Index)
	// The responses to SIGTERM and to probes come from the commands, unless the user's workload sets them.
	o.FollowTerm = true
	o.Health = j.commandOf(a).health
	return firstrun.WithResponses(o, given), from
}

// maxSamples limits how often the run time of an already running container is resampled to get a
// value that is at least the elapsed time.
const maxSamples = 1000

// sample draws an outcome from the user's workload for a container that has already run for
// elapsed. It redraws a random outcome that is shorter than elapsed.
func (w *attempts) sample(a workload.Attempt, j *exportedJob, elapsed time.Duration) workload.Outcome {
	a.Replica += j.missing[a.Index] // the cluster has not counted the pods that are missing
	var o workload.Outcome
	for range maxSamples {
		randBefore := *a.Rand
		o = w.given.Run(a)
		if *a.Rand == randBefore { // the workload drew no number, so it has no other outcome
			return o
		}
		j.random = true
		tooShort := hasKnownEnd(o) && o.After < elapsed
		if !tooShort {
			return o
		}
	}
	return o
}

// Wrapped lets package workload forward the optional methods.
func (w *attempts) Wrapped() (inner []*workload.Instance, changesOutcomes bool) {
	return []*workload.Instance{w.given}, true
}

// Lasts implements [workload.Lasting], so that the cluster recognizes endless retries. It reports
// whether all later attempts have the outcome o too, which only the user's workload can prevent.
func (w *attempts) Lasts(a workload.Attempt, o workload.Outcome) bool {
	j := w.jobOf(a)
	if j == nil || !j.described {
		return true
	}
	a.Replica += j.missing[a.Index] // as in sample
	if w.given.Lasts(a, o) {
		return true
	}
	_, err := workload.ExtentOf(w.given, a)
	return isUnmatched(err)
}
