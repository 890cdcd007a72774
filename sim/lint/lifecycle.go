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

// changingName matches a name that seems to have a revision, version, time or hash in it.
var changingName = regexp.MustCompile(`[-.]v?\d+([-.]|$)|-[a-z]*\d[a-z\d]{3,}$|-[a-z\d]{3,}\d[a-z]*$|\d{4}`)

// keepsItsName reports whether the next release is likely to give the Job the same name.
func (s *subject) keepsItsName() bool {
	isNameKnown := s.meta.Name != "" && !s.isUnknown("metadata.name")
	return isNameKnown && !changingName.MatchString(s.meta.Name)
}

// failedHookStays reports a hook whose delete policy removes neither a failed Job nor an earlier one.
func (s *subject) failedHookStays() *Finding {
	if !s.isPlainManifest() || !isHook(s.source) {
		return nil
	}
	if !s.keepsItsName() || !isDeletedOnlyOnSuccess(s.source) {
		return nil
	}
	ttl, hasTTL := s.ttl()
	if hasTTL && ttl <= installTimeout {
		return nil // the Job is gone before anyone tries again
	}
	deleter := helm
	key := helmDeletePolicy
	remedy := "before-hook-creation"
	if s.source.Annotations[argoDeletePolicy] != "" {
		deleter = argoCD
		key = argoDeletePolicy
		remedy = "BeforeHookCreation"
	}
	found := &Finding{
		Field:   annotationField("", key),
		Message: "if this hook fails, its Job stays and blocks the next attempt; add " + remedy + " to the policy",
		Arithmetic: fmt.Sprintf("with %s alone, %s deletes the Job only after a success, and the next Job has the same name",
			s.source.Annotations[key], deleter),
	}
	if hasTTL {
		found.Arithmetic += "; the TTL deletes it after " + concise(ttl)
	}
	return found
}

// isDeletedOnlyOnSuccess reports whether a hook has a delete policy, and that policy lists nothing but
// Helm's hook-succeeded or Argo CD's HookSucceeded.
func isDeletedOnlyOnSuccess(hook *inventory.Object) bool {
	policies := slices.Concat(listed(hook, helmDeletePolicy), listed(hook, argoDeletePolicy))
	for _, policy := range policies {
		if policy != "hook-succeeded" && policy != "hooksucceeded" {
			return false
		}
	}
	return len(policies) > 0
}

// hookDeadlock reports a Job that starts only after a workload is ready, although an init container
// of that workload waits for the Job.
func (s *subject) hookDeadlock() *Finding {
	for _, o := range s.peers() {
		if o.Pods == nil {
			continue
		}
		t := toolFor(s.source, o)
		start, ok := s.firstRun(t)
		if !ok || !s.installsTogether(t, o) {
			continue
		}
		waiter, evidence := s.waiterIn(o.Pods)
		if waiter == "" || !t.awaitsBefore(o, start) {
			continue
		}
		return &Finding{
			Field:   s.hookField(t),
			Message: t.describeDeadlock(o),
			Arithmetic: fmt.Sprintf("the Job is created %s, after the workload is ready, but the workload's init container %q %s",
				t.describe(start), waiter, evidence),
		}
	}
	return nil
}

// awaitsBefore reports whether t waits for a workload to be ready before it goes on to the given step.
func (t tool) awaitsBefore(workload *inventory.Object, later step) bool {
	steps := t.steps(workload)
	if len(steps) == 0 {
		return false
	}
	created := steps[0]
	if t == helm && created.phase != mainPhase {
		return false // Helm does not wait for a workload that is a hook
	}
	return created.compare(later) < 0
}

// describeDeadlock returns the message about a Job and a workload that wait for each other under t.
func (t tool) describeDeadlock(workload *inventory.Object) string {
	if t == argoCD {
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

// waiterIn returns the name of the first init container that waits for the Job, and the evidence that
// it does. The name is "" if there is none.
func (s *subject) waiterIn(pods *inventory.Pods) (name, evidence string) {
	for _, c := range pods.InitContainers {
		if namesJob(c, s.meta.Name) {
			return c.Name, "names the Job"
		}
		waitsForMigration := waitWord.MatchString(c.Name) && mentionsMigration(nameAndCommand(c))
		if waitsForMigration && s.migrates() {
			return c.Name, "seems to wait for the migration"
		}
	}
	return "", ""
}

// namesJob reports whether an init container refers to the named Job. It must mention both the name
// and a word that starts with "job", as in "kubectl wait job/migrate" or JOB_NAME=migrate.
func namesJob(c inventory.InitContainer, jobName string) bool {
	text := nameAndCommand(c)
	for _, variable := range c.Env {
		if strings.Contains(strings.ToLower(variable.Name), "job") {
			text += " job " + variable.Value
		}
	}
	words := nameWord.FindAllString(text, -1)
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

// migrates reports whether the Job's name or one of its commands mentions a migration. An init
// container does not count, because it may itself wait for the migration.
func (s *subject) migrates() bool {
	words := []string{s.meta.Name}
	for _, c := range s.job.Spec.Template.Spec.Containers {
		words = slices.Concat(words, c.Command, c.Args)
	}
	return slices.ContainsFunc(words, mentionsMigration)
}

// immutableJob reports an ordinary Job of a chart that still exists at the next upgrade.
func (s *subject) immutableJob() *Finding {
	if !s.isPlainManifest() || isHook(s.source) {
		return nil
	}
	_, hasTTL := s.ttl()
	if hasTTL || !s.keepsItsName() {
		return nil
	}
	isInChart := s.source.Source != "" || s.meta.Labels["app.kubernetes.io/managed-by"] == "Helm"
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
	if !hasTTL || !s.isPlainManifest() {
		return nil
	}
	isInChart := s.source.Source != "" // Helm applies it, not a Flux Kustomization
	evidence := s.evidenceOfFlux()
	if isInChart || evidence == "" {
		return nil
	}
	return &Finding{
		Field:   "spec.ttlSecondsAfterFinished",
		Message: "Flux creates the Job again after its TTL, so the Job runs over and over; to run it once, remove the TTL",
		Arithmetic: fmt.Sprintf("%s, and the Job is deleted %s after it finishes, so the next reconciliation finds it missing",
			evidence, concise(ttl)),
	}
}

// evidenceOfFlux returns the evidence that Flux reconciles the Job. It returns "" if there is none, or
// if an annotation tells Flux to leave the Job alone.
func (s *subject) evidenceOfFlux() string {
	isDisabled := s.meta.Annotations[fluxPrefix+"reconcile"] == "disabled"
	isIgnored := strings.EqualFold(s.meta.Annotations[fluxPrefix+"ssa"], "Ignore")
	if isDisabled || isIgnored {
		return ""
	}
	keys := slices.Concat(field.Keys(s.meta.Annotations), field.Keys(s.meta.Labels))
	for _, key := range keys {
		if strings.HasPrefix(key, fluxPrefix) {
			return "the Job has " + key
		}
	}
	if s.source.IsAppliedByFlux() {
		return "a Flux Kustomization in the input applies this file"
	}
	return ""
}
