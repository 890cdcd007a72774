package forecast_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/forecast"
	"github.com/jobsim/jobsim/sim/workload"
)

// A trouble adds a pod with the given name and message to a Job, and returns any events.
type trouble func(j *testJob, pod, message string) (events string)

func endedBy(reason string) trouble {
	return func(j *testJob, _, message string) string {
		j.pods = append(j.pods, failedPod(10, 590, 137).withStatus(fmt.Sprintf("reason: %s, message: %q", reason, message)))
		return ""
	}
}

func exitedWith(reason string) trouble {
	return func(j *testJob, _, message string) string {
		p := failedPod(10, 590, 128)
		p.containers = strings.Replace(p.containers, "reason: Error", fmt.Sprintf("reason: %s, message: %q", reason, message), 1)
		j.pods = append(j.pods, p)
		return ""
	}
}

func heldUpBy(reason string) trouble {
	return func(j *testJob, pod, message string) string {
		j.pods = append(j.pods, waitingPod(10, "ContainerCreating"))
		return event("Pod/"+pod, reason, message, 590) + "type: Warning\n"
	}
}

func withoutImage(j *testJob, _, message string) string {
	j.pods = append(j.pods, waitingPod(10, fmt.Sprintf("ErrImagePull, message: %q", message)))
	return ""
}

func withoutNode(j *testJob, _, message string) string {
	p := unschedulablePod(10)
	p.status = strings.Replace(p.status, "no room", fmt.Sprintf("%q", message), 1)
	j.pods = append(j.pods, p)
	return ""
}

func refusedPod(j *testJob, _, message string) string {
	return event("Job/"+j.name, "FailedCreate", "Error creating: "+message, 590)
}

// Each of these messages has another cause. The words in angle brackets differ from pod to pod.
var realMessages = []struct {
	kind    string
	add     trouble
	message string
}{
	{"NodePressure", endedBy("Evicted"), "The node was low on resource: memory. Threshold quantity: 100Mi, available: <n>Ki. "},
	{"NodePressure", endedBy("Evicted"), "The node was low on resource: ephemeral-storage. Container main was using <n>Ki. "},
	{"Rejected", endedBy("OutOfcpu"), "Pod was rejected: Node didn't have enough resource: cpu, requested: 3000, used: <n>, capacity: <n>0"},
	{"Rejected", endedBy("UnexpectedAdmissionError"), "Pod was rejected: devices unavailable for example.com/gpu. Requested: 8, Available: <n>, which is unexpected"},
	{"StartError", exitedWith("StartError"), "cannot write /sys/fs/cgroup/kubepods-pod<u_id>.slice/cri-containerd-<id>.scope/cpu.max"},
	{"Exited", exitedWith("Error"), "<time> read tcp <ip>:<n>->10.0.0.9:5432: connection reset by peer"},
	{"Exited", exitedWith("Error"), `{"ts":1772445600.<n>,"host":"<pod>","msg":"bad object at 0x7f3a9b21<n>"}`},
	{"FailedSandbox", heldUpBy("FailedCreatePodSandBox"), `failed to setup network for sandbox "<id>": [team-<n>/<pod>/<uid>]: <ip> is in use on cali0f3a9b21<n>`},
	{"FailedSandbox", heldUpBy("FailedCreatePodSandBox"), `failed to reserve sandbox name "<pod>_team-<n>_<uid>_0"`},
	{"FailedMount", heldUpBy("FailedMount"), `MountVolume.SetUp failed for volume "kube-api-access-<n>" : failed to fetch token`},
	{"ImagePull", withoutImage, "cannot reach https://<ip>/blob?verify=<n>"},
	{"Unschedulable", withoutNode, "0/<n> nodes are available: <reasons>, 1 node(s) had untolerated taint {ToBeDeletedByClusterAutoscaler: <n>}."},
	{"FailedCreate", refusedPod, `pods "<pod>" is forbidden: exceeded quota: q, requested: cpu=<n>m, used: cpu=<n>m, limited: cpu=9`},
}

func withDetails(r *rand.Rand, message, pod string) string {
	id := fmt.Sprintf("%016x%016x", r.Uint64(), r.Uint64())
	uid := strings.Join([]string{id[:8], id[8:12], id[12:16], id[16:20], id[20:]}, "-")
	reasons := []string{fmt.Sprint(1+r.IntN(20), " Insufficient cpu"), fmt.Sprint(1+r.IntN(20), " node(s) were unschedulable")}
	slices.Sort(reasons)
	return strings.NewReplacer(
		"<pod>", pod, "<id>", id+id, "<uid>", uid, "<u_id>", strings.ReplaceAll(uid, "-", "_"), "<n>", fmt.Sprint(r.IntN(9000)),
		"<ip>", fmt.Sprint("10.1.0.", r.IntN(255)), "<time>", at(r.IntN(1e6)).Format(time.RFC3339), "<reasons>", strings.Join(reasons, ", "),
	).Replace(message)
}

