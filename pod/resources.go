package pod

import (
	"maps"
	"strings"

	"github.com/jobsim/jobsim/internal/k8s/field"
)

// ResourceRequirements holds the resource requests and limits of a container.
type ResourceRequirements struct {
	// Limits are the maximum amounts that the container may use. Requests are
	// the amounts reserved for it. In a Pod, a missing request defaults to the
	// limit.
	Limits   ResourceList `json:"limits,omitempty"`
	Requests ResourceList `json:"requests,omitempty"`
	// Claims names the entries of the pod's resourceClaims that the container
	// uses. It is not validated.
	Claims []ResourceClaim `json:"claims,omitempty"`
}

// ResourceClaim refers to an entry of the pod's resourceClaims.
type ResourceClaim struct {
	// Name names an entry of the pod's resourceClaims. Request optionally
	// selects one request of that claim.
	Name    string `json:"name"`
	Request string `json:"request,omitempty"`
}

// ResourceList maps resource names to quantities. Examples of names are cpu,
// memory, ephemeral-storage, hugepages-2Mi and example.com/dongle.
type ResourceList map[string]Quantity

// These are the names of the most common container resources.
const (
	resourceCPU              = "cpu"
	resourceMemory           = "memory"
	resourceEphemeralStorage = "ephemeral-storage"
)

// roundUp returns the list with each quantity rounded up to a multiple of 0.001 and formatted as
// the API server formats it (upstream: SetDefaults_ResourceList). It never modifies l, which may be
// shared with another object.
func (l ResourceList) roundUp() ResourceList {
	rounded, isCopied := l, false
	for name, q := range l {
		r := q.roundUp()
		if r == q {
			continue
		}
		if !isCopied {
			rounded, isCopied = maps.Clone(l), true
		}
		rounded[name] = r
	}
	return rounded
}

// lacksRequest reports whether a resource has a limit and no request.
func (r *ResourceRequirements) lacksRequest() bool {
	for name := range r.Limits {
		if _, isRequested := r.Requests[name]; !isRequested {
			return true
		}
	}
	return false
}

// isNativeResource reports whether Kubernetes itself defines the resource (upstream:
// helper.IsNativeResource).
func isNativeResource(name string) bool {
	return !strings.Contains(name, "/") || strings.Contains(name, "kubernetes.io/")
}

// isExtendedResource reports whether name is a valid extended resource, such as nvidia.com/gpu
// (upstream: helper.IsExtendedResourceName).
func isExtendedResource(name string) bool {
	const quotaPrefix = "requests."
	return !isNativeResource(name) && !strings.HasPrefix(name, quotaPrefix) && len(field.IsQualifiedName(quotaPrefix+name)) == 0
}

const hugePagesPrefix = "hugepages-"

// isHugePages reports whether name is a huge page resource (upstream:
// helper.IsHugePageResourceName).
func isHugePages(name string) bool { return strings.HasPrefix(name, hugePagesPrefix) }

// isWholePages reports whether q is a multiple of the page size in a resource name such as
// hugepages-2Mi (upstream: helper.IsHugePageResourceValueDivisible).
func isWholePages(name string, q Quantity) bool {
	size, err := ParseQuantity(strings.TrimPrefix(name, hugePagesPrefix))
	if err != nil || size.amount().nano.Sign() <= 0 || !size.isInteger() {
		return false
	}
	return q.isMultipleOf(size)
}

// mayExceedRequest reports whether the named resource may have a limit above its request (upstream:
// helper.IsOvercommitAllowed).
func mayExceedRequest(name string) bool { return isNativeResource(name) && !isHugePages(name) }
