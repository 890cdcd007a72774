package kubelet

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/pod"
)

// ends returns a script.run function in which every container exits with the given code after the given duration.
func ends(code int32, after time.Duration) func(string, int32) result {
	return func(string, int32) result { return result{code: code, after: after} }
}

// hangs returns a script.run function in which the named containers run forever. The other containers exit
// with code 0 after 5 s.
func hangs(names ...string) func(string, int32) result {
	return func(container string, _ int32) result {
		for _, n := range names {
			if n == container {
				return result{hang: true}
			}
		}
		return result{after: 5 * time.Second}
	}
}

// failsToStart makes every start fail, as for a command that does not exist.
func failsToStart(string, int32) result {
	return result{code: 128, reason: "StartError", startError: `exec: "perl1": executable file not found in $PATH`}
}

func deleteAfter(d time.Duration, grace int64) map[time.Duration]func(*runner) {
	return map[time.Duration]func(*runner){d: func(r *runner) { r.delete(grace) }}
}

// evictAfter returns a script.at map that evicts the pod for memory pressure after d.
func evictAfter(d time.Duration) map[time.Duration]func(*runner) {
	return map[time.Duration]func(*runner){d: func(r *runner) { r.eviction = &Eviction{Message: "The node was low on resource: memory. "} }}
}

// withInits adds init containers to a pod; a name that ends in + is a sidecar.
func withInits(p *pod.Pod, names ...string) *pod.Pod {
	always := pod.RestartAlways
	for _, n := range names {
		c := pod.Container{Name: strings.TrimSuffix(n, "+"), Image: "busybox:1"}
		if strings.HasSuffix(n, "+") {
			c.RestartPolicy = &always
		}
		p.Spec.InitContainers = append(p.Spec.InitContainers, c)
	}
	return p
}

// withPreStop gives c a preStop hook that sleeps for the given number of seconds.
func withPreStop(c *pod.Container, seconds int64) {
	c.Lifecycle = &pod.Lifecycle{PreStop: &pod.LifecycleHandler{Sleep: &pod.SleepAction{Seconds: seconds}}}
}

// sleeping gives the pod's first regular container a preStop hook that sleeps for the given number of seconds.
func sleeping(p *pod.Pod, seconds int64) *pod.Pod {
	withPreStop(&p.Spec.Containers[0], seconds)
	return p
}

func withMains(p *pod.Pod, names ...string) *pod.Pod {
	for _, n := range names {
		p.Spec.Containers = append(p.Spec.Containers, pod.Container{Name: n, Image: "busybox:1"})
	}
	return p
}

func withDeadline(p *pod.Pod, seconds int64) *pod.Pod {
	p.Spec.ActiveDeadlineSeconds = &seconds
	return p
}

func restartRule(action pod.ContainerRestartRuleAction, operator pod.ExitCodesOperator, codes ...int32) pod.ContainerRestartRule {
	return pod.ContainerRestartRule{Action: action, ExitCodes: &pod.ContainerRestartRuleOnExitCodes{Operator: operator, Values: codes}}
}

// beginsAnew gives the main container a rule that restarts all containers if it exits with code 42.
func beginsAnew(p *pod.Pod) *pod.Pod {
	c := &p.Spec.Containers[0]
	c.RestartPolicy = new(pod.RestartNever)
	c.RestartPolicyRules = []pod.ContainerRestartRule{restartRule(pod.ActionRestartAllContainers, pod.ExitCodesIn, 42)}
	return p
}

// asksOnce is a script.run function that triggers one restart of all containers in a pod set up by beginsAnew. The
// main container runs for 5s, and exits with code 42 the first time and with 0 afterwards. Containers named "setup..."
// succeed after 1s, and all other containers run forever.
func asksOnce(container string, n int32) result {
	switch {
	case strings.HasPrefix(container, "setup"):
		return result{after: time.Second}
	case container != "main":
		return result{hang: true}
	case n == 1:
		return result{after: 5 * time.Second, code: 42}
	}
	return result{after: 5 * time.Second}
}

