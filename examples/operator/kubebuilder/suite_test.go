// Package kubebuilder tests the operator of package backup with Ginkgo and Gomega, in the layout that
// Kubebuilder generates.
package kubebuilder

import (
	"context"
	"testing"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/jobsim/jobsim/examples/operator/backup"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/kube/simenv"
	"github.com/jobsim/jobsim/sim/workload"
)

var (
	crdPaths  = []string{"../backup/testdata"}
	simConfig = sim.Config{Workload: workload.MustParseRun("succeed after 10m")}

	// BeforeSuite sets these variables, so only specs can use them.
	ctx       context.Context
	cancel    context.CancelFunc
	testEnv   *envtest.Environment
	cluster   *kube.Cluster
	k8sClient client.Client
)

func TestControllers(t *testing.T) {
	RegisterFailHandler(Fail)
	RunSpecs(t, "Controller Suite")
}

var _ = BeforeSuite(func() {
	ctx, cancel = context.WithCancel(context.Background())
	Expect(backup.AddToScheme(scheme.Scheme)).To(Succeed())
	testEnv = &envtest.Environment{CRDDirectoryPaths: crdPaths}

	var err error
	cluster, err = simenv.Attach(testEnv, simConfig) // replaces kube-apiserver and etcd
	Expect(err).NotTo(HaveOccurred())

	cfg, err := testEnv.Start()
	Expect(err).NotTo(HaveOccurred())
	k8sClient, err = client.New(cfg, client.Options{})
	Expect(err).NotTo(HaveOccurred())
	go func() {
		defer GinkgoRecover()
		Expect(runManager(ctx, cfg)).To(Succeed())
	}()
})

var _ = AfterSuite(func() {
	cancel()
	Expect(testEnv.Stop()).To(Succeed())
})

// runManager runs the operator until ctx is done.
func runManager(ctx context.Context, cfg *rest.Config) error {
	options := ctrl.Options{Scheme: scheme.Scheme}
	options.Metrics.BindAddress = "0"                 // an open port would stop virtual time
	options.Controller.SkipNameValidation = new(true) // the suite and each case start the same controller
	mgr, err := ctrl.NewManager(cfg, options)
	if err != nil {
		return err
	}
	r := &backup.Reconciler{Client: mgr.GetClient()}
	if err := ctrl.NewControllerManagedBy(mgr).For(&backup.Backup{}).Owns(&batchv1.Job{}).Complete(r); err != nil {
		return err
	}
	return mgr.Start(ctx)
}
