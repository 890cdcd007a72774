package lint

import (
	"fmt"
	"strings"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// A feature is a Job or CronJob feature that older Kubernetes releases lack. A test generates the
// first table in docs/kubernetes-versions.md from these values.
type feature struct {
	since  int    // the first minor version that enables it by default
	name   string // the feature's name, in Markdown
	before string // the behavior of earlier releases
}

const dropped = "The field is dropped."

var (
	cronJobV1       = feature{21, "CronJob in `batch/v1`", "Use `batch/v1beta1`."}
	indexedJobs     = feature{22, "A Job's `completionMode` and `suspend`", "They are dropped."}
	timeZones       = feature{25, "`timeZone`", dropped}
	failurePolicy   = feature{26, "`podFailurePolicy`", dropped}
	resizing        = feature{27, "Resizing an Indexed Job", "`completions` is immutable."} // cannot be detected in a manifest
	perIndex        = feature{29, "`backoffLimitPerIndex`, `maxFailedIndexes`, `FailIndex`, `podReplacementPolicy`", "They are dropped."}
	sidecars        = feature{29, "Native sidecars: `restartPolicy: Always` on an init container", "The field is dropped or refused. Without it, the init container blocks the pod."}
	sleepHook       = feature{30, "`preStop.sleep`", dropped}
	successPolicy   = feature{31, "`successPolicy`", dropped}
	managedBy       = feature{32, "`managedBy`", "The field is dropped, so the built-in controller runs the Job."}
	conditionStatus = feature{34, "Leaving out `onPodConditions[].status` in a CronJob", "The CronJob is refused."}
	restartRules    = feature{35, "A container's `restartPolicy` and `restartPolicyRules`", "They are dropped in 1.34 and refused before."}
	restartAll      = feature{36, "The action `RestartAllContainers`", "It is not available."}

	features = []feature{
		cronJobV1, indexedJobs, timeZones, failurePolicy, resizing, perIndex, sidecars,
		sleepHook, successPolicy, managedBy, conditionStatus, restartRules, restartAll,
	}
)

// unsupportedFields reports manifest fields that the targeted Kubernetes release does not support.
func (s *subject) unsupportedFields() (list []Finding, _ error) {
	if s.release == 0 {
		return nil, nil
	}
	use := func(f feature, path string, isUsed bool) {
		if isUsed && s.release < f.since {
			list = append(list, Finding{
				Field:      path,
				Message:    fmt.Sprintf("this needs Kubernetes 1.%d, but the target is 1.%d", f.since, s.release),
				Arithmetic: strings.ReplaceAll(fmt.Sprintf("%s, before 1.%d: %s", f.name, f.since, f.before), "`", ""),
			})
		}
	}
	if s.cronJob != nil {
		use(cronJobV1, "apiVersion", s.written.APIVersion == "" || s.written.APIVersion == "batch/v1")
		use(timeZones, "spec.timeZone", s.cronJob.Spec.TimeZone != nil)
	}
	spec, at := s.writtenSpec, s.prefix+"spec."
	use(indexedJobs, at+"completionMode", field.ValueOr(spec.CompletionMode, "") == job.Indexed)
	use(indexedJobs, at+"suspend", field.ValueOr(spec.Suspend, false))
	use(failurePolicy, at+"podFailurePolicy", spec.PodFailurePolicy != nil)
	use(perIndex, at+"backoffLimitPerIndex", spec.BackoffLimitPerIndex != nil)
	use(perIndex, at+"maxFailedIndexes", spec.MaxFailedIndexes != nil)
	use(perIndex, at+"podReplacementPolicy", spec.PodReplacementPolicy != nil)
	use(successPolicy, at+"successPolicy", spec.SuccessPolicy != nil)
	use(managedBy, at+"managedBy", spec.ManagedBy != nil)
	for i, rule := range field.ValueOr(spec.PodFailurePolicy, job.PodFailurePolicy{}).Rules {
		at := fmt.Sprintf("%spodFailurePolicy.rules[%d].", at, i)
		use(perIndex, at+"action", rule.Action == job.ActionFailIndex)
		for k, c := range rule.OnPodConditions { // a release without the policy drops it unchecked
			use(conditionStatus, fmt.Sprintf("%sonPodConditions[%d].status", at, k), s.cronJob != nil && c.Status == "" && s.release >= failurePolicy.since)
		}
	}
	for _, c := range s.containers() {
		use(sidecars, c.path+".restartPolicy", c.isSidecar())
		use(sleepHook, c.path+".lifecycle.preStop.sleep", c.Lifecycle != nil && c.Lifecycle.PreStop != nil && c.Lifecycle.PreStop.Sleep != nil)
		use(restartRules, c.path+".restartPolicy", c.RestartPolicy != nil && !c.isSidecar())
		use(restartRules, c.path+".restartPolicyRules", len(c.RestartPolicyRules) > 0)
		for i, rule := range c.RestartPolicyRules {
			use(restartAll, fmt.Sprintf("%s.restartPolicyRules[%d].action", c.path, i), rule.Action == pod.ActionRestartAllContainers)
		}
	}
	return list, nil
}
