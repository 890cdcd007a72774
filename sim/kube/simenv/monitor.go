package simenv

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/client-go/rest"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/kube"
)

// The documentation of Explore and Scenario states these limits.
const (
	loopWrites     = 50               // so many writes of one object in a row are a write loop
	recreateWindow = 5 * time.Minute  // how long after its deletion a finished Job must not be created again
	quietPeriod    = 30 * time.Minute // how long no Job or pod must change before a case ends
	maxTime        = 24 * time.Hour   // when a case without Scenario.For must have ended
	recoveryTime   = time.Minute      // how long a case goes on at least after a fault
)

const (
	// loopCreates replaces loopWrites for POST requests, because each of them may create another object.
	loopCreates = 1_000
	// After undelayedWrites writes in a row, each further write is delayed by writeDelay.
	undelayedWrites = 10
	writeDelay      = 50 * time.Millisecond
	// shownOutcomes is the number of Jobs whose results the report of a failure shows.
	shownOutcomes = 5
)

// A monitor observes the cluster and the requests of the operator under test during one test run. It detects common
// failures, such as write loops, so that the test needs no assertions for them.
type monitor struct {
	trial   *explore.Trial
	journal *journal
	stop    func() // stops the operator
	found   atomic.Pointer[failure]
	inStart bool // whether Scenario.Start is running or has failed
	// skipReason holds the messages of a case that was skipped.
	skipReason string
	// freshCaches is set if the operator's caches must see each write before the writer continues.
	freshCaches bool
	// end is the end state, or nil if the case has failed before its end.
	end *endState

	// These fields are used only while the cluster is locked.
	changed      time.Duration             // when a Job or pod last changed, or a write failed
	fault        *fault                    // the fault that hits the write which is being reported to the trial
	lastFault    time.Duration             // when a fault last hit a write, or -1
	hasJobs      bool                      // whether a Job or CronJob has been created
	barePods     []string                  // the pods that no Job has created
	fingerprints map[jobsim.UID]string     // each Job's fingerprint when the Job was created
	deleted      map[string]sim.WatchEvent // by fingerprint, the deletions of completed or expired Jobs, which must not be created again
	over         bool                      // whether the case should end, because its Jobs can make no more progress
	outcomes     string                    // the results of the first few Jobs, for the failure report, and why the case ended

	mu     sync.Mutex
	writes map[string]streak // by request path
}

// newMonitor returns the monitor for one run of a trial.
func newMonitor(trial *explore.Trial) *monitor {
	return &monitor{
		trial:        trial,
		lastFault:    -1,
		fingerprints: map[jobsim.UID]string{},
		deleted:      map[string]sim.WatchEvent{},
		writes:       map[string]streak{},
	}
}

// hasFailed reports whether the run has failed.
func (m *monitor) hasFailed() bool { return m.found.Load() != nil }

// hasHadFault reports whether a fault has hit a write of the operator.
func (m *monitor) hasHadFault() bool { return m.lastFault >= 0 }

// A streak counts an operator's consecutive writes to one URL path that are less than a second apart.
type streak struct {
	n    int
	last time.Time
}

// fail stops the operator under test and records a failure. Only the first failure of a test run is kept.
func (m *monitor) fail(verdict, format string, args ...any) {
	f := &failure{verdict: verdict, text: fmt.Sprintf(format, args...)}
	isFirst := m.found.CompareAndSwap(nil, f)
	if !isFirst {
		m.stop() // the operator may be failing in a loop, and then never settles
		return
	}
	go func() {
		settle()
		m.stop()
	}()
}

// reach reports a distinct write to the trial, and returns the fault that hits it, or nil if there is none.
func (m *monitor) reach(k *kube.Cluster, moment explore.Moment) (f *fault, err error) {
	err = k.Do(func(c *sim.Cluster) error {
		// If the case has a fault at this moment, Reach calls its disruption, which sets m.fault.
		m.fault = nil
		err := m.trial.Reach(moment)
		f = m.fault
		if f != nil {
			m.lastFault = c.Elapsed()
			m.changed = c.Elapsed()
		}
		return err
	})
	return f, err
}

// connect returns a configuration for clients that are checked for write loops.
func (m *monitor) connect(k *kube.Cluster) *rest.Config {
	config := k.RESTConfig()
	config.Wrap(m.wrap)
	return config
}

// watch makes m observe each change of a CronJob, Job or pod in c.
func (m *monitor) watch(c *sim.Cluster) error {
	c.Watch(func(e sim.WatchEvent) {
		m.changed = e.At
		switch o := e.Object.(type) {
		case *cronjob.CronJob:
			m.hasJobs = true
		case *job.Job:
			m.hasJobs = true
			m.observeJob(e, o)
		case *pod.Pod:
			m.observePod(e, o)
		}
	})
	return nil
}

