package kube

import (
	"cmp"
	"sync"

	jobcontroller "k8s.io/kubernetes/pkg/controller/job"

	"github.com/jobsim/jobsim/internal/conformance/scenario"
)

// limitsLock guards the package variables of Kubernetes' Job controller, such as MaxUncountedPods. Tests that use the
// default values share the lock. A test that changes the values holds the lock exclusively.
var limitsLock sync.RWMutex

// useLimits overrides Job controller variables, such as MaxUncountedPods, with l until release is called.
func useLimits(l scenario.Limits) (release func()) {
	if l == (scenario.Limits{}) {
		limitsLock.RLock()
		return limitsLock.RUnlock
	}
	limitsLock.Lock()
	before := setLimits(l)
	return func() {
		setLimits(before)
		limitsLock.Unlock()
	}
}

// setLimits sets a package variable of the Job controller for each non-zero field of l, and returns all previous values.
func setLimits(l scenario.Limits) (before scenario.Limits) {
	return scenario.Limits{
		MaxPodCreateDeletePerSync: set(&jobcontroller.MaxPodCreateDeletePerSync, l.MaxPodCreateDeletePerSync),
		MaxUncountedPods:          set(&jobcontroller.MaxUncountedPods, l.MaxUncountedPods),
		DefaultPodFailureBackOff:  set(&jobcontroller.DefaultJobPodFailureBackOff, l.DefaultPodFailureBackOff),
		MaxPodFailureBackOff:      set(&jobcontroller.MaxJobPodFailureBackOff, l.MaxPodFailureBackOff),
		SyncJobBatchPeriod:        set(&jobcontroller.SyncJobBatchPeriod, l.SyncJobBatchPeriod),
	}
}

// set stores value in *variable unless value is zero, and returns the variable's previous value.
func set[T comparable](variable *T, value T) (before T) {
	before = *variable
	*variable = cmp.Or(value, before)
	return before
}
