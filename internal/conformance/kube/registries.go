package kube

import (
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	"k8s.io/apiserver/pkg/storage/storagebackend/factory"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/tools/cache"
	cronjobstorage "k8s.io/kubernetes/pkg/registry/batch/cronjob/storage"
	jobstorage "k8s.io/kubernetes/pkg/registry/batch/job/storage"
	podstorage "k8s.io/kubernetes/pkg/registry/core/pod/storage"

	_ "k8s.io/kubernetes/pkg/apis/batch/install" // registers the Job and CronJob types in legacyscheme.Scheme
	_ "k8s.io/kubernetes/pkg/apis/core/install"  // registers the Pod type in legacyscheme.Scheme

	"github.com/jobsim/jobsim/internal/conformance/registry"
)

// connectRegistries creates the real API server's registries for Jobs, CronJobs and pods, which keep their objects
// in the server's tables. The registries handle defaults, strategies, validation, generated names, conflicts,
// graceful deletion, finalizers, binding, evictions and error messages.
func (s *Server) connectRegistries() {
	jobs, err := jobstorage.NewStorage(restOptions{&s.store})
	must(err)
	cronJobs, cronJobStatus, err := cronjobstorage.NewREST(restOptions{&s.store})
	must(err)
	noBudgets := (&fake.Clientset{}).PolicyV1() // scenarios have no PodDisruptionBudgets
	pods, err := podstorage.NewStorage(restOptions{&s.store}, nil, nil, noBudgets, nil)
	must(err)
	s.jobs.registry = jobs.Job.Store
	s.jobs.status = jobs.Status
	s.jobs.request = registry.Jobs.Request
	s.cronJobs.registry = cronJobs.Store
	s.cronJobs.status = cronJobStatus
	s.cronJobs.request = registry.CronJobs.Request
	s.pods.registry = pods.Pod.Store
	s.pods.status = pods.Status
	s.pods.request = registry.Pods.Request
	s.podStorage = pods
}

// restOptions tells each registry to keep its objects in the in-memory store.
type restOptions struct{ store *store }

// GetRESTOptions implements generic.RESTOptionsGetter.
func (o restOptions) GetRESTOptions(resource schema.GroupResource, _ runtime.Object) (generic.RESTOptions, error) {
	open := func(*storagebackend.ConfigForResource, string, func(runtime.Object) (string, error), func() runtime.Object, func() runtime.Object,
		storage.AttrFunc, storage.IndexerFuncs, *cache.Indexers) (storage.Interface, factory.DestroyFunc, error) {
		return memory{store: o.store, table: o.store.tables[resource]}, func() {}, nil
	}
	return generic.RESTOptions{
		StorageConfig: &storagebackend.ConfigForResource{}, Decorator: open,
		EnableGarbageCollection: true, ResourcePrefix: resource.Resource,
	}, nil
}