// observePod notes a new pod that has no Job. It also ends the streaks of writes, because a change of a pod
// is a reason for the operator to write again.
func (m *monitor) observePod(e sim.WatchEvent, p *pod.Pod) {
	owner := p.ControllerOf()
	hasJob := owner != nil && owner.Kind == job.Kind
	if e.Type == sim.Added && !hasJob {
		m.barePods = append(m.barePods, p.Namespace+"/"+p.Name)
	}

	m.mu.Lock()
	defer m.mu.Unlock()
	podPath := "/api/v1/namespaces/" + p.Namespace + "/pods/" + p.Name
	for path := range m.writes {
		// A streak of writes to the pod itself goes on, because it may be what changes the pod.
		writesPod := path == podPath || strings.HasPrefix(path, podPath+"/")
		if !writesPod {
			delete(m.writes, path)
		}
	}
}

// observeJob fails the run if a finished Job is deleted and soon created again. An operator may retry a
// failed Job in this way, so a failed Job counts only if its TTL has deleted it at once.
func (m *monitor) observeJob(e sim.WatchEvent, j *job.Job) {
	switch e.Type {
	case sim.Added:
		key := fingerprint(j)
		m.fingerprints[j.UID] = key
		deletion, wasDeleted := m.deleted[key]
		if wasDeleted && e.At-deletion.At <= recreateWindow {
			name := deletion.Object.GetObjectMeta().Name
			m.fail("Job created again", "Job %s had finished and was deleted at %s. It was created again at %s.", name, deletion.At, e.At)
		}
	case sim.Deleted:
		if j.Status.IsTrue(job.Complete) || hasExpired(j) {
			key := m.fingerprints[j.UID]
			m.deleted[key] = e
		}
	}
}

// hasExpired reports whether a Job has finished and has a TTL of 0.
func hasExpired(j *job.Job) bool {
	seconds := j.Spec.TTLSecondsAfterFinished
	hasZeroTTL := seconds != nil && *seconds == 0
	return hasZeroTTL && j.Status.Finished()
}

// fingerprint returns a string that is equal for Jobs that differ only in their generated name and UID. It is used to
// detect an operator that creates the same Job again.
func fingerprint(j *job.Job) string {
	spec, _ := json.Marshal(j.Spec) // a stored Job can be encoded
	text := fmt.Sprintf("%s/%s %q %s", j.Namespace, cmp.Or(j.GenerateName, j.Name), j.Labels, spec)
	// The API server puts the UID and the name into the Job's labels and selector.
	quotedName := `"` + j.Name + `"`
	return strings.NewReplacer(string(j.UID), "", quotedName, "").Replace(text)
}

// presentJobs returns the IDs of the Jobs in the cluster.
func presentJobs(c *sim.Cluster) []explore.ID {
	var ids []explore.ID
	for _, j := range c.Jobs("") {
		ids = append(ids, explore.ID{Kind: job.Kind, Namespace: j.Namespace, Name: j.Name})
	}
	return ids
}

// isLeftRunning reports whether a Job will never end, and is not suspended.
func isLeftRunning(o explore.Outcome) bool {
	return o.Has(explore.NeverEnds) && o.Result.Status == sim.JobRunning
}

// isUndecidedJob reports whether o belongs to a Job that is unfinished, but may still end.
func isUndecidedJob(o explore.Outcome) bool {
	return o.ID.Kind == job.Kind && o.Has(explore.Unknown)
}

// isQuiet reports whether no Job or pod has changed, and no fault has hit a write, for quietPeriod.
func (m *monitor) isQuiet(c *sim.Cluster) bool { return c.Elapsed()-m.changed >= quietPeriod }

// checkOver sets m.over if the cluster is quiet and the trial knows how each Job ends. At maxTime, the
// case ends in any event, and checkOver returns an error if the Jobs are still making progress.
func (m *monitor) checkOver(c *sim.Cluster) error {
	m.over = m.isQuiet(c) && m.trial.Over(presentJobs(c)...)
	if m.over || c.Elapsed() < maxTime {
		return nil
	}
	outcomes, err := m.trial.Outcomes(presentJobs(c)...)
	if err != nil {
		return err
	}
	// A stuck Job need not be quiet, because endless retries keep changing its pods.
	hasStuckJob := slices.ContainsFunc(outcomes, isLeftRunning)
	m.over = m.isQuiet(c) || hasStuckJob
	if !m.over || slices.ContainsFunc(outcomes, isUndecidedJob) {
		return errors.New("the operator's Jobs have not come to rest after a day: set Scenario.For")
	}
	return nil
}

