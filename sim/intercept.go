package sim

import (
	"github.com/jobsim/jobsim/sim/internal/apiserver"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// Component identifies a part of the cluster that makes API calls. Its value is the name that
// appears as the source of the component's events.
type Component string

// These are the components of a cluster.
const (
	// ComponentJobController creates and deletes the pods of Jobs, and updates Job status.
	ComponentJobController Component = "job-controller"
	// ComponentCronJobController creates Jobs from CronJobs.
	ComponentCronJobController Component = "cronjob-controller"
	// ComponentScheduler binds pods to nodes.
	ComponentScheduler Component = "default-scheduler"
	// ComponentKubelet runs pods. It stands for the kubelets of all nodes.
	ComponentKubelet Component = "kubelet"
	// ComponentGarbageCollector deletes objects whose owners no longer exist.
	ComponentGarbageCollector Component = "generic-garbage-collector"
	// ComponentPodGC deletes pods whose node is gone.
	ComponentPodGC Component = "pod-garbage-collector"
	// ComponentNodeController marks the pods on an unreachable node as not ready.
	ComponentNodeController Component = "node-controller"
	// ComponentTaintEviction deletes pods that do not tolerate a NoExecute taint, such as the taint
	// of an unreachable node.
	ComponentTaintEviction Component = "taint-eviction-controller"
	// ComponentTTLAfterFinished deletes finished Jobs when their ttlSecondsAfterFinished expires.
	ComponentTTLAfterFinished Component = "ttl-after-finished-controller"
)

// Verb is the operation that an API call performs, such as create or delete.
type Verb string

// These are the verbs that components use. Unlike in Kubernetes, a status update has its own verb.
const (
	// VerbGet reads an object directly from the API server, bypassing caches.
	VerbGet Verb = "get"
	// VerbCreate creates an object, or records an event.
	VerbCreate Verb = "create"
	// VerbUpdateStatus replaces an object's status and leaves the rest unchanged.
	VerbUpdateStatus Verb = "update status"
	// VerbPatch changes fields of an object, or increments the count of a repeated event.
	VerbPatch Verb = "patch"
	// VerbBind assigns a pod to a node.
	VerbBind Verb = "bind"
	// VerbDelete deletes an object, or marks it for deletion.
	VerbDelete Verb = "delete"
)

// KindEvent is the Kind of a [Call] that records an event. Other calls have the kind job.Kind,
// pod.Kind or cronjob.Kind.
const KindEvent = "Event"

// Call describes an API call that a component makes. It is passed to [Config.Intercept].
type Call struct {
	// Component is the component that makes the call.
	Component Component
	// Verb is the requested operation.
	Verb Verb
	// Kind, Namespace and Name identify the target object, which might not exist. When a pod is
	// being created, Name is the name that the pod will get. For an event, Kind is [KindEvent].
	Kind, Namespace, Name string
}

// intercept adapts Config.Intercept to the types of package apiserver.
func (cfg *Config) intercept() apiserver.Interceptor {
	f := cfg.Intercept
	if f == nil {
		return nil
	}
	return func(component string, verb apiserver.Verb, kind string, key store.Key, do func() error) error {
		return f(Call{Component: Component(component), Verb: Verb(verb), Kind: kind, Namespace: key.Namespace, Name: key.Name}, do)
	}
}
