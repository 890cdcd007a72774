// Package cronjob replaces k8s.io/kubernetes/pkg/controller/cronjob in Kubernetes' tests. See ../job.
package cronjob

import (
	"context"

	batchinformers "k8s.io/client-go/informers/batch/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/klog/v2"

	"github.com/jobsim/jobsim/sim/kube/controller"
)

// ControllerV2 wraps jobsim's CronJob controller in the API of Kubernetes' controller, which the integration tests
// call.
type ControllerV2 struct {
	controller controller.Controller
	jobs       batchinformers.JobInformer
	cronJobs   batchinformers.CronJobInformer
}

// NewControllerV2 returns a CronJob controller. It registers both informers with their factory, so that starting the
// factory starts them.
func NewControllerV2(_ context.Context, jobs batchinformers.JobInformer, cronJobs batchinformers.CronJobInformer,
	client kubernetes.Interface) (*ControllerV2, error) {
	jobs.Informer()
	cronJobs.Informer()
	return &ControllerV2{controller: controller.Controller{Client: client}, jobs: jobs, cronJobs: cronJobs}, nil
}

// Run runs the controller until the context is done.
func (c *ControllerV2) Run(ctx context.Context, workers int) {
	c.controller.Workers = workers
	if err := c.controller.RunCronJobs(ctx, c.cronJobs, c.jobs); err != nil {
		klog.FromContext(ctx).Error(err, "The CronJob controller does not run")
	}
}
