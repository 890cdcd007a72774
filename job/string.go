package job

import "github.com/jobsim/jobsim/internal/k8s/field"

// String returns the Job as one line of JSON, which shows values instead of pointer addresses.
func (j Job) String() string { return field.JSON(j) }

// GoString returns "job.Job" followed by the Job as JSON. The %#v verb uses it,
// so failed test assertions show readable values.
func (j Job) GoString() string { return "job.Job" + j.String() }

// String returns the status as one line of JSON, which shows values instead of pointer addresses.
func (s Status) String() string { return field.JSON(s) }

// GoString returns "job.Status" followed by the status as JSON. The %#v verb
// uses it, so failed test assertions show readable values.
func (s Status) GoString() string { return "job.Status" + s.String() }
