package sim

import (
	"maps"
	"slices"
	"strconv"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
)

const nodeKind = "Node"

// nodeObject is a node as a client of the API sees it, with what is simulated of one.
type nodeObject struct {
	jobsim.TypeMeta
	jobsim.ObjectMeta `json:"metadata"`
	Spec              struct {
		Unschedulable bool        `json:"unschedulable,omitempty"`
		Taints        []pod.Taint `json:"taints,omitempty"`
	} `json:"spec"`
	Status struct {
		Allocatable pod.ResourceList `json:"allocatable,omitempty"`
		Capacity    pod.ResourceList `json:"capacity,omitempty"`
		Conditions  []nodeCondition  `json:"conditions"`
		NodeInfo    struct {
			KubeletVersion string `json:"kubeletVersion"`
		} `json:"nodeInfo"`
	} `json:"status"`
}

type nodeCondition struct {
	Type   string                 `json:"type"`
	Status jobsim.ConditionStatus `json:"status"`
}

// object is the node as an object. A node that is cut off counts as ready until that is noticed.
func (n *node) object() jobsim.Object {
	o := &nodeObject{
		TypeMeta:   jobsim.TypeMeta{APIVersion: "v1", Kind: nodeKind},
		ObjectMeta: jobsim.ObjectMeta{Name: n.Name, CreationTimestamp: n.created, Labels: n.labels()},
	}
	o.Spec.Unschedulable, o.Spec.Taints = n.Unschedulable, slices.Clone(n.taints())
	has := pod.ResourceList{}
	maps.Copy(has, n.Allocatable)
	if n.Pods > 0 {
		has["pods"] = pod.Quantity(strconv.Itoa(n.Pods))
	}
	o.Status.Capacity, o.Status.Allocatable = has, maps.Clone(has)
	ready := jobsim.ConditionTrue
	if n.unreachable {
		ready = jobsim.ConditionUnknown
	}
	o.Status.Conditions = []nodeCondition{{"Ready", ready}}
	for i, until := range n.reported {
		if until > 0 && !n.unreachable {
			o.Status.Conditions = append(o.Status.Conditions, nodeCondition{pressures[i].condition, jobsim.ConditionTrue})
		}
	}
	o.Status.NodeInfo.KubeletVersion = jobsim.KubernetesVersion
	return o
}
