package forecast_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/sim/forecast"
)

// This file tests what the report says about a claim that has no volume.

const (
	unboundClaim   = "0/3 nodes are available: pod has unbound immediate PersistentVolumeClaims."
	bindingEnded   = `running PreBind plugin "VolumeBinding": binding volumes: pod does not exist any more`
	missingClass   = `storageclass.storage.k8s.io "ssd" not found`
	cloudRefuses   = `failed to provision volume with StorageClass "disk": the account may not create disks`
	awaitsDriver   = "Waiting for a volume to be created by the external provisioner 'disk.example.com'"
	classIsMissing = "For claim data, the cluster reported ProvisioningFailed: " + missingClass + "."
)

func withClaims(names ...string) string {
	var volumes []string
	for _, name := range names {
		volumes = append(volumes, fmt.Sprintf("{name: %s, persistentVolumeClaim: {claimName: %[1]s}}", name))
	}
	return "volumes: [" + fields(volumes...) + "]"
}

func claimEvent(claim, reason, message string, first, last int) string {
	return repeatedEvent("PersistentVolumeClaim/"+claim, reason, message, first, last, 2)
}

// waitsForClaim returns a Job whose pod the scheduler has rejected with the given message.
func waitsForClaim(name, claim, message string) string {
	return testJob{name: name, podSpec: withClaims(claim), pods: pods(rejectedPod(message))}.yaml()
}

// timedOutOnClaim returns such a Job after its deadline has deleted the pod.
func timedOutOnClaim(name, claim, message string) string {
	j := testJob{name: name, podSpec: withClaims(claim), spec: "activeDeadlineSeconds: 300", failed: 1, status: condition("Failed", "DeadlineExceeded", 300)}
	return j.yaml() + podCreated(name, name+"-1", 0) + event("Pod/"+name+"-1", "FailedScheduling", message, 0) +
		event("Job/"+name, "SuccessfulDelete", "Deleted pod: "+name+"-1", 300)
}

