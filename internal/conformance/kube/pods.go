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

	"github.com/jobsim/jobsim/internal/conformance/scenario"
)

// createPod stores a new pod in namespace, if the quota allows it.
func (s *Server) createPod(namespace string, p *corev1.Pod) (object, error) {
	return s.pods.createIn(namespace, p, s.checkQuota)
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
	return s.pods.update(k, "", changed(change))
}

// updatePodStatus applies change to the stored pod and saves only the status.
func (s *Server) updatePodStatus(k key, change func(*core.Pod)) error {
	_, err := s.pods.update(k, "status", changed(change))
	return err
}

// bindPod binds p to the named node.
func (s *Server) bindPod(p *corev1.Pod, node string) error {
	binding := &core.Binding{
		ObjectMeta: metav1.ObjectMeta{Namespace: p.Namespace, Name: p.Name, UID: p.UID},
		Target:     core.ObjectReference{Kind: "Node", Name: node},
	}
	_, err := s.podStorage.Binding.Create(s.pods.request(p.Namespace, "binding"), p.Name, binding,
		rest.ValidateAllObjectFunc, &metav1.CreateOptions{})
	return err
}

// evictPod evicts a pod through the Eviction API.
func (s *Server) evictPod(k key) error {
	eviction := &policy.Eviction{ObjectMeta: metav1.ObjectMeta{Namespace: k.Namespace, Name: k.Name}}
	_, err := s.podStorage.Eviction.Create(s.pods.request(k.Namespace, "eviction"), k.Name, eviction,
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

// patchedBy returns a function that applies the strategic merge patch to a pod.
func patchedBy(patch []byte) func(*core.Pod) {
	return func(p *core.Pod) {
		stored := &corev1.Pod{}
		must(legacyscheme.Scheme.Convert(p, stored, nil))
		*p = *asRequest(patched(stored, types.StrategicMergePatchType, patch)).(*core.Pod)
	}
}

// deletePod deletes a pod. If uid is not nil, the pod must have that UID.
func (s *Server) deletePod(k key, grace *int64, uid *types.UID) error {
	options := &metav1.DeleteOptions{GracePeriodSeconds: grace}
	if uid != nil {
		options.Preconditions = &metav1.Preconditions{UID: uid}
	}
	return s.pods.delete(k, options)
}
