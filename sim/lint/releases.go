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
	sinceMinor      int    // the first minor version that enables it by default
	name            string // the feature's name, in Markdown
	earlierBehavior string // the behavior of earlier releases
}

const dropped = "The field is dropped."

var (
	cronJobV1                    = feature{sinceMinor: 21, name: "CronJob in `batch/v1`", earlierBehavior: "Use `batch/v1beta1`."}
	indexedJobsAndSuspend        = feature{sinceMinor: 22, name: "A Job's `completionMode` and `suspend`", earlierBehavior: "They are dropped."}
	timeZones                    = feature{sinceMinor: 25, name: "`timeZone`", earlierBehavior: dropped}
	failurePolicy                = feature{sinceMinor: 26, name: "`podFailurePolicy`", earlierBehavior: dropped}
	resizing                     = feature{sinceMinor: 27, name: "Resizing an Indexed Job", earlierBehavior: "`completions` is immutable."} // cannot be detected in a manifest
	perIndexLimitsAndReplacement = feature{sinceMinor: 29, name: "`backoffLimitPerIndex`, `maxFailedIndexes`, `FailIndex`, `podReplacementPolicy`", earlierBehavior: "They are dropped."}
	sidecars                     = feature{sinceMinor: 29, name: "Native sidecars: `restartPolicy: Always` on an init container", earlierBehavior: "The field is dropped or refused. Without it, the init container blocks the pod."}
	sleepHook                    = feature{sinceMinor: 30, name: "`preStop.sleep`", earlierBehavior: dropped}
	successPolicy                = feature{sinceMinor: 31, name: "`successPolicy`", earlierBehavior: dropped}
	managedBy                    = feature{sinceMinor: 32, name: "`managedBy`", earlierBehavior: "The field is dropped, so the built-in controller runs the Job."}
	userNamespaces               = feature{sinceMinor: 33, name: "`hostUsers: false`", earlierBehavior: dropped}
	podResources                 = feature{sinceMinor: 34, name: "A pod's `resources` and `resourceClaims`", earlierBehavior: "They are dropped or refused."}
	optionalConditionStatus      = feature{sinceMinor: 34, name: "Leaving out `onPodConditions[].status` in a CronJob", earlierBehavior: "The CronJob is refused."}
	restartRules                 = feature{sinceMinor: 35, name: "A container's `restartPolicy` and `restartPolicyRules`", earlierBehavior: "They are dropped in 1.34 and refused before."}
	imageVolumes                 = feature{sinceMinor: 35, name: "An `image` volume", earlierBehavior: "It is dropped with its mounts, or refused."}
	envFiles                     = feature{sinceMinor: 35, name: "`fileKeyRef`", earlierBehavior: "It is refused."}
	restartAll                   = feature{sinceMinor: 36, name: "The action `RestartAllContainers`", earlierBehavior: "It is not available."}

	features = []feature{
		cronJobV1, indexedJobsAndSuspend, timeZones, failurePolicy, resizing, perIndexLimitsAndReplacement, sidecars,
		sleepHook, successPolicy, managedBy, userNamespaces, podResources, optionalConditionStatus, restartRules,
		imageVolumes, envFiles, restartAll,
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
	if s.targetMinor == 0 { // the user has named no release
		return nil, nil
	}
	uses := slices.Concat(s.cronJobFeatures(), s.jobFeatures(), s.failurePolicyFeatures(), s.podFeatures(), s.containerFeatures())
	var findings []Finding
	for _, use := range uses {
		f := use.feature
		if s.targetMinor >= f.sinceMinor {
			continue
		}
		// The texts of a feature are in Markdown, because they also make a table in the documentation.
		markdown := fmt.Sprintf("%s, before 1.%d: %s", f.name, f.sinceMinor, f.earlierBehavior)
		findings = append(findings, Finding{
			Field:      use.path,
			Message:    fmt.Sprintf("this needs Kubernetes 1.%d, but the target is 1.%d", f.sinceMinor, s.targetMinor),
			Arithmetic: strings.ReplaceAll(markdown, "`", ""),
		})
	}
	return append(findings, s.refusedStopSignals()...), nil
}

// refusedStopSignals reports each stopSignal in a pod that names no operating system. Earlier releases drop the field.
func (s *subject) refusedStopSignals() (findings []Finding) {
	const sinceMinor = 38
	namesOS := s.extraPodSpec().OS != "" || s.hasPlaceholderAt("spec.template.spec.os")
	if s.targetMinor < sinceMinor || namesOS || s.inputObject == nil {
		return nil
	}
	for _, path := range s.inputObject.DroppedFields {
		if strings.HasSuffix(path, ".lifecycle.stopSignal") {
			message := fmt.Sprintf("Kubernetes 1.%d refuses this field without os.name; for a Linux image, add os: {name: linux} to the pod's spec", s.targetMinor)
			findings = append(findings, Finding{Field: path, Message: message, Arithmetic: "earlier releases drop stopSignal"})
		}
	}
	return findings
}

// cronJobFeatures returns the fields of a CronJob, outside its Job template, that older Kubernetes
// releases do not support. It returns nil for a Job.
func (s *subject) cronJobFeatures() (uses featureUses) {
	if s.cronJob == nil {
		return nil
	}
	isV1 := s.writtenType.APIVersion == "" || s.writtenType.APIVersion == cronjob.APIVersion // batch/v1
	uses.addIf(isV1, cronJobV1, "apiVersion")
	uses.addIf(s.cronJob.Spec.TimeZone != nil, timeZones, "spec.timeZone")
	return uses
}

// jobFeatures returns the top-level fields of the Job's spec that older Kubernetes releases do not
// support, each with the feature that it needs.
func (s *subject) jobFeatures() (uses featureUses) {
	spec := s.specWithoutDefaults
	path := s.jobPathPrefix + "spec."
	isIndexed := field.ValueOr(spec.CompletionMode, "") == job.Indexed
	isSuspended := field.ValueOr(spec.Suspend, false)
	uses.addIf(isIndexed, indexedJobsAndSuspend, path+"completionMode")
	uses.addIf(isSuspended, indexedJobsAndSuspend, path+"suspend")
	uses.addIf(spec.PodFailurePolicy != nil, failurePolicy, path+"podFailurePolicy")
	uses.addIf(spec.BackoffLimitPerIndex != nil, perIndexLimitsAndReplacement, path+"backoffLimitPerIndex")
	uses.addIf(spec.MaxFailedIndexes != nil, perIndexLimitsAndReplacement, path+"maxFailedIndexes")
	uses.addIf(spec.PodReplacementPolicy != nil, perIndexLimitsAndReplacement, path+"podReplacementPolicy")
	uses.addIf(spec.SuccessPolicy != nil, successPolicy, path+"successPolicy")
	uses.addIf(spec.ManagedBy != nil, managedBy, path+"managedBy")
	return uses
}

// failurePolicyFeatures returns the fields in the Job's podFailurePolicy rules that older Kubernetes
// releases do not support, each with the feature that it needs.
func (s *subject) failurePolicyFeatures() (uses featureUses) {
	failures := s.specWithoutDefaults.PodFailurePolicy
	if failures == nil {
		return nil
	}
	// Older releases refuse a CronJob, but not a Job, that omits onPodConditions[].status. A release
	// that predates podFailurePolicy drops the whole policy instead, so the omission does no harm there.
	mayRequireStatus := s.cronJob != nil && s.targetMinor >= failurePolicy.sinceMinor
	for i, rule := range failures.Rules {
		rulePath := fmt.Sprintf("%sspec.podFailurePolicy.rules[%d]", s.jobPathPrefix, i)
		uses.addIf(rule.Action == job.ActionFailIndex, perIndexLimitsAndReplacement, rulePath+".action")
		for k, condition := range rule.OnPodConditions {
			statusPath := fmt.Sprintf("%s.onPodConditions[%d].status", rulePath, k)
			uses.addIf(mayRequireStatus && condition.Status == "", optionalConditionStatus, statusPath)
		}
	}
	return uses
}

// podFeatures returns the fields of the pod's spec, outside its containers, that older Kubernetes releases
// do not support, each with the feature that it needs.
func (s *subject) podFeatures() (uses featureUses) {
	spec := s.extraPodSpec()
	path := s.jobPathPrefix + "spec.template.spec."
	resources := field.ValueOr(spec.Resources, pod.ResourceRequirements{})
	hasClaims := spec.ResourceClaims != "" && spec.ResourceClaims != "[]"
	uses.addIf(!field.ValueOr(spec.HostUsers, true), userNamespaces, path+"hostUsers")
	uses.addIf(len(resources.Limits)+len(resources.Requests) > 0, podResources, path+"resources")
	uses.addIf(hasClaims, podResources, path+"resourceClaims")
	for i, v := range spec.Volumes {
		uses.addIf(v.Image != nil, imageVolumes, fmt.Sprintf("%svolumes[%d].image", path, i))
	}
	return uses
}

// containerFeatures returns the fields of the Job's containers that older Kubernetes releases do not
// support, each with the feature that it needs.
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
		for i, variable := range c.Env {
			isFromFile := variable.ValueFrom != nil && variable.ValueFrom.FileKeyRef != nil
			uses.addIf(isFromFile, envFiles, fmt.Sprintf("%s.env[%d].valueFrom.fileKeyRef", c.path, i))
		}
	}
	return uses
}
