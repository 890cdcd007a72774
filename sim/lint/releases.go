package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/cronjob"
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
	cronJobV1       = feature{since: 21, name: "CronJob in `batch/v1`", before: "Use `batch/v1beta1`."}
	indexedJobs     = feature{since: 22, name: "A Job's `completionMode` and `suspend`", before: "They are dropped."}
	timeZones       = feature{since: 25, name: "`timeZone`", before: dropped}
	failurePolicy   = feature{since: 26, name: "`podFailurePolicy`", before: dropped}
	resizing        = feature{since: 27, name: "Resizing an Indexed Job", before: "`completions` is immutable."} // cannot be detected in a manifest
	perIndex        = feature{since: 29, name: "`backoffLimitPerIndex`, `maxFailedIndexes`, `FailIndex`, `podReplacementPolicy`", before: "They are dropped."}
	sidecars        = feature{since: 29, name: "Native sidecars: `restartPolicy: Always` on an init container", before: "The field is dropped or refused. Without it, the init container blocks the pod."}
	sleepHook       = feature{since: 30, name: "`preStop.sleep`", before: dropped}
	successPolicy   = feature{since: 31, name: "`successPolicy`", before: dropped}
	managedBy       = feature{since: 32, name: "`managedBy`", before: "The field is dropped, so the built-in controller runs the Job."}
	conditionStatus = feature{since: 34, name: "Leaving out `onPodConditions[].status` in a CronJob", before: "The CronJob is refused."}
	restartRules    = feature{since: 35, name: "A container's `restartPolicy` and `restartPolicyRules`", before: "They are dropped in 1.34 and refused before."}
	restartAll      = feature{since: 36, name: "The action `RestartAllContainers`", before: "It is not available."}

	features = []feature{
		cronJobV1, indexedJobs, timeZones, failurePolicy, resizing, perIndex, sidecars,
		sleepHook, successPolicy, managedBy, conditionStatus, restartRules, restartAll,
	}
)

// A featureUse is a field of a manifest that needs a feature.
type featureUse struct {
	feature feature
	path    string
}

// featureUses lists the fields of a manifest that need a feature.
type featureUses []featureUse

// addIf records that the field at path needs the feature, if isUsed is true.
func (uses *featureUses) addIf(isUsed bool, f feature, path string) {
	if isUsed {
		*uses = append(*uses, featureUse{feature: f, path: path})
	}
}

// unsupportedFields reports manifest fields that the targeted Kubernetes release does not support.
func (s *subject) unsupportedFields() ([]Finding, error) {
	if s.release == 0 {
		return nil, nil
	}
	uses := slices.Concat(s.cronJobFeatures(), s.jobFeatures(), s.failurePolicyFeatures(), s.containerFeatures())
	var findings []Finding
	for _, use := range uses {
		f := use.feature
		if s.release >= f.since {
			continue
		}
		markdown := fmt.Sprintf("%s, before 1.%d: %s", f.name, f.since, f.before)
		findings = append(findings, Finding{
			Field:      use.path,
			Message:    fmt.Sprintf("this needs Kubernetes 1.%d, but the target is 1.%d", f.since, s.release),
			Arithmetic: strings.ReplaceAll(markdown, "`", ""),
		})
	}
	return findings, nil
}

// cronJobFeatures returns the features that a CronJob uses outside its Job template, or nil for a Job.
func (s *subject) cronJobFeatures() (uses featureUses) {
	if s.cronJob == nil {
		return nil
	}
	isV1 := s.written.APIVersion == "" || s.written.APIVersion == cronjob.APIVersion
	uses.addIf(isV1, cronJobV1, "apiVersion")
	uses.addIf(s.cronJob.Spec.TimeZone != nil, timeZones, "spec.timeZone")
	return uses
}

// jobFeatures returns the features that the top-level fields of the Job's spec use.
func (s *subject) jobFeatures() (uses featureUses) {
	spec := s.writtenSpec
	path := s.prefix + "spec."
	isIndexed := field.ValueOr(spec.CompletionMode, "") == job.Indexed
	isSuspended := field.ValueOr(spec.Suspend, false)
	uses.addIf(isIndexed, indexedJobs, path+"completionMode")
	uses.addIf(isSuspended, indexedJobs, path+"suspend")
	uses.addIf(spec.PodFailurePolicy != nil, failurePolicy, path+"podFailurePolicy")
	uses.addIf(spec.BackoffLimitPerIndex != nil, perIndex, path+"backoffLimitPerIndex")
	uses.addIf(spec.MaxFailedIndexes != nil, perIndex, path+"maxFailedIndexes")
	uses.addIf(spec.PodReplacementPolicy != nil, perIndex, path+"podReplacementPolicy")
	uses.addIf(spec.SuccessPolicy != nil, successPolicy, path+"successPolicy")
	uses.addIf(spec.ManagedBy != nil, managedBy, path+"managedBy")
	return uses
}

// failurePolicyFeatures returns the features that the rules of the Job's podFailurePolicy use.
func (s *subject) failurePolicyFeatures() (uses featureUses) {
	failures := s.writtenSpec.PodFailurePolicy
	if failures == nil {
		return nil
	}
	// Only a CronJob lacked the default for status. A release without podFailurePolicy drops the whole
	// policy unchecked.
	needsStatus := s.cronJob != nil && s.release >= failurePolicy.since
	for i, rule := range failures.Rules {
		rulePath := fmt.Sprintf("%sspec.podFailurePolicy.rules[%d]", s.prefix, i)
		uses.addIf(rule.Action == job.ActionFailIndex, perIndex, rulePath+".action")
		for k, condition := range rule.OnPodConditions {
			statusPath := fmt.Sprintf("%s.onPodConditions[%d].status", rulePath, k)
			uses.addIf(needsStatus && condition.Status == "", conditionStatus, statusPath)
		}
	}
	return uses
}

// containerFeatures returns the features that the Job's containers use.
func (s *subject) containerFeatures() (uses featureUses) {
	for _, c := range s.containers() {
		hasPreStop := c.Lifecycle != nil && c.Lifecycle.PreStop != nil
		uses.addIf(c.isSidecar(), sidecars, c.path+".restartPolicy")
		uses.addIf(hasPreStop && c.Lifecycle.PreStop.Sleep != nil, sleepHook, c.path+".lifecycle.preStop.sleep")
		uses.addIf(c.overridesRestartPolicy(), restartRules, c.path+".restartPolicy")
		uses.addIf(len(c.RestartPolicyRules) > 0, restartRules, c.path+".restartPolicyRules")
		for i, rule := range c.RestartPolicyRules {
			actionPath := fmt.Sprintf("%s.restartPolicyRules[%d].action", c.path, i)
			uses.addIf(rule.Action == pod.ActionRestartAllContainers, restartAll, actionPath)
		}
	}
	return uses
}
