package lint

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/input/inventory"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// ownLabelsAdvice ends each message about a selector that also matches the Job's pods.
const ownLabelsAdvice = "; give the Job's pods labels that the selector does not match"

// perPeer returns a lint rule about the labels of the Job's pods. The rule calls find for each object
// that is deployed with the Job.
func perPeer(find func(*subject, *inventory.Object) *Finding) finder {
	return func(s *subject) ([]Finding, error) {
		areLabelsKnown := s.source != nil && !s.source.MayBeRelabeled()
		if !areLabelsKnown || s.runsAlone() {
			return nil, nil
		}
		var findings []Finding
		for _, o := range s.peers() {
			if f := find(s, o); f != nil {
				f.Field = s.prefix + "spec.template.metadata.labels"
				findings = append(findings, *f)
			}
		}
		return findings, nil
	}
}

// runsAlone reports whether the Job is a Helm hook that runs only before the release's other objects
// are first created, or when they are deleted.
func (s *subject) runsAlone() bool {
	hooks := listed(s.source, helmHook)
	if len(hooks) == 0 || toolFor(s.source) != helm {
		return false
	}
	for _, hook := range hooks {
		if hook != "pre-install" && !strings.HasSuffix(hook, "-delete") {
			return false
		}
	}
	return true
}

// podLabels returns the labels of the Job's pods, including those that the API server adds.
func (s *subject) podLabels() map[string]string {
	labels := map[string]string{}
	hasManualSelector := field.ValueOr(s.job.Spec.ManualSelector, false)
	if !hasManualSelector {
		const generated = "generated" // stands for a value that is not known before the Job exists
		name := s.meta.Name
		if s.kind != job.Kind { // a controller chooses the names of its Jobs
			name = generated
		}
		labels[job.NameLabel] = name
		labels[job.LegacyNameLabel] = name
		labels[job.ControllerUIDLabel] = generated
		labels[job.LegacyControllerUIDLabel] = generated
	}
	maps.Copy(labels, s.job.Spec.Template.Labels)
	return labels
}

// sharedWith returns the first workload whose pods the selector matches, if it also matches the Job's
// pods. It returns nil otherwise. A selector that matches no workload may be meant for the Job.
func (s *subject) sharedWith(selector *jobsim.LabelSelector) *inventory.Object {
	if !selector.Matches(s.podLabels()) {
		return nil
	}
	if len(selector.MatchLabels) == 0 && len(selector.MatchExpressions) == 0 {
		return nil // an empty selector is meant for every pod
	}
	for _, o := range s.peers() {
		if o.Pods != nil && selector.Matches(o.Pods.Labels) {
			return o
		}
	}
	return nil
}

// serviceSelectsJob reports another workload's Service that also leads to the Job's pods.
func (s *subject) serviceSelectsJob(o *inventory.Object) *Finding {
	if o.Service == nil || o.Service.Type == "ExternalName" {
		return nil
	}
	selector := &jobsim.LabelSelector{MatchLabels: o.Service.Selector}
	owner := s.sharedWith(selector)
	if owner == nil {
		return nil
	}
	hasReadinessProbe := slices.ContainsFunc(s.containers(), func(c container) bool { return c.ReadinessProbe != nil })
	hasPort := slices.ContainsFunc(o.Service.Ports, s.hasTargetPort)
	if hasReadinessProbe || !hasPort {
		return nil
	}
	found := &Finding{
		Message:    fmt.Sprintf("%s sends some of its traffic to the Job's pods while they run", o) + ownLabelsAdvice,
		Arithmetic: fmt.Sprintf("the selector %s matches both %s and the Job's pods, which are ready as soon as they run", selector, owner),
	}
	isHeadless := o.Service.ClusterIP == "None"
	if isHeadless {
		if s.extraPodSpec().Subdomain == o.Name {
			return nil // the pods join the Service on purpose
		}
		found.Message = fmt.Sprintf("the name of headless %s also resolves to the Job's pods while they run", o) + ownLabelsAdvice
	}
	return found
}

// hasTargetPort reports whether a Service's targetPort leads to the Job's pods. A number leads to every
// pod, but a name leads only to pods that declare it.
func (s *subject) hasTargetPort(port inventory.ServicePort) bool {
	name, _ := strconv.Unquote(string(port.TargetPort)) // only a name is in quotes
	if name == "" {
		return true
	}
	hasName := func(p pod.ContainerPort) bool { return p.Name == name }
	for _, c := range s.containers() {
		if c.Extra != nil && slices.ContainsFunc(c.Extra.Ports, hasName) {
			return true
		}
	}
	return false
}

// budgetSelectsJob reports another workload's PodDisruptionBudget that also covers the Job's pods.
func (s *subject) budgetSelectsJob(o *inventory.Object) *Finding {
	if o.Budget == nil {
		return nil
	}
	owner := s.sharedWith(o.Budget.Selector)
	if owner == nil {
		return nil
	}
	found := &Finding{Arithmetic: fmt.Sprintf("the selector %s matches both %s and the Job's pods", o.Budget.Selector, owner)}
	minAvailable := "0"
	if o.Budget.MinAvailable != nil {
		minAvailable = string(*o.Budget.MinAvailable)
	}
	isPercentage := strings.Contains(minAvailable, "%")
	switch {
	case o.Budget.MaxUnavailable != nil || isPercentage:
		found.Message = fmt.Sprintf("%s allows no eviction while the Job has a pod, even a finished one, so node drains wait", o) + ownLabelsAdvice
		found.Arithmetic += ", and Kubernetes cannot compute maxUnavailable or a percentage for the pods of a Job"
	case minAvailable != "0":
		found.Message = fmt.Sprintf("%s counts the Job's running pods as available, so a drain may evict too many of the workload's pods", o) + ownLabelsAdvice
	default:
		return nil
	}
	return found
}

// antiAffinitySelectsJob reports a workload whose replicas repel each other, and also the Job's pods.
func (s *subject) antiAffinitySelectsJob(o *inventory.Object) *Finding {
	if o.Pods == nil || s.job.Spec.Template.Spec.NodeName != "" { // only the scheduler applies anti-affinity
		return nil
	}
	for _, term := range o.Pods.AntiAffinity {
		if isRefined(term) {
			continue
		}
		repelsReplicas := term.LabelSelector.Matches(o.Pods.Labels)
		repelsJob := s.sharedWith(term.LabelSelector) != nil
		if !repelsReplicas || !repelsJob {
			continue
		}
		return &Finding{
			Message: fmt.Sprintf("the Job's pods cannot run beside a pod of %s, and stay Pending if each %s has one", o, term.TopologyKey) + ownLabelsAdvice,
			Arithmetic: fmt.Sprintf("the workload's required podAntiAffinity has the selector %s, which matches both its own pods and the Job's pods",
				term.LabelSelector),
		}
	}
	return nil
}

// isRefined reports whether more than the label selector decides which pods an affinity term matches.
func isRefined(term pod.PodAffinityTerm) bool {
	choosesNamespaces := len(term.Namespaces) > 0 || term.NamespaceSelector != nil
	hasLabelKeys := len(term.MatchLabelKeys) > 0 || len(term.MismatchLabelKeys) > 0
	return choosesNamespaces || hasLabelKeys
}
