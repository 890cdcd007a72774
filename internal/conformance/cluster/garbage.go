package cluster

import (
	"context"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/metadata"
	metadatafake "k8s.io/client-go/metadata/fake"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/kubernetes/pkg/controller/garbagecollector"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// resources maps each garbage-collected kind to its API resource.
var resources = map[string]schema.GroupVersionResource{
	pod.Kind:     corev1.SchemeGroupVersion.WithResource("pods"),
	job.Kind:     batchv1.SchemeGroupVersion.WithResource("jobs"),
	cronjob.Kind: batchv1.SchemeGroupVersion.WithResource("cronjobs"),
}

func collected() map[schema.GroupVersionResource]struct{} {
	all := map[schema.GroupVersionResource]struct{}{}
	for _, r := range resources {
		all[r] = struct{}{}
	}
	return all
}

// newMetadataClient returns a metadata-only client that forwards its requests to client.
func newMetadataClient(client *fake.Clientset) metadata.Interface {
	c := &metadatafake.FakeMetadataClient{}
	c.AddReactor("*", "*", func(action clienttesting.Action) (bool, runtime.Object, error) {
		o, err := client.Invokes(action, nil)
		if err != nil || o == nil {
			return true, nil, err
		}
		m, err := meta.Accessor(o)
		if err != nil {
			return true, nil, err
		}
		return true, meta.AsPartialObjectMetadata(m), nil
	})
	return c
}

// mapper is a RESTMapper for the garbage-collected kinds.
type mapper struct{ meta.RESTMapper }

// Reset implements meta.ResettableRESTMapper.
func (mapper) Reset() {}

func newMapper() mapper {
	m := meta.NewDefaultRESTMapper(nil)
	for kind, r := range resources {
		m.Add(r.GroupVersion().WithKind(kind), meta.RESTScopeNamespace)
	}
	return mapper{m}
}

func newGarbageCollector(
	ctx context.Context, client *fake.Clientset, objects metadata.Interface, factory informers.SharedInformerFactory,
) (*garbagecollector.GarbageCollector, error) {
	started := make(chan struct{})
	close(started)
	return garbagecollector.NewGarbageCollector(ctx, client, objects, newMapper(), nil, factory, started)
}
