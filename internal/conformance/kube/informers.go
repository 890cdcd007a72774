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

	"github.com/jobsim/jobsim/internal/k8s/podrules"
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
	return orderedInformer{SharedIndexInformer: i.JobInformer.Informer(), lookup: func(indexer cache.Indexer, index, value string) ([]any, error) {
		jobs, err := indexer.ByIndex(index, value)
		return inOrder(jobs, i.order), err
	}}
}

// podInformer is a pod informer that sorts its results (see choices). The Job controller then picks the same pods as
// jobsim did, for example when it deletes one of two equal pods.
type podInformer struct {
	coreinformers.PodInformer
	choices *choices
	calls   *podCalls
}

// Informer implements coreinformers.PodInformer.
func (i podInformer) Informer() cache.SharedIndexInformer {
	return orderedInformer{SharedIndexInformer: i.PodInformer.Informer(), lookup: i.byIndex}
}

// ownedFirst moves pods without a controller after the Job's own pods. Upstream always lists them in that
// order (FilterPodsByOwner).
func ownedFirst(pods []*corev1.Pod) {
	slices.SortStableFunc(pods, func(a, b *corev1.Pod) int {
		return podrules.FalseFirst(metav1.GetControllerOf(a) == nil, metav1.GetControllerOf(b) == nil)
	})
}

// byIndex answers the Job controller's two lookups in the pod cache, for a Job's pods and for unowned pods. The first
// lookup returns both groups, with the Job's pods first, and the second returns nothing. Above 12 pods (stableUpTo),
// the groups are interleaved in sorted order, which a real cluster never does. The reason is that the controller sorts
// both groups together, and its unstable sort preserves only a list that is already sorted.
func (i podInformer) byIndex(indexer cache.Indexer, index, value string) ([]any, error) {
	namespace, _, isOwned := strings.Cut(value, "/")
	switch {
	case index != controller.PodControllerIndex:
		return indexer.ByIndex(index, value)
	case !isOwned:
		return nil, nil // the lookup of the Job's pods already returned the unowned pods
	}
	owned, err := indexer.ByIndex(index, value)
	if err != nil {
		return nil, err
	}
	others, err := indexer.ByIndex(index, controller.PodControllerIndexKey(namespace, nil))
	owner := types.UID(path.Base(value))
	return inOrder(append(owned, others...), func(pods []*corev1.Pod) {
		i.choices.order(owner, pods)
		if i.calls.asClaimed(pods) || i.choices.sortsStably(owner, pods) {
			ownedFirst(pods)
		}
	}), err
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

// indexLookup is a replacement for indexer.ByIndex that sorts the result.
type indexLookup func(indexer cache.Indexer, index, value string) ([]any, error)

// orderedInformer is an informer whose cache answers index lookups by calling lookup.
type orderedInformer struct {
	cache.SharedIndexInformer
	lookup indexLookup
}

// GetIndexer implements cache.SharedIndexInformer.
func (i orderedInformer) GetIndexer() cache.Indexer {
	return orderedIndexer{Indexer: i.SharedIndexInformer.GetIndexer(), lookup: i.lookup}
}

type orderedIndexer struct {
	cache.Indexer
	lookup indexLookup
}

// ByIndex implements cache.Indexer.
func (i orderedIndexer) ByIndex(index, value string) ([]any, error) {
	return i.lookup(i.Indexer, index, value)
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
