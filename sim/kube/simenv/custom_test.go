package simenv_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/kube/internal/httpapi"
)

// definition returns a CRD of Widgets with two versions, whose spec has the given schema.
func definition(spec string) string {
	version := `served: true, subresources: {status: {}}, schema: {openAPIV3Schema: {type: object, properties: {spec: ` + spec + `,
		status: {type: object, default: {}, properties: {phase: {type: string, default: New, enum: [New, Done]}}}}}}`
	return strings.ReplaceAll(`{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: widgets.example.com},
		spec: {group: example.com, scope: Namespaced, names: {plural: widgets, kind: Widget},
		versions: [{name: v1, storage: true, `+version+`}, {name: v2, storage: false, `+version+`}]}}`, "\t", " ")
}

func apply(c client.Client, w *unstructured.Unstructured, manager string) error {
	return c.Apply(ctx, client.ApplyConfigurationFromUnstructured(w), client.FieldOwner(manager))
}

func TestSchemas(t *testing.T) {
	const parts = `{type: array, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [a], items: {type: object, properties: {a: {type: integer, default: 1}}}}`
	for _, test := range []struct{ schema, given, want, err string }{
		{schema: `{type: integer, default: 3}`, given: `null`, want: `3`},
		{schema: `{type: integer, default: 3}`, given: `0`, want: `0`},
		{schema: `{type: integer, default: 3, nullable: true}`, given: `null`, want: `null`},
		{schema: `{type: object, properties: {a: {type: string}}}`, given: `{a: null, b: 1}`, want: `{}`},
		{schema: `{type: object, properties: {a: {type: object, default: {}, properties: {b: {type: boolean, default: false}}}}}`, given: `{}`, want: `{a: {b: false}}`},
		{schema: `{type: object, additionalProperties: ` + parts + `}`, given: `{k: [{b: 2}]}`, want: `{k: [{a: 1}]}`},
		{schema: `{type: object, x-kubernetes-preserve-unknown-fields: true, properties: {a: {type: object}}}`, given: `{a: {b: 1}, c: {d: null}}`, want: `{a: {}, c: {d: null}}`},
		{schema: `{type: object, x-kubernetes-embedded-resource: true, properties: {a: {type: integer}}}`,
			given: `{apiVersion: v1, kind: K, metadata: {name: m}, b: 1}`, want: `{apiVersion: v1, kind: K, metadata: {name: m}}`},
		{schema: `{x-kubernetes-int-or-string: true}`, given: `5%`, want: `5%`},
		{schema: `{type: number, enum: [1, 2.5]}`, given: `1`, want: `1`},
		{schema: `{x-kubernetes-int-or-string: true}`, given: `true`, err: `must be of type integer,string`},
		{schema: `{type: object, x-kubernetes-embedded-resource: true}`, given: `{apiVersion: v1}`, err: `spec.kind: Required value`},
		{schema: `{type: integer, minimum: 1}`, given: `0`, err: `spec: Invalid value: 0: spec in body should be greater than or equal to 1`},
		{schema: `{type: integer}`, given: `a`, err: `spec in body must be of type integer`},
		{schema: `{type: string, enum: [a, b]}`, given: `c`, err: `spec: Unsupported value: "c": supported values: "a", "b"`},
		{schema: `{type: string, maxLength: 1}`, given: `ab`, err: `spec: Too long: may not be more than 1 byte`},
		{schema: `{type: string, format: date-time}`, given: `noon`, err: `must be of type date-time`},
		{schema: `{type: array, maxItems: 1, items: {type: integer}}`, given: `[1, 2]`, err: `spec: Too many: 2: must have at most 1 item`},
		{schema: `{type: array, x-kubernetes-list-type: set, items: {type: integer}}`, given: `[1, 2, 1]`, err: `spec[2]: Duplicate value: 1`},
		{schema: parts, given: `[{a: 1}, {}]`, err: `spec[1]: Duplicate value: {"a":1}`},
		{schema: `{type: integer, x-kubernetes-validations: [{rule: self > 1, message: too small}]}`, given: `1`, err: `too small`},
		{schema: `{type: integer, x-kubernetes-validations: [{rule: self > 1}]}`, given: `a`, err: `some validation rules were not checked`},
		{schema: `{type: integer, x-kubernetes-validations: [{rule: self >}]}`, given: `1`, err: `rule compile error`},
	} {
		t.Run(test.schema+test.given, func(t *testing.T) {
			_, c, _ := attach(t, definition(test.schema))
			w := widget(t, "w", test.given)
			if err := c.Create(ctx, w); test.err != "" {
				assert.True(t, apierrors.IsInvalid(err))
				assert.ErrorContains(t, err, test.err)
			} else if assert.NoError(t, err) {
				assert.Equal(t, widget(t, "w", test.want).Object["spec"], w.Object["spec"])
			}
		})
	}
}

