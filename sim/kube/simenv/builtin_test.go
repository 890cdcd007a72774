package simenv_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

func claim(name string) *corev1.PersistentVolumeClaim {
	return &corev1.PersistentVolumeClaim{ObjectMeta: named(name), Spec: corev1.PersistentVolumeClaimSpec{
		AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
		Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{"storage": resource.MustParse("1Gi")}},
	}}
}

func exists(t *testing.T, c client.Client, o client.Object) bool {
	t.Helper()
	err := c.Get(ctx, client.ObjectKeyFromObject(o), o)
	require.NoError(t, client.IgnoreNotFound(err))
	return err == nil
}

func TestAPIPodDefaults(t *testing.T) {
	c, labels := server(t), map[string]string{"a": "b"}
	j, p := newJob("j"), &corev1.Pod{ObjectMeta: named("p"), Spec: podSpec()}
	j.Spec.Template.Spec.InitContainers = []corev1.Container{{Name: "init", Image: "i", Ports: []corev1.ContainerPort{{ContainerPort: 1}}}}
	cron := &batchv1.CronJob{ObjectMeta: named("c"), Spec: batchv1.CronJobSpec{Schedule: "@daily"}}
	cron.Spec.JobTemplate.Spec = newJob("").Spec
	d := &appsv1.Deployment{ObjectMeta: named("d"), Spec: appsv1.DeploymentSpec{Selector: &metav1.LabelSelector{MatchLabels: labels}}}
	d.Spec.Template.Labels, d.Spec.Template.Spec.Containers = labels, podSpec().Containers
	for o, s := range map[client.Object]*corev1.PodSpec{
		j: &j.Spec.Template.Spec, p: &p.Spec, cron: &cron.Spec.JobTemplate.Spec.Template.Spec, d: &d.Spec.Template.Spec,
	} {
		t.Run(o.GetName(), func(t *testing.T) {
			require.NoError(t, c.Create(ctx, o))
			assert.Equal(t, new(corev1.PodSecurityContext), s.SecurityContext)
			assert.Equal(t, corev1.DNSClusterFirst, s.DNSPolicy)
			assert.Equal(t, "default-scheduler", s.SchedulerName)
			assert.Equal(t, o == p, s.EnableServiceLinks != nil)
			for _, container := range append(s.InitContainers, s.Containers...) {
				assert.Equal(t, corev1.PullAlways, container.ImagePullPolicy)
				assert.Equal(t, "/dev/termination-log", container.TerminationMessagePath)
				assert.Equal(t, corev1.TerminationMessageReadFile, container.TerminationMessagePolicy)
			}

			require.NoError(t, c.Update(ctx, o)) // the first update of a Job always creates a revision
			created := o.DeepCopyObject()
			require.NoError(t, c.Update(ctx, o))
			assert.Equal(t, created, o, "writing an object back changes nothing")
			require.NoError(t, c.Status().Update(ctx, o))
			require.NoError(t, c.Patch(ctx, o, client.RawPatch(types.StrategicMergePatchType, []byte(`{"metadata": {"labels": {"x": "y"}}}`))))
			content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(o)
			require.NoError(t, err)
			gvk, err := c.GroupVersionKindFor(o)
			require.NoError(t, err)
			config := &unstructured.Unstructured{Object: content}
			config.SetGroupVersionKind(gvk)
			config.SetManagedFields(nil)
			require.NoError(t, apply(c, config, "me"))
			assert.EqualValues(t, 1, config.GetGeneration())
		})
	}

	require.True(t, exists(t, c, j))
	j.Spec.Parallelism = new(int32(0))
	require.NoError(t, c.Update(ctx, j))
	j.Spec.Template.Spec.DNSPolicy = corev1.DNSDefault
	assert.True(t, apierrors.IsInvalid(c.Update(ctx, j)))
	assert.NoError(t, c.Patch(ctx, cron, client.RawPatch(types.JSONPatchType,
		[]byte(`[{"op": "add", "path": "/spec/jobTemplate/spec/template/spec/securityContext/runAsUser", "value": 7}]`))))
	var pods corev1.PodList
	require.NoError(t, c.List(ctx, &pods, client.MatchingFields{"spec.schedulerName": "default-scheduler"}))
	assert.Len(t, pods.Items, 1)
}

