package scheduling

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"
	"k8s.io/kubernetes/pkg/scheduler/backend/cache"
	"k8s.io/kubernetes/pkg/scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/feature"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/nodeaffinity"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/nodeports"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/podtopologyspread"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/tainttoleration"
	"k8s.io/kubernetes/pkg/scheduler/metrics"

	"github.com/jobsim/jobsim/internal/conformance/round"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// wholePod converts a pod to Kubernetes' type. Unlike wire.Over, it keeps the fields in Extra.
func wholePod(t *testing.T, p *pod.Pod) *corev1.Pod {
	text, err := json.Marshal(p)
	require.NoError(t, err)
	theirs := new(corev1.Pod)
	require.NoError(t, json.Unmarshal(text, theirs))
	return theirs
}

// constraints returns up to two topology spread constraints, with different keys.
func (g generator) constraints() (list []pod.TopologySpreadConstraint) {
	for _, key := range []string{g.pick(corev1.LabelHostname, "zone"), "rack"}[:g.IntN(3)] {
		c := pod.TopologySpreadConstraint{MaxSkew: 1 + g.Int32N(4)/3, TopologyKey: key, WhenUnsatisfiable: "DoNotSchedule"}
		if g.IntN(20) > 0 {
			c.LabelSelector = g.selector("app", "a", "a", "b")
			c.MatchLabelKeys = []string{"tier"}[:g.IntN(6)/5]
		}
		switch g.IntN(8) {
		case 0:
			c.WhenUnsatisfiable = "ScheduleAnyway"
		case 1, 2:
			c.MinDomains = new(1 + g.Int32N(3))
		}
		if g.IntN(2) == 0 {
			c.NodeAffinityPolicy, c.NodeTaintsPolicy = new(g.pick("Honor", "Ignore")), new(g.pick("Honor", "Ignore"))
		}
		list = append(list, c)
	}
	return list
}

// placedPod returns a pod that may have spread constraints, a node selector and a host port.
func (g generator) placedPod(name string) *pod.Pod {
	p := newPod(name)
	p.Namespace, p.Labels = g.pick("default", "default", "default", "ops"), g.labels("app", "tier")
	p.Spec.TerminationGracePeriodSeconds = new(int64(3600))
	p.Spec.Extra = &pod.ExtraSpec{TopologySpreadConstraints: g.constraints(), HostNetwork: g.IntN(4) == 0}
	if g.IntN(4) == 0 {
		p.Spec.NodeSelector = map[string]string{"zone": "a"}
	}
	port := pod.ContainerPort{ContainerPort: 80 + g.Int32N(4)/3, Protocol: g.pick("", "TCP", "UDP"), HostIP: g.pick("", "0.0.0.0", "192.0.2.1", "192.0.2.2")}
	port.HostPort = port.ContainerPort * g.Int32N(2)
	ports := &pod.ExtraContainer{Ports: []pod.ContainerPort{port}}
	switch g.IntN(5) {
	case 0, 1:
		p.Spec.Containers[0].Extra = ports
	case 2:
		p.Spec.InitContainers = []pod.Container{{Name: "init", Image: "app:1", Extra: ports}}
	case 3:
		p.Spec.InitContainers = []pod.Container{{Name: "sidecar", Image: "app:1", Extra: ports, RestartPolicy: new(pod.RestartAlways)}}
	}
	return p
}

