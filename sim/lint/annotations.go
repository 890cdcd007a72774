package lint

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"github.com/jobsim/jobsim/internal/input/mesh"
)

// These annotations of a pod configure Vault's agent injector.
const (
	vaultInject          = "vault.hashicorp.com/agent-inject"
	vaultPrePopulateOnly = "vault.hashicorp.com/agent-pre-populate-only"
	vaultEnableQuit      = "vault.hashicorp.com/agent-enable-quit"
	vaultConfigMap       = "vault.hashicorp.com/agent-configmap"
	vaultStatus          = "vault.hashicorp.com/agent-inject-status"
	vaultPrePopulate     = "vault.hashicorp.com/agent-pre-populate"
	vaultCacheEnable     = "vault.hashicorp.com/agent-cache-enable"
)

// These patterns match the usual ways in which a Job tells an injected sidecar to exit.
var (
	stopsVaultAgent = regexp.MustCompile(`/agent/v1/quit|pkill|killall`)
	stopsProxy      = regexp.MustCompile(`quitquitquit|scuttle|linkerd-await|/shutdown\b|pkill|killall`)
)

// injectedSidecars reports each sidecar that Vault or a service mesh injects as a regular container
// that never exits. It reports nothing for a Job that is not required to complete.
func (s *subject) injectedSidecars() ([]Finding, error) {
	if s.isCompletionOptional() {
		return nil, nil
	}
	return append(s.injectedVaultAgent(), s.injectedProxies()...), nil
}

// hasCommandMatching reports whether the command line of one of the Job's containers matches the pattern.
func (s *subject) hasCommandMatching(pattern *regexp.Regexp) bool {
	return slices.ContainsFunc(s.containers(), func(c container) bool {
		return pattern.MatchString(c.commandLine())
	})
}

// isVaultTrue reports whether Vault's injector reads the value of an annotation as true.
func isVaultTrue(value string) bool {
	on, _ := strconv.ParseBool(value)
	return on
}

// injectedVaultAgent reports a pod template whose annotations make Vault inject its agent as a regular
// container that never exits. It returns at most one finding.
func (s *subject) injectedVaultAgent() []Finding {
	annotations := s.job.Spec.Template.Annotations
	// The injector skips a pod that is marked as injected already.
	getsAgent := isVaultTrue(annotations[vaultInject]) && annotations[vaultStatus] != "injected"
	isOnlyInitContainer := isVaultTrue(annotations[vaultPrePopulateOnly])
	if !getsAgent || isOnlyInitContainer {
		return nil
	}
	canBeStopped := isVaultTrue(annotations[vaultEnableQuit]) || s.hasCommandMatching(stopsVaultAgent)
	hasOwnConfig := annotations[vaultConfigMap] != "" // which may tell the agent to exit
	if canBeStopped || hasOwnConfig {
		return nil
	}
	advice := `unless its secrets need renewal while it runs, add ` + vaultPrePopulateOnly + `: "true"`
	evidence := "without that annotation, the injector adds the agent both as an init container and as a regular container"
	// With that advice, the agent runs only as an init container. The Job needs other advice if it has
	// turned that init container off (it is on by default), or if it uses the running agent's cache.
	hasInitAgent := annotations[vaultPrePopulate] == "" || isVaultTrue(annotations[vaultPrePopulate])
	if !hasInitAgent || isVaultTrue(annotations[vaultCacheEnable]) {
		advice = `add ` + vaultEnableQuit + `: "true", and make the Job POST to the agent's /agent/v1/quit when it ends`
		evidence = "the injector adds the agent as a regular container, and a pod ends only when all its regular containers have ended"
	}
	return []Finding{{
		Field:      annotationField(s.jobPathPrefix+"spec.template.", vaultInject),
		Message:    "the injected Vault agent never exits, so the Job never completes; " + advice,
		Arithmetic: evidence,
	}}
}

// injectedProxies reports each service mesh, Istio or Linkerd, for which the pod template turns native
// sidecars off. The mesh then injects its proxy as a regular container, which never exits.
func (s *subject) injectedProxies() []Finding {
	if s.extraPodSpec().HostNetwork { // neither mesh injects into a pod on the host's network
		return nil
	}
	if s.hasCommandMatching(stopsProxy) { // the Job tells the proxy to exit
		return nil
	}
	podMeta := &s.job.Spec.Template.ObjectMeta
	var findings []Finding
	for _, m := range []mesh.Mesh{mesh.Istio, mesh.Linkerd} {
		key, value := m.Native(podMeta) // the annotation that turns native sidecars on or off
		isRegularContainer := value == "false"
		optsOutOfInjection := m.IsRefused(podMeta)
		if !isRegularContainer || optsOutOfInjection {
			continue
		}
		findings = append(findings, Finding{
			Field: annotationField(s.jobPathPrefix+"spec.template.", key),
			Message: "an injected " + m.Name + " proxy never exits, so the Job never completes; " +
				`on Kubernetes 1.29 or later, set this annotation to "true"`,
			Arithmetic: "native sidecars are turned off, so the proxy is a regular container, " +
				"and a pod ends only when all its regular containers have ended",
		})
	}
	return findings
}

// podAnnotations lists annotations that take effect only on a pod.
var podAnnotations = []string{
	"cluster-autoscaler.kubernetes.io/safe-to-evict", "karpenter.sh/do-not-disrupt", mesh.IstioInject, vaultInject,
}

// misplacedAnnotations reports each pod annotation that is on the Job or CronJob but not on its pods.
func (s *subject) misplacedAnnotations() ([]Finding, error) {
	if s.customResource != nil { // the controller of a custom resource may copy annotations to the pods
		return nil, nil
	}
	template := &s.job.Spec.Template
	var findings []Finding
	for _, key := range podAnnotations {
		isOnPods := template.Annotations[key] != "" || template.Labels[key] != ""
		path, value := s.findAnnotation(key)
		if isOnPods || value == "" {
			continue
		}
		findings = append(findings, Finding{
			Field:      path,
			Message:    "this annotation has no effect here; " + s.moveAdvice(key, value),
			Arithmetic: fmt.Sprintf("%s is read from pods, and pods do not inherit the annotations of a %s", key, s.kind),
		})
	}
	return findings, nil
}

// findAnnotation returns the path and value of an annotation of the subject or, for a CronJob, of its
// Job template. The value is "" if neither has the annotation.
func (s *subject) findAnnotation(key string) (path, value string) {
	if value := s.meta.Annotations[key]; value != "" {
		return annotationField("", key), value
	}
	return annotationField(s.jobPathPrefix, key), s.job.Annotations[key]
}

// moveAdvice says where a misplaced annotation belongs. If the move turns an injector on, it also says
// how to keep the new sidecar from blocking the Job.
func (s *subject) moveAdvice(key, value string) string {
	metadata := s.jobPathPrefix + "spec.template.metadata"
	switch {
	case key == vaultInject && isVaultTrue(value):
		return "move all of Vault's annotations to " + metadata + ".annotations, and let the agent exit, for example with " + vaultPrePopulateOnly + `: "true"`
	case key == mesh.IstioInject && value == "true": // Istio's webhook selects pods by the label alone
		return "make it a label in " + metadata + ".labels, and use a native sidecar so that the Job can complete"
	case key == mesh.IstioInject:
		return "make it a label in " + metadata + ".labels"
	}
	return "move it to " + metadata + ".annotations"
}
