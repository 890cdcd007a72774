package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/workload"
)

const (
	jobsPath = "/apis/batch/v1/namespaces/default/jobs"
	broken   = `{name: main, image: app, command: [sh, -c, "sleep 30; exit 1"]}`
	opaque   = `{name: main, image: app}`
)

// jobManifest returns a Job named pi. spec holds more fields of its spec, each followed by a comma.
func jobManifest(spec, containers string) string {
	return fmt.Sprintf("apiVersion: batch/v1\nkind: Job\nmetadata: {name: pi}\nspec: {%s template: {spec: {restartPolicy: Never, containers: [%s]}}}", spec, containers)
}

// client is a client of the program's API server that records the warnings of its last request.
type client struct {
	t        *testing.T
	cluster  *kube.Cluster
	rest     rest.Interface
	warnings []string
}

// newClient creates the program's cluster in a new working directory. If rules is not empty, it
// is the content of a Workload in the file pi.workload.yaml.
func newClient(t *testing.T, do, rules string, stderr io.Writer) *client {
	t.Chdir(t.TempDir())
	o := options{do: do}
	if rules != "" {
		o.workload = "pi.workload.yaml"
		require.NoError(t, os.WriteFile(o.workload, []byte("apiVersion: jobsim.dev/v1alpha1\nkind: Workload\nrules: ["+rules+"]"), 0o600))
	}
	k, err := o.cluster(stderr)
	require.NoError(t, err)
	c := &client{t: t, cluster: k}
	config := k.RESTConfig()
	config.WarningHandlerWithContext = c
	c.rest = kubernetes.NewForConfigOrDie(config).BatchV1().RESTClient()
	return c
}

func (c *client) HandleWarningHeaderWithContext(_ context.Context, _ int, _, text string) {
	c.warnings = append(c.warnings, text)
}

func (c *client) send(r *rest.Request, manifest string) (warnings []string) {
	c.t.Helper()
	c.warnings = nil
	require.NoError(c.t, r.Body([]byte(manifest)).Do(c.t.Context()).Error())
	return c.warnings
}

func (c *client) create(path, manifest string) (warnings []string) {
	c.t.Helper()
	return c.send(c.rest.Post().AbsPath(path).SetHeader("Content-Type", "application/yaml"), manifest)
}

func (c *client) apply(path, manifest string) (warnings []string) {
	c.t.Helper()
	return c.send(c.rest.Patch(types.ApplyYAMLPatchType).AbsPath(path).Param("fieldManager", "test"), manifest)
}

func summary(c *sim.Cluster) string {
	r := c.Result("default", "pi")
	return fmt.Sprintf("%s after %s with %d pods", cmp.Or(r.Reason, string(r.Status)), r.Duration, r.Pods)
}

func TestServerAgreesWithPrepare(t *testing.T) {
	for name, test := range map[string]struct{ spec, containers, do, rules, want string }{
		"succeeds":        {containers: `{name: main, image: app, command: [sleep, "90"]}`, want: "CompletionsReached after 1m3"},
		"fails":           {containers: broken, want: "BackoffLimitExceeded after 14m1s with 7 pods"},
		"hangs":           {containers: `{name: main, image: app, command: [tail, -f, /dev/null]}`, want: "Running after 24h0m0s with 1 pods"},
		"assumed":         {containers: opaque, want: "CompletionsReached"},
		"do over command": {containers: broken, do: "fail, succeed", want: "with 2 pods"},
		"no rule matches": {containers: broken, rules: "{job: other, run: succeed}", want: "BackoffLimitExceeded after 14m1s with 7 pods"},
		"some containers match": {
			containers: broken + `, {name: copy, image: app, command: [sleep, "600"]}, {name: other, image: app}`,
			rules:      "{container: main, run: 'fail, succeed'}", want: "CompletionsReached after 20m",
		},
		"random": {
			spec: "completions: 20, parallelism: 3, backoffLimit: 100,", containers: opaque,
			rules: "{run: {chance: 0.7, then: succeed, else: fail, after: 1s..90s}}", want: "CompletionsReached",
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newClient(t, test.do, test.rules, t.Output())
			manifest := jobManifest(test.spec, test.containers)
			c.create(jobsPath, manifest)
			require.NoError(t, c.cluster.RunFor(24*time.Hour))
			var got string
			require.NoError(t, c.cluster.Do(func(c *sim.Cluster) error { got = summary(c); return nil }))
			assert.Contains(t, got, test.want)

			require.NoError(t, os.WriteFile("pi.yaml", []byte(manifest), 0o600))
			in, err := load.Files("pi.yaml")
			require.NoError(t, err)
			var o load.Options
			if test.do != "" {
				o.Config.Workload = workload.MustParseRun(test.do)
			}
			run, err := in.Prepare(o)
			require.NoError(t, err)
			direct, err := sim.New(run.Config)
			require.NoError(t, err)
			require.NoError(t, direct.Create(run.Objects...))
			require.NoError(t, direct.RunFor(24*time.Hour))
			assert.Equal(t, summary(direct), got)
		})
	}
}

