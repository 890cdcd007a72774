// Package job replaces k8s.io/kubernetes/pkg/controller/job when command upstream builds Kubernetes' Job
// tests. It implements the API that those tests use with sim/kube/controller. It is compiled under the
// replaced package's import path, so it cannot import jobsim's internal packages.
package job

import (
	"context"
	"os"
	"time"

	utilfeature "k8s.io/apiserver/pkg/util/feature"
	batchinformers "k8s.io/client-go/informers/batch/v1"
	coreinformers "k8s.io/client-go/informers/core/v1"
	schedulinginformers "k8s.io/client-go/informers/scheduling/v1beta1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/features"

	"github.com/jobsim/jobsim/backoff"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/kube/controller"
)

// These variables mirror the package variables of Kubernetes' Job controller. The integration tests change them before
// they call NewController.
var (
	SyncJobBatchPeriod          = time.Second
	DefaultJobPodFailureBackOff = 10 * time.Second
	MaxJobPodFailureBackOff     = 10 * time.Minute
	MaxUncountedPods            = 500
	MaxPodCreateDeletePerSync   = 500
)

// Controller wraps jobsim's Job controller in the API of Kubernetes' controller, which the integration tests call.
type Controller struct {
	controller controller.Controller
	pods       coreinformers.PodInformer
	jobs       batchinformers.JobInformer
}

// NewController returns a Job controller that uses the current values of the package variables. It ignores the last
// two informers, which belong to the Workload API that jobsim does not implement.
func NewController(_ context.Context, client kubernetes.Interface, pods coreinformers.PodInformer, jobs batchinformers.JobInformer,
	_ schedulinginformers.WorkloadInformer, _ schedulinginformers.PodGroupInformer) (*Controller, error) {
	managedBy := utilfeature.DefaultFeatureGate.Enabled(features.JobManagedBy)
	if err := observe(pods.Informer(), jobs.Informer(), managedBy); err != nil {
		return nil, err
	}
	rules := job.Controller{
		PodFailureBackOff:         &backoff.Exponential{Initial: DefaultJobPodFailureBackOff, Max: MaxJobPodFailureBackOff},
		SyncJobBatchPeriod:        new(SyncJobBatchPeriod),
		MaxUncountedPods:          MaxUncountedPods,
		MaxPodCreateDeletePerSync: MaxPodCreateDeletePerSync,
	}
	c := controller.Controller{Client: client, Jobs: rules, JobReconciler: measured{rules}, IgnoreManagedBy: !managedBy}
	switch os.Getenv("JOBSIM_CONTROLLER") {
	case "idle":
		c.JobReconciler = idle{}
	case "keeper":
		c.JobReconciler = keeper{rules}
	}
	return &Controller{c, pods, jobs}, nil
}

// Run runs the controller until the context is done.
func (c *Controller) Run(ctx context.Context, workers int) {
	c.controller.Workers = workers
	if err := c.controller.RunJobs(ctx, c.pods, c.jobs); err != nil {
		klog.FromContext(ctx).Error(err, "The Job controller does not run")
	}
}

// idle is a Job controller that does nothing. A test that passes with it proves nothing about jobsim.
type idle struct{}

func (idle) Plan(job.Observation) (p job.Plan)                               { return p }
func (idle) Settle(job.Observation, job.Plan, job.Results) (out job.Outcome) { return out }

// keeper is a deliberately broken Job controller that never removes a pod's tracking finalizer. It shows which tests
// detect that bug.
type keeper struct{ job.Controller }

func (k keeper) Settle(o job.Observation, p job.Plan, r job.Results) job.Outcome {
	out := k.Controller.Settle(o, p, r)
	out.Release = nil
	return out
}
