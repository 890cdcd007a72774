// Package apikinds lists the built-in Kubernetes kinds that jobsim does not simulate, so that a
// manifest can contain them alongside a Job without causing an error. It also distinguishes kinds
// of the same name by their API group.
package apikinds

import (
	"slices"
	"strings"
)

// Kind is a kind of the Kubernetes API.
type Kind struct {
	// Group is the API group, empty for the core group, and Version its preferred version.
	Group, Version string
	// Kind is the type name, and Plural is the resource name used on the command line.
	Kind, Plural string
	// Short are the short names that kubectl knows.
	Short []string
}

// group lists the versions and kinds of one API group.
type group struct {
	name     string
	versions string
	kinds    string // KIND or KIND=plural, each optionally followed by /shortname
}

// groups lists the API groups of Kubernetes 1.37, including beta versions that older manifests
// still use. Source: the install packages under k8s.io/kubernetes/pkg/apis, and the ShortNames of
// the registries under pkg/registry.
var groups = []group{
	{"", "v1", "ConfigMap/cm Endpoints=endpoints/ep LimitRange/limits PersistentVolume/pv PersistentVolumeClaim/pvc PodTemplate ReplicationController/rc ResourceQuota/quota Secret Service/svc ServiceAccount/sa Namespace/ns Node/no"},
	{"apps", "v1 v1beta1 v1beta2", "ControllerRevision DaemonSet/ds Deployment/deploy ReplicaSet/rs StatefulSet/sts"},
	{"admissionregistration.k8s.io", "v1 v1beta1", "MutatingAdmissionPolicy=mutatingadmissionpolicies MutatingAdmissionPolicyBinding MutatingWebhookConfiguration ValidatingAdmissionPolicy=validatingadmissionpolicies ValidatingAdmissionPolicyBinding ValidatingWebhookConfiguration"},
	{"apiextensions.k8s.io", "v1 v1beta1", "CustomResourceDefinition/crd/crds"},
	{"apiregistration.k8s.io", "v1 v1beta1", "APIService"},
	{"autoscaling", "v1 v2 v2beta1 v2beta2", "HorizontalPodAutoscaler/hpa"},
	{"certificates.k8s.io", "v1 v1beta1", "CertificateSigningRequest/csr ClusterTrustBundle"},
	{"coordination.k8s.io", "v1", "Lease"},
	{"discovery.k8s.io", "v1", "EndpointSlice"},
	{"flowcontrol.apiserver.k8s.io", "v1", "FlowSchema PriorityLevelConfiguration"},
	{"networking.k8s.io", "v1 v1beta1", "IPAddress=ipaddresses/ip Ingress=ingresses/ing IngressClass=ingressclasses NetworkPolicy=networkpolicies/netpol ServiceCIDR"},
	{"node.k8s.io", "v1", "RuntimeClass=runtimeclasses"},
	{"policy", "v1 v1beta1", "PodDisruptionBudget/pdb"},
	{"rbac.authorization.k8s.io", "v1 v1beta1", "ClusterRole ClusterRoleBinding Role RoleBinding"},
	{"resource.k8s.io", "v1 v1beta1 v1beta2", "DeviceClass=deviceclasses ResourceClaim ResourceClaimTemplate ResourceSlice"},
	{"scheduling.k8s.io", "v1", "PriorityClass=priorityclasses/pc"},
	{"storage.k8s.io", "v1", "CSIDriver CSINode CSIStorageCapacity=csistoragecapacities StorageClass=storageclasses/sc VolumeAttachment VolumeAttributesClass=volumeattributesclasses/vac"},
	{"extensions", "v1beta1", "DaemonSet Deployment Ingress=ingresses NetworkPolicy=networkpolicies ReplicaSet"},
}

// Has reports whether the API server has a built-in kind, such as "apps/v1", "Deployment".
func Has(apiVersion, kind string) bool {
	name, version, grouped := strings.Cut(apiVersion, "/")
	if !grouped {
		name, version = "", apiVersion
	}
	for _, g := range groups {
		if g.name != name || !slices.Contains(strings.Fields(g.versions), version) {
			continue
		}
		if slices.ContainsFunc(g.list(), func(k Kind) bool { return k.Kind == kind }) {
			return true
		}
	}
	return false
}

// Named returns the kind for a lowercase kubectl resource argument: a plural, singular or short
// name, optionally followed by the group.
func Named(word string) (Kind, bool) {
	for _, g := range groups {
		for _, k := range g.list() {
			if k.isNamed(word) {
				return k, true
			}
		}
	}
	return Kind{}, false
}

// APIVersion returns the group and version as written in a manifest, such as "apps/v1".
func (k Kind) APIVersion() string {
	if k.Group == "" {
		return k.Version
	}
	return k.Group + "/" + k.Version
}

func (k Kind) isNamed(word string) bool {
	for _, name := range append([]string{k.Plural, strings.ToLower(k.Kind)}, k.Short...) {
		if word == name || k.Group != "" && word == name+"."+k.Group {
			return true
		}
	}
	return false
}

func (g group) list() []Kind {
	var list []Kind
	for _, text := range strings.Fields(g.kinds) {
		words := strings.Split(text, "/")
		kind, plural, given := strings.Cut(words[0], "=")
		if !given {
			plural = strings.ToLower(kind) + "s"
		}
		list = append(list, Kind{Group: g.name, Version: strings.Fields(g.versions)[0], Kind: kind, Plural: plural, Short: words[1:]})
	}
	return list
}
