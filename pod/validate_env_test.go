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
	fieldWords   = `: supported values: "metadata.name", "metadata.namespace", "metadata.uid", "spec.nodeName", ` +
		`"spec.serviceAccountName", "status.hostIP", "status.hostIPs", "status.podIP", "status.podIPs"`
)

// The expected values come from Kubernetes. internal/conformance/api compares all of these cases.
func TestValidateEnvSource(t *testing.T) {
	const env, path = "spec.containers[0].env[0]", "spec.containers[0].env[0].valueFrom.fieldRef.fieldPath"
	for _, c := range []struct {
		why            string
		variable, want string
	}{
		{
			why:      "a variable needs no value",
			variable: `{name: A}`,
			want:     "",
		},
		{
			why:      "a fieldRef needs no apiVersion, because the default is v1",
			variable: `{name: A, valueFrom: {fieldRef: {fieldPath: metadata.name}}}`,
			want:     "",
		},
		{
			why:      "a fieldRef may select the list status.podIPs",
			variable: `{name: A, valueFrom: {fieldRef: {fieldPath: status.podIPs}}}`,
			want:     "",
		},
		{
			why:      "a fieldRef may select one label",
			variable: `{name: A, valueFrom: {fieldRef: {fieldPath: "metadata.labels['app']"}}}`,
			want:     "",
		},
		{
			why:      "a fieldRef may select an annotation whose prefix has capital letters",
			variable: `{name: A, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['Example.com/A']"}}}`,
			want:     "",
		},
		{
			why:      "a fieldRef may select spec.host, the old name of spec.nodeName",
			variable: `{name: A, valueFrom: {fieldRef: {fieldPath: spec.host}}}`,
			want:     "",
		},

		{
			why:      "valueFrom needs a source",
			variable: `{name: A, valueFrom: {}}`,
			want:     env + sourceWords,
		},
		{
			why:      "valueFrom needs a source even if the variable has a value",
			variable: `{name: A, value: v, valueFrom: {}}`,
			want:     env + sourceWords,
		},
		{
			why:      "a variable cannot have both value and valueFrom",
			variable: `{name: A, value: v, valueFrom: {fieldRef: {fieldPath: metadata.name}}}`,
			want:     env + `.valueFrom: Invalid value: "": may not be specified when ` + "`value` is not empty",
		},
		{
			why:      "fieldPath is required",
			variable: `{name: A, valueFrom: {fieldRef: {fieldPath: ""}}}`,
			want:     path + ": Required value",
		},
		{
			why:      "a fieldRef's apiVersion must be v1",
			variable: `{name: A, valueFrom: {fieldRef: {apiVersion: v2, fieldPath: metadata.name}}}`,
			want:     path + `: Invalid value: "metadata.name"` + convertWords + "unsupported pod version: v2",
		},
		{
			why:      "fieldPath must be a known field label",
			variable: `{name: A, valueFrom: {fieldRef: {fieldPath: spec.hostname}}}`,
			want:     path + `: Invalid value: "spec.hostname"` + convertWords + "field label not supported: spec.hostname",
		},
		{
			why:      "a variable cannot use status.phase, although that is a known field label",
			variable: `{name: A, valueFrom: {fieldRef: {fieldPath: status.phase}}}`,
			want:     path + `: Unsupported value: "status.phase"` + fieldWords,
		},
		{
			why:      "metadata.labels without a key is only for volumes",
			variable: `{name: A, valueFrom: {fieldRef: {fieldPath: metadata.labels}}}`,
			want:     path + `: Unsupported value: "metadata.labels"` + fieldWords,
		},
		{
			why:      "a field that is not a map cannot have a subscript",
			variable: `{name: A, valueFrom: {fieldRef: {fieldPath: "metadata.name['a']"}}}`,
			want:     path + `: Invalid value: "metadata.name['a']"` + convertWords + "field label does not support subscript: metadata.name['a']",
		},
		{
			why:      "an invalid label key is reported on fieldRef",
			variable: `{name: A, valueFrom: {fieldRef: {fieldPath: "metadata.labels['a b']"}}}`,
			want:     env + `.valueFrom.fieldRef: Invalid value: "a b": ` + nameWords,
		},
		{
			why:      "a label key cannot be empty",
			variable: `{name: A, valueFrom: {fieldRef: {fieldPath: "metadata.labels['']"}}}`,
			want: env + `.valueFrom.fieldRef: Invalid value: "": name part must be non-empty` + "\n" +
				env + `.valueFrom.fieldRef: Invalid value: "": ` + nameWords,
		},
		{
			why:      "an invalid annotation key is reported in lower case",
			variable: `{name: A, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['A B']"}}}`,
			want:     env + `.valueFrom.fieldRef: Invalid value: "a b": ` + nameWords,
		},
		{
			why:      "a subscript needs its closing bracket",
			variable: `{name: A, valueFrom: {fieldRef: {fieldPath: "metadata.labels['a'"}}}`,
			want:     path + `: Invalid value: "metadata.labels['a'"` + convertWords + "field label not supported: metadata.labels['a'",
		},
		{
			why:      "a subscript needs a field before it",
			variable: `{name: A, valueFrom: {fieldRef: {fieldPath: "['a']"}}}`,
			want:     path + `: Invalid value: "['a']"` + convertWords + "field label not supported: ['a']",
		},
		{
			why:      "a variable with a valid source still needs a name",
			variable: `{name: "", valueFrom: {fieldRef: {fieldPath: metadata.name}}}`,
			want:     env + ".name: Required value",
		},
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
	assert.Empty(t, before[0].ValueFrom.FieldRef.APIVersion, "SetDefaults does not modify a slice that may be shared")
}

func TestValidateEnvKeyReferences(t *testing.T) {
	const frame = `{volumes: [{name: tmp}, {name: keys, secret: {secretName: keys}}], containers: [{name: a, image: x, env: [{name: A, valueFrom: {%s}}]}]}`
	checkSpecParts(t, frame, "spec.containers[0].env[0].valueFrom", []specPart{
		{
			why:  "a variable may use a key of a ConfigMap",
			text: `configMapKeyRef: {name: a.b, key: Key_1}`,
			want: nil,
		},
		{
			why:  "a variable may use a key of a Secret",
			text: `secretKeyRef: {name: a, key: b}`,
			want: nil,
		},
		{
			why:  "configMapKeyRef needs a name and a key",
			text: `configMapKeyRef: {}`,
			want: []string{
				`.configMapKeyRef.name: Invalid value: "": ` + subdomainWords,
				".configMapKeyRef.key: Required value",
			},
		},
		{
			why:  "a Secret's key cannot start with two dots",
			text: `secretKeyRef: {name: a, key: ..b}`,
			want: []string{`.secretKeyRef.key: Invalid value: "..b": must not start with '..'`},
		},
		{
			why:  "valueFrom cannot have two sources",
			text: `configMapKeyRef: {name: a, key: b}, secretKeyRef: {name: a, key: b}`,
			want: []string{`: Invalid value: "": may not have more than one field specified at a time`},
		},
		{
			why:  "a variable may use a key of a file",
			text: `fileKeyRef: {volumeName: tmp, path: a/b, key: K}`,
			want: nil,
		},
		{
			why:  "fileKeyRef needs a key, a volume name and a path",
			text: `fileKeyRef: {}`,
			want: []string{
				".fileKeyRef.key: Required value",
				".fileKeyRef.volumeName: Required value",
				".fileKeyRef.path: Required value",
				`.fileKeyRef.volumeName: Not found: ""`,
			},
		},
		{
			why:  "a file's path cannot contain a parent directory",
			text: `fileKeyRef: {volumeName: tmp, path: ../b, key: K}`,
			want: []string{`.fileKeyRef.path: Invalid value: "../b": must not contain '..'`},
		},
		{
			why:  "a file's volume name cannot contain dots",
			text: `fileKeyRef: {volumeName: a.b, path: b, key: K}`,
			want: []string{
				`.fileKeyRef.volumeName: Invalid value: "a.b": must not contain dots`,
				`.fileKeyRef.volumeName: Not found: "a.b"`,
			},
		},
		{
			why:  "a file's volume must be an emptyDir",
			text: `fileKeyRef: {volumeName: keys, path: b, key: K}`,
			want: []string{`.fileKeyRef.volumeName: Invalid value: "keys": referenced volume must be of type emptyDir`},
		},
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
		{
			why:  "the divisor is optional",
			text: `resource: limits.cpu`,
			want: nil,
		},
		{
			why:  "the divisor for CPU may be 1m",
			text: `resource: requests.cpu, divisor: 1m`,
			want: nil,
		},
		{
			why:  "the divisor for CPU may be 1",
			text: `resource: requests.cpu, divisor: 1`,
			want: nil,
		},
		{
			why:  "the divisor for memory may be 1Mi",
			text: `resource: limits.memory, divisor: 1Mi`,
			want: nil,
		},
		{
			why:  "the resource may be a limit of huge pages",
			text: `resource: limits.hugepages-2Mi`,
			want: nil,
		},
		{
			why:  "the resource may be a request for huge pages",
			text: `resource: requests.hugepages-2Mi`,
			want: nil,
		},
		{
			why:  "the resource is required",
			want: []string{"resource: Required value"},
		},
		{
			why:  "the resource must be a limit or a request",
			text: `resource: usage.hugepages-2Mi`,
			want: unsupported("usage.hugepages-2Mi"),
		},
		{
			why:  "the divisor of an unknown resource is not checked",
			text: `resource: limits.gpu, divisor: 3`,
			want: unsupported("limits.gpu"),
		},
		{
			why:  "the divisor for CPU must be 1m or 1",
			text: `resource: limits.cpu, divisor: 1k`,
			want: badDivisor("limits.cpu", "1m and 1", "cpu"),
		},
		{
			why:  "the divisor for memory must be a unit of bytes",
			text: `resource: limits.memory, divisor: 1m`,
			want: badDivisor("limits.memory", bytes, "memory"),
		},
		{
			why:  "the divisor for storage must be a unit of bytes",
			text: `resource: limits.ephemeral-storage, divisor: 2`,
			want: badDivisor("limits.ephemeral-storage", bytes, "local ephemeral storage"),
		},
		{
			why:  "the divisor for huge pages must be a unit of bytes",
			text: `resource: limits.hugepages-2Mi, divisor: 2Mi`,
			want: badDivisor("limits.hugepages-2Mi", bytes, "hugepages"),
		},
	})
}

func TestValidateReferencesToPodFieldsInAVolume(t *testing.T) {
	const fields = `: supported values: "metadata.annotations", "metadata.labels", "metadata.name", "metadata.namespace", "metadata.uid"`
	checkSpecParts(t, `volumes: [{name: v, downwardAPI: {items: [{path: a, %s}]}}]`, "spec.volumes[0].downwardAPI.", []specPart{
		{
			why:  "a volume may select all labels",
			text: `fieldRef: {fieldPath: metadata.labels}`,
			want: nil,
		},
		{
			why:  "a volume may select all annotations",
			text: `fieldRef: {fieldPath: metadata.annotations}`,
			want: nil,
		},
		{
			why:  "a volume cannot select spec.host, which is reported as spec.nodeName",
			text: `fieldRef: {fieldPath: spec.host}`,
			want: []string{`fieldRef.fieldPath: Unsupported value: "spec.nodeName"` + fields},
		},
		{
			why:  "a subscript needs its opening bracket",
			text: `fieldRef: {fieldPath: "metadata.labels']"}`,
			want: []string{
				`fieldRef.fieldPath: Invalid value: "metadata.labels']"` + convertWords + "field label not supported: metadata.labels']",
			},
		},
		{
			why:  "a volume may select a resource of a container",
			text: `resourceFieldRef: {containerName: pi, resource: limits.cpu}`,
			want: nil,
		},
		{
			why:  "a resource in a volume needs a containerName",
			text: `resourceFieldRef: {resource: limits.cpu}`,
			want: []string{"resourceFieldRef.containerName: Required value"},
		},
	})
}

func TestValidateEnvFrom(t *testing.T) {
	checkSpecParts(t, `containers: [{name: a, image: x, envFrom: [{%s}]}]`, "spec.containers[0].envFrom", []specPart{
		{
			why:  "envFrom may use a ConfigMap with a prefix",
			text: `prefix: APP_, configMapRef: {name: a}`,
			want: nil,
		},
		{
			why:  "the name in a secretRef may end in a hyphen",
			text: `secretRef: {name: ab-}`,
			want: nil,
		},
		{
			why:  "a prefix must be a valid variable name",
			text: `prefix: A=, secretRef: {name: a}`,
			want: []string{`[0].prefix: Invalid value: "A=": ` + field.IsEnvVarName("A=")[0]},
		},
		{
			why:  "a configMapRef needs a name",
			text: `configMapRef: {}`,
			want: []string{"[0].configMapRef.name: Required value"},
		},
		{
			why:  "the name in a secretRef cannot have capital letters",
			text: `secretRef: {name: A}`,
			want: []string{`[0].secretRef.name: Invalid value: "A": ` + subdomainWords},
		},
		{
			why:  "an entry of envFrom needs a source",
			want: []string{": Invalid value: \"\": must specify one of: `configMapRef` or `secretRef`"},
		},
		{
			why:  "an entry of envFrom cannot have two sources",
			text: `configMapRef: {name: a}, secretRef: {name: a}`,
			want: []string{`: Invalid value: "": may not have more than one field specified at a time`},
		},
	})
}
