package simenv

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/client-go/kubernetes/scheme"
)

// A ref identifies an object, or a collection if name is empty.
type ref struct {
	schema.GroupVersionResource
	namespace, name string
}

// String returns a name such as "jobs/pay", or "jobs/shop/pay" outside the default namespace.
func (r ref) String() string {
	namespace := r.namespace
	if namespace == metav1.NamespaceDefault {
		namespace = ""
	}
	return joinPath(r.Resource, namespace, r.name)
}

// joinPath joins the parts that are not empty with slashes.
func joinPath(parts ...string) string {
	var present []string
	for _, part := range parts {
		if part != "" {
			present = append(present, part)
		}
	}
	return strings.Join(present, "/")
}

// An action is what a write does to which object.
type action struct {
	verb        string
	object      ref
	subresource string
}

// String returns a phrase such as "update jobs/pay/status".
func (a action) String() string { return a.verb + " " + joinPath(a.object.String(), a.subresource) }

// A write is a request of the operator that changes an object. Two writes are equal if one only
// repeats the other, as a poll or a retry does.
type write struct {
	action
	// generatesName is set if the server chooses the name. The object's name is then only the prefix.
	generatesName bool
	// content is the body without the parts that change from one attempt to the next.
	content string
	// incarnation tells equal requests apart that create different objects; see [journal.incarnations].
	incarnation int
}

const (
	timePattern = `\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)?`
	uidPattern  = `[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`
)

var (
	verbs = map[string]string{http.MethodPost: "create", http.MethodPut: "update", http.MethodPatch: "patch", http.MethodDelete: "delete"}
	// objectPath matches the path of a request for an object or a collection.
	objectPath = regexp.MustCompile(`^/(?:api|apis/(?P<group>[^/]+))/(?P<version>[^/]+)(?:/namespaces/(?P<namespace>[^/]+))?` +
		`/(?P<resource>[^/]+)(?:/(?P<name>[^/]+))?(?:/(?P<subresource>[^/]+))?$`)
	// volatileParts matches the parts of a JSON body that change from one attempt of a write to the next.
	volatileParts = regexp.MustCompile(`"(resourceVersion|message)":"(\\.|[^"\\])*"|` + timePattern + `|` + uidPattern)
	// statelessGroups are the API groups of leases and of access and token reviews.
	statelessGroups = []string{"coordination.k8s.io", "authentication.k8s.io", "authorization.k8s.io"}
)

// parseAction returns the verb and the target of the write request r. It reports false if r is a read. It
// also reports false for writes that store none of the operator's state: dry runs, access and token reviews,
// events and leases.
func parseAction(r *http.Request) (action, bool) {
	verb, isWrite := verbs[r.Method]
	if !isWrite || r.URL.Query().Has("dryRun") {
		return action{}, false
	}
	object, subresource, ok := parsePath(r.URL.Path)
	if !ok {
		return action{}, false
	}
	if eventsPath.MatchString(r.URL.Path) || slices.Contains(statelessGroups, object.Group) {
		return action{}, false
	}
	return action{verb: verb, object: object, subresource: subresource}, true
}

// parsePath returns the object or collection that the path of a request names, and the subresource, if any.
// It reports false for other paths.
func parsePath(path string) (object ref, subresource string, ok bool) {
	match := objectPath.FindStringSubmatch(path)
	if match == nil {
		return ref{}, "", false
	}
	part := func(name string) string { return match[objectPath.SubexpIndex(name)] }
	object.Group = part("group")
	object.Version = part("version")
	// /api/v1/namespaces/NAME/status is the status of a Namespace. The pattern misreads it as a resource
	// "status" inside that namespace.
	if object.Group == "" && part("resource") == "status" {
		object.Resource = "namespaces"
		object.name = part("namespace")
		return object, "status", true
	}
	object.Resource = part("resource")
	object.namespace = part("namespace")
	object.name = part("name")
	return object, part("subresource"), true
}

// newWrite returns the journal's record of a write request, given the request's action and body. It strips the parts of
// the body that change between attempts, such as resourceVersion, so that a retry equals the first attempt.
func newWrite(a action, contentType string, body []byte) write {
	if contentType == runtime.ContentTypeProtobuf {
		body = protobufToJSON(body)
	}
	w := write{action: a}
	var fields map[string]any
	isJSONObject := json.Unmarshal(body, &fields) == nil // a JSON patch, for example, is an array
	if isJSONObject {
		metadata, hasMetadata := fields["metadata"].(map[string]any)
		if hasMetadata && w.object.name == "" { // a request to create an object has the name only in its body
			w.setName(metadata)
		}
		delete(metadata, "managedFields")
		body, _ = json.Marshal(fields) // decoded JSON can be encoded
	}
	w.content = volatileParts.ReplaceAllString(string(body), "")
	return w
}

// setName sets the name of w's object to the name in metadata, or to generateName if there is no name.
func (w *write) setName(metadata map[string]any) {
	w.object.name, _ = metadata["name"].(string)
	if w.object.name == "" {
		w.generatesName = true
		w.object.name, _ = metadata["generateName"].(string)
	}
}

// protobufToJSON converts an object of a built-in kind to JSON. It returns body itself if it cannot decode it.
func protobufToJSON(body []byte) []byte {
	decoder := protobuf.NewSerializer(scheme.Scheme, scheme.Scheme)
	object, _, err := decoder.Decode(body, nil, nil)
	if err != nil {
		return body
	}
	converted, _ := json.Marshal(object) // a decoded object can be encoded
	return converted
}

// An answer is the API server's response to a write.
type answer struct {
	code    int    // the HTTP status code, or 0 if a fault kept the write from the server
	message string // why the write was refused
	created string // the name of the object that the write has created, if any
}

// reachedServer reports whether the API server has received the write.
func (a answer) reachedServer() bool { return a.code != 0 }

// isRefusal reports whether the API server has answered with an error.
func (a answer) isRefusal() bool { return a.code >= http.StatusBadRequest }

// readAnswer extracts the status code from response, and either the server's error message or the name of
// the created object. The caller can still read the response's body afterward.
func readAnswer(response *http.Response) (answer, error) {
	a := answer{code: response.StatusCode}
	if !a.isRefusal() && a.code != http.StatusCreated {
		return a, nil
	}
	body, err := readAndRestoreBody(&response.Body)
	var decoded struct { // a Status for a refusal, and otherwise the created object
		Message  string
		Metadata struct{ Name string }
	}
	// Ignore the error: a custom resource may have a "message" that is not a string, and its name is still decoded.
	_ = json.Unmarshal(body, &decoded)
	if a.isRefusal() {
		a.message = decoded.Message
	} else {
		a.created = decoded.Metadata.Name
	}
	return a, err
}

// readAndRestoreBody returns the content of a body, which may be nil, and replaces the body with an unread copy.
func readAndRestoreBody(body *io.ReadCloser) ([]byte, error) {
	if *body == nil {
		return nil, nil
	}
	defer (*body).Close()
	data, err := io.ReadAll(*body)
	*body = io.NopCloser(bytes.NewReader(data))
	return data, err
}
