package workload_test

import (
	"testing"

	"github.com/jobsim/jobsim/internal/dev/nilcall"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestNothingPanicsOnNil(t *testing.T) {
	nilcall.Package{
		Functions: map[string]any{
			// The functions of deprecated.go.
			"Outcome.WithLog":    workload.Outcome.WithLog,
			"Probability.String": workload.Probability.String,

			"After":                  workload.After,
			"AfterExponential":       workload.AfterExponential,
			"AfterQuantiles":         workload.AfterQuantiles,
			"AfterUniform":           workload.AfterUniform,
			"Attempt.Number":         workload.Attempt.Number,
			"Attempts":               workload.Attempts,
			"CannotStart":            workload.CannotStart,
			"PodRejected":            workload.PodRejected,
			"Instance.MayReject":     (*workload.Instance).MayReject,
			"Checkpoint":             workload.Checkpoint,
			"Until":                  workload.Until,
			"WithCheckpointInterval": workload.WithCheckpointInterval,
			"Instance.NeedsHistory":  (*workload.Instance).NeedsHistory,
			"Cautious":               workload.Cautious,
			"Chance":                 workload.Chance,
			"CommandNotFound":        workload.CommandNotFound,
			"CommandOutcome":         workload.CommandOutcome,
			"FromCommand":            workload.FromCommand,
			"ConfigMapMissing":       workload.ConfigMapMissing,
			"Default":                workload.Default,
			"DrawEnd":                workload.DrawEnd,
			"ExtentOf":               workload.ExtentOf,
			"Exit":                   workload.Exit,
			"Fail":                   workload.Fail,
			"Func.Run":               workload.Func.Run,
			"Hang":                   workload.Hang,
			"IgnoreTerm":             workload.IgnoreTerm,
			"ImageCannotBePulled":    workload.ImageCannotBePulled,
			"Instance.Continue":      (*workload.Instance).Continue,
			"Instance.Lasts":         (*workload.Instance).Lasts,
			"Instance.Run":           (*workload.Instance).Run,
			"Instance.Unused":        (*workload.Instance).Unused,
			"MustParseRun":           func() workload.Task { return workload.MustParseRun("fail") }, // it panics on bad input by design
			"NewRand":                workload.NewRand,
			"OOMKilled":              workload.OOMKilled,
			"OOMKilledChild":         workload.OOMKilledChild,
			"OnProbe":                workload.OnProbe,
			"Health.Answers":         workload.Health.Answers,
			"Health.NextChange":      workload.Health.NextChange,
			"OnTerm":                 workload.OnTerm,
			"Outcome.Run":            workload.Outcome.Run,
			"Outcome.String":         workload.Outcome.String,
			"Parse":                  workload.Parse,
			"ParseAt":                workload.ParseAt,
			"ParseProbability":       workload.ParseProbability,
			"ParseRun":               workload.ParseRun,
			"PerContainer":           workload.PerContainer,
			"PerIndex":               workload.PerIndex,
			"PerJob":                 workload.PerJob,
			"Rand.Chance":            (*workload.Rand).Chance,
			"Rand.Duration":          (*workload.Rand).Duration,
			"Rand.Exponential":       (*workload.Rand).Exponential,
			"Rand.IntN":              (*workload.Rand).IntN,
			"Rand.Uint64":            (*workload.Rand).Uint64,
			"Range.String":           workload.Range.String,
			"Script.Append":          (*workload.Script).Append,
			"Script.Run":             (*workload.Script).Run,
			"Sequence":               workload.Sequence,
			"Start":                  workload.Start,
			"Succeed":                workload.Succeed,
			"Task.Else":              workload.Task.Else,
			"Task.Run":               workload.Task.Run,
			"Task.String":            workload.Task.String,
			"Task.WithLog":           workload.Task.WithLog,
			"Tries":                  workload.Tries,
			"UnmatchedError.Error":   (*workload.UnmatchedError).Error,
			"UnmatchedError.Reason":  (*workload.UnmatchedError).Reason,
			"WorkQueue":              workload.WorkQueue,
		},
		Handles: []string{"Instance", "Script", "Rand"},
		Given:   []any{workload.Succeed(), (*workload.Script)(nil), new(workload.Script), workload.Func(nil), (*workload.Instance)(nil)},
	}.Check(t)
}
