package fast

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/jobsim/jobsim/backoff"
	"github.com/jobsim/jobsim/internal/random"
	"github.com/jobsim/jobsim/internal/share"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

const (
	never = time.Duration(math.MaxInt64)
	// syncDelay is how long after a change the Job controller syncs.
	syncDelay = time.Second
	// batchSize is the most pods that one sync creates or counts. A Job that may reach it is not covered.
	batchSize = 500
	// maxRestarts bounds the time that one run can take, because a run cannot be interrupted.
	maxRestarts = 1_000_000
)

// A Workload decides container runs, as an [Inspector] does.
type Workload interface {
	// End returns the end of a run, or false if only package sim can simulate the run.
	End(*workload.Attempt) (share.End, bool)
}

// An Inspector describes the container runs of a workload.
type Inspector = share.Inspector[workload.Attempt, workload.Outcome]

// Inspect returns the Inspector of a workload. If i is nil, the Inspector can describe no run.
func Inspect(i *workload.Instance) Inspector { return share.Inspect(i).(Inspector) }

// A Job simulates runs of one Job. It is not safe for concurrent use.
type Job struct {
	spec       Spec
	work       Workload
	podBackOff backoff.Exponential
	attempt    workload.Attempt
	rand       workload.Rand
	// updates lists the times at which the latest run changed the Job's status, as far as
	// keepUpdate asks for them. keepUpdate may be nil.
	updates    []time.Duration
	keepUpdate func(time.Duration) bool
	state
}

// state is the state of one run. Times count from the start of the cluster.
type state struct {
	id     random.Identity
	now    time.Duration
	result Result
	gaveUp bool

	pods    podHeap // the pods that have not ended
	retries []retry // the indexes that need another pod, in ascending order
	created int     // the pods of a NonIndexed Job, or the indexes that have had a pod
	running int     // the containers that are running
	// restarts counts the container restarts in the pods that have not ended.
	restarts                         int
	succeeded, failed, failedIndexes int

	// wake is when the controller next syncs the Job, and wakeOrder is its position among the events
	// at that time. order is the position of the event that was scheduled last.
	wake, deadline   time.Duration
	wakeOrder, order int
	syncIsDue        bool // the Job is queued for a sync at the current time
	podEnded         bool // since the latest sync
	ready            int  // status.ready

	// inRow counts the failed pods since the latest success. lastFailure and lastSuccess are in whole
	// seconds, like the times in the API. lastSuccess is -1 unless the next sync will see a success.
	inRow                    int
	lastFailure, lastSuccess time.Duration
}

// retry is an index whose latest pod has failed.
type retry struct {
	index, replica int
	notBefore      time.Duration // with backoffLimitPerIndex
}

// Result is the result of one run.
type Result struct {
	// Totals are the totals of a cluster that runs only this Job.
	Totals sim.Totals
	// Needed is the smallest limit with which the Job would have gone the same way, if it completed.
	// The limit is backoffLimitPerIndex if it is set and the restart policy is Never, and otherwise
	// backoffLimit.
	Needed int
}

// NewJob returns a simulator for a Job, or nil if spec is nil or is not covered.
func NewJob(spec *Spec, work Workload) *Job {
	if spec == nil || spec.First.Job == "" || spec.Parallelism >= batchSize ||
		spec.HasPerIndex && 2*spec.Parallelism >= batchSize { // a failed pod is counted after its replacement
		return nil
	}
	j := &Job{spec: *spec, work: work, podBackOff: backoff.PodFailure(), attempt: spec.First}
	j.attempt.Rand = &j.rand
	return j
}

// Run simulates the Job in a new cluster. It returns false if the Job does not finish within
// maxTime (0 for the default), or if only package sim can simulate this run. A nil Job always
// returns false.
func (j *Job) Run(seed uint64, maxTime time.Duration) (Result, bool) {
	if j == nil {
		return Result{}, false
	}
	ok := j.run(seed, 0, min(cmp.Or(maxTime, sim.DefaultMaxTime), century))
	return j.result, ok && j.result.Totals.Complete+j.result.Totals.Failed > 0
}

