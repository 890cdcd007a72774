package sim

import (
	"errors"
	"time"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/resume"
)

func init() {
	resume.Job = func(c any, j *job.Job, pods []*pod.Pod) error { return c.(*Cluster).resume(j, pods) }
}

// resume implements [resume.Job].
func (c *Cluster) resume(j *job.Job, pods []*pod.Pod) error {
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
