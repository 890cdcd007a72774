package pod

import "github.com/jobsim/jobsim/internal/k8s/field"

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
// qos.ComputePodQOS).
func (s *Spec) QOSClass() string {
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
