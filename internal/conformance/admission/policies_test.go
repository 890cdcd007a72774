// Package admission compares jobsim's admission plugins with Kubernetes' on random input.
package admission

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/resourcequota"
	quota "k8s.io/apiserver/pkg/quota/v1"
	"k8s.io/apiserver/pkg/quota/v1/generic"
	podutil "k8s.io/kubernetes/pkg/api/pod"
	api "k8s.io/kubernetes/pkg/apis/core"
	apiv1 "k8s.io/kubernetes/pkg/apis/core/v1"
	"k8s.io/kubernetes/pkg/apis/core/v1/helper/qos"
	"k8s.io/kubernetes/pkg/apis/core/validation"
	"k8s.io/kubernetes/pkg/quota/v1/evaluator/core"
	"k8s.io/kubernetes/plugin/pkg/admission/limitranger"
	"k8s.io/utils/clock"

	"github.com/jobsim/jobsim"
	_ "github.com/jobsim/jobsim/internal/conformance/round" // defines the test flags that every package must accept
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/policy"
)

const gpu = "example.com/gpu"

// amounts lists, for each resource name, the quantities that generated objects may use, in increasing order.
var amounts = map[string][]string{
	"cpu":               {"0", "100m", "0.5", "1", "1500m", "4"},
	"memory":            {"0", "100M", "128Mi", "1G", "1.5Gi", "8Gi"},
	"ephemeral-storage": {"0", "1e6", "1Gi", "2G", "3Gi", "1Ti"},
	gpu:                 {"0", "1", "1", "2", "3", "8"},
}

var resourceNames = []string{"cpu", "memory", "ephemeral-storage", gpu}

type generator struct{ *rand.Rand }

func (g generator) put(list *corev1.ResourceList, name string, values []string) {
	if *list == nil {
		*list = corev1.ResourceList{}
	}
	(*list)[corev1.ResourceName(name)] = resource.MustParse(values[g.IntN(len(values))])
}

// pod returns a valid pod. If complete is set, all containers have limits for cpu and memory.
func (g generator) pod(name string, complete bool) *corev1.Pod {
	p := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: "default"}}
	for i := range 1 + g.IntN(4) {
		c := corev1.Container{Name: fmt.Sprint("c", 9-i), Image: "app:1"}
		for j, name := range resourceNames {
			split := 1 + g.IntN(4)
			if g.IntN(3) == 0 || complete && j < 2 {
				g.put(&c.Resources.Limits, name, amounts[name][split:])
			}
			if g.IntN(3) == 0 && name != gpu {
				g.put(&c.Resources.Requests, name, amounts[name][:split])
			}
		}
		if i == 0 || g.IntN(2) == 0 {
			p.Spec.Containers = append(p.Spec.Containers, c)
			continue
		}
		if g.IntN(2) == 0 {
			c.RestartPolicy = new(corev1.ContainerRestartPolicyAlways)
		}
		p.Spec.InitContainers = append(p.Spec.InitContainers, c)
	}
	return p
}

func (g generator) quota(name string) *corev1.ResourceQuota {
	q := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: "default"}}
	for _, name := range resourceNames {
		for _, prefix := range []string{"", "requests.", "limits."} {
			if g.IntN(7) == 0 {
				g.put(&q.Spec.Hard, prefix+name, amounts[name][4:])
			}
		}
	}
	for _, name := range []string{"pods", "count/pods", "count/jobs.batch", "secrets"} {
		if g.IntN(3) == 0 {
			g.put(&q.Spec.Hard, name, []string{"0", "1", "2", "3", "1k"})
		}
	}
	return q
}

// limitRange returns a LimitRange that may be invalid.
func (g generator) limitRange(name string) *corev1.LimitRange {
	r := &corev1.LimitRange{ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: "default"}}
	for _, typ := range []corev1.LimitType{corev1.LimitTypeContainer, corev1.LimitTypePod}[:1+g.IntN(2)] {
		l := corev1.LimitRangeItem{Type: typ}
		for _, name := range resourceNames {
			for i, list := range []*corev1.ResourceList{&l.Min, &l.DefaultRequest, &l.Default, &l.Max} {
				if g.IntN(7) == 0 && (typ == corev1.LimitTypeContainer || i%3 == 0 || g.IntN(20) == 0) {
					g.put(list, name, amounts[name][i:i+3])
				}
			}
			if g.IntN(15) == 0 {
				g.put(&l.MaxLimitRequestRatio, name, []string{"0.9", "1", "1.5", "4", "100"})
			}
		}
		r.Spec.Limits = append(r.Spec.Limits, l)
	}
	return r
}

