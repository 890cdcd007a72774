package pod_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/jobsim/jobsim/pod"
)

const containerResourcesFormat = `containers: [{name: a, image: x, resources: {%s}}]`

func TestValidateResourceNames(t *testing.T) {
	const notForContainers = "must be a standard resource for containers"
	// A limit is also the default request, so both get each error.
	limit := func(why, name, quantity string, errs ...string) specPart {
		c := specPart{why: why, text: `limits: {"` + name + `": ` + quantity + `}`}
		for _, list := range []string{"limits", "requests"} {
			for _, err := range errs {
				c.want = append(c.want, list+"["+name+"]: Invalid value: "+err)
			}
		}
		return c
	}
	cases := []specPart{
		limit("a standard resource", "ephemeral-storage", "1Gi"),
		limit("an extended resource", "example.com/gpu", "1"),
		limit("a native resource may be fractional", "kubernetes.io/share", "500m"),
		limit("a malformed name", "a b", "1", `"a b": `+nameWords, `"a b": `+notForContainers),
		limit("an extended resource of a quota", "requests.example.com/gpu", "1", `"requests.example.com/gpu": doesn't follow extended resource name standard`),
	}
	for _, name := range []string{
		"storage", "requests.storage", "requests.cpu", "requests.memory", "requests.ephemeral-storage", "requests.hugepages-2Mi",
		"limits.cpu", "limits.memory", "limits.ephemeral-storage",
	} {
		cases = append(cases, limit("a resource of a quota", name, "500m", `"`+name+`": `+notForContainers))
	}
	for _, name := range []string{
		"pods", "resourcequotas", "services", "replicationcontrollers", "secrets", "configmaps",
		"persistentvolumeclaims", "services.nodeports", "services.loadbalancers",
	} {
		cases = append(cases, limit("a count of objects", name, "500m", `"`+name+`": `+notForContainers, `"500m": must be an integer`))
	}
	checkSpecParts(t, containerResourcesFormat, "spec.containers[0].resources.", cases)
}

func TestValidateRequestsAgainstLimits(t *testing.T) {
	checkSpecParts(t, containerResourcesFormat, "spec.containers[0].resources", []specPart{
		{"a request without a limit", `requests: {cpu: 1}`, nil},
		{"a request at the limit", `limits: {cpu: 1}, requests: {cpu: 1000m}`, nil},
		{"a request above the limit", `limits: {cpu: 1}, requests: {cpu: 1001m}`, []string{
			`.requests: Invalid value: "1001m": must be less than or equal to cpu limit of 1`,
		}},
		{"an extended resource below the limit", `limits: {example.com/gpu: 2}, requests: {example.com/gpu: 1}`, []string{
			`.requests: Invalid value: "1": must be equal to example.com/gpu limit of 2`,
		}},
		{"huge pages with cpu", `limits: {hugepages-2Mi: 4Mi}, requests: {cpu: 1}`, nil},
		{"huge pages with memory", `limits: {hugepages-2Mi: 4Mi, memory: 1Gi}`, nil},
		{"huge pages with storage only", `limits: {hugepages-2Mi: 4Mi, ephemeral-storage: 1Gi}`, []string{": Forbidden: HugePages require cpu or memory"}},
		{"huge pages below the limit", `limits: {hugepages-2Mi: 4Mi, cpu: 1}, requests: {hugepages-2Mi: 2Mi}`, []string{
			`.requests: Invalid value: "2Mi": must be equal to hugepages-2Mi limit of 4Mi`,
		}},
	})
}

func TestValidatePodLevelResources(t *testing.T) {
	const supported = `supported values: "cpu", "hugepages-", "memory"`
	const covers = "must be greater than or equal to aggregate container requests of "
	with := func(resources, initContainer string, containers ...string) string {
		var list []string
		for i, c := range containers {
			list = append(list, fmt.Sprintf("{name: c%d, image: x, resources: {%s}}", i, c))
		}
		return fmt.Sprintf("resources: {%s}, initContainers: [{name: init, image: x, %s}], containers: [%s]", resources, initContainer, strings.Join(list, ", "))
	}
	const oneCPU = "requests: {cpu: 1}"
	for name, test := range map[string]struct {
		spec, want string
		validInPod bool // although a template is refused
	}{
		"a GPU":   {spec: with("limits: {nvidia.com/gpu: 1}", "", ""), want: `limits[nvidia.com/gpu]: Unsupported value: "nvidia.com/gpu": ` + supported},
		"storage": {spec: with("requests: {ephemeral-storage: 5Gi}", "", ""), want: `requests[ephemeral-storage]: Unsupported value: "ephemeral-storage": ` + supported},
		"a typo":  {spec: with("requests: {cpus: 1}", "", ""), want: `requests[cpus]: Invalid value: "cpus": must be a standard resource type or fully qualified`},
		"a request above its limit": {
			spec: with("requests: {cpu: 2}, limits: {cpu: 1}", "", ""),
			want: `requests: Invalid value: "2": must be less than or equal to cpu limit of 1`,
		},
		"two containers":    {spec: with(oneCPU, "", oneCPU, oneCPU), want: `requests[cpu]: Invalid value: "1": ` + covers + "2"},
		"a sidecar":         {spec: with(oneCPU, "restartPolicy: Always, resources: {"+oneCPU+"}", oneCPU), want: `requests[cpu]: Invalid value: "1": ` + covers + "2"},
		"an init container": {spec: with(oneCPU, "resources: {requests: {cpu: 3}}", ""), want: `requests[cpu]: Invalid value: "1": ` + covers + "3"},
		"a container's limit": {
			spec: with("limits: {cpu: 1}", "", "requests: {cpu: 1}, limits: {cpu: 2}"),
			want: `containers[0][cpu].limits: Invalid value: "2": must be less than or equal to pod limits of 1`,
		},
		"only huge pages": {spec: with("limits: {hugepages-2Mi: 64Mi}", "", "requests: {memory: 1Gi}"), want: "HugePages require cpu or memory", validInPod: true},

		"a request and a limit":             {spec: with("requests: {cpu: 1}, limits: {memory: 1Gi}", "", "")},
		"only limits":                       {spec: with("limits: {cpu: 1}", "", "limits: {cpu: 1}")},
		"an init container runs alone":      {spec: with(oneCPU, "resources: {"+oneCPU+"}", oneCPU)},
		"a limit below an init container's": {spec: with("limits: {cpu: 1}", "resources: {"+oneCPU+", limits: {cpu: 2}}", "")},
		"a limit below the sum of limits":   {spec: with("limits: {cpu: 2}", "", oneCPU+", limits: {cpu: 2}", oneCPU+", limits: {cpu: 2}")},
	} {
		t.Run(name, func(t *testing.T) {
			p, template := new(pod.Pod), new(pod.Template)
			require.NoError(t, yaml.Unmarshal([]byte("{metadata: {name: p, namespace: default}, spec: {"+test.spec+"}}"), p))
			require.NoError(t, yaml.Unmarshal([]byte("spec: {"+test.spec+"}"), template))
			p.SetDefaults()
			template.SetDefaults()
			errs := pod.ValidateTemplate(template, nil, false)
			assert.Equal(t, test.want == "" || test.validInPod, pod.Validate(p) == nil, "%v", pod.Validate(p))
			if test.want == "" {
				assert.Empty(t, errs)
				return
			}
			require.Len(t, errs, 1)
			assert.ErrorContains(t, errs[0], "spec.resources")
			assert.ErrorContains(t, errs[0], test.want)
		})
	}
}
