package lint

import (
	"fmt"
	"strings"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/apikinds"
)

// everyMinute finds a schedule that restricts the hour but not the minute. It accepts a plain range
// of hours, as in "* 9-17 * * *", where every minute is probably meant.
func (s *subject) everyMinute() *Finding {
	if s.cronJob == nil {
		return nil
	}
	schedule := s.cronJob.Spec.Schedule
	fields := strings.Fields(schedule)
	if len(fields) != 5 || fields[0] != "*" {
		return nil
	}
	hour := fields[1]
	if hour == "*" || hour == "?" || strings.Contains(hour, "-") && !strings.Contains(hour, "/") {
		return nil
	}
	return &Finding{
		Field:      "spec.schedule",
		Message:    fmt.Sprintf("the schedule fires every minute of each hour that it names; for one run in each, write %q", "0 "+strings.Join(fields[1:], " ")),
		Arithmetic: fmt.Sprintf("the minute field of %q is *, which matches 60 minutes", schedule),
	}
}

// forbidNoDeadline finds a Forbid policy under which nothing ends a Job that hangs.
func (s *subject) forbidNoDeadline() *Finding {
	if s.cronJob == nil || s.cronJob.Spec.ConcurrencyPolicy != cronjob.ForbidConcurrent ||
		s.job.Spec.ActiveDeadlineSeconds != nil || s.job.Spec.Template.Spec.ActiveDeadlineSeconds != nil {
		return nil
	}
	return &Finding{
		Field:      "spec.concurrencyPolicy",
		Message:    "with Forbid, one Job that hangs blocks all later runs; set spec.jobTemplate.spec.activeDeadlineSeconds",
		Arithmetic: "neither the Job nor its pods have activeDeadlineSeconds, and startingDeadlineSeconds never ends a Job",
	}
}

// removedAPI finds an apiVersion that no current API server has.
func (s *subject) removedAPI() *Finding {
	release := apikinds.RemovedIn(s.written.APIVersion, s.written.Kind)
	if release == "" {
		return nil
	}
	return &Finding{
		Field:      "apiVersion",
		Message:    fmt.Sprintf("a current cluster refuses this manifest; write a %s of batch/v1", s.kind),
		Arithmetic: fmt.Sprintf("%s %s was removed in Kubernetes %s", s.written.APIVersion, s.written.Kind, release),
	}
}
