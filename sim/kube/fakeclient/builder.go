// Package fakeclient puts a simulated cluster behind controller-runtime's fake client.
package fakeclient

import (
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/jobsim/jobsim/sim/kube"
)

// NewClientBuilder returns controller-runtime's builder of fake clients with the cluster behind
// it. scheme has the kinds of an operator; nil: client-go's.
//
// On its own the fake client drops or changes some requests: see [kube.Cluster.Tracker]. Here
// writes to Jobs, CronJobs and Pods go straight to the cluster, by the functions of an
// interceptor. WithInterceptorFuncs would replace these: put functions of your own around the
// client that was built, with [interceptor.NewClient].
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
