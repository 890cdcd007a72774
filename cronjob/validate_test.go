package cronjob_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
)

func lines(errs []*jobsim.FieldError) string {
	texts := make([]string, len(errs))
	for i, err := range errs {
		texts[i] = err.Error()
	}
	return strings.Join(texts, "\n")
}

func named(name string) change { return func(c *cronjob.CronJob) { c.Name = name } }

// These messages come from pkg/apis/batch/validation in Kubernetes v1.37.2.
const (
	noZoneInSchedule = ": cannot use TZ or CRON_TZ in schedule, use timeZone field instead"
	notNegative      = ": must be greater than or equal to 0"
)

func TestValidate(t *testing.T) {
	name53 := strings.Repeat("x", 53)
	for _, c := range []struct {
		change change
		want   string
		why    string
	}{
		{named("tick"), "", "a valid CronJob"},
		{named(name53[1:]), "", "a name of 52 characters"},
		{named(name53), `metadata.name: Invalid value: "` + name53 + `": must be no more than 52 characters`, "a name of 53 characters"},
		{named("a.b"), "", "a name with a dot"},
		{named(""), "metadata.name: Required value: name or generateName is required", "no name"},
		{func(c *cronjob.CronJob) { c.Namespace = "" }, "metadata.namespace: Required value", "no namespace"},
		{func(c *cronjob.CronJob) { c.GenerateName = "a/-" }, `metadata.generateName: Invalid value: "a/-": may not contain '/'`, "a prefix with a slash"},
		{func(c *cronjob.CronJob) { c.Spec.JobTemplate.Spec.ManualSelector = new(false) }, "", "manualSelector may be false"},
		{schedule(""), "spec.schedule: Required value", "no schedule"},
		{schedule("x"), `spec.schedule: Invalid value: "x": expected exactly 5 fields, found 1: [x]`, "an unparseable schedule"},
		{schedule("0 0 31 2 *"), "", "a schedule that never fires is accepted"},
		{schedule("* * , * *"), "", "a schedule with an empty list is accepted"},
		{schedule("@every 1h"), "", "an interval"},
		{schedule("TZ=0"), `spec.schedule: Invalid value: "TZ=0": invalid schedule format: runtime error: slice bounds out of range [:-1]` + "\n" + `spec.schedule: Invalid value: "TZ=0"` + noZoneInSchedule, "a schedule that makes the cron library panic"},
		{schedule("TZ=UTC 0 0 * * *"), `spec.schedule: Invalid value: "TZ=UTC 0 0 * * *"` + noZoneInSchedule, "TZ= in the schedule"},
		{schedule("CRON_TZ=UTC @daily"), `spec.schedule: Invalid value: "CRON_TZ=UTC @daily"` + noZoneInSchedule, "CRON_TZ= in the schedule"},
		{schedule("@dailyTZ"), `spec.schedule: Invalid value: "@dailyTZ": unrecognized descriptor: @dailyTZ` + "\n" + `spec.schedule: Invalid value: "@dailyTZ"` + noZoneInSchedule, "TZ anywhere in the schedule"},
		{both(schedule("TZ=UTC @daily"), zone("UTC")), `spec.schedule: Invalid value: "TZ=UTC @daily"` + noZoneInSchedule, "a time zone in both the schedule and timeZone"},
		{deadline(-1), "spec.startingDeadlineSeconds: Invalid value: -1" + notNegative, "a negative deadline"},
		{deadline(0), "", "a deadline of 0 is accepted, though no Job is ever created"},
		{zone("Europe/Berlin"), "", "a zone"},
		{zone("Etc/GMT+5"), "", "a time zone with a plus sign"},
		{zone(""), `spec.timeZone: Invalid value: "": timeZone must be nil or non-empty string`, "an empty zone"},
		{zone("Mars/Base"), `spec.timeZone: Invalid value: "Mars/Base": unknown time zone Mars/Base`, "an unknown time zone"},
		{zone("America"), `spec.timeZone: Invalid value: "America": unknown time zone America`, "a directory of zones"},
		{zone("Europe/Llanfairpwllgwyn"), `spec.timeZone: Invalid value: "Europe/Llanfairpwllgwyn": unknown time zone Europe/Llanfairpwllgwyn`, "a time zone with a part of more than 14 characters"},
		{zone("a/../b"), `spec.timeZone: Invalid value: "a/../b": unknown time zone a/../b`, "a time zone with .. as a part"},
		{zone("a//b"), `spec.timeZone: Invalid value: "a//b": unknown time zone a//b`, "a time zone with an empty part"},
		{zone("-a"), `spec.timeZone: Invalid value: "-a": unknown time zone -a`, "a time zone that starts with a dash"},
		{zone("Local"), `spec.timeZone: Invalid value: "Local": timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones`, "the time zone Local"},
		{zone("local"), `spec.timeZone: Invalid value: "local": timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones` + "\n" + `spec.timeZone: Invalid value: "local": unknown time zone local`, "the time zone local in lower case is both not explicit and unknown"},
		{policy("Sometimes"), `spec.concurrencyPolicy: Unsupported value: "Sometimes": supported values: "Allow", "Forbid", "Replace"`, "an unknown concurrency policy"},
		{keep(-1, -2), "spec.successfulJobsHistoryLimit: Invalid value: -1" + notNegative + "\nspec.failedJobsHistoryLimit: Invalid value: -2" + notNegative, "negative history limits"},
		{keep(0, 0), "", "history limits of 0"},
		{func(c *cronjob.CronJob) { c.Spec.JobTemplate.Spec.Template.Spec.RestartPolicy = "Always" }, `spec.jobTemplate.spec.template.spec.restartPolicy: Required value: valid values: "OnFailure", "Never"`, "restartPolicy Always"},
		{func(c *cronjob.CronJob) { c.Spec.JobTemplate.Spec.BackoffLimit = new(int32(-1)) }, "spec.jobTemplate.spec.backoffLimit: Invalid value: -1" + notNegative, "the Job template is validated as a Job spec"},
		{func(c *cronjob.CronJob) { c.Spec.JobTemplate.Spec.Selector = &jobsim.LabelSelector{} }, "spec.jobTemplate.spec.selector: Invalid value: {}: `selector` will be auto-generated", "a selector"},
		{func(c *cronjob.CronJob) { c.Spec.JobTemplate.Spec.ManualSelector = new(true) }, `spec.jobTemplate.spec.manualSelector: Unsupported value: true: supported values: "nil", "false"`, "manualSelector in the Job template"},
		{func(c *cronjob.CronJob) { c.Spec.JobTemplate.Labels = map[string]string{"-": "-"} }, "", "the metadata of the template are not checked"},
		{func(c *cronjob.CronJob) { c.Spec = cronjob.Spec{} }, "spec.concurrencyPolicy: Required value\nspec.jobTemplate.spec.template.spec.terminationGracePeriodSeconds: Required value\nspec.jobTemplate.spec.template.spec.containers: Required value\nspec.jobTemplate.spec.template.spec.restartPolicy: Required value\n" + `spec.jobTemplate.spec.template.spec.restartPolicy: Required value: valid values: "OnFailure", "Never"` + "\nspec.schedule: Required value", "an empty spec without defaults: the schedule's declarative rule comes last"},
	} {
		assert.Equal(t, c.want, lines(cronjob.Validate(newCronJob(c.change))), c.why)
	}
}

