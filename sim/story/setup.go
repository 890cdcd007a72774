package story

import (
	"errors"
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/apiserver"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/policy"
)

// errBegunAnew says that a manifest came with a document of kind Cluster, and that the command
// is to be carried out in the new cluster.
var errBegunAnew = errors.New("story: there is a new cluster")

// setUp begins anew with the cluster that a manifest comes with. It refuses to where something
// has happened already.
func (s *Session) setUp(in *load.Input) error {
	if in.Setup == nil || s.setting.from == in.Sum {
		if len(in.Objects) > 0 { // an input with only policies has no pods yet
			s.warnOfUnused(in.Setup, s.setting.Missing, in.Objects)
		}
		return nil
	}
	if s.hasBegun() {
		return errors.New("a document of kind Cluster says what a cluster is like from its beginning: begin anew, with the command cluster, before this one")
	}
	s.setting.Config, s.setting.from = in.Setup.Config(s.setting.Config), in.Sum
	s.setting.declaresNodes = s.setting.declaresNodes || in.Setup.DeclaresNodes()
	var policies []jobsim.Object // applied earlier, and kept
	for _, kind := range []string{policy.KindResourceQuota, policy.KindLimitRange, policy.KindPriorityClass, policy.KindPodDisruptionBudget} {
		policies = append(policies, s.cluster.Objects(kind, "")...)
	}
	if err := s.begin(); err != nil {
		return err
	}
	for _, o := range policies {
		if err := s.cluster.Create(o); err != nil && !apiserver.HasReason(err, apiserver.ReasonAlreadyExists) {
			return err
		}
	}
	return errBegunAnew
}

// hasBegun reports whether time has passed in the cluster, or something is in it or planned.
func (s *Session) hasBegun() bool {
	return s.cluster.Elapsed() > 0 || s.later > 0 || len(s.objects()) > 0
}

// objects returns the cluster's Jobs, CronJobs and pods.
func (s *Session) objects() []jobsim.Object {
	return slices.Concat(s.cluster.Objects(job.Kind, ""), s.cluster.Objects(cronjob.Kind, ""), s.cluster.Objects(pod.Kind, ""))
}
