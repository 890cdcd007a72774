package kube_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/yaml"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/workload"
)

// These tests check the cluster features other than Jobs that clients rely on.

const (
	podSpecYAML  = `{restartPolicy: Never, containers: [{name: main, image: app}]}`
	replicasYAML = `selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: main, image: app, ports: [{containerPort: 80}]}]}}`
)

// sampleFields holds the fields that a valid sample object needs, by kind. Kinds that are not listed need none.
var sampleFields = map[string]string{
	"Pod":                   `spec: ` + podSpecYAML,
	"Job":                   `spec: {template: {spec: ` + podSpecYAML + `}}`,
	"CronJob":               `spec: {schedule: '@daily', jobTemplate: {spec: {template: {spec: ` + podSpecYAML + `}}}}`,
	"Deployment":            `spec: {` + replicasYAML + `}`,
	"ReplicaSet":            `spec: {` + replicasYAML + `}`,
	"DaemonSet":             `spec: {` + replicasYAML + `}`,
	"StatefulSet":           `spec: {serviceName: a, ` + replicasYAML + `}`,
	"Service":               `spec: {type: LoadBalancer, ports: [{name: web, port: 80}]}`,
	"Secret":                `stringData: {a: b}`,
	"PriorityClass":         `value: 5`,
	"Role":                  `rules: [{verbs: [get], apiGroups: [""], resources: [pods]}]`,
	"RoleBinding":           `roleRef: {kind: Role, name: a}`,
	"ClusterRoleBinding":    `roleRef: {kind: ClusterRole, name: view}`,
	"StorageClass":          `provisioner: a`,
	"RuntimeClass":          `handler: a`,
	"ControllerRevision":    `revision: 1, data: {a: b}`,
	"EndpointSlice":         `addressType: IPv4, endpoints: [{addresses: [192.0.2.1]}]`,
	"NetworkPolicy":         `spec: {podSelector: {matchLabels: {a: b}}}`,
	"PodDisruptionBudget":   `spec: {minAvailable: 1, selector: {matchLabels: {x: z}}}`,
	"PersistentVolumeClaim": `spec: {resources: {requests: {storage: 1Gi}}}`,

	"HorizontalPodAutoscaler":   `spec: {maxReplicas: 2, scaleTargetRef: {kind: Deployment, name: a}}`,
	"CertificateSigningRequest": `spec: {request: YQ==, signerName: example.com/a}`,
	"CustomResourceDefinition": `spec: {group: example.org, scope: Cluster, names: {plural: samples, kind: Sample},
		versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}`,
}

// sample returns a manifest of a kind.
func sample(apiVersion, kind string) *unstructured.Unstructured {
	u := new(unstructured.Unstructured)
	text := fmt.Sprintf("{apiVersion: %s, kind: %s, metadata: {name: a}, %s}", apiVersion, kind, sampleFields[kind])
	if err := u.UnmarshalJSON(must(yaml.YAMLToJSON([]byte(text)))); err != nil {
		panic(err)
	}
	if kind == "CustomResourceDefinition" {
		u.SetName("samples.example.org")
	}
	return u
}

// createSample creates the sample of a namespaced kind, and returns the client of its resource.
func createSample(k *kube.Cluster, apiVersion, kind, plural string) dynamic.ResourceInterface {
	c := dynamic.NewForConfigOrDie(k.RESTConfig()).Resource(must(schema.ParseGroupVersion(apiVersion)).WithResource(plural)).Namespace("default")
	must(c.Create(ctx, sample(apiVersion, kind), metav1.CreateOptions{}))
	return c
}

func metaNamed(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Name: name} }

