// Package celrules evaluates the CEL rules of CustomResourceDefinitions (x-kubernetes-validations)
// with Kubernetes' own validator. Package kube must not import it, because CEL is slow to compile.
package celrules

import (
	"context"
	"encoding/json"

	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel/model"
	"k8s.io/apimachinery/pkg/util/validation/field"
	celconfig "k8s.io/apiserver/pkg/apis/cel"
	"k8s.io/apiserver/pkg/cel/common"

	"github.com/jobsim/jobsim/sim/kube/internal/httpapi"
)

// Compile compiles the rules in an openAPIV3Schema. A rule that does not compile fails whenever it
// applies to an object.
func Compile(openAPIV3Schema []byte) (httpapi.Rules, error) {
	var external apiextensionsv1.JSONSchemaProps
	var internal apiextensions.JSONSchemaProps
	if err := json.Unmarshal(openAPIV3Schema, &external); err != nil {
		return nil, err
	}
	if err := apiextensionsv1.Convert_v1_JSONSchemaProps_To_apiextensions_JSONSchemaProps(&external, &internal, nil); err != nil {
		return nil, err
	}
	structural, err := schema.NewStructural(&internal)
	if err != nil {
		return nil, err
	}
	validator := cel.NewValidator(structural, true, celconfig.PerCallLimit)
	return func(resource, old map[string]any) field.ErrorList {
		var before any // must stay nil for a new object: the validator treats a nil map as an existing object
		var options []cel.Option
		if old != nil {
			before = old
			options = append(options, cel.WithRatcheting(common.NewCorrelatedObject(resource, old, &model.Structural{Structural: structural})))
		}
		errs, _ := validator.Validate(context.Background(), nil, structural, resource, before, celconfig.RuntimeCELCostBudget, options...)
		return errs
	}, nil
}
