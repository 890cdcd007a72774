package promises

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// Cluster.Done: Done reports whether Run would return now. If Run would fail, Done also returns the error. It
// returns false if a Job is unfinished and no task is left.
func TestDone(t *testing.T) {
	matrix(t, func(s shape) {
		for _, work := range []workload.Task{steady, forMain(line("hang")), forMain(line("imageCannotBePulled"))} {
			twin := s.start(work, setup{noTap: true})
			right := twin.Run()
			w := s.start(work, setup{noTap: true})
			done, err := w.Done()
			for !done {
				if _, isScheduled := w.Next(); !isScheduled {
					same("the Job's end", w.finished, never)
					err = w.Step()
					break
				}
				ok(w.Step())
				done, err = w.Done()
			}
			same("the time", w.Elapsed(), twin.Elapsed())
			same("the error", fmt.Sprint(err), fmt.Sprint(right))
		}
	})
}

// Cluster.Next, Step: Next returns the time of the next scheduled task, and Step advances virtual time to it.
func TestNext(t *testing.T) {
	matrix(t, func(s shape) {
		w := s.start(flaky, troubled)
		for w.finished == never {
			at, isScheduled := w.Next()
			want(isScheduled, "no task is left at %v", w.Elapsed())
			ok(w.Step())
			same("the time", w.Elapsed(), at)
		}
	})
}

// Cluster.Revisions: Revisions runs the cluster like Run and yields every change to an object.
func TestRevisions(t *testing.T) {
	matrix(t, func(s shape) {
		needs(s.life != "cron")
		twin := s.start(flaky, setup{})
		created := len(twin.trace)
		ok(twin.Run())
		var got []string
		for e, err := range s.start(flaky, setup{}).Revisions() {
			ok(err)
			m := e.Object.GetObjectMeta()
			got = append(got, fmt.Sprint(e.At, e.Type, m.Name, m.ResourceVersion))
		}
		want(slices.Equal(got, twin.trace[created:]), "%d revisions were yielded, and %d were watched", len(got), len(twin.trace)-created)
	})
}

// Cluster.JobGoesOn: It reports whether an unfinished Job can still make progress by itself.
func TestJobGoesOn(t *testing.T) {
	matrix(t, func(s shape) {
		for _, o := range troubles() {
			w := s.start(flaky, o.setup)
			for w.finished == never {
				if w.job != nil && !*w.job.Spec.Suspend {
					want(w.JobGoesOn("", w.job.Name), "with %s: false at %v", o.name, w.Elapsed())
				}
				ok(w.Step())
			}
			want(!w.JobGoesOn("", w.job.Name), "true for a finished Job")
		}
	})
}

// Cluster.JobIsStuck: It reports whether a Job can neither complete nor fail. A Job may go on after a reboot, and after
// a crash of the Job controller, unless the fault has no end.
func TestStuckAfterCrash(t *testing.T) {
	crash := func(until time.Duration) setup {
		fault := sim.Fault{Component: sim.ComponentJobController, Failure: sim.Crash, Until: until}
		return setup{Config: sim.Config{Faults: []sim.Fault{fault}}}
	}
	matrix(t, func(s shape) {
		needs(s.event == "calm")
		isStuck := func(w *world) bool {
			ok(w.RunFor(2*time.Minute + sec))
			return w.JobIsStuck("", w.job.Name)
		}
		want(!isStuck(s.start(steady, crash(time.Hour))), "stuck while the controller is down")
		want(isStuck(s.start(steady, crash(0))), "not stuck although the controller always crashes")

		w := s.start(forMain(line("hang")), setup{noTap: true})
		want(isStuck(w), "a hanging Job is not stuck")
		ok(w.RebootNode(sim.DefaultNode))
		want(!w.JobIsStuck("", w.job.Name), "stuck although a reboot has ended the containers")
	})
}

// Cluster.WatchLogs: WatchLogs calls f for each line that a container writes from now on.
func TestWatchLogs(t *testing.T) {
	matrix(t, func(s shape) {
		w := s.start(flaky.WithLog("done"), setup{})
		var got, right []string
		w.WatchLogs(func(l sim.LogLine) {
			if l.Container != "sidecar" {
				got = append(got, fmt.Sprint(l.Pod, l.Container, l.Run, l.Time.Sub(w.Start()), l.Text))
			}
		})
		ok(w.RunFor(12 * time.Hour))
		for _, r := range w.runs {
			if !r.Sidecar && r.end == r.start+r.outcome.After {
				right = append(right, fmt.Sprint(r.Pod, r.Container, r.Run, r.end, "done"))
			}
		}
		slices.Sort(got)
		slices.Sort(right)
		want(len(got) > 0 && slices.Equal(got, right), "the lines are %v, want %v", got, right)
	})
}