func TestApplyWorksForEveryKind(t *testing.T) {
	k, c := serve(t, nil)
	tried := 0
	for _, list := range must(c.Discovery().ServerPreferredResources()) {
		for _, r := range list.APIResources {
			if !slices.Contains(r.Verbs, "patch") {
				continue
			}
			tried++
			t.Run(list.GroupVersion+"/"+r.Kind, func(t *testing.T) {
				all := dynamic.NewForConfigOrDie(k.RESTConfig()).Resource(must(schema.ParseGroupVersion(list.GroupVersion)).WithResource(r.Name))
				var objects dynamic.ResourceInterface = all
				if r.Namespaced {
					objects = all.Namespace("default")
				}
				config := sample(list.GroupVersion, r.Kind)
				apply := func(manager, label string) (*unstructured.Unstructured, error) {
					config.SetLabels(map[string]string{"applied": label})
					return objects.Apply(ctx, config.GetName(), config, metav1.ApplyOptions{FieldManager: manager})
				}
				created, err := apply("me", "1")
				require.NoError(t, err)
				require.Len(t, created.GetManagedFields(), 1)
				assert.Equal(t, "me", created.GetManagedFields()[0].Manager)
				assert.Equal(t, created.GetResourceVersion(), must(apply("me", "1")).GetResourceVersion())
				assert.Equal(t, "2", must(apply("me", "2")).GetLabels()["applied"])
				_, err = apply("other", "3")
				assert.True(t, apierrors.IsConflict(err), "%v", err)
				require.NoError(t, objects.Delete(ctx, config.GetName(), metav1.DeleteOptions{}))
			})
		}
	}
	assert.Greater(t, tried, 45)
}

func TestStatusWriteKeepsMetadata(t *testing.T) {
	for _, r := range []struct{ apiVersion, kind, plural, status string }{
		{"batch/v1", "Job", "jobs", `{"active":1}`},
		{"batch/v1", "CronJob", "cronjobs", `{"lastScheduleTime":"2026-01-01T00:00:00Z"}`},
		{"v1", "Pod", "pods", `{"message":"m"}`},
		{"apps/v1", "StatefulSet", "statefulsets", `{"replicas":1}`},
	} {
		t.Run(r.kind, func(t *testing.T) {
			c := createSample(newCluster(t, nil), r.apiVersion, r.kind, r.plural)
			w := must(c.Watch(ctx, metav1.ListOptions{}))
			defer w.Stop()
			<-w.ResultChan()
			patch := func(body string, dryRun ...string) (*unstructured.Unstructured, error) {
				return c.Patch(ctx, "a", types.MergePatchType, []byte(body), metav1.PatchOptions{DryRun: dryRun}, "status")
			}
			assert.Equal(t, "0", must(patch(`{"metadata":{"labels":{"l":"0"}}}`, metav1.DryRunAll)).GetLabels()["l"])
			patched := must(patch(`{"metadata":{"labels":{"l":"1"},"annotations":{"a":"2"}},"status":` + r.status + `}`))
			assert.Equal(t, "12", patched.GetLabels()["l"]+patched.GetAnnotations()["a"])
			assert.Equal(t, patched, (<-w.ResultChan()).Object, "the first revision has all changes")
			_, err := patch(`{"metadata":{"labels":{"l":"not valid"}}}`)
			assert.True(t, apierrors.IsInvalid(err), "%v", err)

			config := sample(r.apiVersion, r.kind)
			config.SetAnnotations(map[string]string{"b": "3"})
			assert.Equal(t, map[string]string{"a": "2", "b": "3"}, must(c.ApplyStatus(ctx, "a", config, metav1.ApplyOptions{FieldManager: "me"})).GetAnnotations())
		})
	}
	t.Run("fake client", func(t *testing.T) {
		jobs := newCluster(t, nil).Clientset().BatchV1().Jobs("default")
		j := must(jobs.Create(ctx, pi(), metav1.CreateOptions{}))
		j.Annotations = map[string]string{"a": "b"}
		assert.Equal(t, j.Annotations, must(jobs.UpdateStatus(ctx, j, metav1.UpdateOptions{})).Annotations)
	})
}

