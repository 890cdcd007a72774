// Package kubectlcore holds the code that package kubectl shares with the steps of a Cluster
// document: patching an object, and kubectl's errors. The steps do not import package kubectl,
// because every test would then link it. Its use of text/template makes the linker keep all
// exported methods of a program.
package kubectlcore

import (
	"encoding/json"
	"errors"
	"reflect"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/k8s/patch"
)

// Fields returns the JSON fields of o.
func Fields(o jobsim.Object) (fields map[string]any, err error) {
	text, err := json.Marshal(o)
	if err != nil {
		return nil, err
	}
	err = patch.Decode(text, &fields)
	return fields, err
}

// An Edit changes the JSON fields of an object.
type Edit func(fields map[string]any) (map[string]any, error)

// Patch returns the Edit that kubectl patch makes to o. patchType is a key of [patch.Types]. The Edit
// drops each field that o's type lacks, and passes the field's path to onUnknown.
func Patch(o jobsim.Object, patchType string, text []byte, onUnknown func(field.Path) error) Edit {
	return func(fields map[string]any) (map[string]any, error) {
		fields, err := patch.Types[patchType](fields, text)
		if err != nil {
			return nil, err
		}
		for _, path := range field.DropUnknown("", fields, reflect.TypeOf(o)) {
			if err := onUnknown(path); err != nil {
				return nil, err
			}
		}
		return fields, nil
	}
}

// Apply edits the given fields of o, and returns them as a new object of the same type.
func (edit Edit) Apply(o jobsim.Object, fields map[string]any) (jobsim.Object, error) {
	fields, err := edit(fields)
	if refusal, ok := errors.AsType[*patch.Error](err); ok {
		return nil, refusedPatch(refusal)
	} else if err != nil {
		return nil, err
	}
	if _, wrongType := field.QuoteScalars(fields, reflect.TypeOf(o)); wrongType != nil {
		return nil, badRequest(wrongType)
	}
	text, err := json.Marshal(fields)
	if err != nil {
		return nil, err
	}
	edited := reflect.New(reflect.TypeOf(o).Elem()).Interface().(jobsim.Object)
	if err := json.Unmarshal(text, edited); err != nil {
		return nil, badRequest(err)
	}
	return edited, nil
}

// ReplaceWith returns a function for a cluster's Update method that overwrites the stored object with o.
func ReplaceWith(o jobsim.Object) func(stored jobsim.Object) {
	return func(stored jobsim.Object) { reflect.ValueOf(stored).Elem().Set(reflect.ValueOf(o).Elem()) }
}
