package api

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/kubernetes/pkg/registry/batch/job"

	"github.com/jobsim/jobsim/internal/conformance/registry"
	"github.com/jobsim/jobsim/internal/conformance/round"
	"github.com/jobsim/jobsim/internal/conformance/worlds"
	ours "github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
)

// specsPerSimulation is the ratio of the -specs flag to the number of simulations that TestStatus runs.
const specsPerSimulation = 6

// TestStatus runs random simulations and checks that the real API server would accept each Job status
// that jobsim's controller stores, as an update of the previous status.
func TestStatus(t *testing.T) {
	updates, finished, failures := 0, 0, 0
	for _, seed := range round.Seeds("status", max(1, *round.Specs/specsPerSimulation)) {
		if failures >= maxFailures {
			break
		}
		judge := newStatusJudge()
		c, err := worlds.New(seed, judge.observe)
		if err == nil {
			err = c.RunFor(worlds.Horizon + time.Hour)
		}
		require.NoError(t, err, "seed %s", round.Name(seed))
		updates += judge.updates
		finished += judge.finished()
		for _, r := range judge.refused {
			failures++
			t.Errorf("%s\nto repeat: go test ./api -run '^TestStatus$' -scenario %s", r, round.Name(seed))
		}
	}
	t.Logf("%d updates of a status, %d jobs finished", updates, finished)
}

// statusValidator watches a cluster and validates each update of a Job's status.
type statusValidator struct {
	last    map[string]*ours.Job
	updates int
	refused []refusal
}

// refusal is a status update that the API server rejects.
type refusal struct {
	at       time.Duration
	old, new *ours.Job
	errs     []string
}

func newStatusJudge() *statusValidator { return &statusValidator{last: map[string]*ours.Job{}} }

func (s *statusValidator) observe(e sim.WatchEvent) {
	j, ok := e.Object.(*ours.Job)
	if !ok {
		return
	}
	old := s.last[j.Name]
	s.last[j.Name] = j
	if e.Type != sim.Modified || reflect.DeepEqual(j.Status, old.Status) {
		return
	}
	s.updates++
	updated, stored := realJob(marshal(j)), realJob(marshal(old))
	err := rest.BeforeUpdate(job.StatusStrategy, registry.Jobs.Request(j.Namespace, "status"), updated, stored)
	if errs := causes(err); len(errs) > 0 {
		s.refused = append(s.refused, refusal{e.At, old, j, errs})
	}
}

func (s *statusValidator) finished() int {
	n := 0
	for _, j := range s.last {
		if j.Status.Finished() {
			n++
		}
	}
	return n
}

func (r refusal) String() string {
	return fmt.Sprintf("%s after %s:\n  %s\nbefore %s\nnow    %s",
		r.new.Name, r.at, strings.Join(r.errs, "\n  "), text(r.old), text(r.new))
}
