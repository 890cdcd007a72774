package simenv_test

import (
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	admissionv1 "k8s.io/api/admission/v1"
	regv1 "k8s.io/api/admissionregistration/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

type (
	question = admissionv1.AdmissionRequest
	answer   = admissionv1.AdmissionResponse
)

// hookAt returns a webhook for all operations on a resource, which the handler serves on loopback.
// Its URL has two slashes before the path, as the URLs of envtest do.
func hookAt(t *testing.T, resource string, handler http.HandlerFunc) regv1.MutatingWebhook {
	mux := http.NewServeMux()
	mux.Handle("/hook", handler)
	s := httptest.NewTLSServer(mux)
	t.Cleanup(s.Close)
	return regv1.MutatingWebhook{
		Name: "hook.example.com", SideEffects: new(regv1.SideEffectClassNone), AdmissionReviewVersions: []string{"v1"},
		ClientConfig: regv1.WebhookClientConfig{URL: new(s.URL + "//hook"), CABundle: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw})},
		Rules: []regv1.RuleWithOperations{{Operations: []regv1.OperationType{"*"},
			Rule: regv1.Rule{APIGroups: []string{"*"}, APIVersions: []string{"v1"}, Resources: []string{resource}}}},
	}
}

func hook(t *testing.T, resource string, decide func(*question) answer) regv1.MutatingWebhook {
	return hookAt(t, resource, func(w http.ResponseWriter, r *http.Request) {
		var review admissionv1.AdmissionReview
		assert.NoError(t, json.NewDecoder(r.Body).Decode(&review))
		review.Response = new(decide(review.Request))
		review.Response.UID = review.Request.UID
		assert.NoError(t, json.NewEncoder(w).Encode(review))
	})
}

func patch(path, value string) answer {
	return answer{Allowed: true, PatchType: new(admissionv1.PatchTypeJSONPatch), Patch: fmt.Appendf(nil, `[{"op": "add", "path": %q, "value": %s}]`, path, value)}
}

func deny(*question) answer {
	return answer{Result: &metav1.Status{Code: http.StatusForbidden, Message: "no"}}
}

// register creates a configuration of the kind "Mutating" or "Validating".
func register(t *testing.T, c client.Client, kind string, hooks ...regv1.MutatingWebhook) {
	data, err := json.Marshal(hooks)
	require.NoError(t, err)
	require.NoError(t, c.Create(ctx, parse(t, fmt.Sprintf(
		"{apiVersion: admissionregistration.k8s.io/v1, kind: %sWebhookConfiguration, metadata: {generateName: c}, webhooks: %s}", kind, data))))
}

func decoded[T any](t *testing.T, data []byte) (o T) {
	assert.NoError(t, json.Unmarshal(data, &o))
	return o
}

func TestWebhooksOfAJob(t *testing.T) {
	k, c, warned := attach(t)
	var reviewed batchv1.Job
	register(t, c, "Mutating", hook(t, "jobs", func(q *question) answer {
		assert.NotNil(t, decoded[batchv1.Job](t, q.Object.Raw).Spec.Parallelism, "defaults come first")
		assert.NoError(t, c.List(ctx, new(batchv1.JobList)), "the cluster is not locked")
		a := patch("/spec/backoffLimit", "1")
		a.Warnings = []string{"limited"}
		return a
	}))
	register(t, c, "Validating", hook(t, "pods", deny), hook(t, "jobs", func(q *question) answer {
		reviewed = decoded[batchv1.Job](t, q.Object.Raw)
		return answer{Allowed: true}
	}))
	j := newJob("")
	j.GenerateName = "j-"
	require.NoError(t, c.Create(ctx, j))
	assert.EqualValues(t, 1, *j.Spec.BackoffLimit)
	assert.EqualValues(t, 1, *reviewed.Spec.BackoffLimit)
	assert.Equal(t, j.Name, reviewed.Name)
	assert.Equal(t, &warnings{"limited"}, warned)

	err := c.Create(ctx, &corev1.Pod{ObjectMeta: named("p"), Spec: podSpec()})
	assert.True(t, apierrors.IsForbidden(err))
	assert.EqualError(t, err, `admission webhook "hook.example.com" denied the request: no`)
	require.NoError(t, k.Run())
	require.NoError(t, c.Get(ctx, client.ObjectKeyFromObject(j), j))
	assert.EqualValues(t, 1, j.Status.Succeeded, "the Job controller's requests do not pass through webhooks")
}

