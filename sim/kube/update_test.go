package kube_test

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/yaml"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/load"
)

const manifestsAroundASpec = `
{apiVersion: batch/v1, kind: Job, metadata: {name: report, labels: {team: a}}, spec: {suspend: true, template: {spec: %[1]s}}}
---
{apiVersion: v1, kind: Pod, metadata: {name: report, labels: {team: a}}, spec: %[1]s}
---
{apiVersion: batch/v1, kind: CronJob, metadata: {name: report, labels: {team: a}},
 spec: {schedule: "@daily", startingDeadlineSeconds: 60, jobTemplate: {spec: {template: {spec: %[1]s}}}}}`

// withLoadedObjects runs f with a fake and with a real client. Each cluster has a Job, a Pod and a CronJob
// from a file, which are named report and have the pod spec in testdata/podspec.yaml.
func withLoadedObjects(t *testing.T, f func(*testing.T, kubernetes.Interface)) {
	spec := must(yaml.YAMLToJSON(must(os.ReadFile("testdata/podspec.yaml"))))
	file := filepath.Join(t.TempDir(), "report.yaml")
	require.NoError(t, os.WriteFile(file, fmt.Appendf(nil, manifestsAroundASpec, spec), 0o644))
	in, err := load.Files(file)
	require.NoError(t, err)
	for _, client := range []string{"fake", "real"} {
		t.Run(client, func(t *testing.T) {
			k := newCluster(t, nil)
			require.NoError(t, k.Do(func(c *sim.Cluster) error { return c.Create(in.Objects...) }))
			if client == "fake" {
				f(t, k.Clientset())
			} else {
				f(t, kubernetes.NewForConfigOrDie(k.RESTConfig()))
			}
		})
	}
}

func TestPodSpecHasEveryTypeOfVolume(t *testing.T) {
	var spec corev1.PodSpec
	require.NoError(t, yaml.UnmarshalStrict(must(os.ReadFile("testdata/podspec.yaml")), &spec))
	for source := range reflect.TypeFor[corev1.VolumeSource]().Fields() {
		hasSource := func(v corev1.Volume) bool { return !reflect.ValueOf(v).FieldByName(source.Name).IsNil() }
		assert.True(t, slices.ContainsFunc(spec.Volumes, hasSource), source.Name)
	}
}

func TestUnchangedSpecKeepsItsGeneration(t *testing.T) {
	withLoadedObjects(t, func(t *testing.T, client kubernetes.Interface) {
		jobs, cronJobs, pods := client.BatchV1().Jobs("default"), client.BatchV1().CronJobs("default"), client.CoreV1().Pods("default")
		isUnchanged := func(o metav1.Object, err error) {
			t.Helper()
			if assert.NoError(t, err) {
				assert.EqualValues(t, 1, o.GetGeneration())
			}
		}
		for _, options := range []metav1.UpdateOptions{{DryRun: []string{metav1.DryRunAll}}, {}, {}} {
			isUnchanged(jobs.Update(ctx, must(jobs.Get(ctx, "report", metav1.GetOptions{})), options))
			isUnchanged(cronJobs.Update(ctx, must(cronJobs.Get(ctx, "report", metav1.GetOptions{})), options))
			isUnchanged(pods.Update(ctx, must(pods.Get(ctx, "report", metav1.GetOptions{})), options))
		}
		for i, patchType := range []types.PatchType{types.MergePatchType, types.StrategicMergePatchType} {
			label := fmt.Appendf(nil, `{"metadata": {"labels": {"patch": "%d"}}}`, i)
			isUnchanged(jobs.Patch(ctx, "report", patchType, label, metav1.PatchOptions{}))
			isUnchanged(cronJobs.Patch(ctx, "report", patchType, label, metav1.PatchOptions{}))
			isUnchanged(pods.Patch(ctx, "report", patchType, label, metav1.PatchOptions{}))
		}
	})
}

func TestClientResumesAJobFromAnySource(t *testing.T) {
	withLoadedObjects(t, func(t *testing.T, client kubernetes.Interface) {
		jobs := client.BatchV1().Jobs("default")
		own := &batchv1.Job{ObjectMeta: metav1.ObjectMeta{Name: "own"}, Spec: batchv1.JobSpec{Suspend: new(true)}}
		require.NoError(t, yaml.Unmarshal(must(os.ReadFile("testdata/podspec.yaml")), &own.Spec.Template.Spec))
		must(jobs.Create(ctx, own, metav1.CreateOptions{}))
		for _, name := range []string{"own", "report"} {
			j, err := jobs.Patch(ctx, name, types.MergePatchType, []byte(`{"spec": {"suspend": false}}`), metav1.PatchOptions{})
			require.NoError(t, err, name)
			assert.False(t, *j.Spec.Suspend, name)
			assert.EqualValues(t, 2, j.Generation, name)
		}
	})
}

