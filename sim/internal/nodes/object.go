package nodes

import (
	"maps"
	"slices"
	"strconv"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
)

// Kind is the kind of the objects that [Node.Object] returns.
const Kind = "Node"

// nodeObject holds the simulated fields of a Kubernetes Node.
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

// Object returns the node as an API client sees it. A lost node is ready until the control plane
// notices the loss.
func (n *Node) Object() jobsim.Object {
	o := &nodeObject{
		APIVersion: "v1", Kind: Kind,
		Name: n.Name, CreationTimestamp: n.created, Labels: maps.Clone(n.labels()),
	}
	o.Spec.Unschedulable = n.Unschedulable
	o.Spec.Taints = slices.Clone(n.AllTaints())
	capacity := pod.ResourceList{}
	maps.Copy(capacity, n.Allocatable)
	if n.Pods > 0 {
		capacity["pods"] = pod.Quantity(strconv.Itoa(n.Pods))
	}
	o.Status.Capacity = capacity
	o.Status.Allocatable = maps.Clone(capacity)
	o.Status.NodeInfo.KubeletVersion = jobsim.KubernetesVersion
	if n.Unreachable {
		o.Status.Conditions = []nodeCondition{{Type: "Ready", Status: jobsim.ConditionUnknown}}
		return o
	}
	o.Status.Conditions = []nodeCondition{{Type: "Ready", Status: jobsim.ConditionTrue}}
	if n.NotReady {
		o.Status.Conditions[0].Status = jobsim.ConditionFalse
	}
	for _, name := range n.Reported.Conditions() {
		o.Status.Conditions = append(o.Status.Conditions, nodeCondition{Type: name, Status: jobsim.ConditionTrue})
	}
	return o
}