// paragraphsIn returns the number of paragraphs about Jobs.
func paragraphsIn(f *forecast.Forecast) int { return strings.Count("\n\n"+f.String(), "\n\nJob ") }

// Each Job has two pods with equal exits, and more pods with one trouble.
func TestDetailsOfMessagesDoNotChangeTheCause(t *testing.T) {
	for seed := range len(realMessages) {
		r := rand.New(rand.NewPCG(uint64(seed), 0))
		first, second := seed%len(realMessages), r.IntN(len(realMessages))
		input, wantKinds := "", map[string]string{}
		for n, i := range []int{first, second, first, second} {
			j := testJob{name: fmt.Sprint("job", n), spec: "parallelism: 5, backoffLimit: 8", pods: pods(failedPod(0, 5, 1), failedPod(0, 5, 1))}
			if realMessages[i].kind == "FailedCreate" { // a failure would rank higher
				j.pods = nil
			}
			for p := range 3 + r.IntN(3) {
				name := fmt.Sprint(j.name, "-", p+3)
				input += realMessages[i].add(&j, name, withDetails(r, realMessages[i].message, name))
			}
			input += j.yaml()
			wantKinds[j.name] = realMessages[i].kind
		}
		f := read(t, forecast.Options{Now: at(600)}, input)
		for _, j := range f.Jobs {
			assert.Equal(t, wantKinds[j.Name], j.Cause.Kind, "seed %d: %s", seed, f)
		}
		assert.Equal(t, len(slices.Compact([]int{first, second})), paragraphsIn(f), "seed %d: %s", seed, f)
		assert.NotContains(t, f.String(), "other reason", "seed %d", seed)
	}
}

// Before 1.36, a kubelet drops the lastState of a container that has ended.
func TestMissingLastStateBlamesNoSuccess(t *testing.T) {
	dropped := 0
	for seed := range uint64(60) {
		j, w := randomJob(rand.New(rand.NewPCG(seed, 1)))
		if j.Spec.BackoffLimitPerIndex != nil {
			continue
		}
		w = workload.PerContainer(map[string]workload.Workload{"sidecar": workload.MustParseRun("fail after 1s, hang"), "init": w, "j": w})
		c, err := sim.New(sim.Config{Workload: w})
		require.NoError(t, err)
		require.NoError(t, c.Create(j.WithRestartPolicy(pod.RestartOnFailure)))
		require.NoError(t, c.RunFor(20*time.Minute))
		objects := objectsOf(c)
		for _, o := range objects {
			if p, ok := o.(*pod.Pod); ok {
				dropped += dropLastStates(p)
			}
		}
		f, err := forecast.Read(forecast.Options{Now: c.Now()}, export(t, objects))
		require.NoError(t, err)
		assert.NotRegexp(t, "code (0|137|143) and was restarted", f.String(), "seed %d", seed)
		if cause := f.Jobs[0].Cause; cause != nil && cause.Kind == "Exited" {
			assert.EqualValues(t, 1, cause.ExitCode, "seed %d", seed)
		}
	}
	assert.Greater(t, dropped, 10)
}

func dropLastStates(p *pod.Pod) (dropped int) {
	for s := range p.Status.AllContainers() {
		if s.State.Terminated != nil && s.RestartCount > 0 {
			s.LastTerminationState = pod.ContainerState{}
			dropped++
		}
	}
	return dropped
}

func TestEvictionsAreCountedTogether(t *testing.T) {
	for message, want := range map[string]string{
		"The node was low on resource: memory. Available: <n>Ki.": "6 pods failed: the kubelet evicted them from node a (for example: The node was low",
		"The node was low on resource: memory.":                   "6 pods failed: the kubelet evicted them from node a (The node was low",
	} {
		r, j := rand.New(rand.NewPCG(1, 0)), testJob{status: failedAt(591)}
		for range 6 {
			endedBy("Evicted")(&j, "", withDetails(r, message, ""))
		}
		exitedWith("OOMKilled")(&j, "", "")
		text := read(t, forecast.Options{}, j.yaml()).String()
		assert.Contains(t, text, want)
		assert.Contains(t, text, "ran out of memory")
	}
}
