package cronjob

// CronJobScheduledTimestampAnnotation is named as in k8s.io/api/batch/v1.
//
// Deprecated: Use [ScheduledTimestampAnnotation].
const CronJobScheduledTimestampAnnotation = ScheduledTimestampAnnotation