func TestChangedTemplateIsRefusedForAJobAndStoredForACronJob(t *testing.T) {
	for name, change := range map[string]func(*corev1.PodSpec){
		"another port name":   func(s *corev1.PodSpec) { s.Containers[0].LivenessProbe.HTTPGet.Port = intstr.FromString("admin") },
		"a port number":       func(s *corev1.PodSpec) { s.Containers[0].LivenessProbe.HTTPGet.Port = intstr.FromInt32(8080) },
		"a read-only share":   func(s *corev1.PodSpec) { s.Volumes[0].AzureFile.ReadOnly = true },
		"another volume type": func(s *corev1.PodSpec) { s.Volumes[0].VolumeSource = s.Volumes[1].VolumeSource },
		"reordered volumes":   func(s *corev1.PodSpec) { slices.Reverse(s.Volumes) },
		"a shorter list":      func(s *corev1.PodSpec) { s.Volumes = s.Volumes[:1] },
		"no readiness gates":  func(s *corev1.PodSpec) { s.ReadinessGates = nil },
		"no probe":            func(s *corev1.PodSpec) { s.Containers[0].LivenessProbe = nil },
		"no SELinux options":  func(s *corev1.PodSpec) { s.Containers[0].SecurityContext.SELinuxOptions = nil },
	} {
		t.Run(name, func(t *testing.T) {
			withLoadedObjects(t, func(t *testing.T, client kubernetes.Interface) {
				jobs, cronJobs := client.BatchV1().Jobs("default"), client.BatchV1().CronJobs("default")
				before := must(jobs.Get(ctx, "report", metav1.GetOptions{}))
				j := before.DeepCopy()
				j.Labels["team"], *j.Spec.Parallelism = "b", 5
				change(&j.Spec.Template.Spec)
				_, err := jobs.Update(ctx, j, metav1.UpdateOptions{})
				assert.True(t, apierrors.IsInvalid(err), "%v", err)
				assert.ErrorContains(t, err, "field is immutable")
				assert.Equal(t, before, must(jobs.Get(ctx, "report", metav1.GetOptions{})), "a refused update changes nothing")

				c := must(cronJobs.Get(ctx, "report", metav1.GetOptions{}))
				change(&c.Spec.JobTemplate.Spec.Template.Spec)
				stored := must(cronJobs.Update(ctx, c.DeepCopy(), metav1.UpdateOptions{}))
				assert.EqualValues(t, 2, stored.Generation)
				assert.Equal(t, string(must(yaml.Marshal(c.Spec))), string(must(yaml.Marshal(stored.Spec))))
			})
		})
	}
}

func TestUpdateRemovesALabelAndClearsAPointer(t *testing.T) {
	withLoadedObjects(t, func(t *testing.T, client kubernetes.Interface) {
		cronJobs := client.BatchV1().CronJobs("default")
		c := must(cronJobs.Get(ctx, "report", metav1.GetOptions{}))
		c.Labels, c.Spec.StartingDeadlineSeconds = map[string]string{"owner": "b"}, nil
		c = must(cronJobs.Update(ctx, c, metav1.UpdateOptions{}))
		assert.Equal(t, map[string]string{"owner": "b"}, c.Labels)
		assert.Nil(t, c.Spec.StartingDeadlineSeconds)
	})
}

func BenchmarkUpdate(b *testing.B) {
	var everything corev1.PodSpec
	require.NoError(b, yaml.Unmarshal(must(os.ReadFile("testdata/podspec.yaml")), &everything))
	manyVariables := pi().Spec.Template.Spec
	for i := range 100 {
		main := &manyVariables.Containers[0]
		main.Env = append(main.Env, corev1.EnvVar{Name: fmt.Sprint("V", i), Value: "1"})
	}
	for name, spec := range map[string]corev1.PodSpec{"small": pi().Spec.Template.Spec, "variables": manyVariables, "volumes": everything} {
		b.Run(name, func(b *testing.B) {
			jobs := must(kube.New(sim.Config{})).Clientset().BatchV1().Jobs("default")
			j := pi()
			j.Spec.Template.Spec = spec
			j = must(jobs.Create(ctx, j, metav1.CreateOptions{}))
			for b.Loop() {
				j.Labels = map[string]string{"version": j.ResourceVersion}
				j = must(jobs.Update(ctx, j, metav1.UpdateOptions{}))
			}
		})
	}
}
