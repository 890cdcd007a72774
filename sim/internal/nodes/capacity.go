package nodes

import (
	"math"
	"slices"

	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/pod"
)

// StandardResources are the resources that every node has, in the order in which Kubernetes checks
// them (upstream: fitsRequest). They are unlimited on a node that does not list them.
var StandardResources = []string{"cpu", "memory", "ephemeral-storage"}

// A Resource is a limited resource of a node. Amounts of cpu are in millicores.
type Resource struct {
	// Name is the resource's name, such as "memory".
	Name string
	// Allocatable is the node's capacity, and Requested is the sum of its pods' requests.
	Allocatable, Requested int64
	shortage               string // the scheduler's message if too little is free
}

func amountOf(name string, q pod.Quantity) int64 {
	if name == "cpu" {
		return q.MilliValue()
	}
	return q.Value()
}

// A Demand lists the resources and host ports that a pod requests.
type Demand struct {
	requests []request
	ports    []podrules.HostPort
}

type request struct {
	name   string
	amount int64
}

// Of returns the requested amount of the named resource.
func (d Demand) Of(name string) int64 {
	for _, r := range d.requests {
		if r.name == name {
			return r.amount
		}
	}
	return 0
}

// Exceeds reports whether the demand is more than the free amount of r.
func (d Demand) Exceeds(r Resource) bool {
	want := d.Of(r.Name)
	return want > 0 && want > r.Allocatable-r.Requested
}

// Resources returns the node's limited resources, sorted by name. The caller must not modify the
// slice.
func (n *Node) Resources() []Resource { return n.resources }

// Hypothetical returns a copy of the node on which [Node.Count] can be used to try out a change.
func (n *Node) Hypothetical() *Node {
	other := *n
	other.resources = slices.Clone(n.resources)
	other.ports = slices.Clone(n.ports)
	return &other
}

// Count adds a pod's demand to the node if delta is 1, and subtracts it if delta is -1. Other
// packages call it only on a hypothetical node.
func (n *Node) Count(d Demand, delta int) {
	n.podCount += delta
	n.request(d, int64(delta))
	for _, port := range d.ports {
		if delta > 0 {
			n.ports = append(n.ports, port)
		} else if i := slices.Index(n.ports, port); i >= 0 {
			n.ports = slices.Delete(n.ports, i, i+1)
		}
	}
}

// HasFreePorts reports whether no pod on the node uses a host port of the unbound pod p, whose demand is d
// (upstream: fitsPorts).
func (n *Node) HasFreePorts(p *pod.Pod, d Demand) bool {
	return len(d.ports) == 0 || n.IsStandIn() && !podrules.IsPinned(&p.Spec) || !podrules.PortsConflict(d.ports, n.ports)
}

func (n *Node) request(d Demand, delta int64) {
	for i := range n.resources {
		n.resources[i].Requested += delta * d.Of(n.resources[i].Name)
	}
}

// Fits reports whether the node has capacity for another pod (upstream: fitsRequest).
func (n *Node) Fits(d Demand) bool {
	if n.Full || n.isAtPodLimit() {
		return false
	}
	return len(n.resources) == 0 || !slices.ContainsFunc(n.resources, d.Exceeds)
}

func (n *Node) isAtPodLimit() bool { return n.Pods != 0 && n.podCount >= n.Pods }

// Shortages returns the scheduler's messages for the reasons why a pod does not fit.
func (n *Node) Shortages(d Demand) (messages []string) {
	if n.Full || n.isAtPodLimit() {
		messages = append(messages, "Too many pods")
	}
	for _, r := range n.resources {
		if d.Exceeds(r) {
			messages = append(messages, r.shortage)
		}
	}
	return messages
}

// IsTooSmall reports whether a pod would not fit even if the node were empty.
func (n *Node) IsTooSmall(d Demand) bool {
	return slices.ContainsFunc(n.resources, func(r Resource) bool { return d.Of(r.Name) > r.Allocatable })
}

// IsOvercommitted reports whether the node's pods request more than it has. Pods that set nodeName
// can cause that.
func (n *Node) IsOvercommitted() bool {
	tooManyPods := n.Pods > 0 && n.podCount > n.Pods
	isExceeded := func(r Resource) bool { return r.Requested > r.Allocatable }
	return n.Full || tooManyPods || slices.ContainsFunc(n.resources, isExceeded)
}

// HasGrown reports whether the node is large enough for a pod and has more of something that the
// pod needs than it had before. A nil before stands for a new node (upstream:
// haveAnyRequestedResourcesIncreased).
func (n *Node) HasGrown(before *Node, d Demand) bool {
	if n.IsTooSmall(d) {
		return false
	}
	if before == nil {
		return true
	}
	noLongerFull := before.Full && !n.Full
	takesMorePods := before.Pods > 0 && (n.Pods == 0 || n.Pods > before.Pods) // 0 means no limit
	hasMore := func(r request) bool { return n.allocatable(r.name) > before.allocatable(r.name) }
	return noLongerFull || takesMorePods || slices.ContainsFunc(d.requests, hasMore)
}

func (n *Node) allocatable(name string) int64 {
	for _, r := range n.resources {
		if r.Name == name {
			return r.Allocatable
		}
	}
	return math.MaxInt64
}
