package pod_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/pod"
)

const (
	sourceWords  = `.valueFrom: Invalid value: "": must specify one of: ` + "`fieldRef`, `resourceFieldRef`, `configMapKeyRef`, `secretKeyRef` or `fileKeyRef`"
	convertWords = ": error converting fieldPath: "
	fieldWords   = `: supported values: "metadata.name", "metadata.namespace", "metadata.uid", "spec.nodeName", "spec.serviceAccountName", "status.hostIP", "status.hostIPs", "status.podIP", "status.podIPs"`
)

// The expected values come from Kubernetes. internal/conformance/api compares all of these cases.
func TestValidateEnvSource(t *testing.T) {
	const env, path = "spec.containers[0].env[0]", "spec.containers[0].env[0].valueFrom.fieldRef.fieldPath"
	for _, c := range []struct{ variable, want, why string }{
		{`{name: A}`, "", "a variable without a value"},
		{`{name: A, valueFrom: {fieldRef: {fieldPath: metadata.name}}}`, "", "a field, in v1 by default"},
		{`{name: A, valueFrom: {fieldRef: {fieldPath: status.podIPs}}}`, "", "a field that is a list"},
		{`{name: A, valueFrom: {fieldRef: {fieldPath: "metadata.labels['app']"}}}`, "", "one label"},
		{`{name: A, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['Example.com/A']"}}}`, "", "one annotation: case does not matter there"},
		{`{name: A, valueFrom: {fieldRef: {fieldPath: spec.host}}}`, "", "the old name of spec.nodeName"},

		{`{name: A, valueFrom: {}}`, env + sourceWords, "valueFrom without a source"},
		{`{name: A, value: v, valueFrom: {}}`, env + sourceWords, "a value and valueFrom without a source"},
		{`{name: A, value: v, valueFrom: {fieldRef: {fieldPath: metadata.name}}}`, env + `.valueFrom: Invalid value: "": may not be specified when ` + "`value` is not empty", "both value and valueFrom"},
		{`{name: A, valueFrom: {fieldRef: {fieldPath: ""}}}`, path + ": Required value", "an empty fieldPath"},
		{`{name: A, valueFrom: {fieldRef: {apiVersion: v2, fieldPath: metadata.name}}}`, path + `: Invalid value: "metadata.name"` + convertWords + "unsupported pod version: v2", "an apiVersion other than v1"},
		{`{name: A, valueFrom: {fieldRef: {fieldPath: spec.hostname}}}`, path + `: Invalid value: "spec.hostname"` + convertWords + "field label not supported: spec.hostname", "a field that is not a field label"},
		{`{name: A, valueFrom: {fieldRef: {fieldPath: status.phase}}}`, path + `: Unsupported value: "status.phase"` + fieldWords, "a field label that variables may not use"},
		{`{name: A, valueFrom: {fieldRef: {fieldPath: metadata.labels}}}`, path + `: Unsupported value: "metadata.labels"` + fieldWords, "metadata.labels without a key is only for volumes"},
		{`{name: A, valueFrom: {fieldRef: {fieldPath: "metadata.name['a']"}}}`, path + `: Invalid value: "metadata.name['a']"` + convertWords + "field label does not support subscript: metadata.name['a']", "a subscript on a field that is not a map"},
		{`{name: A, valueFrom: {fieldRef: {fieldPath: "metadata.labels['a b']"}}}`, env + `.valueFrom.fieldRef: Invalid value: "a b": ` + nameWords, "an invalid label key is reported on fieldRef"},
		{`{name: A, valueFrom: {fieldRef: {fieldPath: "metadata.labels['']"}}}`, env + `.valueFrom.fieldRef: Invalid value: "": name part must be non-empty` + "\n" + env + `.valueFrom.fieldRef: Invalid value: "": ` + nameWords, "an empty label key"},
		{`{name: A, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['A B']"}}}`, env + `.valueFrom.fieldRef: Invalid value: "a b": ` + nameWords, "an annotation is shown in lower case"},
		{`{name: A, valueFrom: {fieldRef: {fieldPath: "metadata.labels['a'"}}}`, path + `: Invalid value: "metadata.labels['a'"` + convertWords + "field label not supported: metadata.labels['a'", "a bracket is missing"},
		{`{name: A, valueFrom: {fieldRef: {fieldPath: "['a']"}}}`, path + `: Invalid value: "['a']"` + convertWords + "field label not supported: ['a']", "a subscript without a field"},
		{`{name: "", valueFrom: {fieldRef: {fieldPath: metadata.name}}}`, env + ".name: Required value", "the name is checked first"},
	} {
		p := validateCase{spec: `containers: [{name: pi, image: perl, env: [` + c.variable + `]}]`}.pod(t)
		p.SetDefaults()
		assert.Equal(t, c.want, lines(pod.Validate(p)), "%s (%s)", c.variable, c.why)
	}
}

