package inventory

import "github.com/jobsim/jobsim/internal/text/legible"

// An Export says what a cluster has written into a Job, CronJob or Pod. It is zero for an ordinary manifest.
type Export struct {
	// HasUID is set if an API server has returned the object, and so has filled in its defaults.
	HasUID bool
	// HasExisted is set if the object was stored in a cluster, unlike the output of a dry run.
	HasExisted bool
	// CronJob is the name of the CronJob that controls the object, or "" if there is none.
	CronJob string
}

// RunAsNew returns the text of the note about that number of exported Jobs.
func RunAsNew(jobs int) string {
	if jobs == 1 {
		return "exported from a cluster; runs as a new Job"
	}
	return legible.Count(jobs, "Job") + " were exported from a cluster; they run as new Jobs"
}
