package forecast

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/firstrun"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/internal/diagnosis"
	"github.com/jobsim/jobsim/sim/internal/history"
	"github.com/jobsim/jobsim/sim/workload"
)

// These strings are used in error messages.
const (
	wanted      = "must be the output of kubectl get cronjobs,jobs,pods,events -o yaml or -o json"
	command     = "kubectl get jobs,pods,events -o yaml"
	forManifest = "to simulate a manifest, use jobsim run"
)

// An objectKey identifies an object in the input.
type objectKey struct{ kind, namespace, name string }

// A namespacedName identifies an object whose kind is known.
type namespacedName struct{ namespace, name string }

// An ownerKey identifies the Job that a pod belongs to. Its uid tells apart Jobs of the same name.
type ownerKey struct{ namespace, name, uid string }

// wholeJob takes the place of a completion index, and stands for all pods of a Job. It is also the
// index of a pod in a Job that is not Indexed.
const wholeJob = -1

// export holds the objects from the user's kubectl get output, in creation order, adapted so that a
// simulated cluster accepts them.
type export struct {
	earliest time.Time // when the oldest unfinished Job was created, or zero
	// latest is the latest timestamp in the Jobs, CronJobs and pods, and latestOfJobs leaves out the
	// pods. latestEvent is the latest timestamp in the Events.
	latest, latestOfJobs, latestEvent time.Time
	jobs                              []*exportedJob
	cronJobs                          []*cronjob.CronJob
	// unowned holds the pods whose Job is not in the input, by the namespace and name of that Job.
	// It also has an entry for each Job of which only events are in the input.
	unowned map[namespacedName][]*pod.Pod
	events  diagnosis.Events
	// objects holds the Jobs, CronJobs and pods.
	objects map[objectKey]jobsim.Object
	// controlled holds the Jobs by the namespace and name of their controller. lastComplete holds, by
	// the same key, when the latest complete Job of a CronJob was created.
	controlled   map[namespacedName][]*exportedJob
	lastComplete map[namespacedName]time.Time
}

// exportedJob is a Job with its pods, in creation order.
type exportedJob struct {
	*job.Job
	seen   *diagnosis.Snapshot
	pods   []*pod.Pod
	byName map[string]*pod.Pod
	// replacedAt is when a CronJob with concurrencyPolicy Replace will delete this Job if it is
	// still running, or zero if that will not happen.
	replacedAt time.Time
	// missing counts, by completion index, the finished pods that are absent from the input. Key
	// wholeJob holds the total. The counts per index are known only if backoffLimitPerIndex is set.
	missing map[int]int
	// obstacle is the problem that blocks the Job. If ifFixed is set, the simulations assume that
	// it has been fixed.
	obstacle diagnosis.Finding
	ifFixed  bool
	// blocked holds the names of the pods that the simulations keep from starting.
	blocked map[string]bool
	// overran lists the pods with a container that has run longer than expected. It maps the pod's
	// name to a description of the expected run time.
	overran map[string]string
	// usual holds the typical past outcome of each container, by completion index and container
	// name. Key wholeJob covers all pods. mixed is set if a container has both succeeded and failed.
	usual map[int]map[string]workload.Outcome
	mixed bool
	// earlier holds the typical outcome of each container in the earlier Jobs of the same CronJob.
	earlier     map[string]workload.Outcome
	earlierTook time.Duration // the duration of the last of those Jobs
	outlasted   bool          // whether the Job has lasted much longer than that, and its active pods are not in the input
	evicted     bool          // whether usual holds evictions
	// runTime is from the run-time annotation of the Job or its CronJob, or 0 if there is no valid one.
	runTime time.Duration
	// described is true if the user's workload covers any container of the Job.
	described bool
	// containers holds the containers of the Job's template and pods, by name. started is the set
	// of container names that have run in any pod.
	containers map[string]pod.Container
	started    map[string]bool
	// sources records how each container's behavior was predicted, by container name.
	sources map[string]source
	// random is true if the workload drew a random number for this Job, so that the forecast
	// depends on the seed. cutAt is when the first simulation was stopped by a limit, or zero.
	random bool
	cutAt  time.Time
	// decision is the condition that decides the outcome in the first simulation, or nil.
	decision *job.Condition

	// stops holds the containers that the kubelet stops, by pod name. stoppedBy holds, by container
	// name, a stop for a failed probe or hook. stillStarting lists the failing probes that are assumed to pass.
	stops         map[string][]diagnosis.Stop
	stoppedBy     map[string]diagnosis.Stop
	stillStarting []diagnosis.Stop
	// commands caches the results of commandOf, by container name.
	commands map[string]commandFacts
	// unknownTerm is set if nothing says how some container responds to SIGTERM. If oppositeTerm is
	// set, such containers do the opposite of what the forecast assumes. withOtherTerm is the result of
	// that, or nil if the outcome is the same.
	unknownTerm, oppositeTerm bool
	withOtherTerm             *Job
}

