package kube

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube/internal/storage"
)

// Bind assigns a pod to a node, clears its nominated node, and copies the binding's labels and
// annotations to it.
func (s store) Bind(at storage.Key, b *corev1.Binding) error {
	k := kindNamed(pod.Kind)
	return s.t.write(func(c *sim.Cluster) error {
		o, err := s.t.cluster.get(c, k, at.Namespace, at.Name)
		if err != nil {
			return err
		}
		uidDiffers := b.UID != "" && b.UID != o.GetUID()
		versionDiffers := b.ResourceVersion != "" && b.ResourceVersion != o.GetResourceVersion()
		if uidDiffers || versionDiffers {
			return k.status(at.Name, "Conflict", "Precondition failed: the UID or resourceVersion of the binding differs from the pod's", nil)
		}
		podKey := key{kind: pod.Kind, namespace: at.Namespace, name: at.Name}
		// The nominated node is stored in the pod's base, which holds the fields that jobsim's types lack.
		base := s.t.cluster.bases[podKey]
		if old, ok := base.(*corev1.Pod); ok {
			cleared := old.DeepCopy()
			cleared.Status.NominatedNodeName = ""
			base = cleared
		}
		err = s.t.cluster.updateWithBase(podKey, base, func() error { return c.Bind(at.Namespace, at.Name, b.Target.Name) })
		if err == nil && len(b.Labels)+len(b.Annotations) > 0 {
			err = c.Update(pod.Kind, at.Namespace, at.Name, func(o jobsim.Object) {
				m := o.GetObjectMeta()
				m.Labels = applyChanges(m.Labels, nil, b.Labels)
				m.Annotations = applyChanges(m.Annotations, nil, b.Annotations)
			})
		}
		return k.apiError(at.Name, err)
	})
}