func TestSchemaAppliesToEveryWrite(t *testing.T) {
	_, c, warned := attach(t, definition(`{type: object, properties: {size: {type: integer, default: 3, minimum: 1}}}`))
	w := widget(t, "w", "{stale: 1}")
	assert.ErrorContains(t, c.Create(ctx, w, client.FieldValidation("Strict")), `unknown field "spec.stale"`)
	require.NoError(t, c.Create(ctx, w))
	assert.Equal(t, &warnings{`unknown field "spec.stale"`}, warned)
	assert.Equal(t, map[string]any{"phase": "New"}, w.Object["status"])

	merge := func(patch string) client.Patch { return client.RawPatch(types.MergePatchType, []byte(patch)) }
	require.NoError(t, c.Patch(ctx, w, merge(`{"spec": {"size": null, "stale": 1}}`)))
	assert.Equal(t, map[string]any{"size": int64(3)}, w.Object["spec"])
	assert.EqualValues(t, 1, w.GetGeneration())
	small := w.DeepCopy()
	small.Object["spec"] = map[string]any{"size": int64(0)}
	for name, err := range map[string]error{
		"update":  c.Update(ctx, small),
		"dry run": c.Update(ctx, small, client.DryRunAll),
		"merge":   c.Patch(ctx, w, merge(`{"spec": {"size": 0}}`)),
		"json":    c.Patch(ctx, w, client.RawPatch(types.JSONPatchType, []byte(`[{"op": "add", "path": "/spec/size", "value": 0}]`))),
		"apply":   apply(c, widget(t, "new", "{size: 0}"), "me"),
		"status":  c.Status().Patch(ctx, w, merge(`{"status": {"phase": "Odd"}}`)),
	} {
		assert.True(t, apierrors.IsInvalid(err), "%s: %v", name, err)
	}
	assert.ErrorContains(t, apply(c, widget(t, "new", "{stale: 1}"), "me"), "field not declared in schema")

	stricter := parse(t, definition(`{type: object, properties: {size: {type: integer, minimum: 10}}}`))
	require.NoError(t, c.Patch(ctx, stricter, client.Merge))
	assert.NoError(t, c.Status().Patch(ctx, w, merge(`{"status": {"phase": "Done"}}`)), "an unchanged value may stay invalid")
	assert.ErrorContains(t, c.Patch(ctx, w, merge(`{"spec": {"size": 4}}`)), "greater than or equal to 10")
}

func TestApplyMergesByListType(t *testing.T) {
	_, c, _ := attach(t, definition(`{type: object, properties: {set: {type: array, x-kubernetes-list-type: set, items: {type: string}},
		atomic: {type: array, items: {type: string}}}}`))
	a, b := widget(t, "w", "{set: [a], atomic: [a]}"), widget(t, "w", "{set: [b]}")
	a.SetFinalizers([]string{"example.com/a"})
	b.SetFinalizers([]string{"example.com/b"})
	b.SetAPIVersion("example.com/v2")
	require.NoError(t, apply(c, a, "a"))
	require.NoError(t, apply(c, b, "b"))
	assert.Equal(t, map[string]any{"set": []any{"a", "b"}, "atomic": []any{"a"}}, b.Object["spec"])
	assert.Len(t, b.GetFinalizers(), 2)
	assert.True(t, apierrors.IsConflict(apply(c, widget(t, "w", "{atomic: [b]}"), "b")))
}

func TestSelectableFields(t *testing.T) {
	_, c, _ := attach(t, crd)
	list := new(unstructured.UnstructuredList)
	list.SetAPIVersion("example.com/v1")
	list.SetKind("WidgetList")
	watcher, err := c.Watch(ctx, list, client.MatchingFields{"spec.owner": "b"})
	require.NoError(t, err)
	defer watcher.Stop()
	for _, w := range []*unstructured.Unstructured{widget(t, "a", "{owner: a}"), widget(t, "none", "{}"), widget(t, "b", "{owner: b}")} {
		require.NoError(t, c.Create(ctx, w))
	}
	assert.Equal(t, "b", (<-watcher.ResultChan()).Object.(client.Object).GetName())
	for owner, name := range map[string]string{"a": "a", "": "none"} {
		require.NoError(t, c.List(ctx, list, client.MatchingFields{"spec.owner": owner}))
		require.Len(t, list.Items, 1)
		assert.Equal(t, name, list.Items[0].GetName())
	}
	assert.ErrorContains(t, c.List(ctx, list, client.MatchingFields{"spec.size": "3"}), "field label not supported")
}

