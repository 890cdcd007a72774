package explore

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/internal/workloads/firstrun"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

// An ID identifies a Job or a CronJob.
type ID struct {
	// Kind is "Job" or "CronJob". Name is the name in the cluster, after the API server has generated it.
	Kind, Namespace, Name string
}

// String returns a form such as "CronJob prod/backup".
func (id ID) String() string { return id.Kind + " " + id.Namespace + "/" + id.Name }

// A trace records how the Jobs, CronJobs and pods of one run changed.
type trace struct {
	start time.Time   // of the cluster
	jobs  []*jobTrace // in the order of their creation
	byUID map[jobsim.UID]*jobTrace
	pods  map[podName]*podTrace
	// subjects are the CronJobs, and the Jobs that no CronJob of this run has created. byID also has
	// the other Jobs. If a name is used again, both hold only the latest object.
	subjects    []*subject
	byID        map[ID]*subject
	jobsPerName map[string]int // how many Jobs match each jobRef name
	// reached lists the named moments in order. hasReached holds the same moments as a set.
	reached    []reachedMoment
	hasReached map[momentKey]bool
	// revisions counts all changes. laterJobRevisions counts the changes that belong to a CronJob's
	// later Jobs, since the latest disruption.
	revisions, laterJobRevisions int
	// steps counts the steps inside the container runs of all Jobs.
	steps int
	// sigtermEndedContainer is set if SIGTERM has ended a regular or init container that might have
	// ignored it.
	sigtermEndedContainer bool
	// next is what remains of a dropped trace, if the search will add a disruption to the case.
	next *extensions
}

// A subject is a Job or a CronJob that has an [Outcome].
type subject struct {
	ID
	cron    *cronjob.CronJob // as it was created, or nil for a Job
	spec    *job.Spec
	created time.Duration
	jobs    []*jobTrace // the Job, or the Jobs that the CronJob has created so far
	// pausedAt is when the trial suspended the CronJob, or 0 if it did not.
	pausedAt time.Duration
}

// firstJob returns the Job that decides the outcome of s. That is the Job itself, or a CronJob's first
// Job. It returns nil if the CronJob has not created a Job yet.
func (s *subject) firstJob() *jobTrace {
	if len(s.jobs) == 0 {
		return nil
	}
	return s.jobs[0]
}

// A jobTrace records how one Job changed.
type jobTrace struct {
	*job.Job // as it was created
	// subject is the CronJob that created the Job in this run, or else the Job itself.
	subject *subject
	// refs are the ways to select the Job, from the shortest name to the most qualified name.
	refs            [4]jobRef
	created, ended  time.Duration // ended is forever while the Job is unfinished
	changes         []time.Duration
	peakParallelism int32       // the most pods that it has asked for at once
	completions     int         // the successes that its latest spec asks for
	revisions       int         // of the Job and its pods
	steps           int         // inside its container runs
	pods            []*podTrace // in the order of their creation
	// failed and deletedUnfinished say how the Job ended, unless it completed.
	failed, deletedUnfinished bool
	// blocksDrain is set if a drain could not evict one of its pods.
	blocksDrain bool
}

// A jobRef is one way in which the name of a case can refer to a Job, such as job=backup:nth=2.
type jobRef struct {
	name string // the value of job=
	nth  int    // counts the earlier Jobs with that name
}

type podName struct{ namespace, name string }

func newTrace() trace {
	return trace{
		byUID:       map[jobsim.UID]*jobTrace{},
		pods:        map[podName]*podTrace{},
		byID:        map[ID]*subject{},
		jobsPerName: map[string]int{},
	}
}

// follow records the changes in c from now on. It calls onNewJob once for each Job that exists already
// or is created later.
func (t *trace) follow(c *sim.Cluster, onNewJob func(*jobTrace)) {
	t.start = c.Start()
	observe := func(e sim.WatchEvent) {
		t.revisions++
		switch o := e.Object.(type) {
		case *cronjob.CronJob:
			if e.Type == sim.Added {
				t.addCronJob(o, e.At)
			}
		case *job.Job:
			if t.byUID[o.UID] == nil {
				j := t.addJob(o, e.At)
				onNewJob(j)
			}
			t.observeJob(o, e)
		case *pod.Pod:
			t.observePod(o, e)
		}
	}
	// Existing Jobs are recorded before the CronJobs. That way they are not linked to their CronJob, and
	// none of them is taken for the first Job that the CronJob creates in this run.
	for _, j := range c.Jobs("") {
		observe(sim.WatchEvent{At: c.Elapsed(), Type: sim.Added, Object: j})
	}
	for _, cron := range c.CronJobs("") {
		observe(sim.WatchEvent{At: c.Elapsed(), Type: sim.Added, Object: cron})
	}
	c.Watch(observe)
}

