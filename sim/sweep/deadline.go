package sweep

import (
	"math"
	"time"

	"github.com/jobsim/jobsim/backoff"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/bounds"
)

// deadlineFor returns the activeDeadlineSeconds that leave time for a run of so many nanoseconds.
// They count from status.startTime, which is up to a second early.
func deadlineFor(duration int64) int64 { return duration/int64(time.Second) + 2 }

// setDeadlines derives the deadlines from the runs with the chosen limit.
func (s *search) setDeadlines(c *Choice, found *Trial) error {
	scenario, err := s.scenarioWith(c.Limit)
	if err != nil {
		return err
	}
	c.Deadline, c.Cost = deadlineFor(found.CompleteDuration.Max()), NewOdds(0, found.Complete)
	c.ShorterDeadline = deadlineFor(found.CompleteDuration.Quantile(99, 100))
	for _, o := range scenario.Objects {
		j, ok := o.(*job.Job)
		if !ok {
			continue
		}
		// The deadline must not end a failing Job before the limit does. The runs that completed may
		// all be shorter: under OnFailure, none of them waits for the last restart.
		needed, err := bounds.TimeToLimit(j, s.given)
		if err != nil {
			return err
		}
		if c.LimitDeadline = int64(math.Ceil(needed.Seconds())); c.Deadline < c.LimitDeadline {
			c.Deadline = deadlineFor(int64(needed))
		}
		if !scenario.Config.KubeletCadence {
			c.Margin = kubeletMargin(&j.Spec, found)
		}
	}
	c.Deadline += c.Margin
	c.ShorterDeadline += c.Margin
	return nil
}

const (
	// runMargin is how much later the next container run can start with a real kubelet: a second
	// until the kubelet sees the exit, another until it reports the pod's end, and a second by which
	// the Job's sync can shift.
	runMargin = 3 * time.Second
	// maxRestartMargin is the most by which a real kubelet extends a crash loop back-off.
	maxRestartMargin = 30 * time.Second
)

// kubeletMargin returns by how many seconds a real kubelet can delay the runs of a trial. It assumes
// that all retries follow one another.
func kubeletMargin(spec *job.Spec, t *Trial) int64 {
	parallelism := int64(max(1, field.ValueOr(spec.Parallelism, 1)))
	completions := int64(field.ValueOr(spec.Completions, int32(parallelism)))
	pods := (completions+parallelism-1)/parallelism + max(0, t.Pods.Max()-completions)
	runs := pods*int64(1+len(spec.Template.Spec.InitContainers)) + t.Restarts.Max()
	margin := time.Duration(runs) * runMargin
	for n := range int(t.Restarts.Max()) { // the first restart has no back-off
		margin += min(backoff.CrashLoop{}.Delays().After(n)/2, maxRestartMargin)
	}
	return int64(margin / time.Second)
}
