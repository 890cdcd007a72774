package simenv_test

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/jobsim/jobsim/sim/kube"
)

// sim/kube/clienttest/testdata/requests.txt has the rules of deletion and ownership that a status code shows.

func namespace(name string) *corev1.Namespace {
	return &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}}
}

func jobIn(namespace string, owners ...metav1.OwnerReference) *batchv1.Job {
	j := newJob("report")
	j.Namespace, j.OwnerReferences = namespace, owners
	return j
}

func referenceTo(apiVersion, kind string, owner client.Object) metav1.OwnerReference {
	return metav1.OwnerReference{APIVersion: apiVersion, Kind: kind, Name: owner.GetName(), UID: owner.GetUID()}
}

func TestFinalizeRemovesANamespace(t *testing.T) {
	for name, isCreatedAgain := range map[string]bool{"for good": false, "until the next spec": true} {
		t.Run(name, func(t *testing.T) {
			k, c, _ := attach(t)
			ns, j := namespace("trial"), jobIn("trial")
			require.NoError(t, c.Create(ctx, ns))
			require.NoError(t, c.Create(ctx, j))
			require.NoError(t, c.Delete(ctx, ns))
			require.True(t, exists(t, c, ns))
			require.NoError(t, c.SubResource("finalize").Update(ctx, ns))
			require.False(t, exists(t, c, ns))

			if isCreatedAgain {
				j = jobIn("trial")
				j.Name = "next"
				require.NoError(t, c.Create(ctx, namespace("trial")))
				require.NoError(t, c.Create(ctx, j))
			}
			require.NoError(t, k.RunFor(time.Hour))
			assert.Equal(t, isCreatedAgain, exists(t, c, ns))
			assert.Equal(t, isCreatedAgain, exists(t, c, j))
		})
	}
}

func TestUnchangedNamespaceGetsNoRevision(t *testing.T) {
	k, c, _ := attach(t)
	held := namespace("held")
	held.Finalizers = []string{"example.com/keep"}
	require.NoError(t, c.Create(ctx, held))
	require.NoError(t, c.Delete(ctx, held))
	for _, ns := range []*corev1.Namespace{namespace("default"), held} {
		require.True(t, exists(t, c, ns))
		before := ns.DeepCopy()
		require.NoError(t, c.Update(ctx, ns))
		require.NoError(t, c.SubResource("finalize").Update(ctx, ns))
		require.NoError(t, k.RunFor(time.Minute))
		require.True(t, exists(t, c, ns))
		assert.Equal(t, before, ns)
		assert.Empty(t, ns.Spec.Finalizers)
	}
}

func TestBodyOfADeletionHidesItsQuery(t *testing.T) {
	for body, wantPods := range map[string]int{"": 0, "{}": 1, `{"propagationPolicy": "Background"}`: 0} {
		k, c, _ := attach(t)
		require.NoError(t, c.Create(ctx, newJob("report")))
		require.NoError(t, k.RunFor(time.Minute))
		request := kubernetes.NewForConfigOrDie(k.RESTConfig()).BatchV1().RESTClient().Delete().Namespace("default").Resource("jobs").Name("report")
		require.NoError(t, request.Param("propagationPolicy", "Background").SetHeader("Content-Type", "application/json").Body([]byte(body)).Do(ctx).Error())
		require.NoError(t, k.RunFor(time.Minute))
		var pods corev1.PodList
		require.NoError(t, c.List(ctx, &pods))
		assert.Len(t, pods.Items, wantPods, "body %q", body)
	}
}