// addSubject adds s to the Jobs and CronJobs that get an [Outcome]. It replaces an earlier entry with
// the same ID.
func (t *trace) addSubject(s *subject) {
	if earlier := t.byID[s.ID]; earlier != nil {
		t.subjects = slices.DeleteFunc(t.subjects, func(other *subject) bool { return other == earlier })
	}
	t.subjects = append(t.subjects, s)
	t.byID[s.ID] = s
}

// addCronJob starts to trace a new CronJob.
func (t *trace) addCronJob(cron *cronjob.CronJob, now time.Duration) {
	id := ID{Kind: cronjob.Kind, Namespace: cron.Namespace, Name: cron.Name}
	t.addSubject(&subject{ID: id, cron: cron, spec: &cron.Spec.JobTemplate.Spec, created: now})
}

// addJob starts to trace a new Job. If a traced CronJob has created the Job, the Job counts toward the
// outcome of that CronJob. Otherwise the Job becomes a subject, which has an outcome of its own.
func (t *trace) addJob(o *job.Job, now time.Duration) *jobTrace {
	j := &jobTrace{Job: o, created: now, ended: forever}
	id := ID{Kind: job.Kind, Namespace: o.Namespace, Name: o.Name}
	own := &subject{ID: id, spec: &o.Spec, created: now, jobs: []*jobTrace{j}}
	if parent := t.cronJobOf(o); parent != nil {
		j.subject = parent
		parent.jobs = append(parent.jobs, j)
		t.byID[id] = own // a caller can still ask for the outcome of this Job
	} else {
		j.subject = own
		t.addSubject(own)
	}
	t.assignRefs(j)
	t.jobs = append(t.jobs, j)
	t.byUID[o.UID] = j
	return j
}

// cronJobOf returns the traced CronJob that controls the Job, or nil if there is none.
func (t *trace) cronJobOf(o *job.Job) *subject {
	owner := o.ControllerOf()
	if owner == nil || owner.Kind != cronjob.Kind {
		return nil
	}
	parent := t.byID[ID{Kind: cronjob.Kind, Namespace: o.Namespace, Name: owner.Name}]
	if parent == nil || parent.cron.UID != owner.UID {
		return nil
	}
	return parent
}

// assignRefs fills j.refs with the four ways in which the name of a case can refer to the new Job. Each
// reference has a name, such as "", "backup", "prod/backup" or "cronjob/prod/backup". Several Jobs can
// share a name, so the reference also has the number of earlier Jobs with that name. All Jobs share the
// empty name.
func (t *trace) assignRefs(j *jobTrace) {
	id := stableID(j.Job)
	withNamespace := id.Namespace + "/" + id.Name
	withKind := strings.ToLower(id.Kind) + "/" + withNamespace
	for i, name := range [...]string{"", id.Name, withNamespace, withKind} {
		j.refs[i] = jobRef{name: name, nth: t.jobsPerName[name]}
		t.jobsPerName[name]++
	}
}

// stableID returns an ID for the Job that has no generated part, and so is the same in every run. For
// the Job of a CronJob, that is the CronJob's ID. Other Jobs use their generateName if they have one.
func stableID(o *job.Job) ID {
	if owner := o.ControllerOf(); owner != nil && owner.Kind == cronjob.Kind {
		return ID{Kind: cronjob.Kind, Namespace: o.Namespace, Name: owner.Name}
	}
	return ID{Kind: job.Kind, Namespace: o.Namespace, Name: cmp.Or(o.GenerateName, o.Name)}
}

