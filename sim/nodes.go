package sim

import (
	"fmt"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/clone"
	"github.com/jobsim/jobsim/internal/few"
	"github.com/jobsim/jobsim/internal/k8s/unschedulable"
	"github.com/jobsim/jobsim/pod"
)

// Node is a machine on which pods run.
type Node struct {
	// Name is the node's name. It is required.
	Name string
	// Pods is the maximum number of non-terminated pods on the node. Zero means no limit.
	Pods int
	// Allocatable limits the total requests of the node's pods for each resource, such as cpu,
	// memory or nvidia.com/gpu. If cpu, memory or ephemeral-storage is omitted, it is unlimited.
	// Any other resource is unlimited until some node in the cluster lists it. From then on, nodes
	// that omit that resource have none of it.
	Allocatable pod.ResourceList
	// Labels are matched against the node selectors and node affinity of pods. Every node also has
	// kubernetes.io/hostname (its Name), kubernetes.io/os (linux by default), kubernetes.io/arch
	// (amd64 by default), beta.kubernetes.io/os and beta.kubernetes.io/arch.
	//
	// As long as no node in the cluster sets Labels, a pod may require any label besides these, and
	// every node is assumed to have it.
	Labels map[string]string
	// Taints repel or evict pods that do not tolerate them. The taints that Kubernetes manages
	// itself, such as node.kubernetes.io/unreachable, do not appear here, and setting one is an
	// error.
	Taints []pod.Taint
	// Unschedulable cordons the node. The scheduler then places a pod there only if the pod
	// tolerates the taint node.kubernetes.io/unschedulable.
	Unschedulable bool
}

// node is a Node with what is on it.
type node struct {
	Node
	pods int // that have not ended
	// rows are these pods, in the order in which they came; nil where none is more important than another.
	rows []*podRow
	// resources are those that are limited on the node.
	resources []resource
	// selectable are the labels by which pods select the node, nil until one does. Unless it is labelled
	// it has all others, too.
	selectable map[string]string
	labelled   bool
	images     few.Map[string, arrival]
	running    []*podWorker // the pods that its kubelet has admitted, in no order
	// created is since when there is the node, in whole seconds.
	created time.Time
	lost    bool // the node is cut off
	// unreachable: the control plane has noticed that, and the node has a taint against new pods.
	// tainted: those that are there are to be evicted.
	unreachable, tainted bool
	outOfService         bool     // the machine is off, and the node has the taint that says so
	short, reported      shortage // what has run out there, and what the API server knows of that
	// orphans are the workers of pods that were removed while the node was cut off.
	orphans []*podWorker
	// scheduled is the event of every pod that is bound to the node.
	scheduled jobsim.EventNote
}

func newNodes(given []Node, created time.Time) []*node {
	nodes := make([]*node, len(given))
	for i, n := range given {
		nodes[i] = &node{Node: n, created: created, scheduled: jobsim.EventNote{
			Type: jobsim.EventNormal, Reason: "Scheduled",
			Message: "Successfully assigned " + objectName + " to " + n.Name,
		}}
		clone.Detach(&nodes[i].Node)
	}
	return nodes
}

// refuses returns the first reason for which the node does not take a pod; 0: there is none.
func (n *node) refuses(a applicant) unschedulable.Reasons {
	switch {
	case n.keepsAway(a.Pod):
		return unschedulable.Cordoned
	case n.hasTaints() && !n.isTolerated(a.Pod):
		return unschedulable.Tainted
	case !n.isSelected(a.Pod):
		return unschedulable.Unselected
	case !n.hasRoom(a):
		return unschedulable.Full
	}
	return 0
}

// isSelected reports whether the node is one of those that the pod asks for (upstream: the plugin
// NodeAffinity).
func (n *node) isSelected(p *pod.Pod) bool {
	asked := &p.Spec
	if asked.NodeSelector == nil && asked.Affinity == nil {
		return true
	}
	if n.selectable == nil {
		n.selectable = n.labels()
	}
	if !n.labelled {
		asked = n.known(asked)
	}
	return asked.SelectsNode(n.Name, n.selectable)
}

