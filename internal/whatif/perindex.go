package whatif

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// noteSharedRetries adds a note to the first weakness for which a large backoffLimit is proposed, if the Job
// could limit the retries of each index instead.
func (r *Report) noteSharedRetries() {
	s := r.subject
	isIndexed := field.ValueOr(s.spec.CompletionMode, job.NonIndexed) == job.Indexed
	if !isIndexed || s.spec.Template.Spec.RestartPolicy != pod.RestartNever || s.spec.BackoffLimitPerIndex != nil {
		return
	}
	perIndex := s.retriesToOutlastOutage()
	for i, w := range r.Weaknesses {
		proposed := slices.IndexFunc(w.Changes, func(change string) bool { return s.backoffLimitIn(change) > perIndex })
		if proposed >= 0 {
			r.Weaknesses[i].retriesNote = fmt.Sprintf("One bad index can use all %d retries. From Kubernetes 1.29, a new Job can replace "+
				"backoffLimit with backoffLimitPerIndex: %d and a small maxFailedIndexes, which ends the Job if more indexes fail.",
				s.backoffLimitIn(w.Changes[proposed]), perIndex)
			return
		}
	}
}

// backoffLimitIn returns the backoffLimit that a change sets, or 0 if it sets another field.
func (s *Subject) backoffLimitIn(change string) int64 {
	limit, _ := strconv.ParseInt(strings.TrimPrefix(change, s.specPath("backoffLimit")+": "), 10, 64)
	return limit
}
