package bounds

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
)

// Of ignores a field that it does not know, so each field of a Job's spec needs a decision.
func TestEveryFieldOfTheSpecIsDecided(t *testing.T) {
	decided := strings.Fields(`activeDeadlineSeconds backoffLimitPerIndex completionMode maxFailedIndexes
		podFailurePolicy successPolicy template`) // the bounds account for these
	decided = append(decided,
		"selector", "manualSelector", // the Job is assumed to have only its own pods
		"ttlSecondsAfterFinished", // it acts after the Job's end
		"podReplacementPolicy",    // it matters only if a pod is deleted before the Job ends
	)
	for _, u := range unsupported {
		decided = append(decided, strings.TrimPrefix(u.field, "spec."))
	}
	for f := range reflect.TypeFor[job.Spec]().Fields() {
		name, _ := field.NameInJSON(f)
		assert.True(t, slices.Contains(decided, name), "handle %s, add it to unsupported, or say here why it is irrelevant", f.Name)
	}
}
