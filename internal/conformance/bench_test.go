package conformance

import (
	"fmt"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/conformance/kube"
	"github.com/jobsim/jobsim/internal/conformance/scenario"
	"github.com/jobsim/jobsim/internal/dev/cputime"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// BenchmarkBoth runs the same Job in jobsim and in the real controller with the real registries, and reports
// the ratio of processor time per pod. Pods run for 5 s, and every tenth fails. No trace is recorded.
func BenchmarkBoth(b *testing.B) {
	for _, size := range []struct{ pods, parallelism int32 }{{100, 20}, {1000, 20}, {1000, 100}, {5000, 100}} {
		b.Run(fmt.Sprintf("pods=%d/parallelism=%d", size.pods, size.parallelism), func(b *testing.B) {
			s := large(size.pods, size.parallelism)
			cost := func(succeeded func(*testing.B, *scenario.Scenario) int) float64 {
				runtime.GC()
				before := cputime.Used()
				require.EqualValues(b, *s.Job.Spec.Completions, succeeded(b, s))
				return float64(cputime.Used()-before) / float64(size.pods)
			}
			var real, simulated float64
			for b.Loop() {
				real += cost(runReal)
				simulated += cost(runSimulated)
			}
			b.ReportMetric(real/float64(b.N), "kubernetes-ns/pod")
			b.ReportMetric(simulated/float64(b.N), "jobsim-ns/pod")
			b.ReportMetric(real/simulated, "ratio")
		})
	}
}

// runReal runs the Job in Kubernetes. It uses RunTests because synctest needs a *testing.T, which a
// benchmark does not have.
func runReal(_ *testing.B, s *scenario.Scenario) (succeeded int) {
	everything := func(string, string) (bool, error) { return true, nil }
	testing.RunTests(everything, []testing.InternalTest{{
		Name: "bubble", F: func(t *testing.T) {
			if succeeded == 0 { // RunTests obeys -count
				kube.Play(t, s, kube.Plan{Count: &succeeded})
			}
		},
	}})
	return succeeded
}

// runSimulated runs the Job in jobsim.
func runSimulated(b *testing.B, s *scenario.Scenario) (succeeded int) {
	c, err := sim.New(sim.Config{Latency: sim.Latency{Start: s.Latency.Start}, Workload: workload.Func(func(a workload.Attempt) workload.Outcome {
		run := s.Behaviors[(a.Replica-1)%len(s.Behaviors)].Runs[0]
		return workload.Outcome{After: run.After, ExitCode: run.ExitCode}
	})})
	require.NoError(b, err)
	require.NoError(b, c.Create(s.Job))
	require.NoError(b, c.Run())
	return int(c.Job(s.Job.Namespace, s.Job.Name).Status.Succeeded)
}

// large returns a scenario whose Job creates the given number of pods.
func large(pods, parallelism int32) *scenario.Scenario {
	completions, limit := pods-pods/10, pods
	s := &scenario.Scenario{
		Job: &job.Job{
			ObjectMeta: jobsim.ObjectMeta{Name: scenario.JobName, Namespace: scenario.Namespace},
			Spec: job.Spec{
				Parallelism: &parallelism, Completions: &completions, BackoffLimit: &limit,
				Template: pod.Template{Spec: pod.Spec{
					RestartPolicy: pod.RestartNever,
					Containers:    []pod.Container{{Name: "main", Image: "busybox"}},
				}},
			},
		},
		Latency: scenario.Latency{Start: 137 * time.Millisecond},
		Until:   10 * time.Hour,
	}
	for i := range 10 {
		run := scenario.Run{After: 5 * time.Second}
		if i == 9 {
			run.ExitCode = 1
		}
		s.Behaviors = append(s.Behaviors, scenario.Behavior{Runs: []scenario.Run{run}})
	}
	return s
}
