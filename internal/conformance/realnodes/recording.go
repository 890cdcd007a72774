package main

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// A recording is what one Job did.
type recording struct {
	job string
	// outcome is Complete, or Failed and the reason, as in Failed/DeadlineExceeded.
	outcome           string
	failed, succeeded int
	// seconds is the time from the Job's creation to its last condition.
	seconds int
	// startup is the time in seconds that the Job's pods took to start, in all.
	startup int
	// runs are ordered by pod, then by the container's name, and then by restart.
	runs []containerRun
}

// A containerRun is one run of a container that has ended.
type containerRun struct {
	container string
	// exit is the exit code, followed by the reason unless that is Completed or Error.
	exit    string
	seconds int
}

// An observer makes a recording from the revisions of one Job and its pods. The real and the
// simulated cluster use the same observer.
type observer struct {
	job        *job.Job
	podNumbers map[string]int // by name, in the order of creation
	runs       map[runID]containerRun
	// startups holds the time from each pod's creation to the first start of its last container.
	startups map[int]time.Duration
}

type runID struct {
	pod       int
	container string
	restart   int32
}

func newObserver() *observer {
	return &observer{podNumbers: map[string]int{}, runs: map[runID]containerRun{}, startups: map[int]time.Duration{}}
}

func (o *observer) observe(object jobsim.Object) {
	switch object := object.(type) {
	case *job.Job:
		o.job = object
	case *pod.Pod:
		o.observePod(object)
	}
}

// observePod records the pod's startup time, and the container runs whose end its status shows.
func (o *observer) observePod(p *pod.Pod) {
	number, seen := o.podNumbers[p.Name]
	if !seen {
		number = len(o.podNumbers)
		o.podNumbers[p.Name] = number
	}
	for s := range p.Status.AllContainers() {
		if start := firstStart(s); !start.IsZero() {
			o.startups[number] = max(o.startups[number], start.Sub(p.CreationTimestamp))
		}
		previous := s.RestartCount - 1
		if s.State.Waiting != nil { // the count rises only when the next run starts
			previous = s.RestartCount
		}
		o.observeRun(runID{pod: number, container: s.Name, restart: previous}, s.LastTerminationState.Terminated)
		o.observeRun(runID{pod: number, container: s.Name, restart: s.RestartCount}, s.State.Terminated)
	}
}

// firstStart returns when the container first started or failed to, or the zero time if its status
// does not say.
func firstStart(s *pod.ContainerStatus) time.Time {
	end := s.State.Terminated
	switch {
	case s.RestartCount > 0: // the status shows a later run
	case s.State.Running != nil:
		return s.State.Running.StartedAt
	case end != nil && end.Reason == pod.ReasonStartError:
		return end.FinishedAt
	case end != nil:
		return end.StartedAt
	}
	return time.Time{}
}

// observeRun records how a container run ended, unless that is already known. end is nil if the run has not ended.
func (o *observer) observeRun(id runID, end *pod.ContainerStateTerminated) {
	// The kubelet makes up a status for a container that it has already removed, or never created.
	if _, seen := o.runs[id]; seen || end == nil || end.Reason == "ContainerStatusUnknown" {
		return
	}
	r := containerRun{container: id.container, exit: strconv.Itoa(int(end.ExitCode))}
	if end.Reason != "Completed" && end.Reason != "Error" {
		r.exit += "/" + end.Reason
	}
	if end.Reason != pod.ReasonStartError { // such a run starts in 1970
		r.seconds = int(end.FinishedAt.Sub(end.StartedAt) / time.Second)
	}
	o.runs[id] = r
	// If two runs end between two revisions, only the restart count shows the first. It is taken to
	// have ended like the second.
	if id.restart > 0 {
		id.restart--
		o.observeRun(id, end)
	}
}

func (o *observer) isFinished() bool { return o.job != nil && o.job.Status.Finished() }

// recording returns what the Job did. The Job must have finished.
func (o *observer) recording() recording {
	status := &o.job.Status
	end := status.FinishedCondition()
	r := recording{
		job: o.job.Name, outcome: string(end.Type), failed: int(status.Failed), succeeded: int(status.Succeeded),
		seconds: int(end.LastTransitionTime.Sub(o.job.CreationTimestamp) / time.Second),
	}
	if end.Type == job.Failed {
		r.outcome += "/" + end.Reason
	}
	for _, d := range o.startups {
		r.startup += int(d / time.Second)
	}
	for _, id := range slices.SortedFunc(maps.Keys(o.runs), compareRuns) {
		r.runs = append(r.runs, o.runs[id])
	}
	return r
}

func compareRuns(a, b runID) int {
	return cmp.Or(cmp.Compare(a.pod, b.pod), cmp.Compare(a.container, b.container), cmp.Compare(a.restart, b.restart))
}

// writeRecordings writes a table with a header, and with tabs between the columns.
func writeRecordings(out io.Writer, recordings []recording) error {
	rows := [][]string{{"job", "outcome", "failed", "succeeded", "seconds", "startup", "runs (container:exit:seconds)"}}
	for _, r := range recordings {
		var runs []string
		for _, run := range r.runs {
			runs = append(runs, fmt.Sprintf("%s:%s:%d", run.container, run.exit, run.seconds))
		}
		rows = append(rows, []string{
			r.job, r.outcome, strconv.Itoa(r.failed), strconv.Itoa(r.succeeded),
			strconv.Itoa(r.seconds), strconv.Itoa(r.startup), strings.Join(runs, " "),
		})
	}
	w := csv.NewWriter(out)
	w.Comma = '\t'
	return w.WriteAll(rows)
}
