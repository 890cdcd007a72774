package webhook

import (
	"testing"

	"github.com/stretchr/testify/assert"
	admissionv1 "k8s.io/api/admission/v1"
	registrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// This test only classifies addresses, and makes no connection.
func TestOnlyLoopbackIsSupported(t *testing.T) {
	for url, want := range map[string]bool{
		"https://127.0.0.1:9443/a": true, "https://[::1]:9443": true, "https://localhost": true,
		"https://192.0.2.1": false, "https://localhost.invalid": false, "https://127.0.0.1@hook.invalid": false, "https://:1": false, "%": false,
	} {
		var h Hook
		h.ClientConfig.URL = &url
		assert.Equal(t, want, h.Unsupported() == "", url)
		h.MatchConditions = []registrationv1.MatchCondition{{Name: "a", Expression: "true"}}
		assert.NotEmpty(t, h.Unsupported())
	}
	assert.NoError(t, requireLoopback("tcp", "[::1]:1", nil))
	assert.Error(t, requireLoopback("tcp", "192.0.2.1:1", nil))
}

func TestRules(t *testing.T) {
	request := &admissionv1.AdmissionRequest{
		Resource: metav1.GroupVersionResource{Group: "g", Version: "v2", Resource: "widgets"}, SubResource: "status", Namespace: "n", Operation: admissionv1.Update,
	}
	match := func(edit func(*Hook, *registrationv1.RuleWithOperations)) bool {
		var h Hook
		h.Rules = []registrationv1.RuleWithOperations{{Operations: []registrationv1.OperationType{"UPDATE"},
			Rule: registrationv1.Rule{APIGroups: []string{"g"}, APIVersions: []string{"v1"}, Resources: []string{"widgets/status"}}}}
		edit(&h, &h.Rules[0])
		_, ok := h.Match(request, []string{"v1", "v2"}, nil)
		return ok
	}
	type rule = registrationv1.RuleWithOperations
	for resource, want := range map[string]bool{"widgets/*": true, "*/status": true, "*/*": true, "*": false, "widgets": false, "jobs/status": false} {
		assert.Equal(t, want, match(func(_ *Hook, r *rule) { r.Resources[0] = resource }), resource)
	}
	assert.True(t, match(func(_ *Hook, r *rule) { r.Scope = new(registrationv1.NamespacedScope) }))
	assert.False(t, match(func(_ *Hook, r *rule) { r.Scope = new(registrationv1.ClusterScope) }))
	assert.False(t, match(func(_ *Hook, r *rule) { r.Operations[0] = "CREATE" }))
	assert.False(t, match(func(_ *Hook, r *rule) { r.APIGroups[0] = "" }))
	assert.False(t, match(func(h *Hook, _ *rule) { h.MatchPolicy = new(registrationv1.Exact) }))
}
