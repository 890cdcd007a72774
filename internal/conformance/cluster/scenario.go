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

// Scenario is a cluster and all that happens in it. It is plain data, so that it can be
// printed and repeated.
type Scenario struct {
	// Nodes is how many there are; see nodeName.
	Nodes int
	// Room is for how many pods the first nodes have room; 0, and the others: for any number.
	Room []int
	// Like is what the first nodes are like besides; the others have all that is asked for.
	Like []sim.Node
	// Owners are Jobs and CronJobs that do nothing but own others; see ownerName.
	Owners []Owner
	// Pods are created by a user; see podName.
	Pods []Pod
	// Keeps is how many pods that have ended there may be; 0: any number.
	Keeps int
	// Faults are the rules by which API calls of controllers fail. Each has a Component, a Verb, a Failure, and an end.
	Faults []sim.Fault
	// Actions are what else happens, in the order of time.
	Actions []Action
	// Until is how long both sides run.
	Until time.Duration
}

// Owner is a Job that no controller manages, or a CronJob that is suspended.
type Owner struct {
	// Create is when it is created.
	Create    time.Duration
	IsCronJob bool
	Refs      []Ref
	// Held says that a finalizer holds the object.
	Held bool
}

// Ref is a reference to an owner. One that is not there when the object is created is
// taken for another of the same name, which is gone.
type Ref struct {
	Of int
	// Blocks says that the owner waits for the object where it is deleted in the
	// foreground.
	Blocks bool
}

// Pod is a pod with one container.
type Pod struct {
	// Create is when it is created.
	Create time.Duration
	// After is when its container ends by itself, with ExitCode; 0: it does not.
	After    time.Duration
	ExitCode int32
	// Stop is how long the container takes to end after SIGTERM.
	Stop time.Duration
	// Grace is the grace period of the pod; nil: the default.
	Grace       *int64
	Tolerations []pod.Toleration
	// Node is the one that the pod names itself; empty: none.
	Node string
	// Requests, NodeSelector and Affinity say which nodes the pod may be on.
	Requests     pod.ResourceList
	NodeSelector map[string]string
	Affinity     *pod.NodeSelector
	// Class is one of the classes; empty: none.
	Class string
	Refs  []Ref
	// Held says that a finalizer holds the pod.
	Held bool
}

// Action is something that a user does, or that happens to a node.
type Action struct {
	At   time.Duration
	Verb Verb
	// Of is the number of the node, the pod or the owner; or how many pods a quota allows, a
	// negative number to lift it.
	Of int
	// Grace is the grace period of the deletion of a pod; nil: that of the pod.
	Grace *int64
	// Policy is what becomes of what the object owns that is deleted; empty: the default.
	Policy jobsim.DeletionPropagation
	// Room is for how many pods the node has room from now on; 0: for any number.
	Room int
	// Like is what a node is like from now on; see [Scenario.Like].
	Like sim.Node
}

// Verb is what an action does.
type Verb string

// The verbs.
const (
	Lose      Verb = "lose node"
	Recover   Verb = "recover node"
	DeletePod Verb = "delete pod"
	// ReleasePod takes the finalizer off that holds the pod.
	ReleasePod   Verb = "release pod"
	DeleteOwner  Verb = "delete owner"
	ReleaseOwner Verb = "release owner"
	SetQuota     Verb = "set quota"
	Cordon       Verb = "cordon node"
	Uncordon     Verb = "uncordon node"
	Change       Verb = "change node"
	Resize       Verb = "resize node"
	// AddNode adds the node after the last, or one that was removed.
	AddNode    Verb = "add node"
	RemoveNode Verb = "remove node"
	// SwitchOff says of a lost node that its machine is off, and Taint has a node that may answer say so.
	SwitchOff Verb = "mark node out of service"
	Taint     Verb = "taint node out of service"
	// EvictPod has a node that runs out of memory evict the pod.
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

// uidOf returns the UID of an owner, or "" if the owner does not exist.
type uidOf func(kind, name string) jobsim.UID

// gone is the UID prefix used in a reference to an owner that does not exist.
const gone = "gone-"

// meta returns the metadata for a new object. If held is set, the object gets a finalizer.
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

// owner returns the manifest of the i-th owner.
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