// readExport reads Jobs, CronJobs, pods and Events from kubectl get output.
func readExport(streams []io.Reader, opts Options) (*export, error) {
	e := &export{
		unowned:      map[namespacedName][]*pod.Pod{},
		events:       diagnosis.Events{},
		objects:      map[objectKey]jobsim.Object{},
		controlled:   map[namespacedName][]*exportedJob{},
		lastComplete: map[namespacedName]time.Time{},
	}
	r := history.Reader{
		Observe: e.observe,
		Only:    []string{cronjob.Kind, job.Kind, pod.Kind, history.EventKind},
		Want:    wanted, Command: command, ForManifest: forManifest,
	}
	if err := r.Read(streams...); err != nil {
		return nil, err
	}
	podsOf, err := e.sortObjects()
	if err != nil {
		return nil, err
	}
	e.addJobsOfEvents()
	for _, j := range e.jobs {
		e.index(j)
		j.runTime = e.runTimeOf(j)
		j.described = opts.describes(j.Job)
		pods := podsOf[ownerKey{namespace: j.Namespace, name: j.Name, uid: string(j.UID)}]
		j.adapt(pods, e.events)
	}
	now := opts.Now
	if now.IsZero() {
		now = e.latestOfAll()
	}
	e.learnFromEarlierJobs(now)
	return e, nil
}

// observe records one object or Event of the input. A later revision of an object replaces an earlier one.
func (e *export) observe(v history.Revision) {
	m := v.Object.GetObjectMeta()
	m.Namespace = cmp.Or(m.Namespace, sim.DefaultNamespace)
	if event, ok := v.Object.(*jobsim.Event); ok {
		e.events.Add(event)
		e.latestEvent = history.Later(e.latestEvent, v.At)
		return
	}
	key := objectKey{kind: v.Object.GetTypeMeta().Kind, namespace: m.Namespace, name: m.Name}
	e.latest = history.Later(e.latest, v.At)
	if key.kind != pod.Kind {
		e.latestOfJobs = history.Later(e.latestOfJobs, v.At)
	}
	if v.Deleted {
		delete(e.objects, key)
	} else {
		e.objects[key] = v.Object
	}
}

// latestOfAll returns the latest timestamp in the input, including its Events.
func (e *export) latestOfAll() time.Time { return history.Later(e.latest, e.latestEvent) }

// hasJob reports whether the named Job is in the input.
func (e *export) hasJob(namespace, name string) bool {
	return e.objects[objectKey{kind: job.Kind, namespace: namespace, name: name}] != nil
}

// sortObjects fills e.jobs, e.cronJobs and e.unowned from e.objects, in creation order. It returns
// the pods of the Jobs that are in the input.
func (e *export) sortObjects() (podsOf map[ownerKey][]*pod.Pod, err error) {
	podsOf = map[ownerKey][]*pod.Pod{}
	for _, o := range slices.SortedFunc(maps.Values(e.objects), byCreation) {
		if m := o.GetObjectMeta(); m.CreationTimestamp.IsZero() {
			return nil, fmt.Errorf("%s %s has no creationTimestamp: the input %s; %s", o.GetTypeMeta().Kind, m.Name, wanted, forManifest)
		}
		switch o := o.(type) {
		case *job.Job:
			e.jobs = append(e.jobs, &exportedJob{Job: o})
		case *cronjob.CronJob:
			o.SetDefaults()
			unpin(&o.Spec.JobTemplate.Spec.Template.Spec)
			e.cronJobs = append(e.cronJobs, o)
		case *pod.Pod:
			jobName, uid := history.JobOf(o)
			if jobName != "" && !e.hasJob(o.Namespace, jobName) {
				owner := namespacedName{namespace: o.Namespace, name: jobName}
				e.unowned[owner] = append(e.unowned[owner], o)
			} else if o.ControllerOf() != nil { // an orphaned pod still has the Job's labels
				owner := ownerKey{namespace: o.Namespace, name: jobName, uid: uid}
				podsOf[owner] = append(podsOf[owner], o)
			}
		}
	}
	return podsOf, nil
}

