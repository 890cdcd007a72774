package main

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestCELRulesAreChecked(t *testing.T) {
	p := serve(t)
	p.ok("POST /apis/apiextensions.k8s.io/v1/customresourcedefinitions", `{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition,
  metadata: {name: widgets.example.com}, spec: {group: example.com, scope: Cluster, names: {plural: widgets, kind: Widget},
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {
    size: {type: integer, x-kubernetes-validations: [{rule: self > 1, message: too small}]}}}}}]}}`)
	code, answer := p.send(t.Context(), "POST /apis/example.com/v1/widgets", `{apiVersion: example.com/v1, kind: Widget, metadata: {name: w}, size: 1}`)
	assert.Equal(t, http.StatusUnprocessableEntity, code)
	assert.Contains(t, answer, "too small")
}
