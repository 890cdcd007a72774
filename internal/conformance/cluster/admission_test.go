package cluster

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/kubernetes/pkg/kubelet/lifecycle"
	"k8s.io/kubernetes/pkg/kubelet/preemption"
	"k8s.io/kubernetes/pkg/scheduler/framework"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/conformance/round"
	"github.com/jobsim/jobsim/internal/conformance/wire"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// TestAdmission binds pods directly to a node, then changes the node and restarts its kubelet. It compares
// which pods jobsim rejects, and with which messages, against the real kubelet's admission handler.
func TestAdmission(t *testing.T) {
	reasons := map[string]int{}
	for n := range 500 {
		seed := round.SeedOf(*round.Seed, "admission", n)
		r := random{rand.New(rand.NewPCG(seed, 7))}
		s := &Scenario{Nodes: 1, Room: []int{r.IntN(4)}, Like: []sim.Node{r.node(0)}, Pods: make([]Pod, 1+r.IntN(5))}
		for i := range s.Pods {
			r.constrain(&s.Pods[i])
		}
		after := r.node(0)
		after.Name, after.Pods = nodeName(0), r.IntN(4)

		var given []*pod.Pod
		c, err := sim.New(sim.Config{Start: start, Nodes: s.nodes(), Workload: workload.Hang()})
		require.NoError(t, err)
		for i := range s.Pods {
			p := s.pod(i, func(string, string) jobsim.UID { return "" })
			p.Spec.NodeName = nodeName(0)
			require.NoError(t, c.Create(p))
			given = append(given, c.Pod(p.Namespace, p.Name))
			require.NoError(t, c.RunFor(time.Second))
		}
		var running []*pod.Pod
		for _, p := range given {
			if now := c.Pod(p.Namespace, p.Name); now != nil && !now.IsTerminal() {
				running = append(running, now)
			}
		}
		require.NoError(t, c.UpdateNode(after.Name, func(n *sim.Node) { *n = after }))
		require.NoError(t, c.RestartKubelet(after.Name))
		require.NoError(t, c.RunFor(time.Minute))
		var ours []string
		for _, e := range c.Events("") {
			if e.Source.Component == string(sim.ComponentKubelet) && e.Type == jobsim.EventWarning {
				ours = append(ours, e.InvolvedObject.Name+": "+e.Reason+": "+e.Message)
				reasons[e.Reason]++
			}
		}

		real := append(admit(nodeLike(t, s.node(0)), given), admit(nodeLike(t, after), running)...)
		require.Equal(t, real, ours, "seed %s: %+v, then %+v", round.Name(seed), s, after)
	}
	t.Log(reasons)
	assert.Greater(t, len(reasons), 4, "%v", reasons)
}

// nodeLike returns the Node object that the API server stores for like.
func nodeLike(t *testing.T, like sim.Node) *corev1.Node {
	client, _ := newClient(newTrace())
	require.NoError(t, createNode(client, like, false))
	node, err := client.CoreV1().Nodes().Get(context.Background(), like.Name, metav1.GetOptions{})
	require.NoError(t, err)
	node.Labels["beta."+corev1.LabelOSStable] = node.Labels[corev1.LabelOSStable] // a controller adds this label
	return node
}

// admit passes the pods in order to the real kubelet's admission handler, and returns a message for
// each rejected pod.
func admit(node *corev1.Node, pods []*pod.Pod) (rejected []string) {
	handler := lifecycle.NewPredicateAdmitHandler(
		func(context.Context, bool) (*corev1.Node, error) { return node, nil },
		preemption.NewCriticalPodAdmissionHandler(nil, nil, nil),
		func(*framework.NodeInfo, *lifecycle.PodAdmitAttributes) error { return nil },
	)
	var others []*corev1.Pod
	for _, p := range pods {
		given := wire.Over[pod.Pod, corev1.Pod](p)
		said := handler.Admit(context.Background(), &lifecycle.PodAdmitAttributes{Pod: given, OtherPods: others, Operation: lifecycle.AddOperation})
		if said.Admit {
			others = append(others, given)
			continue
		}
		rejected = append(rejected, fmt.Sprintf("%s: %s: %s", p.Name, said.Reason, said.Message))
	}
	return rejected
}
