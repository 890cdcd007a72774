package kubectl_test

import (
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim/kubectl"
)

func TestRunSeparatesRemarks(t *testing.T) {
	var out, remarks strings.Builder
	c := kubectl.Command{Cluster: readFixture(t), Out: &out, ErrOut: &remarks}

	require.NoError(t, c.Run("get", "pods", "-n", "nowhere"))
	assert.Empty(t, out.String())
	assert.Equal(t, "No resources found in nowhere namespace.\n", remarks.String())

	remarks.Reset()
	require.NoError(t, c.Run("logs", "loop-sidecar", "--tail=1"))
	assert.Equal(t, "12\n", out.String())
	assert.Equal(t, "Defaulted container \"main\" out of: main, second, proxy (init), fetch (init)\n", remarks.String())
}

func TestRunNamespace(t *testing.T) {
	var out strings.Builder
	c := kubectl.Command{Cluster: readFixture(t), Out: &out, Namespace: "other"}
	require.NoError(t, c.Run("get", "jobs", "-o", "name"))
	assert.Equal(t, "job.batch/elsewhere\n", out.String())
}

func TestRunErrors(t *testing.T) {
	for line, want := range map[string]string{
		"foo":                            `error: unknown command "foo" for "kubectl"`,
		"get pods --raw=/x":              "error: the flag --raw is not simulated\nSee 'kubectl get --help' for usage.",
		"--context x get pods":           "error: the flag --context is not simulated\nSee 'kubectl get --help' for usage.",
		"version 1":                      "error: extra arguments: [1]",
		"get pods -o jsonpath-file=x":    `error: the output format "jsonpath-file" is not simulated`,
		"get pods -o go-template={{x":    `error: error parsing template {{x, template: output:1: function "x" not defined`,
		"get pods -o jsonpath={.x":       "error: error parsing jsonpath {.x, unclosed action",
		"get pods -o jsonpath":           "error: template format specified but no template given",
		"get pods,jobs -w":               "error: you may only specify a single resource type",
		"apply -f job.yaml":              "error: -f is not simulated here: there are no files",
		"apply":                          "error: must specify one of -f and -k",
		"patch job pi":                   "error: must specify --patch or --patch-file containing the contents of the patch",
		"patch job pi -p {} --type=yaml": `error: --type must be one of [json merge strategic], not "yaml"`,
		`patch pod loop -p [1]`:          "Error from server (BadRequest): json: cannot unmarshal array into Go value of type map[string]interface {}",
		`patch pod loop -p {"spec":{"containers":[{"image":"x"}]}}`:               "Error from server: map: map[image:x] does not contain declared merge key: name",
		`patch pod loop --type=json -p [{"op":"remove","path":"/spec/hostname"}]`: "The request is invalid: the server rejected our request due to an error in our request",
		"scale job pi":                       `error: required flag(s) "replicas" not set`,
		"scale job pi --replicas=4294967297": `error: invalid argument "4294967297" for "--replicas" flag: strconv.ParseInt: parsing "4294967297": value out of range` + "\nSee 'kubectl scale --help' for usage.",
		"get pods --sort-by=.nope":           `error: couldn't find any field with path "{.nope}" in the list of objects`,
		"get pods --sort-by={.a":             "error: unexpected path string, expected a 'name1.name2' or '.name1.name2' or '{name1.name2}' or '{.name1.name2}'",
		"get pods --sort-by=.a[*]":           `error: couldn't find any field with path "{.a[*]}" in the list of objects`,
		"get pods --sort-by=.spec":           "error: Field {.spec} is an unsortable type",
		"describe events loop.1":             "error: describing events is not simulated",
		"delete events loop.1":               "error: deleting events is not simulated",
		"events --for foo/x":                 `error: the server doesn't have a resource type "foo"`,
	} {
		err := kubectl.Run(readFixture(t), io.Discard, strings.Fields(line)...)
		assert.EqualError(t, err, want, line)
	}
}

func TestErrorKinds(t *testing.T) {
	err := kubectl.Run(readFixture(t), io.Discard, "get", "jobs", "missing")
	assert.True(t, kubectl.IsNotFound(err))
	assert.EqualError(t, err, `Error from server (NotFound): jobs.batch "missing" not found`)

	err = kubectl.Run(readFixture(t), io.Discard, "get", "foo")
	assert.False(t, kubectl.IsNotFound(err))
	assert.False(t, kubectl.IsNotFound(nil))
}

