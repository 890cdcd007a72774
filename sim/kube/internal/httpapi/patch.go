package httpapi

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"reflect"

	jsonpatch "github.com/evanphx/json-patch/v5"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/jobsim/jobsim/sim/kube/internal/objects"
)

// patchTypes returns the media types of the patches that the resource accepts.
func (r *resource) patchTypes() []string {
	accepted := []string{string(types.JSONPatchType), string(types.MergePatchType), string(types.ApplyYAMLPatchType)}
	if !r.custom {
		accepted = append(accepted, string(types.StrategicMergePatchType))
	}
	return accepted
}

func (r *request) patch() (*response, error) {
	mediaType, err := r.mediaType(r.patchTypes()...)
	patchType, opts := types.PatchType(mediaType), new(metav1.PatchOptions)
	if err := cmp.Or(err, r.options(opts), invalidOptions("PatchOptions", validation.ValidatePatchOptions(opts, patchType))); err != nil {
		return nil, err
	}
	old, err := r.existing()
	if patchType == types.ApplyYAMLPatchType && (err == nil || r.subresource == "") {
		return r.apply(old, opts)
	}
	if err != nil {
		return nil, err
	}
	data, err := encode(objects.WithKind(old, r.gvk))
	if err != nil {
		return nil, err
	}
	if data, err = r.patched(data, patchType); err != nil {
		return nil, err
	}
	o, err := r.decodePatched(data, opts)
	if err != nil {
		return nil, err
	}
	return r.replace(old, o, opts.DryRun)
}

// patched applies the patch in the request body to data, the JSON form of an object.
func (r *request) patched(data []byte, patchType types.PatchType) (result []byte, err error) {
	defer func() {
		if p := recover(); p != nil { // strategicpatch panics if a merge key is not a scalar
			err = badRequest(fmt.Errorf("invalid patch: %v", p))
		}
	}()
	switch patchType {
	case types.MergePatchType:
		result, err = jsonpatch.MergePatch(data, r.body)
		return result, badRequest(err)
	case types.StrategicMergePatchType:
		var rules strategicpatch.LookupPatchMeta = untypedRules{root: true}
		if o := objects.New(r.gvk); objects.IsBuiltin(o) {
			rules = strategicpatch.PatchMetaFromStruct{T: reflect.TypeOf(o).Elem()}
		}
		result, err = strategicpatch.StrategicMergePatchUsingLookupPatchMeta(data, r.body, rules)
		return result, badRequest(err)
	}
	operations, err := objects.DecodePatch(r.body)
	if err != nil {
		return nil, badRequest(err)
	}
	result, err = objects.ApplyPatch(data, operations, maxBody)
	if err != nil {
		return nil, Failure(http.StatusUnprocessableEntity, metav1.StatusReasonInvalid, "%v", err)
	}
	return result, nil
}

// untypedRules tells a strategic merge patch how to merge a CustomResourceDefinition or an APIService, for which
// client-go has no Go type. Lists in the metadata are merged, and all other lists are replaced.
type untypedRules struct{ root bool }

// LookupPatchMetadataForStruct returns the strategic merge rules for the field named key. The object's top-level metadata
// follows the rules of ObjectMeta. Other fields have no special rules.
func (u untypedRules) LookupPatchMetadataForStruct(key string) (strategicpatch.LookupPatchMeta, strategicpatch.PatchMeta, error) {
	if u.root && key == "metadata" {
		return strategicpatch.PatchMetaFromStruct{T: reflect.TypeFor[metav1.ObjectMeta]()}, strategicpatch.PatchMeta{}, nil
	}
	return untypedRules{}, strategicpatch.PatchMeta{}, nil
}

// LookupPatchMetadataForSlice returns no merge strategy, so a strategic merge patch replaces the whole list.
func (untypedRules) LookupPatchMetadataForSlice(string) (strategicpatch.LookupPatchMeta, strategicpatch.PatchMeta, error) {
	return untypedRules{}, strategicpatch.PatchMeta{}, nil
}

// Name implements [strategicpatch.LookupPatchMeta]. It returns a generic type name, because there is no Go type.
func (untypedRules) Name() string { return "object" }

// decodePatched decodes the result of a patch.
func (r *request) decodePatched(data []byte, opts *metav1.PatchOptions) (objects.Object, error) {
	if len(data) > maxBody {
		return nil, errTooLarge
	}
	o, err := r.decode(data, opts.FieldValidation)
	if err != nil && o == nil {
		invalid := field.Invalid(field.NewPath("patch"), field.OmitValueType{}, err.Error())
		return nil, apierrors.NewInvalid(r.gvk.GroupKind(), r.key.Name, field.ErrorList{invalid})
	}
	return o, err
}

// apply carries out a server-side apply. old is nil if the object does not exist.
func (r *request) apply(old objects.Object, opts *metav1.PatchOptions) (*response, error) {
	config := new(unstructured.Unstructured)
	if err := yaml.Unmarshal(r.body, &config.Object); err != nil {
		return nil, badRequest(err)
	}
	if config.GroupVersionKind() != r.gvk {
		return nil, badRequest(errors.New("an apply patch must have apiVersion " + r.gvk.GroupVersion().String() + " and kind " + r.gvk.Kind))
	}
	config.SetName(cmp.Or(config.GetName(), r.key.Name))
	if r.has("status") {
		objects.RestrictConfig(config, r.subresource)
	}
	applied, err := r.manager().Apply(old, config, opts.Force != nil && *opts.Force)
	if err != nil {
		return nil, err
	}
	data, err := encode(applied)
	if err != nil {
		return nil, err
	}
	o, err := r.decodePatched(data, opts)
	if err != nil {
		return nil, err
	}
	if old == nil && o.GetUID() != "" {
		return nil, apierrors.NewConflict(r.storage.GroupResource(), r.key.Name, errors.New("the patch has a UID, but the object does not exist"))
	}
	return r.save(old, o, opts.DryRun)
}