func TestEventOfAClaimIsQuoted(t *testing.T) {
	waits, noClass := waitsForClaim("j", "data", unboundClaim), claimEvent("data", "ProvisioningFailed", missingClass, 0, 200)
	request := func(first int) string { return claimEvent("data", "ExternalProvisioning", awaitsDriver, first, 300) }
	provisioned := func(claim string) string { return claimEvent(claim, "ProvisioningSucceeded", "done", 310, 310) }
	silentWait := func(created int) string {
		return testJob{podSpec: withClaims("data"), pods: pods(testPod{created: created, phase: "Pending", isUnbound: true})}.yaml() + podCreated("j", "j-1", created)
	}
	laterPod := rejectedPod(unboundClaim)
	laterPod.created = 310
	waitsSince310 := testJob{podSpec: withClaims("data"), pods: pods(laterPod)}.yaml()
	eventOfNewAPI := fmt.Sprintf("---\napiVersion: events.k8s.io/v1\nkind: Event\nregarding: {kind: PersistentVolumeClaim, name: data}\n"+
		"reason: ProvisioningFailed\nnote: %q\ndeprecatedFirstTimestamp: %s\ndeprecatedLastTimestamp: %s\n", missingClass, stamp(0), stamp(200))

	for name, test := range map[string]struct {
		input string
		want  string // the report's only sentence about a claim, or "" if it has none
	}{
		"a missing class":      {waits + noClass, classIsMissing},
		"no default class":     {waits + claimEvent("data", "FailedBinding", "no storage class is set", 0, 300), "FailedBinding: no storage class is set."},
		"another volume":       {waits + claimEvent("data", "VolumeMismatch", "too small", 0, 300), "VolumeMismatch: too small."},
		"a missing driver":     {waits + request(0), "ExternalProvisioning: " + awaitsDriver},
		"the cloud refuses":    {waits + request(0) + claimEvent("data", "ProvisioningFailed", cloudRefuses, 0, 0), cloudRefuses},
		"the class came later": {waits + noClass + request(215), awaitsDriver},
		"another class":        {waits + noClass + claimEvent("data", "ProvisioningFailed", cloudRefuses, 210, 210), cloudRefuses},
		"events.k8s.io":        {waits + eventOfNewAPI, classIsMissing},
		"several pods":         {testJob{spec: "parallelism: 2", podSpec: withClaims("data"), pods: pods(laterPod, laterPod)}.yaml() + noClass, classIsMissing},
		"a deleted pod and its successor": {
			testJob{podSpec: withClaims("data"), failed: 1, pods: pods(laterPod)}.yaml() + podCreated("j", "old", 0) +
				event("Pod/old", "FailedScheduling", unboundClaim, 0) + podCreated("j", "j-1", 310) + noClass,
			classIsMissing,
		},
		"three claims": {
			testJob{podSpec: withClaims("a", "data", "c"), pods: pods(rejectedPod(unboundClaim))}.yaml() + noClass +
				claimEvent("a", "ProvisioningFailed", cloudRefuses, 0, 5) + provisioned("a") + claimEvent("c", "FailedBinding", "no volume", 0, 15),
			classIsMissing,
		},
		"no pods in the export": {
			testJob{podSpec: withClaims("data"), active: 1}.yaml() + podCreated("j", "j-1", 0) + event("Pod/j-1", "FailedScheduling", unboundClaim, 0) + noClass,
			classIsMissing,
		},
		"an event before the pod":         {waitsSince310 + claimEvent("data", "ProvisioningFailed", missingClass, -600, 0), classIsMissing},
		"WaitForFirstConsumer":            {silentWait(0) + request(0), awaitsDriver},
		"after the deadline":              {timedOutOnClaim("j", "data", unboundClaim) + noClass, classIsMissing},
		"the deadline interrupts binding": {timedOutOnClaim("j", "data", bindingEnded) + request(0), awaitsDriver},
		"the error outlasts the deadline": {timedOutOnClaim("j", "data", unboundClaim) + claimEvent("data", "ProvisioningFailed", missingClass, 0, 315), classIsMissing},
		"the outcome is decided": {
			strings.Replace(timedOutOnClaim("j", "data", unboundClaim), "type: Failed", "type: FailureTarget", 1) + noClass, classIsMissing,
		},
		"Kueue has stopped the Job": {stoppedByKueue(testJob{podSpec: withClaims("data")}, "FailedScheduling", unboundClaim) + noClass, classIsMissing},

		"provisioned later":               {input: waits + noClass + request(215) + provisioned("data")},
		"provisioned after a deadline":    {input: timedOutOnClaim("j", "data", unboundClaim) + noClass + provisioned("data")},
		"the class came after a deadline": {input: timedOutOnClaim("j", "data", unboundClaim) + noClass + claimEvent("data", "ExternalProvisioning", awaitsDriver, 301, 315)},
		"the pod runs":                    {input: testJob{podSpec: withClaims("data"), pods: pods(runningPod(0))}.yaml() + noClass},
		"the pod is starting":             {input: testJob{podSpec: withClaims("data"), pods: pods(waitingPod(0, "ContainerCreating"))}.yaml() + noClass},
		"not mounted":                     {input: waitsForClaim("j", "other", unboundClaim) + noClass},
		"another namespace":               {input: waits + strings.Replace(noClass, "{kind:", "{namespace: other, kind:", 1)},
		"being deleted":                   {input: waitsForClaim("j", "data", `0/3 nodes are available: persistentvolumeclaim "data" is being deleted.`) + noClass},
		"lost":                            {input: waitsForClaim("j", "data", `0/3 nodes are available: persistentvolumeclaim "data" bound to non-existent persistentvolume "a".`) + noClass},
		"the pod lacks CPU":               {input: waitsForClaim("j", "data", noCPU) + noClass},
		"long before the pod":             {input: waitsSince310 + claimEvent("data", "ProvisioningFailed", missingClass, -600, -5)},
		"long before a deleted pod":       {input: timedOutOnClaim("j", "data", unboundClaim) + claimEvent("data", "ProvisioningFailed", missingClass, -600, -315)},
		"a short wait for the volume":     {input: silentWait(290) + request(290)},
	} {
		t.Run(name, func(t *testing.T) {
			text := read(t, forecast.Options{Now: at(320)}, test.input).String()
			if test.want == "" {
				assert.NotContains(t, text, "For claim")
				return
			}
			assert.Equal(t, 1, strings.Count(text, "For claim"), text)
			assert.Contains(t, text, "\nFor claim data, the cluster reported ")
			assert.Contains(t, text, test.want)
		})
	}
}

func TestJobsShareAParagraphByTheEventOfTheirClaims(t *testing.T) {
	for name, test := range map[string]struct {
		reason, message string // $ stands for the Job's number
		want            int
	}{
		"one class":         {"ProvisioningFailed", missingClass, 1},
		"two classes":       {"ProvisioningFailed", `storageclass.storage.k8s.io "ssd$" not found`, 2},
		"the volume's name": {"ProvisioningFailed", cloudRefuses + ": pvc-$, request $", 1},
		"named volumes":     {"VolumeMismatch", `Cannot bind to requested volume "pv$": requested PV is too small`, 1},
		"two mismatches":    {"VolumeMismatch", `Cannot bind to requested volume "pv": mismatch $`, 2},
	} {
		for state, jobOf := range map[string]func(name, claim, message string) string{"waiting": waitsForClaim, "failed": timedOutOnClaim} {
			input := ""
			for _, n := range []string{"1", "2"} {
				input += jobOf("j"+n, "data"+n, unboundClaim) + claimEvent("data"+n, test.reason, strings.ReplaceAll(test.message, "$", n), 0, 300)
			}
			assert.Equal(t, test.want, paragraphsIn(read(t, forecast.Options{Now: at(320)}, input)), "%s, %s", name, state)
		}
	}
}

func TestManyClaimsOfOneClassGetOneParagraph(t *testing.T) {
	var input strings.Builder
	for n := range 200 {
		claim := fmt.Sprint("data", n)
		input.WriteString(waitsForClaim(fmt.Sprint("j", n), claim, unboundClaim))
		input.WriteString(claimEvent(claim, "ProvisioningFailed", fmt.Sprintf("%s: disk pvc-%d", cloudRefuses, n), 0, 300))
	}
	assert.Equal(t, 1, paragraphsIn(read(t, forecast.Options{Now: at(320)}, input.String())))
}
