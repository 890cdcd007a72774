package kubelet

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jobsim/jobsim/pod"
)

// hookScript is the script of an exec hook. It has a number of seconds and an exit code.
const hookScript = "sleep %d; exit %d"

// generateHooks returns a random scenario whose containers have postStart hooks that take time or fail.
func generateHooks(seed uint64) *Scenario {
	r := source(seed, 0)
	s := &Scenario{Until: 10*time.Minute + 500*time.Microsecond}
	s.Spec.RestartPolicy = pick(r, pod.RestartNever, pod.RestartNever, pod.RestartOnFailure)
	s.Spec.TerminationGracePeriodSeconds = new(pick[int64](r, 10, 30))
	s.Spec.InitContainers = make([]pod.Container, pick(r, 0, 0, 1))
	s.Spec.Containers = make([]pod.Container, pick(r, 1, 1, 2))
	for i := range len(s.Spec.InitContainers) + len(s.Spec.Containers) {
		c, does := s.Spec.Container(i), r.container(false)
		c.Name, c.Image = fmt.Sprintf("c%d", i), image(i)
		if i < len(s.Spec.InitContainers) {
			c.RestartPolicy = new(pod.RestartAlways)
			does.Runs = []Run{{Hang: true}, {Hang: true}}
		}
		if r.percent(70) {
			c.Lifecycle = &pod.Lifecycle{PostStart: r.hook()}
		}
		s.Containers = append(s.Containers, does)
	}
	// If two containers are in a crash loop, their waits may differ by seconds (see docs/limits.md).
	if len(s.Spec.Containers) > 1 {
		s.Spec.RestartPolicy = pod.RestartNever
	}
	// If a pod is deleted during a hook, a real kubelet still starts the later containers before it stops them.
	if len(s.Containers) == 1 && r.percent(40) {
		s.Delete = r.upTo(60)
	}
	return s
}

func (r random) hook() *pod.LifecycleHandler {
	if r.percent(30) {
		return &pod.LifecycleHandler{Sleep: &pod.SleepAction{Seconds: r.Int64N(10)}}
	}
	script := fmt.Sprintf(hookScript, pick(r, 0, 3, 15), pick(r, 0, 1))
	return &pod.LifecycleHandler{Exec: &pod.ExecAction{Command: []string{"sh", "-c", script}}}
}

// ExecSync runs the script of an exec hook. The script is killed if its container exits.
func (c *containers) ExecSync(_ context.Context, id string, command []string, _ time.Duration) (stdout, stderr []byte, err error) {
	var seconds, code int
	if _, err := fmt.Sscanf(command[2], hookScript, &seconds, &code); err != nil {
		panic(err)
	}
	exited := make(chan struct{})
	c.mu.Lock()
	c.hooks[id] = exited
	c.mu.Unlock()
	select {
	case <-exited:
		return nil, nil, errors.New("the container has exited")
	case <-time.After(time.Duration(seconds) * time.Second):
	}
	if code != 0 {
		return nil, nil, errors.New("the hook's command failed")
	}
	return nil, nil, nil
}

// endHook kills the exec hook of a container that has exited, if there is one.
func (c *containers) endHook(id string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if exited := c.hooks[id]; exited != nil {
		close(exited)
		delete(c.hooks, id)
	}
}
