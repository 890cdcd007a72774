package kube_test

import (
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	batchac "k8s.io/client-go/applyconfigurations/batch/v1"
	coreac "k8s.io/client-go/applyconfigurations/core/v1"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/openapi3"
	"k8s.io/client-go/restmapper"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/workload"
)

var backupsResource = schema.GroupVersionResource{Group: "example.com", Version: "v1", Resource: "backups"}

// serve returns a cluster that knows Backups, and a real clientset, which sends protobuf.
func serve(t *testing.T, w workload.Workload) (*kube.Cluster, *kubernetes.Clientset) {
	t.Helper()
	k := newCluster(t, w)
	require.NoError(t, k.InstallCRDs("testdata/crds"))
	return k, kubernetes.NewForConfigOrDie(k.RESTConfig())
}

func backups(k *kube.Cluster) dynamic.ResourceInterface {
	return dynamic.NewForConfigOrDie(k.RESTConfig()).Resource(backupsResource).Namespace("default")
}

func backup(name string) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "example.com/v1", "kind": "Backup", "metadata": map[string]any{"name": name}, "spec": map[string]any{"target": "db"},
	}}
}

// must returns the result of a request that cannot fail unless the server is broken.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// send makes a request, and returns the response and its body.
func send(k *kube.Cluster, method, path, body string, header ...string) (*http.Response, string) {
	r := must(http.NewRequest(method, k.RESTConfig().Host+path, strings.NewReader(body)))
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	answer := must(k.RESTConfig().Transport.RoundTrip(r))
	defer answer.Body.Close()
	return answer, string(must(io.ReadAll(answer.Body)))
}

func TestServerRunsAJob(t *testing.T) {
	k, c := serve(t, workload.MustParseRun("fail x2, succeed after 1m"))
	jobs := c.BatchV1().Jobs("default")
	created := must(jobs.Create(ctx, pi(), metav1.CreateOptions{FieldManager: "me"}))
	assert.Equal(t, "me", created.ManagedFields[0].Manager)
	require.NoError(t, k.Run())
	j := must(jobs.Get(ctx, "pi", metav1.GetOptions{}))
	assert.True(t, condition(j, batchv1.JobComplete))
	assert.EqualValues(t, 2, j.Status.Failed)
	assert.Equal(t, j.ResourceVersion, must(jobs.Update(ctx, j, metav1.UpdateOptions{})).ResourceVersion)
	_, err := jobs.Update(ctx, created, metav1.UpdateOptions{})
	assert.True(t, apierrors.IsConflict(err), "%v", err)

	pods := must(c.CoreV1().Pods("").List(ctx, metav1.ListOptions{FieldSelector: "status.phase=Failed"})).Items
	require.Len(t, pods, 2)
	node := must(c.CoreV1().Nodes().Get(ctx, pods[0].Spec.NodeName, metav1.GetOptions{}))
	assert.Equal(t, corev1.ConditionTrue, node.Status.Conditions[0].Status)
	assert.Len(t, must(c.CoreV1().Events("default").List(ctx, metav1.ListOptions{FieldSelector: "reason=Completed"})).Items, 1)
	partial := must(metadata.NewForConfigOrDie(k.RESTConfig()).Resource(batchv1.SchemeGroupVersion.WithResource("jobs")).List(ctx, metav1.ListOptions{}))
	assert.Equal(t, j.UID, partial.Items[0].UID)

	require.NoError(t, jobs.DeleteCollection(ctx, metav1.DeleteOptions{PropagationPolicy: new(metav1.DeletePropagationBackground)}, metav1.ListOptions{}))
	require.NoError(t, k.RunFor(time.Minute))
	assert.Empty(t, must(c.CoreV1().Pods("").List(ctx, metav1.ListOptions{})).Items)
}