// observeJob records a revision of a traced Job.
func (t *trace) observeJob(o *job.Job, e sim.WatchEvent) {
	j := t.byUID[o.UID]
	t.countRevision(j)
	j.peakParallelism = max(j.peakParallelism, firstrun.Width(&o.Spec))
	if j.hasEnded() {
		return
	}
	j.completions = int(field.ValueOr(o.Spec.Completions, 1))
	j.changes = append(j.changes, e.At)
	if o.Status.Finished() || e.Type == sim.Deleted {
		j.ended = e.At
		j.failed = o.Status.IsTrue(job.Failed)
		j.deletedUnfinished = !o.Status.Finished()
	}
}

// observePod records a revision of a pod. It ignores the pod unless a traced Job has created it.
func (t *trace) observePod(o *pod.Pod, e sim.WatchEvent) {
	p := t.findOrAddPod(o)
	if p == nil {
		return
	}
	t.countRevision(p.job)
	p.observe(o, e, t.start)
	if !p.isOver && p.couldHaveIgnoredSIGTERM(o) {
		t.sigtermEndedContainer = true
	}
	p.forgetWorkIfOver(o)
}

// findOrAddPod returns the trace of the pod, and starts one if the pod is new. It returns nil for a
// new pod that no traced Job controls.
func (t *trace) findOrAddPod(o *pod.Pod) *podTrace {
	name := podName{namespace: o.Namespace, name: o.Name}
	if p := t.pods[name]; p != nil && p.uid == o.UID {
		return p
	}
	owner := o.ControllerOf()
	if owner == nil {
		return nil
	}
	j := t.byUID[owner.UID]
	if j == nil {
		return nil
	}
	p := &podTrace{job: j, creationIndex: len(j.pods), uid: o.UID, name: o.Name, index: job.CompletionIndex(o)}
	t.pods[name] = p
	j.pods = append(j.pods, p)
	return p
}

// pod returns the trace of the named pod, or nil if no traced Job has created such a pod.
func (t *trace) pod(namespace, name string) *podTrace {
	return t.pods[podName{namespace: namespace, name: name}]
}

// countRevision counts one change of the Job or of one of its pods.
func (t *trace) countRevision(j *jobTrace) {
	j.revisions++
	if j.isLaterJobOfCronJob() {
		t.laterJobRevisions++
	}
}

// isLaterJobOfCronJob reports whether a CronJob created the Job, and had created another Job before.
func (j *jobTrace) isLaterJobOfCronJob() bool { return j.subject.firstJob() != j }

// hasEnded reports whether the Job has finished or has been deleted.
func (j *jobTrace) hasEnded() bool { return j.ended != forever }

// spec returns the spec of the Job's pods.
func (j *jobTrace) spec() *pod.Spec { return &j.Spec.Template.Spec }

// containers returns the names of the init containers, followed by the regular ones.
func (j *jobTrace) containers() []string {
	return podrules.ContainerNames(j.spec())
}

// containerQualifier returns the value of "container=" with which the name of a case selects the
// container. It returns "" for the first regular container, because that container is the default. For
// any other container, it returns the container's name.
func (j *jobTrace) containerQualifier(container string) string {
	if container == j.spec().Containers[0].Name {
		return ""
	}
	return container
}

// isTargetOf reports whether the injection aims at this Job. j.refs lists all ways to refer to the Job.
func (j *jobTrace) isTargetOf(inj injection) bool {
	return slices.Contains(j.refs[:], jobRef{name: inj.jobName, nth: inj.jobIndex})
}

// shortestRef returns the shortest unambiguous way to refer to the Job in the name of a case. It tries
// names like "", "backup", "prod/backup" and "cronjob/prod/backup" in that order. It takes the first name
// that matches no more Jobs than the longest name does. Even the longest name can match several Jobs,
// such as all Jobs of one CronJob.
func (t *trace) shortestRef(j *jobTrace) jobRef {
	longest := j.refs[len(j.refs)-1]
	fewestMatches := t.jobsPerName[longest.name]
	for _, ref := range j.refs {
		if t.jobsPerName[ref.name] == fewestMatches {
			return ref
		}
	}
	return longest
}

// countJobsByShortestName returns how many Jobs share each name, using the names that cases use for them.
// For example, two Jobs of the CronJob backup and the plain Job pay give {"backup": 2, "pay": 1}.
func (t *trace) countJobsByShortestName() map[string]int {
	counts := map[string]int{}
	for _, j := range t.jobs {
		counts[t.shortestRef(j).name]++
	}
	return counts
}
