package kube_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/kubernetes"

	"github.com/jobsim/jobsim/internal/dev/cputime"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
)

func createJobs(t testing.TB, k *kube.Cluster, n int) {
	require.NoError(t, k.Do(func(c *sim.Cluster) error {
		for i := range n {
			require.NoError(t, c.Create(job.New(fmt.Sprint("job-", i), "app:1")))
		}
		return nil
	}))
}

func reasonsOfEvents(c kubernetes.Interface, selector string) (reasons []string) {
	for _, e := range must(c.CoreV1().Events("default").List(ctx, metav1.ListOptions{FieldSelector: selector})).Items {
		reasons = append(reasons, e.Reason)
	}
	return reasons
}

func TestEventsAboutAnObjectFollowEachChange(t *testing.T) {
	k, err := kube.New(sim.Config{EventTTL: time.Hour})
	require.NoError(t, err)
	c := k.Clientset()
	about := func(name string) []string { return reasonsOfEvents(c, "involvedObject.name="+name) }
	assert.Empty(t, about("job-0"))

	createJobs(t, k, 2)
	require.NoError(t, k.Run())
	assert.Equal(t, []string{"SuccessfulCreate", "Completed"}, about("job-0"))
	assert.Equal(t, []string{"Completed"}, reasonsOfEvents(c, "involvedObject.name=job-0,reason=Completed"))
	assert.Equal(t, []string{"Completed"}, reasonsOfEvents(c, "involvedObject.name!=job-0,reason=Completed"))

	own := &corev1.Event{ObjectMeta: metav1.ObjectMeta{Name: "e"}, InvolvedObject: corev1.ObjectReference{Name: "x"}, Reason: "Mine"}
	must(c.CoreV1().Events("other").Create(ctx, own.DeepCopy(), metav1.CreateOptions{}))
	own = must(c.CoreV1().Events("default").Create(ctx, own, metav1.CreateOptions{}))
	assert.Equal(t, []string{"Mine"}, about("x"))
	own.InvolvedObject.Name = "y"
	must(c.CoreV1().Events("default").Update(ctx, own, metav1.UpdateOptions{}))
	assert.Empty(t, about("x"))
	assert.Equal(t, []string{"Mine"}, about("y"))
	require.NoError(t, c.CoreV1().Events("default").Delete(ctx, "e", metav1.DeleteOptions{}))
	assert.Empty(t, about("y"))

	require.NoError(t, k.RunFor(2*time.Hour))
	assert.Empty(t, about("job-0"), "the events have expired")
}

// With ten times as many Jobs, a list of one Job's events and a change of each Job allocate about as much as before.
func TestSelectorsCostWhatTheyMatch(t *testing.T) {
	allocations := func(jobs int) (list, watches float64) {
		k := newCluster(t, nil)
		c := k.Clientset()
		all := watchEachJob(t, c, jobs)
		isWarmUp := true
		watches = testing.AllocsPerRun(1, func() {
			if !isWarmUp {
				createJobs(t, k, jobs)
				require.NoError(t, k.Run())
			}
			isWarmUp = false
		})
		for i, w := range all {
			require.NotEmpty(t, w.ResultChan())
			for len(w.ResultChan()) > 0 {
				assert.Equal(t, fmt.Sprint("job-", i), (<-w.ResultChan()).Object.(metav1.Object).GetName())
			}
		}
		list = testing.AllocsPerRun(1, func() { assert.Len(t, reasonsOfEvents(c, "involvedObject.name=job-3"), 2) })
		return list, watches / float64(jobs)
	}
	list, watches := allocations(20)
	largeList, largeWatches := allocations(200)
	assert.Less(t, largeList, 1.5*list)
	assert.Less(t, largeWatches, 1.5*watches)
}

// watchEachJob opens a watch for each of n names, until the test ends.
func watchEachJob(t testing.TB, c kubernetes.Interface, n int) (all []watch.Interface) {
	for i := range n {
		w := must(c.BatchV1().Jobs("default").Watch(ctx, metav1.ListOptions{FieldSelector: fmt.Sprint("metadata.name=job-", i)}))
		t.Cleanup(w.Stop)
		all = append(all, w)
	}
	return all
}

// BenchmarkQueries reports the processor time to list the events of each of 5,000 Jobs, which should be at most ten
// seconds, and to run 1,000 Jobs that each have a watch.
func BenchmarkQueries(b *testing.B) {
	for name, prepare := range map[string]func(*testing.B, *kube.Cluster) func(){
		"events": func(b *testing.B, k *kube.Cluster) func() {
			createJobs(b, k, 5000)
			require.NoError(b, k.Run())
			c := k.Clientset()
			return func() {
				for i := range 5000 {
					require.Len(b, reasonsOfEvents(c, fmt.Sprint("involvedObject.name=job-", i)), 2)
				}
			}
		},
		"watches": func(b *testing.B, k *kube.Cluster) func() {
			watchEachJob(b, k.Clientset(), 1000)
			createJobs(b, k, 1000)
			return func() { require.NoError(b, k.Run()) }
		},
	} {
		b.Run(name, func(b *testing.B) {
			var used time.Duration
			for b.Loop() {
				run := prepare(b, must(kube.New(sim.Config{})))
				before := cputime.Used()
				run()
				used += cputime.Used() - before
			}
			b.ReportMetric(used.Seconds()/float64(b.N), "s/loop")
			b.ReportMetric(0, "ns/op")
		})
	}
}