// addJobsOfEvents adds an entry without pods to e.unowned for each Job of which only events are in the input.
func (e *export) addJobsOfEvents() {
	for key := range e.events {
		kind, namespace, name := key[0], key[1], key[2]
		if kind != job.Kind || e.hasJob(namespace, name) {
			continue
		}
		id := namespacedName{namespace: namespace, name: name}
		if _, hasPods := e.unowned[id]; !hasPods {
			e.unowned[id] = nil
		}
	}
}

// index records a Job in e.controlled, e.earliest and e.lastComplete. The Jobs must come in creation order.
func (e *export) index(j *exportedJob) {
	if ref := j.ControllerOf(); ref != nil {
		controller := namespacedName{namespace: j.Namespace, name: ref.Name}
		e.controlled[controller] = append(e.controlled[controller], j)
	}
	if !j.Status.Finished() {
		e.earliest = history.Earlier(e.earliest, j.CreationTimestamp)
	}
	if cronJob := j.cronJobName(); cronJob != "" && j.Status.IsTrue(job.Complete) {
		e.lastComplete[namespacedName{namespace: j.Namespace, name: cronJob}] = j.CreationTimestamp
	}
}

// runTimeOf returns the annotated run time of a Job or else of its CronJob, or 0 if neither has one.
// It ignores an invalid value, which must not prevent a diagnosis.
func (e *export) runTimeOf(j *exportedJob) time.Duration {
	if own, _ := firstrun.RunTime(j.Job); own != 0 {
		return own
	}
	cronJob := e.objects[objectKey{kind: cronjob.Kind, namespace: j.Namespace, name: j.cronJobName()}]
	if cronJob == nil {
		return 0
	}
	inherited, _ := firstrun.RunTime(cronJob)
	return inherited
}

// byCreation orders objects by creation time, then by namespace and name.
func byCreation(a, b jobsim.Object) int {
	x, y := a.GetObjectMeta(), b.GetObjectMeta()
	return cmp.Or(
		x.CreationTimestamp.Compare(y.CreationTimestamp),
		cmp.Compare(x.Namespace, y.Namespace),
		cmp.Compare(x.Name, y.Name),
	)
}

// cronJobName returns the name of the CronJob that controls the Job, or "" if there is none.
func (j *exportedJob) cronJobName() string {
	if ref := j.ControllerOf(); ref != nil && ref.Kind == cronjob.Kind {
		return ref.Name
	}
	return ""
}

// belongsTo reports whether c controls the Job. An earlier CronJob of the same name has another UID.
func (j *exportedJob) belongsTo(c *cronjob.CronJob) bool {
	ref := j.ControllerOf()
	if ref == nil {
		return false
	}
	return j.Namespace == c.Namespace && ref.Name == c.Name && ref.UID == c.UID
}

// isDecided reports whether the exported Job already has a condition that decides its outcome.
func (j *exportedJob) isDecided() bool { return diagnosis.Decision(&j.seen.Job) != nil }

// waitsFor returns what the unfinished Job waits for, going by its spec and status alone. The result is
// AwaitsNextSync if they show nothing special.
func (j *exportedJob) waitsFor() diagnosis.Kind {
	return diagnosis.Unfinished(diagnosis.Job{Job: &j.seen.Job}).Kind
}

// isBlocked reports whether the export shows that a pod of the Job cannot be created or cannot start.
func (j *exportedJob) isBlocked() bool { return j.obstacle.Kind != "" }

// staysBlocked reports whether the Job is blocked, and the forecast assumes that it remains so.
func (j *exportedJob) staysBlocked() bool { return j.isBlocked() && !j.ifFixed }
