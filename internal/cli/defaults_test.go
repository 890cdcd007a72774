package cli_test

import (
	"encoding/json"
	"fmt"
	"math"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/story"
)

// bareJobs generates the manifests of Jobs that have no Workload or Cluster document.
var bareJobs = rapid.Custom(func(t *rapid.T) string {
	container := func(name, role string) string {
		command := pick(t, "command", "", "[sleep, '300']", "['false']", "[echo, hi]", "[python, x.py]", "['sh -c', ./work]", "[sleep, infinity]",
			"[sh, -c, 'sleep 30; exit 1']", "[sh, -c, './work; exit 3']", "[sh, -c, './work; pkill sleep']", `[sh, -c, "trap 'exit 0' TERM; sleep 90 & wait"]`)
		if command != "" {
			command = ", command: " + command
		}
		return "{name: " + name + ", image: busybox" + role + command + "}"
	}
	containers := container("main", "")
	if pick(t, "helper", "no", "no", "yes") == "yes" {
		containers += ", " + container("helper", "")
	}
	spec := "restartPolicy: " + pick(t, "policy", "Never", "OnFailure") + ", containers: [" + containers + "]"
	if role := pick(t, "init", "none", "", ", restartPolicy: Always"); role != "none" {
		spec += ", initContainers: [" + container("init", role) + "]"
	}
	spec += pick(t, "platform", "", ", nodeSelector: {kubernetes.io/arch: arm64}", ", nodeSelector: {kubernetes.io/os: windows}")
	spec += pick(t, "processes", "", ", shareProcessNamespace: true")
	return fmt.Sprintf("apiVersion: batch/v1\nkind: Job\nmetadata: %s\nspec: {backoffLimit: %s, %s%stemplate: {spec: {%s}}}\n",
		generatedMetadata(t), pick(t, "limit", "0", "2", "6"), pick(t, "size", "", "completions: 3, parallelism: 2, "),
		pick(t, "deadline", "", "activeDeadlineSeconds: 40, ", "activeDeadlineSeconds: 400, "), spec)
})

// essentials returns the fields that the entry points must agree on. The duration of an unfinished Job says
// only when the simulation stopped.
func essentials(r sim.Result) sim.Result {
	if r.Status == sim.JobRunning {
		r.Duration = 0
	}
	return sim.Result{Status: r.Status, Reason: r.Reason, Pods: r.Pods, Duration: r.Duration}
}

func resultOfRunCommand(t *testing.T) sim.Result {
	_, stdout, stderr := clitest.Invoke("run", "in.yaml", "-o", "json")
	var out struct {
		Results []struct {
			sim.Result
			Seconds float64 `json:"duration"`
		}
	}
	require.NoError(t, json.Unmarshal([]byte(stdout), &out), stderr)
	r := out.Results[0]
	r.Duration = time.Duration(math.Round(r.Seconds * 1e9))
	return r.Result
}

func resultOfRunJob(t *testing.T) sim.Result {
	in, err := load.Files("in.yaml")
	require.NoError(t, err)
	r, err := sim.RunJob(in.Objects[0].(*job.Job), nil)
	require.NoError(t, err)
	return r
}

func resultOfWrittenStory(t *testing.T) sim.Result {
	s, err := story.Parse("pi.story", []byte("apply -f in.yaml\nrun\n"))
	require.NoError(t, err)
	var session story.Session
	_, err = s.Play(t.Context(), &session)
	require.NoError(t, err)
	return session.Cluster().Result("default", "pi")
}

func TestEntryPointsAgreeWithoutAnyOption(t *testing.T) {
	t.Chdir(t.TempDir())
	ends := map[string]bool{}
	for seed := range int(slow.Sample(100, 500)) {
		manifest := bareJobs.Example(seed)
		require.NoError(t, os.WriteFile("in.yaml", []byte(manifest), 0o600))
		want := essentials(resultOfRunCommand(t))
		assert.Equal(t, want, essentials(resultOfRunJob(t)), "RunJob:\n%s", manifest)
		assert.Equal(t, want, essentials(resultOfWrittenStory(t)), "story:\n%s", manifest)
		ends[want.Reason] = true
	}
	assert.Len(t, ends, 4, "some Jobs must complete, use up their limit, reach their deadline and never end")
}

func TestStepThatDeclaresANodeKeepsItsPlatform(t *testing.T) {
	t.Chdir(t.TempDir())
	const manifest = "apiVersion: batch/v1\nkind: Job\nmetadata: {name: pi}\n" +
		"spec: {template: {spec: {restartPolicy: Never, nodeSelector: {kubernetes.io/arch: arm64}, containers: [{name: main, image: app}]}}}\n" +
		"---\napiVersion: jobsim.dev/v1alpha1\nkind: Cluster\n"
	for step, start := range map[string]time.Duration{
		"cordonNode: node-1": 0,
		"addNode: arm, labels: {kubernetes.io/arch: arm64}":      time.Minute,
		"labelNode: node-1, labels: {kubernetes.io/arch: arm64}": time.Minute,
	} {
		require.NoError(t, os.WriteFile("in.yaml", []byte(manifest+"steps: [{at: 1m, "+step+"}]\n"), 0o600))
		assert.Equal(t, start+6*time.Second, resultOfRunCommand(t).Duration, step)
	}
}

// The notes must describe the run: a helper that another container may kill is assumed to end.
func TestNoteAboutAHelperThatMayBeKilled(t *testing.T) {
	t.Chdir(t.TempDir())
	manifest := annotatedJob("name: pi", "", "./work; pkill sleep", "tail -f /dev/null")
	for shares, isAssumed := range map[string]bool{"true": true, "false": false} {
		text := strings.Replace(manifest, "restartPolicy", "shareProcessNamespace: "+shares+", restartPolicy", 1)
		require.NoError(t, os.WriteFile("in.yaml", []byte(text), 0o600))
		_, _, stderr := clitest.Invoke("run", "in.yaml")
		assert.Equal(t, isAssumed, strings.Contains(stderr, "after 5s: container c0 of job pi, container c1 of job pi"), stderr)
	}
}
