package pod_test

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/pod"
)

// The expected values come from Kubernetes. The tests in internal/conformance/api compare many more quantities.
func TestParseQuantity(t *testing.T) {
	for _, c := range []struct {
		text string
		want pod.Quantity
		why  string
	}{
		{"0", "0", "zero"},
		{"00", "0", "zeros in front"},
		{"500m", "500m", "thousandths"},
		{"0.5", "500m", "a fraction becomes thousandths"},
		{"1.5Gi", "1536Mi", "a fraction moves to a smaller binary unit"},
		{"1024Mi", "1Gi", "the largest binary unit that fits is used"},
		{"1025Ki", "1025Ki", "the given unit is kept if no larger unit fits"},
		{"1000k", "1M", "the largest decimal unit that fits is used"},
		{"1e3", "1e3", "an exponent that is a multiple of three is kept"},
		{"12e2", "1200", "an exponent that is not a multiple of three is expanded"},
		{"1E", "1E", "E alone is 10^18"},
		{"0.5Ki", "512", "too small for a binary suffix"},
		{"0.1Ki", "102400m", "a binary fraction that is not a whole number becomes thousandths"},
		{"0.0000000001", "1n", "less than a billionth rounds up to 1n"},
		{"-1.5", "-1500m", "below zero"},
		{"+1", "+1", "kept as it is, though not canonical"},
		{".5", "500m", "nothing before the point"},
		{"100Ei", "9223372036854775807", "a binary suffix ends at 2^63-1"},
		{"Ki", "0", "a suffix without a number is zero"},
		{"1.Pi", "1Pi", "digits only before the point"},
		{".5Pi", "512Ti", "digits only after the point"},
		{"1e-3", "1e-3", "a negative exponent"},
		{"1E+3", "1E+3", "an exponent with a capital and a plus sign"},
		{"10e2", "1e3", "an exponent stays an exponent"},
		{"1e1000", "10e999", "the largest exponent"},
		{"1e-1000", "1e-9", "the smallest exponent rounds up to a billionth"},
		{"+1n", "+1n", "billionths keep their spelling"},
		{"1.001n", "2n", "a part of a billionth rounds up"},
		{"+123456789012345678", "+123456789012345678", "18 digits keep their spelling"},
		{"+1234567890123456789", "1234567890123456789", "19 digits are formatted again"},
		{"+11Ti", "+11Ti", "two digits before Ti keep their spelling"},
		{"+101Ti", "101Ti", "three digits before Ti are formatted again"},
		{"+4Ki", "+4Ki", "a binary quantity keeps its spelling"},
		{"+8Ki", "8Ki", "a multiple of 8 with a binary suffix is formatted again"},
		{"1.0Ki", "1Ki", "the smallest amount with a binary suffix"},
		{"0.9765625Ki", "1k", "an amount below 1024 gets a decimal suffix"},
		{"1.0001Ki", "1024102400u", "a fraction of a byte gets a decimal suffix"},
	} {
		got, err := pod.ParseQuantity(c.text)
		require.NoError(t, err, "%q: %s", c.text, c.why)
		assert.Equal(t, c.want, got, "%q: %s", c.text, c.why)
	}
}

func TestParseQuantityRefuses(t *testing.T) {
	const format = "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'"
	for _, c := range []struct{ text, want, why string }{
		{"", format, "an empty string"},
		{"1GB", format, "B is no suffix"},
		{"1 Gi", format, "a space"},
		{"1..5", format, "two points"},
		{"1ki", "unable to parse quantity's suffix", "case matters"},
		{"1e", "unable to parse quantity's suffix", "an exponent without a number"},
		{"Pi", "unable to parse numeric part of quantity", "no number before a large suffix"},
		{"1e1001", "the exponent 1001 is outside the range that jobsim supports", "upstream would compute for hours with a larger one"},
		{"1e-1001", "the exponent -1001 is outside the range that jobsim supports", "the limit also applies to negative exponents"},
		{"1k3", "unable to parse quantity's suffix", "only e and E take an exponent"},
		{".Pi", "unable to parse numeric part of quantity", "a point is not a number"},
	} {
		_, err := pod.ParseQuantity(c.text)
		assert.EqualError(t, err, c.want, "%q: %s", c.text, c.why)
	}
}

func TestQuantitiesAreCompared(t *testing.T) {
	for _, c := range []struct {
		a, b pod.Quantity
		want int
	}{
		{"1", "1000m", 0}, {"1Gi", "1G", 1}, {"999m", "1", -1}, {"", "0", 0}, {"-1", "0", -1}, {"1e3", "1k", 0}, {"no quantity", "0", 0},
	} {
		assert.Equal(t, c.want, c.a.Cmp(c.b), "%s and %s", c.a, c.b)
		assert.Equal(t, -c.want, c.b.Cmp(c.a), "%s and %s", c.b, c.a)
		assert.Equal(t, c.want == 0, c.a.IsSame(string(c.b)))
	}
}

func TestQuantitiesInJSON(t *testing.T) {
	var list pod.ResourceList
	require.NoError(t, json.Unmarshal([]byte(`{"cpu": 0.5, "memory": " 64Mi ", "gpu": null}`), &list))
	assert.Equal(t, pod.ResourceList{"cpu": "500m", "memory": "64Mi", "gpu": ""}, list)
	text, err := json.Marshal(list)
	require.NoError(t, err)
	assert.JSONEq(t, `{"cpu": "500m", "memory": "64Mi", "gpu": "0"}`, string(text))
	assert.Error(t, json.Unmarshal([]byte(`{"cpu": true}`), &list))
}

