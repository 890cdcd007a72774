package kube_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	kruntime "k8s.io/apimachinery/pkg/runtime"
	clienttesting "k8s.io/client-go/testing"

	"github.com/jobsim/jobsim/sim/kube"
)

func TestKubeletRefusesRealNodes(t *testing.T) {
	forbidden := errors.New("nodes is forbidden")
	for name, test := range map[string]struct {
		kubeletVersion string
		listErr        error
		managedBy      string
		wantErr        string
		wantPhase      corev1.PodPhase
	}{
		"a real node":                 {kubeletVersion: "v1.34.3", wantErr: `the cluster has the real node "second"`},
		"a node without a kubelet":    {wantPhase: corev1.PodSucceeded},
		"nodes that cannot be listed": {listErr: forbidden, wantErr: "nodes is forbidden: let the client list Nodes, or set ManagedBy"},
		"ManagedBy and a real node":   {kubeletVersion: "v1.34.3", managedBy: "example.com/jobsim"},
		"ManagedBy without the right": {listErr: forbidden, managedBy: "example.com/jobsim"},
	} {
		synctest.Test(t, func(t *testing.T) {
			node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "second"}}
			node.Status.NodeInfo.KubeletVersion = test.kubeletVersion
			c := server(piPod(), &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "first"}}, node)
			c.PrependReactor("list", "nodes", func(clienttesting.Action) (bool, kruntime.Object, error) {
				return test.listErr != nil, nil, test.listErr
			})
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()

			err := kube.Kubelet{Client: c, ManagedBy: test.managedBy}.Run(ctx)
			if test.wantErr == "" {
				assert.NoError(t, err, name)
			} else {
				assert.ErrorContains(t, err, test.wantErr, name)
				assert.Empty(t, writes(c), name)
			}
			assert.Equal(t, test.wantPhase, get(t, c).Status.Phase, name)
		})
	}
}

func TestKubeletThatIsStoppedWhileItListsNodes(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	c := server(piPod())
	c.PrependReactor("list", "nodes", func(clienttesting.Action) (bool, kruntime.Object, error) {
		cancel()
		return true, nil, ctx.Err()
	})
	assert.NoError(t, kube.Kubelet{Client: c}.Run(ctx))
	assert.Empty(t, writes(c))
}