// known is what a pod asks of a node, without the labels that each is taken to have.
func (n *node) known(asked *pod.Spec) *pod.Spec {
	isTaken := func(key string) bool { _, ok := n.selectable[key]; return !ok }
	labels := maps.Clone(asked.NodeSelector)
	maps.DeleteFunc(labels, func(key, _ string) bool { return isTaken(key) })
	if asked.Affinity == nil || asked.Affinity.NodeAffinity == nil || asked.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution == nil {
		return &pod.Spec{NodeSelector: labels}
	}
	var terms []pod.NodeSelectorTerm
	for _, term := range asked.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms {
		var expressions []pod.NodeSelectorRequirement
		for _, r := range term.MatchExpressions {
			if isTaken(r.Key) {
				r = pod.NodeSelectorRequirement{Key: hostnameLabel, Operator: pod.NodeSelectorExists}
			}
			expressions = append(expressions, r)
		}
		terms = append(terms, pod.NodeSelectorTerm{MatchExpressions: expressions, MatchFields: term.MatchFields})
	}
	return &pod.Spec{NodeSelector: labels, Affinity: &pod.Affinity{NodeAffinity: &pod.NodeAffinity{
		RequiredDuringSchedulingIgnoredDuringExecution: &pod.NodeSelector{NodeSelectorTerms: terms},
	}}}
}

// hostnameLabel is one that each node has.
const hostnameLabel = "kubernetes.io/hostname"

// labels are all that the node has. The old names of two follow the new ones (upstream:
// labelReconcileInfo).
func (n *node) labels() map[string]string {
	all := map[string]string{"kubernetes.io/arch": "amd64", hostnameLabel: n.Name, "kubernetes.io/os": "linux"}
	maps.Copy(all, n.Labels)
	for _, name := range []string{"arch", "os"} {
		all["beta.kubernetes.io/"+name] = all["kubernetes.io/"+name]
	}
	return all
}

// zone is that in which the node is, with its region (upstream: GetZoneKey).
func (n *node) zone() string {
	name := ""
	for _, part := range []string{"region", "zone"} {
		value, ok := n.Labels["failure-domain.beta.kubernetes.io/"+part]
		if !ok {
			value = n.Labels["topology.kubernetes.io/"+part]
		}
		name += value + "/"
	}
	return name
}

// keepsAway reports whether the node is cordoned for the pod (upstream: the plugin
// NodeUnschedulable).
func (n *node) keepsAway(p *pod.Pod) bool {
	return n.Unschedulable && !isTolerated(pod.Taint{Key: unschedulableTaint, Effect: pod.NoSchedule}, p.Spec.Tolerations)
}

func (s *scheduler) node(name string) *node {
	if i := slices.IndexFunc(s.nodes, func(n *node) bool { return n.Name == name }); i >= 0 {
		return s.nodes[i]
	}
	return nil
}

// AddNode adds a node to the cluster. The scheduler then retries pending pods that might fit on it.
func (c *Cluster) AddNode(n Node) error {
	return c.set(func() error {
		if err := validateNodes("sim: AddNode", []Node{n}, c.scheduler.nodes); err != nil {
			return err
		}
		added := newNodes([]Node{n}, c.nowWhole())
		c.scheduler.nodes = append(c.scheduler.nodes, added...)
		c.resume(added[0])
		c.scheduler.measure()
		c.nodeLifecycle.taints.add(struct{}{})
		c.nodeLifecycle.taintsChanged(nil, added[0])
		c.scheduler.nodeChanged(nil, added[0])
		return nil
	})
}

// UpdateNode changes a node's labels, taints or capacity. It calls the edit function with a copy of
// the node and stores the result. Changes to Name are ignored. Pods on the node keep running,
// unless a new NoExecute taint evicts them.
func (c *Cluster) UpdateNode(name string, edit func(*Node)) error {
	if edit == nil {
		return errNilEdit
	}
	return c.set(func() error {
		n := c.scheduler.node(name)
		if n == nil {
			return notFoundError("nodes", name)
		}
		edited := *clone.Of(&n.Node)
		c.call(anEdit, func() { edit(&edited) })
		edited.Name = name
		if err := validateNodes("sim: UpdateNode", []Node{edited}, nil); err != nil {
			return err
		}
		before := *n
		n.Node = *clone.Of(&edited)
		c.scheduler.measure()
		c.nodeLifecycle.taintsChanged(&before, n)
		c.scheduler.nodeChanged(&before, n)
		c.podGC.nodeChanged(n)
		if n.zone() != before.zone() {
			c.nodeLifecycle.taints.add(struct{}{})
		}
		return nil
	})
}

