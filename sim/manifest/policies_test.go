package manifest

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim/policy"
)

const (
	quotaHead  = "apiVersion: v1\nkind: ResourceQuota\nmetadata: {name: a}\n"
	limitsHead = "apiVersion: v1\nkind: LimitRange\nmetadata: {name: a}\n"
	classHead  = "apiVersion: scheduling.k8s.io/v1\nkind: PriorityClass\n"
	budgetHead = "apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: a}\n"
)

func TestPolicies(t *testing.T) {
	r, err := Read("a.yaml", []byte(budgetHead+"spec: {minAvailable: 1}\n---\n"+
		budgetHead+"spec: {minAvailable: 50%, selector: {}}\nstatus: {currentHealthy: 1}\n---\n"+
		quotaHead+"spec:\n  scopes: [BestEffort]\n"))
	require.NoError(t, err)
	assert.Empty(t, r.Objects)
	require.Len(t, r.Policies, 2)
	spec := r.Policies[0].(*policy.PodDisruptionBudget).Spec
	assert.Equal(t, &policy.PodCount{Value: 50, Percent: true}, spec.MinAvailable)
	assert.True(t, spec.Selector.Matches(nil), "an empty selector selects every pod")
	require.Len(t, r.Warnings, 1)
	assert.Contains(t, r.Warnings[0].String(), "a.yaml:6: PodDisruptionBudget a: replaces")
}

func TestInvalidPolicies(t *testing.T) {
	for text, want := range map[string]string{
		quotaHead + "spec:\n  hard:\n    pods: -1":                                                                             `a.yaml:6: ResourceQuota a: spec.hard[pods]: Invalid value: "-1": must be greater`,
		quotaHead + "spec:\n  hard:\n    pods: 1.5":                                                                            "must be an integer",
		quotaHead + "spec:\n  hard:\n    request.cpu: 1":                                                                       "a.yaml:6: ResourceQuota a: spec.hard[request.cpu]: ",
		quotaHead + "spec:\n  hard:\n    memory: 1GB":                                                                          "a.yaml:6: ResourceQuota a: ",
		quotaHead + "spec:\n  hrad: {}":                                                                                        `a.yaml:5: ResourceQuota a: strict decoding error: unknown field "spec.hrad"; did you mean hard?`,
		limitsHead + "spec:\n  limits:\n  - type: container":                                                                   "a.yaml:6: LimitRange a: spec.limits[0].type: ",
		limitsHead + "spec:\n  limits:\n  - {type: Pod, min: {cpu: 2}, max: {cpu: 1}}":                                         "min value 2 is greater than max value 1",
		budgetHead + "spec: {minAvailable: 1, maxUnavailable: 1}":                                                              "a.yaml:4: PodDisruptionBudget a: spec: Invalid value: minAvailable and maxUnavailable cannot be both set",
		budgetHead + "spec: {minAvailable: half}":                                                                              `a.yaml:1: PodDisruptionBudget a: invalid number of pods "half"`,
		classHead + "metadata: {name: a}\nvalue: 2000000000":                                                                   "a.yaml:4: PriorityClass a: value: Forbidden",
		classHead + "metadata: {name: a}\nglobalDefault: true\n---\n" + classHead + "metadata: {name: b}\nglobalDefault: true": "a.yaml:9: PriorityClass b: globalDefault",
	} {
		_, err := Read("a.yaml", []byte(text))
		assert.ErrorContains(t, err, want)
	}
}

func TestInjectionAndPodSecurity(t *testing.T) {
	for _, tc := range []struct{ namespace, pod, want string }{
		{"name: shop, labels: {istio-injection: enabled}", "", "Istio"},
		{"name: shop, labels: {istio.io/rev: canary}", "", "Istio"},
		{"name: shop, annotations: {linkerd.io/inject: enabled}", "", "Linkerd"},
		{"name: shop, labels: {pod-security.kubernetes.io/enforce: restricted}", "", "Pod Security"},
		{"name: shop", `labels: {sidecar.istio.io/inject: "true"}`, "Istio"},
		{"name: shop", "annotations: {linkerd.io/inject: enabled}", "Linkerd"},
		{"name: shop, labels: {istio-injection: enabled}", `labels: {sidecar.istio.io/inject: "false"}`, ""},
		{"name: shop, labels: {pod-security.kubernetes.io/enforce: privileged}", "", ""},
		{"name: other, labels: {istio-injection: enabled}", "", ""},
		{"name: shop, labels: 7", "", ""},
	} {
		r, err := Read("a.yaml", []byte("apiVersion: v1\nkind: Namespace\nmetadata: {"+tc.namespace+"}\n---\n"+
			"apiVersion: batch/v1\nkind: Job\nmetadata: {name: a, namespace: shop}\nspec: {template: {metadata: {"+tc.pod+"}}}"))
		require.NoError(t, err)
		warnings := r.Warnings[:len(r.Warnings)-1] // the last one says that the Namespace is skipped
		if tc.want == "" {
			assert.Empty(t, warnings, tc)
		} else if assert.Len(t, warnings, 1, tc) {
			assert.Contains(t, warnings[0].Text, tc.want)
		}
	}
}

func TestInvalidScopes(t *testing.T) {
	selector := func(fields string) string { return "scopeSelector: {matchExpressions: [{" + fields + "}]}" }
	for spec, want := range map[string]string{
		"scopes: [BestEfort]":                                               `spec.scopes: Unsupported value: "BestEfort"`,
		"scopes: [Terminating, NotTerminating]":                             "conflicting scopes",
		"scopes: [BestEffort], hard: {requests.cpu: 1}":                     "unsupported scope applied to resource requests.cpu",
		selector("scopeName: BestEffort, operator: DoesNotExist"):           `operator: Unsupported value: "DoesNotExist"`,
		selector("scopeName: PriorityClass, operator: In"):                  "must be at least one value",
		selector("scopeName: PriorityClass, operator: Exists, values: [a]"): "must be no value",
	} {
		_, err := Read("a.yaml", []byte(quotaHead+"spec: {"+spec+"}"))
		assert.ErrorContains(t, err, want, spec)
	}
}
