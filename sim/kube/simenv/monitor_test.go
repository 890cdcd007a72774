package simenv

import (
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

// withMonitor calls f in a bubble, with a monitor that has no trial and no cluster.
func withMonitor(t *testing.T, f func(*testing.T, *monitor)) {
	synctest.Test(t, func(t *testing.T) {
		m := newMonitor(nil)
		m.stop = func() {}
		m.journal = testJournal()
		f(t, m)
		time.Sleep(time.Second) // lets the goroutine of m.fail end
	})
}

// verdictOf returns the verdict and the message of m's failure, or "" if there is none.
func verdictOf(m *monitor) string {
	f := m.firstFailure.Load()
	if f == nil {
		return ""
	}
	return f.verdict + ": " + f.text
}

func fromYAML[T any](t *testing.T, text string) *T {
	value := new(T)
	require.NoError(t, yaml.Unmarshal([]byte(text), value))
	return value
}

func TestTheFirstFailureCountsAndEachStopsTheOperator(t *testing.T) {
	withMonitor(t, func(t *testing.T, m *monitor) {
		var stops atomic.Int32
		m.stop = func() { stops.Add(1) }
		m.fail("first", "number %d", 1)
		synctest.Wait()
		assert.EqualValues(t, 0, stops.Load(), "the operator must settle first")
		m.fail("second", "number %d", 2)
		assert.EqualValues(t, 1, stops.Load(), "an operator that keeps failing never settles")
		time.Sleep(time.Millisecond)
		assert.EqualValues(t, 2, stops.Load())
		assert.Equal(t, "first: number 1", verdictOf(m))
	})
}

func TestWhatIsAWriteLoop(t *testing.T) {
	const (
		maps = "/api/v1/namespaces/default/configmaps"
		loop = "write loop: A client writes in a loop. It sent "
	)
	for name, test := range map[string]struct {
		request string
		times   int
		period  time.Duration
		want    string
	}{
		"49 updates":       {request: "PUT " + maps + "/a", times: 49},
		"50 updates":       {request: "PUT " + maps + "/a", times: 50, want: loop + "50 writes in a row while no pod changed: PUT " + maps + "/a"},
		"slow updates":     {request: "PUT " + maps + "/a", times: 50, period: time.Second},
		"almost slow ones": {request: "PUT " + maps + "/a", times: 50, period: time.Second - 1, want: loop + "50 writes in a row while no pod changed: PUT " + maps + "/a"},
		"999 creations":    {request: "POST " + maps, times: 999},
		"1000 creations":   {request: "POST " + maps, times: 1000, want: loop + "1000 writes in a row while no pod changed: POST " + maps},
		"reads":            {request: "GET " + maps + "/a", times: 50},
		"a repeated event": {request: "PATCH /api/v1/namespaces/default/events/a", times: 50},
	} {
		t.Run(name, func(t *testing.T) {
			withMonitor(t, func(t *testing.T, m *monitor) {
				transport := m.wrap(answering(""))
				r := request(test.request)
				for range test.times {
					next := time.Now().Add(test.period)
					_, err := transport.RoundTrip(r)
					require.NoError(t, err)
					time.Sleep(time.Until(next))
				}
				assert.Equal(t, test.want, verdictOf(m))
			})
		})
	}
}

// answering returns a server that answers each request with 200 and the given body.
func answering(body string) roundTripper {
	return func(*http.Request) (*http.Response, error) { return respond(http.StatusOK, body), nil }
}

func failingServer(*http.Request) (*http.Response, error) { return nil, errBroken }

func TestWritesAreDelayedAfterTenInARow(t *testing.T) {
	withMonitor(t, func(t *testing.T, m *monitor) {
		began := time.Now()
		for range 10 {
			m.countWrite(request("PUT /a"))
		}
		m.countWrite(request("PUT /b"))
		assert.Zero(t, time.Since(began))
		m.countWrite(request("PUT /a"))
		assert.Equal(t, 50*time.Millisecond, time.Since(began))
	})
}

func TestAChangeOfAPodEndsTheStreaksOfOtherObjects(t *testing.T) {
	const pods = "/api/v1/namespaces/shop/pods/"
	for path, want := range map[string]int{
		pods + "a":                             2,
		pods + "a/status":                      2,
		pods + "a-2":                           1,
		"/api/v1/namespaces/shop/configmaps/a": 1,
	} {
		t.Run(path, func(t *testing.T) {
			withMonitor(t, func(t *testing.T, m *monitor) {
				m.extendStreak(path)
				m.observePod(sim.WatchEvent{Type: sim.Modified}, fromYAML[pod.Pod](t, "metadata: {namespace: shop, name: a}"))
				assert.Equal(t, want, m.extendStreak(path))
			})
		})
	}
}

func TestWhichPodsHaveNoJob(t *testing.T) {
	m := newMonitor(nil)
	for _, metadata := range []string{
		"name: bare",
		"name: of-a-job, ownerReferences: [{kind: Job, controller: true}]",
		"name: of-a-backup, ownerReferences: [{kind: Backup, controller: true}]",
	} {
		p := fromYAML[pod.Pod](t, "metadata: {namespace: shop, "+metadata+"}")
		m.observePod(sim.WatchEvent{Type: sim.Added}, p)
		m.observePod(sim.WatchEvent{Type: sim.Modified}, p)
		m.observePod(sim.WatchEvent{Type: sim.Deleted}, p)
	}
	assert.Equal(t, []string{"shop/bare", "shop/of-a-backup"}, m.barePods)
}

func TestWhenAJobCountsAsCreatedAgain(t *testing.T) {
	const (
		complete = "status: {conditions: [{type: Complete, status: 'True'}]}"
		failed   = "status: {conditions: [{type: Failed, status: 'True'}]}"
		again    = "Job created again: Job pay had finished and was deleted at 10m0s. It was created again at "
	)
	for name, test := range map[string]struct {
		deleted string
		after   time.Duration
		want    string
	}{
		"complete, after five minutes": {deleted: complete, after: 5 * time.Minute, want: again + "15m0s."},
		"complete, later":              {deleted: complete, after: 5*time.Minute + 1},
		"failed":                       {deleted: failed},
		"failed with a TTL of 0":       {deleted: failed + ", spec: {ttlSecondsAfterFinished: 0}", want: again + "10m0s."},
		"failed with a TTL of 1":       {deleted: failed + ", spec: {ttlSecondsAfterFinished: 1}"},
		"running with a TTL of 0":      {deleted: "spec: {ttlSecondsAfterFinished: 0}"},
	} {
		t.Run(name, func(t *testing.T) {
			withMonitor(t, func(t *testing.T, m *monitor) {
				observe := func(at time.Duration, event sim.WatchType, uid, rest string) {
					j := fromYAML[job.Job](t, "{metadata: {name: pay, uid: "+uid+"}, "+rest+"}")
					m.observeJob(sim.WatchEvent{At: at, Type: event, Object: j}, j)
				}
				observe(0, sim.Added, uid1, "")
				observe(10*time.Minute, sim.Deleted, uid1, test.deleted)
				observe(10*time.Minute+test.after, sim.Added, uid2, "")
				assert.Equal(t, test.want, verdictOf(m))
			})
		})
	}
}

func TestJobsWithAnotherNameOrNamespaceDiffer(t *testing.T) {
	of := func(metadata string) string {
		return fingerprint(fromYAML[job.Job](t, "metadata: {uid: "+uid1+", "+metadata+"}"))
	}
	assert.NotEqual(t, of("name: a"), of("name: b"))
	assert.NotEqual(t, of("name: a, namespace: x"), of("name: a, namespace: z"))
	assert.Equal(t, of("name: a-1, generateName: a-, labels: {job: a-1}"), of("name: a-2, generateName: a-, labels: {job: a-2}"))
}

func TestWhichWatchEventsAreDropped(t *testing.T) {
	const watchJobs = "GET /apis/batch/v1/namespaces/default/jobs?watch=true"
	event := func(eventType, seconds, finalizers string) string {
		return `{"type":"` + eventType + `","object":{"metadata":{"finalizers":[` + finalizers + `]},` +
			`"spec":{"ttlSecondsAfterFinished":` + seconds + `},"status":{"conditions":[{"type":"Complete","status":"True"}]}}}` + "\n"
	}
	expired := event("MODIFIED", "0", "")
	for name, test := range map[string]struct {
		request, event string
		isDropped      bool
	}{
		"an expired Job":           {watchJobs, expired, true},
		"in all namespaces":        {"GET /apis/batch/v1/jobs?watch=true", expired, true},
		"a foreground deletion":    {watchJobs, event("MODIFIED", "0", `"foregroundDeletion"`), true},
		"the operator's finalizer": {watchJobs, event("MODIFIED", "0", `"example.com/f"`), false},
		"a longer TTL":             {watchJobs, event("MODIFIED", "1", ""), false},
		"the deletion":             {watchJobs, event("DELETED", "0", ""), false},
		"a line that is not JSON":  {watchJobs, "text\n", false},
		"another resource":         {"GET /apis/example.com/v1/jobs?watch=true", expired, false},
		"a list":                   {"GET /apis/batch/v1/jobs", expired, false},
	} {
		t.Run(name, func(t *testing.T) {
			response, err := newMonitor(nil).wrap(answering(test.event + "{}\n")).RoundTrip(request(test.request))
			require.NoError(t, err)
			const limit = 1000 // ends the test if the body never ends
			got, err := io.ReadAll(io.LimitReader(iotest.OneByteReader(response.Body), limit))
			require.NoError(t, err)
			assert.Equal(t, !test.isDropped, strings.HasPrefix(string(got), test.event))
			assert.Equal(t, "{}\n", strings.TrimPrefix(string(got), test.event))
		})
	}
}

func TestAFailedWatchIsPassedOn(t *testing.T) {
	_, err := newMonitor(nil).wrap(roundTripper(failingServer)).RoundTrip(request("GET /apis/batch/v1/jobs?watch=true"))
	assert.ErrorIs(t, err, errBroken)
}
