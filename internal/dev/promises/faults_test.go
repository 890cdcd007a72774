package promises

import (
	"errors"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

type timedCall struct {
	sim.Call
	at time.Duration
}

// calls runs the shape with the faults, and returns the calls that Config.Intercept has seen.
func (s shape) calls(faults ...sim.Fault) (w *world, seen []timedCall) {
	w = s.start(steady, setup{Config: sim.Config{Faults: faults, Intercept: func(call sim.Call, _ func() error) error {
		seen = append(seen, timedCall{call, w.Elapsed()})
		return nil
	}}})
	ok(w.RunFor(time.Hour))
	return w, seen
}

func createsPod(c sim.Call) bool { return c.Verb == sim.VerbCreate && c.Kind == pod.Kind }

// Config.Intercept: If Intercept returns nil, the call proceeds normally.
func TestInterceptPasses(t *testing.T) {
	matrix(t, func(s shape) {
		a := s.play(flaky, setup{})
		b := s.play(flaky, setup{Config: sim.Config{Intercept: func(sim.Call, func() error) error { return nil }}})
		want(slices.Equal(a.trace, b.trace), "the revisions differ")
		want(reflect.DeepEqual(a.Events(""), b.Events("")), "the events differ")
	})
}

// Config.Intercept: It sees writes and recorded events. It does not see your own calls to the methods of Cluster.
func TestInterceptSeesWrites(t *testing.T) {
	matrix(t, func(s shape) {
		inCall := false
		w := s.start(flaky, setup{Config: sim.Config{Intercept: func(_ sim.Call, do func() error) error {
			inCall = true
			defer func() { inCall = false }()
			return do()
		}}})
		var unseen []string
		note := func(e sim.WatchEvent) {
			mayBeOwnCall := e.At == w.created+eventAt || e.At == w.created+eventAt+pause
			if !inCall && !mayBeOwnCall {
				unseen = append(unseen, string(e.Type)+" "+e.Object.GetObjectMeta().Name)
			}
		}
		w.Watch(note)
		w.WatchEvents(note)
		ok(w.RunFor(time.Hour))
		want(len(unseen) == 0, "these changes were part of no call: %v", unseen)
	})
}

// Config.Intercept: If it returns an error without calling do, the call fails and has no effect. If it calls do and
// then returns an error, the call takes effect but the component sees the error.
func TestInterceptFails(t *testing.T) {
	matrix(t, func(s shape) {
		creations := 0
		w := s.play(steady, setup{Config: sim.Config{Intercept: func(call sim.Call, do func() error) error {
			if !createsPod(call) {
				return nil
			}
			creations++
			switch creations {
			case 1:
				return errors.New("refused")
			case 2:
				return errors.Join(do(), errors.New("lost"))
			}
			return nil
		}}})
		same("pods", len(w.pods), creations-1)
		var failures int32
		for _, e := range w.EventsOn("Job", "", w.job.Name) {
			if e.Reason == "FailedCreate" {
				failures += e.Count
			}
		}
		same("errors that the controller saw", failures, 2)
		want(w.finished != never, "the Job has not finished")
	})
}

// Call.Name: When a pod is being created, Name is the name that the pod will get.
func TestCallName(t *testing.T) {
	matrix(t, func(s shape) {
		var announced, created []string
		c := must(sim.New(sim.Config{Workload: flaky, Faults: unreliable.Faults, Intercept: func(call sim.Call, _ func() error) error {
			if createsPod(call) {
				announced = append(announced, call.Name)
			}
			return nil
		}}))
		c.Watch(func(e sim.WatchEvent) {
			if p, isPod := e.Object.(*pod.Pod); isPod && e.Type == sim.Added {
				created = append(created, p.Name)
			}
		})
		ok(c.Create(s.object(s.job())))
		ok(c.RunFor(time.Hour))
		want(len(created) > 0 && slices.Equal(announced, created), "the calls name %v, but the pods are %v", announced, created)
	})
}

// Fault.From, Until: From is inclusive and Until is exclusive. Config.Intercept does not see a call that a fault has
// blocked.
func TestFaultWindow(t *testing.T) {
	matrix(t, func(s shape) {
		_, all := s.calls()
		at := all[len(all)-1].at
		_, seen := s.calls(sim.Fault{From: at - 1, Until: at}, sim.Fault{From: at + 1})
		want(slices.Equal(seen, all), "a fault that ends at %v blocks a call at that time", at)
		at = all[len(all)/2].at
		_, seen = s.calls(sim.Fault{From: at})
		before := slices.DeleteFunc(all, func(c timedCall) bool { return c.at >= at })
		want(slices.Equal(seen, before), "Intercept has seen %d calls, but %d came before the fault", len(seen), len(before))
	})
}

// Fault.Lasting: After one call fails, all matching calls fail for this long.
func TestLastingFault(t *testing.T) {
	matrix(t, func(s shape) {
		const failing, outage = 12, 70 * sec
		_, all := s.calls()
		w, seen := s.calls(sim.Fault{First: failing, Last: failing, Lasting: outage})
		want(slices.Equal(seen[:failing-1], all[:failing-1]), "the calls before the outage differ")
		want(seen[failing-1].at >= all[failing-1].at+outage, "a call passed during the outage: %v", seen[failing-1])
		want(w.finished != never, "the outage has not ended")
	})
}

// Fault.Down: Down is how long the controller stays down after a Crash or LateCrash.
func TestCrashedController(t *testing.T) {
	matrix(t, func(s shape) {
		const down = 70 * sec // longer than the first pod runs
		for _, failure := range []sim.Failure{sim.Crash, sim.LateCrash} {
			w, seen := s.calls(sim.Fault{Component: sim.ComponentJobController, Kind: pod.Kind, Last: 1, Failure: failure, Down: down})
			i := slices.IndexFunc(seen, func(c timedCall) bool { return c.Component == sim.ComponentJobController && c.at > w.created })
			want(i >= 0, "the controller stays down")
			same(string(failure)+": the next call", seen[i].at, w.created+down)
		}
	})
}
