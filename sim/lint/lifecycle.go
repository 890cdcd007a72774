package lint

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/input/inventory"
	"github.com/jobsim/jobsim/internal/k8s/field"
)

// These are the annotations with which Flux and Argo CD change how they apply an object.
const (
	fluxPrefix      = "kustomize.toolkit.fluxcd.io/"
	argoSyncOptions = "argocd.argoproj.io/sync-options"
)

// versionedName matches a name that seems to have a revision, version, time or hash in it.
var versionedName = regexp.MustCompile(`[-.]v?\d+([-.]|$)|-[a-z]*\d[a-z\d]{3,}$|-[a-z\d]{3,}\d[a-z]*$|\d{4}`)

// keepsItsName reports whether the next Helm release or Argo CD sync is likely to give the Job the
// same name. A name such as migrate-1, which seems to hold a revision, version, time or hash, is
// likely to change.
func (s *subject) keepsItsName() bool {
	isNameKnown := s.meta.Name != "" && !s.hasPlaceholderAt("metadata.name")
	return isNameKnown && !versionedName.MatchString(s.meta.Name)
}

// failedHookStays reports a Helm or Argo CD hook whose Job is deleted only if it succeeds. A failed
// Job then stays, and the next install or upgrade cannot create a Job of the same name.
func (s *subject) failedHookStays() *Finding {
	if !s.isJobFromInput() || !isHook(s.inputObject) {
		return nil
	}
	if !s.keepsItsName() || !isDeletedOnlyOnSuccess(s.inputObject) {
		return nil
	}
	ttl, hasTTL := s.ttl()
	if hasTTL && ttl <= helmHookTimeout {
		return nil // the TTL is so short that the Job is probably gone before the next attempt
	}
	deleter := helm
	key := helmDeletePolicy
	remedy := "before-hook-creation"
	if s.inputObject.Annotations[argoDeletePolicy] != "" {
		deleter = argoCD
		key = argoDeletePolicy
		remedy = "BeforeHookCreation"
	}
	found := &Finding{
		Field:   annotationField("", key),
		Message: "if this hook fails, its Job stays and blocks the next attempt; add " + remedy + " to the policy",
		Arithmetic: fmt.Sprintf("with %s alone, %s deletes the Job only after a success, and the next Job has the same name",
			s.inputObject.Annotations[key], deleter),
	}
	if hasTTL {
		found.Arithmetic += "; the TTL deletes it after " + formatDuration(ttl)
	}
	return found
}

// isDeletedOnlyOnSuccess reports whether a hook has a delete policy, and that policy lists nothing but
// Helm's hook-succeeded or Argo CD's HookSucceeded.
func isDeletedOnlyOnSuccess(hook *inventory.Object) bool {
	policies := slices.Concat(annotationValues(hook, helmDeletePolicy), annotationValues(hook, argoDeletePolicy))
	for _, policy := range policies {
		if policy != "hook-succeeded" && policy != "hooksucceeded" { // the values are in lower case
			return false
		}
	}
	return len(policies) > 0
}

// hookDeadlock reports a Job and a workload, such as a Deployment, that wait for each other. Helm or
// Argo CD creates the Job only after the workload is ready, but an init container of the workload
// waits for the Job.
func (s *subject) hookDeadlock() *Finding {
	for _, o := range s.objectsDeployedWithJob() {
		if o.Pods == nil { // o is not a workload
			continue
		}
		tool := toolFor(s.inputObject, o)
		jobStep, ok := s.jobCreationStep(tool)
		if !ok || !s.isInSameInstall(tool, o) {
			continue
		}
		waiter, evidence := s.initContainerAwaitingJob(o.Pods)
		if waiter == "" || !tool.awaitsReadinessBefore(o, jobStep) {
			continue
		}
		return &Finding{
			Field:   s.hookField(tool),
			Message: tool.describeDeadlock(o),
			Arithmetic: fmt.Sprintf("the Job is created %s, after the workload is ready, but the workload's init container %q %s",
				tool.describe(jobStep), waiter, evidence),
		}
	}
	return nil
}

// awaitsReadinessBefore reports whether the tool waits for a workload, such as a Deployment, to be
// ready before the install reaches laterStep.
func (tool deployTool) awaitsReadinessBefore(workload *inventory.Object, laterStep installStep) bool {
	steps := tool.creationSteps(workload)
	if len(steps) == 0 { // a first install is not known to create the workload
		return false
	}
	created := steps[0]
	if tool == helm && created.phase != mainPhase {
		return false // Helm does not wait for a workload that is a hook
	}
	return created.compare(laterStep) < 0
}

// describeDeadlock returns the message about a Job and a workload, such as a Deployment, that wait for
// each other when the tool deploys them.
func (tool deployTool) describeDeadlock(workload *inventory.Object) string {
	if tool == argoCD {
		return fmt.Sprintf("with Argo CD, the Job and %s wait for each other; make the Job a Sync hook in the workload's wave", workload)
	}
	return fmt.Sprintf("with helm --wait, Flux or Argo CD, the Job and %s wait for each other; "+
		"make it an ordinary Job with the release's revision in its name", workload)
}

var (
	// waitWord matches the name of an init container that seems to wait for something.
	waitWord = regexp.MustCompile(`wait|check`)
	// nameWord matches a word that can be the name of a Kubernetes object.
	nameWord = regexp.MustCompile(`[a-z0-9]([-a-z0-9.]*[a-z0-9])?`)
)

