package httpapi

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/apimachinery/pkg/version"

	"github.com/jobsim/jobsim/sim/kube/internal/objects"
)

// CRDs is the resource of CustomResourceDefinitions.
var CRDs = schema.GroupVersionResource{Group: "apiextensions.k8s.io", Version: "v1", Resource: "customresourcedefinitions"}

const crdKind = "CustomResourceDefinition"

// crdSpec holds the fields of a CustomResourceDefinition's spec that the server uses.
type crdSpec struct {
	Group string `json:"group"`
	Scope string `json:"scope"`
	Names struct {
		Plural     string   `json:"plural"`
		Singular   string   `json:"singular,omitempty"`
		Kind       string   `json:"kind"`
		ShortNames []string `json:"shortNames,omitempty"`
		Categories []string `json:"categories,omitempty"`
	} `json:"names"`
	Versions []struct {
		Name         string `json:"name"`
		Served       bool   `json:"served"`
		Storage      bool   `json:"storage"`
		Subresources struct {
			Status *struct{} `json:"status"`
		} `json:"subresources"`
		Columns []column `json:"additionalPrinterColumns"`
		Schema  struct {
			OpenAPIV3Schema json.RawMessage `json:"openAPIV3Schema"`
		} `json:"schema"`
		SelectableFields []struct {
			JSONPath string `json:"jsonPath"`
		} `json:"selectableFields"`
	} `json:"versions"`
	Conversion struct {
		Strategy string `json:"strategy"`
	} `json:"conversion"`

	storage    schema.GroupVersionResource
	definition *definition
}

// parseCRD returns the spec of a valid CustomResourceDefinition.
func parseCRD(o objects.Object) (*crdSpec, error) {
	var crd struct {
		Spec   crdSpec `json:"spec"`
		Status struct {
			StoredVersions []string `json:"storedVersions"`
		} `json:"status"`
	}
	if err := objects.Convert(o, &crd); err != nil {
		return nil, badRequest(err)
	}
	spec := &crd.Spec
	path := field.NewPath("spec")
	stored := 0 // the number of versions that are marked as the storage version
	for _, v := range spec.Versions {
		if v.Storage {
			spec.storage = schema.GroupVersionResource{Group: spec.Group, Version: v.Name, Resource: spec.Names.Plural}
			stored++
		}
	}
	var invalid *field.Error
	switch {
	case o.GetName() != spec.Names.Plural+"."+spec.Group:
		invalid = field.Invalid(field.NewPath("metadata", "name"), o.GetName(), `must be spec.names.plural+"."+spec.group`)
	case !strings.Contains(spec.Group, "."):
		invalid = field.Invalid(path.Child("group"), spec.Group, "should be a domain with at least one dot")
	case spec.Names.Kind == "":
		invalid = field.Required(path.Child("names", "kind"), "")
	case spec.Scope != "Namespaced" && spec.Scope != "Cluster":
		invalid = field.NotSupported(path.Child("scope"), spec.Scope, []string{"Cluster", "Namespaced"})
	case stored != 1 || spec.storage.Version == "":
		invalid = field.Invalid(path.Child("versions"), field.OmitValueType{}, "must have exactly one version marked as storage version")
	default:
		// Keep the version that was first used for storage, because the existing objects are in that version's table.
		if used := crd.Status.StoredVersions; len(used) > 0 {
			spec.storage.Version = used[0]
		}
		return spec, spec.parseSchemas()
	}
	return nil, apierrors.NewInvalid(schema.GroupKind{Group: CRDs.Group, Kind: crdKind}, o.GetName(), field.ErrorList{invalid})
}

// resources returns the served versions, with the preferred one first.
func (c *crdSpec) resources() (served []*resource) {
	for _, v := range c.Versions {
		r := &resource{
			gvk: schema.GroupVersionKind{Group: c.Group, Version: v.Name, Kind: c.Names.Kind}, storage: c.storage,
			singular: cmp.Or(c.Names.Singular, strings.ToLower(c.Names.Kind)), shortNames: c.Names.ShortNames, categories: c.Names.Categories,
			namespaced: c.Scope == "Namespaced", custom: true, columns: v.Columns, definition: c.definition,
		}
		for _, f := range v.SelectableFields {
			r.selectable = append(r.selectable, strings.TrimPrefix(f.JSONPath, "."))
		}
		if v.Subresources.Status != nil {
			r.subresources = []string{"status"}
		}
		if v.Served {
			served = append(served, r)
		}
	}
	slices.SortFunc(served, func(a, b *resource) int { return version.CompareKubeAwareVersionStrings(b.gvk.Version, a.gvk.Version) })
	return served
}

// establish validates a CustomResourceDefinition and sets the status that clients wait for.
func establish(crd *unstructured.Unstructured, now time.Time) error {
	spec, err := parseCRD(crd)
	if err != nil {
		return err
	}
	return spec.setStatus(crd, now)
}

// setStatus gives the CustomResourceDefinition crd the status of an established definition. c is its parsed spec. The
// conditions date from crd's creation, or from now if crd has no creationTimestamp yet.
func (c *crdSpec) setStatus(crd *unstructured.Unstructured, now time.Time) error {
	since := cmp.Or(crd.GetCreationTimestamp(), metav1.NewTime(now))
	var status map[string]any
	err := objects.Convert(map[string]any{
		"acceptedNames": c.Names, "storedVersions": []string{c.storage.Version},
		"conditions": []metav1.Condition{
			{Type: "NamesAccepted", Status: metav1.ConditionTrue, Reason: "NoConflicts", LastTransitionTime: since},
			{Type: "Established", Status: metav1.ConditionTrue, Reason: "InitialNamesAccepted", LastTransitionTime: since},
		},
	}, &status)
	crd.Object["status"] = status
	return err
}

// installAll installs the CustomResourceDefinitions in a YAML or JSON stream, and returns how many it installed.
func (s *Server) installAll(data []byte) (n int, err error) {
	for documents := yaml.NewYAMLOrJSONDecoder(bytes.NewReader(data), 4096); ; {
		var document any
		if err := documents.Decode(&document); errors.Is(err, io.EOF) {
			return n, nil
		} else if err != nil {
			return n, err
		}
		if fields, _ := document.(map[string]any); fields["kind"] == crdKind {
			if err := s.do(func(store Store) error { return s.install(store, fields) }); err != nil {
				return n, err
			}
			n++
		}
	}
}

// install creates or updates the CustomResourceDefinition that has the given fields, as a client's request would.
func (s *Server) install(store Store, fields map[string]any) error {
	r := &request{Request: new(http.Request), resource: find(builtins(), CRDs), server: s, store: store}
	data, err := encode(fields)
	if err != nil {
		return err
	}
	crd, err := r.decode(data, "")
	if err != nil {
		return err
	}
	crd.SetResourceVersion("")
	crd.SetUID("")
	r.key.Name = crd.GetName()
	old := r.rows().Get(r.key)
	crd, err = r.restrict(old, crd)
	if err == nil {
		_, err = r.save(old, crd, nil)
	}
	return err
}
