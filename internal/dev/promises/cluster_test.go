package promises

import (
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// sim: The same Config and calls produce the same revisions, also after Reset.
func TestDeterministic(t *testing.T) {
	used := must(sim.New(sim.Config{}))
	matrix(t, func(s shape) {
		a, b := s.play(flaky, setup{}), s.play(flaky, setup{reuse: used, noTap: true})
		want(slices.Equal(a.trace, b.trace) && reflect.DeepEqual(a.result(), b.result()), "two runs differ")
	})
}

// Cluster.Logs: Logs returns the latest run's lines, or the previous run's, also for a deleted pod, with the
// placeholders replaced.
func TestLogs(t *testing.T) {
	matrix(t, func(s shape) {
		w := s.play(forMain(line("fail after 5s x2, succeed after 1m").WithLog("{job} {pod} {container} {replica} {run}")), setup{})
		for _, p := range w.pods {
			runs := slices.DeleteFunc(slices.Clone(p.runs), func(r *run) bool { return r.Container != "main" })
			slices.Reverse(runs)
			for i, r := range runs[:min(2, len(runs))] {
				right := fmt.Sprint([]any{r.Job, p.Name, "main", r.Replica, r.Run})
				if r.code == 143 {
					right = "[]"
				}
				same("the log", fmt.Sprint(must(w.Logs("", p.Name, "main", i == 1))), right)
			}
		}
	})
}

// Cluster.RunFor: RunFor runs for d, including the tasks that are due at the end.
func TestRunFor(t *testing.T) {
	matrix(t, func(s shape) {
		a, b := s.play(flaky, setup{}), s.start(flaky, setup{})
		for b.Elapsed() < a.finished {
			ok(b.RunFor(min(37*sec, a.finished-b.Elapsed())))
			b.Explain() // reading must change nothing
		}
		same("the time", b.Elapsed(), a.finished)
		want(reflect.DeepEqual(a.result(), b.result()), "the results differ:\n%v\n%v", a.result(), b.result())
	})
}

// sim.JobFinished: The condition is true when the Job is Complete or Failed.
func TestJobFinished(t *testing.T) {
	matrix(t, func(s shape) {
		a, b := s.play(flaky, setup{}), s.start(flaky, setup{})
		finished := sim.JobFinished("", a.job.Name)
		ok(b.RunUntil(finished))
		same("the time", b.Elapsed(), a.finished)
		want(finished(a.Cluster), "false for a Job that finished earlier")
	})
}

// Cluster.KillContainer: The run ends now with the code, and the restart policy applies.
func TestKill(t *testing.T) {
	matrix(t, func(s shape) {
		w := s.play(forMain(line("succeed after 1m")), setup{act: func(w *world) error {
			return w.KillContainer("", w.pods[0].Name, "main", 137, "OOMKilled")
		}})
		r := w.runsOf("main")[0]
		same("the end", fmt.Sprint(r.end, r.code, r.reason), fmt.Sprint(w.created+actAt, 137, "OOMKilled"))
		same("a restart", w.restarts() == 1, s.policy == "OnFailure")
		same("status", w.result().Status, job.Complete)
	})
}

// Cluster.EvictPod: Containers get 2s; the pod is not deleted, and becomes Failed with reason Evicted.
func TestEvictPod(t *testing.T) {
	matrix(t, func(s shape) {
		w := s.play(forMain(workload.IgnoreTerm(line("succeed after 2m"))), setup{Config: twoNodes, act: func(w *world) error {
			return w.EvictPod("", w.pods[0].Name, sim.Memory)
		}})
		p := w.pods[0]
		same("the pod", fmt.Sprint(p.Status.Phase, p.Status.Reason, p.ended, p.deleted), fmt.Sprint(pod.Failed, "Evicted", w.created+actAt+2*sec, never))
		want(strings.Contains(w.result().String(), "evict"), "%v", w.result())
	})
}

// Cluster.LoseNode: Containers keep running; the pods are deleted after 50s and 300s.
func TestLoseNode(t *testing.T) {
	matrix(t, func(s shape) {
		w := s.start(forMain(line(`succeed after 10m saying "done"`)), setup{Config: twoNodes, act: func(w *world) error {
			return w.LoseNode(w.pods[0].Spec.NodeName)
		}})
		done := map[string]bool{}
		w.WatchLogs(func(l sim.LogLine) { done[l.Pod] = true })
		ok(w.RunFor(3 * time.Hour))
		p := w.pods[0]
		want(done[p.Name] && p.ended == never, "the pod did not keep running")
		want(s.event != "calm" || (p.deleted-w.created-actAt-350*sec).Abs() <= 5*sec, "deleted at %v", p.deleted)
		n, _ := w.SurplusSuccesses("", w.job.Name)
		same("the surplus", n, max(0, len(done)-s.needed()))
	})
}

// Cluster.JobIsStuck: It reports whether a Job can neither complete nor fail; Run then returns an IdleError.
func TestStuck(t *testing.T) {
	matrix(t, func(s shape) {
		w := s.start(flaky, setup{noTap: true})
		ok(w.RunUntil(func(c *sim.Cluster) bool { return w.finished != never || w.job != nil && c.JobIsStuck("", w.job.Name) }))
		want(w.finished != never, "called stuck at %v", w.Elapsed())
		for _, text := range []string{"hang", "configMapMissing settings"} {
			w = s.start(forMain(line(text)), setup{noTap: true})
			ok(w.RunFor(5 * time.Minute))
			want(w.JobIsStuck("", w.job.Name), "%s is not called stuck", text)
			want(s.life == "cron" || errors.As(w.Run(), new(*sim.IdleError)), "%s gives no IdleError", text)
		}
	})
}

// sim.Live: The cluster produces the same changes as without a clock.
func TestLive(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		matrix(t, func(s shape) {
			a, b := s.play(flaky, setup{}), s.start(flaky, setup{})
			live := sim.Follow(b.Cluster, sim.RealClock{})
			defer live.Stop()
			time.Sleep(12 * time.Hour)
			ok(live.Do(func(*sim.Cluster) error { return nil }))
			want(slices.Equal(a.trace, b.trace), "the revisions differ")
		})
	})
}

