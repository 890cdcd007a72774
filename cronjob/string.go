package cronjob

import "github.com/jobsim/jobsim/internal/field"

// String returns the CronJob as one line of JSON, which shows values instead of pointer addresses.
func (c CronJob) String() string { return field.JSON(c) }

// GoString returns the type name and the JSON. Failed test assertions print it through %#v.
func (c CronJob) GoString() string { return "cronjob.CronJob" + c.String() }

// String returns the status as one line of JSON, which shows values instead of pointer addresses.
func (s Status) String() string { return field.JSON(s) }

// GoString returns the type name and the JSON. Failed test assertions print it through %#v.
func (s Status) GoString() string { return "cronjob.Status" + s.String() }
