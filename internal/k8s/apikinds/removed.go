package apikinds

// removals are the Kubernetes releases that stopped serving old versions of Jobs and CronJobs.
var removals = map[[2]string]string{
	{"extensions/v1beta1", "Job"}:      "1.6",
	{"batch/v2alpha1", "ScheduledJob"}: "1.8",
	{"batch/v2alpha1", "CronJob"}:      "1.21",
	{"batch/v1beta1", "CronJob"}:       "1.25",
}

// RemovedIn returns the first Kubernetes release that no longer serves this version of a Job or
// CronJob, or "" if the version is still served.
func RemovedIn(apiVersion, kind string) string { return removals[[2]string{apiVersion, kind}] }
