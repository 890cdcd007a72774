package whatif

import (
	"cmp"
	"encoding/json"
	"fmt"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
)

// RunTimesByOwner returns the run times of the completed Jobs, grouped by their controllers. Retries
// inflate a run time, so Jobs with failed pods count only if all the controller's completed Jobs had
// failed pods.
func RunTimesByOwner(jobs []*job.Job) map[explore.ID][]time.Duration {
	times := map[explore.ID][]time.Duration{}
	timesWithRetries := map[explore.ID][]time.Duration{}
	for _, j := range jobs {
		took := TimeToComplete(j)
		if took == 0 {
			continue
		}
		ref := j.ControllerOf()
		owner := newID(ref.Kind, j.Namespace, ref.Name)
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

// JobsWithoutSpec parses a file, and returns the Jobs in it. They have their metadata and
// status, but no spec. It skips any document that it cannot parse.
func JobsWithoutSpec(text []byte) []*job.Job {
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

// TimeToComplete returns how long the Job took, or 0 if it has not completed.
func TimeToComplete(j *job.Job) time.Duration {
	hasTimes := j.Status.StartTime != nil && j.Status.CompletionTime != nil
	if !j.Status.IsTrue(job.Complete) || !hasTimes {
		return 0
	}
	return max(time.Second, j.Status.CompletionTime.Sub(*j.Status.StartTime))
}

// HasFailed starts the sentence about the status of a failed Job.
const HasFailed = "It has failed in its cluster"

// DescribeStatus says how an exported Job has ended, or returns "" if it has not.
func DescribeStatus(j *job.Job) string {
	if took := TimeToComplete(j); took > 0 {
		return "It is Complete in its cluster, after " + legible.ShortDuration(took) + "."
	}
	for _, c := range j.Status.Conditions {
		if c.Type == job.Failed && j.Status.IsTrue(job.Failed) {
			return fmt.Sprintf("%s: %s. The cases do not repeat that failure; kubectl jobsim diagnose explains it.", HasFailed, c.Reason)
		}
	}
	return ""
}

// IDOf returns the ID of an object of that kind. A missing namespace is the default one.
func IDOf(kind string, m *jobsim.ObjectMeta) explore.ID { return newID(kind, m.Namespace, m.Name) }

func newID(kind, namespace, name string) explore.ID {
	return explore.ID{Kind: kind, Namespace: cmp.Or(namespace, sim.DefaultNamespace), Name: name}
}
