package kube

import (
	"encoding/json"
	"fmt"
	"strconv"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"
	podstorage "k8s.io/kubernetes/pkg/registry/core/pod/storage"

	"github.com/jobsim/jobsim/internal/conformance/scenario"
)

// Server is an in-memory API server for Jobs, CronJobs, Pods and Events. It assumes that every namespace
// exists. All resources except Events go through the real API server's registries. There is no HTTP layer,
// and no admission except for a pod quota. Clients reach it through Client.
type Server struct {
	store
	podStorage podstorage.PodStorage // serves the binding and eviction subresources of pods
	Client     *fake.Clientset
	jobs, pods *table
	cronJobs   *table
	events     *table
	// combined maps the name that client-go sent for an aggregated event, plus a word of its message (see subject), to
	// the stored name. It is needed because the server may rename an event, but client-go patches the original name.
	combined map[string]string
	// refused is called when a Job status update fails validation.
	refused func(error)
	// quotas holds each namespace's limit on pods that have not ended. A missing entry means no limit.
	quotas map[string]int64
	usage  usage
}

// NewServer returns a server without objects. It calls observe for each revision of an
// object, in order.
func NewServer(observe func(watch.EventType, object)) *Server {
	s := &Server{combined: map[string]string{}, quotas: map[string]int64{}, usage: newUsage()}
	s.observe = observe
	s.revision = 1 // as in etcd: client-go cannot compare a resourceVersion with 0
	s.tables = map[schema.GroupResource]*table{}
	s.jobs = s.table("batch", "jobs", func() object { return &batchv1.Job{} })
	s.cronJobs = s.table("batch", "cronjobs", func() object { return &batchv1.CronJob{} })
	s.pods = s.table("", "pods", func() object { return &corev1.Pod{} })
	s.events = s.table("", "events", func() object { return &corev1.Event{} })
	s.connectRegistries()
	s.Client = s.newClient()
	return s
}

// newClient returns a new fake client that is served by s.
func (s *Server) newClient() *fake.Clientset {
	client := &fake.Clientset{}
	client.AddReactor("*", "*", s.react)
	client.AddWatchReactor("*", s.watch)
	return client
}

func (s *Server) table(group, resource string, empty func() object) *table {
	t := &table{resource: schema.GroupResource{Group: group, Resource: resource}, empty: empty, rows: map[key]*row{}}
	s.tables[t.resource] = t
	return t
}

// watch starts a client's watch. It replays no events, because no virtual time has passed since the client's list.
func (s *Server) watch(action clienttesting.Action) (bool, watch.Interface, error) {
	w := newWatcher()
	s.subscribe(action, w.send)
	return true, w, nil
}

// subscribe arranges for the function send to be called on every later change to the resource that action watches.
func (s *Server) subscribe(action clienttesting.Action, send func(watch.Event)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	t := s.tables[action.GetResource().GroupResource()]
	t.watchers = append(t.watchers, send)
}

// react serves one API call.
func (s *Server) react(action clienttesting.Action) (bool, runtime.Object, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	t := s.tables[action.GetResource().GroupResource()]
	if t == nil {
		return true, nil, fmt.Errorf("conformance: no resource %s", action.GetResource())
	}
	if list, ok := action.(clienttesting.ListAction); ok && list.GetVerb() == "list" {
		return true, s.list(t), nil
	}
	o, err := s.serve(t, action)
	if err != nil || o == nil {
		return true, nil, err
	}
	return true, o.DeepCopyObject(), nil
}

