package pod_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
)

const (
	nodeTerms  = "spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms"
	valueWords = "a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', " +
		"and must start and end with an alphanumeric character (e.g. 'MyValue',  or 'my_value',  or '12345', " +
		"regex used for validation is '(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?')"
	memoryWords = "must be greater than or equal to 0"
)

// The expected errors in schedulingCases come from Kubernetes. internal/conformance/api compares many more
// random cases.
var schedulingCases = []validateCase{
	{
		why:  "a toleration may match all taints, or a single taint",
		spec: `tolerations: [{operator: Exists}, {key: gpu, value: "true", effect: NoSchedule}]`,
		want: "",
	},
	{
		why:  "a toleration without a key must use the operator Exists",
		spec: `tolerations: [{value: a}]`,
		want: `spec.tolerations[0].operator: Invalid value: "": operator must be Exists when ` + "`key` is empty, which means \"match all values and all keys\"",
	},
	{
		why:  "a toleration with the operator Exists cannot have a value",
		spec: `tolerations: [{key: a, operator: Exists, value: b}]`,
		want: `spec.tolerations[0].operator: Invalid value: "b": value must be empty when ` + "`operator` is 'Exists'",
	},
	{
		why:  "a toleration's value must be a valid label value",
		spec: `tolerations: [{key: a, value: "-"}]`,
		want: `spec.tolerations[0].operator: Invalid value: "-": ` + valueWords,
	},
	{
		why:  "the operator Gt is refused because its feature gate is off, although the message lists it (KEP-5471)",
		spec: `tolerations: [{key: a, operator: Gt, value: "1"}]`,
		want: `spec.tolerations[0].operator: Unsupported value: "Gt": supported values: "Equal", "Exists", "Lt", "Gt"`,
	},
	{
		why:  "a toleration's operator is case-sensitive",
		spec: `tolerations: [{key: a, operator: exists}]`,
		want: `spec.tolerations[0].operator: Unsupported value: "exists": supported values: "Equal", "Exists"`,
	},
	{
		why:  "tolerationSeconds requires the effect NoExecute",
		spec: `tolerations: [{key: a, effect: NoSchedule, tolerationSeconds: 5}]`,
		want: `spec.tolerations[0].effect: Invalid value: "NoSchedule": effect must be 'NoExecute' when ` + "`tolerationSeconds` is set",
	},
	{
		why:  "a toleration with an unknown effect is refused",
		spec: `tolerations: [{key: a, effect: Never}]`,
		want: `spec.tolerations[0].effect: Unsupported value: "Never": supported values: "NoSchedule", "PreferNoSchedule", "NoExecute"`,
	},

	{
		why:  "a pod may have several scheduling gates",
		spec: `schedulingGates: [{name: a}, {name: example.com/b}]`,
		want: "",
	},
	{
		why:  "scheduling gates must have different names",
		spec: `schedulingGates: [{name: a}, {name: a}]`,
		want: `spec.schedulingGates[1]: Duplicate value: "a"`,
	},
	{
		why:  "a scheduling gate's name must be a qualified name",
		spec: `schedulingGates: [{name: a b}]`,
		want: `spec.schedulingGates[0]: Invalid value: "a b": ` + nameWords,
	},
	{
		why:  "a pod with a scheduling gate cannot have a nodeName",
		spec: `{schedulingGates: [{name: a}], nodeName: node-1}`,
		want: "spec.nodeName: Forbidden: cannot be set until all schedulingGates have been cleared",
	},

	{
		why: "node affinity may select a node by its labels and its name",
		spec: `affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [` +
			`{matchExpressions: [{key: disk, operator: In, values: [fast]}, {key: size, operator: Gt, values: ["3"]}], ` +
			`matchFields: [{key: metadata.name, operator: NotIn, values: [node-1]}]}]}}}`,
		want: "",
	},
	{
		why:  "required node affinity needs at least one term",
		spec: `affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: []}}}`,
		want: nodeTerms + ": Required value: must have at least one node selector term",
	},
	{
		why: "a node selector needs a known operator, and the right number of values for that operator",
		spec: `affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [` +
			`{matchExpressions: [{key: a, operator: In}, {key: a, operator: Exists, values: [b]}, ` +
			`{key: a, operator: Lt, values: ["1", "2"]}, {key: a, operator: in}]}]}}}`,
		want: nodeTerms + "[0].matchExpressions[0].values: Required value: must be specified when `operator` is 'In' or 'NotIn'\n" +
			nodeTerms + "[0].matchExpressions[1].values: Forbidden: may not be specified when `operator` is 'Exists' or 'DoesNotExist'\n" +
			nodeTerms + "[0].matchExpressions[2].values: Required value: must be specified single value when `operator` is 'Lt' or 'Gt'\n" +
			nodeTerms + `[0].matchExpressions[3].operator: Invalid value: "in": not a valid selector operator`,
	},
	{
		why: "matchFields refuses the operator Exists, and any key but metadata.name",
		spec: `affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [` +
			`{matchFields: [{key: metadata.uid, operator: Exists}]}]}}}`,
		want: nodeTerms + `[0].matchFields[0].operator: Invalid value: "Exists": not a valid selector operator` + "\n" +
			nodeTerms + `[0].matchFields[0].key: Invalid value: "metadata.uid": not a valid field selector key`,
	},
	{
		why: "preferred node affinity needs a weight from 1 to 100, but an invalid label value is only a warning",
		spec: `affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [` +
			`{weight: 0, preference: {matchExpressions: [{key: a, operator: In, values: ["-"]}]}}]}}`,
		want: `spec.affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution[0].weight: Invalid value: 0: must be in the range 1-100`,
	},
	{
		why:  "a pod affinity term needs a topologyKey, and matchLabelKeys needs a labelSelector",
		spec: `affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: "", matchLabelKeys: [a]}]}}`,
		want: "spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution[0].matchLabelKeys: Forbidden: " +
			"must not be specified when labelSelector is not set\n" +
			"spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution[0].topologyKey: Required value: can not be empty\n" +
			"spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution[0].topologyKey: Invalid value: \"\": name part must be non-empty\n" +
			"spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution[0].topologyKey: Invalid value: \"\": " + nameWords,
	},
	{
		why: "a pod affinity term needs valid namespaces, and cannot both match and mismatch a label key",
		spec: `affinity: {podAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [` +
			`{weight: 5, podAffinityTerm: {topologyKey: zone, labelSelector: {}, matchLabelKeys: [a], mismatchLabelKeys: [a], namespaces: [A]}}]}}`,
		want: `spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution[0].podAffinityTerm.namespace: Invalid value: "A": ` + labelWords + "\n" +
			`spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution[0].podAffinityTerm.matchLabelKeys[0]: ` +
			`Invalid value: "a": exists in both matchLabelKeys and mismatchLabelKeys`,
	},

	{
		why:  "a CPU request may be less than its limit",
		spec: `containers: [{name: a, image: x, resources: {limits: {cpu: 1, memory: 1Gi}, requests: {cpu: 500m}}}]`,
		want: "",
	},
	{
		why:  "a request cannot exceed its limit",
		spec: `containers: [{name: a, image: x, resources: {limits: {cpu: 1}, requests: {cpu: 2}}}]`,
		want: `spec.containers[0].resources.requests: Invalid value: "2": must be less than or equal to cpu limit of 1`,
	},
	{
		why:  "a negative limit is refused, and so is the request that defaults to it",
		spec: `containers: [{name: a, image: x, resources: {limits: {memory: -1}}}]`,
		want: `spec.containers[0].resources.limits[memory]: Invalid value: "-1": ` + memoryWords + "\n" +
			`spec.containers[0].resources.requests[memory]: Invalid value: "-1": ` + memoryWords,
	},
	{
		why:  "the name of a nonstandard resource needs a domain",
		spec: `containers: [{name: a, image: x, resources: {requests: {gpu: 1}}}]`,
		want: `spec.containers[0].resources.requests[gpu]: Invalid value: "gpu": must be a standard resource type or fully qualified` + "\n" +
			`spec.containers[0].resources.requests[gpu]: Invalid value: "gpu": must be a standard resource for containers`,
	},
	{
		why:  "a request for an extended resource needs a limit",
		spec: `containers: [{name: a, image: x, resources: {requests: {example.com/dongle: 1}}}]`,
		want: "spec.containers[0].resources.limits: Required value: Limit must be set for non overcommitable resources",
	},
	{
		why:  "the quantity of an extended resource must be an integer",
		spec: `containers: [{name: a, image: x, resources: {limits: {example.com/dongle: 1500m}}}]`,
		want: `spec.containers[0].resources.limits[example.com/dongle]: Invalid value: "1500m": must be an integer` + "\n" +
			`spec.containers[0].resources.requests[example.com/dongle]: Invalid value: "1500m": must be an integer`,
	},
	{
		why:  "huge pages must be a multiple of the page size, and also need CPU or memory",
		spec: `containers: [{name: a, image: x, resources: {limits: {hugepages-2Mi: 3Mi}}}]`,
		want: `spec.containers[0].resources.limits[hugepages-2Mi]: Invalid value: "3Mi": 3Mi is not positive integer multiple of hugepages-2Mi` + "\n" +
			`spec.containers[0].resources.requests[hugepages-2Mi]: Invalid value: "3Mi": 3Mi is not positive integer multiple of hugepages-2Mi` + "\n" +
			"spec.containers[0].resources: Forbidden: HugePages require cpu or memory",
	},
}

