package timeline

import (
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

// objectKind is a kind of objects that a picture shows.
type objectKind struct {
	apiVersion, name string
	// object is an empty one, and facts are what is known of one that was not seen yet.
	object func() jobsim.Object
	facts  func() seen
	// times are those of its changes that an object names in its status; some may be nil or zero.
	times func(jobsim.Object) []*time.Time
}

// objectKinds are the kinds that a picture shows, owners first.
var objectKinds = []objectKind{
	{cronjob.APIVersion, cronjob.Kind, func() jobsim.Object { return &cronjob.CronJob{} }, func() seen { return &cronFacts{} }, cronJobTimes},
	{job.APIVersion, job.Kind, func() jobsim.Object { return &job.Job{} }, func() seen { return &jobFacts{} }, jobTimes},
	{pod.APIVersion, pod.Kind, func() jobsim.Object { return &pod.Pod{} }, func() seen { return &podFacts{} }, podTimes},
}

// objectKindOf returns the row of a kind; nil: a picture does not show it.
func objectKindOf(name string) *objectKind {
	for i := range objectKinds {
		if objectKinds[i].name == name {
			return &objectKinds[i]
		}
	}
	return nil
}

// seen is what the revisions of an object show.
type seen interface {
	known() *facts
	observe(revision)
	result() Result
	// last is when the latest thing became of the object; zero: nothing has.
	last() time.Time
}

// facts are what revisions show of objects of every kind.
type facts struct {
	kind string
	meta jobsim.ObjectMeta // of the latest revision
	// created and removed are when the API server had the object first and no more; zero: not
	// known, or not come.
	created, removed time.Time
	why              reasons
}

func (f *facts) known() *facts { return f }

func (f *facts) last() time.Time { return f.removed }

// observe takes in one revision.
func (f *facts) observe(v revision) {
	m := v.object.GetObjectMeta()
	if f.created.IsZero() {
		f.created = v.moment(m.CreationTimestamp)
	}
	f.kind, f.meta = v.object.GetTypeMeta().Kind, *m
	if v.deleted {
		f.removed = v.at
	}
}

func (f *facts) result() Result {
	if f.removed.IsZero() {
		return NotEnded
	}
	return Removed
}

// explain replaces the reasons by those that the cluster has now. It keeps what is there
// if the cluster has none, as of an object that was removed, or those of a namesake.
func (f *facts) explain(c *sim.Cluster) {
	if c == nil {
		return
	}
	explanations := c.Why(f.kind, f.meta.Namespace, f.meta.Name)
	there := c.Object(f.kind, f.meta.Namespace, f.meta.Name)
	if len(explanations) == 0 || there != nil && there.GetObjectMeta().UID != f.meta.UID {
		return
	}
	f.why = nil
	for _, e := range explanations {
		for _, reason := range e.Reasons {
			f.why = append(f.why, reasonAt{c.Start().Add(e.At), reason})
		}
	}
}