// run simulates a Job that is created at the time start, until it finishes or the time until has
// passed. It returns false if it gives up.
func (j *Job) run(seed uint64, start, until time.Duration) bool {
	j.state = state{
		id: random.New(seed).Name(j.attempt.Namespace).Name(j.attempt.Job), now: start,
		pods: j.pods[:0], retries: j.retries[:0], wake: never, deadline: never, lastSuccess: -1,
	}
	j.result.Totals.Jobs, j.updates = 1, j.updates[:0]
	if j.spec.Deadline > 0 {
		j.deadline = start + j.spec.Deadline
	}
	for !j.sync(until) {
		if j.spec.Deadline > 0 { // after the first sync, it counts from status.startTime
			j.deadline = start/time.Second*time.Second + j.spec.Deadline
		}
		// Pod garbage collection would cause further syncs.
		j.gaveUp = j.gaveUp || j.succeeded+j.failed > sim.DefaultTerminatedPodGCThreshold
		if !j.advance(until) {
			break
		}
	}
	return !j.gaveUp
}

// advance runs the containers until the next sync. It returns false if there is none by the time
// until.
func (j *Job) advance(until time.Duration) bool {
	for j.syncIsDue = false; !j.gaveUp; {
		at, order := never, 0
		if len(j.pods) > 0 {
			at, order = j.pods[0].at, j.pods[0].order
		}
		switch {
		case j.syncIsDue && at > j.now:
			return true
		case min(at, j.wake) > until:
			return false
		case j.wake < at || j.wake == at && j.wakeOrder < order:
			j.now, j.wake, j.syncIsDue = j.wake, never, true
		default:
			j.now = at
			j.step()
			j.syncAt(j.now + syncDelay)
		}
	}
	return false
}

// syncAt asks for a sync. As in a work queue, only the earliest request counts.
func (j *Job) syncAt(at time.Duration) {
	if at < j.wake {
		j.order++
		j.wake, j.wakeOrder = at, j.order
	}
}

// step handles the next event of a container: its exit, or the end of its crash loop back-off.
func (j *Job) step() {
	p := &j.pods[0]
	if !p.waits {
		j.stop(p, p.fails)
		if !p.fails || !j.spec.OnFailure {
			j.endPod(p)
			j.pods.removeFirst()
			return
		}
		p.since = j.now
	}
	var crashLoop backoff.CrashLoop
	entry := backoff.Entry{Delay: p.delay, Updated: sim.DefaultStart.Add(p.restarted)}
	if p.run == 1 {
		entry = backoff.Entry{}
	}
	finished, now := sim.DefaultStart.Add(p.since), sim.DefaultStart.Add(j.now)
	if wait := crashLoop.Wait(entry, finished, now); wait > 0 {
		j.order++
		p.at, p.order, p.waits = j.now+wait, j.order, true
	} else {
		p.delay, p.restarted = crashLoop.Next(entry, finished, now).Delay, j.now
		j.restarts++
		j.result.Totals.Restarts++
		j.start(p)
		// Whether a simultaneous sync sees the end of an instant run depends on details of package sim.
		j.gaveUp = j.gaveUp || p.at == j.now && (j.syncIsDue || j.wake == j.now) || j.result.Totals.Restarts > maxRestarts
	}
	j.pods.sinkFirst()
}

// start starts the next run of a pod's container.
func (j *Job) start(p *podState) {
	p.run++
	a := &j.attempt
	a.Index, a.Replica, a.Run = int(p.index), int(p.replica), int(p.run)
	const try, step = 1, 1
	j.rand = workload.Rand(j.id.Number(int64(p.index)).Number(int64(p.replica)).Name(a.Container).Number(int64(p.run)).Number(try).Number(step).Source())
	end, ok := j.work.End(a)
	j.gaveUp = j.gaveUp || !ok
	j.order++
	j.running++
	p.since, p.at, p.order, p.fails, p.waits = j.now, j.now+end.After, j.order, end.ExitCode != 0, false
	if end.Hangs || end.After > century {
		p.at = never
	}
}

// stop ends the current run of a pod's container.
func (j *Job) stop(p *podState, fails bool) {
	j.running--
	j.result.Totals.RunTime += j.now - p.since
	if fails {
		j.result.Totals.WastedTime += j.now - p.since
	}
}

