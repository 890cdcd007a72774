package sim

import (
	"fmt"
	"slices"
	"unsafe"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// A cluster counts how many bytes it keeps, roughly and in the same way on every
// machine: objects and their statuses, reasons, logs, events and pending tasks. It walks over all of
// them once they may have grown by an eighth, so that a step costs no more than before.

// weight is what is known of it.
type weight struct {
	bytes int64 // at the latest look
	next  int64 // the step of the next look
	// added are the bytes that came since of what may be large: logs, messages, labels, containers.
	added int64
}

// weighEvery is how many steps go by at least between two looks.
const weighEvery = 10_000

// tooHeavy reports whether the cluster keeps more than its Config allows.
func (c *Cluster) tooHeavy() bool {
	w := &c.weight
	if c.steps < w.next && w.added < c.cfg.MaxBytes/8 {
		return w.bytes > c.cfg.MaxBytes
	}
	objects := int64(0)
	*w = weight{bytes: c.recorder.weight() + int64(len(c.queue.heap))*perTask}
	for _, t := range c.tables {
		n, bytes := t.weight()
		objects, w.bytes = objects+n, w.bytes+bytes
	}
	w.next = c.steps + max(weighEvery, objects/2)
	return w.bytes > c.cfg.MaxBytes
}

// burst is how much a step may add whatever the bound is.
const burst = 64 << 20

// charge counts bytes that are about to be added. A step ends in its middle with the error of the
// bound where it alone would go beyond it, as may a sync that creates 500 pods with many labels.
func (c *Cluster) charge(bytes int64) error {
	if c.weight.added += bytes; c.weight.added <= max(burst, c.cfg.MaxBytes) {
		return nil
	}
	if c.failure == nil {
		c.fail(c.byteBound())
	}
	return c.failure
}

func (c *Cluster) byteBound() error {
	return c.bounded(ByteBound, fmt.Sprintf("%d bytes that are kept", c.cfg.MaxBytes))
}

// weight is how many objects the table keeps, and their bytes.
func (t *table[T, D]) weight() (objects, bytes int64) {
	var pods podWeights
	add := func(r *row[T, D]) {
		objects++
		bytes += perObject
		switch r := any(r).(type) {
		case *podRow:
			bytes += pods.of(r)
		case *jobRow:
			bytes += jobWeight(r.get())
		}
		if d, ok := any(&r.derived).(interface{ weight() int64 }); ok {
			bytes += d.weight()
		}
	}
	for r := range t.all("") {
		add(r)
	}
	for r := range t.removedRows() {
		add(r)
	}
	return objects, bytes
}

// What things take in bytes, measured on a machine of 64 bits (TestMaxBytes) and the same on
// all, so that a run meets its bound at the same step everywhere.
const (
	perObject      = 1100 // a pod with its names and its places in maps and lists
	perRecord      = 320  // one that is kept as a record
	perJob         = 500  // what a Job or CronJob takes more than a pod
	perContainer   = 1400 // the status of each further container, and what combines its events
	perSpec        = 300  // a container of a template
	perVolume      = 500  // a volume of a template, or the rest of its Extra
	perEntry       = 64   // a label, a variable, a toleration
	perNotes       = 80   // moreNotes
	perExplanation = 32
	perReason      = 152
	perEvent       = 32
	perTask        = 48 // in the queue, where one that is overtaken stays until its time
	perText        = 16 // beside what is in it
)

func startWeighing(c *Cluster) {
	c.jobs.subscribe(func(c *Cluster, n notice[job.Job, jobDerived]) {
		if n.kind == Added {
			c.weight.added += jobWeight(n.row.get())
		}
	})
}

// jobWeight is that of the lists and maps of which each Job of a CronJob has copies; texts are shared.
func jobWeight(j *job.Job) int64 {
	t := &j.Spec.Template
	bytes := labelWeight(j.Labels, j.Annotations) + labelWeight(t.Labels, t.Annotations) +
		int64(len(t.Spec.Tolerations)+len(t.Spec.NodeSelector))*perEntry
	for i := range len(t.Spec.InitContainers) + len(t.Spec.Containers) {
		c := t.Spec.Container(i)
		bytes += perSpec + int64(len(c.Env))*perEntry + int64(len(c.Command)+len(c.Args))*perText
		if e := c.Extra; e != nil {
			bytes += perSpec + int64(len(e.Ports)+len(e.EnvFrom)+len(e.VolumeMounts))*perEntry
		}
	}
	if e := t.Spec.Extra; e != nil {
		bytes += int64(1+len(e.Volumes)) * perVolume
	}
	return bytes
}

func labelWeight(labels, annotations map[string]string) int64 {
	return int64(len(labels)+len(annotations)) * perEntry
}

// containerWeight is what the further containers of a pod take once it has a node.
func containerWeight(p *pod.Pod) int64 {
	if p.Spec.NodeName == "" {
		return 0
	}
	return int64(len(p.Spec.InitContainers)+len(p.Spec.Containers)-1) * perContainer
}

func (d *jobDerived) weight() int64 { return perJob + d.why.weight() + d.cleanup.weight() }

func (d *cronJobDerived) weight() int64 { return perJob + d.why.weight() }

// podWeights are what pods take more, or less, than an object. latest are the reasons that were
// counted last: a pod may have them in common with those before it.
type podWeights struct {
	latest [4]*[]jobsim.Reason
	next   int
	// messages are the latest ones, which pods may share too.
	messages    [4]*byte
	nextMessage int
}

// ofMessage is what a message takes, unless it is one of the latest.
func (w *podWeights) ofMessage(text string) int64 {
	at := unsafe.StringData(text)
	if text == "" || slices.Contains(w.messages[:], at) {
		return 0
	}
	w.messages[w.nextMessage] = at
	w.nextMessage = (w.nextMessage + 1) % len(w.messages)
	return int64(len(text))
}

func (w *podWeights) of(r *podRow) (bytes int64) {
	p, notes := r.outline(), r.derived.notes
	bytes = containerWeight(p)
	switch {
	case r.derived.record != nil:
		bytes += perRecord - perObject
	case job.CompletionIndex(p) >= 0: // others have the labels of their template
		bytes += w.messageWeight(&p.Status) + labelWeight(p.Labels, p.Annotations)
	default:
		bytes += w.messageWeight(&p.Status)
	}
	if notes == nil {
		return bytes
	}
	if own := notes.reasons; own != nil && !slices.Contains(w.latest[:], own) {
		w.latest[w.next] = own
		w.next = (w.next + 1) % len(w.latest)
		bytes += perExplanation + int64(len(*own))*perReason
	}
	if more := notes.more; more != nil {
		bytes += weightOf(more.why) + perNotes
		for i := range more.logs {
			bytes += textWeight(more.logs[i].lines)
		}
	}
	return bytes
}

// messageWeight is that of the messages that runs have left in a status.
func (w *podWeights) messageWeight(s *pod.Status) (bytes int64) {
	for c := range s.AllContainers() {
		for _, end := range [...]*pod.ContainerStateTerminated{c.State.Terminated, c.LastTerminationState.Terminated} {
			if end != nil {
				bytes += w.ofMessage(end.Message)
			}
		}
	}
	return bytes
}

func (e *explanations) weight() int64 { return weightOf(e.list) }

func weightOf(list []Explanation) int64 {
	bytes := int64(len(list)) * perExplanation
	for i := range list {
		bytes += int64(len(list[i].Reasons)) * perReason
	}
	return bytes
}

func textWeight(lines []string) int64 {
	bytes := int64(0)
	for _, line := range lines {
		bytes += int64(len(line)) + perText
	}
	return bytes
}

// weight is that of the events that are not released.
func (rec *recorder) weight() int64 {
	bytes := int64(0)
	for _, chunk := range rec.chunks {
		if chunk != nil {
			bytes += chunk.texts + chunkSize*perEvent
		}
	}
	return bytes
}