// serve handles an API call for a single object.
func (s *Server) serve(t *table, action clienttesting.Action) (object, error) {
	named := func(name string) key { return key{Namespace: action.GetNamespace(), Name: name} }
	switch a := action.(type) {
	case clienttesting.CreateActionImpl:
		return s.create(t, a)
	case clienttesting.UpdateActionImpl:
		return s.update(t, a)
	case clienttesting.PatchActionImpl:
		switch {
		case t == s.pods && a.Subresource == "status":
			return nil, s.updatePodStatus(named(a.Name), patchedBy(a.Patch))
		case t == s.pods && a.PatchType == types.StrategicMergePatchType:
			return s.patchPod(named(a.Name), a.Patch)
		case t != s.events:
			return s.patchObject(t, named(a.Name), a.PatchType, a.Patch)
		}
		return s.patchEvent(named(a.Name), a.Patch)
	case clienttesting.DeleteActionImpl:
		if t != s.events {
			return nil, t.delete(named(a.Name), &a.DeleteOptions)
		}
	case clienttesting.GetActionImpl:
		return t.get(named(a.Name))
	}
	return nil, fmt.Errorf("conformance: the API server does not know how to %s %s", action.GetVerb(), action.GetResource())
}

// create serves a create request for a Job, a CronJob, a pod, a pod binding or an event.
func (s *Server) create(t *table, a clienttesting.CreateActionImpl) (object, error) {
	switch o := a.Object.(type) {
	case *batchv1.Job, *batchv1.CronJob:
		return t.createIn(a.GetNamespace(), o.(object), rest.ValidateAllObjectFunc)
	case *corev1.Pod:
		return s.createPod(a.GetNamespace(), o)
	case *corev1.Binding:
		return nil, s.bindPod(&corev1.Pod{ObjectMeta: o.ObjectMeta}, o.Target.Name)
	case *corev1.Event:
		return s.createEvent(o), nil
	}
	return nil, fmt.Errorf("conformance: cannot create a %T", a.Object)
}

// update serves an update request for a Job, a CronJob or the status of a pod.
func (s *Server) update(t *table, a clienttesting.UpdateActionImpl) (object, error) {
	updatesWholePod := t == s.pods && a.Subresource != "status"
	if t == s.events || updatesWholePod {
		return nil, fmt.Errorf("conformance: cannot update a %T", a.Object)
	}
	stored, err := t.replace(a.Object.(object), a.Subresource)
	if t == s.jobs && a.Subresource == "status" && apierrors.IsInvalid(err) {
		s.refused(err)
	}
	return stored, err
}

// patchObject patches a Job, a CronJob or a pod. Changes to the status are ignored.
func (s *Server) patchObject(t *table, k key, kind types.PatchType, patch []byte) (object, error) {
	stored, err := t.get(k)
	if err != nil {
		return nil, err
	}
	switch o := stored.(type) {
	case *batchv1.Job:
		return t.replace(patched(o, kind, patch), "")
	case *batchv1.CronJob:
		return t.replace(patched(o, kind, patch), "")
	}
	return t.replace(patched(stored.(*corev1.Pod), kind, patch), "")
}

// patched returns a copy of o with the patch applied.
func patched[T any](o *T, kind types.PatchType, patch []byte) *T {
	o = new(*o)
	if kind == types.MergePatchType {
		must(scenario.MergePatch(o, string(patch)))
		return o
	}
	before, err := json.Marshal(o)
	must(err)
	after, err := strategicpatch.StrategicMergePatch(before, patch, *o)
	must(err)
	o = new(T)
	must(json.Unmarshal(after, o))
	return o
}

// list serves a list request. It returns all objects in t as a typed list, such as a *batchv1.JobList.
func (s *Server) list(t *table) runtime.Object {
	meta := metav1.ListMeta{ResourceVersion: strconv.FormatUint(s.revision, 10)}
	switch t {
	case s.jobs:
		return &batchv1.JobList{ListMeta: meta, Items: items[batchv1.Job](t)}
	case s.cronJobs:
		return &batchv1.CronJobList{ListMeta: meta, Items: items[batchv1.CronJob](t)}
	case s.pods:
		return &corev1.PodList{ListMeta: meta, Items: items[corev1.Pod](t)}
	}
	return &corev1.EventList{ListMeta: meta, Items: items[corev1.Event](t)}
}

// items returns shallow copies of the table's objects, which must have the type *T, in creation order.
func items[T any](t *table) (all []T) {
	for o := range t.all() {
		all = append(all, *any(o).(*T))
	}
	return all
}
