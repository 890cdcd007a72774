package pod

import (
	"maps"

	"github.com/jobsim/jobsim/internal/k8s/field"
)

// The quality of service (QoS) classes, as reported in status.qosClass.
const (
	// QOSGuaranteed means that every container has CPU and memory limits, and
	// requests equal to those limits.
	QOSGuaranteed = "Guaranteed"
	// QOSBurstable means that the pod has a CPU or memory request or limit but
	// does not qualify as Guaranteed.
	QOSBurstable = "Burstable"
	// QOSBestEffort means that no container has a CPU or memory request or
	// limit.
	QOSBestEffort = "BestEffort"
)

// QOSClass returns the QoS class of a pod with this spec (upstream:
// qos.ComputePodQOS). If the pod has resources of its own, they decide.
func (s *Spec) QOSClass() string {
	if own := s.extra().Resources; own != nil && len(own.Requests)+len(own.Limits) > 0 {
		return s.completeResources(own).qosClass()
	}
	class := ""
	for c := range s.containers(field.Unwritten) {
		of := c.Resources.qosClass()
		if class != "" && class != of {
			return QOSBurstable
		}
		class = of
	}
	if class == "" {
		return QOSBestEffort
	}
	return class
}

// completeResources returns the pod's own resources with the API server's defaults. If every container
// limits a resource and the pod does not, the pod's limit is the containers' total, but at least the pod's
// request. For huge pages that the pod does not request, one container is enough (upstream: DefaultPodLevelResources).
func (s *Spec) completeResources(own *ResourceRequirements) *ResourceRequirements {
	isForContainers := func(name string, _ Quantity) bool { return !isPodLevel(name) }
	requests := s.Requests()
	maps.DeleteFunc(requests, isForContainers)
	limits := s.aggregate(func(c *Container) ResourceList { return c.Resources.Limits })
	maps.DeleteFunc(limits, isForContainers)
	limits.raise(requests)
	for c := range s.containers(field.Unwritten) {
		maps.DeleteFunc(limits, func(name string, _ Quantity) bool {
			_, isLimited := c.Resources.Limits[name]
			_, isRequested := own.Requests[name]
			return !isLimited && (isRequested || !isHugePages(name))
		})
	}
	maps.Copy(requests, own.Requests)
	maps.Copy(limits, own.Limits)
	return &ResourceRequirements{Requests: requests, Limits: limits}
}

func (r *ResourceRequirements) qosClass() string {
	if len(r.Limits)+len(r.Requests) == 0 {
		return QOSBestEffort
	}
	cpu, memory := r.qosOf(resourceCPU), r.qosOf(resourceMemory)
	if cpu != memory {
		return QOSBurstable
	}
	return cpu
}

func (r *ResourceRequirements) qosOf(name string) string {
	switch request := r.Requests[name]; {
	case !request.IsSame(string(r.Limits[name])):
		return QOSBurstable
	case request.IsSame("0"):
		return QOSBestEffort
	}
	return QOSGuaranteed
}