func TestServerPatches(t *testing.T) {
	k, c := serve(t, workload.Hang())
	jobs := c.BatchV1().Jobs("default")
	config := batchac.Job("pi", "default").WithSpec(batchac.JobSpec().WithParallelism(1).WithTemplate(coreac.PodTemplateSpec().WithSpec(
		coreac.PodSpec().WithRestartPolicy("Never").WithContainers(coreac.Container().WithName("main").WithImage("busybox:1")))))
	must(jobs.Apply(ctx, config, metav1.ApplyOptions{FieldManager: "me"}))
	require.NoError(t, k.RunFor(time.Minute))
	before := must(jobs.Get(ctx, "pi", metav1.GetOptions{}))
	assert.Equal(t, before, must(jobs.Apply(ctx, config, metav1.ApplyOptions{FieldManager: "me"})))
	for i, p := range []struct {
		kind types.PatchType
		body string
	}{
		{types.MergePatchType, `{"spec":{"parallelism":2}}`},
		{types.StrategicMergePatchType, `{"spec":{"parallelism":3,"template":{"spec":{"containers":[{"name":"main"}]}}}}`},
		{types.JSONPatchType, `[{"op":"replace","path":"/spec/parallelism","value":4}]`},
	} {
		assert.EqualValues(t, i+2, *must(jobs.Patch(ctx, "pi", p.kind, []byte(p.body), metav1.PatchOptions{})).Spec.Parallelism)
	}
	_, err := jobs.Apply(ctx, config, metav1.ApplyOptions{FieldManager: "me"})
	assert.True(t, apierrors.IsConflict(err), "%v", err)
	assert.EqualValues(t, 1, *must(jobs.Apply(ctx, config, metav1.ApplyOptions{FieldManager: "me", Force: true})).Spec.Parallelism)
}

