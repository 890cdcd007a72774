package sim

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// Explanation holds the reasons for the decision that a controller or kubelet made in one sync.
type Explanation struct {
	// At is the virtual time of the sync, measured from the start of the cluster.
	At time.Duration
	// Reasons are the rules that led to the decision, in the order in which they were applied.
	Reasons []jobsim.Reason
	// Omitted is the number of explanations that directly followed this one but were discarded to
	// save memory. The first 1,000 and at least the latest 1,000 explanations of an object are
	// always kept.
	Omitted int
}

// WhyJob returns the reasons for the decisions that the Job controller and the TTL controller have
// made about a Job, oldest first. A continuing state, such as a back-off wait, appears only once,
// when it begins (see [jobsim.Reason.Standing]). A sync that keeps failing in the same way also
// appears only once. If there are more than 3,000 explanations, some in the middle are dropped; see
// [Explanation.Omitted].
func (c *Cluster) WhyJob(namespace, name string) []Explanation {
	return c.Why(job.Kind, namespace, name)
}

// Why returns the reasons for the decisions about an object of any kind. It is the general form of
// [Cluster.WhyJob], [Cluster.WhyCronJob] and [Cluster.WhyPod]. The reasons for a deleted Job or pod
// are available while the cluster retains the object; see [Config.KeepRemoved].
func (c *Cluster) Why(kind, namespace, name string) []Explanation {
	c = c.orZero()
	if t := c.tables.of(kind); t != nil {
		if r := t.lookupKept(namespace, name); r != nil {
			return cloned(r.explained())
		}
	}
	return nil
}

// WhyCronJob returns the reasons for the CronJob controller's decisions about a CronJob, in the
// same form as [Cluster.WhyJob].
func (c *Cluster) WhyCronJob(namespace, name string) []Explanation {
	return c.Why(cronjob.Kind, namespace, name)
}

// WhyPod returns the reasons for the kubelet's decisions about a pod, oldest first. They cover
// restart back-offs, deadlines and the pod's termination. As in [Cluster.WhyJob], the middle of a
// long history is dropped.
func (c *Cluster) WhyPod(namespace, name string) []Explanation {
	return c.Why(pod.Kind, namespace, name)
}

// explainer is what is derived of an object and has reasons.
type explainer interface{ explained() []Explanation }

func (r *row[T, D]) explained() []Explanation {
	if d, ok := any(&r.origin().derived).(explainer); ok {
		return d.explained()
	}
	return nil
}

func (r *row[T, D]) explain(at time.Duration, reasons []jobsim.Reason) {
	if d, ok := any(&r.origin().derived).(interface{ explanations() *explanations }); ok {
		d.explanations().add(at, reasons, false)
	}
}

func (e *explanations) explanations() *explanations { return e }

func (e *explanations) explained() []Explanation { return e.list }

func (d *cronJobDerived) explained() []Explanation { return d.why.list }

func cloned(list []Explanation) []Explanation {
	list = slices.Clone(list)
	for i := range list {
		list[i].Reasons = slices.Clone(list[i].Reasons)
	}
	return list
}

// keptExplanations is how many of the first, and of the latest, explanations of an object are
// kept at least: some are decided about for ever, at each slot or each retry.
const keptExplanations = 1000

// explainedToo returns the list with another explanation. It drops a thousand in the middle
// whenever there are three thousand.
func explainedToo(list []Explanation, e Explanation) []Explanation {
	const kept = keptExplanations
	if len(list) == 3*kept {
		list = append(append(make([]Explanation, 0, len(list)), list[:kept]...), list[2*kept:]...)
		list[kept-1].Omitted += kept
	}
	return append(list, e)
}

// explanations are those of one Job or CronJob.
type explanations struct {
	list []Explanation
	// latest are all reasons of the latest sync, also those that are not in the list.
	latest []jobsim.Reason
	failed bool // the latest sync
	// failsAgain: the latest sync has failed as the one before it did.
	failsAgain bool
}

// add keeps the reasons of a sync, but for states that the one before it gave
// too. One that fails as the one before it did, for equal reasons, adds nothing.
func (e *explanations) add(at time.Duration, reasons []jobsim.Reason, failed bool) {
	before := e.latest
	e.failsAgain = failed && e.failed && slices.Equal(reasons, before)
	e.latest, e.failed = reasons, failed
	if e.failsAgain {
		return
	}
	isOld := func(r *jobsim.Reason) bool { return r.Standing && slices.Contains(before, *r) }
	old := 0
	for i := range reasons {
		old += count(isOld(&reasons[i]))
	}
	if old == len(reasons) {
		return
	}
	if old > 0 {
		shown := make([]jobsim.Reason, 0, len(reasons)-old)
		for i := range reasons {
			if !isOld(&reasons[i]) {
				shown = append(shown, reasons[i])
			}
		}
		reasons = shown
	}
	if e.list == nil {
		e.list = make([]Explanation, 0, 4)
	}
	e.list = explainedToo(e.list, Explanation{At: at, Reasons: reasons})
}
