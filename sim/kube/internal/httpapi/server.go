// Package httpapi serves the Kubernetes HTTP API from a [Store]. It routes, decodes, admits and
// encodes requests. The store keeps the objects and runs the simulation.
package httpapi

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube/internal/objects"
	"github.com/jobsim/jobsim/sim/kube/internal/storage"
	"github.com/jobsim/jobsim/sim/kube/internal/webhook"
)

// Store is exclusive access to a cluster.
type Store interface {
	// Sim returns the simulated cluster, for reading.
	Sim() *sim.Cluster
	// Simulated converts o to the simulator's type. It returns nil if there is no such type.
	Simulated(o objects.Object) jobsim.Object
	// Defaulted returns o with its defaults if it is a Job, CronJob or Pod, and otherwise o itself.
	Defaulted(o objects.Object) objects.Object
	// Describe names the request in progress, for the error about a client that never pauses.
	Describe(verb string, gvr schema.GroupVersionResource, at storage.Key)
	// Table returns the objects of a resource, for reading.
	Table(schema.GroupVersionResource) *storage.Table
	// Create stores a new object and returns the result.
	Create(gvr schema.GroupVersionResource, o objects.Object, dryRun []string) (objects.Object, error)
	// Update replaces an object, or its status if subresource is "status", and returns the result.
	Update(gvr schema.GroupVersionResource, o objects.Object, subresource string, dryRun []string) (objects.Object, error)
	// Delete deletes an object, or marks it for deletion.
	Delete(schema.GroupVersionResource, storage.Key, metav1.DeleteOptions) error
	// Bind assigns a pod to a node.
	Bind(storage.Key, *corev1.Binding) error
	// Evict evicts a pod.
	Evict(storage.Key, metav1.DeleteOptions) error
}

// Server is an [http.Handler], and an [http.RoundTripper] that needs no network. It is safe for
// concurrent use.
type Server struct {
	// Assumptions, if not nil, returns what the simulation assumes about a Job, CronJob or Pod whose
	// spec a client has written. The response carries the messages as warnings. Set the field before
	// the first request. The function is called with exclusive access to the cluster.
	Assumptions func(jobsim.Object) []string
	// CompileRules, if not nil, compiles the CEL rules in an openAPIV3Schema. If it is nil, the rules
	// are skipped with a warning. Set the field before the first request.
	CompileRules func(openAPIV3Schema []byte) (Rules, error)
	// HoldControllers asks the store to collect garbage only while time passes, and RealTimestamps asks
	// it not to date stored objects before the real time. Set the fields before the first request.
	HoldControllers, RealTimestamps bool
	// AwaitClients asks a run outside a testing/synctest bubble to let clients react before time
	// advances. InBubble keeps writes from waiting for watchers, which would take virtual time.
	AwaitClients, InBubble bool

	do      func(func(Store) error) error
	traffic traffic

	// The remaining fields are guarded by the cluster's lock. Use them only in a callback passed to Server.do.
	resources []*resource
	crdsRead  int64                        // the revision of the CustomResourceDefinitions from which resources was built
	current   *request                     // the request in progress, or nil if there is none
	parsed    map[*storage.Row][]*resource // the resources of each CustomResourceDefinition
	hooks     []webhook.Hook
	hooksRead int64           // the revision of the webhook configurations from which hooks was built
	generated int64           // the number of names that were generated for validating webhooks
	warned    map[string]bool // the warnings that warnOnce has already sent
	watches   []*watchQueue   // the open watches; the slice is copied on write, so it can be read after the lock is released
}

// New returns a server. The function do calls its argument with exclusive access to the cluster.
func New(do func(func(Store) error) error) *Server { return &Server{do: do, warned: map[string]bool{}} }

// Warn adds warnings to the response to the request in progress, if there is one. The caller must
// have exclusive access to the cluster.
func (s *Server) Warn(texts ...string) {
	r := s.current
	if r == nil {
		return
	}
	for _, text := range texts {
		if len(r.warnings) < maxWarnings && !slices.Contains(r.warnings, text) {
			r.warnings = append(r.warnings, text)
		}
	}
}

// InvalidOwner starts the warning about an object whose owners are all in other namespaces. It is the reason of the event
// that Kubernetes records instead.
const InvalidOwner = "OwnerRefInvalidNamespace: "