func TestNamespaceGetsItsObjects(t *testing.T) {
	k, c := serve(t, nil)
	ns := must(c.CoreV1().Namespaces().Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "a-"}}, metav1.CreateOptions{}))
	assert.Equal(t, ns.Name, ns.Labels[corev1.LabelMetadataName])
	accounts, maps := c.CoreV1().ServiceAccounts(ns.Name), c.CoreV1().ConfigMaps(ns.Name)
	require.NoError(t, k.RunFor(0))
	assert.Empty(t, must(maps.List(ctx, metav1.ListOptions{})).Items, "no time has passed")
	own := must(accounts.Create(ctx, &corev1.ServiceAccount{ObjectMeta: metaNamed("default")}, metav1.CreateOptions{}))
	require.NoError(t, k.RunFor(time.Second))
	assert.Contains(t, must(maps.Get(ctx, "kube-root-ca.crt", metav1.GetOptions{})).Data, "ca.crt")
	assert.Equal(t, own, must(accounts.Get(ctx, "default", metav1.GetOptions{})))

	require.NoError(t, accounts.Delete(ctx, "default", metav1.DeleteOptions{}))
	require.NoError(t, k.RunFor(time.Second))
	assert.NotEqual(t, own.UID, must(accounts.Get(ctx, "default", metav1.GetOptions{})).UID)
}

func TestMissingObjectsAreNotCreated(t *testing.T) {
	k := must(kube.New(sim.Config{Missing: []sim.Reference{{Kind: "ServiceAccount", Namespace: "default"}, {Kind: "ConfigMap"}}}))
	c := kubernetes.NewForConfigOrDie(k.RESTConfig()).CoreV1()
	must(c.Namespaces().Create(ctx, &corev1.Namespace{ObjectMeta: metaNamed("a")}, metav1.CreateOptions{}))
	require.NoError(t, k.RunFor(time.Second))
	assert.Empty(t, must(c.ConfigMaps("").List(ctx, metav1.ListOptions{})).Items)
	assert.Empty(t, must(c.ServiceAccounts("default").List(ctx, metav1.ListOptions{})).Items)
	assert.Len(t, must(c.ServiceAccounts("kube-system").List(ctx, metav1.ListOptions{})).Items, 1)
}

