package cmdinput

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim/internal/whatif"
	"github.com/jobsim/jobsim/internal/workloads/firstrun"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/workload"
)

// An exportedJob identifies a Job in a file that was exported from a cluster.
type exportedJob struct {
	file string
	id   explore.ID
}

// readStatuses records the status of each exported Job, and in r.past how long the completed Jobs took.
func (r *Repository) readStatuses() {
	var filesWithJobs []string
	for _, o := range r.Origins {
		if o.Kind == job.Kind {
			filesWithJobs = append(filesWithJobs, o.File)
		}
	}
	// The loader drops the status of a Job, so the files are parsed again.
	var jobs []*job.Job // that have a controller
	took := map[exportedJob]time.Duration{}
	r.statuses = map[exportedJob]string{}
	for _, file := range slices.Compact(filesWithJobs) {
		text, _ := r.Text(file) // it was just read
		for _, j := range whatif.JobsWithoutSpec(text) {
			key := exportedJob{file, whatif.IDOf(job.Kind, &j.ObjectMeta)}
			took[key] = whatif.TimeToComplete(j)
			r.statuses[key] = whatif.DescribeStatus(j)
			if j.ControllerOf() != nil {
				jobs = append(jobs, j)
			}
		}
	}
	r.past = whatif.RunTimesByOwner(jobs)
	r.useOwnStatus(took)
}

// useOwnStatus takes the run time of each exported Job that has completed from its status. Such a Job also proves
// that its containers exit, so a command that seems to run forever is treated as unknown.
func (r *Repository) useOwnStatus(took map[exportedJob]time.Duration) {
	for i, o := range r.Objects {
		d := took[exportedJob{r.Origins[i].File, r.idAt(i)}]
		if d == 0 {
			continue
		}
		r.past[r.idAt(i)] = []time.Duration{d}
		containers := firstrun.PodSpec(o).Containers
		for k := range containers {
			if outcome, _ := workload.CommandOutcome(&containers[k]); outcome.Hang {
				containers[k].Command, containers[k].Args = nil, nil
			}
		}
	}
}
