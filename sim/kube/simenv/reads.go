package simenv

import (
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/kube"
)

// These faults hit a read.
var (
	readFails    = &fault{name: "read-fails", text: "the API server fails"}
	lateWatch    = &fault{name: "late-watch", text: "the Job finishes before the API server gets"}
	watchExpires = &fault{name: "watch-expires", text: "the API server restarts, and forgets old resource versions, 2s after"}
)

// expiryDelay is how long a watch lasts if watchExpires hits it.
const expiryDelay = 2 * time.Second

// watchEnds is the name of the disruption that ends all open watches.
const watchEnds = "watch-ends"

// errNothingToDisrupt makes the search leave a case out.
var errNothingToDisrupt = &sim.APIError{Message: "there is nothing to disrupt"}

// appliesAt reports whether f can hit the request of the named moment, such as "get/jobs/pay".
func (f *fault) appliesAt(moment string) bool {
	r := parseMoment(moment)
	isRead := r.verb == "get" || r.verb == "list" || r.verb == "watch"
	switch f {
	case readFails:
		return isRead
	case lateWatch, watchExpires:
		return r.verb == "watch" && isJobOrPod(r.resource)
	}
	return !isRead
}

func isJobOrPod(resource string) bool { return resource == "jobs" || resource == "pods" }

// A stage says how far the Jobs of a case have come.
type stage int

const (
	beforeJobs stage = iota
	duringJobs
	afterJobs
)

// A read is a request that changes nothing. Two reads are equal if one only repeats the other, as a poll does.
type read struct {
	action
	labelSelector, fieldSelector string
	// stage tells apart the reads that check for an earlier Job, wait for the Job, and fetch its result.
	stage stage
}

// parseRead returns the read that r asks for, without its stage. It reports false if r is a write or a request for
// discovery, and for the reads of leases.
func parseRead(r *http.Request) (read, bool) {
	object, subresource, ok := parsePath(r.URL.Path)
	if !ok || r.Method != http.MethodGet || object.Resource == "leases" {
		return read{}, false
	}
	verb := "get"
	if isWatch(r) {
		verb = "watch"
	} else if object.name == "" {
		verb = "list"
	}
	query := r.URL.Query()
	return read{
		action:        action{verb: verb, object: object, subresource: subresource},
		labelSelector: query.Get("labelSelector"),
		fieldSelector: query.Get("fieldSelector"),
	}, true
}

// A readDisruptor injects the faults of one case into reads and watches. It is safe for concurrent use.
type readDisruptor struct {
	monitor *monitor
	// unwatched is the set of the resources whose watch the server has ended, and the client has not started again.
	unwatched sync.Map
	// isDelaying is set while lateWatch holds a request back. It stays set if the client cancels the request.
	isDelaying atomic.Bool
	watches    sync.Map // the set of each *openWatch
	// expired is the set of the resources whose watch watchExpires has ended, and that the client has not read since.
	expired       sync.Map
	hasSentExpiry atomic.Bool
}

// hasOpenWatch reports whether the client is watching something.
func (d *readDisruptor) hasOpenWatch() bool {
	for range d.watches.Range {
		return true
	}
	return false
}

// hasEndedWatch reports whether the server has ended a watch that the client has not started again.
func (d *readDisruptor) hasEndedWatch() bool {
	for range d.unwatched.Range {
		return true
	}
	return false
}

// wrap returns a transport that passes requests on to server, the API server of k, unless a fault hits them.
func (d *readDisruptor) wrap(k *kube.Cluster, server http.RoundTripper) http.RoundTripper {
	return roundTripper(func(r *http.Request) (*http.Response, error) {
		request, ok := parseRead(r)
		if !ok || r.Context().Err() != nil {
			return server.RoundTrip(r)
		}
		if isWatch(r) {
			d.unwatched.Delete(request.object.Resource)
		}
		f, err := d.faultFor(k, request)
		if f == lateWatch && err == nil {
			err = d.awaitJobs(k, r)
		}
		if err != nil {
			return nil, err
		}
		if f == readFails {
			return failedResponse(r, http.StatusInternalServerError, metav1.StatusReasonInternalError, "Internal error occurred"), nil
		}
		if _, isExpired := d.expired.Load(request.object.Resource); isExpired && resumesWatch(r) {
			return d.expire(r), nil
		}
		d.expired.Delete(request.object.Resource)
		if f == watchExpires {
			r = withWatchTimeout(r, expiryDelay)
		}
		response, err := server.RoundTrip(r)
		if err == nil && isWatch(r) {
			w := &openWatch{ReadCloser: response.Body, disruptor: d, resource: request.object.Resource, expires: f == watchExpires}
			d.watches.Store(w, nil)
			response.Body = w
		}
		return response, err
	})
}

