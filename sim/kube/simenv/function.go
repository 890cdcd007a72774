package simenv

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/casetest"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
)

// The documentation of Scenario.Run states these times.
const (
	returnLimit  = 2 * time.Hour    // how long Run may go on after its Jobs have ended
	watchTimeout = 31 * time.Minute // kube-apiserver chooses between 30 and 60 minutes
)

// podStartLatency applies under Scenario.Run unless the scenario sets a latency. Scheduling takes no time, because a
// request for the log of an unscheduled pod gets an empty answer, which would hide a missing wait.
var podStartLatency = sim.Latency{Pull: time.Second, Start: 2 * time.Second}

// errNotReturned is Case.Err if Scenario.Run is still waiting at the end of a case.
var errNotReturned = errors.New("simenv: Run has not returned")

// newestPodSortsFirst reports whether the pods of the named case are numbered downward. The answer alternates with
// each second of the disruption's time. A search tries a disruption both at a change and a second earlier, so it
// meets both orders.
func newestPodSortsFirst(caseName string) bool {
	first, _, _ := strings.Cut(caseName, "+")
	first, _, _ = strings.Cut(first, ":")
	disruption, when, _ := strings.Cut(first, "@")
	at, _ := time.ParseDuration(when) // 0 for a named moment
	return (len(disruption)+int(at/time.Second))%2 == 0
}

// A call is the call of Scenario.Run in one case.
type call struct {
	monitor     *monitor
	cluster     *kube.Cluster
	deletions   atomic.Int32 // the number of Run's requests to delete that are in progress
	isOver      atomic.Bool  // whether Run has returned or has called runtime.Goexit
	hasReadPods atomic.Bool
	logsAsked   sync.Map // the set of the names of the pods whose log Run has asked for

	// These fields are used only while the cluster is locked.
	jobs         []*jobRecord  // in the order of their creation
	lastProgress time.Duration // when a Job was last created, ended, or was seen to make progress
	ending       *ending       // nil until Run has returned or is given up
}

// playFunction performs one run of a scenario that has Run.
func (x *exploration) playFunction(t testing.TB, m *monitor, check func(testing.TB, *Case)) {
	k := x.newCluster(t, m)
	c := x.newCase(t, k, k.RESTConfig(), k.RESTConfig())
	if x.Create != nil {
		x.Create(t, c)
	}
	must(t, k.RunFor(0)) // the Jobs that exist from the start are not the function's

	f := &call{monitor: m, cluster: k}
	must(t, k.Do(f.watch))
	runT := x.startCall(t, f)
	e := f.await(t, cmp.Or(x.For, maxCaseDuration))
	m.journal.close()
	switch {
	case m.hasFailed():
		return
	case runT.Skipped():
		t.SkipNow()
	}
	must(t, k.RunFor(time.Minute)) // lets the cluster carry out Run's deletions

	m.end = &endState{} // the run is complete, but the end states of a function are not compared
	if m.trial.Case() == undisturbedCase {
		x.createsSeveralJobs = len(e.jobs) > 1
	}
	x.judge(m, e)
	if !m.hasFailed() && check != nil {
		c.Err = e.err
		c.ending = e
		check(t, c)
	}
}

// startCall calls Scenario.Run in a new goroutine, and returns the testing.TB that Run gets.
func (s *Scenario) startCall(t testing.TB, f *call) *casetest.Recorder {
	m := f.monitor
	ctx, cancel := context.WithCancel(context.WithoutCancel(t.Context()))
	runT := casetest.NewRecorder(ctx, t)
	forwardOnce := sync.OnceFunc(func() { forwardMessages(runT, t, m) })
	t.Cleanup(func() {
		// A function that is stuck stays blocked. It might answer a cancellation with a loop that never pauses.
		if f.isOver.Load() {
			cancel()
		}
		runT.Close()
		forwardOnce()
	})

	config := m.monitoredConfig(f.cluster)
	config.Wrap((&operatorProcess{monitor: m, cluster: f.cluster}).wrap)
	m.disruptReads(f.cluster, config)
	config.Wrap(f.wrap)
	c := s.newCase(t, f.cluster, config, config)
	go func() {
		defer f.isOver.Store(true)
		runT.Call(func() {
			err := s.Run(runT, c)
			must(runT, f.cluster.Do(func(c *sim.Cluster) error {
				f.end(c, err)
				return nil
			}))
		})
		if runT.Failed() {
			forwardOnce()
		}
	}()
	return runT
}

