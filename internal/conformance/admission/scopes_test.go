package admission

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/admission/plugin/resourcequota"
	"k8s.io/apiserver/pkg/quota/v1/generic"
	api "k8s.io/kubernetes/pkg/apis/core"
	apiv1 "k8s.io/kubernetes/pkg/apis/core/v1"
	"k8s.io/kubernetes/pkg/apis/core/validation"
	"k8s.io/kubernetes/pkg/quota/v1/evaluator/core"
	"k8s.io/utils/clock"

	"github.com/jobsim/jobsim/internal/conformance/round"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/policy"
)

func oneOf[T any](g generator, values ...T) T { return values[g.IntN(len(values))] }

// scopedQuota returns a quota that may be invalid.
func (g generator) scopedQuota(name string) *corev1.ResourceQuota {
	q := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: "default"}}
	g.put(&q.Spec.Hard, oneOf(g, "pods", "pods", "count/pods", "count/jobs.batch"), []string{"0", "1", "2"})
	if g.IntN(3) == 0 {
		g.put(&q.Spec.Hard, oneOf(g, "requests.cpu", "limits.cpu", "requests."+gpu, "requests.ephemeral-storage"), []string{"1", "4"})
	}
	q.Spec.ScopeSelector = &corev1.ScopeSelector{}
	for range oneOf(g, 0, 1, 1, 1, 1, 2, 2) {
		scope := oneOf[corev1.ResourceQuotaScope](g, "Terminating", "NotTerminating", "BestEffort", "NotBestEffort", "PriorityClass",
			"PriorityClass", "PriorityClass", "CrossNamespacePodAffinity", "VolumeAttributesClass", "Misspelt")
		if g.IntN(3) == 0 {
			q.Spec.Scopes = append(q.Spec.Scopes, scope)
			continue
		}
		term := corev1.ScopedResourceSelectorRequirement{ScopeName: scope, Operator: "Exists"}
		if scope == "PriorityClass" || g.IntN(10) == 0 {
			term.Operator = oneOf[corev1.ScopeSelectorOperator](g, "In", "NotIn", "Exists", "DoesNotExist")
		}
		if needsValues := term.Operator == "In" || term.Operator == "NotIn"; needsValues == (g.IntN(15) > 0) {
			term.Values = oneOf(g, []string{"low"}, []string{"high"}, []string{"low", "high"})
		}
		q.Spec.ScopeSelector.MatchExpressions = append(q.Spec.ScopeSelector.MatchExpressions, term)
	}
	return q
}

// scopedPod returns a valid pod that varies in each field that decides a scope.
func (g generator) scopedPod(name string) *corev1.Pod {
	p := g.pod(name, g.IntN(2) == 0)
	if g.IntN(2) == 0 {
		p.Spec.InitContainers, p.Spec.Containers = nil, []corev1.Container{{Name: "main", Image: "app:1"}}
		if g.IntN(4) == 0 {
			p.Spec.Resources = &corev1.ResourceRequirements{}
			g.put(&p.Spec.Resources.Limits, "cpu", amounts["cpu"])
		}
	}
	p.Spec.ActiveDeadlineSeconds = oneOf(g, nil, new(int64(60)))
	p.Spec.PriorityClassName = oneOf(g, "", "", "low", "high")
	term := oneOf(g, corev1.PodAffinityTerm{}, corev1.PodAffinityTerm{Namespaces: []string{"db"}}, corev1.PodAffinityTerm{NamespaceSelector: &metav1.LabelSelector{}})
	term.TopologyKey = "zone"
	terms := oneOf(g,
		corev1.PodAffinity{RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{term}},
		corev1.PodAffinity{PreferredDuringSchedulingIgnoredDuringExecution: []corev1.WeightedPodAffinityTerm{{Weight: 1, PodAffinityTerm: term}}})
	p.Spec.Affinity = oneOf(g, nil, &corev1.Affinity{PodAffinity: &terms}, &corev1.Affinity{PodAntiAffinity: (*corev1.PodAntiAffinity)(&terms)})
	return p
}

// TestScopedQuota compares which quotas with scopes are valid, and which pods and Jobs they admit. A LimitRange and
// a default PriorityClass may move a pod into a scope.
func TestScopedQuota(t *testing.T) {
	jobResource := batchv1.SchemeGroupVersion.WithResource("jobs")
	pods := core.NewPodEvaluator(nil, clock.RealClock{})
	jobs := generic.NewObjectCountEvaluator(jobResource.GroupResource(), nil, "")
	var messages []string
	for _, seed := range round.Seeds("scopes", *round.Specs/2) {
		g, name := generator{rand.New(rand.NewPCG(seed, 0))}, "-scenario "+round.Name(seed)
		hasDefaultClass := g.IntN(2) == 0
		c, err := sim.New(sim.Config{PriorityClasses: []sim.PriorityClass{{Name: "low", GlobalDefault: hasDefaultClass}, {Name: "high", Value: 1}}})
		require.NoError(t, err)
		var ranges []*corev1.LimitRange
		if g.IntN(4) == 0 {
			limit := corev1.LimitRangeItem{Type: corev1.LimitTypeContainer}
			g.put(&limit.DefaultRequest, "cpu", []string{"100m"})
			ranges = append(ranges, &corev1.LimitRange{ObjectMeta: metav1.ObjectMeta{Name: "r"}, Spec: corev1.LimitRangeSpec{Limits: []corev1.LimitRangeItem{limit}}})
			require.NoError(t, c.Create(convert[policy.LimitRange](t, ranges[0])))
		}
		var quotas []corev1.ResourceQuota
		for i := range 3 {
			q := g.scopedQuota(fmt.Sprint("q", i))
			var internal api.ResourceQuota
			require.NoError(t, apiv1.Convert_v1_ResourceQuota_To_core_ResourceQuota(q, &internal, nil))
			errs, err := validation.ValidateResourceQuota(&internal), c.Create(convert[policy.ResourceQuota](t, q))
			require.Equal(t, len(errs) == 0, err == nil, "%s: %v, %v", name, errs, err)
			if err == nil {
				quotas = append(quotas, unused(q))
			}
			messages = append(messages, fmt.Sprint(errs))
		}

		_, want := resourcequota.CheckRequest(quotas, creationOf(&batchv1.Job{}, "j", jobResource), jobs, nil)
		require.Equal(t, messageOf(want), messageOf(c.Create(job.New("j", "app:1"))), name)
		for i := range 4 {
			p := g.scopedPod(fmt.Sprint("p", i))
			got := c.Create(convert[pod.Pod](t, p))
			if p.Spec.PriorityClassName == "" && hasDefaultClass { // as the Priority admission plugin does
				p.Spec.PriorityClassName = "low"
			}
			p, want := limitPod(t, ranges, p)
			if want != nil {
				require.Error(t, got, name)
				continue
			}
			after, want := resourcequota.CheckRequest(quotas, creationOf(p, p.Name, podResource), pods, nil)
			if want == nil {
				quotas = after
			}
			require.Equal(t, messageOf(want), messageOf(got), name)
			messages = append(messages, messageOf(want))
		}
	}
	requireOutcomes(t, messages, "", "must specify", "requested: pods", "requested: count/pods", "limits.cpu=",
		"unsupported scope applied", "must be 'Exists'", "must be no value")
}
