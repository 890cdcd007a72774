package story

import (
	"cmp"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
)

// result implements the "result" command. It explains the outcome of one Job or CronJob, or of all
// of them.
func (s *Session) result(c *call) (string, error) {
	var of reference
	if len(c.args) > 0 {
		of = s.object(c, job.Kind, cronjob.Kind)
	}
	if of.kind == job.Kind && s.cluster.Result(of.namespace, of.name).Status != "" {
		c.refused = nil // a deleted Job still has a result
	}
	if err := c.end(); err != nil {
		return "", err
	}
	switch of.kind {
	case job.Kind:
		return s.cluster.Result(of.namespace, of.name).String() + "\n", nil
	case cronjob.Kind:
		return s.cluster.ExplainCronJob(of.namespace, of.name) + "\n", nil
	}
	return cmp.Or(s.cluster.Explain(), "There are no Jobs.") + "\n", nil
}
