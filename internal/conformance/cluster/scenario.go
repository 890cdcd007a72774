package cluster

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

// Scenario describes a cluster and everything that happens in it. It is plain data, so it can be printed and rerun.
type Scenario struct {
	// Nodes is the initial number of nodes. They are named node-0, node-1 and so on.
	Nodes int
	// Room[i] is the pod capacity of node i. A zero or missing entry means unlimited.
	Room []int
	// Like[i] holds the labels, taints and allocatable resources of node i. A node without an entry has enough CPU and
	// memory for all pods.
	Like []sim.Node
	// Owners are Jobs and CronJobs that exist only to own other objects, for testing garbage collection. They are named
	// o0, o1 and so on.
	Owners []Owner
	// Pods are the pods that a user creates directly. They are named p0, p1 and so on.
	Pods []Pod
	// Keeps is the number of terminated pods that the pod garbage collector keeps, or 0 for no limit.
	Keeps int
	// Faults make controllers' API calls fail. Each must set Component, Verb, Failure and an end time.
	Faults []sim.Fault
	// Actions lists what users do and what happens to nodes, in time order. Creating Owners and Pods needs no action.
	Actions []Action
	// Until is how long the scenario runs, in virtual time.
	Until time.Duration
}

// Owner describes an object that exists only to be the target of owner references. It is a Job that no controller
// manages or a suspended CronJob, so it creates no pods itself.
type Owner struct {
	// Create is the time at which the Job or CronJob is created.
	Create    time.Duration
	IsCronJob bool
	Refs      []Ref
	// If Held is set, the object has a finalizer.
	Held bool
}

// Ref describes an owner reference to Scenario.Owners[Of]. If that owner does not exist when the dependent is created,
// the reference gets a UID that no object has, as if an earlier owner of the same name had been deleted.
type Ref struct {
	Of int
	// Blocks sets blockOwnerDeletion, so that foreground deletion of the owner waits for the dependent.
	Blocks bool
}

// Pod is a pod with one container.
type Pod struct {
	// Create is the time at which the pod is created.
	Create time.Duration
	// After is how long the container runs before it exits with ExitCode. If it is 0, it runs until stopped.
	After    time.Duration
	ExitCode int32
	// Stop is how long the container takes to end after SIGTERM.
	Stop time.Duration
	// Grace is the pod's termination grace period, or nil for the default.
	Grace       *int64
	Tolerations []pod.Toleration
	// Node is the pod's spec.nodeName. If it is empty, the scheduler places the pod.
	Node string
	// Requests, NodeSelector and Affinity say which nodes the pod may be on.
	Requests     pod.ResourceList
	NodeSelector map[string]string
	Affinity     *pod.NodeSelector
	// Class is the pod's priority class name (see classes), or empty.
	Class string
	Refs  []Ref
	// If Held is set, the pod has a finalizer.
	Held bool
}

// Action is something that a user does, or that happens to a node.
type Action struct {
	At   time.Duration
	Verb Verb
	// Of is the index of the node, pod or owner that the action targets. For SetQuota it is instead the namespace's pod
	// limit, or negative to remove the quota.
	Of int
	// Grace is the grace period for DeletePod, or nil to use the pod's own.
	Grace *int64
	// Policy is the deletion's propagation policy, or empty for the default.
	Policy jobsim.DeletionPropagation
	// Room is the node's new pod capacity, or 0 for unlimited.
	Room int
	// Like holds the labels, taints and allocatable resources that a Change action gives the node.
	Like sim.Node
}

// Verb is what an action does.
type Verb string

// These are the operations that an Action can perform on a node, a pod, an owner or the pod quota.
const (
	Lose      Verb = "lose node"
	Recover   Verb = "recover node"
	DeletePod Verb = "delete pod"
	// ReleasePod removes the pod's finalizer.
	ReleasePod   Verb = "release pod"
	DeleteOwner  Verb = "delete owner"
	ReleaseOwner Verb = "release owner"
	SetQuota     Verb = "set quota"
	Cordon       Verb = "cordon node"
	Uncordon     Verb = "uncordon node"
	Change       Verb = "change node"
	Resize       Verb = "resize node"
	// AddNode adds a new node, or restores a removed one.
	AddNode    Verb = "add node"
	RemoveNode Verb = "remove node"
	// SwitchOff adds the out-of-service taint to an unreachable node until the node recovers. Taint adds the same taint
	// permanently, to a node that may still respond.
	SwitchOff Verb = "mark node out of service"
	Taint     Verb = "taint node out of service"
	// EvictPod makes the kubelet evict the pod because of memory pressure.
	EvictPod Verb = "evict pod"
)

// node returns the initial configuration of the i-th node.
func (s *Scenario) node(i int) sim.Node {
	var n sim.Node
	if i < len(s.Like) {
		n = s.Like[i]
	}
	n.Name = nodeName(i)
	if i < len(s.Room) {
		n.Pods = s.Room[i]
	}
	return n
}

