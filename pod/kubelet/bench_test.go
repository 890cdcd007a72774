package kubelet

import (
	"testing"
	"time"

	"github.com/jobsim/jobsim/pod"
)

// BenchmarkSync measures the three syncs of a typical pod, whose only container starts, runs and exits with
// code 0. The pods start in waves of 100 per second, as in a highly parallel Job.
func BenchmarkSync(b *testing.B) {
	for _, bench := range []struct {
		name string
		pool *pool
	}{{"shared", new(pool)}, {"unshared", nil}} {
		b.Run(bench.name, func(b *testing.B) {
			template := onePod(pod.RestartNever)
			runs, p := make([]Run, 1), *template
			var scheduled []pod.Condition
			b.ReportAllocs()
			b.ResetTimer()
			for i := range b.N {
				start := epoch.Add(time.Duration(i/100) * time.Second)
				if i%100 == 0 { // as in the scheduler, pods bound in the same second share one slice of conditions
					scheduled = []pod.Condition{{Type: pod.Scheduled, Status: "True", LastTransitionTime: start}}
				}
				p.Status = pod.Status{Phase: pod.Pending, Conditions: scheduled}
				benchPod(&p, runs, start, bench.pool)
				if p.Status.Phase != pod.Succeeded {
					b.Fatal(p.Status.Phase)
				}
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N), "ns/pod")
		})
	}
}

func benchPod(p *pod.Pod, runs []Run, start time.Time, pool *pool) {
	var k Kubelet
	o := Observation{Now: start, Pod: p, Runs: runs}
	runs[0] = Run{Image: ImagePresent}
	d := pool.Sync(k, o)
	p.Status = d.Status
	runs[0].Apply(d.Actions[0], start)
	runs[0].State, runs[0].StartedAt = Running, start
	p.Status = pool.Sync(k, o).Status
	o.Now = start.Add(5 * time.Second)
	runs[0].State, runs[0].FinishedAt = Exited, o.Now
	p.Status = pool.Sync(k, o).Status
}
