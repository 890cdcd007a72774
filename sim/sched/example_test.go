package sched_test

import (
	"fmt"
	"log"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/sched"
	"github.com/jobsim/jobsim/sim/workload"
)

// fifo binds pods in the order of their arrival.
type fifo struct{ queue []*sched.Pod }

func (f *fifo) Schedule(r *sched.Round) error {
	f.queue = append(f.queue, r.Arrived()...)
	for ; len(f.queue) > 0; f.queue = f.queue[1:] {
		p := f.queue[0]
		if !p.Waiting() { // deleted while in the queue
			continue
		}
		n := r.FirstFit(p)
		if n == nil {
			r.SetReason(p, "no node has room")
			return nil
		}
		if err := r.Bind(p, n); err != nil {
			return err
		}
	}
	return nil
}

// Three Jobs of ten minutes share a node that has room for two pods. Each Job must name the
// scheduler: otherwise the built-in scheduler places its pods, and no error says so.
func Example() {
	c, err := sim.New(sim.Config{
		Nodes:       []sim.Node{{Name: "small", Pods: 2}},
		Workload:    workload.MustParseRun("succeed after 10m"),
		Schedulers:  map[string]func() sched.Scheduler{"fifo": func() sched.Scheduler { return new(fifo) }},
		RecordUsage: true,
	})
	if err != nil {
		log.Fatal(err)
	}
	for _, name := range []string{"a", "b", "c"} {
		if err := c.Create(job.New(name, "busybox").WithSchedulerName("fifo")); err != nil {
			log.Fatal(err)
		}
	}
	if err := c.Run(); err != nil {
		log.Fatal(err)
	}
	usage, err := c.Usage()
	if err != nil {
		log.Fatal(err)
	}
	for _, j := range usage.Jobs {
		fmt.Println(j.Name, "waited", j.Wait)
	}
	fmt.Printf("%.0f%% full for %s\n", 100*usage.MeanShare("pods", 0, c.Elapsed()), c.Elapsed())
	// Output:
	// a waited 0s
	// b waited 0s
	// c waited 10m0s
	// 75% full for 20m1s
}
