package simenv_test

import (
	"context"
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"os"
	"strconv"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	regv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/yaml"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/kube/simenv"
)

const crd = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {plural: widgets, kind: Widget}
  versions:
  - name: v1
    served: true
    storage: true
    selectableFields: [{jsonPath: .spec.owner}]
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
              size: {type: integer, default: 3, minimum: 1}
              owner: {type: string, x-kubernetes-validations: [{rule: self == oldSelf}]}
              parts:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys: [name]
                items: {type: object, required: [name], properties: {name: {type: string}}}
`

func parse(t *testing.T, text string) *unstructured.Unstructured {
	data, err := yaml.YAMLToJSON([]byte(text))
	require.NoError(t, err)
	u := new(unstructured.Unstructured)
	require.NoError(t, u.UnmarshalJSON(data))
	return u
}

func widget(t *testing.T, name, spec string) *unstructured.Unstructured {
	return parse(t, "{apiVersion: example.com/v1, kind: Widget, metadata: {namespace: default, name: "+name+"}, spec: "+spec+"}")
}

func named(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Namespace: "default", Name: name} }

func podSpec() corev1.PodSpec {
	return corev1.PodSpec{RestartPolicy: "Never", Containers: []corev1.Container{{Name: "c", Image: "i"}}}
}

func newJob(name string) *batchv1.Job {
	return &batchv1.Job{ObjectMeta: named(name), Spec: batchv1.JobSpec{Template: corev1.PodTemplateSpec{Spec: podSpec()}}}
}

func connect(t *testing.T, cfg *rest.Config) client.WithWatch {
	c, err := client.NewWithWatch(cfg, client.Options{})
	require.NoError(t, err)
	return c
}

// server starts envtest on jobsim, or on a real kube-apiserver if KUBEBUILDER_ASSETS is set.
func server(t *testing.T) client.WithWatch {
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(dir+"/crd.yaml", []byte(crd), 0o600))
	env := &envtest.Environment{CRDDirectoryPaths: []string{dir}, UseExistingCluster: new(false)}
	if os.Getenv("KUBEBUILDER_ASSETS") == "" {
		_, err := simenv.Attach(env, sim.Config{})
		require.NoError(t, err)
	}
	cfg, err := env.Start()
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, env.Stop()) })
	return connect(t, cfg)
}

func TestAPI(t *testing.T) {
	c, ctx := server(t), context.Background()
	run := func(name string, f func(*testing.T)) { t.Run(name, f) }

	run("EventsV1FieldSelectors", func(t *testing.T) {
		for _, f := range []string{"reason", "type", "regarding.kind", "regarding.name", "regarding.uid", "reportingController"} {
			assert.NoError(t, c.List(ctx, new(eventsv1.EventList), client.MatchingFields{f: "x"}))
		}
	})
	run("CRDDefault", func(t *testing.T) {
		w := widget(t, "default", "{}")
		require.NoError(t, c.Create(ctx, w))
		assert.Equal(t, map[string]any{"size": int64(3)}, w.Object["spec"])
	})
	run("CRDPruning", func(t *testing.T) {
		w := widget(t, "pruned", "{size: 1, stale: true}")
		require.NoError(t, c.Create(ctx, w))
		assert.NotContains(t, w.Object["spec"], "stale")
	})
	run("CRDSchema", func(t *testing.T) {
		assert.True(t, apierrors.IsInvalid(c.Create(ctx, widget(t, "small", "{size: 0}"))))
	})
	run("CRDCEL", func(t *testing.T) {
		w := widget(t, "cel", "{owner: a}")
		require.NoError(t, c.Create(ctx, w))
		require.NoError(t, unstructured.SetNestedField(w.Object, "b", "spec", "owner"))
		assert.True(t, apierrors.IsInvalid(c.Update(ctx, w)))
	})
	run("CRDSelectableFields", func(t *testing.T) {
		list := new(unstructured.UnstructuredList)
		list.SetGroupVersionKind(widget(t, "w", "{}").GroupVersionKind().GroupVersion().WithKind("WidgetList"))
		assert.NoError(t, c.List(ctx, list, client.MatchingFields{"spec.owner": "a"}))
	})
	run("CRDApplyMergesMapLists", func(t *testing.T) {
		var w *unstructured.Unstructured
		for _, who := range []string{"a", "b"} {
			w = widget(t, "applied", "{parts: [{name: "+who+"}]}")
			require.NoError(t, c.Apply(ctx, client.ApplyConfigurationFromUnstructured(w), client.FieldOwner(who)))
		}
	})
	run("ServiceDefaults", func(t *testing.T) {
		s := &corev1.Service{ObjectMeta: named("svc"), Spec: corev1.ServiceSpec{Ports: []corev1.ServicePort{{Port: 80}}}}
		require.NoError(t, c.Create(ctx, s))
		assert.NotEmpty(t, s.Spec.ClusterIP)
		assert.Equal(t, corev1.ServiceTypeClusterIP, s.Spec.Type)
		assert.Equal(t, corev1.ProtocolTCP, s.Spec.Ports[0].Protocol)
	})
	run("DeploymentReplicasDefault", func(t *testing.T) {
		labels, spec := map[string]string{"a": "b"}, podSpec()
		spec.RestartPolicy = ""
		d := &appsv1.Deployment{ObjectMeta: named("d"), Spec: appsv1.DeploymentSpec{Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: spec}}}
		require.NoError(t, c.Create(ctx, d))
		assert.NotNil(t, d.Spec.Replicas)
	})
	run("CreateNode", func(t *testing.T) {
		assert.NoError(t, c.Create(ctx, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "gpu"}}))
	})
	run("CreationTimestampIsNow", func(t *testing.T) {
		m := &corev1.ConfigMap{ObjectMeta: named("now")}
		require.NoError(t, c.Create(ctx, m))
		assert.WithinDuration(t, time.Now(), m.CreationTimestamp.Time, time.Minute)
	})
	run("WebhookIsCalled", func(t *testing.T) { // must run last, because its webhook rejects Secrets
		hook := httptest.NewTLSServer(http.NotFoundHandler())
		defer hook.Close()
		require.NoError(t, c.Create(ctx, &regv1.ValidatingWebhookConfiguration{ObjectMeta: metav1.ObjectMeta{Name: "deny"}, Webhooks: []regv1.ValidatingWebhook{{
			Name: "deny.example.com", SideEffects: new(regv1.SideEffectClassNone), AdmissionReviewVersions: []string{"v1"},
			ClientConfig: regv1.WebhookClientConfig{URL: &hook.URL, CABundle: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: hook.Certificate().Raw})},
			Rules: []regv1.RuleWithOperations{{Operations: []regv1.OperationType{"CREATE"},
				Rule: regv1.Rule{APIGroups: []string{""}, APIVersions: []string{"v1"}, Resources: []string{"secrets"}}}},
		}}}))
		assert.Eventually(t, func() bool {
			return c.Create(ctx, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "default", GenerateName: "s"}}) != nil
		}, 5*time.Second, 200*time.Millisecond)
	})
}

// Suites written for envtest rely on there being no controllers.
func TestAPIWhileTimeAdvances(t *testing.T) {
	c, ctx := server(t), context.Background()
	t.Run("HandWrittenJobStatus", func(t *testing.T) {
		j := newJob("by-hand")
		require.NoError(t, c.Create(ctx, j))
		time.Sleep(100 * time.Millisecond)
		j.Status.Active = 2
		assert.NoError(t, c.Status().Update(ctx, j))
	})
	t.Run("ForegroundFinalizerStays", func(t *testing.T) {
		j := newJob("foreground")
		require.NoError(t, c.Create(ctx, j))
		require.NoError(t, c.Delete(ctx, j, client.PropagationPolicy(metav1.DeletePropagationForeground)))
		time.Sleep(2 * time.Second)
		assert.NoError(t, c.Get(ctx, client.ObjectKeyFromObject(j), j))
	})
}

// An operator that keeps polling until its Job has an active pod never lets the synctest bubble become idle. The Job's
// first sync, which is due at the current virtual time, must still run.
func TestBusyOperatorStarvesTheJobController(t *testing.T) {
	for _, follow := range []bool{false, true} {
		t.Run("follow="+strconv.FormatBool(follow), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				k, err := kube.New(sim.Config{})
				require.NoError(t, err)
				c, ctx, j := connect(t, k.RESTConfig()), t.Context(), newJob("j")
				const limit = 2000
				var rounds atomic.Int32
				go func() {
					assert.NoError(t, c.Create(ctx, j))
					for j.Status.Active == 0 && rounds.Add(1) < limit {
						assert.NoError(t, c.Get(ctx, client.ObjectKeyFromObject(j), j))
					}
				}()
				if follow {
					defer k.Follow(sim.RealClock{})()
					time.Sleep(time.Minute)
				} else {
					require.NoError(t, k.RunFor(time.Minute))
				}
				assert.Less(t, rounds.Load(), int32(limit))
			})
		})
	}
}
