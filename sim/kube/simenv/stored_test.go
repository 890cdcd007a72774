package simenv_test

import (
	"context"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// sim/kube/clienttest/testdata/requests.txt has the rules of stored kinds that the answer to a request shows.

func TestWhichKindsHaveAGeneration(t *testing.T) {
	for want, groups := range map[int64]map[string]string{
		0: {
			"v1":                     "ConfigMap LimitRange Namespace PersistentVolume PersistentVolumeClaim ResourceQuota Secret Service",
			"coordination.k8s.io/v1": "Lease",
			"resource.k8s.io/v1":     "ResourceClaim ResourceClaimTemplate",
			"storage.k8s.io/v1":      "CSINode StorageClass VolumeAttachment",
		},
		1: {
			"v1":                                   "PodTemplate ReplicationController",
			"admissionregistration.k8s.io/v1":      "MutatingWebhookConfiguration ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding ValidatingWebhookConfiguration",
			"admissionregistration.k8s.io/v1beta1": "MutatingAdmissionPolicy MutatingAdmissionPolicyBinding",
			"apps/v1":                              "DaemonSet Deployment ReplicaSet StatefulSet",
			"autoscaling/v1":                       "HorizontalPodAutoscaler",
			"autoscaling/v2":                       "HorizontalPodAutoscaler",
			"discovery.k8s.io/v1":                  "EndpointSlice",
			"flowcontrol.apiserver.k8s.io/v1":      "FlowSchema PriorityLevelConfiguration",
			"networking.k8s.io/v1":                 "Ingress IngressClass NetworkPolicy",
			"policy/v1":                            "PodDisruptionBudget",
			"resource.k8s.io/v1":                   "DeviceClass ResourceSlice",
			"storage.k8s.io/v1":                    "CSIDriver",
		},
	} {
		k, _, _ := attach(t)
		for version, kinds := range groups {
			for kind := range strings.FieldsSeq(kinds) {
				gvk := schema.FromAPIVersionAndKind(version, kind)
				gvr, _ := meta.UnsafeGuessKindToResource(gvk)
				o, err := scheme.Scheme.New(gvk)
				require.NoError(t, err)
				o.(client.Object).SetName("a")
				require.NoError(t, k.Tracker().Create(gvr, o, ""), kind)
				stored, err := k.Tracker().Get(gvr, "", "a")
				require.NoError(t, err)
				assert.Equal(t, want, stored.(client.Object).GetGeneration(), kind)
			}
		}
	}
}

func TestUpdatesTakeEffectWithoutAGeneration(t *testing.T) {
	_, c, _ := attach(t)
	quota, limits := &corev1.ResourceQuota{ObjectMeta: named("a")}, &corev1.LimitRange{ObjectMeta: named("a")}
	require.NoError(t, c.Create(ctx, quota))
	require.NoError(t, c.Create(ctx, limits))

	cpu := corev1.ResourceList{"cpu": resource.MustParse("1")}
	limits.Spec.Limits = []corev1.LimitRangeItem{{Type: corev1.LimitTypeContainer, Default: cpu}}
	require.NoError(t, c.Update(ctx, limits))
	p := &corev1.Pod{ObjectMeta: named("first"), Spec: podSpec()}
	require.NoError(t, c.Create(ctx, p))
	assert.Equal(t, "1", p.Spec.Containers[0].Resources.Limits.Cpu().String())

	quota.Spec.Hard = corev1.ResourceList{"pods": resource.MustParse("1")}
	require.NoError(t, c.Update(ctx, quota))
	assert.ErrorContains(t, c.Create(ctx, &corev1.Pod{ObjectMeta: named("second"), Spec: podSpec()}), "exceeded quota")
}

func TestLeaderElection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k, _, _ := attach(t)
		leases := kubernetes.NewForConfigOrDie(k.RESTConfig()).CoordinationV1()
		for _, name := range []string{"first", "second"} {
			term, cancel := context.WithTimeout(t.Context(), time.Minute)
			var hasLed atomic.Bool
			leaderelection.RunOrDie(term, leaderelection.LeaderElectionConfig{
				Lock:          &resourcelock.LeaseLock{LeaseMeta: named("leader"), Client: leases, LockConfig: resourcelock.ResourceLockConfig{Identity: name}},
				LeaseDuration: 15 * time.Second, RenewDeadline: 10 * time.Second, RetryPeriod: 2 * time.Second,
				Callbacks: leaderelection.LeaderCallbacks{OnStartedLeading: func(context.Context) { hasLed.Store(true) }, OnStoppedLeading: func() {}},
			})
			assert.Error(t, term.Err(), "%s renews its Lease until the end", name)
			assert.True(t, hasLed.Load(), name)
			cancel()
		}
	})
}

func TestServerUpdatesAnUnstructuredObjectOfAFakeClient(t *testing.T) {
	k, c, _ := attach(t)
	fake := parse(t, "{apiVersion: v1, kind: Secret, metadata: {namespace: default, name: a}, type: Opaque}")
	require.NoError(t, k.Tracker().Create(corev1.SchemeGroupVersion.WithResource("secrets"), fake, "default"))
	assert.NoError(t, c.Update(ctx, &corev1.Secret{ObjectMeta: named("a"), StringData: map[string]string{"a": "b"}}))
}

func TestFakeClientKeepsStringData(t *testing.T) {
	k, _, _ := attach(t)
	given := &corev1.Secret{ObjectMeta: named("a"), StringData: map[string]string{"a": "b"}}
	stored, err := k.Clientset().CoreV1().Secrets("default").Create(ctx, given, metav1.CreateOptions{})
	require.NoError(t, err)
	assert.Equal(t, given.StringData, stored.StringData)
	assert.Empty(t, stored.Data)
}

func TestAPIWebhooksOfASecret(t *testing.T) {
	c := server(t)
	mutated, validated := make(chan corev1.Secret, 1), make(chan corev1.Secret, 1)
	register(t, c, "Mutating", hook(t, "secrets", func(q *question) answer {
		mutated <- decoded[corev1.Secret](t, q.Object.Raw)
		return patch("/stringData", `{"user": "hook", "token": "hook"}`)
	}))
	register(t, c, "Validating", hook(t, "secrets", func(q *question) answer {
		validated <- decoded[corev1.Secret](t, q.Object.Raw)
		return answer{Allowed: true}
	}))
	if os.Getenv("KUBEBUILDER_ASSETS") != "" {
		time.Sleep(2 * time.Second) // kube-apiserver reads its webhooks from a cache
	}

	s := &corev1.Secret{ObjectMeta: named("a"), StringData: map[string]string{"user": "client", "host": "client"}}
	require.NoError(t, c.Create(ctx, s))
	stored := &corev1.Secret{ObjectMeta: named("a")}
	require.True(t, exists(t, c, stored))
	require.Len(t, mutated, 1)
	require.Len(t, validated, 1)
	first, last := <-mutated, <-validated
	assert.Equal(t, map[string][]byte{"user": []byte("client"), "host": []byte("client")}, first.Data)
	assert.Empty(t, first.StringData)
	for _, got := range []*corev1.Secret{&last, stored} {
		assert.Equal(t, map[string][]byte{"user": []byte("hook"), "host": []byte("client"), "token": []byte("hook")}, got.Data)
		assert.Empty(t, got.StringData)
	}
	owned, err := stored.ManagedFields[0].FieldsV1.MarshalJSON()
	require.NoError(t, err)
	assert.Contains(t, string(owned), `"f:data":{".":{},"f:host":{},"f:user":{}}`)
}
