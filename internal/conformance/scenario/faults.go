package scenario

import "time"

// Call is a kind of API call that a controller makes.
type Call string

// The calls of the Job controller.
const (
	CreatePod    Call = "create pod"
	PatchPod     Call = "patch pod"
	RemovePod    Call = "delete pod"
	UpdateStatus Call = "update job status"
)

// The calls of the CronJob controller.
const (
	CreateJob           Call = "create job"
	RemoveJob           Call = "delete job"
	UpdateCronJobStatus Call = "update cronjob status"
	// ReadJob and ReadCronJob bypass the cache. The controller reads a Job that is in status.active but not
	// cached, that it is about to replace, or that already has a new Job's name. It reads the CronJob if
	// a running Job is missing from status.active.
	ReadJob     Call = "get job"
	ReadCronJob Call = "get cronjob"
)

// The calls of the TTL controller.
const (
	ReadExpired   Call = "get expired job"
	RemoveExpired Call = "delete expired job"
)

// Fault makes one kind of API call fail for a period.
type Fault struct {
	Call Call
	// The fault applies to calls in the interval [From, From+For).
	From, For time.Duration
	// The first Skip calls succeed, and the next Count calls fail. If Count is 0, all later calls fail.
	Skip, Count int
	// If After is set, the call takes effect but still returns an error.
	After bool
	// Reason is the error's API status reason, such as "Conflict".
	Reason string
}

// messages maps a fault's reason to the API server's error message. The messages name no object,
// because object names differ between jobsim and Kubernetes.
var messages = map[string]string{
	"Conflict":      "Operation cannot be fulfilled: the object has been modified; please apply your changes to the latest version and try again",
	"Timeout":       "Timeout: request did not complete within requested timeout - context deadline exceeded",
	"InternalError": "Internal error occurred: etcdserver: request timed out",
	"Forbidden":     "forbidden: the webhook denied the request",
}

// Message returns the fault's error message.
func (f Fault) Message() string { return messages[f.Reason] }

// Faults decides which API calls fail during one run of a scenario. It counts the calls that match each Fault.
type Faults struct {
	list []Fault
	seen []int
}

// NewFaults returns the Faults of one run of the scenario.
func (s *Scenario) NewFaults() *Faults {
	return &Faults{list: s.Faults, seen: make([]int, len(s.Faults))}
}

// Next counts a call and returns the fault that makes it fail, or nil if it succeeds.
func (f *Faults) Next(now time.Duration, call Call) *Fault {
	for i := range f.list {
		fault := &f.list[i]
		if fault.Call != call || now < fault.From || now >= fault.From+fault.For {
			continue
		}
		n := f.seen[i]
		f.seen[i]++
		if n >= fault.Skip && (fault.Count == 0 || n < fault.Skip+fault.Count) {
			return fault
		}
	}
	return nil
}
