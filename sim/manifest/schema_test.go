package manifest

import (
	"reflect"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/pod"
)

func TestTablesAreComplete(t *testing.T) {
	for _, r := range readables {
		if r.typeName != "" {
			assert.Contains(t, schemaTypes(), r.typeName, "%s %s", r.apiVersion, r.kind)
		}
	}
	for what, name := range lists {
		assert.Contains(t, schemaTypes(), name, "%v", what)
	}
	for name, typ := range schemaTypes() {
		if typ.shape == isList || typ.shape == isMap {
			assert.NotNil(t, typ.elem, name)
		}
		assert.Equal(t, name, typ.name)
	}
}

// TestSimulatedFieldsAreKnown compares jobsim's Go types with the Kubernetes schema tables. Each Go field must be in
// the schema with the same type, so that any input that matches the schema can be decoded. The variable "younger"
// lists the fields that an old API version may lack.
func TestSimulatedFieldsAreKnown(t *testing.T) {
	younger := map[string][]string{"batch/v2alpha1": {"timeZone", "lastSuccessfulTime"}}
	version := ""
	var walk func(path string, simulated reflect.Type, typ *knownType)
	walk = func(path string, simulated reflect.Type, typ *knownType) {
		for simulated.Kind() == reflect.Pointer {
			simulated = simulated.Elem()
		}
		if simulated == reflect.TypeFor[pod.RawJSON]() {
			return
		}
		if typ.shape == isTime {
			assert.Equal(t, "time.Time", simulated.String(), path)
			return
		}
		if !assert.Equal(t, typ.shape, shapeOf(simulated), path) {
			return
		}
		switch typ.shape {
		case isList, isMap:
			walk(path+"[]", simulated.Elem(), typ.elem)
		case isObject:
			for name, inner := range field.JSONFields(simulated) {
				if typ.fields[name].typ == nil && slices.Contains(younger[version], name) {
					continue
				}
				if assert.Contains(t, typ.fields, name, path) {
					walk(path+"."+name, inner, typ.fields[name].typ)
				}
			}
		}
	}
	for _, r := range readables {
		if version = r.apiVersion; r.typeName != "" {
			walk(r.kind, r.simulated, schemaTypes()[r.typeName])
		}
	}
}

func shapeOf(t reflect.Type) shape {
	switch t {
	case reflect.TypeFor[pod.Quantity]():
		return isQuantity
	case reflect.TypeFor[pod.Port]():
		return isIntOrString
	}
	switch t.Kind() {
	case reflect.Slice:
		return isList
	case reflect.Map:
		return isMap
	case reflect.String:
		return isString
	case reflect.Bool:
		return isBool
	case reflect.Int32:
		return isInt32
	case reflect.Int64:
		return isInt64
	}
	return isObject
}

// TestWholePodSpecIsKept lists the pod spec fields that jobsim's Go types lack. Each is either set by the
// API server, or dropped by the API server because its feature gate is off by default.
func TestWholePodSpecIsKept(t *testing.T) {
	lacking := map[string]bool{}
	var walk func(ours reflect.Type, theirs *knownType)
	walk = func(ours reflect.Type, theirs *knownType) {
		switch ours = field.PointedTo(ours); {
		case field.IsOpaque(ours):
		case theirs.elem != nil:
			walk(ours.Elem(), theirs.elem)
		default:
			for name, f := range theirs.fields {
				if inner, ok := field.JSONFields(ours)[name]; ok {
					walk(inner, f.typ)
				} else {
					lacking[name] = true
				}
			}
		}
	}
	walk(reflect.TypeFor[pod.Spec](), schemaTypes()["v1.PodSpec"])
	assert.Equal(t, []string{
		"bindMountOptions", "defaultUser", "evictionResponders", "managedFields", "mode", "protocol", "schedulingGroup", "selfLink", "stopSignal", "user",
	}, field.Keys(lacking))
}

// The CronJob spec of batch/v2alpha1 has one field fewer than batch/v1beta1, because timeZone was added later.
func TestTableOfOldCronJobs(t *testing.T) {
	types := schemaTypes()
	beta, alpha := types["v1beta1.CronJobSpec"].fields, types["v2alpha1.CronJobSpec"].fields
	assert.Len(t, beta, 8)
	assert.Len(t, alpha, 7)
	assert.NotContains(t, alpha, "timeZone")
	assert.Equal(t, types["v2alpha1.CronJob"].fields, types["v2alpha1.ScheduledJob"].fields)
}

func TestReadTablesPanicsOnAMissingType(t *testing.T) {
	assert.PanicsWithValue(t, "manifest: the tables of known fields lack the type v1.B", func() { readTables("v1.A b:v1.B\n") })
}
