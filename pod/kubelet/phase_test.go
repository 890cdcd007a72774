package kubelet

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/pod"
)

// states parses container statuses from a string such as "a=run b=wait c=0 d=wait:1". Here a is running, b is
// waiting, c has exited with code 0, and d is waiting after it exited with code 1.
func states(text string) []pod.ContainerStatus {
	var statuses []pod.ContainerStatus
	for _, word := range strings.Fields(text) {
		name, state, _ := strings.Cut(word, "=")
		kind, last, _ := strings.Cut(state, ":")
		c := pod.ContainerStatus{Name: name, Started: &no}
		switch kind {
		case "run":
			c.State.Running, c.Started = &pod.ContainerStateRunning{}, &yes
		case "slow": // the container is running, but its startup probe has not passed
			c.State.Running = &pod.ContainerStateRunning{}
		case "wait":
			c.State.Waiting = &pod.ContainerStateWaiting{}
			if last != "" {
				c.LastTerminationState.Terminated = exited(last)
			}
		case "none":
		default:
			c.State.Terminated = exited(kind)
		}
		statuses = append(statuses, c)
	}
	return statuses
}

func exited(code string) *pod.ContainerStateTerminated {
	return &pod.ContainerStateTerminated{ExitCode: int32(code[0] - '0')}
}

// specOf returns a pod spec with the named init containers and regular containers. An init container whose
// name ends in "+" is a sidecar.
func specOf(policy pod.RestartPolicy, inits, mains string) *pod.Spec {
	p := withInits(&pod.Pod{}, strings.Fields(inits)...)
	withMains(p, strings.Fields(mains)...)
	p.Spec.RestartPolicy = policy
	return &p.Spec
}

func TestPhase(t *testing.T) {
	const never, onFailure, always = pod.RestartNever, pod.RestartOnFailure, pod.RestartAlways
	tests := []struct {
		policy       pod.RestartPolicy
		inits, mains string
		ended, begun bool
		want         pod.Phase
		why          string
	}{
		{never, "", "m=wait", false, false, pod.Pending, "the container has not run"},
		{never, "", "m=run", false, true, pod.Running, "the container runs"},
		{never, "", "m=0", false, true, pod.Succeeded, "exit code 0"},
		{never, "", "m=1", false, true, pod.Failed, "a nonzero exit code under Never"},
		{never, "", "m=wait:1", false, true, pod.Failed, "a container that waits after a failure under Never"},
		{never, "", "m=wait:0", false, true, pod.Failed, "a container that waits after a success under Never counts as failed"},
		{never, "", "m=none", false, false, pod.Pending, "the container has no status"},
		{never, "", "", false, false, pod.Pending, "a pod without containers"},
		{onFailure, "", "m=0", false, true, pod.Succeeded, "a success is not restarted"},
		{onFailure, "", "m=1", false, true, pod.Running, "a failed container is restarted under OnFailure"},
		{onFailure, "", "m=wait:1", false, true, pod.Running, "a failed container waits to be restarted under OnFailure"},
		{onFailure, "", "m=wait:1", true, true, pod.Failed, "a failed container of an ended pod is not restarted under OnFailure"},
		{onFailure, "", "m=0", true, true, pod.Succeeded, "a succeeded container of an ended pod under OnFailure"},
		{always, "", "m=0", false, true, pod.Running, "a succeeded container is restarted under Always"},
		{always, "", "m=0", true, true, pod.Succeeded, "a succeeded container of an ended pod under Always"},
		{"", "", "m=0", false, true, pod.Running, "no policy means Always"},

		{never, "", "a=run b=0", false, true, pod.Running, "one container runs and the other succeeded"},
		{never, "", "a=run b=1", false, true, pod.Running, "one container runs and the other failed"},
		{never, "", "a=run b=wait", false, true, pod.Pending, "one container runs and the other has not run"},
		{never, "", "a=run b=none", false, true, pod.Pending, "one container runs and the other has no status"},
		{never, "", "a=0 b=0", false, true, pod.Succeeded, "both containers succeeded"},
		{never, "", "a=0 b=3", false, true, pod.Failed, "one of two containers failed under Never"},
		{onFailure, "", "a=0 b=3", false, true, pod.Running, "one of two containers is restarted under OnFailure"},
		{onFailure, "", "a=0 b=0", false, true, pod.Succeeded, "both containers succeeded under OnFailure"},

		{never, "i=wait", "m=wait", false, false, pod.Pending, "the init container has not run"},
		{never, "i=run", "m=wait", false, false, pod.Pending, "the init container runs"},
		{never, "i=1", "m=wait", false, false, pod.Failed, "the init container failed"},
		{never, "i=wait:1", "m=wait", false, false, pod.Failed, "the init container failed and is not restarted"},
		{onFailure, "i=1", "m=wait", false, false, pod.Pending, "the init container is restarted"},
		{onFailure, "i=wait:1", "m=wait", false, false, pod.Pending, "the init container waits to be restarted"},
		{never, "i=0", "m=run", false, true, pod.Running, "initialized"},
		{never, "i=none", "m=run", false, true, pod.Pending, "the init container is not known"},

		{never, "s+=wait", "m=wait", false, false, pod.Pending, "the sidecar has not started"},
		{never, "s+=slow", "m=wait", false, false, pod.Pending, "the sidecar is starting"},
		{never, "s+=run", "m=run", false, true, pod.Running, "the sidecar and the container run"},
		{never, "s+=slow", "m=run", false, true, pod.Running, "the sidecar restarts, but a container has run"},
		{never, "s+=slow", "m=run", false, false, pod.Pending, "the sidecar is starting and no container has run"},
		{never, "s+=run", "m=0", false, true, pod.Running, "the sidecar is yet to be stopped"},
		{never, "s+=5", "m=0", false, true, pod.Succeeded, "the exit code of a sidecar does not count"},
		{never, "s+=wait:5", "m=0", false, true, pod.Succeeded, "the exit code of a waiting sidecar does not count"},
		{never, "s+=0", "m=1", false, true, pod.Failed, "a sidecar's success does not hide a failed container"},
		{never, "s+=none", "m=run", false, true, pod.Pending, "the sidecar is not known"},
	}
	for _, test := range tests {
		spec := specOf(test.policy, onlyNames(test.inits), onlyNames(test.mains))
		got := phase(spec, states(withoutPlus(test.inits)), states(test.mains), test.ended, test.begun)
		assert.Equal(t, test.want, got, "%s [%s] [%s]: %s", test.policy, test.inits, test.mains, test.why)
	}
}