func both(changes ...change) change {
	return func(c *cronjob.CronJob) {
		for _, change := range changes {
			change(c)
		}
	}
}

func TestValidateUpdate(t *testing.T) {
	for _, c := range []struct {
		old, new change
		want     string
		warn     string
		why      string
	}{
		{schedule("@daily"), schedule("@hourly"), "", "", "a schedule may change"},
		{schedule("@daily"), schedule("TZ=UTC @hourly"), `spec.schedule: Invalid value: "TZ=UTC @hourly"` + noZoneInSchedule, tzWarning, "an update may not add TZ= to the schedule"},
		{schedule("TZ=UTC @daily"), schedule("CRON_TZ=UTC @hourly"), "", tzWarning, "a schedule that had a time zone may keep one"},
		{schedule("TZ=UTC @daily"), schedule("@daily"), "", "", "an update may remove TZ= from the schedule"},
		{schedule("TZ=UTC @daily"), both(schedule("TZ=UTC @daily"), zone("UTC")), `spec.schedule: Invalid value: "TZ=UTC @daily": cannot use both timeZone field and TZ or CRON_TZ in schedule`, tzWarning, "timeZone may not be added while the schedule has TZ="},
		{schedule("@daily"), schedule(""), "spec.schedule: Required value", "", "the schedule may not be cleared"},
		{both(schedule("@daily"), keep(0, 0)), both(schedule(""), keep(-1, 0)), "spec.successfulJobsHistoryLimit: Invalid value: -1" + notNegative + "\nspec.schedule: Required value", "", "the declarative rule comes last"},
		{schedule(""), both(schedule(""), keep(-1, 0)), "spec.schedule: Required value\nspec.successfulJobsHistoryLimit: Invalid value: -1" + notNegative, "", "the error for an unchanged empty schedule comes first"},
		{zone("Mars/Base"), zone("Mars/Base"), "", "", "an unchanged time zone is not validated"},
		{zone("Mars/Base"), zone("Mars/Camp"), `spec.timeZone: Invalid value: "Mars/Camp": unknown time zone Mars/Camp`, "", "a changed time zone is validated"},
		{named(strings.Repeat("x", 60)), named(strings.Repeat("x", 60)), "", "", "the length of the name is not validated on update"},
		{named("a"), named("b"), `metadata.name: Invalid value: "b": field is immutable`, "", "the name is immutable"},
		{policy("Allow"), policy("Forbid"), "", "", "the concurrency policy may change"},
		{suspended, schedule("0 * * * *"), "", "", "a suspended CronJob may be resumed"},
	} {
		old, updated := newCronJob(c.old), newCronJob(c.new)
		old.ResourceVersion, updated.ResourceVersion = "1", "1"
		old.Status.LastScheduleTime = &old.CreationTimestamp
		updated.UID, updated.Generation = "", 7
		updated.PrepareForUpdate(old)
		assert.Equal(t, c.want, lines(cronjob.ValidateUpdate(updated, old)), c.why)
		assert.Equal(t, c.warn, strings.Join(cronjob.UpdateWarnings(updated, old), "\n"), c.why)
		assert.Equal(t, old.Status, updated.Status, c.why)
	}
}

