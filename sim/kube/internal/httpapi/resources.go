package httpapi

import (
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/jobsim/jobsim/sim/kube/internal/storage"
)

// resource describes one version of a resource.
type resource struct {
	gvk schema.GroupVersionKind
	// storage is the key under which the objects are stored. All versions of a custom resource have the same key.
	storage                          schema.GroupVersionResource
	singular                         string
	shortNames, categories           []string
	subresources                     []string
	namespaced, isAuthReview, custom bool
	columns                          []column
	// These fields are set only for a custom resource.
	definition *definition
	selectable []string // the paths that field selectors may name
}

func (r *resource) has(subresource string) bool { return slices.Contains(r.subresources, subresource) }

// deletesCollections reports whether the resource supports the verb deletecollection.
func (r *resource) deletesCollections() bool { return r.custom || r.gvk.Kind != "Namespace" }

// builtinKinds lists the built-in kinds by API version. An entry such as "Node no /status cluster" gives the kind, its
// short names, its subresources and its flags. The flags are "cluster" (not namespaced), "review" (answered but not
// stored) and "all" (listed by kubectl get all).
var builtinKinds = [][]string{
	{"v1",
		"Pod po /status /log /eviction /binding all", "Service svc /status all", "ReplicationController rc /status all",
		"ConfigMap cm", "Secret", "ServiceAccount sa", "Event ev", "Endpoints ep", "PodTemplate", "LimitRange limits",
		"ResourceQuota quota /status", "PersistentVolumeClaim pvc /status", "PersistentVolume pv /status cluster",
		"Namespace ns /status /finalize cluster", "Node no /status cluster"},
	{"batch/v1", "Job /status all", "CronJob cj /status all"},
	{"apps/v1", "Deployment deploy /status all", "ReplicaSet rs /status all", "StatefulSet sts /status all", "DaemonSet ds /status all", "ControllerRevision"},
	{"admissionregistration.k8s.io/v1",
		"MutatingWebhookConfiguration cluster", "ValidatingWebhookConfiguration cluster",
		"ValidatingAdmissionPolicy /status cluster", "ValidatingAdmissionPolicyBinding cluster"},
	{"apiextensions.k8s.io/v1", "CustomResourceDefinition crd crds /status cluster"},
	{"apiregistration.k8s.io/v1", "APIService /status cluster"},
	{"authentication.k8s.io/v1", "SelfSubjectReview cluster review"},
	{"authorization.k8s.io/v1",
		"SelfSubjectAccessReview cluster review", "SelfSubjectRulesReview cluster review",
		"SubjectAccessReview cluster review", "LocalSubjectAccessReview review"},
	{"autoscaling/v2", "HorizontalPodAutoscaler hpa /status all"},
	{"certificates.k8s.io/v1", "CertificateSigningRequest csr /status cluster"},
	{"coordination.k8s.io/v1", "Lease"},
	{"discovery.k8s.io/v1", "EndpointSlice"},
	{"events.k8s.io/v1", "Event"},
	{"networking.k8s.io/v1", "Ingress ing /status", "IngressClass cluster", "NetworkPolicy netpol"},
	{"node.k8s.io/v1", "RuntimeClass cluster"},
	{"policy/v1", "PodDisruptionBudget pdb /status"},
	{"rbac.authorization.k8s.io/v1", "Role", "RoleBinding", "ClusterRole cluster", "ClusterRoleBinding cluster"},
	{"resource.k8s.io/v1", "ResourceClaim /status", "ResourceClaimTemplate", "ResourceSlice cluster", "DeviceClass cluster"},
	{"scheduling.k8s.io/v1", "PriorityClass pc cluster"},
	{"storage.k8s.io/v1", "StorageClass sc cluster", "CSIDriver cluster", "CSINode cluster", "CSIStorageCapacity", "VolumeAttachment /status cluster"},
}

var builtins = sync.OnceValue(func() (all []*resource) {
	for _, group := range builtinKinds {
		for _, line := range group[1:] {
			words := strings.Fields(line)
			r := &resource{gvk: schema.FromAPIVersionAndKind(group[0], words[0]), singular: strings.ToLower(words[0]), namespaced: true}
			r.storage, _ = meta.UnsafeGuessKindToResource(r.gvk)
			for _, word := range words[1:] {
				switch {
				case word == "cluster":
					r.namespaced = false
				case word == "review":
					r.isAuthReview = true
				case word == "all":
					r.categories = []string{word}
				case word[0] == '/':
					r.subresources = append(r.subresources, word[1:])
				default:
					r.shortNames = append(r.shortNames, word)
				}
			}
			all = append(all, r)
		}
	}
	return all
})

// catalog returns the built-in and custom resources that the server serves. It rebuilds the list if a
// CustomResourceDefinition has changed.
func (s *Server) catalog(store Store) []*resource {
	crds := store.Table(CRDs)
	if s.resources != nil && s.crdsRead == crds.Changed() {
		return s.resources
	}
	s.resources = slices.Clone(builtins())
	s.crdsRead = crds.Changed()
	parsed := map[*storage.Row][]*resource{}
	for _, row := range crds.List(storage.Selector{}) {
		if served, known := s.parsed[row]; known {
			parsed[row] = served
		} else if crd, err := parseCRD(row.Object()); err == nil { // fake clients can store invalid definitions
			parsed[row] = crd.resources()
		}
		s.resources = append(s.resources, parsed[row]...)
	}
	s.parsed = parsed
	return s.resources
}

// find returns the resource with the given name, or nil if there is none.
func find(resources []*resource, gvr schema.GroupVersionResource) *resource {
	for _, r := range resources {
		if r.storage.Resource == gvr.Resource && r.gvk.GroupVersion() == gvr.GroupVersion() {
			return r
		}
	}
	return nil
}
