package pod

import "github.com/jobsim/jobsim/internal/k8s/field"

// String returns the Pod as one line of JSON, which shows values instead of pointer addresses.
func (p Pod) String() string { return field.JSON(p) }

// GoString returns "pod.Pod" followed by the Pod as JSON. The %#v verb uses it,
// so failed test assertions show readable values.
func (p Pod) GoString() string { return "pod.Pod" + p.String() }

// String returns the status as one line of JSON, which shows values instead of pointer addresses.
func (s Status) String() string { return field.JSON(s) }

// GoString returns "pod.Status" followed by the status as JSON. The %#v verb
// uses it, so failed test assertions show readable values.
func (s Status) GoString() string { return "pod.Status" + s.String() }
