package pod

import (
	"cmp"
	"slices"

	"github.com/jobsim/jobsim/internal/k8s/image"
	"github.com/jobsim/jobsim/internal/util/clone"
)

// A filler applies API defaults to a struct that may be shared with a pod template. In the first
// pass it only sets missing if a default is absent. In the second pass, with writes set, it stores
// the defaults in a copy.
type filler struct{ writes, missing bool }

// filled applies the defaults that fill sets, without modifying *p. It returns p if no default is
// missing, and otherwise a deep copy with the defaults.
func filled[T any](p *T, fill func(*T, *filler)) *T {
	if p == nil {
		return nil
	}
	var f filler
	if fill(p, &f); !f.missing {
		return p
	}
	p, f.writes = clone.Of(p), true
	fill(p, &f)
	return p
}

// set stores the default value in *to if f.writes is true. In either case, it sets f.missing if *to
// differed from value.
func set[T comparable](f *filler, to *T, value T) {
	if *to == value {
		return
	}
	f.missing = true
	if f.writes {
		*to = value
	}
}

func (f *filler) text(to *string, value string) { set(f, to, cmp.Or(*to, value)) }

// pointer defaults a nil pointer field to value.
func pointer[T any](f *filler, to **T, value T) {
	if *to == nil {
		set(f, to, new(value))
	}
}

// resources rounds each quantity in list up to a multiple of 0.001.
func (f *filler) resources(list ResourceList) {
	for name, q := range list {
		if set(f, &q, q.roundUp()); f.writes {
			list[name] = q
		}
	}
}

// fill applies the defaults of upstream's SetDefaults_PodSpec, except for the fields with a
// "default" tag.
func (e *ExtraSpec) fill(f *filler) {
	f.text(&e.ServiceAccountName, e.DeprecatedServiceAccount)
	set(f, &e.DeprecatedServiceAccount, e.ServiceAccountName)
	for i := range e.Volumes {
		e.Volumes[i].fill(f)
	}
	f.resources(e.Overhead)
	if e.Resources != nil {
		f.resources(e.Resources.Limits)
		f.resources(e.Resources.Requests)
	}
}

const defaultFileMode int32 = 0o644

func (v *Volume) fill(f *filler) {
	if *v == (Volume{Name: v.Name}) {
		pointer(f, &v.EmptyDir, EmptyDirVolume{})
	}
	if s := v.HostPath; s != nil {
		pointer(f, &s.Type, "")
	}
	if s := v.Secret; s != nil {
		pointer(f, &s.DefaultMode, defaultFileMode)
	}
	if s := v.ConfigMap; s != nil {
		pointer(f, &s.DefaultMode, defaultFileMode)
	}
	if s := v.DownwardAPI; s != nil {
		pointer(f, &s.DefaultMode, defaultFileMode)
		f.files(s.Items)
	}
	if s := v.Projected; s != nil {
		s.fill(f)
	}
	if s := v.Ephemeral; s != nil && s.VolumeClaimTemplate != nil {
		claim := &s.VolumeClaimTemplate.Spec
		pointer(f, &claim.VolumeMode, "Filesystem")
		f.resources(claim.Resources.Limits)
		f.resources(claim.Resources.Requests)
	}
	if s := v.Image; s != nil && s.PullPolicy == "" {
		f.text(&s.PullPolicy, defaultPullPolicy(s.Reference))
	}
}

func defaultPullPolicy(reference string) string {
	if image.IsLatest(reference) {
		return PullAlways
	}
	return PullIfNotPresent
}

func (v *ProjectedVolume) fill(f *filler) {
	pointer(f, &v.DefaultMode, defaultFileMode)
	for _, s := range v.Sources {
		if s.DownwardAPI != nil {
			f.files(s.DownwardAPI.Items)
		}
		if s.ServiceAccountToken != nil {
			pointer(f, &s.ServiceAccountToken.ExpirationSeconds, 3600)
		}
	}
}

func (f *filler) files(files []DownwardAPIFile) {
	for _, file := range files {
		f.selectors(file.FieldRef, file.ResourceFieldRef)
	}
}

func (f *filler) selectors(object *ObjectFieldSelector, resource *ResourceFieldSelector) {
	if object != nil {
		f.text(&object.APIVersion, "v1")
	}
	if resource != nil {
		set(f, &resource.Divisor, cmp.Or(resource.Divisor, "0"))
	}
}

func (s *EnvVarSource) fill(f *filler) {
	f.selectors(s.FieldRef, s.ResourceFieldRef)
	if s.FileKeyRef != nil {
		pointer(f, &s.FileKeyRef.Optional, false)
	}
}

func (e *ExtraContainer) fill(f *filler) {
	for i := range e.Ports {
		f.text(&e.Ports[i].Protocol, "TCP")
	}
}

func (l *Lifecycle) fill(f *filler) {
	for _, h := range [...]*LifecycleHandler{l.PostStart, l.PreStop} {
		if h != nil && h.HTTPGet != nil {
			f.text(&h.HTTPGet.Path, "/")
			f.text(&h.HTTPGet.Scheme, schemeHTTP)
		}
	}
}

// withHostPorts defaults each hostPort to its containerPort, for a pod on the host network. It
// returns a copy of containers if anything changes.
func withHostPorts(containers []Container) []Container {
	return replacing(containers, func(c *Container) **ExtraContainer { return &c.Extra }, func(e *ExtraContainer, f *filler) {
		for i, port := range e.Ports {
			set(f, &e.Ports[i].HostPort, cmp.Or(port.HostPort, port.ContainerPort))
		}
	})
}

// replacing applies API defaults, using fill, to the struct that fieldOf selects in each element of
// list. list may be shared with a template, so it returns a copy if an element changes.
func replacing[Item, T any](list []Item, fieldOf func(*Item) **T, fill func(*T, *filler)) []Item {
	copied := false
	for i := range list {
		old := *fieldOf(&list[i])
		next := filled(old, fill)
		if next == old {
			continue
		}
		if !copied {
			list, copied = slices.Clone(list), true
		}
		*fieldOf(&list[i]) = next
	}
	return list
}