// SetNodePods sets the maximum number of pods on a node. Zero means no limit. Pods that are already
// on the node keep running.
func (c *Cluster) SetNodePods(name string, pods int) error {
	if pods < 0 {
		return fmt.Errorf("sim: SetNodePods: Invalid value: %d: must be greater than or equal to 0; to take no pods, cordon the node", pods)
	}
	return c.UpdateNode(name, func(n *Node) { n.Pods = pods })
}

// Cordon marks a node as unschedulable, like kubectl cordon. The scheduler then places a pod there
// only if the pod tolerates the taint node.kubernetes.io/unschedulable. Pods that are already on
// the node keep running.
func (c *Cluster) Cordon(name string) error {
	return c.UpdateNode(name, func(n *Node) { n.Unschedulable = true })
}

// Uncordon marks a node as schedulable again, like kubectl uncordon.
func (c *Cluster) Uncordon(name string) error {
	return c.UpdateNode(name, func(n *Node) { n.Unschedulable = false })
}

// setNode carries out a request about the node of that name.
func (c *Cluster) setNode(name string, change func(*node)) error {
	return c.set(func() error {
		n := c.scheduler.node(name)
		if n == nil {
			return notFoundError("nodes", name)
		}
		change(n)
		return nil
	})
}

// LoseNode simulates a network partition between a node and the API server. The node's containers
// keep running, but its kubelet cannot report their status.
//
// The control plane notices after 50s. Until then, the scheduler may still bind pods to the node,
// and those pods do not start. After that, the node is tainted node.kubernetes.io/unreachable and
// its pods are marked not ready. Only new pods that tolerate the taint are scheduled there.
//
// The pods on the node are deleted 300s later, or when their own toleration of the taint expires.
// Pods that had already terminated are removed immediately, with their logs. The others stay
// Terminating until the node recovers. By default a Job replaces a terminating pod at once, so two
// pods may be doing the same work.
//
// As in Kubernetes, eviction is limited to one lost node every 10s in each zone. If at least three
// nodes and at least 55% of a zone are lost, eviction there stops, or slows to one node every 100s
// if the zone has more than 50 nodes. If a whole zone is lost, the normal rate applies. If every
// node in the cluster is lost, no pod is evicted. The labels topology.kubernetes.io/region and
// topology.kubernetes.io/zone define the zones.
func (c *Cluster) LoseNode(name string) error {
	return c.setNode(name, func(n *node) {
		if n.lost {
			return
		}
		n.lost = true
		for r := range c.podsOn(n) {
			if w := r.derived.worker; w != nil {
				w.view.goOffline(r, c.memory)
			}
		}
		c.nodeLifecycle.lost(n)
	})
}

// RecoverNode reconnects a node after [Cluster.LoseNode]. Its kubelet reports the current status of
// its pods, and stops the pods that were deleted in the meantime.
func (c *Cluster) RecoverNode(name string) error {
	return c.setNode(name, func(n *node) {
		before := *n
		n.lost, n.outOfService, n.reported = false, false, n.short
		c.nodeLifecycle.taintsChanged(&before, n)
		for r := range c.podsOn(n) {
			c.kubelets.reconnect(c, r)
		}
		for _, w := range n.orphans {
			c.kubelets.kill(c, w)
		}
		n.orphans = nil
		c.nodeLifecycle.recovered(n) // after the kubelet has reported which pods have ended
		c.scheduler.nodeChanged(&before, n)
	})
}

// podsOn are the pods on a node, oldest first, with those that have ended.
func (c *Cluster) podsOn(n *node) iter.Seq[*podRow] {
	return func(yield func(*podRow) bool) {
		for r := range c.pods.all("") {
			if r.outline().Spec.NodeName == n.Name && !yield(r) {
				return
			}
		}
	}
}
