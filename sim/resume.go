package sim

import (
	"errors"
	"time"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// Resume imports a Job and its pods like [Import], and infers the state that a real cluster keeps
// only in memory. The Job's back-off follows from the finish times of its pods, and a container's
// restart back-off follows from its status. The time that a container has already run is deducted
// from the first step of its workload. These rules for containers also apply to every other pod
// that is imported into c. A terminating pod is deleted again, with the rest of its grace period.
//
// The Job's back-off is not restored if the Job controller has a [Config.WatchLag]. Package
// sim/forecast builds on Resume.
func (c *Cluster) Resume(j *job.Job, pods ...*pod.Pod) error {
	j, err := Import(c, j)
	if err != nil {
		return err
	}
	c.kubelets.ResumeImported(c.cfg.Kubelet.CrashLoop.Delays())
	for _, p := range pods {
		_, podErr := Import(c, p)
		if podErr == nil && p.IsTerminating() { // Import drops the deletionTimestamp
			podErr = c.DeletePod(p.Namespace, p.Name, new(max(1, int64(p.DeletionTimestamp.Sub(c.Now())/time.Second))))
		}
		err = errors.Join(err, podErr)
	}
	if err == nil {
		c.jobController.Resume(c.store.Jobs.Find(j.Namespace, j.Name), pods)
	}
	return err
}
