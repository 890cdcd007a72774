package kube

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube/internal/storage"
)

// A Node exists both in the simulation and in a table. Only changes are copied between the two, so
// the table keeps the fields that are not simulated, and writing a Node back has no effect.

var nodesResource = corev1.SchemeGroupVersion.WithResource("nodes")

// displayedCapacity is the capacity that a Node reports to clients for the resources that the simulated node does not
// limit.
var displayedCapacity = corev1.ResourceList{
	corev1.ResourceCPU: resource.MustParse("64"), corev1.ResourceMemory: resource.MustParse("256Gi"),
	corev1.ResourceEphemeralStorage: resource.MustParse("1Ti"), corev1.ResourcePods: resource.MustParse("110"),
}

// mirrorNodes brings the Node objects that clients read up to date with the simulation's nodes.
func (k *Cluster) mirrorNodes() {
	if k.nodes == nil {
		k.nodes = map[storage.Key]jobsim.Object{}
	}
	var current []jobsim.Object
	if !k.hasFakeNodes {
		current = k.sim.Objects("Node", metav1.NamespaceAll)
	}
	all := k.table(nodesResource)
	put := func(n *corev1.Node, deleted bool) {
		k.unsimulatedRevision++
		n.ResourceVersion = strconv.FormatInt(k.unsimulatedRevision, 10)
		all.Put(storage.KeyOf(n), func() object { return n }, deleted)
	}
	for _, at := range keysNotIn(k.nodes, current) {
		delete(k.nodes, at)
		put(all.Get(at).(*corev1.Node).DeepCopy(), true)
	}
	for _, simulated := range current {
		m := simulated.GetObjectMeta()
		at := tableKey(m)
		if reflect.DeepEqual(simulated, k.nodes[at]) {
			continue
		}
		n := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: m.Name, UID: newUID(at.String()), CreationTimestamp: metav1.NewTime(m.CreationTimestamp)}}
		if stored, ok := all.Get(at).(*corev1.Node); ok {
			n = stored.DeepCopy()
		}
		k.showNode(n)
		put(n, false)
	}
}

// showNode updates the Node object n from the simulated node of the same name. It always copies the labels and
// spec.unschedulable. It copies the taints and the status fields only if the simulation has changed them since the last
// call, so that values written by clients remain.
func (k *Cluster) showNode(n *corev1.Node) {
	at := storage.KeyOf(n)
	before := nodeOf(k.nodes[at])
	k.nodes[at] = k.sim.Object("Node", "", n.Name)
	after := nodeOf(k.nodes[at])
	n.Labels, n.Spec.Unschedulable = after.Labels, after.Spec.Unschedulable
	copyIfChanged(&n.Spec.Taints, before.Spec.Taints, after.Spec.Taints)
	copyIfChanged(&n.Status.Capacity, before.Status.Capacity, after.Status.Capacity)
	copyIfChanged(&n.Status.Allocatable, before.Status.Allocatable, after.Status.Allocatable)
	copyIfChanged(&n.Status.Conditions, before.Status.Conditions, after.Status.Conditions)
	copyIfChanged(&n.Status.NodeInfo, before.Status.NodeInfo, after.Status.NodeInfo)
}

// copyIfChanged sets *to to after if after differs from before. Otherwise *to keeps its value.
func copyIfChanged[T any](to *T, before, after T) {
	if !equality.Semantic.DeepEqual(before, after) {
		*to = after
	}
}

// nodeOf converts a node of the simulation. It returns an empty Node if simulated is nil.
func nodeOf(simulated jobsim.Object) *corev1.Node {
	n := new(corev1.Node)
	if simulated != nil {
		copyValue(reflect.ValueOf(n).Elem(), reflect.ValueOf(simulated).Elem())
		capacity := displayedCapacity.DeepCopy()
		maps.Copy(capacity, n.Status.Capacity)
		n.Status.Capacity = capacity
		n.Status.Allocatable = capacity.DeepCopy()
	}
	return n
}

// setNode passes a client's write or deletion of the Node n to the simulation. After a write, it updates n from the
// simulated node.
func (t *tracker) setNode(n *corev1.Node, deleted bool) error {
	k, c, at := t.cluster, t.locked, storage.KeyOf(n)
	if deleted {
		if t.dry {
			return nil
		}
		delete(k.nodes, at)
		return c.RemoveNode(n.Name)
	}
	old, exists := k.table(nodesResource).Get(at).(*corev1.Node)
	if !exists {
		old = new(corev1.Node)
	}
	changes := sim.Node{Name: n.Name}
	k.editNode(&changes, old, n)
	if errs := changes.Validate(); len(errs) > 0 {
		nodes := kind{gvr: nodesResource, gvk: corev1.SchemeGroupVersion.WithKind("Node")}
		return nodes.apiError(n.Name, &jobsim.InvalidError{Kind: "Node", Name: n.Name, Errs: errs})
	}
	var err error
	switch {
	case t.dry:
		return nil
	case exists:
		err = c.UpdateNode(n.Name, func(s *sim.Node) { k.editNode(s, old, n) })
	default:
		err = c.AddNode(changes)
	}
	if err != nil {
		return err
	}
	given := n.Status
	k.showNode(n)
	if len(given.Conditions) == 0 {
		given.Conditions = n.Status.Conditions
	}
	n.Status = given
	return nil
}

// editNode applies a client's update of a Node, from old to n, to the simulated node s. If the update adds a taint that
// Kubernetes itself manages, editNode skips the taint and warns the client.
func (k *Cluster) editNode(s *sim.Node, old, n *corev1.Node) {
	s.Unschedulable = n.Spec.Unschedulable
	s.Labels = applyChanges(s.Labels, old.Labels, n.Labels)
	s.Allocatable = applyChanges(s.Allocatable, allocatableOf(old), allocatableOf(n))
	delete(s.Allocatable, "pods")
	if pods := n.Status.Allocatable.Pods(); !pods.Equal(*old.Status.Allocatable.Pods()) {
		s.Pods = int(pods.Value())
	}
	before, after := taintsOf(old), taintsOf(n)
	s.Taints = slices.DeleteFunc(s.Taints, func(t pod.Taint) bool { return !slices.Contains(after, t) })
	for _, t := range after {
		switch errs := (sim.Node{Name: n.Name, Taints: []pod.Taint{t}}).Validate(); {
		case slices.Contains(before, t):
		case len(errs) == 1 && string(errs[0].Type) == string(metav1.CauseTypeForbidden):
			k.server.Warn(fmt.Sprintf("the taint %s:%s has no effect, because Kubernetes manages it: cordon or lose the node instead", t.Key, t.Effect))
		default:
			s.Taints = append(s.Taints, t)
		}
	}
}

// applyChanges edits m in the same way as the map before was edited to give the map after. It deletes the keys that were
// removed, and sets the keys that were added or changed. It returns m, which it allocates if necessary.
func applyChanges[M ~map[K]V, K, V comparable](m, before, after M) M {
	for key := range before {
		if _, kept := after[key]; !kept {
			delete(m, key)
		}
	}
	for key, value := range after {
		if old, had := before[key]; !had || old != value {
			if m == nil {
				m = M{}
			}
			m[key] = value
		}
	}
	return m
}

func allocatableOf(n *corev1.Node) pod.ResourceList {
	return *convertInto(&n.Status.Allocatable, new(pod.ResourceList))
}

func taintsOf(n *corev1.Node) []pod.Taint { return *convertInto(&n.Spec.Taints, new([]pod.Taint)) }