// allNodes returns the number of initial nodes plus the number of nodes added later.
func (s *Scenario) allNodes() int {
	all := s.Nodes
	for _, a := range s.Actions {
		if a.Verb == AddNode {
			all++
		}
	}
	return all
}

// failsScheduling reports whether the scenario injects faults into the scheduler's API calls.
func (s *Scenario) failsScheduling() bool {
	return slices.ContainsFunc(s.Faults, func(f sim.Fault) bool { return f.Component == sim.ComponentScheduler })
}

// isUniform reports whether the nodes differ only in pod capacity. If so, the scheduler ranks nodes
// only by the number of pods on them.
func (s *Scenario) isUniform() bool { return len(s.Like) == 0 }

func nodeName(i int) string { return fmt.Sprintf("node-%d", i) }

func podName(i int) string { return fmt.Sprintf("p%d", i) }

func ownerName(i int) string { return fmt.Sprintf("o%d", i) }

// kind returns the owner's API kind, Job or CronJob.
func (o *Owner) kind() string {
	if o.IsCronJob {
		return cronjob.Kind
	}
	return job.Kind
}

// classes returns the scenario's priority classes, or nil if no pod uses one.
func (s *Scenario) classes() []sim.PriorityClass {
	if slices.ContainsFunc(s.Pods, func(p Pod) bool { return p.Class != "" }) {
		return classes
	}
	return nil
}

var classes = []sim.PriorityClass{
	{Name: "low", Value: -5}, {Name: "high", Value: 10}, {Name: "higher", Value: 20}, {Name: "patient", Value: 15, PreemptionPolicy: pod.PreemptNever},
}

// dongle is an extended resource that only some nodes have.
const dongle = "example.com/dongle"

const quotaName = "team"

const finalizer = "example.com/held"

// uidOf returns the UID of the named Job or CronJob, for use in an owner reference, or "" if there is no such object.
type uidOf func(kind, name string) jobsim.UID

// gone is the UID prefix used in a reference to an owner that does not exist.
const gone = "gone-"

// meta returns the metadata for a new object, with an owner reference for each of refs. uid looks up the owners'
// UIDs. If held is set, the object gets a finalizer.
func (s *Scenario) meta(name string, refs []Ref, held bool, uid uidOf) jobsim.ObjectMeta {
	m := jobsim.ObjectMeta{Name: name, Namespace: sim.DefaultNamespace}
	if held {
		m.Finalizers = []string{finalizer}
	}
	for _, r := range refs {
		kind := s.Owners[r.Of].kind()
		m.OwnerReferences = append(m.OwnerReferences, jobsim.OwnerReference{
			APIVersion: job.APIVersion, Kind: kind, Name: ownerName(r.Of), UID: cmp.Or(uid(kind, ownerName(r.Of)), gone+jobsim.UID(ownerName(r.Of))),
			BlockOwnerDeletion: new(r.Blocks),
		})
	}
	return m
}

// pod returns the manifest of the i-th pod.
func (s *Scenario) pod(i int, uid uidOf) *pod.Pod {
	p := &s.Pods[i]
	var affinity *pod.Affinity
	if p.Affinity != nil {
		affinity = &pod.Affinity{NodeAffinity: &pod.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: p.Affinity}}
	}
	limits := pod.ResourceList{}
	if dongles, ok := p.Requests[dongle]; ok { // an extended resource needs a limit equal to its request
		limits[dongle] = dongles
	}
	return &pod.Pod{
		ObjectMeta: s.meta(podName(i), p.Refs, p.Held, uid),
		Spec: pod.Spec{
			RestartPolicy: pod.RestartNever, TerminationGracePeriodSeconds: p.Grace, Tolerations: p.Tolerations,
			PriorityClassName: p.Class, NodeSelector: p.NodeSelector, Affinity: affinity, NodeName: p.Node,
			Containers: []pod.Container{{Name: "main", Image: "busybox:1.37", Resources: pod.ResourceRequirements{Limits: limits, Requests: p.Requests}}},
		},
	}
}

// owner returns the manifest of s.Owners[i], a Job or CronJob that exists only to be the target of owner references.
func (s *Scenario) owner(i int, uid uidOf) jobsim.Object {
	o := &s.Owners[i]
	j := job.New(ownerName(i), "busybox:1.37")
	j.ObjectMeta = s.meta(ownerName(i), o.Refs, o.Held, uid)
	if !o.IsCronJob {
		j.Spec.ManagedBy = new("example.com/nobody")
		return j
	}
	return &cronjob.CronJob{
		TypeMeta:   jobsim.TypeMeta{APIVersion: cronjob.APIVersion, Kind: cronjob.Kind},
		ObjectMeta: j.ObjectMeta,
		Spec:       cronjob.Spec{Schedule: "@yearly", Suspend: new(true), JobTemplate: cronjob.JobTemplate{Spec: j.Spec}},
	}
}
