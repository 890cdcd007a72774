package httpapi

import (
	"encoding/json"
	"fmt"
	"slices"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/jobsim/jobsim/sim/kube/internal/crdschema"
	"github.com/jobsim/jobsim/sim/kube/internal/objects"
)

// Rules returns the violations of a schema's CEL rules in a custom resource, which replaces old.
// old is nil if the resource is new.
type Rules func(resource, old map[string]any) field.ErrorList

// definition holds the parsed schemas of a CustomResourceDefinition.
type definition struct {
	schemas map[schema.GroupVersionKind]*crdschema.Schema
	sources map[schema.GroupVersionKind]json.RawMessage
	rules   map[schema.GroupVersionKind]Rules // compiled on first use
	// types returns the type information that server-side apply uses to merge objects.
	types func() (managedfields.TypeConverter, error)
	// converts reports whether the CustomResourceDefinition's conversion strategy is Webhook.
	converts bool
}

// parseSchemas parses the OpenAPI schema of each version of the CustomResourceDefinition, and stores the results in
// c.definition. It returns an error if the server cannot use one of the schemas.
func (c *crdSpec) parseSchemas() error {
	d := &definition{
		schemas: map[schema.GroupVersionKind]*crdschema.Schema{}, sources: map[schema.GroupVersionKind]json.RawMessage{},
		rules: map[schema.GroupVersionKind]Rules{}, converts: c.Conversion.Strategy == "Webhook",
	}
	for i, v := range c.Versions {
		s, err := crdschema.Parse(v.Schema.OpenAPIV3Schema)
		if err != nil {
			path := field.NewPath("spec", "versions").Index(i).Child("schema", "openAPIV3Schema")
			return apierrors.NewInvalid(schema.GroupKind{Group: CRDs.Group, Kind: crdKind}, c.storage.GroupResource().String(),
				field.ErrorList{field.Invalid(path, field.OmitValueType{}, err.Error())})
		}
		gvk := schema.GroupVersionKind{Group: c.Group, Version: v.Name, Kind: c.Names.Kind}
		d.schemas[gvk], d.sources[gvk] = s, v.Schema.OpenAPIV3Schema
	}
	d.types = sync.OnceValues(func() (managedfields.TypeConverter, error) { return crdschema.MergeTypes(d.schemas) })
	c.definition = d
	return nil
}

// normalize prunes and defaults o if it is a custom resource, and returns its unknown fields.
func (r *request) normalize(o objects.Object) (unknown []error) {
	u, ok := o.(*unstructured.Unstructured)
	if !ok || !r.custom {
		return nil
	}
	s := r.definition.schemas[r.gvk]
	for _, path := range s.Prune(u.Object) {
		unknown = append(unknown, fmt.Errorf("unknown field %q", path))
	}
	s.Default(u.Object)
	return unknown
}

// mergeTypes returns the type information that server-side apply needs for a custom resource. It
// returns nil for a built-in kind, or if the information cannot be derived from the schema.
func (r *request) mergeTypes() managedfields.TypeConverter {
	if !r.custom {
		return nil
	}
	types, err := r.definition.types()
	if err != nil {
		r.warnOnce(fmt.Sprintf("server-side apply replaces the lists of %s as a whole: %v", r.storage.GroupResource(), err))
	}
	return types
}

// validateCustom returns an error if o is a custom resource that violates its schema or CEL rules.
// o replaces old, which is nil if o is new.
func (r *request) validateCustom(old, o objects.Object) error {
	if !r.custom {
		return nil
	}
	d := r.definition
	name := r.storage.GroupResource()
	r.warnOfConversion()
	content := objects.WithKind(o, r.gvk).(*unstructured.Unstructured).Object
	var before map[string]any
	if old != nil {
		stored, err := objects.As(old, o)
		if err != nil {
			return err
		}
		r.normalize(stored)
		before = objects.WithKind(stored, r.gvk).(*unstructured.Unstructured).Object
	}
	validate := d.schemas[r.gvk].Validate
	if r.subresource == "status" {
		validate = d.schemas[r.gvk].ValidateStatus
	}
	errs := validate(content, before)
	switch {
	case !d.schemas[r.gvk].HasRules: // the other cases are about CEL rules
	case r.server.CompileRules == nil:
		r.warnOnce(fmt.Sprintf("the CEL rules (x-kubernetes-validations) of %s are not checked, so jobsim may accept an object that Kubernetes refuses: "+
			"to check them, create the cluster with package sim/kube/simenv", name))
	case slices.ContainsFunc(errs, blocksRules):
		errs = append(errs, field.Invalid(nil, nil, "some validation rules were not checked because the object was invalid; correct the existing errors to complete validation"))
	default:
		if d.rules[r.gvk] == nil {
			rules, err := r.server.CompileRules(d.sources[r.gvk])
			if err != nil {
				return fmt.Errorf("the CEL rules of %s cannot be compiled: %w", name, err)
			}
			d.rules[r.gvk] = rules
		}
		errs = append(errs, d.rules[r.gvk](content, before)...)
	}
	return r.invalid(o, errs)
}

// blocksRules reports whether the schema violation e prevents the evaluation of CEL rules, which
// rely on the types and sizes in the schema.
func blocksRules(e *field.Error) bool {
	return slices.Contains([]field.ErrorType{
		field.ErrorTypeNotSupported, field.ErrorTypeRequired, field.ErrorTypeTooLong, field.ErrorTypeTooMany, field.ErrorTypeTypeInvalid,
	}, e.Type)
}

// warnOfConversion warns if the request would need a conversion webhook.
func (r *request) warnOfConversion() {
	if r.custom && r.definition.converts && r.gvk.Version != r.storage.Version {
		r.warnOnce(fmt.Sprintf("the conversion webhook of %s is not called: all versions of an object have the same fields", r.storage.GroupResource()))
	}
}

// warnOnce adds a warning to the response, unless the server has sent the same warning before.
func (r *request) warnOnce(text string) {
	if s := r.server; !s.warned[text] {
		s.warned[text] = true
		s.Warn(text)
	}
}
