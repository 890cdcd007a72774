package whatif

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/workloads/annotation"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/explore"
)

func TestAnAcceptedWeaknessBreaksNoRequirement(t *testing.T) {
	const outOfRetries = job.ReasonBackoffLimitExceeded
	for _, c := range []struct {
		accept      string
		policy      cronjob.ConcurrencyPolicy
		requirement string
		harm        *Case
		isBroken    bool
	}{
		{"", "Allow", "completes", failing("oom@1s", outOfRetries), true},
		{"losesLogs, fewRetries", "Allow", "completes", failing("oom@1s", outOfRetries), false},
		{"fewRetries", "Allow", "completes", failing("dependency@0s", outOfRetries), false},
		{"fewRetries", "Allow", "completes", failing("pull@0s", job.ReasonDeadlineExceeded), true},
		{"neverCompletes", "Allow", "completes", failing("none", outOfRetries), false},
		{"noDeadline", "Allow", "ends", caseOf("oom@1s+hang@2s", explore.NeverEnds), false},
		{"pilesUp", "Allow", "ends", caseOf("hang@0s", explore.NeverEnds), false},
		{"noDeadline", "Forbid", "ends", caseOf("hang@0s", explore.NeverEnds), true},
		{"blocksLaterRuns", "Forbid", "ends", caseOf("hang@0s", explore.NeverEnds), false},
		{"earlyReplacement", "Allow", "once", caseOf("drain@1s", explore.WorkRepeated), false},
		{"earlyReplacement", "Allow", "once", caseOf("lose-node@1s", explore.WorkRepeated), true},
		{"earlyReplacement", "Allow", "completes", caseOf("drain@1s", explore.Fails, explore.WorkRepeated), true},
	} {
		cron := hourly(pay).WithConcurrencyPolicy(c.policy)
		cron.Spec.JobTemplate.Annotations = map[string]string{annotation.Accept: c.accept}
		r := reportOf(undescribed(cron), c.harm)
		r.Require(c.requirement, false)
		assert.Equal(t, c.isBroken, len(r.Broken) > 0, "%s, %s", c.accept, c.harm.Case)
		assert.Equal(t, c.isBroken, len(r.Accepted) == 0, "%s, %s", c.accept, c.harm.Case)
		assert.Empty(t, r.Untested)
	}
}

func TestNoAdviceAddsRetriesOnceFewRetriesIsAccepted(t *testing.T) {
	once := withAnnotation(pay.WithBackoffLimit(0).WithPodFailurePolicy(failOnExitCode1), annotation.Accept, "fewRetries")
	r := assessed(t, undescribed(once), "fail", "oom", "dependency")
	assert.NoError(t, r.Propose(t.Context()))
	assert.Contains(t, weaknessesOf(r), "fewRetries oom; failurePolicy fail")
	assert.Empty(t, r.Proposals)
	assert.Empty(t, r.Advice)
}