// convert returns the object as a T, through JSON.
func convert[T any](t *testing.T, from any) *T {
	data, err := json.Marshal(from)
	require.NoError(t, err)
	to := new(T)
	require.NoError(t, json.Unmarshal(data, to))
	return to
}

func creationOf(o runtime.Object, name string, r schema.GroupVersionResource) admission.Attributes {
	return admission.NewAttributesRecord(o, nil, schema.GroupVersionKind{}, "default", name, r, "", admission.Create, nil, false, nil)
}

var podResource = corev1.SchemeGroupVersion.WithResource("pods")

func messageOf(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

var longSum = regexp.MustCompile(`\b\d{5,}(Ki|k)?\b`)

// inBytes rewrites the sums of binary and decimal amounts, such as 8Gi + 1G + 1G. Kubernetes keeps
// the binary notation through such a sum, and jobsim may print the same value in decimal.
func inBytes(message string) string {
	return longSum.ReplaceAllStringFunc(message, func(sum string) string { return fmt.Sprint(pod.Quantity(sum).Value()) })
}

// requireOutcomes fails the test unless each of the outcomes appears often in messages. This ensures that the random
// input covers every case.
func requireOutcomes(t *testing.T, messages []string, outcomes ...string) {
	for _, outcome := range outcomes {
		n := len(slices.DeleteFunc(slices.Clone(messages), func(m string) bool { return !strings.Contains(m, outcome) || outcome == "" && m != "" }))
		t.Logf("%q: %d of %d", outcome, n, len(messages))
		require.Greater(t, n, 20, outcome)
	}
}

// unused returns the quota with the status that it has in an empty namespace.
func unused(q *corev1.ResourceQuota) corev1.ResourceQuota {
	q.Status = corev1.ResourceQuotaStatus{Hard: q.Spec.Hard, Used: corev1.ResourceList{}}
	for _, name := range quota.ResourceNames(q.Spec.Hard) {
		q.Status.Used[name] = resource.MustParse("0")
	}
	return *q
}

func TestResourceQuota(t *testing.T) {
	jobResource := batchv1.SchemeGroupVersion.WithResource("jobs")
	pods := core.NewPodEvaluator(nil, clock.RealClock{})
	jobs := generic.NewObjectCountEvaluator(jobResource.GroupResource(), nil, "")
	var messages []string
	for seed := range uint64(1500) {
		g := generator{rand.New(rand.NewPCG(seed, 1))}
		c, err := sim.New(sim.Config{})
		require.NoError(t, err)
		var quotas []corev1.ResourceQuota
		for i := range 1 + g.IntN(2) {
			q := g.quota(fmt.Sprint("q", i))
			require.NoError(t, c.Create(convert[policy.ResourceQuota](t, q)), "seed %d", seed)
			quotas = append(quotas, unused(q))
		}
		for i := range 4 {
			name := fmt.Sprint("o", i)
			var ours jobsim.Object = job.New(name, "app:1")
			request, evaluator := creationOf(&batchv1.Job{}, name, jobResource), jobs
			if g.IntN(4) > 0 {
				p := g.pod(name, g.IntN(4) > 0)
				ours = convert[pod.Pod](t, p)
				apiv1.SetObjectDefaults_Pod(p)
				request, evaluator = creationOf(p, name, podResource), pods
			}
			after, want := resourcequota.CheckRequest(quotas, request, evaluator, nil)
			if want == nil {
				quotas = after
			}
			require.Equal(t, inBytes(messageOf(want)), inBytes(messageOf(c.Create(ours))), "seed %d", seed)
			messages = append(messages, messageOf(want))
		}
	}
	requireOutcomes(t, messages, "", "must specify", "requested: pods", "requested: count/pods", "count/jobs.batch", "limits.memory=", "requests."+gpu)
}

// limitPod runs the LimitRanger plugin. Between its two phases, it completes and validates the pod.
func limitPod(t *testing.T, ranges []*corev1.LimitRange, p *corev1.Pod) (*corev1.Pod, error) {
	apiv1.SetObjectDefaults_Pod(p)
	var internal api.Pod
	require.NoError(t, apiv1.Convert_v1_Pod_To_core_Pod(p, &internal, nil))
	for _, r := range ranges {
		require.NoError(t, limitranger.PodMutateLimitFunc(r, &internal))
	}
	podutil.DefaultPodLevelResources(&internal)
	options := podutil.GetValidationOptionsFromPodSpecAndMeta(&internal.Spec, nil, &internal.ObjectMeta, nil)
	if errs := validation.ValidatePodCreate(&internal, options); len(errs) > 0 {
		return nil, apierrors.NewInvalid(api.Kind("Pod"), p.Name, errs)
	}
	for _, r := range ranges {
		if err := limitranger.PodValidateLimitFunc(r, &internal); err != nil {
			return nil, admission.NewForbidden(creationOf(p, p.Name, podResource), err)
		}
	}
	require.NoError(t, apiv1.Convert_core_Pod_To_v1_Pod(&internal, p, nil))
	return p, nil
}

// unordered returns the parts of a message in sorted order, because Kubernetes iterates over maps.
func unordered(message string) []string {
	return slices.Sorted(slices.Values(strings.FieldsFunc(strings.ReplaceAll(inBytes(message), ", ", ","), func(r rune) bool { return strings.ContainsRune(",[]", r) })))
}

func TestLimitRange(t *testing.T) {
	var messages []string
	for seed := range uint64(3000) {
		g := generator{rand.New(rand.NewPCG(seed, 2))}
		c, err := sim.New(sim.Config{})
		require.NoError(t, err)
		var ranges []*corev1.LimitRange
		for i := range 1 + g.IntN(2) {
			r := g.limitRange(fmt.Sprint("r", i))
			err := c.Create(convert[policy.LimitRange](t, r))
			apiv1.SetObjectDefaults_LimitRange(r)
			var internal api.LimitRange
			require.NoError(t, apiv1.Convert_v1_LimitRange_To_core_LimitRange(r, &internal, nil))
			errs := validation.ValidateLimitRange(&internal)
			require.Equal(t, len(errs) == 0, err == nil, "seed %d: %v, %v", seed, errs, err)
			if err == nil {
				ranges = append(ranges, r)
			}
		}
		p := g.pod("p", g.IntN(2) == 0)
		stored, err := sim.Create(c, convert[pod.Pod](t, p))
		want, wantErr := limitPod(t, ranges, p)
		message := messageOf(err)
		if invalid, ok := errors.AsType[*jobsim.InvalidError](err); ok {
			causes := strings.ReplaceAll(errors.Join(invalid.Unwrap()...).Error(), "\n", ", ")
			if len(invalid.Errs) > 1 {
				causes = "[" + causes + "]"
			}
			message = `Pod "p" is invalid: ` + causes
		}
		require.Equal(t, unordered(messageOf(wantErr)), unordered(message), "seed %d", seed)
		messages = append(messages, message)
		if err != nil {
			continue
		}
		got := convert[corev1.Pod](t, stored)
		require.Equal(t, want.Annotations, got.Annotations, "seed %d", seed)
		require.Equal(t, qos.ComputePodQOS(want), got.Status.QOSClass, "seed %d", seed)
		for i, container := range slices.Concat(want.Spec.Containers, want.Spec.InitContainers) {
			ours := slices.Concat(stored.Spec.Containers, stored.Spec.InitContainers)[i]
			require.Equal(t, *convert[pod.ResourceRequirements](t, container.Resources), ours.Resources, "seed %d", seed)
		}
	}
	requireOutcomes(t, messages, "", "is invalid", "minimum", "maximum", "per Pod", "provided ratio", "No limit")
}
