package history

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/apikinds"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// EventKind is the kind of an event in both the core and the events.k8s.io API group.
const EventKind = "Event"

// decodeEvent decodes a core/v1 or events.k8s.io event as a core/v1 event, with both timestamps
// set. It returns nil for a custom resource whose kind is also Event.
func decodeEvent(raw []byte) (jobsim.Object, error) {
	var e struct {
		jobsim.Event
		Regarding                                                    jobsim.ObjectReference
		Note                                                         string
		EventTime, DeprecatedFirstTimestamp, DeprecatedLastTimestamp time.Time
		DeprecatedCount                                              int32
		DeprecatedSource                                             jobsim.EventSource
		Reporter                                                     string `json:"reportingController"`
		Series                                                       struct {
			Count            int32
			LastObservedTime time.Time
		}
	}
	err := unmarshal(raw, &e)
	if !apikinds.InGroupOf("v1", e.APIVersion, EventKind) && !apikinds.InGroupOf("events.k8s.io/v1", e.APIVersion, EventKind) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", EventKind, err)
	}
	e.Kind, e.InvolvedObject, e.Message = EventKind, cmp.Or(e.InvolvedObject, e.Regarding), cmp.Or(e.Message, e.Note)
	e.Source.Component = cmp.Or(e.Source.Component, e.DeprecatedSource.Component, e.ReportingController, e.Reporter)
	e.Count = max(1, e.Count, e.DeprecatedCount, e.Series.Count)
	last := cmp.Or(e.Series.LastObservedTime, e.LastTimestamp, e.DeprecatedLastTimestamp)
	e.FirstTimestamp = cmp.Or(e.FirstTimestamp, e.DeprecatedFirstTimestamp, e.EventTime, e.CreationTimestamp, last).Truncate(time.Second)
	e.LastTimestamp = Later(e.FirstTimestamp, last.Truncate(time.Second))
	return &e.Event, nil
}

// JobOf returns the Job that controls a pod or, if the pod has no controller, the Job that its
// labels name. The name is empty if there is none.
func JobOf(p *pod.Pod) (name, uid string) {
	switch o := p.ControllerOf(); {
	case o != nil && o.Kind == job.Kind && apikinds.InGroupOf(job.APIVersion, o.APIVersion, o.Kind):
		return o.Name, string(o.UID)
	case o != nil:
		return "", ""
	}
	return cmp.Or(p.Labels[job.NameLabel], p.Labels[job.LegacyNameLabel]), cmp.Or(p.Labels[job.ControllerUIDLabel], p.Labels[job.LegacyControllerUIDLabel])
}

// PodCounts counts pods as a Job's status does.
type PodCounts struct{ Active, Succeeded, Failed int }

// Missing returns how many of the pods that the Job's status counts are not among the given pods.
func (f *Job) Missing(pods []*Pod) PodCounts {
	n := PodCounts{Active: int(f.Status.Active), Succeeded: int(f.Status.Succeeded), Failed: int(f.Status.Failed)}
	if uncounted := f.Status.UncountedTerminatedPods; uncounted != nil {
		n.Succeeded += countAbsent(uncounted.Succeeded, pods)
		n.Failed += countAbsent(uncounted.Failed, pods)
	}
	var ended []*Pod
	for _, p := range pods {
		if p.Outcome() == NotEnded && p.Stopping.IsZero() {
			n.Active--
		} else {
			ended = append(ended, p)
		}
	}
	for _, p := range ended {
		switch {
		case n.Active > 0 && p.Meta.HasFinalizer(job.TrackingFinalizer): // the status is older than the pod's end
			n.Active--
		case p.Outcome() == Succeeded && n.Succeeded > 0: // a pod that succeeds while terminating may count as failed
			n.Succeeded--
		default:
			n.Failed--
		}
	}
	return PodCounts{Active: max(0, n.Active), Succeeded: n.Succeeded, Failed: max(0, n.Failed)}
}

// countAbsent returns how many of the UIDs belong to none of the pods.
func countAbsent(uids []jobsim.UID, pods []*Pod) (n int) {
	for _, uid := range uids {
		if !slices.ContainsFunc(pods, func(p *Pod) bool { return p.Meta.UID == uid }) {
			n++
		}
	}
	return n
}
