package kube_test

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/jobsim/jobsim/sim/workload"
)

// A list followed by a watch yields the same events as a later list: simulated events, their
// repeats and clients' events. This holds even if the reader is more than 100 events behind.
func TestWatchOfEvents(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := newCluster(t, nil)
		events, j := k.Clientset().CoreV1().Events("default"), pi()
		j.Spec.Completions = new(int32(40))
		require.NoError(t, k.Tracker().Add(j))
		require.NoError(t, k.RunFor(time.Second))
		first, err := events.List(ctx, metav1.ListOptions{})
		require.NoError(t, err)
		require.NoError(t, k.RunFor(time.Minute))
		w, err := events.Watch(ctx, metav1.ListOptions{ResourceVersion: first.ResourceVersion})
		require.NoError(t, err)
		require.NoError(t, k.Run())
		_, err = events.Create(ctx, &corev1.Event{ObjectMeta: metav1.ObjectMeta{Name: "mine"}}, metav1.CreateOptions{})
		require.NoError(t, err)

		time.AfterFunc(time.Second, w.Stop)
		seen := first.Items
		for change := range w.ResultChan() {
			e := *change.Object.(*corev1.Event)
			if change.Type == watch.Added {
				seen = append(seen, e)
			} else {
				seen[slices.IndexFunc(seen, func(old corev1.Event) bool { return old.Name == e.Name })] = e
			}
		}
		last, err := events.List(ctx, metav1.ListOptions{})
		require.NoError(t, err)
		require.Greater(t, len(seen), 100)
		assert.Equal(t, last.Items, seen)

		some, err := events.Watch(ctx, metav1.ListOptions{FieldSelector: "metadata.name=mine"})
		require.NoError(t, err)
		defer some.Stop()
		require.NoError(t, events.Delete(ctx, "mine", metav1.DeleteOptions{}))
		assert.Equal(t, watch.Added, (<-some.ResultChan()).Type)
		assert.Equal(t, watch.Deleted, (<-some.ResultChan()).Type)
	})
}

// A watch can resume from the resourceVersion of any event, including a repeated one, as a RetryWatcher does.
func TestVersionsOfEvents(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := newCluster(t, workload.ImageCannotBePulled())
		events := k.Clientset().CoreV1().Events("default")
		first, err := events.List(ctx, metav1.ListOptions{})
		require.NoError(t, err)
		require.NoError(t, k.Tracker().Add(pi()))
		require.NoError(t, k.RunFor(time.Minute))
		all, err := events.Watch(ctx, metav1.ListOptions{ResourceVersion: first.ResourceVersion})
		require.NoError(t, err)
		defer all.Stop()
		for change := <-all.ResultChan(); ; {
			e := change.Object.(*corev1.Event)
			again, err := events.Watch(ctx, metav1.ListOptions{ResourceVersion: e.ResourceVersion})
			require.NoError(t, err)
			change = <-again.ResultChan()
			again.Stop()
			require.Equal(t, <-all.ResultChan(), change)
			if e.Count > 1 {
				return
			}
		}
	})
}
