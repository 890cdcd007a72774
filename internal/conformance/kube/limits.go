package kube

import (
	"sync"
	"time"

	jobcontroller "k8s.io/kubernetes/pkg/controller/job"

	"github.com/jobsim/jobsim/internal/conformance/scenario"
)

// limitsLock guards the Job controller's package variables, which the whole process shares. Runs with the
// default values may be concurrent. A run that changes the values holds the lock exclusively.
var limitsLock sync.RWMutex

// useLimits sets the Job controller's package variables to l until release is called.
func useLimits(l scenario.Limits) (release func()) {
	if l == (scenario.Limits{}) {
		limitsLock.RLock()
		return limitsLock.RUnlock
	}
	limitsLock.Lock()
	before := setLimits(limits{
		l.MaxPodCreateDeletePerSync, l.MaxUncountedPods,
		l.DefaultPodFailureBackOff, l.MaxPodFailureBackOff, l.SyncJobBatchPeriod,
	})
	return func() {
		setLimits(before)
		limitsLock.Unlock()
	}
}

// limits holds values for the Job controller's package variables.
type limits struct {
	createDelete, uncounted          int
	backOff, maxBackOff, batchPeriod time.Duration
}

// setLimits sets a package variable for each non-zero field of l, and returns all previous values.
func setLimits(l limits) (before limits) {
	return limits{
		set(&jobcontroller.MaxPodCreateDeletePerSync, l.createDelete),
		set(&jobcontroller.MaxUncountedPods, l.uncounted),
		set(&jobcontroller.DefaultJobPodFailureBackOff, l.backOff),
		set(&jobcontroller.MaxJobPodFailureBackOff, l.maxBackOff),
		set(&jobcontroller.SyncJobBatchPeriod, l.batchPeriod),
	}
}

func set[T comparable](variable *T, value T) (before T) {
	before = *variable
	var zero T
	if value != zero {
		*variable = value
	}
	return before
}
