package correlate_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/k8s/correlate"
)

// Repeated scheduler events about the same revision of a pod form one series, even if their messages differ. The first
// event and its first repeat are written immediately, and later repeats are delayed.
func TestSeries(t *testing.T) {
	var o correlate.Object
	first, isDue := o.Again(event(0, "a"), "1")
	assert.True(t, isDue)
	again, isDue := o.Again(event(60, "b"), "1")
	assert.Same(t, first, again)
	assert.True(t, isDue)
	assert.Equal(t, "a", again.Message)
	again, isDue = o.Again(event(120, "a"), "1")
	assert.Equal(t, int32(3), again.Count)
	assert.False(t, isDue)
	assert.Equal(t, 10*time.Minute, again.Wait(2*time.Minute), "it is forgotten at the first look more than six minutes later")
	other, isDue := o.Again(event(121, "a"), "2")
	assert.NotSame(t, first, other, "the pod has changed")
	assert.True(t, isDue)
	late, _ := o.Again(event(12*60, "a"), "2")
	assert.Equal(t, int32(1), late.Count, "the other was forgotten")
	for at := 13; at < 30; at += 5 {
		late, _ = o.Again(event(at*60, "a"), "2")
	}
	assert.Equal(t, 2*time.Minute, late.Wait(28*time.Minute), "all are written each half hour")
}

// Forget resets the event counts of one source, as if its process had restarted. Other sources keep their counts.
func TestForget(t *testing.T) {
	var o correlate.Object
	for range 30 {
		o.Observe(event(0, "a"))
	}
	kubelet := event(0, "a")
	kubelet.Source = "kubelet"
	o.Observe(kubelet)
	o.Forget("job-controller")
	assert.Equal(t, int32(1), o.Observe(event(1, "a")).Count)
	assert.Equal(t, int32(2), o.Observe(kubelet).Count, "another process goes on")
}