const tzWarning = "cannot use TZ or CRON_TZ in spec.spec.schedule, use timeZone instead, see https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/ for more details"

func TestGeneration(t *testing.T) {
	old := newCronJob()
	same, other := newCronJob(), newCronJob(suspended)
	same.PrepareForUpdate(old)
	other.PrepareForUpdate(old)
	assert.EqualValues(t, 1, same.Generation)
	assert.EqualValues(t, 2, other.Generation)
}

func TestWarnings(t *testing.T) {
	assert.Empty(t, cronjob.Warnings(newCronJob()))
	assert.Equal(t, []string{"metadata.name: this is used in Pod names and hostnames, which can result in surprising behavior; a DNS label is recommended: [must not contain dots]"},
		cronjob.Warnings(newCronJob(named("a.b"))))
	large := newCronJob(func(c *cronjob.CronJob) {
		s := &c.Spec.JobTemplate.Spec
		s.CompletionMode, s.Completions, s.Parallelism = new(job.Indexed), new(int32(100_001)), new(int32(10_001))
	})
	const words = "spec.jobTemplate.spec: In Indexed Jobs with a number of completions higher than 10^5 and a parallelism higher than 10^4, Kubernetes might not be able to track completedIndexes when a big number of indexes fail"
	assert.Equal(t, []string{words}, cronjob.Warnings(large))
	old := newCronJob()
	large.PrepareForUpdate(old)
	assert.Equal(t, []string{words}, cronjob.UpdateWarnings(large, old))
	assert.Empty(t, cronjob.UpdateWarnings(large, large), "nothing changes")
}