func TestOwnerInAnotherNamespace(t *testing.T) {
	type references = []metav1.OwnerReference
	for name, test := range map[string]struct {
		owners      []string
		dependent   client.Object // by default, a Job in the namespace runner
		wantOwners  []string      // the owners that remain, or nil if the dependent is deleted
		wantWarning string
	}{
		"a ConfigMap": {
			owners:      []string{"order"},
			wantWarning: "OwnerRefInvalidNamespace: the garbage collector deletes jobs/report in namespace runner, because its owner, ConfigMap order, is in namespace default",
		},
		"a custom resource": {owners: []string{"widget"}, wantWarning: "Widget widget"},
		"two such owners":   {owners: []string{"order", "widget"}, wantWarning: "is in namespace default"},
		"a copy of a Secret": {
			owners:      []string{"widget"},
			dependent:   &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "runner", Name: "copy"}},
			wantWarning: "secrets/copy",
		},
		"a Pod":     {owners: []string{"manager"}, wantWarning: "its owner, Pod manager, is in namespace default"},
		"a CronJob": {owners: []string{"nightly"}, wantWarning: "its owner, CronJob nightly, is in namespace default"},
		"a Secret of a Job": {
			owners:      []string{"scan"},
			dependent:   &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "runner", Name: "token"}},
			wantWarning: "secrets/token in namespace runner, because its owner, Job scan, is in namespace default",
		},
		"a Job that never existed": {owners: []string{"invented"}, dependent: &corev1.ConfigMap{ObjectMeta: named("fixture")}},

		"the same namespace":          {owners: []string{"local"}, wantOwners: []string{"local"}},
		"also a valid owner":          {owners: []string{"order", "local"}, wantOwners: []string{"local"}},
		"a cluster-scoped owner":      {owners: []string{"role"}, wantOwners: []string{"role"}},
		"an owner from a fake client": {owners: []string{"fake"}, wantOwners: []string{"fake"}},
		"an owner that never existed": {owners: []string{"unknown"}, wantOwners: []string{"unknown"}},
		"a kind that does not exist":  {owners: []string{"misspelled"}, wantOwners: []string{"misspelled"}},
		"a Pod and a valid owner": {
			owners:     []string{"manager", "local"},
			dependent:  &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "runner", Name: "token"}},
			wantOwners: []string{"local"},
		},
		"a Pod in the same namespace": {owners: []string{"manager"}, dependent: jobIn("default"), wantOwners: []string{"manager"}},
		"a Pod owns a namespace":      {owners: []string{"manager"}, dependent: namespace("tenant"), wantOwners: []string{"manager"}},
		"a cluster-scoped dependent":  {owners: []string{"order"}, dependent: namespace("tenant"), wantOwners: []string{"order"}},
	} {
		t.Run(name, func(t *testing.T) {
			k, c, warned := attach(t, crd)
			known := map[string]metav1.OwnerReference{"unknown": {APIVersion: "v1", Kind: "ConfigMap", Name: "unknown", UID: "1"}}
			known["invented"] = metav1.OwnerReference{APIVersion: "batch/v1", Kind: "Job", Name: "invented", UID: "2"}
			add := func(apiVersion, kind string, o client.Object) {
				require.NoError(t, c.Create(ctx, o))
				known[o.GetName()] = referenceTo(apiVersion, kind, o)
			}
			add("v1", "ConfigMap", &corev1.ConfigMap{ObjectMeta: named("order")})
			add("v1", "ConfigMap", &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: "runner", Name: "local"}})
			add("example.com/v1", "Widget", widget(t, "widget", "{}"))
			add("v1", "Widget", widget(t, "misspelled", "{}"))
			add("rbac.authorization.k8s.io/v1", "ClusterRole", &rbacv1.ClusterRole{ObjectMeta: named("role")})
			add("v1", "Pod", &corev1.Pod{ObjectMeta: named("manager"), Spec: podSpec()})
			add("batch/v1", "Job", newJob("scan"))
			nightly := batchv1.CronJobSpec{Schedule: "@yearly", JobTemplate: batchv1.JobTemplateSpec{Spec: newJob("").Spec}}
			add("batch/v1", "CronJob", &batchv1.CronJob{ObjectMeta: named("nightly"), Spec: nightly})
			fake, err := k.Clientset().CoreV1().ConfigMaps("default").Create(ctx, &corev1.ConfigMap{ObjectMeta: named("fake")}, metav1.CreateOptions{})
			require.NoError(t, err)
			known["fake"] = referenceTo("v1", "ConfigMap", fake)
			resolve := func(names []string) (refs references) {
				for _, name := range names {
					refs = append(refs, known[name])
				}
				return refs
			}

			o := test.dependent
			if o == nil {
				o = jobIn("runner")
			}
			o.SetOwnerReferences(resolve(test.owners))
			require.NoError(t, c.Create(ctx, o))
			if test.wantWarning == "" {
				assert.Empty(t, *warned)
			} else if assert.Len(t, *warned, 1) {
				assert.Contains(t, (*warned)[0], test.wantWarning)
			}
			assert.True(t, exists(t, c, o), "nothing is collected until time passes")

			require.NoError(t, k.RunFor(time.Minute))
			require.Equal(t, test.wantOwners != nil, exists(t, c, o))
			if test.wantOwners != nil {
				assert.Equal(t, resolve(test.wantOwners), o.GetOwnerReferences())
			}
		})
	}
}

func TestOwnersOfTheSimulatedKindsCauseNoFalseWarning(t *testing.T) {
	secretOf := func(j *batchv1.Job) *corev1.Secret {
		owners := []metav1.OwnerReference{referenceTo("batch/v1", "Job", j)}
		return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: j.Namespace, GenerateName: "token-", OwnerReferences: owners}}
	}
	for name, write := range map[string]func(*testing.T, *kube.Cluster, client.Client, *batchv1.Job){
		"one name in two namespaces": func(t *testing.T, k *kube.Cluster, c client.Client, first *batchv1.Job) {
			require.NoError(t, c.Delete(ctx, first, client.PropagationPolicy("Background")))
			for _, namespace := range []string{"runner", "default", "runner"} {
				j := jobIn(namespace)
				require.NoError(t, c.Create(ctx, j))
				require.NoError(t, c.Create(ctx, secretOf(j)))
				require.NoError(t, c.Delete(ctx, j, client.PropagationPolicy("Background")))
			}
		},
		"a copy with the same UID": func(t *testing.T, k *kube.Cluster, c client.Client, first *batchv1.Job) {
			copied := jobIn("runner")
			copied.UID = first.UID
			require.NoError(t, c.Create(ctx, copied))
			require.NoError(t, c.Create(ctx, secretOf(first)))
			require.NoError(t, c.Create(ctx, secretOf(copied)))
		},
		"an update of a fake client's Job": func(t *testing.T, k *kube.Cluster, c client.Client, first *batchv1.Job) {
			j := jobIn("runner", referenceTo("batch/v1", "Job", first))
			j.Finalizers = []string{"example.com/keep"}
			j, err := k.Clientset().BatchV1().Jobs("runner").Create(ctx, j, metav1.CreateOptions{})
			require.NoError(t, err)
			require.NoError(t, c.Patch(ctx, j, client.RawPatch("application/merge-patch+json", []byte(`{"metadata": {"labels": {"a": "b"}}}`))))
		},
		"an update of a controller's pod": func(t *testing.T, k *kube.Cluster, c client.Client, _ *batchv1.Job) {
			require.NoError(t, k.RunFor(time.Minute))
			var pods corev1.PodList
			require.NoError(t, c.List(ctx, &pods))
			pods.Items[0].Labels["a"] = "b"
			require.NoError(t, c.Update(ctx, &pods.Items[0]))
		},
	} {
		t.Run(name, func(t *testing.T) {
			k, c, warned := attach(t)
			first := jobIn("default")
			require.NoError(t, c.Create(ctx, first))
			write(t, k, c, first)
			assert.Empty(t, *warned)
		})
	}
}

