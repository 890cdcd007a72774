package kubectl

import (
	"cmp"
	"strconv"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// fieldValue returns a field of an object as text.
type fieldValue func(jobsim.Object) string

// selectable are the fields of a kind that a field selector may name, and what the API server
// says of others.
type selectable struct {
	fields  map[string]fieldValue
	unknown string // with a place for the field
}

// metaFields are those of every kind that belongs to a namespace (upstream:
// ObjectMetaFieldsSet).
var metaFields = map[string]fieldValue{
	"metadata.name":      func(o jobsim.Object) string { return o.GetObjectMeta().Name },
	"metadata.namespace": func(o jobsim.Object) string { return o.GetObjectMeta().Namespace },
}

// selectableOfAny is for the kinds that have no others (upstream:
// DefaultMetaV1FieldSelectorConversion).
var selectableOfAny = &selectable{
	fields:  metaFields,
	unknown: `%q is not a known field selector: only "metadata.name", "metadata.namespace"`,
}

const unknownCoreField = "field label not supported: %s"

// selectableOfJobs is as in pkg/apis/batch/v1/conversion.go and pkg/registry/batch/job.
var selectableOfJobs = &selectable{
	unknown: "field label %q not supported for Job",
	fields: withMeta(map[string]fieldValue{
		"status.successful": func(o jobsim.Object) string { return strconv.Itoa(int(o.(*job.Job).Status.Succeeded)) },
	}),
}

// selectableOfPods is as in pkg/apis/core/v1/conversion.go and pkg/registry/core/pod. What is
// not simulated has the value that it has in a new cluster.
var selectableOfPods = &selectable{
	unknown: unknownCoreField,
	fields: withMeta(map[string]fieldValue{
		"spec.nodeName":            func(o jobsim.Object) string { return o.(*pod.Pod).Spec.NodeName },
		"spec.host":                func(o jobsim.Object) string { return o.(*pod.Pod).Spec.NodeName },
		"spec.restartPolicy":       func(o jobsim.Object) string { return string(o.(*pod.Pod).Spec.RestartPolicy) },
		"spec.schedulerName":       ofExtra(func(e pod.ExtraSpec) string { return cmp.Or(e.SchedulerName, "default-scheduler") }),
		"spec.serviceAccountName":  ofExtra(func(e pod.ExtraSpec) string { return cmp.Or(e.ServiceAccountName, "default") }),
		"spec.hostNetwork":         ofExtra(func(e pod.ExtraSpec) string { return strconv.FormatBool(e.HostNetwork) }),
		"status.phase":             func(o jobsim.Object) string { return string(o.(*pod.Pod).Status.Phase) },
		"status.podIP":             func(o jobsim.Object) string { return o.(*pod.Pod).Status.PodIP },
		"status.podIPs":            always(""),
		"status.nominatedNodeName": always(""),
	}),
}

// selectableOfEvents is as in pkg/apis/core/v1/conversion.go and pkg/registry/core/event.
var selectableOfEvents = &selectable{
	unknown: unknownCoreField,
	fields: withMeta(map[string]fieldValue{
		"involvedObject.kind":            ofEvent(func(e *jobsim.Event) string { return e.InvolvedObject.Kind }),
		"involvedObject.namespace":       ofEvent(func(e *jobsim.Event) string { return e.InvolvedObject.Namespace }),
		"involvedObject.name":            ofEvent(func(e *jobsim.Event) string { return e.InvolvedObject.Name }),
		"involvedObject.uid":             ofEvent(func(e *jobsim.Event) string { return string(e.InvolvedObject.UID) }),
		"involvedObject.apiVersion":      ofEvent(func(e *jobsim.Event) string { return e.InvolvedObject.APIVersion }),
		"involvedObject.resourceVersion": ofEvent(func(e *jobsim.Event) string { return e.InvolvedObject.ResourceVersion }),
		"involvedObject.fieldPath":       ofEvent(func(e *jobsim.Event) string { return e.InvolvedObject.FieldPath }),
		"reason":                         ofEvent(func(e *jobsim.Event) string { return e.Reason }),
		"reportingComponent":             ofEvent(func(e *jobsim.Event) string { return e.ReportingController }),
		"source":                         ofEvent(func(e *jobsim.Event) string { return cmp.Or(e.Source.Component, e.ReportingController) }),
		"type":                           ofEvent(func(e *jobsim.Event) string { return string(e.Type) }),
	}),
}

// selectableOfNodes is as in pkg/apis/core/v1/conversion.go and pkg/registry/core/node.
var selectableOfNodes = &selectable{
	unknown: unknownCoreField,
	fields: map[string]fieldValue{
		"metadata.name":      metaFields["metadata.name"],
		"spec.unschedulable": func(o jobsim.Object) string { return strconv.FormatBool(nodeOf(o).Spec.Unschedulable) },
	},
}

func ofEvent(f func(*jobsim.Event) string) fieldValue {
	return func(o jobsim.Object) string { return f(o.(*jobsim.Event)) }
}

func always(value string) fieldValue { return func(jobsim.Object) string { return value } }

func withMeta(fields map[string]fieldValue) map[string]fieldValue {
	for name, f := range metaFields {
		fields[name] = f
	}
	return fields
}

// ofExtra returns the value of a field in a pod's Spec.Extra.
func ofExtra(value func(pod.ExtraSpec) string) fieldValue {
	return func(o jobsim.Object) string { return value(field.ValueOr(o.(*pod.Pod).Spec.Extra, pod.ExtraSpec{})) }
}
