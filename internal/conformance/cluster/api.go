package cluster

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/resourcequota"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/kubernetes/scheme"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	"k8s.io/kubernetes/pkg/apis/core"
	"k8s.io/kubernetes/plugin/pkg/admission/defaulttolerationseconds"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/conformance/kube"
	"github.com/jobsim/jobsim/internal/conformance/wire"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

// newClient returns a client for the test's API server, which stores pods in Kubernetes' real registry. Nodes, Leases,
// DaemonSets and ResourceQuotas are stored in a fake client-go tracker, which is the second result.
func newClient(trace *Trace) (*fake.Clientset, clienttesting.ObjectTracker) {
	server := kube.NewServer(func(kind watch.EventType, o kube.Object) {
		if kind == watch.Deleted {
			trace.removed(time.Now(), o.GetName())
			return
		}
		switch o := o.(type) {
		case *corev1.Pod:
			trace.object(time.Now(), wire.Over[corev1.Pod, pod.Pod](o))
		case *batchv1.Job:
			trace.object(time.Now(), wire.Over[batchv1.Job, job.Job](o))
		case *batchv1.CronJob:
			trace.object(time.Now(), wire.Over[batchv1.CronJob, cronjob.CronJob](o))
		}
	})
	others := clienttesting.NewObjectTracker(scheme.Scheme, scheme.Codecs.UniversalDecoder())
	for _, resource := range []string{"nodes", "leases", "daemonsets", "resourcequotas"} {
		server.Client.PrependReactor("*", resource, clienttesting.ObjectReaction(others))
		server.Client.PrependWatchReactor(resource, func(action clienttesting.Action) (bool, watch.Interface, error) {
			w, err := others.Watch(action.GetResource(), action.GetNamespace())
			return true, w, err
		})
	}
	return server.Client, others
}

// createNode creates a ready Node and its Lease from a jobsim node. If uniform is true, it copies only the name and pod
// capacity. Otherwise it also copies the labels, taints and other resources.
func createNode(client *fake.Clientset, like sim.Node, uniform bool) error {
	now := metav1.Now()
	name := like.Name
	ready := corev1.NodeCondition{Type: corev1.NodeReady, Status: corev1.ConditionTrue, LastHeartbeatTime: now, LastTransitionTime: now}
	node := &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: name, UID: types.UID("of " + name)},
		Status:     corev1.NodeStatus{Allocatable: room(like.Pods), Conditions: []corev1.NodeCondition{ready}},
	}
	if !uniform {
		makeLike(node, like)
	}
	_, err := client.CoreV1().Nodes().Create(context.Background(), node, metav1.CreateOptions{})
	if err != nil {
		return err
	}
	_, err = client.CoordinationV1().Leases(corev1.NamespaceNodeLease).Create(context.Background(), &coordinationv1.Lease{
		ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: corev1.NamespaceNodeLease},
	}, metav1.CreateOptions{})
	return err
}

// ownPrefix is the key prefix of Kubernetes' built-in taints, such as outOfService.
const ownPrefix, outOfService = "node.kubernetes.io/", corev1.TaintNodeOutOfService

// makeLike copies the labels, taints and resources of a jobsim node to a Kubernetes Node. It keeps the built-in taints
// and the beta.kubernetes.io labels that the controllers added.
func makeLike(node *corev1.Node, like sim.Node) {
	before := node.Labels
	maps.DeleteFunc(before, func(key, _ string) bool { return !strings.HasPrefix(key, "beta.kubernetes.io/") })
	node.Labels = map[string]string{corev1.LabelHostname: node.Name, corev1.LabelOSStable: "linux", corev1.LabelArchStable: "amd64"}
	maps.Copy(node.Labels, before)
	maps.Copy(node.Labels, like.Labels)
	var taints []corev1.Taint
	for _, t := range like.Taints {
		taints = append(taints, corev1.Taint{Key: t.Key, Value: t.Value, Effect: corev1.TaintEffect(t.Effect)})
	}
	node.Spec.Taints = slices.DeleteFunc(node.Spec.Taints, func(t corev1.Taint) bool { // keep the order: reordering counts as a change
		return !strings.HasPrefix(t.Key, ownPrefix) && !slices.Contains(taints, t)
	})
	added := slices.DeleteFunc(taints, func(t corev1.Taint) bool { return slices.Contains(node.Spec.Taints, t) })
	node.Spec.Taints = append(node.Spec.Taints, added...)
	allocatable := corev1.ResourceList{corev1.ResourcePods: node.Status.Allocatable[corev1.ResourcePods]}
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory} {
		allocatable[name] = resource.MustParse("1P") // more than all pods together request
	}
	for name, q := range like.Allocatable {
		allocatable[corev1.ResourceName(name)] = resource.MustParse(string(q))
	}
	node.Status.Allocatable = allocatable
}

// changeNode reads the named node, applies change to it, and updates it.
func changeNode(client *fake.Clientset, name string, change func(*corev1.Node)) error {
	ctx, nodes := context.Background(), client.CoreV1().Nodes()
	node, err := nodes.Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return err
	}
	node = node.DeepCopy()
	change(node)
	_, err = nodes.Update(ctx, node, metav1.UpdateOptions{})
	return err
}

// prioritize sets a pod's priority and preemption policy, as the Priority admission plugin does.
func prioritize(p *corev1.Pod) {
	class := sim.PriorityClass{}
	if i := slices.IndexFunc(classes, func(c sim.PriorityClass) bool { return c.Name == p.Spec.PriorityClassName }); i >= 0 {
		class = classes[i]
	}
	p.Spec.Priority = &class.Value
	p.Spec.PreemptionPolicy = new(corev1.PreemptionPolicy(cmp.Or(class.PreemptionPolicy, pod.PreemptLowerPriority)))
}

// podAdmission holds the admission plugins that run on new pods.
type podAdmission struct {
	tolerations *defaulttolerationseconds.Plugin
	quotas      *resourcequota.QuotaAdmission
}

func newPodAdmission(quotas *resourcequota.QuotaAdmission) podAdmission {
	tolerations := defaulttolerationseconds.NewDefaultTolerationSeconds()
	tolerations.InspectFeatureGates(utilfeature.DefaultFeatureGate)
	return podAdmission{tolerations, quotas}
}

// admit runs the admission plugins on a new pod. It returns the mutated pod, or the error that rejects it.
func (a podAdmission) admit(p *corev1.Pod) (*corev1.Pod, error) {
	given, ctx := new(core.Pod), context.Background()
	if err := legacyscheme.Scheme.Convert(p, given, nil); err != nil {
		return nil, err
	}
	request := admission.NewAttributesRecord(given, nil, corev1.SchemeGroupVersion.WithKind("Pod"),
		p.Namespace, p.Name, corev1.SchemeGroupVersion.WithResource("pods"), "", admission.Create, nil, false, nil)
	if err := a.tolerations.Admit(ctx, request, nil); err != nil {
		return nil, err
	}
	if err := a.quotas.Validate(ctx, request, nil); err != nil {
		return nil, err
	}
	admitted := new(corev1.Pod)
	return admitted, legacyscheme.Scheme.Convert(given, admitted, nil)
}
