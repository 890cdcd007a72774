package kube_test

import (
	"flag"
	"fmt"
	"runtime"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/tools/cache"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
)

var manyJobs = flag.Int("jobs", 1000, "how many Jobs TestManyJobs runs")

// seen records the events that an informer has delivered.
type seen struct {
	mu        sync.Mutex
	revisions []string // in order of delivery
	complete  int
}

func (s *seen) add(o any) {
	j := o.(*batchv1.Job)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.revisions = append(s.revisions, j.ResourceVersion)
	if condition(j, batchv1.JobComplete) {
		s.complete++
	}
}

func (s *seen) completed() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.complete
}

// An informer delivers every revision of many Jobs in order, even if it falls behind, and leaks no
// goroutine. To run the test at full size with the race detector:
//
//	go test -race -run TestManyJobs . -jobs 10000
func TestManyJobs(t *testing.T) {
	before := runtime.NumGoroutine()
	k := newCluster(t, nil)
	var want []string
	require.NoError(t, k.Do(func(c *sim.Cluster) error {
		c.Watch(func(e sim.WatchEvent) {
			if e.Object.GetTypeMeta().Kind == job.Kind {
				revision, err := strconv.Atoi(e.Object.GetObjectMeta().ResourceVersion)
				assert.NoError(t, err)
				want = append(want, strconv.Itoa(2*revision+2)) // the resourceVersion that clients see; see versions.go
			}
		})
		return nil
	}))
	c := k.Clientset()
	factory := informers.NewSharedInformerFactory(c, 0)
	var have seen
	_, err := factory.Batch().V1().Jobs().Informer().AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc: have.add, UpdateFunc: func(_, o any) { have.add(o) },
	})
	require.NoError(t, err)
	stop := make(chan struct{})
	factory.Start(stop)
	factory.WaitForCacheSync(stop)

	var creators sync.WaitGroup
	for part := range 4 {
		creators.Go(func() {
			for i := part; i < *manyJobs; i += 4 {
				j := pi()
				j.Name = fmt.Sprintf("pi-%05d", i)
				_, err := c.BatchV1().Jobs("default").Create(ctx, j, metav1.CreateOptions{})
				assert.NoError(t, err)
			}
		})
	}
	creators.Wait()
	require.NoError(t, k.Run())
	for have.completed() < *manyJobs { // no deadline, because the duration depends on the machine
		time.Sleep(20 * time.Millisecond)
	}
	close(stop)
	factory.Shutdown()

	assert.Greater(t, len(want), 4**manyJobs)
	assert.Equal(t, want, have.revisions)
	for end := time.Now().Add(time.Minute); runtime.NumGoroutine() > before && time.Now().Before(end); {
		time.Sleep(20 * time.Millisecond)
	}
	assert.LessOrEqual(t, runtime.NumGoroutine(), before, "goroutines that are left")
}