// await advances virtual time until Run has returned, or has waited for returnLimit while no Job made progress. It
// fails the case if a Job still makes progress after limit. The result is nil if Run has failed or skipped the case.
func (f *call) await(t testing.TB, limit time.Duration) (e *ending) {
	for wasOver := false; e == nil && !wasOver && !f.monitor.hasFailed(); {
		wasOver = f.isOver.Load()
		must(t, f.cluster.RunFor(time.Minute))
		must(t, f.cluster.Do(func(c *sim.Cluster) error {
			mayBeUnblocked := f.monitor.stage() == duringJobs && c.Planned() > 0
			if mayBeUnblocked || slices.ContainsFunc(f.jobs, func(r *jobRecord) bool { return c.JobGoesOn(r.Namespace, r.Name) }) {
				f.lastProgress = c.Elapsed()
			}
			if c.Elapsed()-f.lastProgress >= returnLimit {
				f.end(c, errNotReturned)
			}
			e = f.ending
			if e == nil && !wasOver && f.lastProgress > limit {
				return fmt.Errorf("the function's Jobs are still running after %s: set Scenario.For to a longer time", formatDuration(limit))
			}
			return nil
		}))
	}
	return e
}

// watch makes f follow the Jobs that are created in c from now on, and their pods.
func (f *call) watch(c *sim.Cluster) error {
	c.Watch(func(e sim.WatchEvent) {
		if f.ending != nil {
			return
		}
		byRun := f.deletions.Load() > 0
		switch o := e.Object.(type) {
		case *job.Job:
			f.observeJob(c, e, o, byRun)
		case *pod.Pod:
			owner := o.ControllerOf()
			for _, r := range f.jobs {
				if owner != nil && owner.UID == r.UID {
					r.observePod(e, o, byRun)
				}
			}
		}
	})
	return nil
}

// observeJob handles the watch event e, which shows a Job as j. byRun says whether Run is deleting something.
func (f *call) observeJob(c *sim.Cluster, e sim.WatchEvent, j *job.Job, byRun bool) {
	_, isScheduled := j.Annotations[cronjob.ScheduledTimestampAnnotation] // a CronJob has created it
	if e.Type == sim.Added && !isScheduled {
		f.jobs = append(f.jobs, &jobRecord{Job: j})
	}
	for _, r := range f.jobs {
		if r.UID != j.UID {
			continue
		}
		if !r.hasEnded() {
			f.lastProgress = e.At
		}
		r.observeJob(c, e, j, byRun)
	}
}

// end records that Run has returned err. Only the first call has an effect.
func (f *call) end(c *sim.Cluster, err error) {
	if f.ending != nil {
		return
	}
	m := f.monitor
	f.ending = &ending{
		at:            c.Elapsed(),
		err:           err,
		jobs:          f.jobs,
		faults:        slices.Clone(m.faults),
		isDelayed:     m.reads.isDelaying.Load(),
		hasEndedWatch: m.reads.hasEndedWatch(),
	}
	for _, r := range f.jobs {
		if !r.isDeleted {
			r.conclude(c)
		}
		if slices.ContainsFunc(r.removedPods, f.needsPod) {
			f.ending.hasLostPod = true
		}
	}
}

// needsPod reports whether Run has asked for the log of p, or may have looked for p in order to ask.
func (f *call) needsPod(p *pod.Pod) bool {
	_, asked := f.logsAsked.Load(p.Name)
	return asked || p.Status.Phase == pod.Succeeded && f.hasReadPods.Load()
}

// wrap returns a transport for Run's requests. It gives each watch a timeout, and notes the requests that the verdict
// depends on.
func (f *call) wrap(server http.RoundTripper) http.RoundTripper {
	return roundTripper(func(r *http.Request) (*http.Response, error) {
		if r.Method == http.MethodDelete {
			f.deletions.Add(1)
			defer f.deletions.Add(-1)
		}
		request, isRead := parseRead(r)
		if isRead && request.object.Resource == "pods" {
			f.hasReadPods.Store(true)
		}
		if request.subresource == "log" {
			f.logsAsked.Store(request.object.name, nil)
		}
		if request.verb == "watch" {
			r = withWatchTimeout(r)
		}
		return server.RoundTrip(r)
	})
}

// withWatchTimeout returns the watch request r with watchTimeout, unless r has a timeout of its own.
func withWatchTimeout(r *http.Request) *http.Request {
	query := r.URL.Query()
	if seconds, _ := strconv.Atoi(query.Get("timeoutSeconds")); seconds > 0 {
		return r
	}
	query.Set("timeoutSeconds", strconv.Itoa(int(watchTimeout.Seconds())))
	r = r.Clone(r.Context())
	r.URL.RawQuery = query.Encode()
	return r
}
