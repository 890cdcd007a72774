package job_test

import (
	"cmp"
	"fmt"
	"log"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// A complete scheduler. It runs each pod as a function call, so no pod is ever left to delete.
// examples/localjobs runs pods as concurrent processes.
func Example_scheduler() {
	j := job.New("pi", "perl:5.34").WithBackoffLimit(2)
	if err := j.Prepare(); err != nil {
		log.Fatal(err)
	}
	work := func(*pod.Pod) (pod.Phase, int32) { return pod.Failed, 1 }
	o := job.Observation{Job: j, Now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)}
	for !j.Status.Finished() {
		d := job.Controller{}.Reconcile(o)
		for _, creation := range d.Create {
			p := j.NewPod(creation)
			p.Name = fmt.Sprint(p.GenerateName, len(o.Pods))
			p.UID, p.CreationTimestamp = jobsim.UID(p.Name), o.Now
			phase, code := work(p)
			end := pod.ContainerState{Terminated: &pod.ContainerStateTerminated{ExitCode: code, FinishedAt: o.Now}}
			p.Status = pod.Status{Phase: phase, ContainerStatuses: []pod.ContainerStatus{{Name: "pi", State: end}}}
			o.Pods = append(o.Pods, p)
			fmt.Println(o.Now.Format(time.TimeOnly), p.Name, phase)
		}
		for _, p := range d.Release {
			p.Finalizers = nil // the Job has counted this pod
		}
		j.Status, o.Backoff = *cmp.Or(d.Final, d.Status, &j.Status), d.Backoff
		if len(d.Create) == 0 {
			o.Now = o.Now.Add(d.RequeueAfter) // in real time, sleep
		}
	}
	fmt.Println(j.Status.FinishedCondition().Reason)
	// Output:
	// 00:00:00 pi-0 Failed
	// 00:00:10 pi-1 Failed
	// 00:00:30 pi-2 Failed
	// BackoffLimitExceeded
}
