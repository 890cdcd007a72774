package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/jobsim/jobsim/sim"
)

// checkNoControllerManager returns an error unless the lease of kube-controller-manager is
// missing or stale.
func checkNoControllerManager(ctx context.Context, client kubernetes.Interface) error {
	const (
		unknown = "cannot tell whether a kube-controller-manager runs"
		wayOut  = "or give --managed-by a name of your own"
	)
	lease, err := client.CoordinationV1().Leases("kube-system").Get(ctx, "kube-controller-manager", metav1.GetOptions{})
	switch {
	case apierrors.IsNotFound(err):
		return nil
	case err != nil:
		return fmt.Errorf("%s: %w: make sure that the Lease kube-system/kube-controller-manager can be read, %s", unknown, err, wayOut)
	case lease.Spec.RenewTime == nil:
		return fmt.Errorf("%s: the Lease kube-system/kube-controller-manager has no renewTime: delete it if it is unused, %s", unknown, wayOut)
	}
	valid := time.Minute // allows for clock skew; a lease lasts 15 s by default
	if seconds := lease.Spec.LeaseDurationSeconds; seconds != nil {
		valid = max(valid, time.Duration(*seconds)*time.Second)
	}
	if time.Since(lease.Spec.RenewTime.Time) > valid {
		return nil
	}
	return errors.New("the cluster has a kube-controller-manager, whose Job controller would create the same pods: stop it, " + wayOut)
}

// checkNoNodes returns an error if the cluster has a real Node, or if its Nodes cannot be listed. It allows one
// placeholder Node, which must be named [sim.DefaultNode] and have no kubelet.
func checkNoNodes(ctx context.Context, client kubernetes.Interface) error {
	nodes, err := client.CoreV1().Nodes().List(ctx, metav1.ListOptions{Limit: 2}) // two are enough, because at most one Node is allowed
	if err != nil {
		return fmt.Errorf("cannot tell whether the cluster has real Nodes: %w: make sure that Nodes can be listed, or leave out --pods", err)
	}
	for _, node := range nodes.Items {
		if node.Name != sim.DefaultNode || node.Status.NodeInfo.KubeletVersion != "" {
			return fmt.Errorf("the cluster has the Node %q, and simulated pods must not run beside real ones: leave out --pods, or use an API server without Nodes", node.Name)
		}
	}
	return nil
}