func TestFieldReferencesWithoutDefaults(t *testing.T) {
	p := validateCase{spec: `containers: [{name: pi, image: perl, env: [{name: A, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]}]`}.pod(t)
	assert.Contains(t, lines(pod.Validate(p)), "spec.containers[0].env[0].valueFrom.fieldRef.apiVersion: Required value")
	before := p.Spec.Containers[0].Env
	p.SetDefaults()
	assert.Equal(t, "v1", p.Spec.Containers[0].Env[0].ValueFrom.FieldRef.APIVersion)
	assert.Empty(t, before[0].ValueFrom.FieldRef.APIVersion, "what may be shared is not written into")
}

func TestValidateEnvKeyReferences(t *testing.T) {
	const frame = `{volumes: [{name: tmp}, {name: keys, secret: {secretName: keys}}], containers: [{name: a, image: x, env: [{name: A, valueFrom: {%s}}]}]}`
	checkSpecParts(t, frame, "spec.containers[0].env[0].valueFrom", []specPart{
		{"a key of a ConfigMap", `configMapKeyRef: {name: a.b, key: Key_1}`, nil},
		{"a key of a Secret", `secretKeyRef: {name: a, key: b}`, nil},
		{"no name and no key", `configMapKeyRef: {}`,
			[]string{`.configMapKeyRef.name: Invalid value: "": ` + subdomainWords, ".configMapKeyRef.key: Required value"}},
		{"an invalid key", `secretKeyRef: {name: a, key: ..b}`, []string{`.secretKeyRef.key: Invalid value: "..b": must not start with '..'`}},
		{"two sources", `configMapKeyRef: {name: a, key: b}, secretKeyRef: {name: a, key: b}`,
			[]string{`: Invalid value: "": may not have more than one field specified at a time`}},
		{"a key of a file", `fileKeyRef: {volumeName: tmp, path: a/b, key: K}`, nil},
		{"an empty file reference", `fileKeyRef: {}`, []string{
			".fileKeyRef.key: Required value", ".fileKeyRef.volumeName: Required value", ".fileKeyRef.path: Required value",
			`.fileKeyRef.volumeName: Not found: ""`,
		}},
		{"a path that ascends", `fileKeyRef: {volumeName: tmp, path: ../b, key: K}`,
			[]string{`.fileKeyRef.path: Invalid value: "../b": must not contain '..'`}},
		{"an invalid volume name", `fileKeyRef: {volumeName: a.b, path: b, key: K}`,
			[]string{`.fileKeyRef.volumeName: Invalid value: "a.b": must not contain dots`, `.fileKeyRef.volumeName: Not found: "a.b"`}},
		{"a volume that is not an emptyDir", `fileKeyRef: {volumeName: keys, path: b, key: K}`,
			[]string{`.fileKeyRef.volumeName: Invalid value: "keys": referenced volume must be of type emptyDir`}},
	})
}

