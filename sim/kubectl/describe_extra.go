package kubectl

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/pod"
)

// extraOf returns the fields of a pod spec that jobsim stores but does not simulate.
func extraOf(s *pod.Spec) pod.ExtraSpec { return field.ValueOr(s.Extra, pod.ExtraSpec{}) }

func isTrue(b *bool) bool { return field.ValueOr(b, false) }

// ports writes one line that lists a container's ports. The function number selects the container
// port or the host port.
func (w *describeWriter) ports(title string, ports []pod.ContainerPort, number func(pod.ContainerPort) int32) {
	texts := make([]string, len(ports))
	for i, p := range ports {
		texts[i] = fmt.Sprintf("%d/%s", number(p), p.Protocol)
		if p.Name != "" {
			texts[i] += " (" + p.Name + ")"
		}
	}
	if len(ports) > 1 {
		title += "s"
	}
	w.line(2, "%s:\t%s", title, orNone(strings.Join(texts, ", ")))
}

func (w *describeWriter) envFrom(sources []pod.EnvFromSource) {
	if len(sources) > 0 {
		w.line(2, "Environment Variables from:")
	}
	for _, s := range sources {
		kind, ref := "ConfigMap", cmp.Or(s.ConfigMapRef, s.SecretRef, &pod.EnvReference{})
		if s.ConfigMapRef == nil {
			kind = "Secret"
		}
		if s.Prefix != "" {
			kind += " with prefix '" + s.Prefix + "'"
		}
		w.line(3, "%s\t%s\tOptional: %t", ref.Name, kind, isTrue(ref.Optional))
	}
}

// envSource writes an environment variable that uses valueFrom. Unlike kubectl, it does not compute
// the value of a resourceFieldRef.
func (w *describeWriter) envSource(e *pod.EnvVar, fieldOf func(string) string) {
	switch s := e.ValueFrom; {
	case s.FieldRef != nil:
		w.line(3, "%s:\t%s (%s:%s)", e.Name, fieldOf(s.FieldRef.FieldPath), s.FieldRef.APIVersion, s.FieldRef.FieldPath)
	case s.ResourceFieldRef != nil:
		w.line(3, "%s:\t (%s)", e.Name, s.ResourceFieldRef.Resource)
	case s.SecretKeyRef != nil:
		r := s.SecretKeyRef
		w.line(3, "%s:\t<set to the key '%s' in secret '%s'>\tOptional: %t", e.Name, r.Key, r.Name, isTrue(r.Optional))
	case s.ConfigMapKeyRef != nil:
		r := s.ConfigMapKeyRef
		w.line(3, "%s:\t<set to the key '%s' of config map '%s'>\tOptional: %t", e.Name, r.Key, r.Name, isTrue(r.Optional))
	}
}

func (w *describeWriter) mounts(mounts []pod.VolumeMount) {
	if len(mounts) == 0 {
		w.line(2, "Mounts:\t<none>")
		return
	}
	w.line(2, "Mounts:")
	byPath := func(a, b pod.VolumeMount) int { return strings.Compare(a.MountPath, b.MountPath) }
	for _, m := range slices.SortedFunc(slices.Values(mounts), byPath) {
		flags := "rw"
		if m.ReadOnly {
			flags = "ro"
		}
		if m.SubPath != "" {
			flags += fmt.Sprintf(",path=%q", m.SubPath)
		}
		w.line(3, "%s from %s (%s)", m.MountPath, m.Name, flags)
	}
}

func (w *describeWriter) volumes(indent string, volumes []pod.Volume) {
	if len(volumes) == 0 {
		w.line(0, "%sVolumes:\t<none>", indent)
		return
	}
	w.line(0, "%sVolumes:", indent)
	for i := range volumes {
		w.line(1, "%s%s:", indent[:len(indent)/2], volumes[i].Name)
		w.volumeSource(&volumes[i])
	}
}

// volumeSource describes the common volume types as kubectl does. For other types, it prints a hint
// to use -o yaml.
func (w *describeWriter) volumeSource(v *pod.Volume) {
	row := func(title string, value any) { w.line(2, "%s:\t%v", title, value) }
	switch {
	case v.EmptyDir != nil:
		row("Type", "EmptyDir (a temporary directory that shares a pod's lifetime)")
		row("Medium", v.EmptyDir.Medium)
		row("SizeLimit", cmp.Or(string(v.EmptyDir.SizeLimit), "<unset>"))
	case v.HostPath != nil:
		row("Type", "HostPath (bare host directory volume)")
		row("Path", v.HostPath.Path)
		row("HostPathType", field.ValueOr(v.HostPath.Type, "<none>"))
	case v.Secret != nil:
		row("Type", "Secret (a volume populated by a Secret)")
		row("SecretName", v.Secret.SecretName)
		row("Optional", isTrue(v.Secret.Optional))
	case v.ConfigMap != nil:
		row("Type", "ConfigMap (a volume populated by a ConfigMap)")
		row("Name", v.ConfigMap.Name)
		row("Optional", isTrue(v.ConfigMap.Optional))
	case v.PersistentVolumeClaim != nil:
		row("Type", "PersistentVolumeClaim (a reference to a PersistentVolumeClaim in the same namespace)")
		row("ClaimName", v.PersistentVolumeClaim.ClaimName)
		row("ReadOnly", v.PersistentVolumeClaim.ReadOnly)
	case v.NFS != nil:
		row("Type", "NFS (an NFS mount that lasts the lifetime of a pod)")
		row("Server", v.NFS.Server)
		row("Path", v.NFS.Path)
		row("ReadOnly", v.NFS.ReadOnly)
	default:
		row("Type", "<see kubectl get -o yaml>")
	}
}
