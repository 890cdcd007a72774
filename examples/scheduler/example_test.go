package main

import (
	"fmt"
	"log"
	"slices"
	"time"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/sched"
	"github.com/jobsim/jobsim/sim/workload"
)

// firstFit puts each waiting pod on the first node that has room.
type firstFit struct{ queue []*sched.Pod }

func (f *firstFit) Schedule(r *sched.Round) error {
	f.queue = append(f.queue, r.Arrived()...)
	f.queue = slices.DeleteFunc(f.queue, func(p *sched.Pod) bool { return !p.Waiting() })
	for _, p := range f.queue {
		if n := r.FirstFit(p); n == nil {
			r.SetReason(p, "no node has room")
		} else if err := r.Bind(p, n); err != nil {
			return err
		}
	}
	return nil
}

func Example() {
	c, err := sim.New(sim.Config{
		Nodes:       []sim.Node{{Name: "small", Pods: 2}},
		Workload:    workload.MustParseRun("succeed after 10m"),
		Schedulers:  map[string]func() sched.Scheduler{"default-scheduler": func() sched.Scheduler { return new(firstFit) }},
		RecordUsage: true,
	})
	if err != nil {
		log.Fatal(err)
	}
	for i, team := range []string{"red", "blue", "blue"} {
		j := job.New(fmt.Sprint("job-", i), "app").WithLabels(map[string]string{"team": team}).WithTTLSecondsAfterFinished(0)
		if err := c.Create(j); err != nil {
			log.Fatal(err)
		}
	}
	if err := c.Run(); err != nil {
		log.Fatal(err)
	}
	if unused := c.UnusedSchedulers(); len(unused) > 0 {
		log.Fatal("no pod names ", unused)
	}
	usage, _ := c.Usage() // fails only without RecordUsage
	queued := map[string]time.Duration{}
	for _, j := range usage.Jobs {
		queued[j.Label("team")] += j.Queued
	}
	fmt.Println("queued:", queued)
	fmt.Printf("%.0f%% full for %s\n", 100*usage.MeanShare("pods", 0, c.Elapsed()), c.Elapsed())
	// Output:
	// queued: map[blue:10m0s red:0s]
	// 75% full for 20m1s
}
