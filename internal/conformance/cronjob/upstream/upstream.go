// Package upstream runs a single sync of Kubernetes' CronJob controller, without informers or a work
// queue. The test supplies the cached objects and the API.
package upstream

import (
	"context"
	"reflect"
	"time"
	"unsafe"

	"github.com/robfig/cron/v3"
	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/client-go/tools/record"
	"k8s.io/kubernetes/pkg/controller/cronjob"
)

// JobControl is the controller's client for Jobs (upstream: jobControlInterface).
type JobControl interface {
	GetJob(namespace, name string) (*batchv1.Job, error)
	CreateJob(namespace string, job *batchv1.Job) (*batchv1.Job, error)
	DeleteJob(namespace, name string) error
}

// CronJobControl is the controller's client for CronJobs (upstream: cjControlInterface).
type CronJobControl interface {
	UpdateStatus(ctx context.Context, cj *batchv1.CronJob) (*batchv1.CronJob, error)
	GetCronJob(ctx context.Context, namespace, name string) (*batchv1.CronJob, error)
}

// Controller holds the fields of cronjob.ControllerV2 that Sync sets. The others stay zero.
type Controller struct {
	Jobs     JobControl
	CronJobs CronJobControl
	Recorder record.EventRecorder
	Now      time.Time
}

// Result is what a sync returns to the work queue.
type Result struct {
	// RequeueAfter is the delay until the next sync, or nil if none is requested.
	RequeueAfter *time.Duration
	// UpdateStatus reports whether the caller should store the status of the CronJob passed to Sync.
	UpdateStatus bool
	Err          error
}

// Sync syncs cj with its cached Jobs, and modifies cj. It corresponds to upstream's sync, without the
// cache reads and the status update.
func (c Controller) Sync(ctx context.Context, cj *batchv1.CronJob, jobs []*batchv1.Job) Result {
	jm := c.real()
	cleaned := cleanupFinishedJobs(jm, ctx, cj, jobs)
	after, synced, err := syncCronJob(jm, ctx, cj, jobs)
	return Result{RequeueAfter: after, UpdateStatus: cleaned || synced, Err: err}
}

func (c Controller) real() *cronjob.ControllerV2 {
	jm := &cronjob.ControllerV2{}
	set(jm, "jobControl", c.Jobs)
	set(jm, "cronJobControl", c.CronJobs)
	set(jm, "recorder", c.Recorder)
	set(jm, "now", func() time.Time { return c.Now })
	return jm
}

// set sets an unexported field of the controller. It panics if there is no field with that name and
// type, so that a change in a new Kubernetes release is noticed.
func set(jm *cronjob.ControllerV2, name string, value any) {
	field := reflect.ValueOf(jm).Elem().FieldByName(name)
	reflect.NewAt(field.Type(), unsafe.Pointer(field.UnsafeAddr())).Elem().Set(reflect.ValueOf(value))
}

// NextScheduleTimeDuration returns the delay until the controller syncs a CronJob whose schedule was edited.
func NextScheduleTimeDuration(cj *batchv1.CronJob, now time.Time, schedule cron.Schedule) time.Duration {
	return *nextScheduleTimeDuration(cj, now, schedule)
}

// FormatSchedule returns the schedule string that the controller passes to the cron parser.
func FormatSchedule(cj *batchv1.CronJob) string { return formatSchedule(cj, nil) }

// The compiler does not check these signatures against the linked upstream functions. TestLinked does.

//go:linkname syncCronJob k8s.io/kubernetes/pkg/controller/cronjob.(*ControllerV2).syncCronJob
func syncCronJob(jm *cronjob.ControllerV2, ctx context.Context, cj *batchv1.CronJob, jobs []*batchv1.Job) (*time.Duration, bool, error)

//go:linkname cleanupFinishedJobs k8s.io/kubernetes/pkg/controller/cronjob.(*ControllerV2).cleanupFinishedJobs
func cleanupFinishedJobs(jm *cronjob.ControllerV2, ctx context.Context, cj *batchv1.CronJob, jobs []*batchv1.Job) bool

//go:linkname nextScheduleTimeDuration k8s.io/kubernetes/pkg/controller/cronjob.nextScheduleTimeDuration
func nextScheduleTimeDuration(cj *batchv1.CronJob, now time.Time, schedule cron.Schedule) *time.Duration

//go:linkname formatSchedule k8s.io/kubernetes/pkg/controller/cronjob.formatSchedule
func formatSchedule(cj *batchv1.CronJob, recorder record.EventRecorder) string
