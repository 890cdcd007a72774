package chart

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/input/document"
)

const template = `kind: ConfigMap
metadata:
  name: b
---
kind: Job
metadata:
  name: a
---
{{- if .Values.enabled }}
kind: Job
metadata:
  name: b
  annotations:
    "helm.sh/hook": pre-install
  labels:
{{ toYaml .Values.labels | indent 4 }}
spec:
  {{- if .Values.retry }}
  backoffLimit: 6
  {{- else }}
  backoffLimit: 0
  {{- end }}
  containers:
  - name: first
    image: one
  - name: second
    image: {{ .Values.image }}
  volumes:
    {{- range .Values.volumes }}
    - name: {{ . }}
    {{- end }}
`

const output = `{kind: Job, metadata: {name: b, annotations: {helm.sh/hook: pre-install}, labels: {name: x}},
  spec: {backoffLimit: 0, containers: [{name: first, image: one}, {name: second, image: two}], volumes: [{name: a}, {name: b}]}}`

func TestLocate(t *testing.T) {
	v := document.Value{Node: document.Parse([]byte(output), 100)}
	(&Template{sections: sectionsOf([]byte(template))}).Locate(&v)
	assert.Equal(t, 10, v.Line)
	for field, want := range map[string]int{
		"metadata.name":                      12,
		"metadata.annotations[helm.sh/hook]": 14,
		"metadata.labels.name":               15,
		"spec.backoffLimit":                  21,
		"spec.containers[1].image":           27,
		"spec.volumes[1].name":               28,
	} {
		assert.Equal(t, want, v.Node.LineOf(field), field)
	}

	(&Template{sections: sectionsOf([]byte(`{{ include "job" . }}`))}).Locate(&v)
	assert.Equal(t, 1, v.Node.LineOf("spec.containers[1].image"))
}
