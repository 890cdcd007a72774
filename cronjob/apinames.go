package cronjob

// CronJobScheduledTimestampAnnotation is the name of [ScheduledTimestampAnnotation] in
// k8s.io/api/batch/v1.
const CronJobScheduledTimestampAnnotation = ScheduledTimestampAnnotation