// maxWarnings limits the warnings in a response, because Python's HTTP client rejects a response
// with more than 100 headers.
const maxWarnings = 50

// request holds an HTTP request to the Kubernetes API and the state needed to serve it.
type request struct {
	*http.Request
	*resource
	server      *Server
	store       Store // valid until the response has been returned
	key         storage.Key
	subresource string
	query       url.Values
	body        []byte
	warnings    []string
	verdicts    map[verdictKey]verdict // nil if the request does not pass through webhooks
	suffix      string                 // the random-looking suffix for generateName, if the server chose it for the validating webhooks
}

// response is the answer to a request. It has either a value, which is sent as JSON, or a stream.
type response struct {
	code        int    // 0 means 200
	contentType string // empty means JSON
	warnings    []string
	value       any

	// next waits for the next part of a stream. It returns io.EOF with or after the last part.
	next func(context.Context) ([]byte, error)
	// stop, if not nil, releases the stream.
	stop func()
	// dropped is closed when the server stops a watch, for example because the client reads too slowly.
	dropped <-chan struct{}
}

// respond serves a request and returns its response, which is a Status if the request fails. If the request's handler
// needs admission webhooks, respond calls them without the cluster's lock and then runs the handler again.
func (s *Server) respond(r *http.Request) (answer *response) {
	req := &request{Request: r, server: s, query: r.URL.Query(), verdicts: map[verdictKey]verdict{}}
	s.traffic.requests.Add(1)
	defer s.traffic.answers.Add(1)
	if r.Method != http.MethodGet {
		s.traffic.writes.Add(1)
	}
	var watches []*watchQueue // the watches to flush; nil unless the request is a write that causes watch events
	err := req.readBody()
	for again := err == nil; again; {
		err = s.do(func(store Store) (err error) {
			req.store = store
			s.current = req
			defer func() { s.current = nil }()
			events := s.traffic.events.Load()
			answer, err = req.route()
			if r.Method != http.MethodGet && s.traffic.events.Load() != events {
				watches = s.watches
			}
			return err
		})
		var pending *pendingVerdict
		again = errors.As(err, &pending)
		if again {
			pending.call()
		}
	}
	if len(watches) > 0 && !s.InBubble {
		flush(watches)
	}
	if err != nil {
		if answer != nil && answer.stop != nil {
			answer.stop()
		}
		status := statusOf(err)
		answer = &response{code: int(status.Code), value: status}
	}
	answer.warnings = req.warnings
	return answer
}

// route finds the resource of a request and calls the handler of its verb.
func (r *request) route() (*response, error) {
	resources := r.server.catalog(r.store)
	gv, steps := splitPath(r.URL.Path)
	if len(steps) == 0 {
		return r.discover(resources, gv)
	}
	isWatchPath := len(steps) > 1 && steps[0] == "watch" // the deprecated form of ?watch=true
	if isWatchPath {
		steps = steps[1:]
	}
	if !r.setTarget(resources, gv, steps) {
		return nil, errNoPath
	}
	r.store.Describe(r.Method, r.storage, r.key)
	if isWatchPath {
		return r.watchByPath()
	}
	return r.dispatch()
}

// setTarget sets the request's resource, key and subresource from the segments of its path, which are
// [namespaces/NAMESPACE/]RESOURCE[/NAME[/SUBRESOURCE]]. It reports whether the server has that path.
func (r *request) setTarget(resources []*resource, gv schema.GroupVersion, segments []string) bool {
	// namespaces/NAME/status and namespaces/NAME/finalize are subresources of the namespace itself.
	if len(segments) > 2 && segments[0] == "namespaces" && segments[2] != "status" && segments[2] != "finalize" {
		r.key.Namespace = segments[1]
		segments = segments[2:]
	}
	r.resource = find(resources, gv.WithResource(segments[0]))
	if len(segments) > 1 {
		r.key.Name = segments[1]
	}
	if len(segments) > 2 {
		r.subresource = segments[2]
	}
	if r.resource == nil || len(segments) > 3 {
		return false
	}
	if r.subresource != "" && !r.has(r.subresource) {
		return false
	}
	hasNamespace := r.key.Namespace != ""
	if r.namespaced {
		return hasNamespace || r.key.Name == "" // a collection may span all namespaces
	}
	return !hasNamespace
}

