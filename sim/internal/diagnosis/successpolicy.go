package diagnosis

import (
	"math"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/job"
)

// SuccessesToPolicy returns how many more indexes must succeed to meet a rule of the successPolicy, or
// math.MaxInt if no rule can be met. It also returns how many indexes have not ended. The indexes are
// written as in a Job's status.
func SuccessesToPolicy(spec *job.Spec, completedIndexes, failedIndexes string) (missing, open int) {
	completed, _ := job.ParseIndexes(completedIndexes) // invalid text counts as no index
	failed, _ := job.ParseIndexes(failedIndexes)
	open = int(field.ValueOr(spec.Completions, 0)) - completed.Union(failed).Count()
	missing = math.MaxInt
	for _, rule := range field.ValueOr(spec.SuccessPolicy, job.SuccessPolicy{}).Rules {
		listed, _ := job.ParseIndexes(field.ValueOr(rule.SucceededIndexes, ""))
		done, candidates := completed.Count(), open
		if rule.SucceededIndexes != nil {
			done = countCommon(listed, completed)
			candidates = listed.Count() - done - countCommon(listed, failed)
		}
		if n := podrules.SuccessesNeeded(listed.Count(), rule.SucceededCount) - done; n <= candidates {
			missing = min(missing, max(0, n))
		}
	}
	return missing, open
}

func countCommon(a, b job.Indexes) int { return a.Count() + b.Count() - a.Union(b).Count() }