// finish fails the test run if a running Job is stuck. It also saves the first few Jobs' results for the report.
func (m *monitor) finish(c *sim.Cluster) error {
	outcomes, err := m.trial.Outcomes(presentJobs(c)...)
	if err != nil {
		return err
	}
	for i, o := range outcomes {
		if isLeftRunning(o) {
			m.fail("Job left running", "Job %s is left running at %s.", o.Result.Name, c.Elapsed())
		}
		if i < shownOutcomes {
			m.outcomes = joinLines(m.outcomes, o.Result.String())
		}
	}
	if m.over && m.isQuiet(c) {
		const hint = "The case ended because no Job or pod had changed for 30 minutes. If the operator waits longer, set Scenario.For."
		m.outcomes = joinLines(m.outcomes, hint)
	}
	return nil
}

// These patterns match the request paths of events, and of lists of Jobs.
var (
	eventsPath = regexp.MustCompile(`^/(api|apis/events\.k8s\.io)/[^/]+/namespaces/[^/]+/events(/|$)`)
	jobsPath   = regexp.MustCompile(`^/apis/batch/v1/(namespaces/[^/]+/)?jobs$`)
)

// A roundTripper is a function that implements http.RoundTripper.
type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// isWatch reports whether r starts a watch.
func isWatch(r *http.Request) bool { return r.URL.Query().Get("watch") == "true" }

// wrap returns a transport that forwards the requests of the operator under test to server. The transport counts writes
// to detect write loops, and drops some events from watches of Jobs (see jobWatch).
func (m *monitor) wrap(server http.RoundTripper) http.RoundTripper {
	return roundTripper(func(r *http.Request) (*http.Response, error) {
		if r.Method != http.MethodGet {
			m.countWrite(r)
		}
		response, err := server.RoundTrip(r)
		watchesJobs := isWatch(r) && jobsPath.MatchString(r.URL.Path)
		if err == nil && watchesJobs {
			response.Body = &jobWatch{Closer: response.Body, events: bufio.NewReader(response.Body)}
		}
		return response, err
	})
}

// countWrite counts the write request r, and fails the test run if r's path gets too many writes in a row.
//
// It delays the writes of a long streak, to let the cluster make a change that ends the loop. The sleep is
// needed because time in a synctest bubble advances only while all goroutines are blocked.
func (m *monitor) countWrite(r *http.Request) {
	inARow := m.extendStreak(r.URL.Path)
	limit := loopWrites
	if r.Method == http.MethodPost {
		limit = loopCreates
	}
	if inARow == limit && !eventsPath.MatchString(r.URL.Path) { // a recorder repeats an event as often as it occurs
		m.fail("write loop", "A client writes in a loop. It sent %d writes in a row while no pod changed: %s %s", limit, r.Method, r.URL.Path)
	}
	if inARow > undelayedWrites {
		time.Sleep(writeDelay)
	}
}

// extendStreak adds a write to the streak of a path, and returns the streak's length. A pause of a second
// starts a new streak.
func (m *monitor) extendStreak(path string) int {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.writes[path]
	if time.Since(s.last) >= time.Second {
		s.n = 0
	}
	s.n++
	s.last = time.Now()
	m.writes[path] = s
	return s.n
}

// jobWatch wraps the body of a watch of Jobs, and drops the MODIFIED events of a finished Job whose TTL is 0. This
// mimics a busy operator, which sees only the deletion. The events are kept if a finalizer delays the deletion.
type jobWatch struct {
	io.Closer
	events *bufio.Reader
	unread []byte // the rest of the current event
}

// Read implements io.Reader. Each line of the body is one event.
func (w *jobWatch) Read(p []byte) (int, error) {
	for len(w.unread) == 0 {
		line, err := w.events.ReadBytes('\n')
		if err != nil {
			return 0, err
		}
		if !isDroppedEvent(line) {
			w.unread = line
		}
	}
	n := copy(p, w.unread)
	w.unread = w.unread[n:]
	return n, nil
}

// isDroppedEvent reports whether a line of a watch is the MODIFIED event of a Job that its TTL deletes at once.
func isDroppedEvent(line []byte) bool {
	var event struct {
		Type   string
		Object job.Job
	}
	if err := json.Unmarshal(line, &event); err != nil {
		return false
	}
	if event.Type != "MODIFIED" || !hasExpired(&event.Object) {
		return false
	}
	// The TTL controller's own deletion adds the finalizer foregroundDeletion. Any other finalizer keeps the Job.
	keepsJob := func(finalizer string) bool { return finalizer != "foregroundDeletion" }
	return !slices.ContainsFunc(event.Object.Finalizers, keepsJob)
}
