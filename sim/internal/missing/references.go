package missing

import (
	"slices"

	"github.com/jobsim/jobsim/pod"
)

// A Visitor receives one reference to an object. If optional is nil, the object is required.
type Visitor func(kind, name string, optional *bool)

// References returns a pod's service account, and the objects that its environment variables and
// volumes refer to. It includes optional references, but not image pull secrets.
func References(namespace string, spec *pod.Spec) []Ref {
	refs := []Ref{{Kind: ServiceAccount, Namespace: namespace, Name: accountOf(spec)}}
	add := func(kind, name string, _ *bool) {
		refs = append(refs, Ref{Kind: kind, Namespace: namespace, Name: name})
	}
	for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
		VisitEnv(&c, add)
	}
	if spec.Extra != nil {
		for _, v := range spec.Extra.Volumes {
			VisitVolume(&v, add)
		}
	}
	return refs
}

// VisitEnv visits the references in a container's environment, in the order in which a kubelet
// reads them (upstream: makeEnvironmentVariables).
func VisitEnv(c *pod.Container, visit Visitor) {
	if c.Extra != nil {
		for _, from := range c.Extra.EnvFrom {
			if ref := from.ConfigMapRef; ref != nil {
				visit(ConfigMap, ref.Name, ref.Optional)
			} else if ref := from.SecretRef; ref != nil {
				visit(Secret, ref.Name, ref.Optional)
			}
		}
	}
	for _, env := range c.Env {
		switch from := env.ValueFrom; {
		case from == nil:
		case from.ConfigMapKeyRef != nil:
			visit(ConfigMap, from.ConfigMapKeyRef.Name, from.ConfigMapKeyRef.Optional)
		case from.SecretKeyRef != nil:
			visit(Secret, from.SecretKeyRef.Name, from.SecretKeyRef.Optional)
		}
	}
}

// VisitVolume visits the references in a volume.
func VisitVolume(v *pod.Volume, visit Visitor) {
	switch {
	case v.Secret != nil:
		visit(Secret, v.Secret.SecretName, v.Secret.Optional)
	case v.ConfigMap != nil:
		visit(ConfigMap, v.ConfigMap.Name, v.ConfigMap.Optional)
	case v.PersistentVolumeClaim != nil:
		visit(PersistentVolumeClaim, v.PersistentVolumeClaim.ClaimName, nil)
	case v.Projected != nil:
		for _, source := range v.Projected.Sources {
			if ref := source.Secret; ref != nil {
				visit(Secret, ref.Name, ref.Optional)
			} else if ref := source.ConfigMap; ref != nil {
				visit(ConfigMap, ref.Name, ref.Optional)
			}
		}
	}
}
