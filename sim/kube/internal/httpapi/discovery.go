package httpapi

import (
	"context"
	"io"
	"net/http"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/version"

	"github.com/jobsim/jobsim"
)

// discover serves the paths that name no resource: discovery, OpenAPI, version and health checks. gv is the API group
// and version in the path, if any.
func (r *request) discover(resources []*resource, gv schema.GroupVersion) (*response, error) {
	var value any
	switch path := strings.Trim(r.URL.Path, "/"); {
	case r.Method != http.MethodGet:
		return nil, errMethod
	case path == "healthz" || path == "livez" || path == "readyz":
		return plain("text/plain", "ok"), nil
	case path == "openapi/v2": // an empty document in protobuf: clients leave validation to the server
		return plain("application/octet-stream", ""), nil
	case strings.HasPrefix(path, "openapi/v3"):
		return openAPI(resources, strings.TrimPrefix(path, "openapi/v3"))
	case path == "version":
		parts := strings.Split(jobsim.KubernetesVersion[1:], ".")
		value = version.Info{Major: parts[0], Minor: parts[1], GitVersion: jobsim.KubernetesVersion}
	case path == "api":
		value = metav1.APIVersions{
			TypeMeta: metav1.TypeMeta{Kind: "APIVersions"}, Versions: []string{"v1"},
			ServerAddressByClientCIDRs: []metav1.ServerAddressByClientCIDR{{ClientCIDR: "0.0.0.0/0", ServerAddress: r.Host}},
		}
	case path == "apis":
		value = metav1.APIGroupList{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "APIGroupList"}, Groups: groups(resources)}
	case gv.Empty():
		for _, group := range groups(resources) {
			if path == "apis/"+group.Name {
				group.APIVersion, group.Kind = "v1", "APIGroup"
				value = group
			}
		}
	default:
		if list := resourceList(resources, gv); len(list.APIResources) > 0 {
			value = list
		}
	}
	if value == nil {
		return nil, errNoPath
	}
	return &response{value: value}, nil
}

// plain returns a response with a fixed body.
func plain(contentType, content string) *response {
	return &response{contentType: contentType, next: func(context.Context) ([]byte, error) { return []byte(content), io.EOF }}
}

// groups returns the named API groups. The first version of a group is the preferred one.
func groups(resources []*resource) (all []metav1.APIGroup) {
	for _, r := range resources {
		v := metav1.GroupVersionForDiscovery{GroupVersion: r.gvk.GroupVersion().String(), Version: r.gvk.Version}
		switch i := slices.IndexFunc(all, func(g metav1.APIGroup) bool { return g.Name == r.gvk.Group }); {
		case r.gvk.Group == "":
		case i < 0:
			all = append(all, metav1.APIGroup{Name: r.gvk.Group, Versions: []metav1.GroupVersionForDiscovery{v}, PreferredVersion: v})
		case !slices.Contains(all[i].Versions, v):
			all[i].Versions = append(all[i].Versions, v)
		}
	}
	return all
}

func resourceList(resources []*resource, gv schema.GroupVersion) metav1.APIResourceList {
	list := metav1.APIResourceList{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "APIResourceList"}, GroupVersion: gv.String()}
	for _, r := range resources {
		if r.gvk.GroupVersion() != gv {
			continue
		}
		main := metav1.APIResource{
			Name: r.storage.Resource, SingularName: r.singular, Kind: r.gvk.Kind, Namespaced: r.namespaced,
			ShortNames: r.shortNames, Categories: r.categories, Verbs: []string{"get", "list", "watch", "create", "update", "patch", "delete"},
		}
		if r.isAuthReview {
			main.Verbs = []string{"create"}
		} else if r.deletesCollections() {
			main.Verbs = append(main.Verbs, "deletecollection")
		}
		list.APIResources = append(list.APIResources, main)
		for _, name := range r.subresources {
			sub := metav1.APIResource{Name: main.Name + "/" + name, Kind: main.Kind, Namespaced: r.namespaced, Verbs: []string{"get"}}
			switch name {
			case "eviction":
				sub.Group = "policy"
				sub.Version = "v1"
				sub.Kind = "Eviction"
				sub.Verbs = []string{"create"}
			case "binding":
				sub.Kind = "Binding"
				sub.Verbs = []string{"create"}
			case "finalize":
				sub.Verbs = []string{"update"}
			case "status":
				sub.Verbs = append(sub.Verbs, "patch", "update")
			}
			list.APIResources = append(list.APIResources, sub)
		}
	}
	return list
}
