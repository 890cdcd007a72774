package promises

import (
	"slices"
	"testing"
	"time"

	"github.com/jobsim/jobsim/sim"
)

// Totals.Restarts: It equals the sum of restartCount over all pods. It omits a restart that is stopped during
// Latency.Start.
func TestTotalRestarts(t *testing.T) {
	matrix(t, func(s shape) {
		for _, o := range []setup{slowCluster, unreliable, rebooted} {
			w := s.play(flaky, o)
			right := w.restarts()
			for _, r := range w.runs {
				wasStarting := r.start < r.pod.deleted && r.pod.deleted < r.start+o.Latency.Start
				if r.Run > 1 && wasStarting {
					right--
				}
			}
			same("restarts", w.Totals().Restarts, int64(right))
		}
	})
}

// Totals.Restarts: It includes restarts that a kubelet could not report, as on a lost node.
func TestUnreportedRestarts(t *testing.T) {
	matrix(t, func(s shape) {
		needs(s.policy == "OnFailure")
		w := s.play(forMain(line("fail after 30s x3, succeed after 1m")), setup{act: func(w *world) error {
			return w.LoseNode(sim.DefaultNode)
		}})
		restarts := slices.DeleteFunc(w.runsOf("main"), func(r *run) bool { return r.Run == 1 })
		same("reported restarts", w.restarts(), 0)
		want(len(restarts) > 0, "nothing has restarted")
		same("restarts", w.Totals().Restarts, int64(len(restarts)))
	})
}

// Totals.Finished: Finished is the exact time at which a Job most recently became Complete or Failed.
func TestTotalFinished(t *testing.T) {
	matrix(t, func(s shape) {
		for _, o := range troubles() {
			o.edit = limit(2)
			w := s.play(flaky, o.setup)
			totals := w.Totals()
			same("Finished with "+o.name, totals.Finished, w.finished)
			same("finished Jobs with "+o.name, totals.Complete+totals.Failed, 1)
		}
	})
}

// Cluster.RunTimeUntil: It returns Totals.RunTime plus the time of the running containers, as if they all stopped at
// the given time.
func TestRunTimeUntil(t *testing.T) {
	matrix(t, func(s shape) {
		w := s.start(flaky, setup{})
		for range 12 {
			ok(w.RunFor(17 * sec))
			stop := w.Elapsed() + time.Hour
			var right time.Duration
			for _, r := range w.runs {
				right += min(r.end, stop) - r.start
			}
			same("the time", w.RunTimeUntil(stop), right)
		}
	})
}

// Config.RecordUsage: It does not change what happens in the cluster.
func TestUsageChangesNothing(t *testing.T) {
	matrix(t, func(s shape) {
		o := setup{Config: sim.Config{Nodes: []sim.Node{{Name: "a", Pods: 1}, {Name: "b", Pods: 1}}}}
		without := s.play(flaky, o)
		o.RecordUsage = true
		want(slices.Equal(s.play(flaky, o).trace, without.trace), "the revisions differ")
	})
}
