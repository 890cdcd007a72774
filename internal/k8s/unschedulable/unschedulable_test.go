package unschedulable_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/k8s/unschedulable"
)

func anybody(string) bool { return true }

func are(some unschedulable.Reasons) func(string, unschedulable.Reasons) bool {
	return func(_ string, reasons unschedulable.Reasons) bool { return reasons&some != 0 }
}

func refused(reasons unschedulable.Reasons) unschedulable.Refusal {
	return unschedulable.Refusal{Reasons: reasons}
}

func TestRoomIsForTheFirstThatCanHaveIt(t *testing.T) {
	var w unschedulable.Pods[string]
	w.Add("tainted", refused(unschedulable.Tainted))
	w.Add("other", refused(unschedulable.Full))
	w.Add("first", refused(unschedulable.Full|unschedulable.Tainted))
	w.Add("second", refused(unschedulable.Full))
	assert.Equal(t, []string{"first"}, w.Room(func(p string) bool { return p != "other" }))
	assert.Equal(t, []string{"other"}, w.Room(anybody))
	assert.Equal(t, []string{"second"}, w.Room(anybody))
	assert.Empty(t, w.Room(anybody), "no room is missing to the pod that is left")
	assert.Equal(t, []string{"tainted"}, w.Again(are(unschedulable.Tainted)))
}

func TestRoomIsTriedByAllWhoseRefusalIsOutdated(t *testing.T) {
	var w unschedulable.Pods[string]
	w.Outdate()
	w.Add("a", refused(unschedulable.Full))
	w.Add("b", refused(unschedulable.Full))
	assert.Equal(t, []string{"a"}, w.Room(anybody), "nobody waited when the node changed")
	w.Add("c", refused(unschedulable.Cordoned))
	w.Add("d", refused(unschedulable.Full))
	w.Outdate()
	assert.Equal(t, []string{"b", "d"}, w.Room(anybody))
	assert.Empty(t, w.Room(anybody))
}

func TestRemove(t *testing.T) {
	var w unschedulable.Pods[string]
	w.Add("a", refused(unschedulable.Full))
	w.Add("b", refused(unschedulable.Full))
	assert.True(t, w.Remove("b"))
	assert.False(t, w.Remove("b"))
	assert.Equal(t, []string{"a"}, w.Again(are(unschedulable.Cordoned|unschedulable.Full)))
}

// If a retried pod is still unschedulable and its message is unchanged, Retry skips the other pods that have the same
// requirements and message, because they would get the same result.
func TestRetry(t *testing.T) {
	var w unschedulable.Pods[string]
	small := unschedulable.Refusal{Reasons: unschedulable.Full, Of: "1 cpu", Words: "full"}
	large := unschedulable.Refusal{Reasons: unschedulable.Full, Of: "2 cpu", Words: "full"}
	w.Add("tainted", refused(unschedulable.Tainted))
	for _, pod := range []string{"a", "b", "c"} {
		w.Add(pod, small)
		w.Add("large "+pod, large)
	}
	retry := func(room int, words string) (tried []string) {
		w.Retry(nil, func(pod string, r unschedulable.Refusal) (unschedulable.Refusal, bool) {
			tried = append(tried, pod)
			if r.Of == "1 cpu" && room > 0 {
				room--
				return r, false
			}
			r.Words = words
			return r, true
		})
		return tried
	}
	assert.Equal(t, []string{"a", "large a", "b"}, retry(1, "full"), "a has it, so that all others may be refused otherwise")
	assert.Equal(t, []string{"large a", "b"}, retry(0, "full"))
	assert.Equal(t, []string{"large a", "b", "large b", "c", "large c"}, retry(0, "fuller"), "all say what has changed")
	assert.Equal(t, []string{"large a", "b"}, retry(0, "fuller"))
	assert.True(t, w.Remove("large b"))
	assert.Equal(t, []string{"tainted", "large a", "b", "c", "large c"}, w.Again(func(string, unschedulable.Reasons) bool { return true }))
	assert.Empty(t, retry(1, "full"))
}

// If all waiting pods have the same Refusal, Retry stops at the first pod that is still unschedulable.
func TestRetryEndsEarly(t *testing.T) {
	var w unschedulable.Pods[int]
	for i := range 1000 {
		w.Add(i, refused(unschedulable.Full))
	}
	for round := range 10 {
		var tried []int
		w.Retry(nil, func(pod int, r unschedulable.Refusal) (unschedulable.Refusal, bool) {
			tried = append(tried, pod)
			return r, len(tried) > 1
		})
		assert.Equal(t, []int{round, round + 1}, tried)
	}
}

// Pods are ordered by descending priority. Pods of equal priority stay in the order in which they were added.
func TestPriority(t *testing.T) {
	var w unschedulable.Pods[string]
	for i, pod := range []string{"low", "high", "low too", "high too", "middle"} {
		w.Add(pod, unschedulable.Refusal{Priority: []int32{-1, 5, -1, 5, 0}[i]})
	}
	assert.Equal(t, []string{"high", "high too", "middle", "low", "low too"}, w.Again(func(string, unschedulable.Reasons) bool { return true }))
}