// An owner that is gone is no longer in another namespace.
func TestADeletedOwnerCausesNoWarning(t *testing.T) {
	for name, remove := range map[string]func(client.Client, *batchv1.Job) error{
		"a client": func(c client.Client, j *batchv1.Job) error { return c.Delete(ctx, j) },
		"a TTL": func(c client.Client, j *batchv1.Job) error {
			j.Spec.TTLSecondsAfterFinished = new(int32(0))
			return c.Update(ctx, j)
		},
		"its namespace": func(c client.Client, _ *batchv1.Job) error { return c.Delete(ctx, namespace("runner")) },
	} {
		k, c, warned := attach(t)
		owner := jobIn("runner")
		require.NoError(t, c.Create(ctx, namespace("runner")))
		require.NoError(t, c.Create(ctx, owner))
		require.NoError(t, remove(c, owner))
		require.NoError(t, k.RunFor(time.Hour))
		require.False(t, exists(t, c, owner), name)
		*warned = nil
		require.NoError(t, c.Create(ctx, jobIn("default", referenceTo("batch/v1", "Job", owner))))
		assert.Empty(t, *warned, name)
	}
}

func TestWebhookChangesTheOwners(t *testing.T) {
	k, c, warned := attach(t)
	order := &corev1.ConfigMap{ObjectMeta: named("order")}
	require.NoError(t, c.Create(ctx, order))
	owner := referenceTo("v1", "ConfigMap", order)
	twice, err := json.Marshal([]metav1.OwnerReference{owner, owner})
	require.NoError(t, err)
	register(t, c, "Mutating", hook(t, "jobs", func(q *question) answer {
		return patch("/metadata/ownerReferences", map[string]string{"runner": "[]", "default": string(twice)}[q.Namespace])
	}))
	for namespace, wantOwners := range map[string]int{"runner": 0, "default": 1} {
		j := jobIn(namespace, owner)
		require.NoError(t, c.Create(ctx, j))
		require.NoError(t, k.RunFor(time.Minute))
		assert.True(t, exists(t, c, j))
		assert.Len(t, j.OwnerReferences, wantOwners)
	}
	assert.Empty(t, *warned)
}

func TestRepeatedOwnerCreatesNoRevision(t *testing.T) {
	_, c, _ := attach(t, crd)
	owner := metav1.OwnerReference{APIVersion: "v1", Kind: "ConfigMap", Name: "order", UID: "1", Controller: new(true)}
	for _, o := range []client.Object{newJob("report"), widget(t, "w", "{}"), &corev1.Secret{ObjectMeta: named("s")}} {
		o.SetLabels(map[string]string{"app": "a"}) // the first update of a Job without labels stores its default labels
		o.SetOwnerReferences([]metav1.OwnerReference{owner, owner})
		require.NoError(t, c.Create(ctx, o))
		created := o.DeepCopyObject()
		o.SetOwnerReferences(append(o.GetOwnerReferences(), owner))
		require.NoError(t, c.Update(ctx, o))
		assert.Equal(t, created, o)
		assert.Len(t, o.GetOwnerReferences(), 1)
	}
}

func TestOnlyAnAddedFinalizerMustBeValid(t *testing.T) {
	k, c, _ := attach(t)
	m := &corev1.ConfigMap{ObjectMeta: named("order")}
	m.Finalizers = []string{"example.com/finalizers/old"}
	m, err := k.Clientset().CoreV1().ConfigMaps("default").Create(ctx, m, metav1.CreateOptions{})
	require.NoError(t, err)
	m.Finalizers = append(m.Finalizers, "example.com/new")
	require.NoError(t, c.Update(ctx, m))
	m.Finalizers = append(m.Finalizers, "example.com/finalizers/new")
	err = c.Update(ctx, m)
	assert.True(t, apierrors.IsInvalid(err), "%v", err)
}
