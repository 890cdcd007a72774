package kube

import (
	"cmp"
	"path"
	"slices"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	batchinformers "k8s.io/client-go/informers/batch/v1"
	coreinformers "k8s.io/client-go/informers/core/v1"
	batchlisters "k8s.io/client-go/listers/batch/v1"
	corelisters "k8s.io/client-go/listers/core/v1"
	"k8s.io/client-go/tools/cache"
	"k8s.io/kubernetes/pkg/controller"

	"github.com/jobsim/jobsim/internal/podorder"
)

// The types in this file wrap client-go's informers so that they list objects in a deterministic order.

// jobInformer is a Job informer whose GetPodJobs results are sorted by name.
type jobInformer struct {
	batchinformers.JobInformer
}

// Lister implements batchinformers.JobInformer.
func (i jobInformer) Lister() batchlisters.JobLister { return jobLister{i.JobInformer.Lister()} }

type jobLister struct {
	batchlisters.JobLister
}

// GetPodJobs implements batchlisters.JobLister. It sorts the Jobs that may adopt p by name.
func (l jobLister) GetPodJobs(p *corev1.Pod) ([]batchv1.Job, error) {
	jobs, err := l.JobLister.GetPodJobs(p)
	slices.SortFunc(jobs, func(a, b batchv1.Job) int { return cmp.Compare(a.Name, b.Name) })
	return jobs, err
}

// ownedJobInformer is a Job informer whose index lists a CronJob's Jobs in a fixed order.
type ownedJobInformer struct {
	batchinformers.JobInformer
	order func([]*batchv1.Job)
}

// Informer implements batchinformers.JobInformer.
func (i ownedJobInformer) Informer() cache.SharedIndexInformer {
	return orderedInformer[*batchv1.Job]{i.JobInformer.Informer(), i.order}
}

// podInformer is a pod informer that lists pods in the order that reproduces jobsim's choices.
type podInformer struct {
	coreinformers.PodInformer
	choices *choices
	calls   *podCalls
}

// Informer implements coreinformers.PodInformer.
func (i podInformer) Informer() cache.SharedIndexInformer {
	return joinedInformer{i.PodInformer.Informer(), func(owner types.UID, pods []*corev1.Pod) {
		i.choices.order(owner, pods)
		if i.calls.asClaimed(pods) || i.choices.sortsStably(owner, pods) {
			ownedFirst(pods)
		}
	}}
}

// ownedFirst moves pods without a controller after the Job's own pods. Upstream always lists them in that
// order (FilterPodsByOwner).
func ownedFirst(pods []*corev1.Pod) {
	slices.SortStableFunc(pods, func(a, b *corev1.Pod) int {
		return podorder.FalseFirst(metav1.GetControllerOf(a) == nil, metav1.GetControllerOf(b) == nil)
	})
}

// joinedInformer is a pod informer whose index returns a Job's pods and the unowned pods as one list, sorted by
// order. The Job controller looks up the two groups separately and then sorts them together. With more than
// stableUpTo pods that sort is unstable and keeps only a presorted list unchanged, so order must be able to
// interleave the groups, which a real cluster never does.
type joinedInformer struct {
	cache.SharedIndexInformer
	order func(owner types.UID, pods []*corev1.Pod)
}

// GetIndexer implements cache.SharedIndexInformer.
func (i joinedInformer) GetIndexer() cache.Indexer {
	return joinedIndexer{i.SharedIndexInformer.GetIndexer(), i.order}
}

type joinedIndexer struct {
	cache.Indexer
	order func(owner types.UID, pods []*corev1.Pod)
}

// ByIndex implements cache.Indexer.
func (i joinedIndexer) ByIndex(index, value string) ([]any, error) {
	namespace, _, isOwned := strings.Cut(value, "/")
	switch {
	case index != controller.PodControllerIndex:
		return i.Indexer.ByIndex(index, value)
	case !isOwned:
		return nil, nil // the lookup of the Job's pods already returned the unowned pods
	}
	owned, err := i.Indexer.ByIndex(index, value)
	if err != nil {
		return nil, err
	}
	others, err := i.Indexer.ByIndex(index, controller.PodControllerIndexKey(namespace, nil))
	owner := types.UID(path.Base(value))
	return inOrder(append(owned, others...), func(pods []*corev1.Pod) { i.order(owner, pods) }), err
}

// Lister implements coreinformers.PodInformer.
func (i podInformer) Lister() corelisters.PodLister {
	return podLister{i.PodInformer.Lister(), func(pods []*corev1.Pod) { i.choices.order("", pods); i.calls.asPatched(pods) }}
}

type podLister struct {
	corelisters.PodLister
	order func([]*corev1.Pod)
}

// Pods implements corelisters.PodLister.
func (l podLister) Pods(namespace string) corelisters.PodNamespaceLister {
	return podNamespaceLister{l.PodLister.Pods(namespace), l.order}
}

type podNamespaceLister struct {
	corelisters.PodNamespaceLister
	order func([]*corev1.Pod)
}

// List implements corelisters.PodNamespaceLister.
func (l podNamespaceLister) List(selector labels.Selector) ([]*corev1.Pod, error) {
	pods, err := l.PodNamespaceLister.List(selector)
	l.order(pods)
	return pods, err
}

// orderedInformer is an informer whose index lookups are sorted by the order function.
type orderedInformer[T any] struct {
	cache.SharedIndexInformer
	order func([]T)
}

// GetIndexer implements cache.SharedIndexInformer.
func (i orderedInformer[T]) GetIndexer() cache.Indexer {
	return orderedIndexer[T]{i.SharedIndexInformer.GetIndexer(), i.order}
}

type orderedIndexer[T any] struct {
	cache.Indexer
	order func([]T)
}

// ByIndex implements cache.Indexer.
func (i orderedIndexer[T]) ByIndex(index, value string) ([]any, error) {
	objects, err := i.Indexer.ByIndex(index, value)
	return inOrder(objects, i.order), err
}

func inOrder[T any](objects []any, order func([]T)) []any {
	list := make([]T, len(objects))
	for n, o := range objects {
		list[n] = o.(T)
	}
	order(list)
	ordered := make([]any, len(list))
	for n, o := range list {
		ordered[n] = o
	}
	return ordered
}
