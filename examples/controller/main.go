// Command controller runs the Jobs and CronJobs of a Kubernetes API server by jobsim's rules,
// in place of Kubernetes' own controllers:
//
//	controller --kubeconfig envtest.yaml
//
// It is meant for a test API server without controllers, such as envtest's. Beside the real
// controllers both would create pods for the same Jobs, so it starts only if the lease of
// kube-controller-manager is missing or stale. A controller manager that runs with
// --leader-elect=false holds no lease and is not detected.
//
// With --managed-by it may run beside the real controllers. It then runs only the Jobs whose
// spec.managedBy has that name, and no CronJobs:
//
//	controller --kubeconfig test-cluster.yaml --managed-by example.com/jobsim
//
// An API server without nodes runs no pods. With --pods the program simulates them in real time,
// and every container does what the line says. This is refused if the cluster has real Nodes.
// Together with --managed-by, only the pods of those Jobs are run.
//
//	controller --kubeconfig envtest.yaml --pods 'fail x3, succeed after 2s'
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"

	"golang.org/x/sync/errgroup"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/kube/controller"
	"github.com/jobsim/jobsim/sim/workload"
)

func main() {
	kubeconfig := flag.String("kubeconfig", os.Getenv("KUBECONFIG"), "the `file` that says where the API server is; empty: that of the pod in which this runs")
	managedBy := flag.String("managed-by", "", "look after the Jobs with this spec.managedBy, beside the real controller, and not in its place")
	pods := flag.String("pods", "", "run the pods, too, whose containers do what this `line` says, such as 'succeed after 2s'; refused if the cluster has real Nodes")
	flag.Parse()
	if flag.NArg() > 0 { // the flags after it, such as --kubeconfig, were not read
		fmt.Fprintf(os.Stderr, "controller: unexpected argument %q: the program takes only flags; see --help\n", flag.Arg(0))
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, os.Stderr, *kubeconfig, *managedBy, *pods); err != nil {
		fmt.Fprintln(os.Stderr, "controller:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, log io.Writer, kubeconfig, managedBy, pods string) error {
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return err
	}
	config.QPS, config.Burst = 50, 100 // a Job of many pods makes many calls
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		return err
	}
	fmt.Fprintln(log, "controller: using the API server at", config.Host)
	if managedBy == "" {
		if err := checkNoControllerManager(ctx, client); err != nil {
			return err
		}
	}
	c := controller.Controller{Client: client, ManagedBy: managedBy}
	parts := []func(context.Context) error{c.Run}
	if pods != "" {
		runs, err := workload.ParseRun(pods)
		if err != nil {
			return fmt.Errorf("--pods: %w", err)
		}
		if err := checkNoNodes(ctx, client); err != nil {
			return fmt.Errorf("--pods: %w", err)
		}
		parts = append(parts, kube.Kubelet{Client: client, Config: sim.Config{Workload: runs}, ManagedBy: managedBy}.Run)
	}
	if managedBy == "" {
		fmt.Fprintln(log, "controller: in charge of all Jobs and CronJobs: Kubernetes' own controllers must not run beside this one")
	}
	group, ctx := errgroup.WithContext(ctx)
	for _, part := range parts {
		group.Go(func() error { return part(ctx) })
	}
	return group.Wait()
}
