package pod

import (
	"fmt"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/k8s/field"
)

// resourceName is the name of a resource. It is a named type because validation errors quote named
// types differently from plain strings.
type resourceName string

// standardResources lists the resource names without a domain that the API server knows, and
// containerResources lists the subset that a container may request (upstream:
// helper.IsStandardResourceName, IsStandardContainerResourceName). In addition, hugepages-* names
// count as part of both lists, and requests.hugepages-* names as part of standardResources.
var (
	standardResources = []string{
		resourceCPU, resourceMemory, resourceEphemeralStorage,
		"requests.cpu", "requests.memory", "requests.ephemeral-storage",
		"limits.cpu", "limits.memory", "limits.ephemeral-storage",
		"pods", "resourcequotas", "services", "replicationcontrollers", "secrets", "configmaps",
		"persistentvolumeclaims", "storage", "requests.storage", "services.nodeports", "services.loadbalancers",
	}
	containerResources = []string{resourceCPU, resourceMemory, resourceEphemeralStorage}
	// countedResources lists the standard resources whose quantities must be integers. The same
	// rule applies to extended resources (upstream: helper.IsIntegerResourceName).
	countedResources = []string{
		"pods", "resourcequotas", "services", "replicationcontrollers", "secrets", "configmaps",
		"persistentvolumeclaims", "services.nodeports", "services.loadbalancers",
	}
)

// validateResources validates requests and limits, in order of resource name (upstream:
// validateResourceRequirements). If allowPartialPages is true, a huge page quantity need not be a
// multiple of the page size, so that objects that predate that rule can still be updated.
func validateResources(errs *field.Errors, p field.Path, r *ResourceRequirements, allowPartialPages bool) {
	if len(r.Limits)+len(r.Requests) == 0 {
		return
	}
	limits, requests := p.Child("limits"), p.Child("requests")
	for _, name := range field.Keys(r.Limits) {
		at := limits.Key(name)
		q := r.Limits[name]
		validateQuantityOf(errs, at, name, q)
		validatePages(errs, at, name, q, allowPartialPages)
	}
	for _, name := range field.Keys(r.Requests) {
		at := requests.Key(name)
		q := r.Requests[name]
		validateQuantityOf(errs, at, name, q)
		limit, isLimited := r.Limits[name]
		validateRequest(errs, requests, limits, name, q, limit, isLimited)
		validatePages(errs, at, name, q, allowPartialPages)
	}
	isComputing := func(name string) bool { return name == resourceCPU || name == resourceMemory }
	if r.has(isHugePages) && !r.has(isComputing) {
		errs.Forbidden(p, "HugePages require cpu or memory")
	}
}

// has reports whether r has a request or limit for a resource whose name satisfies isOfSort.
func (r *ResourceRequirements) has(isOfSort func(name string) bool) bool {
	for _, list := range []ResourceList{r.Limits, r.Requests} {
		for name := range list {
			if isOfSort(name) {
				return true
			}
		}
	}
	return false
}

// validateQuantityOf validates a resource's name and quantity (upstream:
// ValidateContainerResourceName, ValidateResourceQuantityValue). A malformed quantity can only come
// from Go code, because a manifest that contains it fails to decode.
func validateQuantityOf(errs *field.Errors, p field.Path, name string, q Quantity) {
	validateResourceName(errs, p, resourceName(name))
	if _, err := ParseQuantity(q.String()); err != nil {
		errs.Invalid(p, string(q), err.Error())
	}
	if q.isNegative() {
		errs.Invalid(p, q.String(), "must be greater than or equal to 0")
	}
	if (isExtendedResource(name) || slices.Contains(countedResources, name)) && !q.isInteger() {
		errs.Invalid(p, q, "must be an integer")
	}
}

func validateResourceName(errs *field.Errors, p field.Path, given resourceName) {
	name := string(given)
	msgs := field.IsQualifiedName(name)
	for _, msg := range msgs {
		errs.Invalid(p, given, msg)
	}
	if !strings.Contains(name, "/") {
		isPages := isHugePages(name)
		if len(msgs) == 0 && !isPages && !isHugePages(strings.TrimPrefix(name, "requests.")) && !slices.Contains(standardResources, name) {
			errs.Invalid(p, given, "must be a standard resource type or fully qualified")
		}
		if !isPages && !slices.Contains(containerResources, name) {
			errs.Invalid(p, given, "must be a standard resource for containers")
		}
		return
	}
	if !isNativeResource(name) && !isExtendedResource(name) {
		errs.Invalid(p, given, "doesn't follow extended resource name standard")
	}
}

// validateRequest checks a resource request against the limit for the same resource.
func validateRequest(errs *field.Errors, requests, limits field.Path, name string, q, limit Quantity, isLimited bool) {
	mayDiffer := mayExceedRequest(name)
	switch {
	case !isLimited && !mayDiffer:
		errs.Required(limits, "Limit must be set for non overcommitable resources")
	case !isLimited:
	case !mayDiffer && !q.IsSame(string(limit)):
		errs.Invalid(requests, q.String(), fmt.Sprintf("must be equal to %s limit of %s", name, limit))
	case q.Cmp(limit) > 0:
		errs.Invalid(requests, q.String(), fmt.Sprintf("must be less than or equal to %s limit of %s", name, limit))
	}
}

func validatePages(errs *field.Errors, p field.Path, name string, q Quantity, allowPartial bool) {
	if isHugePages(name) && !allowPartial && !isWholePages(name, q) {
		errs.Invalid(p, q.String(), fmt.Sprintf("%s is not positive integer multiple of %s", q, name))
	}
}

// hasPartialPages reports whether a container in the template has a huge page quantity that is not
// a multiple of the page size (upstream: usesIndivisibleHugePagesValues).
func hasPartialPages(t *Template) bool {
	for c := range t.Spec.containers(field.Unwritten) {
		for _, list := range []ResourceList{c.Resources.Limits, c.Resources.Requests} {
			for name, q := range list {
				if isHugePages(name) && !isWholePages(name, q) {
					return true
				}
			}
		}
	}
	return false
}
