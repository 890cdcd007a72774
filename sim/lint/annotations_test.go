package lint_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/jobsim/jobsim/sim/lint"
)

const (
	vaultAgent  = "vault.hashicorp.com/agent-"
	injectVault = vaultAgent + "inject: 'true'"
)

func TestInjectedSidecar(t *testing.T) {
	const (
		agentField = "spec.template.metadata.annotations[vault.hashicorp.com/agent-inject]"
		agentStays = "the injected Vault agent never exits, so the Job never completes; "
		podEnds    = "and a pod ends only when all its regular containers have ended"
		istio      = "sidecar.istio.io/nativeSidecar"
		linkerd    = "config.alpha.linkerd.io/proxy-enable-native-sidecar"
	)
	initOnly := aNote(agentField, agentStays+`unless its secrets need renewal while it runs, add vault.hashicorp.com/agent-pre-populate-only: "true"`,
		"without that annotation, the injector adds the agent both as an init container and as a regular container")
	quit := aNote(agentField, agentStays+`add vault.hashicorp.com/agent-enable-quit: "true", and make the Job POST to the agent's /agent/v1/quit when it ends`,
		"the injector adds the agent as a regular container, "+podEnds)
	proxy := func(mesh, key string) []verdict {
		return aNote("spec.template.metadata.annotations["+key+"]",
			"an injected "+mesh+` proxy never exits, so the Job never completes; on Kubernetes 1.29 or later, set this annotation to "true"`,
			"native sidecars are turned off, so the proxy is a regular container, "+podEnds)
	}
	annotated := func(text, annotations string) string { return withPodMetadata(text, "annotations: {"+annotations+"}") }
	plain := jobText("", app)
	for _, stop := range []string{"curl :8200/agent/v1/quit", "killall vault"} {
		checkRule(t, lint.InjectedSidecar, []ruleCase{{name: stop, input: annotated(jobText("", mainWith("args: ['"+stop+"']")), injectVault)}})
	}
	for _, stop := range []string{"curl :15020/quitquitquit", "scuttle", "linkerd-await", "curl :4191/shutdown", "pkill envoy", "killall envoy"} {
		checkRule(t, lint.InjectedSidecar, []ruleCase{{name: stop, input: annotated(jobText("", mainWith("args: ['"+stop+"']")), istio+": 'false'")}})
	}
	checkRule(t, lint.InjectedSidecar, []ruleCase{
		{name: "Vault", input: annotated(plain, injectVault), want: initOnly},
		{name: "Vault with an init agent", input: annotated(plain, injectVault+", "+vaultAgent+"pre-populate: 'true'"), want: initOnly},
		{name: "Vault without an init agent", input: annotated(plain, injectVault+", "+vaultAgent+"pre-populate: 'false'"), want: quit},
		{name: "Vault with its own configuration", input: annotated(plain, injectVault+", "+vaultAgent+"configmap: agent")},
		{name: "Vault with a cache", input: annotated(plain, injectVault+", "+vaultAgent+"cache-enable: 'true'"), want: quit},
		{name: "Vault has injected already", input: annotated(plain, injectVault+", "+vaultAgent+"inject-status: injected")},
		{name: "Vault only as an init container", input: annotated(plain, injectVault+", "+vaultAgent+"pre-populate-only: 'true'")},
		{name: "Vault can be told to quit", input: annotated(plain, injectVault+", "+vaultAgent+"enable-quit: 'true'")},
		{name: "a command stops the agent", input: annotated(jobText("", mainWith("command: [sh, -c], args: ['work; pkill vault']")), injectVault)},
		{name: "Linkerd", input: annotated(plain, linkerd+": 'false'"), want: proxy("Linkerd", linkerd)},
		{name: "a native sidecar", input: annotated(plain, istio+": 'true'")},
		{name: "all three", input: annotated(plain, injectVault+", "+istio+": 'false', "+linkerd+": 'false'"),
			want: slices.Concat(initOnly, proxy("Istio", istio), proxy("Linkerd", linkerd))},
		{name: "a JobSet does not need the Job", input: strings.Replace(jobSet("Any", app),
			"template: {spec: {restartPolicy", "template: {metadata: {annotations: {"+injectVault+"}}, spec: {restartPolicy", 1)},
	})
}

func TestMisplacedAnnotation(t *testing.T) {
	const (
		disrupt = "karpenter.sh/do-not-disrupt"
		evict   = "cluster-autoscaler.kubernetes.io/safe-to-evict"
		istio   = "sidecar.istio.io/inject"
		vault   = vaultAgent + "inject"
		move    = "move it to spec.template.metadata.annotations"
	)
	misplaced := func(key, advice string) []verdict {
		return aNote("metadata.annotations["+key+"]", "this annotation has no effect here; "+advice,
			key+" is read from pods, and pods do not inherit the annotations of a Job")
	}
	onJob := func(key, value string) string { return annotatedJob("a", key+": '"+value+"'", "", app) }
	inCronJob := func(owner string) []verdict {
		return aNote(owner+"metadata.annotations["+disrupt+"]",
			"this annotation has no effect here; move it to spec.jobTemplate.spec.template.metadata.annotations",
			disrupt+" is read from pods, and pods do not inherit the annotations of a CronJob")
	}
	const annotations = "annotations: {" + disrupt + ": 'true'}"
	checkRule(t, lint.MisplacedAnnotation, []ruleCase{
		{name: "Karpenter", input: onJob(disrupt, "true"), want: misplaced(disrupt, move)},
		{name: "the cluster autoscaler", input: onJob(evict, "false"), want: misplaced(evict, move)},
		{name: "Vault on", input: onJob(vault, "true"), want: misplaced(vault, "move all of Vault's annotations to spec.template.metadata.annotations, "+
			`and let the agent exit, for example with vault.hashicorp.com/agent-pre-populate-only: "true"`)},
		{name: "Vault off", input: onJob(vault, "false"), want: misplaced(vault, move)},
		{name: "Istio on", input: onJob(istio, "true"),
			want: misplaced(istio, "make it a label in spec.template.metadata.labels, and use a native sidecar so that the Job can complete")},
		{name: "Istio off", input: onJob(istio, "false"), want: misplaced(istio, "make it a label in spec.template.metadata.labels")},
		{name: "the pods have it as a label", input: withPodMetadata(onJob(istio, "false"), "labels: {"+istio+": 'false'}")},
		{name: "on a CronJob", input: strings.Replace(cron("@daily"), "{name: a}", "{name: a, "+annotations+"}", 1), want: inCronJob("")},
		{name: "on a Job template", input: strings.Replace(cron("@daily"), "jobTemplate: {", "jobTemplate: {metadata: {"+annotations+"}, ", 1),
			want: inCronJob("spec.jobTemplate.")},
		{name: "on a ScaledJob", input: scaledJob(disrupt+": 'true'", "", app)},
	})
}
