package kubelet

import (
	"fmt"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/workload"
)

// Scenario is a pod on a node, and all that happens to it. It is plain data, so that
// it can be printed and repeated.
type Scenario struct {
	// Spec is that of the pod, before defaults. Containers are named by the scenario.
	Spec pod.Spec
	// Containers are what the containers do, by the order of [pod.Spec.Container].
	Containers []Container
	// Delete is when the deletion of the pod is asked for; 0: never. Grace is the
	// grace period that is asked for; nil: that of the pod.
	Delete time.Duration
	Grace  *int64
	// Hurry is when the deletion is asked for once more, with a grace period of a second;
	// 0: never.
	Hurry time.Duration
	// Evict is when the kubelet evicts the pod; 0: never.
	Evict time.Duration
	// Reboot is when the machine is rebooted; 0: never.
	Reboot time.Duration
	// Restart is when the kubelet is restarted; 0: never. Elsewhere says that it is then that of another machine,
	// which has the name of the one before and none of its containers.
	Restart   time.Duration
	Elsewhere bool
	// Until is how long both sides run.
	Until time.Duration
}

// deletion is a request to delete the pod.
type deletion struct {
	at    time.Duration
	grace *int64
}

func (s *Scenario) deletions() []deletion {
	var all []deletion
	if s.Delete > 0 {
		all = append(all, deletion{s.Delete, s.Grace})
	}
	if s.Hurry > 0 {
		all = append(all, deletion{s.Hurry, new(int64(1))})
	}
	return all
}

// Container is what one container does, run after run; the last run repeats.
type Container struct {
	Runs []Run
	// Stop is how long the container takes to end after SIGTERM, and StopsWell says that
	// it exits with 0 then.
	Stop      time.Duration
	StopsWell bool
	// Health is what probes find, but for the Output.
	Health workload.Health
}

// Run is one run of a container.
type Run struct {
	// After is when the run ends by itself, with ExitCode; Hang: it does not.
	After    time.Duration
	ExitCode int32
	Hang     bool
	// PullFailures is how many attempts to pull the image fail before the run,
	// and ConfigFailures how many attempts to create the container then fail.
	PullFailures, ConfigFailures int
	// StartFails says that the process cannot be started.
	StartFails bool
}

// Run returns what the n-th run does, from 1.
func (c Container) Run(n int) Run { return c.Runs[min(n, len(c.Runs))-1] }

// These are the error messages for a container that cannot start, followed by containerd's exit code
// and reason for a failed start.
const (
	pullError        = "failed to resolve image"
	configError      = `configmap "settings" not found`
	startError       = "no such file or directory"
	startErrorCode   = 128
	startErrorReason = "StartError"
)

// stopCode returns the container's exit code after SIGTERM.
func (c Container) stopCode() int32 {
	if c.StopsWell {
		return 0
	}
	return exitTerminated
}

// The exit codes of a process that a signal has ended.
const (
	exitTerminated = 128 + 15
	exitKilled     = 128 + 9
)

// image returns the image name of the i-th container. Each container has its own image, so that a pull
// identifies the container.
func image(i int) string { return fmt.Sprintf("image-%d:1", i) }

// index returns the position of the named container, counting init containers first.
func (s *Scenario) index(name string) int {
	return s.find(func(c *pod.Container) bool { return c.Name == name })
}

func (s *Scenario) imageOf(image string) int {
	return s.find(func(c *pod.Container) bool { return c.Image == image })
}

func (s *Scenario) find(is func(*pod.Container) bool) int {
	for i := range s.Containers {
		if is(s.Spec.Container(i)) {
			return i
		}
	}
	panic("the scenario has no such container")
}

// manifest returns the pod that the scenario creates.
func (s *Scenario) manifest() *pod.Pod {
	return &pod.Pod{ObjectMeta: jobsim.ObjectMeta{Name: "judged", Namespace: "default"}, Spec: s.Spec}
}
