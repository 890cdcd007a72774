package cli

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/firstrun"
	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/internal/whatif"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/workload"
)

// An exportedJob identifies a Job in a file that was exported from a cluster.
type exportedJob struct {
	file string
	id   explore.ID
}

// extractPastJobs handles the Jobs that a CronJob has already run, as in the output of kubectl get
// cronjobs,jobs. It records in r.past how long they took. If their CronJob is in the input too, it removes
// them, so that they get no report of their own. It also records the status of each Job.
func (r *repository) extractPastJobs() {
	hasCronJob := map[explore.ID]bool{}
	var filesWithJobs []string
	for i, o := range r.Objects {
		if r.Origins[i].Kind == job.Kind {
			filesWithJobs = append(filesWithJobs, r.Origins[i].File)
		} else if _, isCronJob := o.(*cronjob.CronJob); isCronJob {
			hasCronJob[idOf(cronjob.Kind, o.GetObjectMeta())] = true
		}
	}
	// The loader drops the status of a Job, so the files are parsed again.
	var jobs []*job.Job // that have a controller
	took := map[exportedJob]time.Duration{}
	r.statuses = map[exportedJob]string{}
	for _, file := range slices.Compact(filesWithJobs) {
		text, _ := r.text(file) // it was just read
		for _, j := range jobsWithoutSpec(text) {
			key := exportedJob{file, idOf(job.Kind, &j.ObjectMeta)}
			took[key] = timeToComplete(j)
			r.statuses[key] = describeStatus(j)
			if j.ControllerOf() != nil {
				jobs = append(jobs, j)
			}
		}
	}
	r.past = runTimesByOwner(jobs)
	r.useOwnStatus(took)

	isPastJob := map[explore.ID]bool{}
	for _, j := range jobs {
		isPastJob[idOf(job.Kind, &j.ObjectMeta)] = hasCronJob[controllerIDOf(j)]
	}
	r.Input = r.filterObjects(func(i int) bool { return !isPastJob[r.idAt(i)] })
}

// controllerIDOf returns the ID of the Job's controller. The Job must have one.
func controllerIDOf(j *job.Job) explore.ID {
	owner := j.ControllerOf()
	return explore.ID{Kind: owner.Kind, Namespace: cmp.Or(j.Namespace, sim.DefaultNamespace), Name: owner.Name}
}

// runTimesByOwner returns the run times of the completed Jobs, grouped by their controllers. Retries
// inflate a run time, so Jobs with failed pods count only if all the controller's completed Jobs had
// failed pods.
func runTimesByOwner(jobs []*job.Job) map[explore.ID][]time.Duration {
	times := map[explore.ID][]time.Duration{}
	timesWithRetries := map[explore.ID][]time.Duration{}
	for _, j := range jobs {
		took := timeToComplete(j)
		if took == 0 {
			continue
		}
		owner := controllerIDOf(j)
		if j.Status.Failed > 0 {
			timesWithRetries[owner] = append(timesWithRetries[owner], took)
		} else {
			times[owner] = append(times[owner], took)
		}
	}
	for owner, withRetries := range timesWithRetries {
		if times[owner] == nil {
			times[owner] = withRetries
		}
	}
	return times
}

// jobsWithoutSpec parses a file, and returns the Jobs in it. They have their metadata and
// status, but no spec. It skips any document that it cannot parse.
func jobsWithoutSpec(text []byte) []*job.Job {
	var jobs []*job.Job
	for value, err := range document.Read(text) {
		if err != nil {
			continue
		}
		isJobList := value.Node.GetText("kind") == "JobList" // its items need not state their kind
		nodes := []*document.Node{value.Node}
		if items := value.Node.Get("items"); items != nil {
			nodes = items.Items
		}
		for _, n := range nodes {
			isJob := isJobList || n.GetText("kind") == job.Kind
			if !isJob {
				continue
			}
			j := new(job.Job)
			err := json.Unmarshal(n.Without("spec").JSON(), j)
			if err == nil {
				jobs = append(jobs, j)
			}
		}
	}
	return jobs
}

// useOwnStatus takes the run time of each exported Job that has completed from its status. Such a Job also proves
// that its containers exit, so a command that seems to run forever is treated as unknown.
func (r *repository) useOwnStatus(took map[exportedJob]time.Duration) {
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

// timeToComplete returns how long the Job took, or 0 if it has not completed.
func timeToComplete(j *job.Job) time.Duration {
	hasTimes := j.Status.StartTime != nil && j.Status.CompletionTime != nil
	if !j.Status.IsTrue(job.Complete) || !hasTimes {
		return 0
	}
	return max(time.Second, j.Status.CompletionTime.Sub(*j.Status.StartTime))
}

// hasFailed starts the sentence about the status of a failed Job.
const hasFailed = "It has failed in its cluster"

// describeStatus says how an exported Job has ended, or returns "" if it has not.
func describeStatus(j *job.Job) string {
	if took := timeToComplete(j); took > 0 {
		return "It is Complete in its cluster, after " + whatif.Duration(took) + "."
	}
	for _, c := range j.Status.Conditions {
		if c.Type == job.Failed && j.Status.IsTrue(job.Failed) {
			return fmt.Sprintf("%s: %s. The cases do not repeat that failure; kubectl jobsim diagnose explains it.", hasFailed, c.Reason)
		}
	}
	return ""
}
