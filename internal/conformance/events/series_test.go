package events

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/events"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/correlate"
)

// TestSeries compares correlate.Series with the scheduler's event recorder. It reports events about a
// pod that changes occasionally, and compares the stored events just after each report.
func TestSeries(t *testing.T) {
	repeats := 0
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 0))
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			server := &eventServer{began: began}
			ctx, cancel := context.WithCancel(t.Context())
			broadcaster := events.NewBroadcaster(server)
			require.NoError(t, broadcaster.StartRecordingToSinkWithContext(ctx))
			recorder := broadcaster.NewRecorder(scheme.Scheme, "default-scheduler")
			ours, revision := &series{}, 1
			for range 1 + r.IntN(40) {
				gaps := []time.Duration{time.Minute, time.Minute, 8 * time.Minute, 40 * time.Minute}
				time.Sleep(time.Duration(1+r.Int64N(int64(gaps[r.IntN(len(gaps))]/time.Microsecond))) * time.Microsecond)
				if r.IntN(10) < 3 {
					revision++
				}
				note := fmt.Sprint("note ", r.IntN(3))
				pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "a", ResourceVersion: strconv.Itoa(revision)}}
				recorder.Eventf(pod, nil, corev1.EventTypeWarning, "FailedScheduling", "Scheduling", "%s", note)
				synctest.Wait()
				ours.report(time.Since(began), strconv.Itoa(revision), note)
				require.Equal(t, server.written, ours.written, "seed %d", seed)
			}
			time.Sleep(time.Hour)
			ours.wait(time.Since(began))
			require.Equal(t, server.written, ours.written, "seed %d", seed)
			for _, e := range ours.written {
				repeats += int(e.count) - 1
			}
			cancel()
			broadcaster.Shutdown()
		})
	}
	require.NotZero(t, repeats)
}

// noted is an event as stored in the API server.
type noted struct {
	note        string
	first, last time.Duration
	count       int32
}

// eventServer is a fake API server that stores the real recorder's events.
type eventServer struct {
	began   time.Time
	names   []string
	written []noted
}

// Create implements events.EventSink.
func (s *eventServer) Create(_ context.Context, e *eventsv1.Event) (*eventsv1.Event, error) {
	at := e.EventTime.Sub(s.began)
	s.names, s.written = append(s.names, e.Name), append(s.written, noted{e.Note, at, at, 1})
	return e, nil
}

// Update implements events.EventSink. It panics, because the recorder only creates and patches events.
func (*eventServer) Update(context.Context, *eventsv1.Event) (*eventsv1.Event, error) {
	panic("an update")
}

// Patch implements events.EventSink.
func (s *eventServer) Patch(_ context.Context, e *eventsv1.Event, data []byte) (*eventsv1.Event, error) {
	patch := &eventsv1.Event{}
	if err := json.Unmarshal(data, patch); err != nil {
		return nil, err
	}
	for i, name := range s.names {
		if name == e.Name {
			s.written[i].count, s.written[i].last = patch.Series.Count, patch.Series.LastObservedTime.Sub(s.began)
		}
	}
	return e, nil
}

// series drives correlate.Series the way a simulated cluster does, and stores the resulting events.
type series struct {
	object  correlate.Object
	written []noted
	planned map[*correlate.Series]time.Duration
}

func (s *series) report(at time.Duration, revision, note string) {
	s.wait(at)
	one, isDue := s.object.Again(correlate.Event{EventNote: jobsim.EventNote{Type: jobsim.EventWarning, Reason: "FailedScheduling", Message: note}, At: at}, revision)
	switch {
	case isDue:
		s.write(one)
	case !one.IsPlanned:
		if s.planned == nil {
			s.planned = map[*correlate.Series]time.Duration{}
		}
		one.IsPlanned, s.planned[one] = true, at+one.Wait(at)
	}
}

// wait performs the delayed writes that are due by the given time.
func (s *series) wait(until time.Duration) {
	for one, at := range s.planned {
		for ; at <= until && one.Wait(at) > 0; at += one.Wait(at) {
		}
		s.planned[one] = at
		if at <= until {
			s.write(one)
			one.IsPlanned = false
			delete(s.planned, one)
		}
	}
}

func (s *series) write(one *correlate.Series) {
	if one.Record == 0 {
		s.written = append(s.written, noted{})
		one.Record = len(s.written)
	}
	s.written[one.Record-1] = noted{one.Message, one.First, one.Last, one.Count}
}
