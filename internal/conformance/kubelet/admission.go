package kubelet

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/kubelet/lifecycle"
	"k8s.io/kubernetes/pkg/kubelet/preemption"
	"k8s.io/kubernetes/pkg/scheduler/framework"

	"github.com/jobsim/jobsim/sim"
)

// rejects runs the kubelet's admission check if the pod has a node selector, and reports whether the pod was rejected.
// It sends a rejected pod's status to the API server. Tests of which pods get rejected are in package cluster.
func (n *node) rejects(ctx context.Context) bool {
	p := n.api.get()
	if p == nil || p.Spec.NodeSelector == nil {
		return false
	}
	machine := &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: sim.DefaultNode, Labels: map[string]string{corev1.LabelArchStable: "amd64"}},
		Status:     corev1.NodeStatus{Allocatable: corev1.ResourceList{corev1.ResourcePods: resource.MustParse("110")}},
	}
	n.allocations.AddPodAdmitHandlers(lifecycle.PodAdmitHandlers{lifecycle.NewPredicateAdmitHandler(
		func(context.Context, bool) (*corev1.Node, error) { return machine, nil },
		preemption.NewCriticalPodAdmissionHandler(nil, nil, nil),
		func(*framework.NodeInfo, *lifecycle.PodAdmitAttributes) error { return nil },
	)})
	admitted, reason, message := n.allocations.AddPod(ctx, nil, p)
	if admitted {
		return false
	}
	n.workers.SyncKnownPods(klog.FromContext(ctx), []*corev1.Pod{p}) // tell the workers that the pod is not running
	rejectPod(n.Kubelet, ctx, p, reason, message)
	syncBatch(pointerIn(n.statuses), ctx, false)
	return true
}
