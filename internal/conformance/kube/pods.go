package kube

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	"k8s.io/kubernetes/pkg/apis/core"
	"k8s.io/kubernetes/pkg/apis/policy"

	"github.com/jobsim/jobsim/internal/conformance/registry"
	"github.com/jobsim/jobsim/internal/conformance/scenario"
)

// createPod stores a new pod in namespace, if the quota allows it.
func (s *Server) createPod(namespace string, p *corev1.Pod) (object, error) {
	return s.answer(s.pods)(s.registries.pods.Pod.Create(registry.Pods.Request(namespace, ""), given(p), s.checkQuota, &metav1.CreateOptions{}))
}

// setQuota limits the number of pods in a namespace. A negative number removes the limit.
func (s *Server) setQuota(namespace string, pods int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.quotas[namespace] = pods
	s.usage.recount(namespace)
	if pods < 0 {
		delete(s.quotas, namespace)
	}
}

// checkQuota rejects a pod that exceeds the quota, as the ResourceQuota admission plugin does.
func (s *Server) checkQuota(_ context.Context, o runtime.Object) error {
	asked := o.(*core.Pod)
	limit, ok := s.quotas[asked.Namespace]
	if !ok {
		return nil
	}
	used := s.usage.of(asked.Namespace)
	if used+1 <= limit {
		return nil
	}
	return apierrors.NewForbidden(s.pods.resource, asked.Name, fmt.Errorf("exceeded quota: %s, requested: pods=1, used: pods=%d, limited: pods=%d",
		scenario.QuotaName, used, limit))
}

// updatePod applies change to the stored pod. Changes to the status are ignored.
func (s *Server) updatePod(k key, change func(*core.Pod)) (object, error) {
	return s.updated(s.pods)(s.registries.pods.Pod.Update(registry.Pods.Request(k.Namespace, ""), k.Name, changed(change),
		rest.ValidateAllObjectFunc, rest.ValidateAllObjectUpdateFunc, false, &metav1.UpdateOptions{}))
}

// replacePod replaces the stored pod, except for its status. It fails if p's resourceVersion is stale.
func (s *Server) replacePod(p *corev1.Pod) (object, error) {
	return s.updated(s.pods)(s.registries.pods.Pod.Update(registry.Pods.Request(p.Namespace, ""), p.Name, rest.DefaultUpdatedObjectInfo(given(p)),
		rest.ValidateAllObjectFunc, rest.ValidateAllObjectUpdateFunc, false, &metav1.UpdateOptions{}))
}

// updatePodStatus applies change to the stored pod and saves only the status.
func (s *Server) updatePodStatus(k key, change func(*core.Pod)) error {
	_, _, err := s.registries.pods.Status.Update(registry.Pods.Request(k.Namespace, "status"), k.Name, changed(change),
		rest.ValidateAllObjectFunc, rest.ValidateAllObjectUpdateFunc, false, &metav1.UpdateOptions{})
	return err
}

// replacePodStatus replaces the stored pod's status. It fails if p's resourceVersion is stale.
func (s *Server) replacePodStatus(p *corev1.Pod) (object, error) {
	return s.updated(s.pods)(s.registries.pods.Status.Update(registry.Pods.Request(p.Namespace, "status"), p.Name, rest.DefaultUpdatedObjectInfo(given(p)),
		rest.ValidateAllObjectFunc, rest.ValidateAllObjectUpdateFunc, false, &metav1.UpdateOptions{}))
}

// changed returns an update that applies change to a copy of the stored pod, like a patch.
func changed(change func(*core.Pod)) rest.UpdatedObjectInfo {
	return rest.DefaultUpdatedObjectInfo(nil, func(_ context.Context, _, stored runtime.Object) (runtime.Object, error) {
		p := stored.DeepCopyObject().(*core.Pod)
		change(p)
		return p, nil
	})
}

// bindPod binds p to the named node.
func (s *Server) bindPod(p *corev1.Pod, node string) error {
	binding := &core.Binding{
		ObjectMeta: metav1.ObjectMeta{Namespace: p.Namespace, Name: p.Name, UID: p.UID},
		Target:     core.ObjectReference{Kind: "Node", Name: node},
	}
	_, err := s.registries.pods.Binding.Create(registry.Pods.Request(p.Namespace, "binding"), p.Name, binding,
		rest.ValidateAllObjectFunc, &metav1.CreateOptions{})
	return err
}

// evictPod evicts a pod through the Eviction API.
func (s *Server) evictPod(k key) error {
	eviction := &policy.Eviction{ObjectMeta: metav1.ObjectMeta{Namespace: k.Namespace, Name: k.Name}}
	_, err := s.registries.pods.Eviction.Create(registry.Pods.Request(k.Namespace, "eviction"), k.Name, eviction,
		rest.ValidateAllObjectFunc, &metav1.CreateOptions{})
	return err
}

// patchPod applies a strategic merge patch. The controller's most frequent patch, which removes a finalizer,
// is applied without converting the pod to JSON.
func (s *Server) patchPod(k key, patch []byte) (object, error) {
	var removal struct {
		Metadata map[string]json.RawMessage `json:"metadata"`
	}
	const directive = "$deleteFromPrimitiveList/finalizers"
	must(json.Unmarshal(patch, &removal))
	if list, ok := removal.Metadata[directive]; ok && len(removal.Metadata) == 1 {
		var gone []string
		must(json.Unmarshal(list, &gone))
		return s.updatePod(k, func(p *core.Pod) {
			p.Finalizers = slices.DeleteFunc(p.Finalizers, func(f string) bool { return slices.Contains(gone, f) })
		})
	}
	return s.updatePod(k, patchedBy(patch))
}

// patchPodStatus applies a strategic merge patch to the status.
func (s *Server) patchPodStatus(k key, patch []byte) error {
	return s.updatePodStatus(k, patchedBy(patch))
}

// patchedBy returns a function that applies the strategic merge patch to a pod.
func patchedBy(patch []byte) func(*core.Pod) {
	return func(p *core.Pod) {
		stored := &corev1.Pod{}
		must(legacyscheme.Scheme.Convert(p, stored, nil))
		*p = *given(patched(stored, types.StrategicMergePatchType, patch)).(*core.Pod)
	}
}

// deletePod deletes a pod. If uid is not nil, the pod must have that UID.
func (s *Server) deletePod(k key, grace *int64, uid *types.UID) error {
	options := &metav1.DeleteOptions{GracePeriodSeconds: grace}
	if uid != nil {
		options.Preconditions = &metav1.Preconditions{UID: uid}
	}
	return s.deletePodWith(k, options)
}

func (s *Server) deletePodWith(k key, options *metav1.DeleteOptions) error {
	_, _, err := s.registries.pods.Pod.Delete(registry.Pods.Request(k.Namespace, ""), k.Name, rest.ValidateAllObjectFunc, options.DeepCopy())
	return err
}