func TestValidateScheduling(t *testing.T) {
	for _, c := range schedulingCases {
		p := c.pod(t)
		p.SetDefaults()
		assert.Equal(t, c.want, lines(pod.Validate(p)), "%s (%s)", c.spec, c.why)
	}
}

// These values are refused in a new template, but are accepted in an update if the old template already had them.
func TestValidateTakesWhatItTookBefore(t *testing.T) {
	for _, c := range []struct {
		why  string
		spec string
	}{
		{
			why: "an update may keep an invalid label value in node affinity",
			spec: `affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [` +
				`{matchExpressions: [{key: a, operator: In, values: ["-"]}]}]}}}`,
		},
		{
			why: "an update may keep an invalid label value in pod affinity",
			spec: `affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [` +
				`{topologyKey: zone, labelSelector: {matchExpressions: [{key: a, operator: In, values: ["-"]}]}}]}}`,
		},
		{
			why:  "an update may keep a toleration with the operator Lt",
			spec: `tolerations: [{key: a, operator: Lt, value: "5"}]`,
		},
		{
			why:  "an update may keep a quantity that is not a multiple of the huge page size",
			spec: `containers: [{name: a, image: x, resources: {limits: {cpu: 1, hugepages-2Mi: 3Mi}, requests: {hugepages-2Mi: 3Mi}}}]`,
		},
	} {
		tmpl := pod.Template{Spec: validateCase{spec: c.spec}.pod(t).Spec}
		tmpl.SetDefaults()
		assert.NotEmpty(t, pod.ValidateTemplate(&tmpl, nil, false), c.why)
		assert.Empty(t, lines(pod.ValidateTemplate(&tmpl, &tmpl, false)), c.why)
	}
}

