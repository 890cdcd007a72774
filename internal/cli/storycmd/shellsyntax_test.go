package storycmd_test

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
)

// The shell takes commands from a tutorial and saves them in the format of stories. The text below a
// command is left as it is.
func TestShellTakesPastedCommands(t *testing.T) {
	t.Chdir(t.TempDir())
	manifest := strings.Replace(clitest.GoodJob, "{name: pi}", "\n  name: pi\n  annotations:\n    note: |\n      $ a \\\n      b # c", 1)
	status, stdout, stderr := clitest.ShellWith(`$ kubectl create job oneshot \
    --image=busybox
$ kubectl delete jobs oneshot # delete the job
$ kubectl apply \
  -f - # from below
` + manifest + `----
get job pi -o jsonpath={.metadata.annotations.note}
save a.story # for later
`)
	require.Zero(t, status, stderr)
	assert.Contains(t, stdout, "job.batch/oneshot created\njob.batch \"oneshot\" deleted from default namespace\njob.batch/pi created\n$ a \\\nb # c\n")
	text, err := os.ReadFile("a.story")
	require.NoError(t, err)
	assert.Contains(t, string(text), "kubectl create job oneshot --image=busybox\n----\njob.batch/oneshot created\n\n# delete the job\nkubectl delete jobs oneshot\n")
	status, stdout, stderr = clitest.Invoke("play", "a.story")
	assert.Zero(t, status, stdout+stderr)

	status, _, stderr = clitest.ShellWith("get pods \\\n")
	assert.Equal(t, cmdutil.ExitUsage, status)
	assert.Equal(t, "error: line 2: the input ends after a backslash\n", stderr)
}

// The Job page of kubernetes.io keeps pod names in a variable.
func TestShellSubstitutesCommands(t *testing.T) {
	clitest.InDirectory(t, clitest.GoodJob)
	status, stdout, stderr := clitest.ShellWith(`cluster names=numbered
do succeed saying "3.14"
kubectl apply -f in.yaml && kubectl wait --for=condition=complete job/pi
pods=$(kubectl get pods --selector=batch.kubernetes.io/job-name=pi --output=jsonpath='{.items[*].metadata.name}')
echo $pods
kubectl logs $pods
kubectl logs "$(kubectl get pod ${pods} -o name)"
kubectl create job e --image=busybox -- sh -c 'echo $pods; true && false > x' "$HOME; a"
kubectl get job e -o jsonpath={.spec.template.spec.containers[0].command[*]}
save a.story
`)
	require.Zero(t, status, stdout+stderr)
	assert.Contains(t, stdout, "condition met\npi-00001\n3.14\n3.14\njob.batch/e created\nsh -c echo $pods; true && false > x $HOME; a\n")
	status, stdout, stderr = clitest.Invoke("play", "a.story")
	assert.Zero(t, status, stdout+stderr)
}

func TestShellOperators(t *testing.T) {
	const missing = "Error from server (NotFound): jobs.batch \"no\" not found\n"
	for line, want := range map[string]string{
		"delete job pi; get job no;":             "job.batch \"pi\" deleted from default namespace\n" + missing,
		"get job no && echo a && echo b; echo c": missing + "c\n",
		"delete $(kubectl get job no -o name)":   missing,
		"delete job pi > /dev/null":              "error: line 2: the shell cannot redirect output: remove the > and the file name, or quote the > to pass it on\n",
		"seed=3":                                 "error: line 2: unknown command \"seed=3\"",
	} {
		status, stdout, stderr := clitest.ShellWith("job pi\n" + line + "\n")
		assert.NotZero(t, status, line)
		assert.Contains(t, stdout+stderr, "job.batch/pi created\n"+want, line)
	}
}

func TestShellReadsHereDocuments(t *testing.T) {
	for _, line := range []string{"cat <<EOF | kubectl apply -f -", "kubectl apply -f - << 'EOF'"} {
		status, stdout, stderr := clitest.ShellWith(line + "\n" + clitest.GoodJob + "EOF\nget jobs -o name\n")
		assert.Zero(t, status, stderr)
		assert.Equal(t, "job.batch/pi created\njob.batch/pi\n", stdout, line)
	}
}
