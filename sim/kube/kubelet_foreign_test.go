package kube_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/fake"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/workload"
)

// writes returns the requests that were not reads.
func writes(c *fake.Clientset) (found []string) {
	for _, a := range c.Actions() {
		if verb := a.GetVerb(); verb != "get" && verb != "list" && verb != "watch" {
			found = append(found, verb+" "+a.GetResource().Resource+"/"+a.GetSubresource())
		}
	}
	return found
}

func TestKubeletLeavesPodsOfOtherNodes(t *testing.T) {
	for _, phase := range []corev1.PodPhase{corev1.PodPending, corev1.PodRunning, corev1.PodFailed} {
		for _, deleted := range []bool{false, true} {
			synctest.Test(t, func(t *testing.T) {
				p := piPod()
				p.Spec.NodeName, p.Status.Phase = "real-node", phase
				if deleted {
					p.DeletionTimestamp, p.DeletionGracePeriodSeconds = new(metav1.Now()), new(int64(30))
				}
				c := server(p)
				start(t, c, sim.Config{})
				time.Sleep(time.Hour)
				assert.Empty(t, writes(c), "%s, deleted: %t", phase, deleted)
			})
		}
	}
}

// Another scheduler binds a pod for which the simulated node has no room yet.
func TestKubeletLeavesPodThatIsBoundElsewhereLater(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := server(piPod())
		start(t, c, sim.Config{
			Nodes: []sim.Node{{Name: "a", Unschedulable: true}},
			Steps: []sim.Step{{At: time.Minute, Do: func(c *sim.Cluster) error { return c.AddNode(sim.Node{Name: "b"}) }}},
		})
		time.Sleep(10 * time.Second)
		p := get(t, c)
		p.Spec.NodeName = "real-node"
		_, err := c.CoreV1().Pods("default").Update(t.Context(), p, metav1.UpdateOptions{})
		require.NoError(t, err)
		c.ClearActions()
		time.Sleep(time.Hour)
		assert.Empty(t, writes(c))
	})
}

func TestKubeletRunsPodThatNamesItsNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := piPod()
		p.Spec.NodeName = sim.DefaultNode
		c := server(p)
		start(t, c, sim.Config{})
		time.Sleep(time.Minute)
		assert.Equal(t, corev1.PodSucceeded, get(t, c).Status.Phase)
	})
}

func TestKubeletReportsPodOfRemovedNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := server(piPod())
		remove := func(c *sim.Cluster) error { return c.RemoveNode(sim.DefaultNode) }
		start(t, c, sim.Config{Workload: workload.Hang(), Steps: []sim.Step{{At: time.Minute, Do: remove}}})
		time.Sleep(10 * time.Minute)
		assert.Equal(t, corev1.PodFailed, get(t, c).Status.Phase)
	})
}

func TestKubeletManagedBy(t *testing.T) {
	const name = "example.com/jobsim"
	for _, test := range []struct {
		name      string
		owned     bool
		managedBy *string
		runs      bool
	}{
		{"its own Job", true, new(name), true},
		{"another controller's Job", true, new("example.com/other"), false},
		{"the built-in controller's Job", true, nil, false},
		{"no Job", false, new(name), false},
	} {
		synctest.Test(t, func(t *testing.T) {
			j, p := pi(), piPod()
			j.Namespace, j.UID, j.Spec.ManagedBy = "default", types.UID("job-1"), test.managedBy
			if test.owned {
				p.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(j, batchv1.SchemeGroupVersion.WithKind("Job"))}
			}
			c := server(j, p)
			go func() { assert.NoError(t, kube.Kubelet{Client: c, ManagedBy: name}.Run(t.Context())) }()
			time.Sleep(time.Minute)
			if test.runs {
				assert.Equal(t, corev1.PodSucceeded, get(t, c).Status.Phase, test.name)
			} else {
				assert.Empty(t, writes(c), test.name)
			}
		})
	}
}