// resumesWatch reports whether r asks only for the changes since some resource version.
func resumesWatch(r *http.Request) bool {
	query := r.URL.Query()
	version := query.Get("resourceVersion")
	return isWatch(r) && version != "" && version != "0" && query.Get("sendInitialEvents") != "true"
}

// expire answers the watch r as kube-apiserver does if the resource version is too old: with a single error event.
func (d *readDisruptor) expire(r *http.Request) *http.Response {
	if isRepeat := d.hasSentExpiry.Swap(true); isRepeat {
		time.Sleep(time.Second) // a client that repeats the request without a pause would stop virtual time
	}
	response := failedResponse(r, http.StatusGone, metav1.StatusReasonExpired, "too old resource version")
	event := io.MultiReader(strings.NewReader(`{"type":"ERROR","object":`), response.Body, strings.NewReader("}\n"))
	response.StatusCode = http.StatusOK
	response.Body = io.NopCloser(event)
	return response
}

// faultFor returns the fault that the case injects into the request, or nil if there is none. A request that
// repeats an earlier one never gets a fault.
func (d *readDisruptor) faultFor(k *kube.Cluster, request read) (*fault, error) {
	err := k.Do(func(*sim.Cluster) error {
		request.stage = d.monitor.stage()
		return nil
	})
	if err != nil {
		return nil, err
	}
	moment, isDistinct := d.monitor.journal.beginRead(request)
	if !isDistinct {
		return nil, nil
	}
	return d.monitor.faultAt(k, moment)
}

// awaitJobs sleeps until no Job of k can make progress, or until the client cancels its request r.
func (d *readDisruptor) awaitJobs(k *kube.Cluster, r *http.Request) error {
	d.isDelaying.Store(true)
	for pause, goesOn := time.Second, true; goesOn; {
		select {
		case <-time.After(pause):
		case <-r.Context().Done():
			return r.Context().Err()
		}
		err := k.Do(func(c *sim.Cluster) error {
			goesOn = d.monitor.someJobGoesOn(c)
			next, _ := c.Next()
			pause = max(next-c.Elapsed(), time.Second)
			return nil
		})
		if err != nil {
			return err
		}
	}
	d.isDelaying.Store(false)
	return nil
}

// endWatches ends all open watches without an error, as an API server does when it shuts down.
func (d *readDisruptor) endWatches() error {
	var err error = errNothingToDisrupt
	// The watches are collected first, because a client may start a new watch as soon as one is closed.
	var open []*openWatch
	for key := range d.watches.Range {
		w := key.(*openWatch)
		d.unwatched.Store(w.resource, nil)
		open = append(open, w)
	}
	for _, w := range open {
		err = w.Close()
	}
	return err
}

// An openWatch is the body of a watch that a readDisruptor can end.
type openWatch struct {
	io.ReadCloser
	disruptor *readDisruptor
	resource  string
	expires   bool // whether watchExpires has hit the watch
}

// Read implements io.Reader. It notes if the watch has timed out.
func (w *openWatch) Read(p []byte) (int, error) {
	n, err := w.ReadCloser.Read(p)
	if err != nil {
		_, wasOpen := w.disruptor.watches.LoadAndDelete(w)
		if wasOpen && err == io.EOF {
			w.disruptor.unwatched.Store(w.resource, nil)
			if w.expires {
				w.disruptor.expired.Store(w.resource, nil)
			}
		}
	}
	return n, err
}

// Close implements io.Closer.
func (w *openWatch) Close() error {
	w.disruptor.watches.Delete(w)
	return w.ReadCloser.Close()
}

// watchEndsDisruption returns the disruption that ends the watches of the running case.
func (x *exploration) watchEndsDisruption() explore.Disruption {
	end := func(*sim.Cluster, explore.Target) error { return x.currentMonitor.Load().reads.endWatches() }
	return explore.Disruption{Name: watchEnds, Text: "the API server ends all watches", On: explore.EachJob, Do: end}
}

// isReadDisruption reports whether the disruption of that name acts on reads or watches.
func isReadDisruption(name string) bool {
	return name == readFails.name || name == lateWatch.name || name == watchExpires.name || name == watchEnds
}
