package kubectl

import (
	"strconv"
	"strings"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/text/legible"
)

// cronJobs defines how kubectl handles CronJobs.
var cronJobs = &resource{
	kind: cronjob.Kind, apiVersion: cronjob.APIVersion, plural: "cronjobs", aliases: []string{"cj"}, inAll: true,
	is: func(o jobsim.Object) bool { _, ok := o.(*cronjob.CronJob); return ok },
	view: view{
		columns: columnsOf("NAME,SCHEDULE,TIMEZONE,SUSPEND,ACTIVE,LAST SCHEDULE,AGE,+CONTAINERS,+IMAGES,+SELECTOR"),
		cells:   cronJobCells,
	},
	describe: describeCronJob,
}

func cronJobCells(now time.Time, o jobsim.Object) []string {
	c := o.(*cronjob.CronJob)
	last := "<none>"
	if t := c.Status.LastScheduleTime; t != nil {
		last = since(now, *t)
	}
	zone := field.ValueOr(c.Spec.TimeZone, "<none>")
	template := &c.Spec.JobTemplate.Spec
	names, images := containerCells(template.Template.Spec.Containers)
	return []string{
		c.Name, c.Spec.Schedule, zone, boolText(c.Spec.Suspend), strconv.Itoa(len(c.Status.Active)), last,
		since(now, c.CreationTimestamp), names, images, template.Selector.String(),
	}
}

// boolText formats an optional bool as True, False or <unset> (upstream: printBoolPtr).
func boolText(b *bool) string {
	switch {
	case b == nil:
		return "<unset>"
	case *b:
		return "True"
	}
	return "False"
}

// describeCronJob returns the output of "kubectl describe" for a CronJob (kubectl:
// CronJobDescriber).
func describeCronJob(object jobsim.Object, o DescribeOptions) string {
	c := object.(*cronjob.CronJob)
	w := newDescribeWriter(&c.ObjectMeta)
	w.labels("", "Labels", c.Labels)
	w.annotations("", c.Annotations)
	w.cronJobSpec(&c.Spec)
	w.jobTemplate(&c.Spec.JobTemplate)
	w.line(0, "Last Schedule Time:\t%s", orUnset(c.Status.LastScheduleTime, stamp))
	active := legible.Each(c.Status.Active, func(ref jobsim.ObjectReference) string { return ref.Name })
	w.line(0, "Active Jobs:\t%s", orNone(strings.Join(active, ", ")))
	w.events(o)
	return w.String()
}

func (w *describeWriter) cronJobSpec(s *cronjob.Spec) {
	w.line(0, "Schedule:\t%s", s.Schedule)
	w.line(0, "Concurrency Policy:\t%s", s.ConcurrencyPolicy)
	w.line(0, "Suspend:\t%s", boolText(s.Suspend))
	w.line(0, "Time Zone:\t%s", field.ValueOr(s.TimeZone, "<unset>"))
	w.line(0, "Successful Job History Limit:\t%s", orUnset(s.SuccessfulJobsHistoryLimit, decimal))
	w.line(0, "Failed Job History Limit:\t%s", orUnset(s.FailedJobsHistoryLimit, decimal))
	w.line(0, "Starting Deadline Seconds:\t%s", orUnset(s.StartingDeadlineSeconds, seconds))
}

func (w *describeWriter) jobTemplate(t *cronjob.JobTemplate) {
	selector := "<unset>"
	if t.Spec.Selector != nil {
		selector = selectorText(t.Spec.Selector)
	}
	w.line(0, "Selector:\t%s", selector)
	w.line(0, "Parallelism:\t%s", orUnset(t.Spec.Parallelism, decimal))
	w.line(0, "Completions:\t%s", orUnset(t.Spec.Completions, decimal))
	given(w, "Active Deadline Seconds:\t%ds", t.Spec.ActiveDeadlineSeconds)
	w.podTemplate(&t.Spec.Template)
}

// orUnset formats *p with text, or returns "<unset>" if p is nil.
func orUnset[T any](p *T, text func(T) string) string {
	if p == nil {
		return "<unset>"
	}
	return text(*p)
}

func decimal(n int32) string { return strconv.Itoa(int(n)) }

func seconds(n int64) string { return strconv.FormatInt(n, 10) + "s" }