func TestAGatedPod(t *testing.T) {
	created := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	p := validateCase{spec: `schedulingGates: [{name: a}, {name: b}]`}.pod(t)
	p.CreationTimestamp = created
	p.SetDefaults()
	p.PrepareForCreate()
	assert.Equal(t, []pod.Condition{{
		Type: pod.Scheduled, Status: jobsim.ConditionFalse, Reason: "SchedulingGated", LastTransitionTime: created,
		Message: "Scheduling is blocked due to non-empty scheduling gates",
	}}, p.Status.Conditions)

	update := func(gates ...string) (*pod.Pod, string) {
		changed := *p
		changed.ResourceVersion, changed.Spec.SchedulingGates = "1", nil
		for _, name := range gates {
			changed.Spec.SchedulingGates = append(changed.Spec.SchedulingGates, pod.SchedulingGate{Name: name})
		}
		changed.PrepareForUpdate(p)
		return &changed, lines(pod.ValidateUpdate(&changed, p))
	}
	changed, errs := update("b")
	assert.Empty(t, errs, "a gate may be removed")
	assert.EqualValues(t, 2, changed.Generation)
	_, errs = update()
	assert.Empty(t, errs, "all gates may be removed")
	_, errs = update("a", "c")
	assert.Equal(t, "spec.schedulingGates[1].name: Forbidden: only deletion is allowed, but found new scheduling gate 'c'", errs)
}

// When a pod is created, the matchLabelKeys and mismatchLabelKeys of an affinity term are merged into the
// term's labelSelector, with the values of the pod's own labels (KEP-3633).
func TestLabelKeysOfAffinity(t *testing.T) {
	p := validateCase{spec: `affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [` +
		`{topologyKey: zone, labelSelector: {}, matchLabelKeys: [app, absent], mismatchLabelKeys: [tier]}]}}`}.pod(t)
	p.Labels = map[string]string{"app": "web", "tier": "one"}
	given := p.Spec.Affinity
	p.PrepareForCreate()
	terms := p.Spec.Affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution
	assert.Equal(t, []jobsim.LabelSelectorRequirement{
		{Key: "app", Operator: jobsim.SelectorIn, Values: []string{"web"}},
		{Key: "tier", Operator: jobsim.SelectorNotIn, Values: []string{"one"}},
	}, terms[0].LabelSelector.MatchExpressions)
	assert.Empty(t, given.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution[0].LabelSelector.MatchExpressions, "a template may share the affinity")
}

func TestTolerates(t *testing.T) {
	for _, c := range []struct {
		why        string
		toleration string
		want       bool
	}{
		{
			why:        "Exists without a key tolerates every taint",
			toleration: `{operator: Exists}`,
			want:       true,
		},
		{
			why:        "Exists with a key tolerates every value and effect",
			toleration: `{key: gpu, operator: Exists}`,
			want:       true,
		},
		{
			why:        "the default operator Equal tolerates a taint with the same value",
			toleration: `{key: gpu, value: "yes"}`,
			want:       true,
		},
		{
			why:        "a taint with a different value is not tolerated",
			toleration: `{key: gpu, value: "no"}`,
			want:       false,
		},
		{
			why:        "a taint with a different key is not tolerated",
			toleration: `{key: cpu, operator: Exists}`,
			want:       false,
		},
		{
			why:        "a taint with a different effect is not tolerated",
			toleration: `{key: gpu, operator: Exists, effect: NoSchedule}`,
			want:       false,
		},
		{
			why:        "a taint with the same key and effect is tolerated",
			toleration: `{key: gpu, operator: Exists, effect: NoExecute}`,
			want:       true,
		},
		{
			why:        "the operator Lt tolerates no taint, because its feature gate is off",
			toleration: `{key: gpu, operator: Lt, value: "5"}`,
			want:       false,
		},
	} {
		var toleration pod.Toleration
		require.NoError(t, yaml.Unmarshal([]byte(c.toleration), &toleration))
		assert.Equal(t, c.want, toleration.Tolerates("gpu", "yes", pod.NoExecute), c.why)
	}
}
