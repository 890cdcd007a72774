// Package scheduling compares jobsim's pod affinity, topology spread, host ports, pod-level resources and
// handling of missing claims with the plugins of kube-scheduler.
package scheduling

import (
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
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/tools/events"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"
	"k8s.io/kubernetes/pkg/scheduler/backend/cache"
	"k8s.io/kubernetes/pkg/scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework/parallelize"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/feature"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/interpodaffinity"
	"k8s.io/kubernetes/pkg/scheduler/metrics"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/conformance/round"
	"github.com/jobsim/jobsim/internal/conformance/wire"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

var namespaces = []string{"default", "default", "default", "ops", "web"}

// A generator makes random nodes and pods. It uses only a few label keys and values, so that affinity terms often
// match.
type generator struct{ *rand.Rand }

func (g generator) pick(values ...string) string { return values[g.IntN(len(values))] }

// labels returns a label map with a random subset of the keys and random values.
func (g generator) labels(keys ...string) map[string]string {
	labels := map[string]string{}
	for _, key := range keys {
		if g.IntN(5) > 0 {
			labels[key] = g.pick("a", "a", "b", "")
		}
	}
	return labels
}

func (g generator) selector(key string, values ...string) *jobsim.LabelSelector {
	e := jobsim.LabelSelectorRequirement{Key: key}
	switch g.IntN(7) {
	case 0:
		return &jobsim.LabelSelector{}
	case 1:
		e.Operator, e.Values = jobsim.SelectorIn, []string{g.pick(values...), g.pick(values...)}
	case 2:
		e.Operator, e.Values = jobsim.SelectorNotIn, []string{g.pick(values...)}
	case 3:
		e.Operator = jobsim.SelectorExists
	case 4:
		e.Operator = jobsim.SelectorDoesNotExist
	default:
		return &jobsim.LabelSelector{MatchLabels: map[string]string{key: g.pick(values...)}}
	}
	return &jobsim.LabelSelector{MatchExpressions: []jobsim.LabelSelectorRequirement{e}}
}

func (g generator) terms() (terms []pod.PodAffinityTerm) {
	for range []int{0, 0, 1, 1, 2}[g.IntN(5)] {
		t := pod.PodAffinityTerm{TopologyKey: g.pick(corev1.LabelHostname, corev1.LabelHostname, "zone", "rack", corev1.LabelOSStable)}
		if g.IntN(20) > 0 {
			t.LabelSelector = g.selector("app", "a", "a", "b")
			switch g.IntN(8) {
			case 0:
				t.MatchLabelKeys = []string{"tier"}
			case 1:
				t.MismatchLabelKeys = []string{"tier"}
			}
		}
		if g.IntN(4) == 0 {
			t.Namespaces = []string{g.pick(namespaces...), g.pick(namespaces...)}
		}
		if g.IntN(4) == 0 {
			t.NamespaceSelector = g.selector(corev1.LabelMetadataName, namespaces...)
		}
		terms = append(terms, t)
	}
	return terms
}

func (g generator) pod(name, node string) *pod.Pod {
	p := newPod(name)
	p.Namespace, p.Labels, p.Spec.NodeName = g.pick(namespaces...), g.labels("app", "tier"), node
	p.Spec.Affinity = &pod.Affinity{
		PodAffinity:     &pod.PodAffinity{RequiredDuringSchedulingIgnoredDuringExecution: g.terms()},
		PodAntiAffinity: &pod.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: g.terms()},
	}
	return p
}

func newPod(name string) *pod.Pod {
	return &pod.Pod{
		ObjectMeta: jobsim.ObjectMeta{Name: name, Namespace: "default"},
		Spec:       pod.Spec{Containers: []pod.Container{{Name: "main", Image: "app:1"}}},
	}
}

// schedule creates the pod, lets the scheduler try it, deletes it, and returns its state before the deletion.
func schedule(t *testing.T, c *sim.Cluster, p *pod.Pod) *pod.Pod {
	require.NoError(t, c.Create(p))
	require.NoError(t, c.RunFor(time.Minute))
	p = c.Pod(p.Namespace, p.Name)
	require.NoError(t, c.DeletePod(p.Namespace, p.Name, new(int64(0))))
	return p
}

// handle is the part of the scheduling framework that the plugin uses.
type handle struct {
	fwk.Handle
	snapshot *cache.Snapshot
	factory  informers.SharedInformerFactory
}

func (h handle) SnapshotSharedLister() fwk.SharedLister                 { return h.snapshot }
func (h handle) SharedInformerFactory() informers.SharedInformerFactory { return h.factory }
func (h handle) Parallelizer() fwk.Parallelizer                         { return parallelize.NewParallelizer(1) }

// verdicts runs kube-scheduler's InterPodAffinity plugin for p, and returns the plugin's filter result for each node.
func verdicts(t *testing.T, h handle, p *corev1.Pod) map[string]*fwk.Status {
	made, err := interpodaffinity.New(t.Context(), &config.InterPodAffinityArgs{}, h, feature.Features{})
	require.NoError(t, err)
	plugin, state := made.(*interpodaffinity.InterPodAffinity), framework.NewCycleState()
	infos, err := h.snapshot.NodeInfos().List()
	require.NoError(t, err)
	_, pre := plugin.PreFilter(t.Context(), state, p, infos)
	require.True(t, pre.IsSuccess() || pre.IsSkip(), pre)
	statuses := map[string]*fwk.Status{}
	for _, n := range infos {
		statuses[n.Node().Name] = nil
		if !pre.IsSkip() {
			statuses[n.Node().Name] = plugin.Filter(t.Context(), state, p, n)
		}
	}
	return statuses
}