// placementVerdicts runs the filters for taints, node selectors, host ports and topology spread in the
// scheduler's order, and returns the first rejection for each node.
func placementVerdicts(t *testing.T, h handle, p *corev1.Pod) map[string]*fwk.Status {
	ctx, features := t.Context(), feature.NewSchedulerFeaturesFromGates(utilfeature.DefaultFeatureGate)
	infos, err := h.snapshot.NodeInfos().List()
	require.NoError(t, err)
	statuses := map[string]*fwk.Status{}
	for _, n := range infos {
		statuses[n.Node().Name] = nil
	}
	run := func(plugin fwk.Plugin, err error) {
		require.NoError(t, err)
		state := framework.NewCycleState()
		if _, pre := plugin.(fwk.PreFilterPlugin).PreFilter(ctx, state, p, infos); pre.IsSkip() {
			return
		}
		for _, n := range infos {
			if name := n.Node().Name; statuses[name].IsSuccess() {
				statuses[name] = plugin.(fwk.FilterPlugin).Filter(ctx, state, p, n)
			}
		}
	}
	run(tainttoleration.New(ctx, nil, h, features))
	run(nodeaffinity.New(ctx, &config.NodeAffinityArgs{}, h, features))
	run(nodeports.New(ctx, nil, h, features))
	run(podtopologyspread.New(ctx, &config.PodTopologySpreadArgs{DefaultingType: config.ListDefaulting}, h, features))
	return statuses
}

// TestPortsAndSpread adds pods to a cluster one at a time. Each must get a node that the plugins accept, or else
// their message. Some of the placed pods are deleted, and keep terminating.
func TestPortsAndSpread(t *testing.T) {
	metrics.Register()
	seen := map[string]int{}
	seeds := round.Seeds("placement", *round.Specs/3)
	for _, seed := range seeds {
		g, name := generator{rand.New(rand.NewPCG(seed, 0))}, "-scenario "+round.Name(seed)
		cfg := sim.Config{Workload: workload.Outcome{Hang: true, Term: &workload.Termination{Ignore: true}}}
		var nodes []*corev1.Node
		for i := range 1 + g.IntN(4) {
			n := sim.Node{Name: fmt.Sprint("node-", i), Labels: g.labels("zone", "rack")}
			n.Labels[corev1.LabelHostname] = n.Name
			theirs := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: n.Name, Labels: n.Labels}}
			if g.IntN(5) == 0 {
				n.Taints = []pod.Taint{{Key: "team", Effect: pod.NoSchedule}}
				theirs.Spec.Taints = []corev1.Taint{{Key: "team", Effect: corev1.TaintEffectNoSchedule}}
			}
			cfg.Nodes, nodes = append(cfg.Nodes, n), append(nodes, theirs)
		}
		c, err := sim.New(cfg)
		require.NoError(t, err)
		var placed []*corev1.Pod
		for i := range 10 {
			p := g.placedPod(fmt.Sprint("pod-", i))
			require.NoError(t, c.Create(p), name)
			require.NoError(t, c.RunFor(time.Second))
			got := c.Pod(p.Namespace, p.Name)
			want := placementVerdicts(t, handle{snapshot: cache.NewSnapshot(placed, nodes)}, wholePod(t, got))
			statuses := slices.Collect(maps.Values(want))
			for _, status := range statuses {
				seen[status.Message()]++
			}
			if !slices.ContainsFunc(statuses, (*fwk.Status).IsSuccess) {
				require.Empty(t, got.Spec.NodeName, name)
				message, preemption, _ := strings.Cut(got.Status.Condition(pod.Scheduled).Message, " preemption: ")
				require.Equal(t, fitError(want), message, name)
				isResolvable := func(s *fwk.Status) bool { return s.Code() == fwk.Unschedulable }
				require.Equal(t, slices.ContainsFunc(statuses, isResolvable), strings.Contains(preemption, "No preemption victims"), name)
				require.NoError(t, c.DeletePod(p.Namespace, p.Name, nil))
				continue
			}
			require.True(t, got.Spec.NodeName != "" && want[got.Spec.NodeName].IsSuccess(), name)
			if g.IntN(6) == 0 {
				require.NoError(t, c.DeletePod(p.Namespace, p.Name, nil))
			}
			placed = append(placed, wholePod(t, c.Pod(p.Namespace, p.Name)))
		}
	}
	t.Logf("decisions by message: %v", seen)
	if len(seeds) >= 100 {
		require.Len(t, seen, 6, "each outcome must occur")
	}
}
