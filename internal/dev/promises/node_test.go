package promises

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// Cluster.RestartKubelet: Running containers are not restarted. Containers in CrashLoopBackOff restart immediately.
func TestRestartKubelet(t *testing.T) {
	matrix(t, func(s shape) {
		if s.policy == "Never" {
			w := s.play(steady, kubeletRestarted)
			same("restarts", w.restarts(), 0)
			same("the end", w.finished, s.play(steady, setup{}).finished)
			return
		}
		w := s.play(forMain(line("fail after 2s until 20s, succeed after 1m")), kubeletRestarted)
		for _, r := range w.runs {
			if r.Container != "main" {
				same("the run of "+r.Container, r.Run, 1)
			} else if r.Run > 1 && r.outcome.ExitCode == 0 {
				same("the restart", r.start, w.created+actAt)
			}
		}
		want(w.restarts() >= 3, "only %d restarts", w.restarts())
	})
}

// Cluster.RebootNode: The containers terminate with exit code 255 and reason Unknown. A pod that restarts runs its
// init containers again. Nothing restarts in a pod whose pod-level restartPolicy is Never.
func TestRebootNode(t *testing.T) {
	matrix(t, func(s shape) {
		w := s.play(steady, rebooted)
		first := w.pods[0]
		var again []string
		for _, r := range first.runs {
			if r.Run > 1 {
				again = append(again, r.Container)
			} else if r.Container == "main" || r.Sidecar {
				same("the end of "+r.Container, fmt.Sprint(r.end, r.code, r.reason), fmt.Sprint(w.created+actAt, 255, "Unknown"))
			}
		}
		if s.policy == "Never" {
			same("restarts", len(again), 0)
			same("the phase", first.Status.Phase, pod.Failed)
			return
		}
		right := map[string][]string{"plain": {"main"}, "init": {"init", "main"}, "two": {"main"}, "sidecar": {"sidecar", "main"}}[s.pod]
		want(slices.Equal(again, right), "%v ran again, want %v", again, right)
	})
}

type interrupter func(workload.Attempt)

func (interrupter) Run(workload.Attempt) workload.Outcome { return workload.Outcome{} }
func (f interrupter) Interrupted(a workload.Attempt)      { f(a) }

// workload.Interrupter: Interrupted is called once if the container is stopped early, after its process has ended.
func TestInterrupted(t *testing.T) {
	matrix(t, func(s shape) {
		for _, o := range []setup{rebooted, kubeletRestarted} {
			var w *world
			calls := map[string][]time.Duration{}
			next := interrupter(func(a workload.Attempt) {
				key := fmt.Sprint(a.Pod, a.Run)
				calls[key] = append(calls[key], w.Elapsed())
			})
			term := &workload.Termination{After: 3 * sec, ExitCode: 9}
			w = s.start(forMain(workload.Outcome{After: time.Minute, Next: next, Term: term}), o)
			ok(w.RunFor(time.Hour))
			for _, r := range w.runsOf("main") {
				var right []time.Duration
				if r.code != 0 {
					right = append(right, r.end)
				}
				same("the calls", fmt.Sprint(calls[fmt.Sprint(r.Pod, r.Run)]), fmt.Sprint(right))
			}
		}
	})
}

// workload.Interrupter: A container on a lost node keeps running.
func TestLostNodeDoesNotInterrupt(t *testing.T) {
	matrix(t, func(s shape) {
		calls := 0
		next := interrupter(func(workload.Attempt) { calls++ })
		w := s.play(forMain(workload.Outcome{After: time.Hour, Next: next}), setup{act: func(w *world) error {
			return w.LoseNode(sim.DefaultNode)
		}})
		want(len(w.runsOf("main")) > 0, "nothing ran")
		same("calls", calls, 0)
	})
}

// Cluster.SetPodQuota: It limits the number of non-terminated pods in a namespace.
func TestPodQuota(t *testing.T) {
	matrix(t, func(s shape) {
		w := s.start(workload.IgnoreTerm(flaky), setup{})
		ok(w.SetPodQuota("", "one", 1))
		ok(w.RunFor(12 * time.Hour))
		for i, p := range w.pods[1:] {
			want(w.pods[i].ended <= p.created, "pod %s was created at %v, but the previous pod ended at %v", p.Name, p.created, w.pods[i].ended)
		}
		want(w.finished != never, "the Job has not finished")
	})
}
