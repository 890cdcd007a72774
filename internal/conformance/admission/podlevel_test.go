package admission

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/admission/plugin/resourcequota"
	apiv1 "k8s.io/kubernetes/pkg/apis/core/v1"
	"k8s.io/kubernetes/pkg/quota/v1/evaluator/core"
	"k8s.io/utils/clock"

	"github.com/jobsim/jobsim/internal/conformance/round"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/policy"
)

// podWithOwnResources returns a pod whose containers may not fit into its own requests and limits.
func (g generator) podWithOwnResources() *corev1.Pod {
	p := g.pod("p", g.IntN(2) == 0)
	p.Spec.RestartPolicy, p.Spec.Resources = corev1.RestartPolicyNever, &corev1.ResourceRequirements{}
	for _, name := range resourceNames[:2] {
		for _, list := range []*corev1.ResourceList{&p.Spec.Resources.Requests, &p.Spec.Resources.Limits} {
			if g.IntN(3) == 0 {
				g.put(list, name, amounts[name][3:])
			}
		}
	}
	return p
}

// reasonsIn returns the sorted reasons in a refusal, without the name of the pod.
func reasonsIn(message string) []string {
	_, reasons, _ := strings.Cut(message, `" is `)
	return unordered(strings.Replace(reasons, ": ", ",", 1))
}

// TestPodLevelLimits compares whether a valid Job gets its pod if the pod has resources of its own, also under a
// LimitRange and a quota.
func TestPodLevelLimits(t *testing.T) {
	pods := core.NewPodEvaluator(nil, clock.RealClock{})
	var messages []string
	for _, seed := range round.Seeds("pod-level", *round.Specs) {
		g, name := generator{rand.New(rand.NewPCG(seed, 0))}, "-scenario "+round.Name(seed)
		c, err := sim.New(sim.Config{})
		require.NoError(t, err)
		var ranges []*corev1.LimitRange
		if r := g.limitRange("r"); g.IntN(3) == 0 && c.Create(convert[policy.LimitRange](t, r)) == nil {
			apiv1.SetObjectDefaults_LimitRange(r)
			ranges = append(ranges, r)
		}
		q := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Name: "q", Namespace: "default"}}
		resourceName := oneOf(g, resourceNames[:2]...)
		g.put(&q.Spec.Hard, oneOf(g, "requests.", "limits.")+resourceName, amounts[resourceName][3:])
		require.NoError(t, c.Create(convert[policy.ResourceQuota](t, q)))

		p, j := g.podWithOwnResources(), job.New("j", "")
		j.Spec.Template.Spec = *convert[pod.Spec](t, p.Spec)
		if c.Create(j) != nil { // package api compares the validation of templates
			continue
		}
		require.NoError(t, c.RunFor(time.Second/2))
		got := ""
		for _, e := range c.Events("") {
			if e.Reason == "FailedCreate" {
				got = e.Message
			}
		}
		p, want := limitPod(t, ranges, p)
		if want == nil {
			_, want = resourcequota.CheckRequest([]corev1.ResourceQuota{unused(q)}, creationOf(p, p.Name, podResource), pods, nil)
		}
		require.Equal(t, reasonsIn(messageOf(want)), reasonsIn(got), name)
		require.Equal(t, want == nil, len(c.Pods("")) == 1, name)
		messages = append(messages, messageOf(want))
	}
	requireOutcomes(t, messages, "", "must be less than or equal to", "aggregate container requests", "requested: limits.", "requested: requests.", "per Pod")
}
