package cluster

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/component-helpers/resource"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"

	"github.com/jobsim/jobsim/internal/conformance/round"
	"github.com/jobsim/jobsim/internal/conformance/wire"
	"github.com/jobsim/jobsim/pod"
)

// TestRequests compares a pod's total resource requests with the scheduler's calculation.
func TestRequests(t *testing.T) {
	r := random{rand.New(rand.NewPCG(*round.Seed, 3))}
	quantity := func() pod.Quantity {
		return pick[pod.Quantity](r, "1", "250m", "1500m", "64Mi", "1G", "1e3", "0", "3n")
	}
	containers := func(most int) []pod.Container {
		list := make([]pod.Container, r.IntN(most+1))
		for i := range list {
			list[i].Resources.Requests = pod.ResourceList{}
			for range r.IntN(3) {
				list[i].Resources.Requests[pick(r, "cpu", "memory", dongle)] = quantity()
			}
		}
		return list
	}
	for range 20_000 {
		p := &pod.Pod{Spec: pod.Spec{InitContainers: containers(4), Containers: containers(3)}}
		for i := range p.Spec.InitContainers {
			if r.percent(40) {
				p.Spec.InitContainers[i].RestartPolicy = new(pod.RestartAlways)
			}
		}
		ours, real := p.Spec.Requests(), resource.PodRequests(wire.Over[pod.Pod, corev1.Pod](p), resource.PodResourcesOptions{})
		require.Len(t, ours, len(real), "%+v", p.Spec)
		for name, q := range real {
			require.Equal(t, []int64{q.Value(), q.MilliValue()}, []int64{ours[string(name)].Value(), ours[string(name)].MilliValue()}, "%s of %+v", name, p.Spec)
		}
	}
}

// TestSelectsNode compares Spec.SelectsNode with Kubernetes' node affinity matching.
func TestSelectsNode(t *testing.T) {
	r := random{rand.New(rand.NewPCG(*round.Seed, 4))}
	operators := []pod.NodeSelectorOperator{pod.NodeSelectorIn, pod.NodeSelectorNotIn, pod.NodeSelectorExists, pod.NodeSelectorDoesNotExist, pod.NodeSelectorGt, pod.NodeSelectorLt}
	requirement := func() pod.NodeSelectorRequirement {
		q := pod.NodeSelectorRequirement{Key: pick(r, "a", "b", "c"), Operator: pick(r, operators...)}
		switch q.Operator {
		case pod.NodeSelectorIn, pod.NodeSelectorNotIn:
			q.Values = []string{pick(r, "1", "x"), pick(r, "5", "y")}
		case pod.NodeSelectorGt, pod.NodeSelectorLt:
			q.Values = []string{pick(r, "1", "5", "9")}
		}
		return q
	}
	for range 20_000 {
		labels, p := map[string]string{}, &pod.Pod{}
		for _, key := range []string{"a", "b"} {
			if r.percent(70) {
				labels[key] = pick(r, "1", "5", "x", "")
			}
		}
		if r.percent(30) {
			p.Spec.NodeSelector = map[string]string{"a": pick(r, "1", "x", "")}
		}
		selector := &pod.NodeSelector{NodeSelectorTerms: make([]pod.NodeSelectorTerm, 1+r.IntN(2))}
		for i := range selector.NodeSelectorTerms {
			term := &selector.NodeSelectorTerms[i]
			for range r.IntN(3) {
				term.MatchExpressions = append(term.MatchExpressions, requirement())
			}
			if r.percent(20) {
				term.MatchFields = []pod.NodeSelectorRequirement{{Key: "metadata.name", Operator: pick(r, operators[:2]...), Values: []string{pick(r, "east", "west")}}}
			}
		}
		if r.percent(80) {
			p.Spec.Affinity = &pod.Affinity{NodeAffinity: &pod.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: selector}}
		}
		node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "east", Labels: labels}}
		real, err := nodeaffinity.GetRequiredNodeAffinity(wire.Over[pod.Pod, corev1.Pod](p)).Match(node)
		require.NoError(t, err)
		require.Equal(t, real, p.Spec.SelectsNode("east", labels), "%v: %+v", labels, p.Spec)
	}
}
