package manifest

import (
	"encoding/json"
	"slices"

	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/pod"
)

// noteNeighbor adds a Deployment, StatefulSet or DaemonSet to Result.Neighbors, because its pods may
// satisfy a Job's pod affinity. It ignores other kinds, objects with 0 replicas, and objects whose fields
// have the wrong types.
func (s *session) noteNeighbor(what groupVersionKind, n *document.Node) {
	isWorkload := slices.Contains([]string{"Deployment", "StatefulSet", "DaemonSet"}, what.kind)
	if what.apiVersion != "apps/v1" || !isWorkload {
		return
	}
	var o struct {
		Metadata struct{ Namespace, Name string }
		Spec     struct {
			Replicas *int
			Template struct {
				Metadata struct{ Labels map[string]string }
			}
		}
	}
	if err := json.Unmarshal(n.JSON(), &o); err != nil {
		return
	}
	hasReplicas := o.Spec.Replicas == nil || *o.Spec.Replicas > 0
	if !hasReplicas {
		return
	}
	s.result.Neighbors = append(s.result.Neighbors, pod.Neighbor{
		Kind:      what.kind,
		Namespace: o.Metadata.Namespace,
		Name:      o.Metadata.Name,
		Labels:    o.Spec.Template.Metadata.Labels,
	})
}