func TestDefaultsOfResources(t *testing.T) {
	shared := []pod.Container{{Name: "pi", Image: "perl:5.34", Resources: pod.ResourceRequirements{
		Limits:   pod.ResourceList{"cpu": "1", "memory": "100u", "ephemeral-storage": "1Gi"},
		Requests: pod.ResourceList{"cpu": "500m"},
	}}}
	tmpl := pod.Template{Spec: pod.Spec{Containers: shared}}
	tmpl.SetDefaults()
	assert.Equal(t, pod.ResourceList{"cpu": "500m"}, tmpl.Spec.Containers[0].Resources.Requests, "a template is left alone")
	assert.Equal(t, pod.Quantity("1m"), tmpl.Spec.Containers[0].Resources.Limits["memory"], "but for parts of thousandths")

	p := pod.Pod{Spec: tmpl.Spec}
	p.SetDefaults()
	assert.Equal(t, pod.ResourceList{"cpu": "500m", "memory": "1m", "ephemeral-storage": "1Gi"}, p.Spec.Containers[0].Resources.Requests, "a limit is requested too")
	assert.Equal(t, pod.ResourceList{"cpu": "500m"}, tmpl.Spec.Containers[0].Resources.Requests, "the template shares nothing that changes")
}

// A quantity that is set in Go code is treated like a quantity from a manifest: SetDefaults normalizes it, and
// Validate checks it.
func TestQuantitiesOfGo(t *testing.T) {
	p := validateCase{}.pod(t)
	p.Spec.Containers[0].Resources.Requests = pod.ResourceList{"cpu": "0.5", "memory": "1024Mi", "ephemeral-storage": ""}
	p.SetDefaults()
	assert.Equal(t, pod.ResourceList{"cpu": "500m", "memory": "1Gi", "ephemeral-storage": "0"}, p.Spec.Containers[0].Resources.Requests)
	assert.Empty(t, pod.Validate(p))
	p.Spec.Containers[0].Resources.Requests = pod.ResourceList{"cpu": "half"}
	p.SetDefaults()
	assert.Equal(t, `spec.containers[0].resources.requests[cpu]: Invalid value: "half": quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'; write a number of CPUs, such as 2 or 0.5, or thousandths of a CPU, such as 500m`, lines(pod.Validate(p)))
}

func TestQOSClass(t *testing.T) {
	both := func(cpu, memory pod.Quantity) pod.ResourceList { return pod.ResourceList{"cpu": cpu, "memory": memory} }
	guaranteed := pod.ResourceRequirements{Limits: both("1", "1Gi"), Requests: both("1000m", "1024Mi")}
	for _, c := range []struct {
		containers []pod.ResourceRequirements
		want, why  string
	}{
		{nil, pod.QOSBestEffort, "no container"},
		{[]pod.ResourceRequirements{{}, {}}, pod.QOSBestEffort, "nothing asked for"},
		{[]pod.ResourceRequirements{{Limits: pod.ResourceList{"example.com/dongle": "1"}}}, pod.QOSBestEffort, "neither cpu nor memory"},
		{[]pod.ResourceRequirements{guaranteed, guaranteed}, pod.QOSGuaranteed, "all that is limited is requested"},
		{[]pod.ResourceRequirements{guaranteed, {}}, pod.QOSBurstable, "only one of two containers is guaranteed"},
		{[]pod.ResourceRequirements{{Requests: both("1", "1Gi")}}, pod.QOSBurstable, "no limits"},
		{[]pod.ResourceRequirements{{Limits: pod.ResourceList{"cpu": "1"}, Requests: pod.ResourceList{"cpu": "1"}}}, pod.QOSBurstable, "cpu alone"},
		{[]pod.ResourceRequirements{{Requests: both("0", "0")}}, pod.QOSBestEffort, "requests of zero for cpu and memory"},
	} {
		p := pod.Pod{}
		for _, r := range c.containers {
			p.Spec.Containers = append(p.Spec.Containers, pod.Container{Resources: r})
		}
		p.PrepareForCreate()
		assert.Equal(t, c.want, p.Status.QOSClass, c.why)
	}
}

func TestNullClearsAQuantity(t *testing.T) {
	q := pod.Quantity("1")
	require.NoError(t, json.Unmarshal([]byte(`null`), &q))
	assert.Empty(t, q)
}

func TestDefaultsKeepTheSpellingOfAQuantity(t *testing.T) {
	tmpl := pod.Template{Spec: pod.Spec{Containers: []pod.Container{requesting("1.500", "+1Ki")}}}
	tmpl.SetDefaults()
	assert.Equal(t, pod.ResourceList{"cpu": "1.500", "memory": "+1Ki"}, tmpl.Spec.Containers[0].Resources.Requests)
}

func TestQuantityArithmetic(t *testing.T) {
	for _, c := range []struct{ a, b, sum, difference pod.Quantity }{
		{"1", "250m", "1250m", "750m"},
		{"1Gi", "1Gi", "2Gi", "0"},
		{"1Ki", "3072", "4Ki", "-2Ki"},
		{"3072", "1Ki", "4096", "2048"},
		{"0", "1Ki", "1Ki", "-1024"},
		{"", "1.500", "1.500", "-1500m"},
		{"2", "many", "2", "2"},
	} {
		assert.Equal(t, c.sum, c.a.Add(c.b), "%q plus %q", c.a, c.b)
		assert.Equal(t, c.difference, c.a.Sub(c.b), "%q minus %q", c.a, c.b)
	}
}