// playStatuses plays a script and returns the log without the events.
func playStatuses(t *testing.T, p *pod.Pod, s script) string {
	var lines []string
	for _, line := range newRunner(t, p, s).play() {
		if !strings.Contains(line, " event ") {
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, "\n")
}

func TestStatusesOverTime(t *testing.T) {
	tests := []struct {
		name   string
		pod    *pod.Pod
		script script
		want   string
	}{
		{"all containers restart", beginsAnew(withMains(withInits(onePod(pod.RestartNever), "setup", "setup2", "proxy+"), "beside")),
			script{run: asksOnce, stopTime: map[string]time.Duration{"beside": time.Second, "proxy": time.Minute}, until: 15 * time.Second}, `
0s Pending setup:Running setup2:PodInitializing proxy:PodInitializing beside:PodInitializing main:PodInitializing
1s Pending setup:Completed(0) setup2:Running proxy:PodInitializing beside:PodInitializing main:PodInitializing
2s Running setup:Completed(0) setup2:Completed(0) proxy:Running beside:Running main:Running ready
7s stop beside 2s
7s Running setup:Completed(0) setup2:Completed(0) proxy:Running beside:Running main:Error(42)
8s stop proxy 2s
10s Pending setup:Running/1 setup2:PodInitializing/1 proxy:PodInitializing/1 beside:PodInitializing/1 main:PodInitializing/1
11s Pending setup:Completed(0)/1 setup2:Running/1 proxy:PodInitializing/1 beside:PodInitializing/1 main:PodInitializing/1
12s Running setup:Completed(0)/1 setup2:Completed(0)/1 proxy:Running/1 beside:Running/1 main:Running/1 ready`},
		{"all containers restart in a pod that is deleted meanwhile", beginsAnew(withMains(onePod(pod.RestartNever), "beside", "next")),
			script{run: asksOnce, stopTime: map[string]time.Duration{"beside": time.Minute, "next": time.Minute}, at: deleteAfter(6*time.Second, 30)}, `
0s Running beside:Running main:Running next:Running ready
5s stop beside 2s
5s Running beside:Running main:Error(42) next:Running
7s stop next 2s
9s Failed beside:ContainerStatusUnknown(137)/1 main:ContainerStatusUnknown(137)/1 next:ContainerStatusUnknown(137)/1
9s removed`},
		{"an endless immediate restart of all containers happens once a second", beginsAnew(onePod(pod.RestartNever)),
			script{run: ends(42, 0), until: 2500 * time.Millisecond}, `
0s Running main:Running ready
0s Running main:Error(42)
1s Running main:Running/1 ready
1s Running main:Error(42)/1
2s Running main:Running/2 ready
2s Running main:Error(42)/2`},
		{"Never, success", onePod(pod.RestartNever), script{}, `
0s Running main:Running ready
1s Succeeded main:Completed(0)`},

		{"Never, failure: nothing is restarted", onePod(pod.RestartNever), script{run: ends(3, 2*time.Second)}, `
0s Running main:Running ready
2s Failed main:Error(3)`},

		{"Always restarts after a success too", onePod(pod.RestartAlways), script{run: ends(0, time.Second), until: 5 * time.Second}, `
0s Running main:Running ready
1s Running main:Running/1 ready
2s Running main:CrashLoopBackOff/1`},

		{"latencies show as ContainerCreating", onePod(pod.RestartNever),
			script{unpulled: true, pullTime: 2 * time.Second, startTime: time.Second}, `
0s Pending main:ContainerCreating
3s Running main:Running ready
4s Succeeded main:Completed(0)`},

		{"a restart that takes its time shows the end of the run before", onePod(pod.RestartOnFailure),
			script{run: ends(1, time.Second), startTime: time.Second, until: 15 * time.Second}, `
0s Pending main:ContainerCreating
1s Running main:Running ready
2s Running main:Error(1)
3s Running main:Running/1 ready
4s Running main:CrashLoopBackOff/1
15s Running main:Running/2 ready`},

		{"P11: the phase follows the exit code, not OOMKilled", onePod(pod.RestartNever),
			script{run: func(string, int32) result { return result{reason: "OOMKilled"} }}, `
0s Running main:Running ready
0s Succeeded main:OOMKilled(0)`},

		{"S17: the pod ends when all containers have", withMains(onePod(pod.RestartNever), "b", "a"),
			script{run: hangs("b"), until: time.Minute}, `
0s Running a:Running b:Running main:Running ready
5s Running a:Completed(0) b:Running main:Completed(0)`},

		{"S17: the pod succeeds when the last of several containers succeeds", withMains(onePod(pod.RestartNever), "zz"),
			script{run: func(c string, _ int32) result {
				return result{code: int32(len(c) % 2), after: time.Duration(len(c)) * time.Second}
			}}, `
0s Running main:Running zz:Running ready
2s Running main:Running zz:Completed(0)
4s Succeeded main:Completed(0) zz:Completed(0)`},

		{"S17: the pod fails if one of several containers fails", withMains(onePod(pod.RestartNever), "z"),
			script{run: func(c string, _ int32) result {
				return result{code: int32(len(c) % 2), after: time.Duration(len(c)) * time.Second}
			}}, `
0s Running main:Running z:Running ready
1s Running main:Running z:Error(1)
4s Failed main:Completed(0) z:Error(1)`},

		{"init containers run one after the other", withInits(onePod(pod.RestartNever), "z", "a"), script{}, `
0s Pending z:Running a:PodInitializing main:PodInitializing
1s Pending z:Completed(0) a:Running main:PodInitializing
2s Running z:Completed(0) a:Completed(0) main:Running ready
3s Succeeded z:Completed(0) a:Completed(0) main:Completed(0)`},

		{"Never: an init container that fails ends the pod", withInits(onePod(pod.RestartNever), "a", "b"), script{run: ends(1, time.Second)}, `
0s Pending a:Running b:PodInitializing main:PodInitializing
1s Failed a:Error(1) b:PodInitializing main:PodInitializing`},

		{"OnFailure: an init container that fails is in a crash loop", withInits(onePod(pod.RestartOnFailure), "a"),
			script{until: 30 * time.Second, run: func(c string, n int32) result {
				return result{code: map[bool]int32{c == "a" && n < 3: 1}[true], after: time.Second}
			}}, `
0s Pending a:Running main:PodInitializing
1s Pending a:Running/1 main:PodInitializing
2s Pending a:CrashLoopBackOff/1 main:PodInitializing
12s Pending a:Running/2 main:PodInitializing
13s Running a:Completed(0)/2 main:Running ready
14s Succeeded a:Completed(0)/2 main:Completed(0)`},

		{"P10: a regular container that never ends keeps the pod", withMains(onePod(pod.RestartNever), "proxy"),
			script{run: hangs("proxy"), until: time.Hour}, `
0s Running main:Running proxy:Running ready
5s Running main:Completed(0) proxy:Running`},

		{"P10: sidecars do not keep the pod running, stop in reverse order and do not affect the phase", withInits(onePod(pod.RestartNever), "s1+", "s2+"),
			script{run: hangs("s1", "s2"), stopTime: map[string]time.Duration{"s2": 3 * time.Second}}, `
0s Running s1:Running s2:Running main:Running ready
5s stop s2 30s
5s Running s1:Running s2:Running main:Completed(0)
8s stop s1 27s
8s Succeeded s1:Error(143) s2:Error(143) main:Completed(0)`},

		{"a sidecar is restarted as long as a container runs", withInits(onePod(pod.RestartNever), "s+"),
			script{run: func(c string, _ int32) result {
				return result{after: map[string]time.Duration{"s": 2 * time.Second, "main": 5 * time.Second}[c]}
			}}, `
0s Running s:Running main:Running ready
2s Running s:Running/1 main:Running ready
4s Running s:Completed(0)/1 main:Running
5s Succeeded s:Completed(0)/1 main:Completed(0)`},

		// As in upstream, a container that is waiting when its pod finishes is reported as ContainerStatusUnknown.
		{"a sidecar that fails waits in its crash loop", withInits(onePod(pod.RestartNever), "s+"),
			script{run: func(c string, _ int32) result {
				return result{after: map[string]time.Duration{"s": 2 * time.Second, "main": 5 * time.Second}[c], code: map[string]int32{"s": 1}[c]}
			}}, `
0s Running s:Running main:Running ready
2s Running s:Running/1 main:Running ready
4s Running s:CrashLoopBackOff/1 main:Running
5s Succeeded s:ContainerStatusUnknown(137)/1 main:Completed(0)`},

		{"a failed init container stops the sidecars before it", withInits(onePod(pod.RestartNever), "s+", "a"),
			script{
				run: func(c string, _ int32) result {
					return result{code: 1, after: time.Second, hang: c == "s"}
				},
				stopTime: map[string]time.Duration{"s": time.Second},
			}, `
0s Pending s:Running a:Running main:PodInitializing
1s stop s 30s
1s Pending s:Running a:Error(1) main:PodInitializing
2s Failed s:Error(143) a:Error(1) main:PodInitializing`},

		{"S10: Never, a command that does not exist", onePod(pod.RestartNever), script{run: failsToStart}, `
0s Failed main:StartError(128)`},

		{"OnFailure, a command that does not exist", onePod(pod.RestartOnFailure), script{run: failsToStart, until: 12 * time.Second}, `
0s Running main:RunContainerError/1
1s Running main:CrashLoopBackOff/1
10s Running main:RunContainerError/2
11s Running main:CrashLoopBackOff/2`},

		{"P7: an image that is not there", onePod(pod.RestartNever),
			script{unpulled: true, pull: func(string, int) string { return "not found" }, until: 31 * time.Second}, `
0s Pending main:ErrImagePull
1s Pending main:ImagePullBackOff
10s Pending main:ErrImagePull
11s Pending main:ImagePullBackOff
30s Pending main:ErrImagePull
31s Pending main:ImagePullBackOff`},

		{"an image that comes with the third pull", onePod(pod.RestartNever),
			script{unpulled: true, pull: func(_ string, n int) string { return map[bool]string{true: "not found"}[n < 3] }}, `
0s Pending main:ErrImagePull
1s Pending main:ImagePullBackOff
10s Pending main:ErrImagePull
11s Pending main:ImagePullBackOff
30s Running main:Running ready
31s Succeeded main:Completed(0)`},

		{"P7: a ConfigMap that does not exist, until it does", onePod(pod.RestartNever),
			script{configError: `configmap "c" not found`, at: map[time.Duration]func(*runner){
				90 * time.Second: func(r *runner) { r.runs[0].ConfigError = "" },
			}}, `
0s Pending main:CreateContainerConfigError
1m30s Running main:Running ready
1m31s Succeeded main:Completed(0)`},

		{"P8: the pod's deadline stops a hung container", withDeadline(onePod(pod.RestartNever), 25),
			script{run: hangs("main"), stopTime: map[string]time.Duration{"main": time.Minute}}, `
0s Running main:Running ready
25s stop main 30s
25s Running main:Running
55s Failed main:Error(137) DeadlineExceeded`},

		{"P8: in a crash loop the deadline ends the pod at once", withDeadline(onePod(pod.RestartOnFailure), 5),
			script{run: ends(1, time.Second)}, `
0s Running main:Running ready
1s Running main:Running/1 ready
2s Running main:CrashLoopBackOff/1
5s Failed main:ContainerStatusUnknown(137)/1 DeadlineExceeded`},

		{"the deadline fails a pod that ends well while it stops", withDeadline(onePod(pod.RestartNever), 5),
			script{run: func(string, int32) result { return result{after: 5 * time.Second} }}, `
0s Running main:Running ready
5s Failed main:Completed(0) DeadlineExceeded`},

		{"the deadline counts from the kubelet's start and applies to pending pods", withDeadline(onePod(pod.RestartNever), 3),
			script{unpulled: true, pullTime: time.Minute}, `
0s Pending main:ContainerCreating
3s Failed main:ContainerStatusUnknown(137) DeadlineExceeded`},

		{"deletion stops with the grace and removes", onePod(pod.RestartOnFailure),
			script{run: hangs("main"), at: deleteAfter(5*time.Second, 10), stopTime: map[string]time.Duration{"main": time.Second}}, `
0s Running main:Running ready
5s stop main 10s
5s Running main:Running ready
6s Failed main:Error(143)
6s removed`},

		{"a preStop hook takes its time from the grace period", sleeping(onePod(pod.RestartOnFailure), 10),
			script{run: hangs("main"), at: deleteAfter(5*time.Second, 15), stopTime: map[string]time.Duration{"main": time.Minute}}, `
0s Running main:Running ready
5s stop main 5s, after 10s
5s Running main:Running ready
20s Failed main:Error(137)
20s removed`},

		{"a preStop hook that uses the whole grace period leaves two seconds", sleeping(onePod(pod.RestartOnFailure), 10),
			script{run: hangs("main"), at: deleteAfter(5*time.Second, 4), stopTime: map[string]time.Duration{"main": time.Minute}}, `
0s Running main:Running ready
5s stop main 2s, after 4s
5s Running main:Running ready
11s Failed main:Error(137)
11s removed`},

		{"a preStop hook is waited for even if the container has ended", sleeping(onePod(pod.RestartOnFailure), 10),
			script{run: ends(0, 7*time.Second), at: deleteAfter(5*time.Second, 30)}, `
0s Running main:Running ready
5s stop main 20s, after 10s
5s Running main:Running ready
15s Succeeded main:Completed(0)
15s removed`},

		{"a sidecar's preStop hook starts when the pod is deleted", withInits(onePod(pod.RestartNever), "s+"),
			script{run: hangs("main", "s"), at: map[time.Duration]func(*runner){5 * time.Second: func(r *runner) {
				withPreStop(&r.pod.Spec.InitContainers[0], 10)
				r.delete(30)
			}}, stopTime: map[string]time.Duration{"main": 4 * time.Second, "s": time.Second}}, `
0s Running s:Running main:Running ready
5s stop main 30s
5s Running s:Running main:Running ready
9s stop s 20s, after 6s
16s Failed s:Error(143) main:Error(143)
16s removed`},

		{"a grace period of 0 still allows two seconds", onePod(pod.RestartNever),
			script{run: hangs("main"), at: deleteAfter(time.Second, 0), stopTime: map[string]time.Duration{"main": time.Minute}}, `
0s Running main:Running ready
1s stop main 2s
1s Running main:Running ready
3s Failed main:Error(137)
3s removed`},

		{"a deleted container that ends well is a success", onePod(pod.RestartOnFailure),
			script{run: hangs("main"), at: deleteAfter(time.Second, 30), stopsWell: true}, `
0s Running main:Running ready
1s stop main 30s
1s Running main:Running ready
1s Succeeded main:Completed(0)
1s removed`},

		{"deletion: sidecars after the containers, all within one grace", withInits(onePod(pod.RestartNever), "s1+", "s2+"),
			script{run: hangs("s1", "s2", "main"), at: deleteAfter(time.Second, 30),
				stopTime: map[string]time.Duration{"main": 25 * time.Second, "s2": time.Minute}}, `
0s Running s1:Running s2:Running main:Running ready
1s stop main 30s
1s Running s1:Running s2:Running main:Running ready
26s stop s2 5s
31s stop s1 2s
31s Failed s1:Error(143) s2:Error(137) main:Error(143)
31s removed`},

		{"a sidecar that ends by itself keeps the one before it until its turn", withInits(onePod(pod.RestartNever), "s1+", "s2+", "s3+"),
			script{run: func(container string, n int32) result {
				if container == "s2" {
					return result{after: 7 * time.Second}
				}
				return hangs("s1", "s3")(container, n)
			}, stopTime: map[string]time.Duration{"s3": 10 * time.Second}}, `
0s Running s1:Running s2:Running s3:Running main:Running ready
5s stop s3 30s
5s Running s1:Running s2:Running s3:Running main:Completed(0)
15s stop s1 20s
15s Succeeded s1:Error(143) s2:Completed(0) s3:Error(143) main:Completed(0)`},

		{"a deletion leaves sidecars that wait the grace that they had", withInits(onePod(pod.RestartNever), "s1+", "s2+"),
			script{run: hangs("s1", "s2"), at: deleteAfter(6*time.Second, 10), stopTime: map[string]time.Duration{"s2": 11 * time.Second}}, `
0s Running s1:Running s2:Running main:Running ready
5s stop s2 30s
5s Running s1:Running s2:Running main:Completed(0)
16s stop s1 19s
16s Succeeded s1:Error(143) s2:Error(143) main:Completed(0)
16s removed`},

		{"deletion of a pod that started nothing", onePod(pod.RestartNever),
			script{unpulled: true, pullTime: time.Minute, at: deleteAfter(5*time.Second, 30)}, `
0s Pending main:ContainerCreating
5s Failed main:ContainerStatusUnknown(137)
5s removed`},

		{"deletion during initialization", withInits(onePod(pod.RestartNever), "a", "b"),
			script{run: hangs("a"), at: deleteAfter(5*time.Second, 30)}, `
0s Pending a:Running b:PodInitializing main:PodInitializing
5s stop a 30s
5s Pending a:Running b:PodInitializing main:PodInitializing
5s Failed a:Error(143) b:PodInitializing main:PodInitializing
5s removed`},

		{"deletion in a crash loop shows how the last run ended", onePod(pod.RestartOnFailure),
			script{run: ends(1, time.Second), at: deleteAfter(5*time.Second, 30)}, `
0s Running main:Running ready
1s Running main:Running/1 ready
2s Running main:CrashLoopBackOff/1
5s Failed main:Error(1)/1
5s removed`},

		{"an eviction leaves two seconds", onePod(pod.RestartOnFailure),
			script{run: hangs("main"), at: evictAfter(time.Second), stopTime: map[string]time.Duration{"main": time.Minute}}, `
0s Running main:Running ready
1s stop main 2s
3s Failed main:Error(137) Evicted`},

		{"an evicted pod that ends well has succeeded", onePod(pod.RestartOnFailure),
			script{run: hangs("main"), at: evictAfter(time.Second), stopsWell: true}, `
0s Running main:Running ready
1s stop main 2s
1s Succeeded main:Completed(0)`},

		{"an eviction in a crash loop", onePod(pod.RestartOnFailure), script{run: ends(1, time.Second), at: evictAfter(5 * time.Second)}, `
0s Running main:Running ready
1s Running main:Running/1 ready
2s Running main:CrashLoopBackOff/1
5s Failed main:ContainerStatusUnknown(137)/1 Evicted`},

		{"an eviction while a sidecar stops", withInits(onePod(pod.RestartNever), "s+"),
			script{run: hangs("s"), at: evictAfter(6 * time.Second), stopTime: map[string]time.Duration{"s": 9 * time.Second}}, `
0s Running s:Running main:Running ready
5s stop s 30s
5s Running s:Running main:Completed(0)
14s Succeeded s:Error(143) main:Completed(0)`},

		{"an eviction after the deadline", withDeadline(onePod(pod.RestartNever), 3),
			script{run: hangs("main"), at: evictAfter(6 * time.Second), stopTime: map[string]time.Duration{"main": 9 * time.Second}}, `
0s Running main:Running ready
3s stop main 30s
3s Running main:Running
12s Failed main:Error(143) DeadlineExceeded`},

		{"deletion of a pod that has ended", onePod(pod.RestartNever), script{at: deleteAfter(5*time.Second, 30)}, `
0s Running main:Running ready
1s Succeeded main:Completed(0)
5s removed`},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			assert.Equal(t, strings.TrimSpace(test.want), playStatuses(t, test.pod, test.script))
		})
	}
}
