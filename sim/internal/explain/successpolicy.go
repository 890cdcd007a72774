package explain

import (
	"fmt"
	"strings"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/internal/diagnosis"
	"github.com/jobsim/jobsim/sim/internal/history"
)

// lastIndexRule says why a Job with a failed index cannot complete through its last index.
const lastIndexRule = "once all indexes have ended, a failed index overrides that policy"

func (w *writer) saySuccessPolicy(c *history.Condition) {
	policy := w.Job.Spec.SuccessPolicy
	i, ok := diagnosis.SuccessPolicyRule(policy, c.Message)
	if !ok {
		return
	}
	var fields []string
	if text := policy.Rules[i].SucceededIndexes; text != nil {
		fields = append(fields, "succeededIndexes: "+*text)
	}
	if n := policy.Rules[i].SucceededCount; n != nil {
		fields = append(fields, fmt.Sprintf("succeededCount: %d", *n))
	}
	w.say("%s succeeded, which meets rule %d of the successPolicy (%s)", indexes(c.Job.Status.CompletedIndexes), i, strings.Join(fields, ", "))
}

// AfterFailedIndexes completes "Index 3 failed for good, so ..." for a Job whose outcome is not decided yet.
func AfterFailedIndexes(spec *job.Spec, completed, failed string) string {
	switch missing, open := diagnosis.SuccessesToPolicy(spec, completed, failed); {
	case spec.SuccessPolicy == nil:
		return "the Job cannot complete"
	case missing > open:
		return "the Job cannot complete, because its successPolicy can no longer be met"
	case missing == open:
		return "the Job cannot complete. Its successPolicy needs every remaining index, and " + lastIndexRule
	}
	return "only its successPolicy can complete the Job, and only before the last index has ended"
}
