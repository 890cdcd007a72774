package missing

import (
	"slices"

	"github.com/jobsim/jobsim/pod"
)

// References returns a pod's service account, and the objects that its environment variables and
// volumes refer to. It includes optional references, but not image pull secrets.
func References(namespace string, spec *pod.Spec) []Ref {
	refs := []Ref{{ServiceAccount, namespace, accountOf(spec)}}
	add := func(kind, name string) { refs = append(refs, Ref{kind, namespace, name}) }
	for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
		for _, env := range c.Env {
			if from := env.ValueFrom; from != nil && from.SecretKeyRef != nil {
				add(Secret, from.SecretKeyRef.Name)
			} else if from != nil && from.ConfigMapKeyRef != nil {
				add(ConfigMap, from.ConfigMapKeyRef.Name)
			}
		}
		if c.Extra == nil {
			continue
		}
		for _, from := range c.Extra.EnvFrom {
			if from.SecretRef != nil {
				add(Secret, from.SecretRef.Name)
			} else if from.ConfigMapRef != nil {
				add(ConfigMap, from.ConfigMapRef.Name)
			}
		}
	}
	if spec.Extra == nil {
		return refs
	}
	for _, v := range spec.Extra.Volumes {
		switch {
		case v.Secret != nil:
			add(Secret, v.Secret.SecretName)
		case v.ConfigMap != nil:
			add(ConfigMap, v.ConfigMap.Name)
		case v.PersistentVolumeClaim != nil:
			add(PersistentVolumeClaim, v.PersistentVolumeClaim.ClaimName)
		case v.Projected != nil:
			for _, source := range v.Projected.Sources {
				if source.Secret != nil {
					add(Secret, source.Secret.Name)
				} else if source.ConfigMap != nil {
					add(ConfigMap, source.ConfigMap.Name)
				}
			}
		}
	}
	return refs
}
