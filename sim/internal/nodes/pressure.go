package nodes

import (
	"time"

	"github.com/jobsim/jobsim/pod"
)

// A PressureKind identifies a resource that a node can run out of.
type PressureKind int

// These are the kinds of pressure.
const (
	MemoryPressure PressureKind = iota
	DiskPressure
	PIDPressure
)

// pressureKinds has the resource, node condition and taint for each PressureKind (upstream:
// nodeConditionToTaintKeyStatusMap).
var pressureKinds = [...]struct{ resource, condition, taint string }{
	MemoryPressure: {"memory", "MemoryPressure", "node.kubernetes.io/memory-pressure"},
	DiskPressure:   {"ephemeral-storage", "DiskPressure", "node.kubernetes.io/disk-pressure"},
	PIDPressure:    {"pids", "PIDPressure", "node.kubernetes.io/pid-pressure"},
}

// PressureOn returns the kind of pressure for a resource such as "memory", and whether there is
// one.
func PressureOn(resource string) (PressureKind, bool) {
	for i, k := range pressureKinds {
		if k.resource == resource {
			return PressureKind(i), true
		}
	}
	return 0, false
}

// Resource returns the name of the resource that has run out.
func (k PressureKind) Resource() string { return pressureKinds[k].resource }

// Pressure holds, for each [PressureKind], the virtual time until which a node is under that
// pressure. Zero means that it is not.
type Pressure [len(pressureKinds)]time.Duration

// Conditions returns the names of the node conditions that are true.
func (p Pressure) Conditions() (names []string) {
	for i, until := range p {
		if until > 0 {
			names = append(names, pressureKinds[i].condition)
		}
	}
	return names
}

// Taints returns the taints that correspond to the conditions.
func (p Pressure) Taints() (taints []pod.Taint) {
	for i, until := range p {
		if until > 0 {
			taints = append(taints, pod.Taint{Key: pressureKinds[i].taint, Effect: pod.NoSchedule})
		}
	}
	return taints
}
