package demo_test

import (
	"fmt"
	"time"

	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/pod/kubelet"
)

// A node of your own restarts a container that fails twice.
func Example_onFailure() {
	p := &pod.Pod{Spec: pod.Spec{RestartPolicy: pod.RestartOnFailure, Containers: []pod.Container{{Name: "pi"}}}}
	exitCodes := []int32{1, 1, 0}
	o := kubelet.Observation{Pod: p, Runs: []kubelet.Run{{Image: kubelet.ImagePresent}}, Now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)}
	for !p.IsTerminal() {
		d := kubelet.Kubelet{}.Sync(o)
		p.Status, o.Now = d.Status, o.Now.Add(d.RequeueAfter)
		for _, a := range d.Actions { // here, each action starts the container
			run := &o.Runs[a.Container]
			run.Apply(a, o.Now)
			run.State, run.StartedAt, run.FinishedAt, run.ExitCode = kubelet.Exited, o.Now, o.Now, exitCodes[run.Number-1]
			fmt.Println(o.Now.Format(time.TimeOnly), "exit", run.ExitCode)
		}
	}
	fmt.Println(p.Status.Phase)
	// Output:
	// 00:00:00 exit 1
	// 00:00:00 exit 1
	// 00:00:10 exit 0
	// Succeeded
}
