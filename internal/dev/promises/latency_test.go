package promises

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

// Latency.Schedule: It counts from the pod's creation or, if the pod did not fit, from when capacity becomes
// available.
func TestScheduleLatency(t *testing.T) {
	matrix(t, func(s shape) {
		const latency, room = 3 * sec, 2
		w := s.play(flaky, setup{Config: sim.Config{Nodes: []sim.Node{{Name: "a", Pods: room}}, Latency: sim.Latency{Schedule: latency}}})
		for _, p := range w.pods {
			if p.bound == never || p.bound == p.created+latency {
				continue
			}
			gotRoom := slices.ContainsFunc(w.pods, func(q *podLog) bool { return q.ended == p.bound-latency && q.ended >= p.created })
			want(gotRoom, "pod %s was created at %v and bound at %v", p.Name, p.created, p.bound)
		}
	})
}

// Latency.Start: Start is how long a container takes to begin running after the kubelet starts it.
// Attempt.Start: Start is when the kubelet starts the run. The process begins after the start latency.
func TestStartLatency(t *testing.T) {
	matrix(t, func(s shape) {
		latency := slowCluster.Latency.Start
		w := s.start(flaky, slowCluster)
		running := map[string]time.Duration{}
		w.Watch(func(e sim.WatchEvent) {
			p, isPod := e.Object.(*pod.Pod)
			if !isPod {
				return
			}
			for c := range p.Status.AllContainers() {
				if key := fmt.Sprint(p.Name, c.Name, c.RestartCount+1); c.State.Running != nil && running[key] == 0 {
					running[key] = e.At
				}
			}
		})
		ok(w.RunFor(12 * time.Hour))
		for _, r := range w.runs {
			if r.pod.deleted > r.start+latency {
				same("the start of "+r.Container, running[fmt.Sprint(r.Pod, r.Container, r.Run)], r.Start.Sub(w.Start())+latency)
			}
		}
	})
}

// Config.KubeletCadence: By default the kubelets react instantly, so all times are the earliest possible.
func TestCadenceIsLater(t *testing.T) {
	matrix(t, func(s shape) {
		work := forMain(line("fail after 10s x2, succeed after 24s"))
		instant := s.play(work, setup{})
		late := s.play(work, setup{Config: sim.Config{KubeletCadence: true}})
		want(instant.finished <= late.finished, "the Job ends at %v, but with the cadence at %v", instant.finished, late.finished)
	})
}
