package forecast_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/sim/forecast"
)

// These Jobs ran on real nodes, with a deadline of five minutes. An edit makes a twin of the export.
func TestDeadlinesOnRealNodes(t *testing.T) {
	// without takes the events with the given reasons out of the export.
	without := func(reasons ...string) (edit []string) {
		for _, reason := range reasons {
			edit = append(edit, "kind: Event, reason: "+reason+",", "kind: Other,")
		}
		return edit
	}
	expired := []string{"SuccessfulCreate", "Scheduled", "Pulled", "Created"}
	for name, test := range map[string]struct {
		file      string
		edit      []string
		cause     string
		want, not string // regular expressions
	}{
		"a late Secret":         {file: "late-secret", cause: "FailedMount", want: `waited 4m11s .*secret "db" not found(?s:.*)running containers \(49s\)`},
		"a late key":            {file: "late-key", cause: "CannotStart", want: `waited 3m27s to start container main`, not: "image"},
		"a slow init container": {file: "slow-init", cause: "Initializing", want: `waited 4m1s for init container wait-for-db`},
		"a slow sidecar":        {file: "slow-sidecar", cause: "SidecarProbe", want: `waited 3m54s for the startup probe`},
		"a slow pull":           {file: "slow-pull", cause: "ImagePull", want: `waiting for an image \(3m58s\), running containers \(1m1s\)`},
		"a failing pull":        {file: "failing-pull", cause: "ImagePull", want: `waited 3m5s for an image \(Failed to pull`},
		"a hang":                {file: "hang", cause: "Running", want: `spent running containers \(4m54s\)`, not: "waited|setup"},
		"a crash loop":          {file: "crash", cause: "CrashLoop", want: `restarting containers that failed \(4m59s\)`, not: "waited"},
		"the container starts after the deadline": {
			file: "endless-pull", cause: "ImagePull", want: `waited 4m59s for an image`, not: "running",
		},
		"the kubelet dropped the events of the start": {
			file: "failing-pull", edit: without("Pulled", "Created", "Started"),
			cause: "ImagePull", want: `waited at least 3m5s for an image(?s:.*)does not show \(1m54s\)`, not: "end with",
		},
		"the kubelet may have dropped later starts": {
			file: "crash", edit: []string{`lastTimestamp: "2027-01-01T10:52:55Z"`, `lastTimestamp: "2027-01-01T10:51:00Z"`},
			cause: "CrashLoop", want: `does not show \(1m27s\)`,
		},
		"the event that ended the first pull has expired": {
			file: "failing-pull", edit: without(append(expired, "Failed", "BackOff")...),
			cause: "Running", want: `does not show \(3m6s\)`, not: "image",
		},
		"a running pod may have failed to refresh its volume": {
			file: "late-secret", edit: without(append(expired, "Started")...),
			cause: "Running", want: `does not show how the time was spent`, not: "waited",
		},
		"a sidecar may have been restarted beside a running container": {
			file: "slow-sidecar", edit: append(without(expired...),
				`reason: Started, type: Normal, lastTimestamp: "2027-01-01T10:51:59Z"`, "reason: Other", `message: "Started container proxy"`, "count: 2"),
			cause: "CrashLoop", want: `does not show how the time was spent`, not: "waited",
		},
		"an injected init container": {
			file: "slow-init", edit: []string{"name: wait-for-db", "name: other"},
			cause: "Initializing", want: `waited 4m1s for init container wait-for-db`,
		},
		"the node is lost during a wait": {
			file: "late-secret", edit: append(without("Pulled", "Created", "Killing"), "reason: Started", "reason: NodeNotReady"),
			cause: "FailedMount", want: `does not show \(2m52s\) and waiting for a volume \(2m8s\)`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := readExport(t, forecast.Options{}, "nodes/deadline-"+test.file, "2027-01-01T11:00:00Z", test.edit...)
			assert.Equal(t, test.cause, causeIn(f).Kind)
			assert.Regexp(t, test.want, f.String())
			if test.not != "" {
				assert.NotRegexp(t, test.not, f.String())
			}
		})
	}
}

func TestRealNodeThatVanished(t *testing.T) {
	for readyAt, want := range map[string]string{"10:47:51": "NodeLostDeleted", "10:56:00": ""} {
		ready := `items:
- {kind: Event, metadata: {namespace: default}, involvedObject: {kind: Node, name: node-a}, reason: NodeReady, lastTimestamp: "2027-01-01T` + readyAt + `Z"}`
		f := readExport(t, forecast.Options{}, "nodes/vanished-node", "2027-01-01T11:00:00Z", "items:", ready)
		assert.Equal(t, want, causeIn(f).Kind, readyAt)
	}
}

func TestOnlyTheKubeletsEventsCountTowardItsLimit(t *testing.T) {
	const (
		source  = "source: {component: cluster-autoscaler}"
		waited  = "The whole time was spent waiting for a node."
		ofPod   = `lastTimestamp: "2026-03-03T02:04:10Z", involvedObject: {kind: Pod, name: report-k7x2m, namespace: default`
		pulling = "items:\n- {kind: Event, reason: Scheduled, " + ofPod + "}}\n" +
			"- {kind: Event, reason: Pulling, " + ofPod + ", fieldPath: 'spec.containers{main}'}}"
	)
	for name, test := range map[string]struct {
		edit []string
		want string
	}{
		"source":              {nil, waited},
		"reportingComponent":  {[]string{source, "reportingComponent: karpenter"}, waited},
		"reportingController": {[]string{source, "reportingController: karpenter"}, waited},
		"deprecatedSource":    {[]string{"source:", "deprecatedSource:"}, waited},
		"a pull follows":      {[]string{"items:", pulling}, "waited 50s for an image"},
		"the kubelet's own events": {
			[]string{"items:", pulling, "cluster-autoscaler", "kubelet", "NotTriggerScaleUp", "DNSConfigForming"}, "does not show (50s)",
		},
	} {
		f := readExport(t, forecast.Options{}, "autoscaler", "2026-03-03T02:10:00Z", test.edit...)
		assert.Contains(t, f.String(), test.want, name)
	}
}

// The events of the pods' creation and start have expired, but a real scheduler keeps repeating its failure.
func TestOldPodWithoutANodeIsTheCause(t *testing.T) {
	const end = 14400
	input := testJob{spec: "parallelism: 2, activeDeadlineSeconds: 14400", failed: 2, status: condition("Failed", "DeadlineExceeded", end)}.yaml() +
		event("Job/j", "SuccessfulDelete", "Deleted pod: j-1", end) + event("Job/j", "SuccessfulDelete", "Deleted pod: j-2", end)
	for unplaced, running := range map[string]string{"j-1": "j-2", "j-2": "j-1"} {
		f := read(t, forecast.Options{Now: at(end + 60)}, input+
			event("Pod/"+unplaced, "FailedScheduling", "no room", end-200)+event("Pod/"+running+"/main", "Killing", "Stopping container main", end))
		assert.Equal(t, "Unschedulable", causeIn(f).Kind, "%s", f)
		assert.Regexp(t, "(?s)pod "+unplaced+".*Next: .*="+unplaced, f.String())
	}
}