func TestWebhooksSeeEachRequestOnce(t *testing.T) {
	for _, kind := range []string{"Mutating", "Validating"} {
		_, c, _ := attach(t)
		var seen []string
		register(t, c, kind, hook(t, "*/*", func(q *question) answer {
			seen = append(seen, fmt.Sprint(q.Operation, " ", q.Kind.Kind, "/", q.SubResource, " new=", q.Object.Raw != nil, " old=", q.OldObject.Raw != nil, " dry=", *q.DryRun))
			return answer{Allowed: true}
		}))
		p := &corev1.Pod{ObjectMeta: named("p"), Spec: podSpec()}
		p.Finalizers = []string{"example.com/hold"}
		require.NoError(t, c.Create(ctx, p.DeepCopy(), client.DryRunAll))
		require.NoError(t, c.Create(ctx, p))
		require.NoError(t, c.Patch(ctx, p, client.RawPatch(types.MergePatchType, []byte(`{"metadata": {"labels": {"a": "b"}}}`))))
		p.Status.Message = "by hand"
		require.NoError(t, c.Status().Update(ctx, p))
		assert.Equal(t, "by hand", p.Status.Message)
		require.NoError(t, c.SubResource("eviction").Create(ctx, p, &policyv1.Eviction{ObjectMeta: named("p")}))
		require.NoError(t, c.Delete(ctx, p))
		require.NoError(t, c.DeleteAllOf(ctx, p, client.InNamespace("default")))
		assert.Equal(t, []string{
			"CREATE Pod/ new=true old=false dry=true", "CREATE Pod/ new=true old=false dry=false", "UPDATE Pod/ new=true old=true dry=false",
			"UPDATE Pod/status new=true old=true dry=false", "CREATE Eviction/eviction new=true old=false dry=false",
			"DELETE Pod/ new=false old=true dry=false", "DELETE Pod/ new=false old=true dry=false",
		}, seen, kind)
	}
}

func TestMutatedCustomResources(t *testing.T) {
	_, c, _ := attach(t, definition(`{type: object, properties: {size: {type: integer, default: 3, minimum: 1}}}`))
	spec := `{"stale": 1}`
	register(t, c, "Mutating", hook(t, "widgets", func(q *question) answer {
		assert.Equal(t, "example.com/v1", decoded[metav1.TypeMeta](t, q.Object.Raw).APIVersion, "the version in the rule")
		return patch("/spec", spec)
	}))
	w := widget(t, "w", "{size: 0}")
	w.SetAPIVersion("example.com/v2")
	require.NoError(t, apply(c, w, "me"))
	assert.Equal(t, map[string]any{"size": int64(3)}, w.Object["spec"])
	spec = `{"size": 0}`
	assert.True(t, apierrors.IsInvalid(c.Update(ctx, w)))
}

func TestWebhookSelectors(t *testing.T) {
	_, c, _ := attach(t)
	h, on := hook(t, "configmaps", deny), map[string]string{"checked": "yes"}
	h.NamespaceSelector, h.ObjectSelector = &metav1.LabelSelector{MatchLabels: on}, &metav1.LabelSelector{MatchLabels: on}
	require.NoError(t, c.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "on", Labels: on}}))
	existing := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: "on", Name: "old", Labels: on}}
	require.NoError(t, c.Create(ctx, existing))
	register(t, c, "Validating", h)
	create := func(namespace string, labels map[string]string) error {
		return c.Create(ctx, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, GenerateName: "m", Labels: labels}})
	}
	assert.NoError(t, create("default", on))
	assert.NoError(t, create("on", nil))
	assert.NoError(t, create("on", nil))
	assert.True(t, apierrors.IsForbidden(create("on", on)))
	existing.Labels = nil
	assert.True(t, apierrors.IsForbidden(c.Update(ctx, existing)), "the old object matches")
	assert.True(t, apierrors.IsForbidden(c.DeleteAllOf(ctx, existing, client.InNamespace("on"))))
}

