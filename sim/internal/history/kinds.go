package history

import (
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// Kind is a kind of object that has a history.
type Kind struct {
	// APIVersion and Name are as in an object's TypeMeta.
	APIVersion, Name string
	// NewObject returns an empty object, and NewHistory an empty history.
	NewObject  func() jobsim.Object
	NewHistory func() Object
}

// Kinds lists the kinds that have a history, owners first.
var Kinds = []Kind{
	{cronjob.APIVersion, cronjob.Kind, func() jobsim.Object { return &cronjob.CronJob{} }, func() Object { return &CronJob{} }},
	{job.APIVersion, job.Kind, func() jobsim.Object { return &job.Job{} }, func() Object { return &Job{} }},
	{pod.APIVersion, pod.Kind, func() jobsim.Object { return &pod.Pod{} }, func() Object { return &Pod{} }},
}

// KindOf returns the named kind, or nil if it has no history.
func KindOf(name string) *Kind {
	for i := range Kinds {
		if Kinds[i].Name == name {
			return &Kinds[i]
		}
	}
	return nil
}

// LatestTime returns the time of the latest change that an object of one of the [Kinds] shows.
func LatestTime(object jobsim.Object) time.Time {
	m := object.GetObjectMeta()
	t := m.CreationTimestamp
	if m.DeletionTimestamp != nil {
		t = Later(t, m.DeletionTimestamp.Add(-graceOf(m)))
	}
	var stamps []*time.Time
	switch o := object.(type) {
	case *pod.Pod:
		t = Later(t, o.Status.Latest())
	case *cronjob.CronJob:
		stamps = append(stamps, o.Status.LastScheduleTime, o.Status.LastSuccessfulTime)
	case *job.Job:
		stamps = append(stamps, o.Status.StartTime, o.Status.CompletionTime)
		for _, c := range o.Status.Conditions {
			t = Later(t, c.LastTransitionTime)
		}
	}
	for _, at := range stamps {
		if at != nil {
			t = Later(t, *at)
		}
	}
	return t
}
