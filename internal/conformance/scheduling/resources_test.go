package scheduling

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/component-helpers/resource"
	podutil "k8s.io/kubernetes/pkg/api/pod"
	"k8s.io/kubernetes/pkg/apis/core"
	apiv1 "k8s.io/kubernetes/pkg/apis/core/v1"
	"k8s.io/kubernetes/pkg/apis/core/v1/helper/qos"

	"github.com/jobsim/jobsim/internal/conformance/round"
	"github.com/jobsim/jobsim/pod"
)

// resources returns requests and limits with few different amounts, so that they are often equal.
func (g generator) resources() pod.ResourceRequirements {
	r := pod.ResourceRequirements{Requests: pod.ResourceList{}, Limits: pod.ResourceList{}}
	for _, name := range []string{"cpu", "memory"} {
		if g.IntN(3) == 0 {
			r.Requests[name] = pod.Quantity(g.pick("1", "2"))
		}
		if g.IntN(3) > 0 {
			r.Limits[name] = pod.Quantity(g.pick("2", "2", "4"))
		}
	}
	if g.IntN(4) == 0 {
		r.Limits["hugepages-2Mi"] = pod.Quantity(g.pick("2Mi", "4Mi"))
	}
	return r
}

// TestPodLevelResources compares the requests and QoS class of a pod that has resources of its own, after the
// API server has filled in its defaults.
func TestPodLevelResources(t *testing.T) {
	for _, seed := range round.Seeds("resources", *round.Specs) {
		g, name := generator{rand.New(rand.NewPCG(seed, 0))}, "-scenario "+round.Name(seed)
		p := newPod("a")
		p.Spec.Extra = &pod.ExtraSpec{Resources: new(g.resources())}
		p.Spec.Containers[0].Resources = g.resources()
		for range g.IntN(3) {
			c := pod.Container{Resources: g.resources()}
			if g.IntN(2) == 0 {
				c.RestartPolicy = new(pod.RestartAlways)
			}
			p.Spec.InitContainers = append(p.Spec.InitContainers, c)
		}
		p.SetDefaults()

		var internal core.Pod
		var theirs corev1.Pod
		require.NoError(t, apiv1.Convert_v1_Pod_To_core_Pod(wholePod(t, p), &internal, nil))
		podutil.DefaultPodLevelResources(&internal)
		require.NoError(t, apiv1.Convert_core_Pod_To_v1_Pod(&internal, &theirs, nil))

		got, want := p.Spec.Requests(), resource.PodRequests(&theirs, resource.PodResourcesOptions{})
		require.Len(t, got, len(want), name)
		for resourceName, amount := range want {
			require.Equal(t, amount.MilliValue(), got[string(resourceName)].MilliValue(), name)
		}
		require.Equal(t, string(qos.ComputePodQOS(&theirs)), p.Spec.QOSClass(), name)
	}
}
