package kubelet

import (
	"encoding/json"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"
	kubetypes "k8s.io/kubernetes/pkg/kubelet/types"

	"github.com/jobsim/jobsim/internal/conformance/wire"
	"github.com/jobsim/jobsim/pod"
)

// apiServer is a fake API server that stores a single pod and records the statuses that the kubelet sends.
type apiServer struct {
	client *fake.Clientset
	trace  *Trace

	mu  sync.Mutex
	pod *corev1.Pod // nil after the pod is removed
	// notify, if set, is called with each change of the pod.
	notify func(kubetypes.PodOperation, *corev1.Pod)
}

// subscribe registers notify to be called for each later change of the pod. A nil notify unsubscribes.
func (s *apiServer) subscribe(notify func(kubetypes.PodOperation, *corev1.Pod)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.notify = notify
}

// store replaces the stored pod and notifies the subscriber. A nil p removes the pod.
func (s *apiServer) store(op kubetypes.PodOperation, p *corev1.Pod) {
	before := s.pod
	s.pod = p
	if p == nil {
		s.trace.removed(time.Now())
		p = before
	}
	if s.notify != nil {
		s.notify(op, p.DeepCopy())
	}
}

func newAPIServer(p *corev1.Pod, trace *Trace) *apiServer {
	s := &apiServer{client: &fake.Clientset{}, pod: p, trace: trace}
	s.client.AddReactor("*", "pods", func(action clienttesting.Action) (bool, runtime.Object, error) {
		p, err := s.call(action)
		return true, p, err
	})
	return s
}

// get returns a copy of the stored pod, or nil if the pod was removed.
func (s *apiServer) get() *corev1.Pod {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.pod.DeepCopy()
}

// delete handles a user's request to delete the pod. Its argument is jobsim's version of the pod after the same
// request. If the grace period is zero or the pod has terminated, delete removes the pod immediately. Otherwise it
// copies the deletion timestamp, grace period and generation from the argument.
func (s *apiServer) delete(by *pod.Pod) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.pod == nil:
		return
	case *by.DeletionGracePeriodSeconds == 0, s.pod.Status.Phase == corev1.PodSucceeded, s.pod.Status.Phase == corev1.PodFailed:
		s.store(kubetypes.REMOVE, nil)
		return
	}
	deleted, p := wire.Over[pod.Pod, corev1.Pod](by), s.pod.DeepCopy()
	p.DeletionTimestamp, p.DeletionGracePeriodSeconds = deleted.DeletionTimestamp, deleted.DeletionGracePeriodSeconds
	p.Generation = deleted.Generation
	s.store(kubetypes.DELETE, p)
}

func (s *apiServer) call(action clienttesting.Action) (*corev1.Pod, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.pod == nil {
		return nil, apierrors.NewNotFound(corev1.Resource("pods"), "judged")
	}
	switch action := action.(type) {
	case clienttesting.PatchAction:
		patched, err := patch(s.pod, action.GetPatch())
		if err != nil {
			return nil, err
		}
		s.store(kubetypes.RECONCILE, patched)
		s.trace.status(time.Now(), wire.Over[corev1.PodStatus, pod.Status](&patched.Status))
	case clienttesting.DeleteAction:
		s.store(kubetypes.REMOVE, nil)
		return &corev1.Pod{}, nil
	}
	return s.pod.DeepCopy(), nil
}

func patch(p *corev1.Pod, patch []byte) (*corev1.Pod, error) {
	before, err := json.Marshal(p)
	if err != nil {
		return nil, err
	}
	after, err := strategicpatch.StrategicMergePatch(before, patch, &corev1.Pod{})
	if err != nil {
		return nil, err
	}
	patched := new(corev1.Pod)
	return patched, json.Unmarshal(after, patched)
}
