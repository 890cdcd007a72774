package scenario

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
)

// notOfCronJobs lists the CronJob fields that the Recorder omits when it diffs two revisions. The metadata fields are
// either random or the same in jobsim and Kubernetes, and the status is recorded separately as one line.
var notOfCronJobs = []string{"metadata.name", "metadata.namespace", "metadata.uid", "metadata.resourceVersion", "status"}

// CronJob adds trace entries for the fields in which c differs from the previous revision of the same CronJob.
func (r *Recorder) CronJob(at time.Duration, c *cronjob.CronJob) {
	before, known := r.cronJobs[c.UID]
	r.cronJobs[c.UID] = c
	if !known {
		r.setLabel(string(c.UID), "uid-of-cronjob-"+c.Name)
		before = &cronjob.CronJob{}
		r.add(at, CronJobEntry, "cronjob created")
	}
	if found := r.changes(before, c, notOfCronJobs); len(found) > 0 {
		r.add(at, CronJobEntry, "%s", listed("cronjob", found))
	} else if reflect.DeepEqual(before.Status, c.Status) {
		r.add(at, CronJobEntry, "cronjob stored as it was")
	}
	if text := r.cronJobStatus(&c.Status); text != r.cronJobStatus(&before.Status) {
		r.add(at, CronJobEntry, "cronjob status %s", text)
	}
}

// CronJobRemoved records a CronJob's removal and its final changes.
func (r *Recorder) CronJobRemoved(at time.Duration, c *cronjob.CronJob) {
	r.add(at, CronJobEntry, "%s", listed("cronjob removed", r.changes(r.cronJobs[c.UID], c, notOfCronJobs)))
	delete(r.cronJobs, c.UID)
}

// cronJobStatus formats a CronJob's status as one line, omitting the resourceVersions of the active Jobs.
func (r *Recorder) cronJobStatus(s *cronjob.Status) string {
	active := ""
	for _, ref := range s.Active {
		active += fmt.Sprintf(" %s/%s:%s/%s(%s)", ref.APIVersion, ref.Kind, ref.Namespace, ref.Name, r.relabel(string(ref.UID)))
	}
	return fmt.Sprintf("active=[%s] lastSchedule=%s lastSuccessful=%s", active, r.moment(s.LastScheduleTime), r.moment(s.LastSuccessfulTime))
}

// CronOutcomeNames returns the names of all results that the coverage table counts for CronJob scenarios, such as the
// CronJob controller reporting an event with a certain reason, and the labels of the relaxed comparisons.
func CronOutcomeNames() []string {
	names := []string{Raced, OnlyCounted, OtherWords}
	for _, o := range cronOutcomes {
		names = append(names, o.name)
	}
	for _, reason := range cronEvents {
		names = append(names, "→ event "+reason)
	}
	return names
}

// CronOutcomes returns the names of the CronJob outcomes that occur in the trace, and the ways in which its
// comparison was relaxed.
func (t *Trace) CronOutcomes() []string {
	var seen []string
	for _, o := range cronOutcomes {
		if slices.ContainsFunc(t.Entries, func(e Entry) bool { return strings.Contains(e.Text, o.text) }) {
			seen = append(seen, o.name)
		}
	}
	for _, reason := range cronEvents {
		if slices.ContainsFunc(t.Events, func(e Event) bool {
			return strings.HasSuffix(e.Kind, " "+reason) && strings.Contains(e.Object, " CronJob ")
		}) {
			seen = append(seen, "→ event "+reason)
		}
	}
	return append(seen, t.relaxations()...)
}

// FromCronJob returns the Job that kubectl create job --from=cronjob/NAME creates.
func (a Action) FromCronJob(c *cronjob.CronJob) *job.Job {
	j := &job.Job{
		TypeMeta: jobsim.TypeMeta{APIVersion: job.APIVersion, Kind: job.Kind},
		Name:     fmt.Sprintf("by-hand-%d", a.N), Namespace: Namespace,
		Annotations:     map[string]string{"cronjob.kubernetes.io/instantiate": "manual"},
		Labels:          c.Spec.JobTemplate.Labels,
		OwnerReferences: []jobsim.OwnerReference{c.ControllerReference()},
		Spec:            c.Spec.JobTemplate.Spec,
	}
	j.OwnerReferences[0].BlockOwnerDeletion = nil
	return j
}
