package scenario

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/jobsim/jobsim"
	splitmix "github.com/jobsim/jobsim/internal/util/random"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// Identity identifies the same pod in the jobsim run and in the Kubernetes run of a scenario, where the pod has
// different random names and UIDs. It does not depend on the pods of other owners. A pod's container behavior and
// latency are derived from its Identity.
type Identity struct {
	// Owner names the Job that created the pod, or the pod itself if no Job did. Adoption does not change it.
	Owner string
	// Index is the pod's completion index, or -1 if it has none.
	Index int
	// Replica numbers the pods with the same Owner and Index in creation order, from 0. Pods created at
	// the same time differ only in this number, so their order does not matter.
	Replica int
}

// String returns the pod's label in traces: "#3" for a pod of the main Job, "2#0" for its index 2,
// "other#1" for another Job's pod, or "stray-0#0" for an unowned pod.
func (id Identity) String() string {
	owner, index := id.Owner, ""
	if id.ofTheJob() {
		owner = ""
	}
	if id.Index >= 0 {
		index = fmt.Sprint(id.Index)
		if owner != "" {
			owner += "."
		}
	}
	return fmt.Sprintf("%s%s#%d", owner, index, id.Replica)
}

// ofTheJob reports whether the pod was created by the Job under test, the Job named JobName.
func (id Identity) ofTheJob() bool { return id.Owner == JobName }

// Identities tracks the Identity of each pod in a run. It is safe for concurrent use.
type Identities struct {
	mu    sync.Mutex
	known map[jobsim.UID]seenIdentity
	next  map[Identity]int // next Replica number, keyed by the Identity with Replica 0
}

type seenIdentity struct {
	id  Identity
	age int
}

// NewIdentities returns an empty Identities.
func NewIdentities() *Identities {
	return &Identities{known: map[jobsim.UID]seenIdentity{}, next: map[Identity]int{}}
}

// Of returns the Identity of p, and assigns an Identity if p is new. Pods are numbered in the order of these calls, so
// the caller must call Of for each pod when the pod is created.
func (all *Identities) Of(p *pod.Pod) Identity {
	all.mu.Lock()
	defer all.mu.Unlock()
	if seen, ok := all.known[p.UID]; ok {
		return seen.id
	}
	id := Identity{Owner: owner(p.Namespace, p.Name), Index: Index(p.Annotations)}
	if ref := p.ControllerOf(); ref != nil && ref.Kind == job.Kind {
		id.Owner = owner(p.Namespace, ref.Name)
	}
	n := all.next[id]
	all.next[id]++
	id.Replica = n
	all.known[p.UID] = seenIdentity{id, len(all.known)}
	return id
}

// owner formats an object's name for Identity.Owner: "name" in the default namespace, otherwise "namespace/name".
func owner(namespace, name string) string {
	if namespace == Namespace {
		return name
	}
	return namespace + "/" + name
}

// Known returns the Identity of a pod already passed to Of. age is the number of pods that Of saw before it.
func (all *Identities) Known(uid jobsim.UID) (id Identity, age int, ok bool) {
	all.mu.Lock()
	defer all.mu.Unlock()
	seen, ok := all.known[uid]
	return seen.id, seen.age, ok
}

// Behavior returns how a container of the given pod runs and exits. container is an index from 0, with init containers
// first. A sidecar performs s.SidecarRuns and then runs until it is stopped. So that Jobs differ from each other, pods
// that the main Job did not create use s.Behaviors in reverse order, and each Job of a CronJob starts at an offset
// derived from its name.
func (s *Scenario) Behavior(id Identity, container int) Behavior {
	n := id.Replica + 2*container
	if id.Index >= 0 {
		n += 3 * id.Index
	}
	if s.CronJob != nil {
		n += int(hash(id.Owner) % uint64(len(s.Behaviors)))
	}
	n %= len(s.Behaviors)
	if !id.ofTheJob() {
		n = len(s.Behaviors) - 1 - n
	}
	behavior := s.Behaviors[n]
	if inits := s.Job.Spec.Template.Spec.InitContainers; container < len(inits) && inits[container].IsSidecar() {
		behavior.Runs = append(slices.Clip(s.SidecarRuns), Run{Hang: true})
	}
	return behavior
}

// LatencyOf returns the scheduling and container start delays of a pod: s.Latency plus random amounts that depend only
// on the seed and the pod's Identity.
func (s *Scenario) LatencyOf(id Identity) Latency {
	l := s.Latency
	if l.Spread <= 0 {
		return l
	}
	draw := splitmix.New(s.Seed).Name("latency").Name(id.String()).Source()
	l.Schedule += time.Duration(draw.Uint64() % uint64(l.Spread))
	l.Start += time.Duration(draw.Uint64() % uint64(l.Spread))
	return l
}
