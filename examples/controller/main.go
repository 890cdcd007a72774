// Command controller runs jobsim's Job and CronJob controllers against a
// Kubernetes API server, in place of the built-in controllers:
//
//	controller --kubeconfig envtest.yaml
//
// It is meant for a test API server that has no controllers, such as envtest's.
// If the built-in controllers were also running, both would create pods for the
// same Jobs. The command therefore starts only if the lease of
// kube-controller-manager is missing or stale. It cannot detect a controller
// manager that runs with --leader-elect=false, which holds no lease.
//
// With --managed-by, it can run alongside the built-in controllers. It then
// manages only the Jobs with that spec.managedBy, and no CronJobs:
//
//	controller --kubeconfig test-cluster.yaml --managed-by example.com/jobsim
//
// An API server without nodes runs no pods. With --pods, the command simulates
// them in real time, and every container behaves as the flag's value describes.
// The flag is rejected if the cluster has real Nodes. If --managed-by is also
// set, only the pods of those Jobs are simulated.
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
	kubeconfig := flag.String("kubeconfig", os.Getenv("KUBECONFIG"), "the kubeconfig `file`; if empty, use the in-cluster configuration")
	managedBy := flag.String("managed-by", "", "manage only the Jobs with this spec.managedBy, so that the real controller can keep running")
	pods := flag.String("pods", "", "also simulate the pods, with this workload `line`, such as 'succeed after 2s'; refused if the cluster has real Nodes")
	flag.Parse()
	if flag.NArg() > 0 { // parsing stops at an argument, so later flags such as --kubeconfig would be ignored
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
	config.QPS, config.Burst = 50, 100 // a Job with many pods needs many requests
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
