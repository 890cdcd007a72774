package kubelet

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestReasons(t *testing.T) {
	const rule = "container restart rules: container a ended with exit code "
	const nonZero = "1 of 2 containers ended with an exit code other than 0"
	const succeeded = "pod phase: the pod has succeeded: 1 container ended with exit code 0"
	tests := []syncCase{
		{"the first rule", "Never: a,Restart@42", "run", "42@100", "", rule + "42, so restartPolicyRules[0] restarts it"},
		{"the second rule", "Never: a,Restart@1,RestartAllContainers@42", "run", "42@100", "",
			rule + "42, so restartPolicyRules[1] restarts all containers"},
		{"a rule for exit code 0", "Never: a,Restart@0", "run", "0@100", "", rule + "0, so restartPolicyRules[0] restarts it"},
		{"a container that still runs", "Never: a,Restart@0", "run", "run", "", ""},
		{"an exit that the status shows", "Never: a,Restart@42", "42@90", "42@90", "", ""},
		{"an init container that succeeded", "Never: a,Restart@0 | b", "run new", "0@100 new", "", ""},
		{"an init container that restarts all", "Never: a,RestartAllContainers@0 | b", "run new", "0@100 new", "",
			rule + "0, so restartPolicyRules[0] restarts all containers"},
		{"a rule in a stopping pod", "Never: a,Restart@42 b", "run run", "42@100 run", "deleted", ""},
		{"a rule while all containers restart", "Never: b,RestartAllContainers@42 a,Restart@1", "42@90 run", "42@90 1@100", "", ""},
		{"a failed probe", "OnFailure: a,liveness", "run", "run,dead", "", "liveness and startup probes: container a has failed its probe 3 times in a row"},
		{"a failed pull", "Never: a", "new", "new,pullfailed@100", "", "ImagePullBackOff: the image of container a is pulled again 10s after the pull failed"},
		{"a back-off with a cadence", "OnFailure: a", "run", "1@100,again@95", "cadence",
			"CrashLoopBackOff: container a restarts 10s after run 2 ended, at the earliest"},
		{"a rejection", "Never: a", "", "new", "rejected", "pod admission: the kubelet did not run the pod: OutOfcpu"},
		{"an eviction", "Never: a b", "run run", "0@99 143@100", "evicted", "node-pressure eviction: the pod was evicted and has failed: " + nonZero},
		{"a shutdown", "Never: a b", "run run", "0@99 143@100", "shutdown",
			"graceful node shutdown: the pod was stopped for a node shutdown and has failed: " + nonZero},
		{"a storage limit", "Never: a", "run", "143@100", "storage", "local storage limit: the pod exceeded its own storage limit, was evicted and has failed"},
		{"a success despite an eviction", "Never: a", "run", "0@100", "evicted", succeeded},
		{"a success despite a shutdown", "Never: a", "run", "0@100", "shutdown", succeeded},
		{"a success despite a storage limit", "Never: a", "run", "0@100", "storage", succeeded},
		{"the first failed container is named", "Never: a b c", "run run run", "0@90 2@100 3@95", "",
			"pod phase: the pod has failed: container b ended with exit code 2 and is not restarted"},
		{"a container was lost", "Never: a", "run", "new", "", "pod phase: the pod has failed: not all of its containers are known to have succeeded"},
		{"the pod had already failed", "Never: a", "run", "143@100", "failed", ""},
	}
	for _, test := range tests {
		var got []string
		for _, reason := range (Kubelet{}).Sync(observe(test.pod, test.shown, test.runs, test.given)).Why {
			got = append(got, reason.String())
		}
		assert.Equal(t, test.want, strings.Join(got, "\n"), test.why)
	}
}

func TestReasonHasTheExitCodeOfAnInitContainerOnAReplacedMachine(t *testing.T) {
	d := Kubelet{}.Sync(observe("Never: i | a", "run new", "new new", ""))
	assert.Contains(t, d.Why[len(d.Why)-1].String(), "init container i ended with exit code 137")
}
