package jobsim

import "time"

// EventType distinguishes routine events from warnings.
type EventType string

// The two types of an event.
const (
	EventNormal  EventType = "Normal"
	EventWarning EventType = "Warning"
)

// EventNote is an event that a controller or kubelet asks its caller to record.
// The caller turns it into an [Event] by adding the object, the reporting
// component and the time.
type EventNote struct {
	// Type is EventNormal or EventWarning.
	Type EventType
	// Reason is a short machine-readable cause, such as "SuccessfulCreate" or
	// "BackOff".
	Reason string
	// Message is the human-readable description.
	Message string
	// FieldPath is the part of the object that the event is about, such as
	// "spec.containers{main}". It is empty if the event is about the whole
	// object.
	FieldPath string
}

// Event is a core/v1 Event, as listed by kubectl get events. If the same event
// occurs again, the existing Event gets a higher Count and a new LastTimestamp.
type Event struct {
	TypeMeta
	ObjectMeta `json:"metadata"`
	// InvolvedObject is the object that the event is about.
	InvolvedObject ObjectReference `json:"involvedObject"`
	// Reason is a short machine-readable cause, and Message is the
	// human-readable description. If the Event aggregates similar events,
	// Message begins with "(combined from similar events): ".
	Reason  string `json:"reason,omitempty"`
	Message string `json:"message,omitempty"`
	// Source is the component that reported the event.
	Source EventSource `json:"source,omitzero"`
	// FirstTimestamp and LastTimestamp are the times of the first and latest
	// occurrence, in whole seconds. Count is the number of occurrences.
	FirstTimestamp time.Time `json:"firstTimestamp,omitzero"`
	LastTimestamp  time.Time `json:"lastTimestamp,omitzero"`
	Count          int32     `json:"count,omitempty"`
	// Type is EventNormal or EventWarning.
	Type EventType `json:"type,omitempty"`
	// ReportingController and ReportingInstance are copies of Source.Component
	// and Source.Host. As in client-go, both are empty if the Event combines
	// several similar events into one.
	ReportingController string `json:"reportingComponent"`
	ReportingInstance   string `json:"reportingInstance"`
}

// EventSource identifies the component that reported an Event.
type EventSource struct {
	// Component is the component's name, such as "job-controller" or "kubelet".
	// Host is the node that it runs on, or empty for a control plane component.
	Component string `json:"component,omitempty"`
	Host      string `json:"host,omitempty"`
}
