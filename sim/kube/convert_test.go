package kube

import (
	"encoding/json"
	"reflect"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/randfill"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// filler generates random objects that the API could store: times are whole seconds, names within a
// list are unique, and quantities are canonical.
func filler(seed int64) *randfill.Filler {
	return randfill.NewWithSeed(seed).NilChance(0.3).NumElements(1, 1).MaxDepth(14).Funcs(
		func(t *metav1.Time, c randfill.Continue) { t.Time = time.Unix(1+c.Int63n(1<<31), 0).Local() },
		func(q *resource.Quantity, c randfill.Continue) {
			*q = *resource.NewQuantity(c.Int63n(1000), resource.DecimalSI)
		},
		func(i *intstr.IntOrString, c randfill.Continue) { *i = intstr.FromInt32(int32(c.Int31n(1000))) },
		func(f *metav1.FieldsV1, _ randfill.Continue) { _ = f.UnmarshalJSON([]byte(`{}`)) },
	)
}

// Converting an object to jobsim's types and back loses nothing.
func TestNothingIsLost(t *testing.T) {
	for seed := range int64(300) {
		var j batchv1.Job
		filler(seed).Fill(&j)
		sameAgain(t, &j, ToJob(FromJob(&j), &j))
		var p corev1.Pod
		filler(seed).Fill(&p)
		sameAgain(t, &p, ToPod(FromPod(&p), &p))
		var c batchv1.CronJob
		filler(seed).Fill(&c)
		sameAgain(t, &c, ToCronJob(FromCronJob(&c), &c))
	}
}

func TestConversionLeavesItsArgumentAlone(t *testing.T) {
	for seed := range int64(20) {
		var j batchv1.Job
		filler(seed).Fill(&j)
		before := j.DeepCopy()
		FromJob(&j)
		require.Equal(t, before, &j)
	}
}

// An update copies the client's object over the stored object. Nothing of the stored object may remain.
func TestReplaceLeavesNothingOfTheStoredObject(t *testing.T) {
	fewNames := func(s *string, c randfill.Continue) { *s = []string{"", "a", "b"}[c.Intn(3)] } // so that list items match
	for seed := range int64(100) {
		for _, k := range kinds {
			old, updated := k.new(), k.new()
			random := filler(seed).NumElements(1, 2).Funcs(fewNames)
			random.Fill(old)
			random.Fill(updated)
			updated.SetResourceVersion("")
			stored := k.toSim(old)
			k.replace(updated)(stored)
			require.Equal(t, k.toSim(updated), stored, "seed %d", seed)
		}
	}
}

// The manual says that encoding/json can replace FromJob and ToJob.
func TestJSONConvertsAJob(t *testing.T) {
	for seed := range int64(100) {
		var original, back batchv1.Job
		filler(seed).Fill(&original)

		data, err := json.Marshal(original)
		require.NoError(t, err)
		j := new(job.Job)
		require.NoError(t, json.Unmarshal(data, j))

		data, err = json.Marshal(j)
		require.NoError(t, err)
		require.NoError(t, json.Unmarshal(data, &back))
		sameAgain(t, ToJob(FromJob(&original), nil), &back)
	}
}

func sameAgain(t *testing.T, want, have any) {
	t.Helper()
	require.Empty(t, cmp.Diff(want, have, cmp.Comparer(func(a, b resource.Quantity) bool { return a.Cmp(b) == 0 })))
}

// Every field of jobsim's types has a counterpart in k8s.io/api with a compatible type.
func TestEveryFieldHasItsPair(t *testing.T) {
	for _, k := range kinds {
		known := map[[2]reflect.Type]bool{}
		walk(t, k.gvk.Kind, reflect.TypeOf(k.new()).Elem(), reflect.TypeOf(k.newSim()).Elem(), known)
		assert.Greater(t, len(known), 20)
	}
	walk(t, "Event", reflect.TypeFor[corev1.Event](), reflect.TypeFor[jobsim.Event](), map[[2]reflect.Type]bool{})
}

// special maps jobsim's types that need a special conversion to their counterparts in k8s.io/api.
var special = map[reflect.Type]reflect.Type{
	reflect.TypeFor[time.Time]():    reflect.TypeFor[metav1.Time](),
	reflect.TypeFor[pod.Quantity](): reflect.TypeFor[resource.Quantity](),
}

// extras maps a struct to the type of its Extra field, which holds more fields.
var extras = map[reflect.Type]reflect.Type{
	reflect.TypeFor[pod.Spec]():      reflect.TypeFor[pod.ExtraSpec](),
	reflect.TypeFor[pod.Container](): reflect.TypeFor[pod.ExtraContainer](),
}

func TestWholePodSpecIsConverted(t *testing.T) {
	spec := corev1.PodSpec{
		ServiceAccountName: "runner",
		OS:                 &corev1.PodOS{Name: corev1.Linux},
		Volumes: []corev1.Volume{
			{Name: "a", VolumeSource: corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{SecretName: "s"}}},
			{Name: "b", VolumeSource: corev1.VolumeSource{Cinder: &corev1.CinderVolumeSource{VolumeID: "id"}}},
		},
		Containers: []corev1.Container{{Name: "main", VolumeMounts: []corev1.VolumeMount{{Name: "a", MountPath: "/a"}}}},
	}
	sameAgain(t, spec, ToPod(FromPod(&corev1.Pod{Spec: spec}), nil).Spec)

	plain := &pod.Pod{Spec: pod.Spec{Containers: []pod.Container{{Name: "main"}}}}
	sameAgain(t, spec, ToPod(plain, &corev1.Pod{Spec: spec}).Spec)
}

func walk(t *testing.T, path string, theirs, ours reflect.Type, known map[[2]reflect.Type]bool) {
	types := [2]reflect.Type{theirs, ours}
	if known[types] {
		return
	}
	known[types] = true
	if ours.Kind() == reflect.Pointer && theirs == reflect.TypeFor[metav1.Time]() {
		ours = ours.Elem() // see copyOptional
	}
	if ours == reflect.TypeFor[pod.RawJSON]() {
		return
	}
	if ours == reflect.TypeFor[pod.Quantity]() && theirs.Kind() == reflect.Pointer {
		theirs = theirs.Elem() // see copyOptional
	}
	if extra, ok := extras[ours]; ok {
		walk(t, path, theirs, extra, known)
	}
	if special[ours] != nil {
		assert.Equal(t, special[ours], theirs, path)
		return
	}
	require.Equal(t, theirs.Kind(), ours.Kind(), path)
	switch ours.Kind() {
	case reflect.Pointer, reflect.Slice:
		walk(t, path, theirs.Elem(), ours.Elem(), known)
	case reflect.Map:
		walk(t, path, theirs.Key(), ours.Key(), known)
		walk(t, path, theirs.Elem(), ours.Elem(), known)
	case reflect.Struct:
		have := fieldsOf(theirs)
		for name, index := range fieldsOf(ours) {
			if assert.Contains(t, have, name, path) {
				walk(t, path+"."+name, theirs.FieldByIndex(have[name]).Type, ours.FieldByIndex(index).Type, known)
			}
		}
	}
}
