package httpapi

import (
	"maps"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/jobsim/jobsim/sim/kube/internal/objects"
	"github.com/jobsim/jobsim/sim/kube/internal/storage"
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
	// Clear the fields that a server sets, in case crd was read from a cluster.
	o.SetResourceVersion("")
	o.SetUID("")
	delete(o.Object, "status")
	spec, err := parseCRD(o)
	return &SharedCRD{object: o, spec: spec}, err
}

// InstallShared adds a parsed CustomResourceDefinition to the server. It is fast even for a large schema, because it
// neither copies nor parses the spec.
func (s *Server) InstallShared(crd *SharedCRD) error {
	return s.do(func(store Store) error {
		// The store copies the objects that it creates, so create the object without its spec and attach the spec later.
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
		// Fill the cache of parsed definitions, so that the server does not parse this one again.
		if s.parsed == nil {
			s.parsed = map[*storage.Row][]*resource{}
		}
		for _, row := range rows.List(storage.Selector{}) {
			if row.Key == storage.KeyOf(created) {
				s.parsed[row] = crd.spec.resources()
			}
		}
		return nil
	})
}
