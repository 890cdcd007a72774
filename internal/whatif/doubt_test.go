package whatif

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/input/placeholders"
)

// hasDoubtWithPlaceholder reports whether a placeholder in the named field casts doubt on that kind of weakness.
func hasDoubtWithPlaceholder(name string, kind Kind) bool {
	in := undescribed(withAnnotation(pay, placeholders.Annotation, `{"spec.`+name+`": "$X"}`))
	return reportOf(in).doubtAbout(Weakness{Kind: kind}) != ""
}

func TestWeaknessesThatAPlaceholderPutsInDoubt(t *testing.T) {
	ofRetries := []Kind{FewRetries, LateDependency, SeveralFailures}
	ofDuration := []Kind{NeverCompletes, TightDeadline, Replaced, SeveralFailures}
	ofSchedule := []Kind{NeverCompletes, PilesUp, Replaced, RunsOverlap, SkipsRuns}
	for name, doubted := range map[string][]Kind{
		"backoffLimit":            ofRetries,
		"backoffLimitPerIndex":    ofRetries,
		"maxFailedIndexes":        ofRetries,
		"restartPolicy":           append(ofRetries, LosesLogs),
		"podFailurePolicy":        append(ofRetries, FailurePolicy),
		"parallelism":             slices.Concat(ofRetries, ofDuration),
		"completions":             slices.Concat(ofRetries, ofDuration),
		"activeDeadlineSeconds":   ofDuration,
		"jobsim.dev/run-time":     ofDuration,
		"schedule":                ofSchedule,
		"concurrencyPolicy":       append(ofSchedule, BlocksLaterRuns),
		"startingDeadlineSeconds": {SkipsRuns},
		"ttlSecondsAfterFinished": {LosesLogs},
		"failedJobsHistoryLimit":  {LosesLogs},
		"podReplacementPolicy":    {EarlyReplacement},
		"image":                   nil,
	} {
		for _, kind := range Kinds {
			assert.Equal(t, slices.Contains(doubted, kind), hasDoubtWithPlaceholder(name, kind), "%s, %s", name, kind)
		}
	}
}

func TestWeaknessesThatOneNodePutsInDoubt(t *testing.T) {
	r := reportOf(taking(pay, time.Minute), &Case{Case: "none", lacksNodes: true})
	assert.ElementsMatch(t, []Kind{TightDeadline, Replaced, SkipsRuns, RunsOverlap}, filter(Kinds, r.mayBeDueToOneNode))
}
