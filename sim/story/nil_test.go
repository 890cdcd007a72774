package story_test

import (
	"context"
	"testing"

	"github.com/jobsim/jobsim/internal/dev/nilcall"
	"github.com/jobsim/jobsim/sim/story"
)

func TestNothingPanicsOnNil(t *testing.T) {
	nilcall.Package{
		Functions: map[string]any{
			"Help":      story.Help,
			"HelpOn":    story.HelpOn,
			"Parse":     story.Parse,
			"Pasted":    story.Pasted,
			"TakesText": story.TakesText,
		},
		Types: []any{
			(*story.Error)(nil), (*story.Failure)(nil), (*story.Session)(nil), (*story.Story)(nil),
		},
		Handles: []string{"Session"},
		Given:   []any{context.Background(), new(story.Session), new(story.Story), "run"},
	}.Check(t)
}
