package cluster

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission/plugin/resourcequota"
	quota "k8s.io/apiserver/pkg/quota/v1"
	"k8s.io/apiserver/pkg/quota/v1/generic"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	quotacontroller "k8s.io/kubernetes/pkg/controller/resourcequota"
	"k8s.io/kubernetes/pkg/quota/v1/evaluator/core"
	"k8s.io/kubernetes/pkg/quota/v1/install"
	"k8s.io/utils/clock"

	"github.com/jobsim/jobsim/sim"
)

// quotaSyncPeriod is how often all quota usage is recalculated (kube-controller-manager's
// --resource-quota-sync-period).
const quotaSyncPeriod = 5 * time.Minute

// newQuotas returns the controller that calculates quota usage, and the admission plugin that rejects
// pods that exceed a quota.
func newQuotas(
	ctx context.Context, client *fake.Clientset, factory informers.SharedInformerFactory,
) (*quotacontroller.Controller, *resourcequota.QuotaAdmission, error) {
	pods := []quota.Evaluator{core.NewPodEvaluator(generic.ListerFuncForResourceFunc(factory.ForResource), clock.RealClock{})}
	plugin, err := resourcequota.NewResourceQuota(nil, 1)
	if err != nil {
		return nil, nil, err
	}
	plugin.SetDrainedNotification(ctx.Done())
	plugin.SetExternalKubeClientSet(client)
	plugin.SetExternalKubeInformerFactory(factory)
	plugin.SetQuotaConfiguration(generic.NewConfiguration(pods, nil))
	started := make(chan struct{})
	close(started)
	controller, err := quotacontroller.NewController(ctx, &quotacontroller.ControllerOptions{
		QuotaClient: client.CoreV1(), ResourceQuotaInformer: factory.Core().V1().ResourceQuotas(),
		ResyncPeriod:              func() time.Duration { return quotaSyncPeriod },
		ReplenishmentResyncPeriod: func() time.Duration { return 0 },
		Registry:                  generic.NewRegistry(pods), InformersStarted: started, InformerFactory: factory,
		IgnoredResourcesFunc: func() map[schema.GroupResource]struct{} { return nil },
		UpdateFilter:         install.DefaultUpdateFilter(),
		DiscoveryFunc: func() ([]*metav1.APIResourceList, error) {
			return []*metav1.APIResourceList{{GroupVersion: "v1", APIResources: []metav1.APIResource{
				{Name: "pods", Kind: "Pod", Namespaced: true, Verbs: metav1.Verbs{"create", "delete", "list", "watch"}},
			}}}, nil
		},
	})
	return controller, plugin, err
}

// setQuota sets the namespace's pod quota, or removes the quota if pods is negative.
func setQuota(client *fake.Clientset, pods int) error {
	ctx, quotas := context.Background(), client.CoreV1().ResourceQuotas(sim.DefaultNamespace)
	if pods < 0 {
		if err := quotas.Delete(ctx, quotaName, metav1.DeleteOptions{}); !apierrors.IsNotFound(err) {
			return err
		}
		return nil
	}
	q := &corev1.ResourceQuota{
		ObjectMeta: metav1.ObjectMeta{Name: quotaName, Namespace: sim.DefaultNamespace},
		Spec:       corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{corev1.ResourcePods: *resource.NewQuantity(int64(pods), resource.DecimalSI)}},
	}
	_, err := quotas.Create(ctx, q, metav1.CreateOptions{})
	if !apierrors.IsAlreadyExists(err) {
		return err
	}
	stored, err := quotas.Get(ctx, quotaName, metav1.GetOptions{})
	if err != nil {
		return err
	}
	stored = stored.DeepCopy()
	stored.Spec = q.Spec
	_, err = quotas.Update(ctx, stored, metav1.UpdateOptions{})
	return err
}
