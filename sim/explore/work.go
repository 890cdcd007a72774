package explore

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim/internal/firstrun"
	"github.com/jobsim/jobsim/internal/shell"
	"github.com/jobsim/jobsim/sim/workload"
)

// disruptedWorkload is the workload of a trial. It follows the scenario's workload until a disruption
// overrides it.
type disruptedWorkload struct {
	base       *workload.Instance
	ignoreTerm bool
	// overrides is the started form of rules, or nil if there are none.
	rules     []workload.ScriptRule
	overrides *workload.Instance
	pulls     []pullOutage
	downtimes []downtime

	sidecarsIgnoreTerm bool
	// onRun learns the outcome of each container run before the run starts.
	onRun func(workload.Attempt, workload.Outcome)
}

// A downtime is a period in which the runs of a container fail, because a dependency is down.
type downtime struct {
	namespace, job, container string
	until                     time.Time
}

// lacksDependency reports whether the attempt starts during a downtime of its container.
func (w *disruptedWorkload) lacksDependency(a workload.Attempt) bool {
	return slices.ContainsFunc(w.downtimes, func(d downtime) bool {
		isSameContainer := d.namespace == a.Namespace && d.job == a.Job && d.container == a.Container
		return isSameContainer && a.Start.Before(d.until)
	})
}

// isInJobs reports whether the attempt belongs to one of the given Jobs. jobs is the name of a Job in
// the namespace, or a pattern such as report-* for all Jobs of a CronJob.
func isInJobs(a workload.Attempt, namespace, jobs string) bool {
	if a.Namespace != namespace {
		return false
	}
	if strings.HasSuffix(jobs, "*") {
		return firstrun.AnySlot(a.Job) == jobs
	}
	return a.Job == jobs
}

// A pullOutage is a period in which the images of a Job cannot be pulled.
type pullOutage struct {
	namespace, jobs string // as in isInJobs
	from            time.Time
	length          time.Duration
}

// start starts a workload, and makes it ignore SIGTERM if the case says so. Sidecars are exempt,
// because they would delay the end of every pod.
func (w *disruptedWorkload) start(work workload.Workload) (*workload.Instance, error) {
	if w.ignoreTerm {
		work = workload.IfSidecar(work, workload.IgnoreTerm(work))
	}
	return workload.Start(work)
}

// override makes all later runs of the target's container behave like work.
func (w *disruptedWorkload) override(t Target, work workload.Workload) (err error) {
	rule := workload.ScriptRule{Namespace: t.Namespace, Job: t.jobs(), Container: t.Container, Run: work}
	w.rules = append(w.rules, rule)
	w.overrides, err = w.start(&workload.Script{Rules: w.rules})
	return err
}

// instanceFor returns the overrides if one of them applies to the attempt, and otherwise the
// scenario's workload.
func (w *disruptedWorkload) instanceFor(a workload.Attempt) *workload.Instance {
	for _, r := range w.rules {
		if isInJobs(a, r.Namespace, r.Job) && r.Container == a.Container {
			return w.overrides
		}
	}
	return w.base
}

// longestPullOutage returns the length of the longest outage that affects the attempt, or 0 if none does.
func (w *disruptedWorkload) longestPullOutage(a workload.Attempt) time.Duration {
	var longest time.Duration
	for _, p := range w.pulls {
		isOngoing := a.Start.Sub(p.from) < p.length
		if isOngoing && isInJobs(a, p.namespace, p.jobs) {
			longest = max(longest, p.length)
		}
	}
	return longest
}

// Run implements [workload.Workload]. It returns the outcome of the attempt, as the disruptions so far
// have changed it.
func (w *disruptedWorkload) Run(a workload.Attempt) workload.Outcome {
	var o workload.Outcome
	if w.lacksDependency(a) {
		o = workload.Outcome{After: failFast, ExitCode: 1}
	} else {
		o = w.instanceFor(a).Run(a)
	}
	if w.sidecarsIgnoreTerm && a.Sidecar {
		hasOwnResponse := o.Term != nil || commandResponds(a, o)
		if !hasOwnResponse {
			o.Term = &workload.Termination{Ignore: true}
		}
	}
	w.onRun(a, o)

	// The rest of the outcome stays, because a pull error has no effect if the node has the image.
	length := w.longestPullOutage(a)
	if length == forever {
		o.PullError = workload.ImageCannotBePulled().Run(a).PullError
	} else if length > 0 {
		o.PullError = fmt.Sprintf("failed to pull and unpack image %q: i/o timeout", a.Image)
	}
	return o
}

// commandResponds reports whether the container's command says how the run responds to SIGTERM. It
// checks the response late in the run, when any trap has been set.
func commandResponds(a workload.Attempt, o workload.Outcome) bool {
	if !o.FollowTerm || o.Term != nil {
		return false
	}
	late := 24 * time.Hour // for a command that never ends
	whole, _ := workload.CommandOutcome(a.Spec)
	if !whole.Hang {
		late = max(0, whole.After-time.Nanosecond)
	}
	isInitProcess := !a.SharedPID
	_, known := shell.Respond(a.Spec, isInitProcess, a.Start, late)
	return known
}

// Lasts implements [workload.Lasting]. It reports whether the container is certain to keep getting the
// same kind of outcome. That is not so during an outage that will end.
func (w *disruptedWorkload) Lasts(a workload.Attempt, o workload.Outcome) bool {
	if length := w.longestPullOutage(a); length > 0 {
		return length == forever
	}
	return !w.lacksDependency(a) && w.instanceFor(a).Lasts(a, o)
}

// Wrapped returns the inner workloads, so that package workload can forward the other optional methods
// to them. changesOutcomes reports whether Run may return other outcomes than they do.
func (w *disruptedWorkload) Wrapped() (inner []*workload.Instance, changesOutcomes bool) {
	hasOutages := len(w.pulls) > 0 || len(w.downtimes) > 0
	return []*workload.Instance{w.overrides, w.base}, hasOutages || w.sidecarsIgnoreTerm
}