// A cluster error with a status reason is printed as "Error from server", and errors.Is still matches it.
// Any other error gets the prefix "error:".
func TestRefusals(t *testing.T) {
	for _, line := range []string{"delete job pi", "delete pod loop", "logs loop"} {
		f := readFixture(t)
		f.refusal = newForbidden("not you")
		err := kubectl.Run(f, io.Discard, strings.Fields(line)...)
		assert.EqualError(t, err, "Error from server (Forbidden): not you", line)
		assert.ErrorIs(t, err, f.refusal)

		f.refusal = errors.New("the line is dead")
		err = kubectl.Run(f, io.Discard, strings.Fields(line)...)
		assert.EqualError(t, err, "error: the line is dead", line)
	}
}

// If kubectl delete fails for one object, it still tries the remaining objects and reports every error.
func TestDeleteGoesOn(t *testing.T) {
	f := readFixture(t)
	f.refusal = newForbidden("not you")
	err := kubectl.Run(f, io.Discard, "delete", "pods", "missing", "loop", "oom")
	assert.Equal(t, []string{"pod default/loop its own", "pod default/oom its own"}, f.asked)
	assert.Equal(t, 3, len(strings.Split(err.Error(), "\n")))
	assert.True(t, kubectl.IsNotFound(err))
}

// full is an io.Writer that always fails, like a full disk.
type full struct{}

func (full) Write([]byte) (int, error) { return 0, errors.New("no room") }

func TestWriteErrors(t *testing.T) {
	for _, line := range []string{
		"get pods", "get pods,jobs", "get pods -o name", "get pods -o yaml", "get pods -n nowhere", "get",
		"describe pods", "describe pods init", "describe pods -n nowhere", "events", "events -n nowhere",
		"logs loop", "logs loop-sidecar", "logs job/flaky",
		"delete pod loop", "delete pod loop --force", "delete job pi --cascade=true", "delete pods -l no=body",
	} {
		err := kubectl.Run(readFixture(t), full{}, strings.Fields(line)...)
		assert.ErrorContains(t, err, "no room", line)
	}
}

// The get, describe and events commands do not modify the cluster's objects.
func TestRunModifiesNothing(t *testing.T) {
	f := readFixture(t)
	for _, line := range []string{"get pods --sort-by=.metadata.name", "get jobs -o json", "describe pods", "describe jobs", "events -A"} {
		require.NoError(t, kubectl.Run(f, io.Discard, strings.Fields(line)...))
	}
	assert.Equal(t, readFixture(t), f)
}

// FuzzRun checks that no command line makes kubectl panic or breaks the simulation afterwards, and that
// every error has a message.
func FuzzRun(f *testing.F) {
	for _, seed := range []string{
		"get pods -A -o wide --sort-by=.status.phase", "get all -l a!=b", "describe pods l", "logs loop -p --tail=1",
		"delete jobs,pods -l a --cascade=orphan --now", "events --for job/pi --types=Normal", "get -", "get -- -x", "get --=", "logs -c",
		"get pods --sort-by={.a['b'].c[7]}", "get ,", "get pods/ /", "get pods -Ao=yaml", "get pods -lapp=loop",
		`patch job pi -p {"spec":{"parallelism":3}}`, `patch job pi --type=json -p [{"op":"remove","path":"/spec/template"}]`,
		"label pods --all job-name- a=b --overwrite", "annotate job/pi a=b --dry-run=server -o yaml", "scale job pi --replicas=2",
		"create job a --image=b -- c", "create cronjob a --image=b '--schedule=* * * * *'", "run a --image=b --restart=Never --env=c=d",
		"wait job/pi --for=condition=Complete --timeout=1m", "wait pods --all --for=jsonpath={.status.phase}=Failed", "logs job/pi --since=1h",
		"get jobs -o jsonpath={.items[?(@.spec.parallelism>0)]..name}", "get pods -o custom-columns=A:.spec --field-selector=status.phase!=a",
	} {
		f.Add(seed)
	}
	objects := readFixture(f)
	f.Fuzz(func(t *testing.T, line string) {
		c := finished(t)
		for _, cluster := range []kubectl.Cluster{new(*objects), c} {
			if err := kubectl.Run(cluster, io.Discard, words(line)...); err != nil {
				assert.NotEmpty(t, err.Error())
			}
		}
		assert.NoError(t, c.RunFor(time.Minute))
	})
}
