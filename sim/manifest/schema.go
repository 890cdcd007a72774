package manifest

import (
	_ "embed"
	"fmt"
	"strings"
	"sync"
)

// These embedded tables list the types and fields of the Kubernetes API. The first lines of each
// file explain its format. The largest table is generated; see internal/conformance/schema.
var (
	//go:embed known/kubernetes.txt
	kubernetesTable string
	//go:embed known/extensions-v1beta1.txt
	oldGroupTable string
	//go:embed known/cronjobs.txt
	oldCronJobsTable string
	//go:embed known/policies.txt
	policiesTable string
)

// shape is the category of JSON value that a type accepts, such as object, list or string.
type shape uint8

const (
	isObject shape = iota // fields are in knownType.fields
	isList                // elements have type knownType.elem
	isMap                 // keys are strings, and values have type knownType.elem
	isString
	isBool
	isInt32
	isInt64
	isIntOrString
	isQuantity
	isTime
	isAny
)

// shapes maps the primitive type names in the embedded API schema to the JSON values they accept.
var shapes = map[string]shape{
	"string": isString, "bool": isBool, "int32": isInt32, "int64": isInt64,
	"intOrString": isIntOrString, "quantity": isQuantity, "time": isTime, "any": isAny,
}

// knownType is the schema of a Kubernetes API type, against which manifests are validated.
type knownType struct {
	// name is the Go name of the type, such as v1.PodSpec or []string, as it appears in the API
	// server's messages.
	name   string
	shape  shape
	elem   *knownType
	fields map[string]knownField
}

// knownField is a field of an API type. goPath is the field's name, prefixed with the embedded
// struct that declares it, if any: "ProbeHandler.httpGet".
type knownField struct {
	goPath string
	typ    *knownType
}

// knownTypes maps the names of Kubernetes API types, such as v1.PodSpec, to their schemas.
type knownTypes map[string]*knownType

// schemaTypes returns the schemas of the Kubernetes API types. It parses them on first use.
var schemaTypes = sync.OnceValue(func() knownTypes {
	return readTables(kubernetesTable, oldGroupTable, oldCronJobsTable, policiesTable)
})

// readTables parses API tables, whose types may refer to each other. It panics if a type is used
// but not defined, because the tables are embedded and that would be a bug.
func readTables(tables ...string) knownTypes {
	types := knownTypes{}
	for name, kind := range shapes {
		types[name] = &knownType{name: name, shape: kind}
	}
	defined := map[string]bool{}
	for line := range strings.Lines(strings.Join(tables, "")) {
		words := strings.Fields(line)
		if words[0] == "#" {
			continue
		}
		defined[words[0]] = true
		types.define(types.named(words[0]), words[1:])
	}
	for name, t := range types {
		if t.shape == isObject && !defined[name] {
			panic(fmt.Sprintf("manifest: the tables of known fields lack the type %s", name))
		}
	}
	return types
}

// define fills in a type from its line in a schema file: either "= TYPE" or a list of fields.
func (k knownTypes) define(t *knownType, words []string) {
	if len(words) == 2 && words[0] == "=" {
		under := k.expression(words[1])
		t.shape, t.elem = under.shape, under.elem
		return
	}
	t.fields = make(map[string]knownField, len(words))
	for _, word := range words {
		path, typ, _ := strings.Cut(word, ":")
		name := path[strings.LastIndexByte(path, '.')+1:]
		t.fields[name] = knownField{goPath: path, typ: k.expression(typ)}
	}
}

// expression returns the schema for a type expression: []T, map[K]T or a type name.
func (k knownTypes) expression(s string) *knownType {
	t := k.named(s)
	if elem, ok := strings.CutPrefix(s, "[]"); ok {
		t.shape, t.elem = isList, k.expression(elem)
	} else if strings.HasPrefix(s, "map[") {
		_, elem, _ := strings.Cut(s, "]")
		t.shape, t.elem = isMap, k.expression(elem)
	}
	return t
}

// named returns the type with the given name. It creates a placeholder if the type's definition has
// not been read yet.
func (k knownTypes) named(name string) *knownType {
	t, ok := k[name]
	if !ok {
		t = &knownType{name: name}
		k[name] = t
	}
	return t
}
