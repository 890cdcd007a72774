package kubectl

import (
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// describeJob returns the output of "kubectl describe" for a Job (kubectl: JobDescriber).
func describeJob(object jobsim.Object, o DescribeOptions) string {
	j := object.(*job.Job)
	w := newDescribeWriter(&j.ObjectMeta)
	w.line(0, "Selector:\t%s", selectorText(j.Spec.Selector))
	w.labels("", "Labels", j.Labels)
	w.annotations("", j.Annotations)
	w.controlledBy(&j.ObjectMeta)
	w.jobSpec(&j.Spec)
	w.jobTimes(j)
	w.jobPods(j, o.Legacy)
	w.podTemplate(&j.Spec.Template)
	w.events(o)
	return w.String()
}

// selectorText formats a label selector for "kubectl describe". Unlike in tables, an empty selector
// is shown as an empty string.
func selectorText(s *jobsim.LabelSelector) string {
	if s == nil || len(s.MatchLabels)+len(s.MatchExpressions) == 0 {
		return ""
	}
	return s.String()
}

func (w *describeWriter) jobSpec(s *job.Spec) {
	given(w, "Parallelism:\t%d", s.Parallelism)
	w.line(0, "Completions:\t%s", orUnset(s.Completions, decimal))
	given(w, "Completion Mode:\t%s", s.CompletionMode)
	given(w, "Suspend:\t%t", s.Suspend)
	given(w, "Backoff Limit:\t%d", s.BackoffLimit)
	given(w, "TTL Seconds After Finished:\t%d", s.TTLSecondsAfterFinished)
}

func (w *describeWriter) jobTimes(j *job.Job) {
	start, end := j.Status.StartTime, j.Status.CompletionTime
	if start != nil {
		w.line(0, "Start Time:\t%s", stamp(*start))
	}
	if end != nil {
		w.line(0, "Completed At:\t%s", stamp(*end))
	}
	if start != nil && end != nil {
		w.line(0, "Duration:\t%s", HumanDuration(end.Sub(*start)))
	}
	given(w, "Active Deadline Seconds:\t%ds", j.Spec.ActiveDeadlineSeconds)
}

func (w *describeWriter) jobPods(j *job.Job, legacy bool) {
	s := &j.Status
	if legacy {
		w.line(0, "Pods Statuses:\t%d Running / %d Succeeded / %d Failed", s.Active, s.Succeeded, s.Failed)
	} else if s.Ready != nil {
		w.line(0, "Pods Statuses:\t%d Active (%d Ready) / %d Succeeded / %d Failed", s.Active, *s.Ready, s.Succeeded, s.Failed)
	} else {
		w.line(0, "Pods Statuses:\t%d Active / %d Succeeded / %d Failed", s.Active, s.Succeeded, s.Failed)
	}
	if mode := j.Spec.CompletionMode; mode != nil && *mode == job.Indexed {
		w.line(0, "Completed Indexes:\t%s", indexesText(s.CompletedIndexes))
	}
}

// maxIndexes limits the length of a list of completion indexes in "kubectl describe". The list is
// cut at the first comma after this many bytes.
const maxIndexes = 50

func indexesText(indexes string) string {
	if len(indexes) <= maxIndexes {
		return orNone(indexes)
	}
	comma := strings.IndexByte(indexes[maxIndexes:], ',')
	if comma < 0 {
		return indexes
	}
	return indexes[:maxIndexes+comma+1] + "..."
}

func (w *describeWriter) podTemplate(t *pod.Template) {
	const indent = "  "
	w.line(0, "Pod Template:")
	w.labels(indent, "Labels", t.Labels)
	if len(t.Annotations) > 0 {
		w.annotations(indent, t.Annotations)
	}
	w.some(1, "Service Account:\t%s", extraOf(&t.Spec).ServiceAccountName)
	if len(t.Spec.InitContainers) > 0 {
		w.containers(indent, "Init Containers", t.Spec.InitContainers, nil, unknownField)
	}
	w.containers(indent, "Containers", t.Spec.Containers, nil, unknownField)
	w.volumes(indent, extraOf(&t.Spec).Volumes)
	w.labels(indent, "Node-Selectors", t.Spec.NodeSelector)
	w.tolerations(indent, t.Spec.Tolerations)
}

// unknownField resolves every fieldRef to "". It is used for pod templates, where there is no pod
// to read the field from.
func unknownField(string) string { return "" }
