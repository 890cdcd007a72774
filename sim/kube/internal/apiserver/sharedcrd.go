package apiserver

import (
	"maps"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/jobsim/jobsim/sim/kube/internal/objects"
	"github.com/jobsim/jobsim/sim/kube/internal/table"
)

// A SharedCRD is a CustomResourceDefinition that is parsed and compiled once for many servers. Those
// servers must not serve requests at the same time.
type SharedCRD struct {
	object *unstructured.Unstructured
	spec   *crdSpec
}

// NewSharedCRD validates and parses a CustomResourceDefinition.
func NewSharedCRD(crd objects.Object) (*SharedCRD, error) {
	o := new(unstructured.Unstructured)
	if err := objects.Convert(crd, o); err != nil {
		return nil, err
	}
	o.SetGroupVersionKind(CRDs.GroupVersion().WithKind(crdKind))
	o.SetResourceVersion("")
	o.SetUID("")
	delete(o.Object, "status")
	spec, err := parseCRD(o)
	return &SharedCRD{object: o, spec: spec}, err
}

// InstallShared creates a CustomResourceDefinition, in a time that does not depend on its schema.
func (s *Server) InstallShared(crd *SharedCRD) error {
	return s.do(func(store Store) error {
		// The store copies the objects that it creates, so the spec is added afterwards.
		header := &unstructured.Unstructured{Object: maps.Clone(crd.object.Object)}
		delete(header.Object, "spec")
		header = header.DeepCopy()
		if err := crd.spec.setStatus(header, store.Sim().Now()); err != nil {
			return err
		}
		created, err := store.Create(CRDs, header, nil)
		if err != nil {
			return err
		}
		created.(*unstructured.Unstructured).Object["spec"] = crd.object.Object["spec"]
		rows := store.Table(CRDs)
		rows.Amend(created)
		if s.parsed == nil {
			s.parsed = map[*table.Row][]*resource{}
		}
		for _, row := range rows.List(table.Selector{}) {
			if row.Key == table.KeyOf(created) {
				s.parsed[row] = crd.spec.resources()
			}
		}
		return nil
	})
}