func TestWebhookFailures(t *testing.T) {
	elsewhere := hookAt(t, "secrets", func(http.ResponseWriter, *http.Request) { t.Error("a redirect was followed") })
	for want, handler := range map[string]http.HandlerFunc{
		"404":    http.NotFound,
		"307":    http.RedirectHandler(*elsewhere.ClientConfig.URL, http.StatusTemporaryRedirect).ServeHTTP,
		"absent": func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, `{}`) },
		"uid":    func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, `{"response": {"allowed": true}}`) },
		"deadline exceeded": func(_ http.ResponseWriter, r *http.Request) {
			_, _ = io.Copy(io.Discard, r.Body)
			<-r.Context().Done()
		},
	} {
		_, c, _ := attach(t)
		h := hookAt(t, "secrets", handler)
		h.TimeoutSeconds, h.FailurePolicy = new(int32(1)), new(regv1.Ignore)
		register(t, c, "Mutating", h)
		assert.NoError(t, c.Create(ctx, &corev1.Secret{ObjectMeta: named("ignored")}))
		h.FailurePolicy = nil
		register(t, c, "Validating", h)
		err := c.Create(ctx, &corev1.Secret{ObjectMeta: named("refused")})
		assert.True(t, apierrors.IsInternalError(err))
		assert.ErrorContains(t, err, `failed calling webhook "hook.example.com"`)
		assert.ErrorContains(t, err, want)
	}
}

func TestWebhookOfAServiceIsSkippedWithOneWarning(t *testing.T) {
	_, c, warned := attach(t)
	h := hook(t, "secrets", deny)
	h.ClientConfig = regv1.WebhookClientConfig{Service: &regv1.ServiceReference{Namespace: "default", Name: "hook"}}
	register(t, c, "Validating", h)
	for _, name := range []string{"a", "b"} {
		assert.NoError(t, c.Create(ctx, &corev1.Secret{ObjectMeta: named(name)}))
	}
	require.Len(t, *warned, 1)
	assert.Contains(t, (*warned)[0], `"hook.example.com" is skipped`)
}

func TestWebhookIsReinvoked(t *testing.T) {
	_, c, _ := attach(t)
	count := hook(t, "configmaps", func(q *question) answer {
		return patch("/data/count", fmt.Sprintf(`"%d"`, len(decoded[corev1.ConfigMap](t, q.Object.Raw).Labels)))
	})
	count.ReinvocationPolicy = new(regv1.IfNeededReinvocationPolicy)
	register(t, c, "Mutating", count, hook(t, "configmaps", func(*question) answer { return patch("/metadata/labels", `{"a": "b"}`) }))
	m := &corev1.ConfigMap{ObjectMeta: named("m"), Data: map[string]string{"count": ""}}
	require.NoError(t, c.Create(ctx, m))
	assert.Equal(t, "1", m.Data["count"])
}

func TestObjectChangesDuringItsReview(t *testing.T) {
	k, c, _ := attach(t)
	m, changes := &corev1.ConfigMap{ObjectMeta: named("m")}, 1
	require.NoError(t, c.Create(ctx, m))
	register(t, c, "Mutating", hook(t, "configmaps", func(q *question) answer {
		if old := decoded[corev1.ConfigMap](t, q.OldObject.Raw); changes > 0 {
			old.Data = map[string]string{"changes": fmt.Sprint(changes)}
			changes--
			_, err := k.Clientset().CoreV1().ConfigMaps("default").Update(ctx, &old, metav1.UpdateOptions{})
			assert.NoError(t, err)
		}
		return answer{Allowed: true}
	}))
	label := client.RawPatch(types.MergePatchType, []byte(`{"metadata": {"labels": {"a": "b"}}}`))
	require.NoError(t, c.Patch(ctx, m, label))
	assert.Equal(t, "1", m.Data["changes"], "the patch applies to the latest object")
	assert.Equal(t, "b", m.Labels["a"])
	changes = 100
	assert.True(t, apierrors.IsConflict(c.Patch(ctx, m, label)))
}
