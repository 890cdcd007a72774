package cronjob

import "github.com/jobsim/jobsim/internal/k8s/field"

// String returns the CronJob as one line of JSON, which shows values instead of pointer addresses.
func (c CronJob) String() string { return field.JSON(c) }

// GoString returns "cronjob.CronJob" followed by the CronJob as JSON. The %#v
// verb uses it, so failed test assertions show readable values.
func (c CronJob) GoString() string { return "cronjob.CronJob" + c.String() }

// String returns the status as one line of JSON, which shows values instead of pointer addresses.
func (s Status) String() string { return field.JSON(s) }

// GoString returns "cronjob.Status" followed by the status as JSON. The %#v
// verb uses it, so failed test assertions show readable values.
func (s Status) GoString() string { return "cronjob.Status" + s.String() }
