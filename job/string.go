package job

import "github.com/jobsim/jobsim/internal/field"

// String returns the Job as one line of JSON, which shows values instead of pointer addresses.
func (j Job) String() string { return field.JSON(j) }

// GoString returns the type name and the JSON. Failed test assertions print it through %#v.
func (j Job) GoString() string { return "job.Job" + j.String() }

// String returns the status as one line of JSON, which shows values instead of pointer addresses.
func (s Status) String() string { return field.JSON(s) }

// GoString returns the type name and the JSON. Failed test assertions print it through %#v.
func (s Status) GoString() string { return "job.Status" + s.String() }