func TestAssumptionsAreWarnings(t *testing.T) {
	const podSpec = "{restartPolicy: Never, containers: [" + opaque + "]}"
	const cronJob = "apiVersion: batch/v1\nkind: CronJob\nmetadata: {name: c}\nspec: {schedule: '@daily', jobTemplate: {spec: {template: {spec: " + podSpec + "}}}}"
	const cronJobPath = "/apis/batch/v1/namespaces/default/cronjobs/c"
	assumed := func(subject string, warnings []string) {
		t.Helper()
		require.Len(t, warnings, 1)
		assert.Contains(t, warnings[0], "assumed to succeed after 5s: container "+subject)
	}

	c := newClient(t, "", "", t.Output())
	job := jobManifest("", opaque)
	assumed("main of job pi", c.send(c.rest.Post().AbsPath(jobsPath).Param("dryRun", "All").SetHeader("Content-Type", "application/yaml"), job))
	assumed("main of job pi", c.create(jobsPath, job))
	assumed("main of pod p", c.create("/api/v1/namespaces/default/pods", "apiVersion: v1\nkind: Pod\nmetadata: {name: p}\nspec: "+podSpec))
	assert.Empty(t, c.apply(cronJobPath, strings.Replace(cronJob, opaque, broken, 1)), "the command is followed")
	assumed("main of cronjob c", c.apply(cronJobPath, cronJob))
	assert.Empty(t, c.apply(cronJobPath, cronJob), "the spec is unchanged")

	assert.Empty(t, newClient(t, "fail", "", t.Output()).create(jobsPath, job))

	c = newClient(t, "", "{container: main, run: fail}", t.Output())
	assumed("other of job pi", c.apply(jobsPath+"/pi", jobManifest("", opaque+", {name: other, image: app}")))
}

func TestLaterAssumptionIsLogged(t *testing.T) {
	var stderr strings.Builder
	c := newClient(t, "", "{pod: pi-0-*, run: succeed}", &stderr)
	assert.Empty(t, c.create(jobsPath, jobManifest("completionMode: Indexed, completions: 3,", opaque)))
	require.NoError(t, c.cluster.Run())
	assert.Regexp(t, "^Warning: assumed to succeed after 5s: container main of pod default/pi-1-.*\n$", stderr.String())
}

func TestWaitReportsAStoppedSimulation(t *testing.T) {
	k := newClient(t, "", "", t.Output()).cluster
	require.NoError(t, k.Do(func(c *sim.Cluster) error {
		c.At(time.Second, func(*sim.Cluster) error { return errors.New("out of order") })
		return nil
	}))
	defer k.Follow(scaledClock{began: time.Now(), speed: 1000})()
	assert.Regexp(t, "the simulation has stopped: .*out of order", wait(t.Context(), k, new(server)))
}