// fitError returns the scheduler's message for the statuses of all nodes.
func fitError(statuses map[string]*fwk.Status) string {
	diagnosis := framework.Diagnosis{NodeToStatus: framework.NewNodeToStatus(statuses, nil)}
	return (&framework.FitError{NumAllNodes: len(statuses), Diagnosis: diagnosis}).Error()
}

func TestPodAffinity(t *testing.T) {
	metrics.Register()
	factory := informers.NewSharedInformerFactory(fake.NewClientset(), 0)
	for _, name := range namespaces {
		ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{corev1.LabelMetadataName: name}}}
		require.NoError(t, factory.Core().V1().Namespaces().Informer().GetStore().Add(ns))
	}
	seen := map[string]int{}
	for _, seed := range round.Seeds("affinity", *round.Specs) {
		g, name := generator{rand.New(rand.NewPCG(seed, 0))}, "-scenario "+round.Name(seed)
		cfg := sim.Config{Workload: workload.Hang()}
		var nodes []*corev1.Node
		for i := range 1 + g.IntN(4) {
			n := sim.Node{Name: fmt.Sprint("node-", i), Labels: g.labels("zone", "rack")}
			n.Labels[corev1.LabelHostname], n.Labels[corev1.LabelOSStable] = n.Name, "linux"
			cfg.Nodes, nodes = append(cfg.Nodes, n), append(nodes, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: n.Name, Labels: n.Labels}})
		}
		c, err := sim.New(cfg)
		require.NoError(t, err)
		var placed []*corev1.Pod
		for i := range g.IntN(6) {
			p, err := sim.Create(c, g.pod(fmt.Sprint("pod-", i), nodes[g.IntN(len(nodes))].Name))
			require.NoError(t, err, name)
			placed = append(placed, wire.Over[pod.Pod, corev1.Pod](p))
		}

		incoming := g.pod("incoming", "")
		got := schedule(t, c, incoming)
		want := verdicts(t, handle{snapshot: cache.NewSnapshot(placed, nodes), factory: factory}, wire.Over[pod.Pod, corev1.Pod](got))
		if !slices.ContainsFunc(slices.Collect(maps.Values(want)), (*fwk.Status).IsSuccess) {
			message, _, _ := strings.Cut(got.Status.Condition(pod.Scheduled).Message, " preemption: ")
			require.Equal(t, fitError(want), message, name)
		} else {
			require.True(t, got.Spec.NodeName != "" && want[got.Spec.NodeName].IsSuccess(), name)
		}

		for _, n := range nodes { // a node selector isolates the decision for one node
			incoming.Name, incoming.Spec.NodeSelector = "on-"+n.Name, map[string]string{corev1.LabelHostname: n.Name}
			got, status := schedule(t, c, incoming), want[n.Name]
			seen[status.Message()]++
			require.Equal(t, status.IsSuccess(), got.Spec.NodeName == n.Name, name)
			if message := got.Status.Condition(pod.Scheduled).Message; !status.IsSuccess() {
				require.Contains(t, message, "1 "+status.Message(), name)
				require.Equal(t, status.Code() == fwk.Unschedulable, strings.Contains(message, "No preemption victims"), name)
			}
		}
	}
	t.Logf("decisions by message: %v", seen)
	if len(round.Seeds("affinity", *round.Specs)) >= 100 {
		require.Len(t, seen, 4, "each outcome must occur")
	}
}

// TestMissingClaim runs the whole scheduler, because two plugins contribute to the message.
func TestMissingClaim(t *testing.T) {
	p := newPod("build")
	p.Spec.Extra = &pod.ExtraSpec{Volumes: []pod.Volume{{Name: "cache", PersistentVolumeClaim: &pod.ClaimVolume{ClaimName: "cache"}}}}
	c, err := sim.New(sim.Config{Missing: []sim.Reference{{Kind: "PersistentVolumeClaim", Name: "cache"}}})
	require.NoError(t, err)
	got := schedule(t, c, p).Status.Condition(pod.Scheduled)

	theirs := wire.Over[pod.Pod, corev1.Pod](p)
	theirs.UID, theirs.Spec.SchedulerName = "1", corev1.DefaultSchedulerName
	theirs.Spec.Volumes = []corev1.Volume{*wire.Over[pod.Volume, corev1.Volume](&p.Spec.Extra.Volumes[0])}
	client := fake.NewClientset(theirs, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: sim.DefaultNode}})
	factory := informers.NewSharedInformerFactory(client, 0)
	recorder := &events.FakeRecorder{Events: make(chan string, 10)}
	s, err := scheduler.New(t.Context(), client, factory, nil, func(string) events.EventRecorderLogger { return recorder })
	require.NoError(t, err)
	factory.Start(t.Context().Done())
	factory.WaitForCacheSync(t.Context().Done())
	require.NoError(t, s.WaitForHandlersSync(t.Context()))
	s.ScheduleOne(t.Context())
	require.Equal(t, <-recorder.Events, "Warning FailedScheduling "+got.Message)
}