// Cluster.Usage: A Job's wait runs from its creation to its first start; MeanShare is the mean requested share.
func TestUsage(t *testing.T) {
	matrix(t, func(s shape) {
		w := s.play(flaky, setup{Config: sim.Config{RecordUsage: true, Nodes: []sim.Node{{Name: "a", Pods: 2}}, Latency: sim.Latency{Schedule: 3 * sec}}})
		u, busy := must(w.Usage()), 0.0
		same("the wait", u.Jobs[0].Wait, w.runs[0].start-w.created)
		for _, p := range w.pods {
			busy += max(0, p.ended-p.bound).Seconds()
		}
		got, right := u.MeanShare("pods", 0, w.finished), busy/2/w.finished.Seconds()
		want(math.Abs(got-right) < 1e-6, "the share is %v, want %v", got, right)
	})
}

// Cluster.Slots: Each slot has its Job's result, end and overlaps.
func TestSlots(t *testing.T) {
	matrix(t, func(s shape) {
		for _, policy := range []cronjob.ConcurrencyPolicy{"Allow", "Forbid", "Replace"} {
			c, slots, jobs := s.cron(policy)
			same("slots", len(slots), 15)
			for _, slot := range slots {
				if l := jobs[slot.Job]; l != nil {
					same(string(policy), fmt.Sprint(slot.Result, slot.Overlaps, slot.Start.Sub(c.Start())), fmt.Sprint(l.result, l.overlaps, l.created))
					want(l.end == never && slot.End.IsZero() || slot.End.Sub(c.Start()) == l.end, "End is %v, want %v", slot.End, l.end)
					delete(jobs, slot.Job)
				}
			}
			same("Jobs without a slot", len(jobs), 0)
		}
	})
}

// Cluster.ExplainCronJob: The summary counts all Jobs that the CronJob has created, by outcome.
func TestSummary(t *testing.T) {
	matrix(t, func(s shape) {
		for _, policy := range []cronjob.ConcurrencyPolicy{"Allow", "Replace"} {
			c, _, jobs := s.cron(policy)
			head, _, _ := strings.Cut(c.ExplainCronJob("", "work"), "\n")
			n := map[sim.SlotResult]int{}
			for _, l := range jobs {
				n[l.result]++
			}
			same(head, fmt.Sprint(sum(`created (\d+)`, head), sum(`(\d+) completed`, head), sum(`(\d+) failed`, head)), fmt.Sprint(len(jobs), n[sim.SlotCompleted], n[sim.SlotFailed]))
		}
	})
}