// withoutPlus removes the "+" signs that mark sidecars, so "s+=run" becomes "s=run".
func withoutPlus(text string) string { return strings.ReplaceAll(text, "+", "") }

// onlyNames returns the container names in text, so "a=run b=0" becomes "a b".
func onlyNames(text string) string {
	var names []string
	for _, word := range strings.Fields(text) {
		name, _, _ := strings.Cut(word, "=")
		names = append(names, name)
	}
	return strings.Join(names, " ")
}

func TestRestarts(t *testing.T) {
	own := func(p pod.RestartPolicy) *pod.RestartPolicy { return &p }
	tests := []struct {
		pod  pod.RestartPolicy
		own  *pod.RestartPolicy
		code int32
		want bool
		why  string
	}{
		{pod.RestartNever, nil, 1, false, "Never means never"},
		{pod.RestartOnFailure, nil, 1, true, "OnFailure restarts after a failure"},
		{pod.RestartOnFailure, nil, 0, false, "OnFailure does not restart after a success"},
		{pod.RestartAlways, nil, 0, true, "Always means always"},
		{"", nil, 0, true, "no policy means Always"},
		{pod.RestartNever, own(pod.RestartAlways), 0, true, "a sidecar"},
		{pod.RestartNever, own(pod.RestartOnFailure), 1, true, "the container's OnFailure overrides the pod's Never"},
		{pod.RestartAlways, own(pod.RestartNever), 1, false, "the container's Never overrides the pod's Always"},
	}
	for _, test := range tests {
		s := &pod.Spec{RestartPolicy: test.pod}
		got := s.ContainerShouldRestart(&pod.Container{RestartPolicy: test.own}, test.code)
		assert.Equal(t, test.want, got, test.why)
	}
}

func TestRestartRules(t *testing.T) {
	ruled := &pod.Container{RestartPolicy: new(pod.RestartOnFailure), RestartPolicyRules: []pod.ContainerRestartRule{
		restartRule("", pod.ExitCodesIn, 3), restartRule(pod.ActionRestart, pod.ExitCodesIn, 0, 3),
	}}
	for code, want := range map[int32]bool{0: true, 1: true, 3: true} {
		assert.Equal(t, want, (&pod.Spec{}).ContainerShouldRestart(ruled, code), "exit code %d", code)
	}
	ruled.RestartPolicy = new(pod.RestartNever)
	for code, want := range map[int32]bool{0: true, 1: false, 3: false} {
		assert.Equal(t, want, (&pod.Spec{}).ContainerShouldRestart(ruled, code), "exit code %d: the first rule that matches counts", code)
	}
	ruled.RestartPolicyRules = []pod.ContainerRestartRule{restartRule(pod.ActionRestart, pod.ExitCodesNotIn, 1, 2)}
	for code, want := range map[int32]bool{0: true, 1: false, 3: true} {
		assert.Equal(t, want, (&pod.Spec{}).ContainerShouldRestart(ruled, code), "exit code %d", code)
	}
}