// initContainerAwaitingJob returns the name of the first init container in a workload's pods that
// seems to wait for the Job, and the evidence for that. The name is "" if there is none.
func (s *subject) initContainerAwaitingJob(pods *inventory.Pods) (name, evidence string) {
	for _, c := range pods.InitContainers {
		if namesJob(c, s.meta.Name) {
			return c.Name, "names the Job"
		}
		waitsForMigration := waitWord.MatchString(c.Name) && mentionsMigration(nameAndCommand(c))
		if waitsForMigration && s.seemsToMigrate() {
			return c.Name, "seems to wait for the migration"
		}
	}
	return "", ""
}

// namesJob reports whether an init container refers to the named Job. It must mention both the name
// and a word that starts with "job", as in "kubectl wait job/migrate" or JOB_NAME=migrate.
func namesJob(c inventory.InitContainer, jobName string) bool {
	text := nameAndCommand(c)
	for _, variable := range c.Env { // treat JOB_NAME=migrate like the words "job migrate"
		if strings.Contains(strings.ToLower(variable.Name), "job") {
			text += " job " + variable.Value
		}
	}
	words := nameWord.FindAllString(text, -1)
	// A name such as job-1 does not count as both the name and the word "job".
	isJobWord := func(word string) bool { return word != jobName && strings.HasPrefix(word, "job") }
	return slices.Contains(words, jobName) && slices.ContainsFunc(words, isJobWord)
}

// nameAndCommand returns an init container's name, command and args as one line in lower case.
func nameAndCommand(c inventory.InitContainer) string {
	words := slices.Concat([]string{c.Name}, c.Command, c.Args)
	return strings.ToLower(strings.Join(words, " "))
}

// mentionsMigration reports whether text has a word such as "migrate" or "Migrations".
func mentionsMigration(text string) bool { return strings.Contains(strings.ToLower(text), "migrat") }

// seemsToMigrate reports whether the Job's name or one of its commands mentions a migration. An init
// container does not count, because it may itself wait for the migration.
func (s *subject) seemsToMigrate() bool {
	words := []string{s.meta.Name}
	for _, c := range s.job.Spec.Template.Spec.Containers {
		words = slices.Concat(words, c.Command, c.Args)
	}
	return slices.ContainsFunc(words, mentionsMigration)
}

// immutableJob reports a Job in a Helm chart that still exists at the next upgrade: it is not a
// hook, has no TTL and keeps its name. That upgrade fails if it changes the Job's pod template,
// which is immutable.
func (s *subject) immutableJob() *Finding {
	if !s.isJobFromInput() || isHook(s.inputObject) {
		return nil
	}
	_, hasTTL := s.ttl()
	if hasTTL || !s.keepsItsName() { // the upgrade creates a new Job instead of updating this one
		return nil
	}
	hasHelmSourceComment := s.inputObject.Source != ""
	isInChart := hasHelmSourceComment || s.meta.Labels["app.kubernetes.io/managed-by"] == "Helm"
	// With their force options, Argo CD and Flux delete the Job and create it again instead of updating it.
	isRecreated := strings.Contains(s.meta.Annotations[argoSyncOptions], "Force=true") || s.meta.Annotations[fluxPrefix+"force"] != ""
	if !isInChart || isRecreated {
		return nil
	}
	return &Finding{
		Field: "metadata.name",
		Message: "an upgrade that changes this Job's pod template is refused, unless the name changes too; " +
			"if the Job is safe to repeat, put the release's revision in its name or make it a hook",
		Arithmetic: "the Job belongs to a chart, is not a hook and has no TTL, and the pod template of a Job is immutable",
	}
}

// ttlReruns reports a Job that Flux creates again each time its TTL has deleted it.
func (s *subject) ttlReruns() *Finding {
	ttl, hasTTL := s.ttl()
	if !hasTTL || !s.isJobFromInput() {
		return nil
	}
	// A Job with Helm's "# Source:" comment is applied by Helm, and not by a Flux Kustomization.
	isInChart := s.inputObject.Source != ""
	evidence := s.evidenceOfFlux()
	if isInChart || evidence == "" {
		return nil
	}
	return &Finding{
		Field:   "spec.ttlSecondsAfterFinished",
		Message: "Flux creates the Job again after its TTL, so the Job runs over and over; to run it once, remove the TTL",
		Arithmetic: fmt.Sprintf("%s, and the Job is deleted %s after it finishes, so the next reconciliation finds it missing",
			evidence, formatDuration(ttl)),
	}
}

// evidenceOfFlux returns the evidence that Flux reconciles the Job. It returns "" if there is none, or
// if an annotation tells Flux to leave the Job alone.
func (s *subject) evidenceOfFlux() string {
	isDisabled := s.meta.Annotations[fluxPrefix+"reconcile"] == "disabled"
	isIgnored := strings.EqualFold(s.meta.Annotations[fluxPrefix+"ssa"], "Ignore") // ssa is server-side apply
	if isDisabled || isIgnored {
		return ""
	}
	keys := slices.Concat(field.Keys(s.meta.Annotations), field.Keys(s.meta.Labels))
	for _, key := range keys {
		if strings.HasPrefix(key, fluxPrefix) {
			return "the Job has " + key
		}
	}
	if s.inputObject.IsAppliedByFlux() {
		return "a Flux Kustomization in the input applies this file"
	}
	return ""
}
