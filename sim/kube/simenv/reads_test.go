package simenv

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
)

func TestWhichRequestsAFaultHits(t *testing.T) {
	for moment, want := range map[string][]*fault{
		"get/jobs/pay":     {readFails},
		"list/pods":        {readFails},
		"watch/configmaps": {readFails},
		"watch/jobs":       {readFails, lateWatch, watchExpires},
		"watch/pods":       {readFails, lateWatch, watchExpires},
		"create/jobs/pay":  {writeFails},
	} {
		var got []*fault
		for _, f := range []*fault{readFails, lateWatch, watchExpires, writeFails} {
			if f.appliesAt(moment) {
				got = append(got, f)
			}
		}
		assert.Equal(t, want, got, moment)
	}
}

func TestWhichDisruptionsActOnReads(t *testing.T) {
	for name, want := range map[string]bool{"read-fails": true, "late-watch": true, "watch-ends": true, "watch-expires": true, "crash": false} {
		assert.Equal(t, want, isReadDisruption(name), name)
	}
}

func TestWhichReadsCanBeDisrupted(t *testing.T) {
	for path, want := range map[string]bool{"/api/v1/pods": true, "/apis/coordination.k8s.io/v1/leases": false, "/apis/batch/v1": false} {
		_, got := parseRead(httptest.NewRequest(http.MethodGet, path, nil))
		assert.Equal(t, want, got, path)
	}
}

func TestWhichRequestsResumeAWatch(t *testing.T) {
	for query, want := range map[string]bool{
		"watch=true&resourceVersion=7":                        true,
		"watch=true&resourceVersion=0":                        false,
		"watch=true":                                          false,
		"resourceVersion=7":                                   false,
		"watch=true&resourceVersion=7&sendInitialEvents=true": false,
	} {
		assert.Equal(t, want, resumesWatch(httptest.NewRequest(http.MethodGet, "/api/v1/pods?"+query, nil)), query)
	}
}

// awaitsPod returns a function that waits until an event of a type other than skipped shows a succeeded pod.
// It gives up if its watch has not started after patience.
func awaitsPod(skipped watch.EventType, patience time.Duration) func(runner) error {
	return func(r runner) error {
		require.NoError(r, r.create("pay", 0))
		ctx, cancel := context.WithCancel(r.Context())
		defer cancel()
		timer := time.AfterFunc(patience, cancel)
		w, err := r.pods.Watch(ctx, metav1.ListOptions{})
		if err != nil {
			return errBroken
		}
		timer.Stop()
		for e := range w.ResultChan() {
			if e.Type != skipped && e.Object.(*corev1.Pod).Status.Phase == corev1.PodSucceeded {
				return nil
			}
		}
		select {}
	}
}

func TestALateWatchOfPods(t *testing.T) {
	const fails, passes = true, false
	late := func(f func(runner) error) *Scenario { return function("succeed after 1m", f, "late-watch") }
	for name, test := range map[string]verdictTest{
		"only changes count":    {late(awaitsPod(watch.Added, time.Hour)), fails, "never returns, as in late-watch@watch/pods"},
		"every event counts":    {late(awaitsPod("", time.Hour)), passes, `late-watch +1 +passes(\n|$)`},
		"the watch is given up": {late(awaitsPod("", 10*time.Second)), passes, `late-watch +1 +passes(\n|$)`},
	} {
		t.Run(name, test.run)
	}
}