// endPod counts a pod that has succeeded or failed. It updates the back-off record as the next sync
// would: a success clears the earlier failures, and those that the same sync sees in its second.
func (j *Job) endPod(p *podState) {
	j.podEnded = true
	j.restarts -= int(p.run) - 1
	at, index, replica := j.now/time.Second*time.Second, int(p.index), int(p.replica)
	if !p.fails {
		j.succeeded, j.inRow, j.lastSuccess = j.succeeded+1, 0, at
		return
	}
	j.failed++
	if at > j.lastSuccess {
		j.inRow, j.lastFailure = j.inRow+1, at
	}
	j.result.Needed = max(j.result.Needed, replica)
	if !j.spec.HasPerIndex {
		j.result.Needed = j.failed
	}
	switch {
	case replica > j.spec.PerIndex:
		j.failedIndexes++
	case j.spec.Indexed:
		i, _ := slices.BinarySearchFunc(j.retries, index, func(r retry, index int) int { return r.index - index })
		j.retries = slices.Insert(j.retries, i, retry{index, replica, at + j.podBackOff.After(replica)})
	}
}

// sync is one sync of the Job controller. It reports whether the Job's end is decided.
func (j *Job) sync(until time.Duration) bool {
	if j.restarts > 0 {
		j.result.Needed = max(j.result.Needed, j.restarts+1)
	}
	if failure, ends := j.end(); ends {
		j.finish(failure, until)
		return true
	}
	changed := j.podEnded || j.ready != j.running
	j.podEnded, j.ready, j.lastSuccess = false, j.running, -1
	pods := len(j.pods)
	j.replacePods(min(j.spec.Parallelism, j.spec.Completions-j.succeeded) - pods)
	if changed || len(j.pods) > pods {
		j.statusUpdated()
		j.syncAt(j.now + syncDelay)
	}
	return false
}

func (j *Job) statusUpdated() {
	if j.keepUpdate != nil && j.keepUpdate(j.now) {
		j.updates = append(j.updates, j.now)
	}
}

// end reports whether the Job ends in this sync, and the reason if it fails.
func (j *Job) end() (failure string, ends bool) {
	switch {
	case j.failed > j.spec.Limit, j.restarts >= max(1, j.spec.Limit):
		return job.ReasonBackoffLimitExceeded, true
	case j.now >= j.deadline:
		return job.ReasonDeadlineExceeded, true
	}
	j.syncAt(j.deadline)
	switch {
	case j.failedIndexes > j.spec.MaxFailedIndexes:
		return job.ReasonMaxFailedIndexesExceeded, true
	case j.failedIndexes > 0 && j.failedIndexes+j.succeeded == j.spec.Completions:
		return job.ReasonFailedIndexes, true
	}
	return "", j.succeeded == j.spec.Completions
}

// finish ends the Job. If it has to delete pods, it takes one more sync.
func (j *Job) finish(failure string, until time.Duration) {
	j.statusUpdated()
	for i := range j.pods {
		if p := &j.pods[i]; !p.waits {
			j.stop(p, true)
		}
	}
	if len(j.pods) > 0 {
		j.now = min(j.wake, j.now+syncDelay)
		j.statusUpdated()
	}
	switch t := &j.result.Totals; {
	case j.now > until:
	case failure == "":
		t.Complete, t.Finished = 1, j.now
	default:
		t.Failed, t.Finished, t.FirstFailure = 1, j.now, failure
	}
}

// replacePods creates the missing pods, as far as the back-off allows.
func (j *Job) replacePods(missing int) {
	if missing <= 0 {
		return
	}
	if j.inRow > 0 && !j.spec.HasPerIndex {
		if at := j.lastFailure + j.podBackOff.After(j.inRow); at > j.now {
			j.syncAt(max(at, j.now+syncDelay))
			return
		}
	}
	waiting := j.retries[:0]
	for _, r := range j.retries { // each of them was a pod, so there are no more than are missing
		if missing--; j.spec.HasPerIndex && r.notBefore > j.now {
			waiting = append(waiting, r)
			j.syncAt(max(r.notBefore, j.now+syncDelay))
		} else {
			j.create(r.index, r.replica+1)
		}
	}
	j.retries = waiting
	for ; missing > 0 && (!j.spec.Indexed || j.created < j.spec.Completions); missing-- {
		if j.created++; j.spec.Indexed {
			j.create(j.created-1, 1)
		} else {
			j.create(-1, j.created)
		}
	}
}

func (j *Job) create(index, replica int) {
	j.syncAt(j.now + syncDelay)
	j.result.Totals.Pods++
	p := podState{index: int32(index), replica: int32(replica)}
	j.start(&p)
	j.pods.add(p)
}