func TestSetDefaults(t *testing.T) {
	var c cronjob.CronJob
	require.NoError(t, json.Unmarshal([]byte(`{"spec": {"jobTemplate": {"spec": {
		"template": {"spec": {"containers": [{"name": "a", "image": "b"}]}},
		"podFailurePolicy": {"rules": [{"onPodConditions": [{"type": "DisruptionTarget"}]}]}}}}}`), &c))
	c.SetDefaults()
	once, err := json.Marshal(c)
	require.NoError(t, err)
	c.SetDefaults()
	twice, err := json.Marshal(c)
	require.NoError(t, err)
	assert.Equal(t, string(once), string(twice))
	s := c.Spec
	assert.Equal(t, cronjob.AllowConcurrent, s.ConcurrencyPolicy)
	assert.False(t, *s.Suspend)
	assert.EqualValues(t, 3, *s.SuccessfulJobsHistoryLimit)
	assert.EqualValues(t, 1, *s.FailedJobsHistoryLimit)
	assert.Equal(t, jobsim.ConditionTrue, s.JobTemplate.Spec.PodFailurePolicy.Rules[0].OnPodConditions[0].Status)
	assert.EqualValues(t, "Always", s.JobTemplate.Spec.Template.Spec.Containers[0].ImagePullPolicy)
	assert.Nil(t, s.JobTemplate.Spec.BackoffLimit, "which each Job gets")
	assert.Nil(t, s.JobTemplate.Spec.Completions)
}

// Validate rejects a malformed time zone name without looking it up. The message shows this: it says "unknown time
// zone", whereas a lookup of these names would fail with "invalid location name".
func TestValidateMalformedTimeZone(t *testing.T) {
	for _, name := range []string{"/etc", "../UTC", "./a..b", "-a..b", "a..b c", "a..bcdefghijklm"} {
		assert.Equal(t, `spec.timeZone: Invalid value: "`+name+`": unknown time zone `+name, lines(cronjob.Validate(newCronJob(zone(name)))))
	}
	const wellFormed = "a..bcdefghijkl" // 14 characters, the limit for each slash-separated part of a name
	assert.Equal(t, `spec.timeZone: Invalid value: "`+wellFormed+`": time: invalid location name`, lines(cronjob.Validate(newCronJob(zone(wellFormed)))))
}

func TestUpdateMayKeepAnInvalidValueInTheTemplate(t *testing.T) {
	invalidCost := func(c *cronjob.CronJob) {
		c.Spec.JobTemplate.Spec.Template.Annotations = map[string]string{"controller.kubernetes.io/pod-deletion-cost": "high"}
	}
	stored := func(c *cronjob.CronJob) { c.ResourceVersion = "1" }
	updated := newCronJob(stored, invalidCost)
	assert.Empty(t, cronjob.ValidateUpdate(updated, newCronJob(stored, invalidCost)))
	errs := cronjob.ValidateUpdate(updated, newCronJob(stored))
	require.Len(t, errs, 1)
	assert.Contains(t, errs[0].Error(), `pod-deletion-cost]: Invalid value: "high": must be a 32bit integer`)
}

func TestPrepareForCreate(t *testing.T) {
	c := newCronJob(active("a"), last(t, "2026-01-01T01:00:00Z"))
	c.Generation = 7
	c.PrepareForCreate()
	assert.Zero(t, c.Status)
	assert.EqualValues(t, 1, c.Generation)
}
