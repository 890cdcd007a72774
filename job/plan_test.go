package job_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// TestPlanSurvivesJSON runs random Jobs, and settles each Plan both directly and after a round trip through JSON.
func TestPlanSurvivesJSON(t *testing.T) {
	byUID := cmp.Transformer("UID", func(p *pod.Pod) jobsim.UID { return p.UID })
	byMessage := cmp.Transformer("message", func(r jobsim.Reason) string { return strings.TrimPrefix(r.String(), r.Rule().Name+": ") })
	var hasCompletedIndexes, hasFailedIndexes bool
	rapid.Check(t, func(t *rapid.T) {
		w := newWorld(t)
		drawIndexedFields(t, &w.job.Spec)
		for step := 0; step < 40 && !w.job.Status.Finished(); step++ {
			w.now = w.now.Add(time.Duration(rapid.IntRange(0, 30_000).Draw(t, "pause")) * time.Millisecond)
			w.meddle(t)
			o := job.Observation{Now: w.now, Job: w.job, Pods: slices.Clone(w.pods), Backoff: w.record}
			plan := w.controller.Plan(o)
			data, err := json.Marshal(plan)
			require.NoError(t, err)
			var decoded job.Plan
			require.NoError(t, json.Unmarshal(data, &decoded))
			require.Empty(t, cmp.Diff(plan, decoded, byUID, byMessage))

			want := w.controller.Settle(o, plan, job.Results{})
			require.Empty(t, cmp.Diff(want, w.controller.Settle(o, decoded, job.Results{}), byUID, byMessage))
			w.apply(plan, want)

			found := plan.Findings
			hasCompletedIndexes = hasCompletedIndexes || found.CompletedIndexes.Count() > 0
			hasFailedIndexes = hasFailedIndexes || found.FailedIndexes != nil && found.FailedIndexes.Count() > 0
		}
	})
	require.True(t, hasCompletedIndexes && hasFailedIndexes, "the Plans must include both kinds of indexes")
}

// drawIndexedFields makes most Jobs Indexed, and gives some of them the policies that depend on indexes.
func drawIndexedFields(t *rapid.T, s *job.Spec) {
	if rapid.IntRange(0, 3).Draw(t, "mode") == 3 {
		return
	}
	s.CompletionMode = new(job.Indexed)
	s.Completions = new(rapid.Int32Range(2, 9).Draw(t, "indexes"))
	if rapid.Bool().Draw(t, "has a limit per index") {
		s.BackoffLimitPerIndex = new(rapid.Int32Range(0, 1).Draw(t, "limit per index"))
	}
	if rapid.Bool().Draw(t, "has a success policy") {
		s.SuccessPolicy = &job.SuccessPolicy{Rules: []job.SuccessPolicyRule{{SucceededIndexes: new("0,1")}}}
	}
}

// apply makes all the calls of a sync, without a failure.
func (w *world) apply(plan job.Plan, outcome job.Outcome) {
	for _, deletion := range plan.Delete {
		if deletion.Uncounted {
			w.release(deletion.Pod)
		}
		w.delete(deletion.Pod)
	}
	for _, creation := range plan.Create {
		w.create(creation)
	}
	for _, p := range outcome.Release {
		w.release(p)
	}
	for _, status := range []*job.Status{outcome.Status, outcome.Final} {
		if status != nil {
			w.job.Status = *status
		}
	}
	w.record = outcome.Backoff
}
