// Package missing tracks which of the objects that pods refer to do not exist. Every other object
// is assumed to exist. The package uses no other part of the cluster.
package missing

// These are the kinds of object that can be missing.
const (
	ServiceAccount        = "ServiceAccount"
	Secret                = "Secret"
	ConfigMap             = "ConfigMap"
	PersistentVolumeClaim = "PersistentVolumeClaim"
)

// A Ref names an object. An empty Namespace or Name matches any value.
type Ref struct{ Kind, Namespace, Name string }

// A Set says which objects are missing. In the zero Set, none is.
type Set struct {
	missing  map[Ref]bool
	onCreate []func(Ref)
}

// IsEmpty reports whether no object has ever been declared missing.
func (s *Set) IsEmpty() bool { return len(s.missing) == 0 }

// Has reports whether the object is missing. The most specific entry decides.
func (s *Set) Has(kind, namespace, name string) bool {
	for _, r := range [...]Ref{{kind, namespace, name}, {kind, "", name}, {kind, namespace, ""}, {kind, "", ""}} {
		if missing, ok := s.missing[r]; ok {
			return missing
		}
	}
	return false
}

// Put declares that the objects that r matches are missing, or that they exist.
func (s *Set) Put(r Ref, missing bool) {
	if s.missing == nil {
		s.missing = map[Ref]bool{}
	}
	s.missing[r] = missing
	if !missing {
		for _, f := range s.onCreate {
			f(r)
		}
	}
}

// OnCreate arranges for f to be called after objects have been declared to exist.
func (s *Set) OnCreate(f func(Ref)) { s.onCreate = append(s.onCreate, f) }
