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

// errClusterReplaced signals that a manifest of kind Cluster replaced the simulated cluster, so the
// command must be retried in the new cluster.
var errClusterReplaced = errors.New("story: the cluster was replaced")

// setUp replaces the simulated cluster if the input has a manifest of kind Cluster. It fails if the
// current cluster is already in use.
func (s *Session) setUp(in *load.Input) error {
	if in.Setup == nil || s.setting.from == in.Sum {
		if len(in.Objects) > 0 { // an input with only policies has no pods yet
			s.warnOfUnused(in.Setup, s.setting.Missing, in.Objects)
		}
		return nil
	}
	if s.hasBegun() {
		return errors.New("a Cluster document cannot change a cluster that is in use: start over with the cluster command, then apply the file again")
	}
	s.setting.Config = in.Setup.Config(s.setting.Config)
	s.setting.from = in.Sum
	s.setting.declaresNodes = s.setting.declaresNodes || in.Setup.DeclaresNodes()
	var policies []jobsim.Object // carried over to the new cluster
	for _, kind := range []string{policy.KindResourceQuota, policy.KindLimitRange, policy.KindPriorityClass, policy.KindPodDisruptionBudget} {
		policies = append(policies, s.cluster.Objects(kind, "")...)
	}
	if err := s.begin(s.cluster.Neighbors()...); err != nil {
		return err
	}
	for _, o := range policies {
		if err := s.cluster.Create(o); err != nil && !apiserver.HasReason(err, apiserver.ReasonAlreadyExists) {
			return err
		}
	}
	return errClusterReplaced
}

// hasBegun reports whether the cluster is in use: time has passed, an "at" command is pending, or a
// Job, CronJob or pod exists.
func (s *Session) hasBegun() bool {
	return s.cluster.Elapsed() > 0 || s.later > 0 || len(s.objects()) > 0
}

// objects returns the cluster's Jobs, CronJobs and pods.
func (s *Session) objects() []jobsim.Object {
	return slices.Concat(s.cluster.Objects(job.Kind, ""), s.cluster.Objects(cronjob.Kind, ""), s.cluster.Objects(pod.Kind, ""))
}
