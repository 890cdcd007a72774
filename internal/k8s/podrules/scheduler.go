package podrules

import "github.com/jobsim/jobsim/pod"

// SchedulerName returns the name of the scheduler that a pod asks for.
func SchedulerName(s *pod.Spec) string {
	if s.Extra == nil || s.Extra.SchedulerName == "" {
		return "default-scheduler"
	}
	return s.Extra.SchedulerName
}
