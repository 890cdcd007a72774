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

// These messages come from pkg/apis/batch/validation in Kubernetes v1.37.4.
const (
	noZoneInSchedule = ": cannot use TZ or CRON_TZ in schedule, use timeZone field instead"
	notNegative      = ": must be greater than or equal to 0"
)

func TestValidate(t *testing.T) {
	name53 := strings.Repeat("x", 53)
	for _, c := range []struct {
		why    string
		change change
		want   string
	}{
		{
			why:    "a valid CronJob has no errors",
			change: named("tick"),
			want:   "",
		},
		{
			why:    "a name may have 52 characters",
			change: named(name53[1:]),
			want:   "",
		},
		{
			why:    "a name may not have 53 characters",
			change: named(name53),
			want:   `metadata.name: Invalid value: "` + name53 + `": must be no more than 52 characters`,
		},
		{
			why:    "a name may contain a dot",
			change: named("a.b"),
			want:   "",
		},
		{
			why:    "a name is required",
			change: named(""),
			want:   "metadata.name: Required value: name or generateName is required",
		},
		{
			why:    "a namespace is required",
			change: func(c *cronjob.CronJob) { c.Namespace = "" },
			want:   "metadata.namespace: Required value",
		},
		{
			why:    "generateName may not contain a slash",
			change: func(c *cronjob.CronJob) { c.GenerateName = "a/-" },
			want:   `metadata.generateName: Invalid value: "a/-": may not contain '/'`,
		},
		{
			why:    "manualSelector may be false",
			change: func(c *cronjob.CronJob) { c.Spec.JobTemplate.Spec.ManualSelector = new(false) },
			want:   "",
		},
		{
			why:    "a schedule is required",
			change: schedule(""),
			want:   "spec.schedule: Required value",
		},
		{
			why:    "an unparseable schedule is refused",
			change: schedule("x"),
			want:   `spec.schedule: Invalid value: "x": expected exactly 5 fields, found 1: [x]`,
		},
		{
			why:    "a schedule that never fires is accepted",
			change: schedule("0 0 31 2 *"),
			want:   "",
		},
		{
			why:    "a schedule with an empty list is accepted",
			change: schedule("* * , * *"),
			want:   "",
		},
		{
			why:    "an @every schedule is accepted",
			change: schedule("@every 1h"),
			want:   "",
		},
		{
			why:    "a schedule that makes the cron library panic is refused",
			change: schedule("TZ=0"),
			want: `spec.schedule: Invalid value: "TZ=0": invalid schedule format: runtime error: slice bounds out of range [:-1]` + "\n" +
				`spec.schedule: Invalid value: "TZ=0"` + noZoneInSchedule,
		},
		{
			why:    "a schedule may not start with TZ=",
			change: schedule("TZ=UTC 0 0 * * *"),
			want:   `spec.schedule: Invalid value: "TZ=UTC 0 0 * * *"` + noZoneInSchedule,
		},
		{
			why:    "a schedule may not start with CRON_TZ=",
			change: schedule("CRON_TZ=UTC @daily"),
			want:   `spec.schedule: Invalid value: "CRON_TZ=UTC @daily"` + noZoneInSchedule,
		},
		{
			why:    "a schedule may not contain TZ anywhere",
			change: schedule("@dailyTZ"),
			want: `spec.schedule: Invalid value: "@dailyTZ": unrecognized descriptor: @dailyTZ` + "\n" +
				`spec.schedule: Invalid value: "@dailyTZ"` + noZoneInSchedule,
		},
		{
			why:    "TZ= in the schedule is refused even if timeZone names the same zone",
			change: both(schedule("TZ=UTC @daily"), zone("UTC")),
			want:   `spec.schedule: Invalid value: "TZ=UTC @daily"` + noZoneInSchedule,
		},
		{
			why:    "a deadline may not be negative",
			change: deadline(-1),
			want:   "spec.startingDeadlineSeconds: Invalid value: -1" + notNegative,
		},
		{
			why:    "a deadline of 0 is accepted, though no Job is ever created",
			change: deadline(0),
			want:   "",
		},
		{
			why:    "a known time zone is accepted",
			change: zone("Europe/Berlin"),
			want:   "",
		},
		{
			why:    "a time zone may contain a plus sign",
			change: zone("Etc/GMT+5"),
			want:   "",
		},
		{
			why:    "a time zone may not be empty",
			change: zone(""),
			want:   `spec.timeZone: Invalid value: "": timeZone must be nil or non-empty string`,
		},
		{
			why:    "an unknown time zone is refused",
			change: zone("Mars/Base"),
			want:   `spec.timeZone: Invalid value: "Mars/Base": unknown time zone Mars/Base`,
		},
		{
			why:    "a directory of time zones is not a time zone",
			change: zone("America"),
			want:   `spec.timeZone: Invalid value: "America": unknown time zone America`,
		},
		{
			why:    "a part of a time zone's name may not exceed 14 characters",
			change: zone("Europe/Llanfairpwllgwyn"),
			want:   `spec.timeZone: Invalid value: "Europe/Llanfairpwllgwyn": unknown time zone Europe/Llanfairpwllgwyn`,
		},
		{
			why:    "a part of a time zone's name may not be two dots",
			change: zone("a/../b"),
			want:   `spec.timeZone: Invalid value: "a/../b": unknown time zone a/../b`,
		},
		{
			why:    "a part of a time zone's name may not be empty",
			change: zone("a//b"),
			want:   `spec.timeZone: Invalid value: "a//b": unknown time zone a//b`,
		},
		{
			why:    "a time zone may not start with a dash",
			change: zone("-a"),
			want:   `spec.timeZone: Invalid value: "-a": unknown time zone -a`,
		},
		{
			why:    "the time zone Local is refused",
			change: zone("Local"),
			want:   `spec.timeZone: Invalid value: "Local": timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones`,
		},
		{
			why:    "the time zone local, in lower case, is refused both as implicit and as unknown",
			change: zone("local"),
			want: `spec.timeZone: Invalid value: "local": timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones` + "\n" +
				`spec.timeZone: Invalid value: "local": unknown time zone local`,
		},
		{
			why:    "an unknown concurrency policy is refused",
			change: policy("Sometimes"),
			want:   `spec.concurrencyPolicy: Unsupported value: "Sometimes": supported values: "Allow", "Forbid", "Replace"`,
		},
		{
			why:    "history limits may not be negative",
			change: keep(-1, -2),
			want: "spec.successfulJobsHistoryLimit: Invalid value: -1" + notNegative + "\n" +
				"spec.failedJobsHistoryLimit: Invalid value: -2" + notNegative,
		},
		{
			why:    "history limits may be 0",
			change: keep(0, 0),
			want:   "",
		},
		{
			why:    "restartPolicy may not be Always",
			change: func(c *cronjob.CronJob) { c.Spec.JobTemplate.Spec.Template.Spec.RestartPolicy = "Always" },
			want:   `spec.jobTemplate.spec.template.spec.restartPolicy: Required value: valid values: "OnFailure", "Never"`,
		},
		{
			why:    "the Job template is validated as a Job spec",
			change: func(c *cronjob.CronJob) { c.Spec.JobTemplate.Spec.BackoffLimit = new(int32(-1)) },
			want:   "spec.jobTemplate.spec.backoffLimit: Invalid value: -1" + notNegative,
		},
		{
			why:    "the Job template may not have a selector",
			change: func(c *cronjob.CronJob) { c.Spec.JobTemplate.Spec.Selector = &jobsim.LabelSelector{} },
			want:   "spec.jobTemplate.spec.selector: Invalid value: {}: `selector` will be auto-generated",
		},
		{
			why:    "manualSelector may not be true",
			change: func(c *cronjob.CronJob) { c.Spec.JobTemplate.Spec.ManualSelector = new(true) },
			want:   `spec.jobTemplate.spec.manualSelector: Unsupported value: true: supported values: "nil", "false"`,
		},
		{
			why:    "the labels of the Job template are not validated",
			change: func(c *cronjob.CronJob) { c.Spec.JobTemplate.Labels = map[string]string{"-": "-"} },
			want:   "",
		},
		{
			why:    "in an empty spec without defaults, the schedule's error comes last, because its rule is declarative",
			change: func(c *cronjob.CronJob) { c.Spec = cronjob.Spec{} },
			want: "spec.concurrencyPolicy: Required value\n" +
				"spec.jobTemplate.spec.template.spec.terminationGracePeriodSeconds: Required value\n" +
				"spec.jobTemplate.spec.template.spec.containers: Required value\n" +
				"spec.jobTemplate.spec.template.spec.restartPolicy: Required value\n" +
				`spec.jobTemplate.spec.template.spec.restartPolicy: Required value: valid values: "OnFailure", "Never"` + "\n" +
				"spec.schedule: Required value",
		},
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
		why      string
		old, new change
		want     string
		warn     string
	}{
		{
			why:  "a schedule may change",
			old:  schedule("@daily"),
			new:  schedule("@hourly"),
			want: "",
		},
		{
			why:  "an update may not add TZ= to the schedule",
			old:  schedule("@daily"),
			new:  schedule("TZ=UTC @hourly"),
			want: `spec.schedule: Invalid value: "TZ=UTC @hourly"` + noZoneInSchedule,
			warn: tzWarning,
		},
		{
			why:  "a schedule that had a time zone may keep one",
			old:  schedule("TZ=UTC @daily"),
			new:  schedule("CRON_TZ=UTC @hourly"),
			want: "",
			warn: tzWarning,
		},
		{
			why:  "an update may remove TZ= from the schedule",
			old:  schedule("TZ=UTC @daily"),
			new:  schedule("@daily"),
			want: "",
		},
		{
			why:  "timeZone may not be added while the schedule has TZ=",
			old:  schedule("TZ=UTC @daily"),
			new:  both(schedule("TZ=UTC @daily"), zone("UTC")),
			want: `spec.schedule: Invalid value: "TZ=UTC @daily": cannot use both timeZone field and TZ or CRON_TZ in schedule`,
			warn: tzWarning,
		},
		{
			why:  "the schedule may not be cleared",
			old:  schedule("@daily"),
			new:  schedule(""),
			want: "spec.schedule: Required value",
		},
		{
			why:  "the error for a cleared schedule comes last, because its rule is declarative",
			old:  both(schedule("@daily"), keep(0, 0)),
			new:  both(schedule(""), keep(-1, 0)),
			want: "spec.successfulJobsHistoryLimit: Invalid value: -1" + notNegative + "\nspec.schedule: Required value",
		},
		{
			why:  "the error for an unchanged empty schedule comes first",
			old:  schedule(""),
			new:  both(schedule(""), keep(-1, 0)),
			want: "spec.schedule: Required value\nspec.successfulJobsHistoryLimit: Invalid value: -1" + notNegative,
		},
		{
			why:  "an unchanged time zone is not validated",
			old:  zone("Mars/Base"),
			new:  zone("Mars/Base"),
			want: "",
		},
		{
			why:  "a changed time zone is validated",
			old:  zone("Mars/Base"),
			new:  zone("Mars/Camp"),
			want: `spec.timeZone: Invalid value: "Mars/Camp": unknown time zone Mars/Camp`,
		},
		{
			why:  "the length of the name is not validated on update",
			old:  named(strings.Repeat("x", 60)),
			new:  named(strings.Repeat("x", 60)),
			want: "",
		},
		{
			why:  "the name is immutable",
			old:  named("a"),
			new:  named("b"),
			want: `metadata.name: Invalid value: "b": field is immutable`,
		},
		{
			why:  "the concurrency policy may change",
			old:  policy("Allow"),
			new:  policy("Forbid"),
			want: "",
		},
		{
			why:  "a suspended CronJob may be resumed",
			old:  suspended,
			new:  schedule("0 * * * *"),
			want: "",
		},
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

const tzWarning = "cannot use TZ or CRON_TZ in spec.spec.schedule, use timeZone instead, " +
	"see https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/ for more details"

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
	assert.Equal(t, []string{"metadata.name: this is used in Pod names and hostnames, which can result in surprising behavior; " +
		"a DNS label is recommended: [must not contain dots]"},
		cronjob.Warnings(newCronJob(named("a.b"))))
	large := newCronJob(func(c *cronjob.CronJob) {
		s := &c.Spec.JobTemplate.Spec
		s.CompletionMode, s.Completions, s.Parallelism = new(job.Indexed), new(int32(100_001)), new(int32(10_001))
	})
	const words = "spec.jobTemplate.spec: In Indexed Jobs with a number of completions higher than 10^5 and a parallelism higher than 10^4, " +
		"Kubernetes might not be able to track completedIndexes when a big number of indexes fail"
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
	assert.Nil(t, s.JobTemplate.Spec.BackoffLimit, "the defaults of a Job are set only when the Job is created")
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
