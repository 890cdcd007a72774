package cronjob

// CronJobScheduledTimestampAnnotation is an alias for
// [ScheduledTimestampAnnotation], named as in k8s.io/api/batch/v1.
const CronJobScheduledTimestampAnnotation = ScheduledTimestampAnnotation
