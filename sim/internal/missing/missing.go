// Package missing tracks which of the objects that pods refer to do not exist. Every other object
// is assumed to exist. The package also holds the ServiceAccount admission plugin.
package missing

import "maps"

// These are the kinds of object that can be missing.
const (
	ServiceAccount        = "ServiceAccount"
	Secret                = "Secret"
	ConfigMap             = "ConfigMap"
	PersistentVolumeClaim = "PersistentVolumeClaim"
)

// A Ref names an object. An empty Namespace or Name matches any value.
type Ref struct{ Kind, Namespace, Name string }

// Covers reports whether r matches every object that other matches.
func (r Ref) Covers(other Ref) bool {
	return r.Kind == other.Kind && (r.Namespace == "" || r.Namespace == other.Namespace) && (r.Name == "" || r.Name == other.Name)
}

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

// Put declares that the objects that r matches are missing, or that they exist. It replaces the
// entries that r covers.
func (s *Set) Put(r Ref, missing bool) {
	if s.missing == nil {
		s.missing = map[Ref]bool{}
	}
	if r.Namespace == "" || r.Name == "" {
		maps.DeleteFunc(s.missing, func(old Ref, _ bool) bool { return r.Covers(old) })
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