// watchByPath serves a watch in the deprecated path form, such as /api/v1/watch/pods. It turns the request into a list
// request with ?watch=true.
func (r *request) watchByPath() (*response, error) {
	if r.Method != http.MethodGet || r.subresource != "" || r.isAuthReview {
		return nil, errMethod
	}
	r.query.Set("watch", "true")
	if r.key.Name != "" {
		r.query.Set("fieldSelector", fields.OneTermEqualSelector("metadata.name", r.key.Name).String())
	}
	return r.list()
}

// dispatch calls the handler for the request's method and subresource.
func (r *request) dispatch() (*response, error) {
	method := r.Method
	named := r.key.Name != ""
	noSubresource := r.subresource == ""
	switch {
	case r.isAuthReview: // such as a SubjectAccessReview, which is answered but not stored
		return r.answerReview()
	case r.subresource == "log" && method == http.MethodGet:
		return r.log()
	case r.subresource == "eviction" && method == http.MethodPost:
		return r.evict()
	case r.subresource == "binding" && method == http.MethodPost:
		return r.bind()
	case r.subresource == "finalize" && method == http.MethodPut:
		return r.update()
	case r.subresource != "" && r.subresource != "status":
		return nil, errMethod
	case method == http.MethodGet && named:
		return r.get()
	case method == http.MethodGet:
		return r.list()
	case r.namespaced && r.key.Namespace == "": // only reads may span all namespaces
		return nil, errMethod
	case method == http.MethodPost && !named:
		return r.create()
	case method == http.MethodPut && named:
		return r.update()
	case method == http.MethodPatch && named:
		return r.patch()
	case method == http.MethodDelete && named && noSubresource:
		return r.delete()
	case method == http.MethodDelete && noSubresource && r.deletesCollections():
		return r.deleteCollection()
	}
	return nil, errMethod
}

// splitPath returns the API group and version in a path, and the segments that follow them.
func splitPath(path string) (gv schema.GroupVersion, rest []string) {
	switch parts := strings.Split(strings.Trim(path, "/"), "/"); {
	case parts[0] == "api" && len(parts) > 1:
		return schema.GroupVersion{Version: parts[1]}, parts[2:]
	case parts[0] == "apis" && len(parts) > 2:
		return schema.GroupVersion{Group: parts[1], Version: parts[2]}, parts[3:]
	}
	return gv, nil
}

// options decodes the query into options such as *metav1.ListOptions.
func (r *request) options(into runtime.Object) error {
	return badRequest(scheme.ParameterCodec.DecodeParameters(r.query, schema.GroupVersion{Version: "v1"}, into))
}

// rows returns the stored objects of the request's resource.
func (r *request) rows() *storage.Table { return r.store.Table(r.storage) }

// existing returns the stored object that the request names. The caller must not modify the object.
func (r *request) existing() (objects.Object, error) {
	if o := r.rows().Get(r.key); o != nil {
		return clientView(o), nil
	}
	return nil, apierrors.NewNotFound(r.storage.GroupResource(), r.key.Name)
}

var (
	errNoPath = Failure(http.StatusNotFound, metav1.StatusReasonNotFound, "the server could not find the requested resource")
	errMethod = Failure(http.StatusMethodNotAllowed, metav1.StatusReasonMethodNotAllowed, "the server does not allow this method on the requested resource")

	statusType = metav1.TypeMeta{APIVersion: "v1", Kind: "Status"}
)

// Failure returns an error that the server reports as a Status with the given code, reason and message.
func Failure(code int32, reason metav1.StatusReason, format string, args ...any) error {
	return &apierrors.StatusError{ErrStatus: metav1.Status{Status: metav1.StatusFailure, Code: code, Reason: reason, Message: fmt.Sprintf(format, args...)}}
}

// badRequest wraps err in a BadRequest status. It returns nil if err is nil.
func badRequest(err error) error {
	if err == nil {
		return nil
	}
	return apierrors.NewBadRequest(err.Error())
}

// statusOf returns the Status that reports err.
func statusOf(err error) metav1.Status {
	known, ok := errors.AsType[*apierrors.StatusError](err)
	if !ok {
		known = apierrors.NewInternalError(err)
	}
	status := known.Status()
	status.TypeMeta = statusType
	return status
}

// encode returns the JSON form of v on one line.
func encode(v any) ([]byte, error) {
	var b bytes.Buffer
	err := json.NewEncoder(&b).Encode(v)
	return b.Bytes(), err
}
