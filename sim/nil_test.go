package sim_test

import (
	"context"
	"testing"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/dev/nilcall"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

func TestNothingPanicsOnNil(t *testing.T) {
	nilcall.Package{
		Functions: map[string]any{
			// The functions of deprecated.go.
			"Succeed":             sim.Succeed,
			"Fail":                sim.Fail,
			"Exit":                sim.Exit,
			"Hang":                sim.Hang,
			"OOMKilled":           sim.OOMKilled,
			"OOMKilledChild":      sim.OOMKilledChild,
			"CommandNotFound":     sim.CommandNotFound,
			"ConfigMapMissing":    sim.ConfigMapMissing,
			"ImageCannotBePulled": sim.ImageCannotBePulled,
			"DefaultWorkload":     sim.DefaultWorkload,
			"After":               sim.After,
			"AfterUniform":        sim.AfterUniform,
			"AfterExponential":    sim.AfterExponential,
			"OnTerm":              sim.OnTerm,
			"IgnoreTerm":          sim.IgnoreTerm,
			"WorkQueue":           sim.WorkQueue,
			"Sequence":            sim.Sequence,
			"Attempts":            sim.Attempts,
			"Tries":               sim.Tries,
			"PerContainer":        sim.PerContainer,
			"PerJob":              sim.PerJob,
			"PerIndex":            sim.PerIndex,
			"Chance":              sim.Chance,
			"ParseProbability":    sim.ParseProbability,
			"NewRand":             sim.NewRand,
			"ParseRun":            sim.ParseRun,
			"Begin":               sim.Begin,
			"Unused":              sim.Unused,
			"ParseScript":         sim.ParseScript,

			"ParseReference": sim.ParseReference,
			"AllFailures":    sim.AllFailures,
			"RunJob":         sim.RunJob,
			"Create":         sim.Create[*job.Job],
			"Import":         sim.Import[*job.Job],
			"Follow":         sim.Follow,
			"IsBound":        sim.IsBound,
			"JobFinished":    sim.JobFinished,
			"New":            sim.New,
		},
		Types: []any{
			(*sim.APIError)(nil), (*sim.BoundError)(nil), (*sim.Cluster)(nil), (*sim.EndlessError)(nil),
			(*sim.IdleError)(nil), (*sim.Live)(nil), (*sim.Node)(nil), (*sim.PanicError)(nil), (*sim.PriorityClass)(nil),
			(*sim.RealClock)(nil), (*sim.Reference)(nil), (*sim.Result)(nil), (*sim.Script)(nil), (*sim.Usage)(nil),
		},
		Handles: []string{"Cluster", "Live"},
		Given:   []any{context.Background(), sim.RealClock{}, (*job.Job)(nil), new(job.Job), (*pod.Pod)(nil), new(pod.Pod), (*cronjob.CronJob)(nil), new(cronjob.CronJob), (*jobsim.Event)(nil), new(jobsim.Event)},
	}.Check(t)
}