func TestNamespaceWaitsForItsContents(t *testing.T) {
	k, c := serve(t, workload.Hang())
	namespaces, maps := c.CoreV1().Namespaces(), c.CoreV1().ConfigMaps("a")
	must(namespaces.Create(ctx, &corev1.Namespace{ObjectMeta: metaNamed("a")}, metav1.CreateOptions{}))
	must(maps.Create(ctx, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "held", Finalizers: []string{"example.com/hold"}}}, metav1.CreateOptions{}))
	j := pi()
	j.Namespace = "a"
	must(c.BatchV1().Jobs("a").Create(ctx, j, metav1.CreateOptions{}))
	require.NoError(t, k.RunFor(time.Minute))
	require.NoError(t, namespaces.Delete(ctx, "a", metav1.DeleteOptions{DryRun: []string{metav1.DryRunAll}}))
	assert.Len(t, must(maps.List(ctx, metav1.ListOptions{})).Items, 2)

	require.NoError(t, namespaces.Delete(ctx, "a", metav1.DeleteOptions{}))
	require.NoError(t, k.RunFor(time.Minute))
	must(namespaces.Patch(ctx, "a", types.MergePatchType, []byte(`{"metadata":{"labels":{"a":"b"}}}`), metav1.PatchOptions{}))
	assert.Equal(t, corev1.NamespaceTerminating, must(namespaces.Get(ctx, "a", metav1.GetOptions{})).Status.Phase)
	assert.Empty(t, must(c.CoreV1().Pods("a").List(ctx, metav1.ListOptions{})).Items)
	_, err := c.BatchV1().Jobs("a").Create(ctx, j, metav1.CreateOptions{})
	assert.True(t, apierrors.IsForbidden(err) && apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause), "%v", err)

	must(maps.Patch(ctx, "held", types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`), metav1.PatchOptions{}))
	require.NoError(t, k.RunFor(time.Second))
	_, err = namespaces.Get(ctx, "a", metav1.GetOptions{})
	assert.True(t, apierrors.IsNotFound(err), "%v", err)
	assert.Empty(t, must(maps.List(ctx, metav1.ListOptions{})).Items)
}

func TestNodeWritesTakeEffect(t *testing.T) {
	k, c := serve(t, workload.Hang())
	nodes := c.CoreV1().Nodes()
	patch := func(body string, subresource ...string) *corev1.Node {
		return must(nodes.Patch(ctx, "gpu", types.MergePatchType, []byte(body), metav1.PatchOptions{}, subresource...))
	}
	// placed creates a pod that needs two CPUs and a node label, and returns its node or the reason why it has none.
	placed := func() string {
		p := must(c.CoreV1().Pods("default").Create(ctx, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{GenerateName: "p-"}, Spec: corev1.PodSpec{
			NodeSelector: map[string]string{"pool": "a"},
			Containers:   []corev1.Container{{Name: "main", Image: "app", Resources: corev1.ResourceRequirements{Requests: corev1.ResourceList{"cpu": resource.MustParse("2")}}}},
		}}, metav1.CreateOptions{}))
		require.NoError(t, k.RunFor(time.Second))
		p = must(c.CoreV1().Pods("default").Get(ctx, p.Name, metav1.GetOptions{}))
		require.NoError(t, c.CoreV1().Pods("default").Delete(ctx, p.Name, *metav1.NewDeleteOptions(0)))
		if p.Spec.NodeName == "" {
			return p.Status.Conditions[0].Message
		}
		return p.Spec.NodeName
	}
	gpu := &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: "gpu", Labels: map[string]string{"pool": "b"}, Annotations: map[string]string{"a": "b"}},
		Status:     corev1.NodeStatus{Capacity: corev1.ResourceList{"cpu": resource.MustParse("1")}},
	}
	must(nodes.Create(ctx, gpu, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}}))
	must(nodes.Create(ctx, gpu, metav1.CreateOptions{}))
	assert.Contains(t, placed(), "2 node(s) didn't match")
	patch(`{"metadata":{"labels":{"pool":"a"}}}`)
	assert.Contains(t, placed(), "Insufficient cpu")
	patch(`{"status":{"allocatable":{"cpu":"4"}}}`, "status")
	assert.Equal(t, "gpu", placed())
	patch(`{"spec":{"taints":[{"key":"a","effect":"NoSchedule"}]}}`)
	assert.Contains(t, placed(), "untolerated taint")
	assert.Equal(t, corev1.TaintNodeUnschedulable, patch(`{"spec":{"taints":null,"unschedulable":true}}`).Spec.Taints[0].Key)
	assert.Contains(t, placed(), "unschedulable")
	assert.Empty(t, patch(`{"spec":{"unschedulable":null}}`).Spec.Taints)
	assert.Equal(t, "gpu", placed())
	_, err := nodes.Patch(ctx, "gpu", types.MergePatchType, []byte(`{"spec":{"taints":[{"key":"a","effect":"Never"}]}}`), metav1.PatchOptions{})
	assert.True(t, apierrors.IsInvalid(err), "%v", err)

	require.NoError(t, k.Do(func(c *sim.Cluster) error { return c.LoseNode("gpu") }))
	require.NoError(t, k.RunFor(time.Minute))
	lost := must(nodes.Get(ctx, "gpu", metav1.GetOptions{}))
	assert.Equal(t, corev1.ConditionUnknown, lost.Status.Conditions[0].Status)
	assert.Equal(t, gpu.Annotations, lost.Annotations)
	require.NoError(t, nodes.Delete(ctx, "gpu", metav1.DeleteOptions{}))
	assert.Len(t, must(nodes.List(ctx, metav1.ListOptions{})).Items, 1)
	assert.Contains(t, placed(), "0/1 nodes are available")
}

func TestDisplayedCapacityLimitsNothing(t *testing.T) {
	k, c := serve(t, nil)
	n := must(c.CoreV1().Nodes().Get(ctx, sim.DefaultNode, metav1.GetOptions{}))
	assert.Equal(t, n.Status.Capacity, n.Status.Allocatable)
	n.Annotations = map[string]string{"a": "b"}
	n = must(c.CoreV1().Nodes().UpdateStatus(ctx, n, metav1.UpdateOptions{}))
	n.Annotations = nil
	n = must(c.CoreV1().Nodes().Update(ctx, n, metav1.UpdateOptions{}))
	require.Positive(t, n.Status.Allocatable.Cpu().Value())

	j, pods := pi(), int32(n.Status.Allocatable.Pods().Value()+1)
	j.Spec.Parallelism, j.Spec.Completions = &pods, &pods
	j.Spec.Template.Spec.NodeSelector = map[string]string{"any": "label"}
	j.Spec.Template.Spec.Containers[0].Resources = corev1.ResourceRequirements{Requests: corev1.ResourceList{"cpu": *n.Status.Allocatable.Cpu()}}
	must(c.BatchV1().Jobs("default").Create(ctx, j, metav1.CreateOptions{}))
	require.NoError(t, k.RunFor(3*time.Second))
	assert.Len(t, must(c.CoreV1().Pods("").List(ctx, metav1.ListOptions{FieldSelector: "spec.nodeName=" + n.Name})).Items, int(pods))
}

func TestServiceAndDeploymentDefaults(t *testing.T) {
	k, c := serve(t, nil)
	createSample(k, "apps/v1", "Deployment", "deployments")
	assert.Equal(t, new(int32(1)), must(c.AppsV1().Deployments("default").Get(ctx, "a", metav1.GetOptions{})).Spec.Replicas)

	services := c.CoreV1().Services("default")
	service := func(name string, kind corev1.ServiceType) *corev1.Service {
		return &corev1.Service{ObjectMeta: metaNamed(name), Spec: corev1.ServiceSpec{Type: kind, Ports: []corev1.ServicePort{{Port: 80}}}}
	}
	plain := must(services.Create(ctx, service("a", ""), metav1.CreateOptions{})).Spec
	assert.Equal(t, "ClusterIP 10.96.0.2 TCP 80", fmt.Sprint(plain.Type, " ", plain.ClusterIP, " ", plain.Ports[0].Protocol, " ", plain.Ports[0].TargetPort.IntVal))
	b := must(services.Create(ctx, service("b", "NodePort"), metav1.CreateOptions{})).Spec
	other := must(services.Create(ctx, service("c", "NodePort"), metav1.CreateOptions{})).Spec
	assert.NotEqual(t, b.ClusterIP, other.ClusterIP)
	assert.NotEqual(t, b.Ports[0].NodePort, other.Ports[0].NodePort)
	require.NoError(t, services.Delete(ctx, "a", metav1.DeleteOptions{}))
	assert.Equal(t, b, must(services.Update(ctx, service("b", "NodePort"), metav1.UpdateOptions{})).Spec)
}

func TestAssumeReady(t *testing.T) {
	k, c := serve(t, nil)
	deployments := c.AppsV1().Deployments("default")
	deployment := func() *appsv1.Deployment { return must(deployments.Get(ctx, "a", metav1.GetOptions{})) }
	createSample(k, "apps/v1", "Deployment", "deployments")
	require.NoError(t, k.RunFor(time.Minute))
	assert.Zero(t, deployment().Status, "off by default")

	k.AssumeReady()
	for _, replicas := range []int32{3, 2} {
		must(deployments.Patch(ctx, "a", types.MergePatchType, fmt.Appendf(nil, `{"spec":{"replicas":%d}}`, replicas), metav1.PatchOptions{}))
		assert.NotEqual(t, replicas, deployment().Status.ReadyReplicas)
		require.NoError(t, k.Run())
		assert.Equal(t, replicas, deployment().Status.ReadyReplicas)
		assert.Equal(t, deployment().Generation, deployment().Status.ObservedGeneration)
		sets := must(c.AppsV1().ReplicaSets("default").List(ctx, metav1.ListOptions{LabelSelector: "a=b"})).Items
		require.Len(t, sets, 1)
		assert.Equal(t, replicas, sets[0].Status.ReadyReplicas)
	}
	assert.Empty(t, must(c.CoreV1().Pods("").List(ctx, metav1.ListOptions{})).Items)
	require.NoError(t, deployments.Delete(ctx, "a", metav1.DeleteOptions{}))
	require.NoError(t, k.Run())
	assert.Empty(t, must(c.AppsV1().ReplicaSets("").List(ctx, metav1.ListOptions{})).Items)
}

func TestReviews(t *testing.T) {
	_, c := serve(t, nil)
	assert.True(t, must(c.AuthorizationV1().SelfSubjectAccessReviews().Create(ctx, new(authorizationv1.SelfSubjectAccessReview), metav1.CreateOptions{})).Status.Allowed)
	assert.NotEmpty(t, must(c.AuthorizationV1().SelfSubjectRulesReviews().Create(ctx, new(authorizationv1.SelfSubjectRulesReview), metav1.CreateOptions{})).Status.ResourceRules)
	assert.Equal(t, "jobsim", must(c.AuthenticationV1().SelfSubjectReviews().Create(ctx, new(authenticationv1.SelfSubjectReview), metav1.CreateOptions{})).Status.UserInfo.Username)
}

func TestDiscoveryListsServerAddresses(t *testing.T) {
	_, text := send(newCluster(t, nil), http.MethodGet, "/api", "")
	assert.Contains(t, text, `"serverAddressByClientCIDRs":[{"clientCIDR":"0.0.0.0/0"`)
}

func TestEventsV1ShowsTheJobsEvents(t *testing.T) {
	k, c := serve(t, workload.MustParseRun("succeed after 1m"))
	must(c.BatchV1().Jobs("default").Create(ctx, pi(), metav1.CreateOptions{}))
	reasons := func() (all []string) {
		require.NoError(t, k.RunFor(45*time.Second))
		for _, e := range must(c.EventsV1().Events("default").List(ctx, metav1.ListOptions{FieldSelector: "regarding.kind=Job"})).Items {
			all = append(all, e.Reason)
		}
		return all
	}
	assert.Equal(t, []string{"SuccessfulCreate"}, reasons())
	assert.ElementsMatch(t, []string{"SuccessfulCreate", "Completed"}, reasons())
}

func TestDependentOfADeletedJobIsCollected(t *testing.T) {
	k, c := serve(t, nil)
	jobs, maps := c.BatchV1().Jobs("default"), c.CoreV1().ConfigMaps("default")
	deleted := must(jobs.Create(ctx, pi(), metav1.CreateOptions{}))
	require.NoError(t, jobs.Delete(ctx, "pi", metav1.DeleteOptions{PropagationPolicy: new(metav1.DeletePropagationBackground)}))
	existing := must(jobs.Create(ctx, pi(), metav1.CreateOptions{}))
	for name, uid := range map[string]types.UID{"of-deleted": deleted.UID, "of-existing": existing.UID} {
		must(maps.Create(ctx, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{
			Name: name, Labels: map[string]string{"owned": ""}, OwnerReferences: []metav1.OwnerReference{{APIVersion: "batch/v1", Kind: "Job", Name: "pi", UID: uid}},
		}}, metav1.CreateOptions{}))
	}
	assert.Len(t, must(maps.List(ctx, metav1.ListOptions{LabelSelector: "owned"})).Items, 2)
	require.NoError(t, k.RunFor(time.Second))
	left := must(maps.List(ctx, metav1.ListOptions{LabelSelector: "owned"})).Items
	require.Len(t, left, 1)
	assert.Equal(t, "of-existing", left[0].Name)
}

func TestTableCellWithATab(t *testing.T) {
	k, c := serve(t, nil)
	must(c.CoreV1().Events("default").Create(ctx, &corev1.Event{ObjectMeta: metaNamed("e"), Message: "one\ttwo"}, metav1.CreateOptions{}))
	_, text := send(k, http.MethodGet, "/api/v1/events", "", "Accept", "application/json;as=Table;g=meta.k8s.io;v=v1")
	var table metav1.Table
	require.NoError(t, json.Unmarshal([]byte(text), &table))
	cells := map[string]any{}
	for i, column := range table.ColumnDefinitions {
		cells[column.Name] = table.Rows[0].Cells[i]
	}
	assert.Equal(t, "one\ttwo", cells["Message"])
	assert.Equal(t, "e", cells["Name"])
}
