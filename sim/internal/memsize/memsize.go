// Package memsize estimates how many bytes the data of a cluster takes.
//
// The figures were measured on a 64-bit machine, and TestMaxBytes in package sim checks them. They
// are constants, so that a run reaches its memory limit at the same step on every machine.
package memsize

import (
	"slices"
	"unsafe"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// These are the sizes of single items, in bytes.
const (
	Object      = 1100 // a pod, with its names and its entries in maps and lists
	ArchivedPod = 320  // a pod that is stored in compact form
	JobExtra    = 500  // the extra size of a Job or CronJob, in addition to Object
	Notes       = 80   // a kubelet's record of one pod's logs and reasons, when empty
	Explanation = 32   // one explanation, excluding its reasons
	Reason      = 152  // one reason
	Event       = 32   // an event that shares its reason and message with other events
	EventNote   = 80   // an event's unshared content, excluding its message
	Task        = 48   // a scheduled task, which stays queued even if it is out of date

	Record            = 2500 // the record that explains a Job, when empty
	RecordedRevision  = 1100 // a record's copy of the Job at a condition or an edit
	RecordedPod       = 1300 // the history of a pod, excluding its containers
	RecordedContainer = 170  // the history of a container, excluding its runs
	RecordedRun       = 300  // the history of a container run
	Result            = 450  // the result that replaces a record, excluding its runs and sentences
	ResultRun         = 146  // a run in such a result

	containerStatus = 1400 // the status and the event counters of a container
	containerSpec   = 300
	volume          = 500 // a volume, or the rest of a pod's Extra
	entry           = 64  // a label, variable or toleration
	stringHeader    = 16
)

// Job returns the size of the lists and maps that each Job of a CronJob has its own copy of.
func Job(j *job.Job) int64 {
	t := &j.Spec.Template
	bytes := Labels(j.Labels, j.Annotations) + Labels(t.Labels, t.Annotations) +
		int64(len(t.Spec.Tolerations)+len(t.Spec.NodeSelector))*entry
	for i := range len(t.Spec.InitContainers) + len(t.Spec.Containers) {
		c := t.Spec.Container(i)
		bytes += containerSpec + int64(len(c.Env))*entry + int64(len(c.Command)+len(c.Args))*stringHeader
		if e := c.Extra; e != nil {
			bytes += containerSpec + int64(len(e.Ports)+len(e.EnvFrom)+len(e.VolumeMounts))*entry
		}
	}
	if e := t.Spec.Extra; e != nil {
		bytes += int64(1+len(e.Volumes)) * volume
	}
	return bytes
}

// Labels returns the size of an object's labels and annotations.
func Labels(labels, annotations map[string]string) int64 {
	return int64(len(labels)+len(annotations)) * entry
}

// ExtraContainers returns the size of the statuses of a pod's containers, except the first.
func ExtraContainers(p *pod.Pod) int64 {
	if p.Spec.NodeName == "" {
		return 0
	}
	return int64(len(p.Spec.InitContainers)+len(p.Spec.Containers)-1) * containerStatus
}

// Lines returns the size of log lines.
func Lines(lines []string) (bytes int64) {
	for _, line := range lines {
		bytes += int64(len(line)) + stringHeader
	}
	return bytes
}

// A Counter sums the sizes of pods. Consecutive pods often share their messages and reasons, so it
// counts a shared value only if it has not seen the value recently.
type Counter struct {
	messages recent[*byte]
	reasons  recent[*[]jobsim.Reason]
}

// Pod returns the size of a stored pod.
func (c *Counter) Pod(p *pod.Pod, archived bool) int64 {
	if archived {
		return ArchivedPod + ExtraContainers(p)
	}
	bytes := Object + ExtraContainers(p)
	if job.CompletionIndex(p) >= 0 { // other pods share the labels of their template
		bytes += Labels(p.Labels, p.Annotations)
	}
	for s := range p.Status.AllContainers() {
		for _, end := range [...]*pod.ContainerStateTerminated{s.State.Terminated, s.LastTerminationState.Terminated} {
			if end != nil && end.Message != "" && c.messages.add(unsafe.StringData(end.Message)) {
				bytes += int64(len(end.Message))
			}
		}
	}
	return bytes
}

// SharedReasons returns the size of a list of reasons that pods may share. The list may be nil.
func (c *Counter) SharedReasons(reasons *[]jobsim.Reason) int64 {
	if reasons == nil || !c.reasons.add(reasons) {
		return 0
	}
	return Explanation + int64(len(*reasons))*Reason
}

// recent remembers the last few distinct values.
type recent[T comparable] struct {
	values [4]T
	next   int
}

// add remembers v and reports whether it is new.
func (r *recent[T]) add(v T) bool {
	if slices.Contains(r.values[:], v) {
		return false
	}
	r.values[r.next] = v
	r.next = (r.next + 1) % len(r.values)
	return true
}
