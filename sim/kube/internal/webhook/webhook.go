// Package webhook selects and calls admission webhooks. It connects only to loopback addresses.
package webhook

import (
	"cmp"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	admissionv1 "k8s.io/api/admission/v1"
	registrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"
)

// A Hook is a mutating or validating webhook. Its unset fields have Kubernetes' defaults.
type Hook struct {
	// MutatingWebhook also has all the fields of a validating webhook.
	registrationv1.MutatingWebhook
	Mutating bool
	// Version is the API version in which the hook receives the objects. Match sets it.
	Version string
}

// Match returns the hook for a request, and reports whether its rules and its namespace selector
// select the request. versions are all the served versions of the resource. namespace holds the
// labels of the request's namespace, or is nil if the namespace selector does not apply.
func (h Hook) Match(request *admissionv1.AdmissionRequest, versions []string, namespace labels.Set) (Hook, bool) {
	if namespace != nil && !selects(h.NamespaceSelector, namespace) {
		return h, false
	}
	if ptr.Deref(h.MatchPolicy, registrationv1.Equivalent) == registrationv1.Exact {
		versions = nil
	}
	for _, version := range append([]string{request.Resource.Version}, versions...) { // the request's own version comes first
		h.Version = version
		if slices.ContainsFunc(h.Rules, func(r registrationv1.RuleWithOperations) bool { return matches(r, request, h.Version) }) {
			return h, true
		}
	}
	return h, false
}

// matches reports whether a webhook's rule selects the request, if it is made in the given version.
func matches(rule registrationv1.RuleWithOperations, request *admissionv1.AdmissionRequest, version string) bool {
	scope := registrationv1.NamespacedScope
	isNamespace := request.Resource.Group == "" && request.Resource.Resource == "namespaces"
	if request.Namespace == "" || isNamespace {
		scope = registrationv1.ClusterScope
	}
	allowsResource := func(pattern string) bool {
		resource, subresource, _ := strings.Cut(pattern, "/")
		return allows(request.Resource.Resource, resource) && allows(request.SubResource, subresource)
	}
	return allows(scope, ptr.Deref(rule.Scope, "*")) &&
		allows(registrationv1.OperationType(request.Operation), rule.Operations...) &&
		allows(request.Resource.Group, rule.APIGroups...) &&
		allows(version, rule.APIVersions...) &&
		slices.ContainsFunc(rule.Resources, allowsResource)
}

// allows reports whether the patterns contain the value or a wildcard.
func allows[S ~string](value S, patterns ...S) bool {
	return slices.Contains(patterns, value) || slices.Contains(patterns, "*")
}

// selects reports whether selector is nil or matches the labels in set.
func selects(selector *metav1.LabelSelector, set labels.Set) bool {
	s, err := metav1.LabelSelectorAsSelector(cmp.Or(selector, new(metav1.LabelSelector)))
	return err == nil && s.Matches(set)
}

// Unsupported returns the reason why the hook cannot be called, or "" if it can.
func (h Hook) Unsupported() string {
	u, err := url.Parse(ptr.Deref(h.ClientConfig.URL, ""))
	switch {
	case err != nil || !isLoopback(u.Hostname()):
		return "jobsim calls only webhooks whose clientConfig.url is on localhost or a loopback address"
	case len(h.MatchConditions) > 0:
		return "jobsim does not evaluate matchConditions, so use rules and selectors instead"
	}
	return ""
}

func isLoopback(host string) bool {
	address, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && address.IsLoopback()
}
