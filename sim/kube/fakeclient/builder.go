// Package fakeclient backs controller-runtime's fake client with a simulated
// cluster. Jobs that a reconciler creates through the client run in virtual
// time.
//
//	k, err := kube.New(sim.Config{Workload: workload.Succeed()})
//	c := fakeclient.NewClientBuilder(k, scheme).Build()
//	// Let the reconciler create a Job through c.
//	err = k.Run()
//
// See package [kube] for what is simulated and how time advances.
package fakeclient

import (
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/jobsim/jobsim/sim/kube"
)

// NewClientBuilder returns a controller-runtime fake client builder that is
// backed by the cluster k. scheme must include the operator's custom kinds. If
// it is nil, client-go's scheme is used.
//
// The builder installs an interceptor that sends writes of Jobs, CronJobs and
// Pods directly to the cluster. This avoids the limitations listed at
// [kube.Cluster.Tracker]. Do not call WithInterceptorFuncs on the builder,
// because it would replace that interceptor. To add your own interceptor, wrap
// the built client with [interceptor.NewClient].
func NewClientBuilder(k *kube.Cluster, scheme *runtime.Scheme) *fake.ClientBuilder {
	w := writer{k}
	b := fake.NewClientBuilder().WithObjectTracker(k.Tracker(scheme)).WithInterceptorFuncs(interceptor.Funcs{
		Create: w.create, Update: w.update, Patch: w.patch, Delete: w.delete, DeleteAllOf: w.deleteAll,
		SubResourceCreate: w.createSub, SubResourceUpdate: w.updateSub, SubResourcePatch: w.patchSub,
	})
	if scheme != nil {
		b = b.WithScheme(scheme)
	}
	return b
}
