package kubectl

import (
	"fmt"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
)

// scale implements "kubectl scale". It fails for Jobs, which have no scale subresource
// (kubernetes/kubernetes#78445). In kubectl 1.2 it set a Job's parallelism.
func (s *session) scale() error {
	replicas := s.number("replicas", -1)
	switch {
	case !s.changed("replicas"):
		return errorf("required flag(s) \"replicas\" not set")
	case replicas < 0:
		return errorf("The --replicas=COUNT flag is required, and COUNT must be greater than or equal to 0")
	}
	return s.eachSelected(func(o jobsim.Object) error { return s.scaleObject(o, int32(replicas)) })
}

func (s *session) scaleObject(o jobsim.Object, replicas int32) error {
	m := o.GetObjectMeta()
	if _, ok := o.(*job.Job); !ok || !s.legacy {
		e := &Error{Reason: "NotFound", Message: "the server could not find the requested resource"}
		if ok {
			e.Message += fmt.Sprintf("; to scale a Job, change its parallelism: kubectl patch job/%s -p '{\"spec\":{\"parallelism\":%d}}'", m.Name, replicas)
		}
		return e
	}
	err := s.cluster.Update(job.Kind, m.Namespace, m.Name, func(o jobsim.Object) { o.(*job.Job).Spec.Parallelism = &replicas })
	if err != nil {
		return refused(err)
	}
	return say(s.out, "job %q scaled", m.Name)
}
