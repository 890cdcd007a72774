package kubectl

import (
	"cmp"
	"fmt"
	"strconv"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
)

// pods defines how kubectl handles Pods.
var pods = &resource{
	kind: "Pod", apiVersion: "v1", plural: "pods", aliases: []string{"po"}, inAll: true,
	is: func(o jobsim.Object) bool { _, ok := o.(*pod.Pod); return ok },
	view: view{
		columns: columnsOf("NAME,READY,STATUS,RESTARTS,AGE,+IP,+NODE,+NOMINATED NODE,+READINESS GATES"),
		cells:   podCells,
	},
	selectable:      selectableOfPods,
	legacy:          &legacyPods,
	describe:        describePod,
	anyInvolvedKind: true,
	logs:            func(_ *session, o jobsim.Object) (*pod.Pod, error) { return o.(*pod.Pod), nil },
}

func podCells(now time.Time, o jobsim.Object) []string {
	p := o.(*pod.Pod)
	s := summarize(p)
	return []string{
		p.Name, fmt.Sprintf("%d/%d", s.ready, s.total), s.status, restartsCell(now, s.restarts),
		since(now, p.CreationTimestamp), orNone(p.Status.PodIP), orNone(p.Spec.NodeName), "<none>", "<none>",
	}
}

func restartsCell(now time.Time, r restarts) string {
	text := strconv.FormatInt(r.count, 10)
	if r.count != 0 && !r.last.IsZero() {
		text += " (" + since(now, r.last) + " ago)"
	}
	return text
}

func orNone(text string) string { return cmp.Or(text, "<none>") }