func TestServerStoresCustomResources(t *testing.T) {
	k, _ := serve(t, nil)
	all, b := backups(k), backup("b")
	b.Object["status"] = map[string]any{"phase": "Ignored"}
	b.SetFinalizers([]string{"example.com/hold"})
	b = must(all.Create(ctx, b, metav1.CreateOptions{}))
	assert.NotEmpty(t, b.GetUID())
	assert.NotZero(t, b.GetCreationTimestamp())
	assert.Nil(t, b.Object["status"])
	assert.Equal(t, b, must(all.Update(ctx, b, metav1.UpdateOptions{})))

	b.Object["spec"], b.Object["status"] = map[string]any{"target": "ignored"}, map[string]any{"phase": "Done"}
	b = must(all.UpdateStatus(ctx, b, metav1.UpdateOptions{}))
	assert.Equal(t, []any{int64(1), backup("").Object["spec"]}, []any{b.GetGeneration(), b.Object["spec"]})
	b.Object["spec"], b.Object["status"] = map[string]any{"target": "logs"}, nil
	b = must(all.Update(ctx, b, metav1.UpdateOptions{}))
	assert.Equal(t, []any{int64(2), map[string]any{"phase": "Done"}}, []any{b.GetGeneration(), b.Object["status"]})

	config := backup("b")
	config.Object["status"] = map[string]any{"size": int64(3)}
	b = must(all.ApplyStatus(ctx, "b", config, metav1.ApplyOptions{FieldManager: "me"}))
	assert.Equal(t, map[string]any{"phase": "Done", "size": int64(3)}, b.Object["status"])
	assert.Equal(t, b, must(all.ApplyStatus(ctx, "b", config, metav1.ApplyOptions{FieldManager: "me"})))
	_, older := send(k, "PATCH", "/apis/example.com/v1beta1/namespaces/default/backups/b", "{}", "Content-Type", string(types.MergePatchType))
	assert.Contains(t, older, `{"apiVersion":"example.com/v1beta1","kind":"Backup"`)
	assert.Contains(t, older, `"resourceVersion":"`+b.GetResourceVersion()+`"`)

	require.NoError(t, all.Delete(ctx, "b", metav1.DeleteOptions{}))
	assert.NotNil(t, must(all.Get(ctx, "b", metav1.GetOptions{})).GetDeletionTimestamp())
	must(all.Patch(ctx, "b", types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`), metav1.PatchOptions{}))
	assert.Empty(t, must(all.List(ctx, metav1.ListOptions{})).Items)

	must(all.Create(ctx, backup("c"), metav1.CreateOptions{}))
	send(k, "DELETE", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/backups.example.com", "")
	_, err := all.List(ctx, metav1.ListOptions{})
	assert.True(t, apierrors.IsNotFound(err), "%v", err)
	require.NoError(t, k.InstallCRDs("testdata/crds/backups.yaml", "testdata/crds"))
	assert.Empty(t, must(all.List(ctx, metav1.ListOptions{})).Items)
	assert.ErrorContains(t, k.InstallCRDs("testdata"), "testdata contains no CustomResourceDefinition")
	assert.ErrorContains(t, k.InstallCRDs("testdata/none"), "testdata/none")
}

// A Backup owns a Job, which owns a ConfigMap.
func TestListedItemsOfABuiltinKindHaveNoKind(t *testing.T) {
	k, c := serve(t, workload.Succeed())
	all := metav1.ListOptions{}
	must(c.BatchV1().Jobs("default").Create(ctx, pi(), metav1.CreateOptions{}))
	must(c.CoreV1().Secrets("default").Create(ctx, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "key"}}, metav1.CreateOptions{}))
	assert.Zero(t, must(c.BatchV1().Jobs("default").List(ctx, all)).Items[0].TypeMeta)
	assert.Zero(t, must(c.CoreV1().Secrets("default").List(ctx, all)).Items[0].TypeMeta)

	jobs := batchv1.SchemeGroupVersion.WithResource("jobs")
	assert.Equal(t, "Job", must(dynamic.NewForConfigOrDie(k.RESTConfig()).Resource(jobs).List(ctx, all)).Items[0].GetKind())
	partial := must(metadata.NewForConfigOrDie(k.RESTConfig()).Resource(jobs).List(ctx, all)).Items[0]
	assert.Equal(t, "pi", partial.Name)
	assert.Equal(t, "PartialObjectMetadata", partial.Kind)

	must(backups(k).Create(ctx, backup("db"), metav1.CreateOptions{}))
	_, body := send(k, http.MethodGet, "/apis/example.com/v1/backups", "")
	assert.Contains(t, body, `"kind":"Backup"`)
}

// docs/reference/clients.md lists both differences.
func TestDifferencesFromKubernetes(t *testing.T) {
	_, c := serve(t, workload.Succeed())
	jobs, j := c.BatchV1().Jobs("default"), pi()
	j.Labels = map[string]string{"state": "open"}
	must(jobs.Create(ctx, j, metav1.CreateOptions{}))
	suspend := batchac.Job("pi", "default").WithSpec(batchac.JobSpec().WithSuspend(true))
	j, err := jobs.Apply(ctx, suspend, metav1.ApplyOptions{FieldManager: "queue"})
	require.NoError(t, err, "a default value has no field manager")

	w := must(jobs.Watch(ctx, metav1.ListOptions{LabelSelector: "state=open", ResourceVersion: j.ResourceVersion}))
	defer w.Stop()
	must(jobs.Patch(ctx, "pi", types.MergePatchType, []byte(`{"metadata":{"labels":{"state":"done"}}}`), metav1.PatchOptions{}))
	e := <-w.ResultChan()
	assert.EqualValues(t, "DELETED", e.Type)
	assert.Equal(t, "done", e.Object.(*batchv1.Job).Labels["state"], "the event shows the changed object")
}

func TestGarbageCollection(t *testing.T) {
	for policy, want := range map[metav1.DeletionPropagation]struct{ ownerWaits, dependentsStay bool }{
		metav1.DeletePropagationBackground: {}, metav1.DeletePropagationForeground: {ownerWaits: true}, metav1.DeletePropagationOrphan: {dependentsStay: true},
	} {
		t.Run(string(policy), func(t *testing.T) {
			k, c := serve(t, workload.Hang())
			b, j := must(backups(k).Create(ctx, backup("b"), metav1.CreateOptions{})), pi()
			j.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(b, b.GroupVersionKind())}
			j = must(c.BatchV1().Jobs("default").Create(ctx, j, metav1.CreateOptions{}))
			m := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{GenerateName: "m-"}}
			m.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(j, batchv1.SchemeGroupVersion.WithKind("Job"))}
			m = must(c.CoreV1().ConfigMaps("default").Create(ctx, m, metav1.CreateOptions{}))
			require.NoError(t, k.RunFor(time.Minute))
			exists := func(path string) bool {
				_, body := send(k, "GET", path, "")
				return !strings.Contains(body, `"items":[]`)
			}

			require.NoError(t, backups(k).Delete(ctx, "b", metav1.DeleteOptions{PropagationPolicy: &policy}))
			assert.Equal(t, want.ownerWaits, exists("/apis/example.com/v1/backups"))
			require.NoError(t, k.RunFor(time.Minute))
			assert.False(t, exists("/apis/example.com/v1/backups"))
			const ownMaps = "/api/v1/configmaps?fieldSelector=metadata.name!=kube-root-ca.crt"
			for _, path := range []string{"/apis/batch/v1/jobs", "/api/v1/pods", ownMaps} {
				assert.Equal(t, want.dependentsStay, exists(path), path)
			}
			if want.dependentsStay { // a Job orphans its dependents by default
				require.NoError(t, c.BatchV1().Jobs("default").Delete(ctx, "pi", metav1.DeleteOptions{}))
				require.NoError(t, k.RunFor(time.Minute))
				assert.Empty(t, must(c.CoreV1().ConfigMaps("default").Get(ctx, m.Name, metav1.GetOptions{})).OwnerReferences)
				require.NoError(t, k.Clientset().CoreV1().Namespaces().Delete(ctx, "default", metav1.DeleteOptions{}))
				assert.False(t, exists(ownMaps))
			}
		})
	}
}

func TestBadRequestsChangeNothing(t *testing.T) {
	const (
		jobs, maps, custom = "/apis/batch/v1/namespaces/default/jobs", "/api/v1/namespaces/default/configmaps", "/apis/example.com/v1/namespaces/default/backups"
		merge, ops, apply  = string(types.MergePatchType), string(types.JSONPatchType), string(types.ApplyYAMLPatchType)
		typeMeta           = `"apiVersion":"example.com/v1","kind":"Backup"`
	)
	k, c := serve(t, nil)
	must(c.BatchV1().Jobs("default").Create(ctx, pi(), metav1.CreateOptions{}))
	must(backups(k).Create(ctx, backup("b"), metav1.CreateOptions{}))
	send(k, "POST", maps, `{"metadata":{"name":"fixed"},"immutable":true}`)
	state := func() (all string) {
		for _, path := range []string{jobs, maps, custom} {
			_, body := send(k, "GET", path, "")
			all += body
		}
		return all
	}
	before := state()
	for _, test := range []struct {
		code                            int
		method, path, contentType, body string
	}{
		{413, "POST", maps, "", `{"metadata":{"name":"m"},"data":{"a":"` + strings.Repeat("a", 3<<20) + `"}}`},
		{400, "POST", maps, "", `{"metadata":`},
		{400, "POST", maps, "", ``},
		{400, "POST", maps, "", `[]`},
		{400, "POST", maps, "", `{"kind":"Secret","metadata":{"name":"m"}}`},
		{400, "POST", maps, "", `{"metadata":{"name":"m","namespace":"other"}}`},
		{400, "POST", maps + "?fieldValidation=Strict", "", `{"metadata":{"name":"m"},"dta":{}}`},
		{400, "POST", maps, "application/vnd.kubernetes.protobuf", "k8s\x00\xff"},
		{415, "POST", maps, "text/plain", `{}`},
		{422, "POST", maps, "", `null`},
		{422, "POST", maps, "", `{"metadata":{"name":"Not_A_Name"}}`},
		{422, "POST", maps + "?dryRun=Some", "", `{"metadata":{"name":"m"}}`},
		{422, "POST", jobs, "", `{"metadata":{"name":"j"}}`},
		{422, "POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", "", `{"metadata":{"name":"a"}}`},
		{400, "POST", custom, "", `null`},
		{400, "POST", custom, "", `{` + typeMeta + `,"metadata":{"name":"c","labels":{"a":1}}}`},
		{409, "POST", custom, "", `{` + typeMeta + `,"metadata":{"name":"b"}}`},
		{422, "PUT", custom + "/b", "", `{` + typeMeta + `,"metadata":{"name":"b"}}`},
		{409, "PUT", custom + "/b", "", `{` + typeMeta + `,"metadata":{"name":"b","resourceVersion":"1"}}`},
		{400, "PUT", jobs + "/pi", "", `{"metadata":{"name":"other"}}`},
		{404, "PUT", maps + "/m", "", `{"metadata":{"name":"m"}}`},
		{415, "PATCH", custom + "/b", string(types.StrategicMergePatchType), `{}`},
		{400, "PATCH", jobs + "/pi", merge, `{`},
		{400, "PATCH", jobs + "/pi", string(types.StrategicMergePatchType), `{"spec":{"$patch":1}}`},
		{400, "PATCH", jobs + "/pi", string(types.StrategicMergePatchType), `{"spec":{"template":{"spec":{"containers":[{"name":{}},{"name":{}}]}}}}`},
		{422, "PATCH", jobs + "/pi", merge, `{"spec":{"parallelism":"many"}}`},
		{422, "PATCH", jobs + "/pi", merge, `{"spec":{"completions":9}}`},
		{422, "PATCH", custom + "/b", merge, `{"metadata":{"uid":"other"}}`},
		{422, "PATCH", jobs + "/pi", ops, `[{"op":"test","path":"/kind","value":"Pod"}]`},
		{422, "PATCH", jobs + "/pi", apply, `{}`},
		{400, "PATCH", jobs + "/pi?fieldManager=me", apply, ``},
		{400, "PATCH", jobs + "/pi?fieldManager=me", apply, `{"apiVersion":"batch/v1","kind":"Job","spek":{}}`},
		{422, "PATCH", custom + "/b?fieldManager=me", apply, `{` + typeMeta + `,"metadata":3}`},
		{409, "DELETE", custom + "/b", "", `{"preconditions":{"uid":"other"}}`},
		{422, "DELETE", jobs + "/pi?propagationPolicy=Sideways", "", ``},
		{400, "DELETE", jobs + "?labelSelector=%21%21", "", ``},
		{400, "GET", jobs + "?fieldSelector=spec.suspend%3Dtrue", "", ``},
		{400, "GET", jobs + "?continue=x", "", ``},
		{400, "GET", jobs + "?limit=x", "", ``},
		{504, "GET", jobs + "?resourceVersion=99999", "", ``},
		{404, "GET", jobs + "/pi/scale", "", ``},
		{404, "GET", "/apis/batch/v1/jobs/pi", "", ``},
		{404, "GET", "/apis/example.com/v2", "", ``},
		{422, "PATCH", maps + "/fixed", merge, `{"data":{"a":"b"}}`},
		{403, "DELETE", "/api/v1/namespaces/default", "", ``},
		{405, "DELETE", "/api/v1/namespaces", "", ``},
		{405, "POST", jobs + "/pi", "", `{}`},
		{422, "POST", "/api/v1/nodes", "", `{"metadata":{"name":"Not valid"}}`},
	} {
		answer, body := send(k, test.method, test.path, test.body, "Content-Type", test.contentType)
		var status metav1.Status
		require.NoError(t, json.Unmarshal([]byte(body), &status), "%s %s %.80s: %s", test.method, test.path, test.body, body)
		assert.Equal(t, []any{test.code, test.code, "Status"}, []any{answer.StatusCode, int(status.Code), status.Kind}, "%s %s %.80s: %s", test.method, test.path, test.body, body)
		assert.NotEmpty(t, status.Reason)
	}
	assert.Equal(t, before, state())
	answer, _ := send(k, "POST", maps, "metadata: {name: m}\ndta: {}", "Content-Type", "application/yaml")
	assert.Equal(t, []any{201, `299 - "unknown field \"dta\""`}, []any{answer.StatusCode, answer.Header.Get("Warning")})
}

func TestDiscovery(t *testing.T) {
	_, c := serve(t, nil)
	mapper := restmapper.NewDiscoveryRESTMapper(must(restmapper.GetAPIGroupResources(c)))
	assert.Equal(t, backupsResource, must(restmapper.NewShortcutExpander(mapper, c, nil).ResourceFor(schema.GroupVersionResource{Resource: "bk"})))
	assert.Equal(t, "1", must(c.ServerVersion()).Major)
	must(c.OpenAPISchema())
	root := openapi3.NewRoot(c.OpenAPIV3())
	for _, gv := range must(root.GroupVersions()) {
		assert.NotEmpty(t, must(root.GVSpec(gv)).Paths.Paths, gv)
	}
	containers := must(root.GVSpec(batchv1.SchemeGroupVersion)).Components.Schemas["k8s.io.api.core.v1.PodSpec"].Properties["containers"]
	assert.Equal(t, "name", containers.Extensions["x-kubernetes-patch-merge-key"])
}

func TestTables(t *testing.T) {
	k, c := serve(t, workload.MustParseRun("succeed after 1m"))
	must(c.BatchV1().Jobs("default").Create(ctx, pi(), metav1.CreateOptions{}))
	must(backups(k).Create(ctx, backup("b"), metav1.CreateOptions{}))
	require.NoError(t, k.RunFor(5*time.Minute))
	for path, want := range map[string]map[string]any{
		"/apis/batch/v1/namespaces/default/jobs/pi": {"Name": "pi", "Status": "Complete", "Completions": "1/1", "Age": "5m", "wide Containers": "pi"},
		"/api/v1/pods":  {"Status": "Completed", "wide Nominated Node": "<none>"},
		"/api/v1/nodes": {"Status": "Ready"},
		"/api/v1/events?fieldSelector=reason=Completed": {"Object": "job/pi", "Message": "Job completed"},
		"/apis/example.com/v1/backups":                  {"Name": "b", "Target": "db", "Age": "5m"},
	} {
		var table metav1.Table
		_, body := send(k, "GET", path, "", "Accept", "application/json;as=Table;v=v1;g=meta.k8s.io")
		require.NoError(t, json.Unmarshal([]byte(body), &table))
		got := map[string]any{}
		for i, column := range table.ColumnDefinitions {
			got[strings.Repeat("wide ", int(column.Priority))+column.Name] = table.Rows[0].Cells[i]
		}
		assert.Subset(t, got, want, path)
	}
}

func TestServerLogs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k, c := serve(t, workload.After(time.Minute, workload.Succeed().WithLog("one", "two")))
		must(c.BatchV1().Jobs("default").Create(ctx, pi(), metav1.CreateOptions{}))
		time.Sleep(10 * time.Second)
		pods := c.CoreV1().Pods("default")
		name := must(pods.List(ctx, metav1.ListOptions{})).Items[0].Name
		unbound := must(pods.Create(ctx, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "p"}, Spec: pi().Spec.Template.Spec}, metav1.CreateOptions{}))
		assert.Empty(t, must(pods.GetLogs(unbound.Name, &corev1.PodLogOptions{}).DoRaw(ctx)))
		log := func(o corev1.PodLogOptions) string { return string(must(pods.GetLogs(name, &o).DoRaw(ctx))) }
		assert.Equal(t, "one\ntwo\n", log(corev1.PodLogOptions{Follow: true}))
		assert.NotNil(t, must(pods.Get(ctx, name, metav1.GetOptions{})).Status.ContainerStatuses[0].State.Terminated)
		require.NoError(t, k.RunFor(time.Hour))
		assert.Regexp(t, `^2000-01-01T\S+ two\n$`, log(corev1.PodLogOptions{TailLines: new(int64(1)), Timestamps: true}))
		assert.Equal(t, "on", log(corev1.PodLogOptions{LimitBytes: new(int64(2))}))
		assert.Empty(t, log(corev1.PodLogOptions{SinceSeconds: new(int64(60))}))
		_, err := pods.GetLogs(name, &corev1.PodLogOptions{Container: "none"}).DoRaw(ctx)
		assert.True(t, apierrors.IsBadRequest(err), "%v", err)
	})
}

func TestDisruptionBudgetBlocksEviction(t *testing.T) {
	k, c := serve(t, workload.Hang())
	must(c.BatchV1().Jobs("default").Create(ctx, pi(), metav1.CreateOptions{}))
	budgets := c.PolicyV1().PodDisruptionBudgets("default")
	budget := must(budgets.Create(ctx, &policyv1.PodDisruptionBudget{ObjectMeta: metav1.ObjectMeta{Name: "b"}, Spec: policyv1.PodDisruptionBudgetSpec{
		MinAvailable: new(intstr.FromInt32(0)), Selector: &metav1.LabelSelector{},
	}}, metav1.CreateOptions{}))
	budget.Spec.MinAvailable = new(intstr.FromInt32(-1))
	_, err := budgets.Update(ctx, budget, metav1.UpdateOptions{})
	assert.True(t, apierrors.IsInvalid(err), "%v", err)
	budget.Spec.MinAvailable = new(intstr.FromInt32(1))
	must(budgets.Update(ctx, budget, metav1.UpdateOptions{}))
	require.NoError(t, k.RunFor(time.Minute))
	pods := c.CoreV1().Pods("default")
	eviction := &policyv1.Eviction{ObjectMeta: must(pods.List(ctx, metav1.ListOptions{})).Items[0].ObjectMeta}
	err = pods.EvictV1(ctx, eviction)
	assert.True(t, apierrors.IsTooManyRequests(err), "%v", err)
	require.NoError(t, budgets.Delete(ctx, "b", metav1.DeleteOptions{}))
	require.NoError(t, pods.EvictV1(ctx, eviction))
	assert.NotNil(t, must(pods.Get(ctx, eviction.Name, metav1.GetOptions{})).DeletionTimestamp)
}

// For kinds other than Job, CronJob and Pod, the fake clients accept writes that an API server would reject or change.
func TestFakesStayLenient(t *testing.T) {
	k := newCluster(t, nil)
	c := k.Clientset()
	nodes := c.CoreV1().Nodes()
	require.NotEmpty(t, must(nodes.List(ctx, metav1.ListOptions{})).Items)
	n := must(nodes.Create(ctx, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "Mine"}, Status: corev1.NodeStatus{Phase: "Pending"}}, metav1.CreateOptions{}))
	assert.Equal(t, []corev1.Node{*n}, must(nodes.List(ctx, metav1.ListOptions{})).Items)
	for _, phase := range []corev1.NodePhase{"Running", "Terminated"} {
		n.Status.Phase = phase
		assert.Equal(t, phase, must(nodes.Update(ctx, n, metav1.UpdateOptions{})).Status.Phase)
	}
	inside := func(*sim.Cluster) error {
		_, err := c.CoreV1().Secrets("default").Create(ctx, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{GenerateName: "s-"}}, metav1.CreateOptions{})
		return err
	}
	require.NoError(t, k.Do(inside))
	defer k.Follow(sim.RealClock{})()
	require.NoError(t, k.Do(inside))
	assert.Len(t, must(kubernetes.NewForConfigOrDie(k.RESTConfig()).CoreV1().Secrets("").List(ctx, metav1.ListOptions{})).Items, 2)
}

// Run must wait for a controller-runtime Manager, which sleeps until its caches have synced before it creates a Job.
func TestRunWaitsForTheFirstJobOfAServerClient(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := newCluster(t, nil)
		c := kubernetes.NewForConfigOrDie(k.RESTConfig())
		time.AfterFunc(time.Second, func() { must(c.BatchV1().Jobs("default").Create(ctx, exampleJob(), metav1.CreateOptions{})) })
		require.NoError(t, k.Run())
		assert.EqualValues(t, 1, must(c.BatchV1().Jobs("default").Get(ctx, "pi", metav1.GetOptions{})).Status.Succeeded)
	})
}

// controller-runtime records events in events.k8s.io, and kubectl reads them from the core group.
func TestRecordedEventsAppearInTheCoreGroup(t *testing.T) {
	k, c := serve(t, nil)
	recorded, about := c.EventsV1().Events("default"), metav1.ListOptions{FieldSelector: "involvedObject.name=b"}
	must(recorded.Create(ctx, &eventsv1.Event{
		ObjectMeta: metav1.ObjectMeta{Name: "e"}, Regarding: corev1.ObjectReference{Kind: "Backup", Name: "b"}, Reason: "Started", Note: "a note",
		EventTime: metav1.NewMicroTime(must(c.CoreV1().Namespaces().Get(ctx, "default", metav1.GetOptions{})).CreationTimestamp.Time),
	}, metav1.CreateOptions{}))
	must(recorded.Patch(ctx, "e", types.MergePatchType, []byte(`{"series":{"count":2}}`), metav1.PatchOptions{}))
	events := must(c.CoreV1().Events("default").List(ctx, about)).Items
	require.Len(t, events, 1)
	assert.Equal(t, "Started: a note", events[0].Reason+": "+events[0].Message)
	assert.EqualValues(t, 2, events[0].Series.Count)
	_, table := send(k, "GET", "/api/v1/events", "", "Accept", "application/json;as=Table;g=meta.k8s.io;v=v1")
	assert.Contains(t, table, `"cells":["0s",`)
	require.NoError(t, recorded.Delete(ctx, "e", metav1.DeleteOptions{}))
	assert.Empty(t, must(c.CoreV1().Events("default").List(ctx, about)).Items)
}
