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
			"Error.Error":         (*story.Error).Error,
			"Error.Unwrap":        (*story.Error).Unwrap,
			"Failure.String":      story.Failure.String,
			"Help":                story.Help,
			"HelpOn":              story.HelpOn,
			"Parse":               story.Parse,
			"Pasted":              story.Pasted,
			"Session.Cluster":     (*story.Session).Cluster,
			"Session.Complete":    (*story.Session).Complete,
			"Session.Assumed":     (*story.Session).Assumed,
			"Session.Do":          (*story.Session).Do,
			"Session.ReadsBeside": (*story.Session).ReadsBeside,
			"Story.Add":           (*story.Story).Add,
			"Story.Check":         (*story.Story).Check,
			"Story.Play":          (*story.Story).Play,
			"Story.String":        (*story.Story).String,
			"TakesText":           story.TakesText,
		},
		Handles: []string{"Session"},
		Given:   []any{context.Background(), new(story.Session), new(story.Story), "run"},
	}.Check(t)
}
