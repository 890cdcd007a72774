package lint_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/sim/lint"
)

func TestUnknownHook(t *testing.T) {
	for annotations, want := range map[string]string{
		"helm.sh/hook: 'pre-install,pre-update'":   "write pre-upgrade",
		"helm.sh/hook: postinstall":                "write post-install",
		"helm.sh/hook: 'pre-install pre-upgrade'":  "separated by commas",
		"helm.sh/hook: 'pre-install,'":             `the hook ""`,
		"helm.sh/hook: crd-install":                "Helm never creates this Job",
		"helm.sh/hook: 'Pre-Install, pre-upgrade'": "",
		"helm.sh/hook: test-success":               "",
		"helm.sh/hook: $HOOK":                      "",
		"argocd.argoproj.io/hook: presync":         "write PreSync",
		"argocd.argoproj.io/hook: 'Sync,PostSync'": "",
	} {
		expect(t, lint.UnknownHook, want, annotatedJob("a", annotations, "", app))
	}
}

func TestHookTimeout(t *testing.T) {
	const slow = ", jobsim.dev/run-time: 20m"
	for _, c := range []struct{ annotations, pod, want string }{
		{pre + slow, app, "at least 20m, and Helm waits 5m"},
		{pre + ", jobsim.dev/run-time: 299s", app, ""},
		{pre, app, ""},
		{post, mainWith("command: [sh, -c, 'sleep 300; ./migrate']"), "at least 5m"},
		{slow[1:], app, ""},
		{"helm.sh/hook: test" + slow, app, ""},
		{"helm.sh/hook: pre-instal" + slow, app, ""},
		{pre + slow, app, "or make it an ordinary Job"},
		{pre + slow + ", " + preSync, app, ""},
	} {
		expect(t, lint.HookTimeout, c.want, annotatedJob("a", c.annotations, "", c.pod))
	}
}

func TestASlowCleanupStaysAHook(t *testing.T) {
	got := said(t, lint.HookTimeout, annotatedJob("a", "helm.sh/hook: pre-delete, jobsim.dev/run-time: 20m", "", app))
	assert.Contains(t, got, "--timeout")
	assert.NotContains(t, got, "ordinary Job")
}
