package pod

import "github.com/jobsim/jobsim/internal/field"

// String returns the Pod as one line of JSON, which shows values instead of pointer addresses.
func (p Pod) String() string { return field.JSON(p) }

// GoString returns the type name and the JSON. Failed test assertions print it through %#v.
func (p Pod) GoString() string { return "pod.Pod" + p.String() }

// String returns the status as one line of JSON, which shows values instead of pointer addresses.
func (s Status) String() string { return field.JSON(s) }

// GoString returns the type name and the JSON. Failed test assertions print it through %#v.
func (s Status) GoString() string { return "pod.Status" + s.String() }