func TestValidateEnvResourceReferences(t *testing.T) {
	unsupported := func(resource string) []string {
		return []string{`resource: Unsupported value: "` + resource + `": supported values: "limits.cpu", "limits.ephemeral-storage", "limits.memory", ` +
			`"requests.cpu", "requests.ephemeral-storage", "requests.memory"`}
	}
	badDivisor := func(resource, divisors, name string) []string {
		return []string{fmt.Sprintf("divisor: Invalid value: %q: only divisor's values %s are supported with the %s resource", resource, divisors, name)}
	}
	const bytes = "1, 1k, 1M, 1G, 1T, 1P, 1E, 1Ki, 1Mi, 1Gi, 1Ti, 1Pi, 1Ei"
	const frame = `containers: [{name: a, image: x, env: [{name: A, valueFrom: {resourceFieldRef: {%s}}}]}]`
	checkSpecParts(t, frame, "spec.containers[0].env[0].valueFrom.resourceFieldRef.", []specPart{
		{"no divisor", `resource: limits.cpu`, nil},
		{"thousandths of a CPU", `resource: requests.cpu, divisor: 1m`, nil},
		{"whole CPUs", `resource: requests.cpu, divisor: 1`, nil},
		{"mebibytes", `resource: limits.memory, divisor: 1Mi`, nil},
		{"a limit of huge pages", `resource: limits.hugepages-2Mi`, nil},
		{"a request for huge pages", `resource: requests.hugepages-2Mi`, nil},
		{"no resource", ``, []string{"resource: Required value"}},
		{"neither a limit nor a request", `resource: usage.hugepages-2Mi`, unsupported("usage.hugepages-2Mi")},
		{"the divisor of an unknown resource is not checked", `resource: limits.gpu, divisor: 3`, unsupported("limits.gpu")},
		{"a divisor for CPUs", `resource: limits.cpu, divisor: 1k`, badDivisor("limits.cpu", "1m and 1", "cpu")},
		{"a divisor for memory", `resource: limits.memory, divisor: 1m`, badDivisor("limits.memory", bytes, "memory")},
		{"a divisor for storage", `resource: limits.ephemeral-storage, divisor: 2`, badDivisor("limits.ephemeral-storage", bytes, "local ephemeral storage")},
		{"a divisor for huge pages", `resource: limits.hugepages-2Mi, divisor: 2Mi`, badDivisor("limits.hugepages-2Mi", bytes, "hugepages")},
	})
}

func TestValidateReferencesToPodFieldsInAVolume(t *testing.T) {
	const fields = `: supported values: "metadata.annotations", "metadata.labels", "metadata.name", "metadata.namespace", "metadata.uid"`
	checkSpecParts(t, `volumes: [{name: v, downwardAPI: {items: [{path: a, %s}]}}]`, "spec.volumes[0].downwardAPI.", []specPart{
		{"all labels", `fieldRef: {fieldPath: metadata.labels}`, nil},
		{"all annotations", `fieldRef: {fieldPath: metadata.annotations}`, nil},
		{"the old name of spec.nodeName", `fieldRef: {fieldPath: spec.host}`, []string{`fieldRef.fieldPath: Unsupported value: "spec.nodeName"` + fields}},
		{"a subscript that is never opened", `fieldRef: {fieldPath: "metadata.labels']"}`,
			[]string{`fieldRef.fieldPath: Invalid value: "metadata.labels']"` + convertWords + "field label not supported: metadata.labels']"}},
		{"a resource of a container", `resourceFieldRef: {containerName: pi, resource: limits.cpu}`, nil},
		{"a resource without a container", `resourceFieldRef: {resource: limits.cpu}`, []string{"resourceFieldRef.containerName: Required value"}},
	})
}

func TestValidateEnvFrom(t *testing.T) {
	checkSpecParts(t, `containers: [{name: a, image: x, envFrom: [{%s}]}]`, "spec.containers[0].envFrom", []specPart{
		{"a ConfigMap with a prefix", `prefix: APP_, configMapRef: {name: a}`, nil},
		{"a Secret whose name ends in a hyphen", `secretRef: {name: ab-}`, nil},
		{"an invalid prefix", `prefix: A=, secretRef: {name: a}`, []string{`[0].prefix: Invalid value: "A=": ` + field.IsEnvVarName("A=")[0]}},
		{"a ConfigMap without a name", `configMapRef: {}`, []string{"[0].configMapRef.name: Required value"}},
		{"a Secret with an invalid name", `secretRef: {name: A}`, []string{`[0].secretRef.name: Invalid value: "A": ` + subdomainWords}},
		{"no source", ``, []string{": Invalid value: \"\": must specify one of: `configMapRef` or `secretRef`"}},
		{"two sources", `configMapRef: {name: a}, secretRef: {name: a}`, []string{`: Invalid value: "": may not have more than one field specified at a time`}},
	})
}