func TestUnusableSchemasAreRefused(t *testing.T) {
	_, c, _ := attach(t)
	for schema, want := range map[string]string{
		`{$ref: "#/definitions/a"}`:                      "spec: $ref is not supported",
		`{type: array, items: {anyOf: [{$ref: "#/a"}]}}`: "$ref is not supported",
		`{type: string, pattern: "("}`:                   "regular expression",
		`{type: object, properties: 1}`:                  "openAPIV3Schema",
	} {
		err := c.Create(ctx, parse(t, definition(schema)))
		assert.True(t, apierrors.IsInvalid(err), "%v", err)
		assert.ErrorContains(t, err, want)
	}
}

func TestPackageKubeWarnsOnceOfRules(t *testing.T) {
	k, err := kube.New(sim.Config{})
	require.NoError(t, err)
	c, warned := listen(t, k.RESTConfig())
	require.NoError(t, c.Create(ctx, parse(t, crd)))
	w := widget(t, "w", "{owner: a}")
	require.NoError(t, c.Create(ctx, w))
	w.Object["spec"] = map[string]any{"owner": "b"}
	require.NoError(t, c.Update(ctx, w))
	require.Len(t, *warned, 1)
	assert.Contains(t, (*warned)[0], "CEL rules (x-kubernetes-validations) of widgets.example.com are not checked")
}

func TestStricterSchemaToleratesOnlyUnchangedValues(t *testing.T) {
	const (
		short = `{type: string, maxLength: 1}`
		item  = `{type: object, properties: {a: ` + short + `, b: {type: integer}}}`
		keyed = `{type: array, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [b], items: ` + item + `}`
	)
	for _, test := range []struct {
		schema, old, updated string
		accepted             bool
	}{
		{item, `{a: long}`, `{a: long, b: 1}`, true},
		{item, `{a: long}`, `{a: other}`, false},
		{`{type: object, additionalProperties: ` + short + `}`, `{a: long}`, `{a: other}`, false},
		{`{type: array, maxItems: 1, items: {type: integer}}`, `[1, 2]`, `[3, 4]`, false},
		{`{type: object, required: [a], properties: {a: {type: string}, b: {type: integer}}}`, `{b: 1}`, `{b: 2}`, false},
		{`{type: array, items: ` + short + `}`, `[long]`, `[long, a]`, false},
		{keyed, `[{a: long, b: 1}]`, `[{b: 0}, {a: long, b: 1}]`, true},
		{keyed, `[{a: long, b: 1}]`, `[{a: long, b: 2}]`, false},
	} {
		_, c, _ := attach(t, definition(`{x-kubernetes-preserve-unknown-fields: true}`))
		w := widget(t, "w", test.old)
		require.NoError(t, c.Create(ctx, w))
		require.NoError(t, c.Patch(ctx, parse(t, definition(test.schema)), client.Merge))
		w.SetLabels(map[string]string{"a": "b"})
		require.NoError(t, c.Update(ctx, w), test)
		w.Object["spec"] = widget(t, "w", test.updated).Object["spec"]
		err := c.Update(ctx, w)
		assert.Equal(t, !test.accepted, apierrors.IsInvalid(err), "%v: %v", test, err)
	}
}

func TestStatusWriteChecksOnlyTheStatus(t *testing.T) {
	loose := definition(`{type: integer}`)
	_, c, _ := attach(t, loose)
	w := widget(t, "w", "null")
	require.NoError(t, c.Create(ctx, w))
	require.NoError(t, c.Patch(ctx, parse(t, strings.ReplaceAll(loose, "openAPIV3Schema: {", "openAPIV3Schema: {required: [spec], ")), client.Merge))
	assert.NoError(t, c.Status().Patch(ctx, w, client.RawPatch(types.MergePatchType, []byte(`{"status": {"phase": "Done"}}`))))
}

func TestRulesAreNotEvaluatedAfterAdmissionFails(t *testing.T) {
	k, c, _ := attach(t, definition(`{type: integer, x-kubernetes-validations: [{rule: self > 0}]}`))
	evaluations := 0
	k.Handler().(*httpapi.Server).CompileRules = func([]byte) (httpapi.Rules, error) {
		return func(_, _ map[string]any) field.ErrorList { evaluations++; return nil }, nil
	}
	assert.True(t, apierrors.IsInvalid(c.Create(ctx, widget(t, "Bad_Name", "1"))))
	assert.Zero(t, evaluations)

	w := widget(t, "w", "1")
	require.NoError(t, c.Create(ctx, w))
	w.SetResourceVersion("1")
	assert.True(t, apierrors.IsConflict(c.Update(ctx, w)))
	assert.Equal(t, 1, evaluations)
}
