package kubectl_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kubectl"
)

// finished returns a cluster in which the Job pi is complete.
func finished(t *testing.T) *sim.Cluster {
	t.Helper()
	c, err := sim.New(sim.Config{})
	require.NoError(t, err)
	require.NoError(t, c.Create(job.New("pi", "perl")))
	require.NoError(t, c.Run())
	return c
}

// Listing a Kubernetes kind that the simulator lacks, such as ReplicaSet, finds no objects. An unsupported
// request fails with an error that names the command or kind.
func TestWhatIsNotSimulated(t *testing.T) {
	c := finished(t)
	for _, test := range []struct{ line, want, err string }{
		{"get rs", "No resources found in default namespace.\n", ""},
		{"get rs,svc,job -o name", "job.batch/pi\n", ""},
		{"get cm settings", "", `Error from server (NotFound): configmaps "settings" not found`},
		{"get deploy/web", "", `Error from server (NotFound): deployments.apps "web" not found`},
		{"delete rs,svc,job -l chapter=jobs", "No resources found\n", ""},
		{"get namespaces", "", "error: namespaces are not simulated as objects: -n takes any name, and -A shows all"},
		{"get nodes -w", "", "error: watching nodes is not simulated"},
		{"get dragons", "", `error: the server doesn't have a resource type "dragons"`},
		{"exec pi -- ls", "", "error: kubectl exec is not simulated; simulated are annotate, apply, create, delete, describe, events, get, label, logs, patch, replace, run, scale, version and wait"},
		{"fly", "", `error: unknown command "fly" for "kubectl"`},
		{"gte pods", "", "error: unknown command \"gte\" for \"kubectl\"\n\nDid you mean this?\n\tget"},
		{"get jobs -o jsonpath={.items[0].metadata.name}", "pi", ""},
		{"get jobs -o custom-columns=NAME:.metadata.name,WHY:.status.conditions[*].reason,NO:.x", "NAME   WHY                                     NO\npi     CompletionsReached,CompletionsReached   <none>\n", ""},
		{"", "Usage: kubectl COMMAND; simulated are annotate, apply, create, delete, describe, events, get, label, logs, patch, replace, run, scale, version and wait\n", ""},
		{"-n team get jobs", "No resources found in team namespace.\n", ""},
		{"--namespace=default -o name get jobs", "job.batch/pi\n", ""},
		{"wait -h", "Usage: kubectl wait, with these flags simulated: --namespace (-n), --selector (-l), --field-selector, --all-namespaces (-A), --filename (-f), --recursive (-R), --for, --timeout, --all\n", ""},
	} {
		var out strings.Builder
		err := kubectl.Run(c, &out, strings.Fields(test.line)...)
		assert.Equal(t, test.want, out.String(), test.line)
		if test.err == "" {
			assert.NoError(t, err, test.line)
		} else {
			assert.EqualError(t, err, test.err, test.line)
		}
	}
}

// kubectl run creates a bare Pod, even with --restart=OnFailure.
func TestRunMakesAPod(t *testing.T) {
	c := finished(t)
	var out strings.Builder
	require.NoError(t, kubectl.Run(c, &out, "run", "-i", "oneshot", "--image=busybox", "--restart=OnFailure", "--env=A=b", "--labels=chapter=jobs", "--command", "--", "echo", "hi"))
	assert.Equal(t, "pod/oneshot created\n", out.String())
	p := c.Pod("default", "oneshot")
	require.NotNil(t, p)
	assert.Equal(t, map[string]string{"chapter": "jobs"}, p.Labels)
	assert.Equal(t, pod.RestartOnFailure, p.Spec.RestartPolicy)
	assert.Equal(t, []string{"echo", "hi"}, p.Spec.Containers[0].Command)
	assert.Equal(t, []pod.EnvVar{{Name: "A", Value: "b"}}, p.Spec.Containers[0].Env)
	require.NoError(t, kubectl.Run(c, &out, "run", "plain", "--image=busybox", "--", "-x"))
	assert.Equal(t, []string{"-x"}, c.Pod("default", "plain").Spec.Containers[0].Args)
	assert.Equal(t, map[string]string{"run": "plain"}, c.Pod("default", "plain").Labels)
	for line, want := range map[string]string{
		"run":                               "error: NAME is required for run\nSee 'kubectl run -h' for help and examples",
		"run a":                             `error: required flag(s) "image" not set`,
		"run a --image=b --restart=Perhaps": "error: invalid restart policy: Perhaps\nSee 'kubectl run -h' for help and examples",
		"run a --image=b --env=x":           "error: invalid env: x",
		"run a --image=b --labels=x":        "error: unexpected label spec: x",
		"run plain --image=b":               `Error from server (AlreadyExists): pods "plain" already exists`,
	} {
		assert.EqualError(t, kubectl.Run(c, &out, strings.Fields(line)...), want, line)
	}
}

const missingResource = `error: You must provide one or more resources by argument or filename.
Example resource specifications include:
   '-f rsrc.yaml'
   '--filename=rsrc.json'
   '<resource> <name>'
   '<resource>'`

// kubectl.Run does not advance the clock, so kubectl wait checks its condition only once. Missing objects
// and arguments get the real kubectl's error messages.
func TestWait(t *testing.T) {
	c := finished(t)
	for _, test := range []struct{ line, want, err string }{
		{"wait --for=condition=complete job/pi", "job.batch/pi condition met\n", ""},
		{"wait --for=condition=Complete=true job --all", "job.batch/pi condition met\n", ""},
		{"wait --for=condition=failed job/pi --timeout=1m", "", "error: timed out waiting for the condition on jobs/pi"},
		{"wait --for=delete job/other", "", ""},
		{"wait --for=delete job/pi", "", "error: timed out waiting for the condition on jobs/pi"},
		{"wait --for=condition=complete job/other", "", `Error from server (NotFound): jobs.batch "other" not found`},
		{"wait --for=condition=complete job -l a=b", "", "error: no matching resources found"},
		{"wait --for=jsonpath={.status.succeeded}=1 job/pi", "job.batch/pi condition met\n", ""},
		{"wait --for=jsonpath=.status.conditions[?(@.type==\"Failed\")] job/pi", "", "error: timed out waiting for the condition on jobs/pi"},
		{"wait --for=create job/pi", "job.batch/pi condition met\n", ""},
		{"wait --for=jsonpath= job/pi", "", "error: jsonpath expression cannot be empty"},
		{"wait --for=luck job/pi", "", `error: unrecognized condition: "luck"`},
		{"wait job/pi", "", "error: unrecognized condition: []"},
		{"wait --for=Delete", "", missingResource},
		{"scale --replicas=2", "", missingResource},
		{"patch -p {}", "", missingResource},
		{"apply job.yaml", "", "error: Unexpected args: [job.yaml]\nSee 'kubectl apply -h' for help and examples"},
	} {
		var out strings.Builder
		err := kubectl.Run(c, &out, strings.Fields(test.line)...)
		assert.Equal(t, test.want, out.String(), test.line)
		if test.err == "" {
			assert.NoError(t, err, test.line)
		} else {
			assert.EqualError(t, err, test.err, test.line)
		}
	}
}