func TestFakeClientsSeeNoDefaultsOrFinalizers(t *testing.T) {
	k, c, _ := attach(t)
	fake := k.Clientset()
	before, err := fake.BatchV1().Jobs("default").Create(ctx, newJob("j"), metav1.CreateOptions{})
	require.NoError(t, err)
	j := newJob("j")
	require.True(t, exists(t, c, j))
	assert.Equal(t, corev1.DNSClusterFirst, j.Spec.Template.Spec.DNSPolicy)
	j.Labels = map[string]string{"x": "y"}
	require.NoError(t, c.Update(ctx, j))
	after, err := fake.BatchV1().Jobs("default").Get(ctx, "j", metav1.GetOptions{})
	require.NoError(t, err)
	assert.Equal(t, before.Spec, after.Spec)
	assert.Empty(t, after.Spec.Template.Spec.DNSPolicy)

	pvc, err := fake.CoreV1().PersistentVolumeClaims("default").Create(ctx, claim("c"), metav1.CreateOptions{})
	require.NoError(t, err)
	assert.Empty(t, pvc.Finalizers)
}

func TestAPIClaimProtection(t *testing.T) {
	c, pvc := server(t), claim("protected")
	require.NoError(t, c.Create(ctx, pvc))
	assert.Equal(t, []string{"kubernetes.io/pvc-protection"}, pvc.Finalizers)
	require.NoError(t, c.Delete(ctx, pvc))
	require.True(t, exists(t, c, pvc))
	pvc.Finalizers = nil
	require.NoError(t, c.Update(ctx, pvc))
	assert.False(t, exists(t, c, pvc))
}

func TestProtectionEndsWithTheUse(t *testing.T) {
	k, c, _ := attach(t)
	used, unused, j := claim("used"), claim("unused"), newJob("j")
	volume := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: "v"}}
	j.Spec.Template.Spec.Volumes = []corev1.Volume{{Name: "v"}}
	j.Spec.Template.Spec.Volumes[0].PersistentVolumeClaim = &corev1.PersistentVolumeClaimVolumeSource{ClaimName: "used"}
	for _, o := range []client.Object{used, unused, volume, j} {
		require.NoError(t, c.Create(ctx, o))
	}
	volume.Status.Phase = corev1.VolumeBound
	require.NoError(t, c.Status().Update(ctx, volume))
	require.NoError(t, k.Run())
	for _, o := range []client.Object{used, unused, volume} {
		require.NoError(t, c.Delete(ctx, o))
		require.True(t, exists(t, c, o), "time has not passed")
	}
	require.NoError(t, k.RunFor(time.Second))
	assert.False(t, exists(t, c, unused))
	assert.True(t, exists(t, c, used), "a finished pod uses the claim")
	assert.True(t, exists(t, c, volume))

	volume.Status.Phase = corev1.VolumeReleased
	require.NoError(t, c.Status().Update(ctx, volume))
	require.NoError(t, c.Delete(ctx, j, client.PropagationPolicy(metav1.DeletePropagationBackground)))
	require.NoError(t, k.RunFor(time.Second))
	assert.False(t, exists(t, c, used))
	assert.False(t, exists(t, c, volume))
}

func TestAPIStrategicPatchOfUntypedKinds(t *testing.T) {
	c := server(t)
	service := parse(t, `{apiVersion: apiregistration.k8s.io/v1, kind: APIService, metadata: {name: v1.example.org},
  spec: {group: example.org, version: v1, groupPriorityMinimum: 1, versionPriority: 1}}`)
	require.NoError(t, c.Create(ctx, service))
	widgets := parse(t, definition("{}"))
	patch := func(o client.Object, text string) {
		require.NoError(t, c.Patch(ctx, o, client.RawPatch(types.StrategicMergePatchType, []byte(text))))
	}
	for _, o := range []*unstructured.Unstructured{service, widgets} {
		patch(o, `{"metadata": {"labels": {"v": "2"}, "finalizers": ["example.com/a"]}}`)
		patch(o, `{"metadata": {"finalizers": ["example.com/b"]}}`)
		assert.Equal(t, "2", o.GetLabels()["v"])
		assert.ElementsMatch(t, []string{"example.com/a", "example.com/b"}, o.GetFinalizers())
	}
	patch(widgets, `{"spec": {"names": {"shortNames": ["a"]}}}`)
	patch(widgets, `{"spec": {"names": {"shortNames": ["b"]}}}`)
	names, _, _ := unstructured.NestedStringSlice(widgets.Object, "spec", "names", "shortNames")
	assert.Equal(t, []string{"b"}, names)
}
