package cli

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// The shell takes commands from a tutorial and saves them in the format of stories. The text below a
// command is left as it is.
func TestShellTakesPastedCommands(t *testing.T) {
	t.Chdir(t.TempDir())
	manifest := strings.Replace(good, "{name: pi}", "\n  name: pi\n  annotations:\n    note: |\n      $ a \\\n      b # c", 1)
	status, stdout, stderr := shellWith(`$ kubectl create job oneshot \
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
	status, stdout, stderr = invoke("play", "a.story")
	assert.Zero(t, status, stdout+stderr)

	status, _, stderr = shellWith("get pods \\\n")
	assert.Equal(t, exitUsage, status)
	assert.Equal(t, "error: line 2: the input ends after a backslash\n", stderr)
}

func TestShowAllNamesTheOldRelease(t *testing.T) {
	inDirectory(t, good)
	_, stdout, _ := shellWith("get jobs -a\n")
	assert.Contains(t, stdout, "cluster release=1.2")
	require.NoError(t, os.WriteFile("a.story", []byte("get jobs -a\n"), 0o600))
	_, _, stderr := invoke("play", "a.story")
	assert.Contains(t, stderr, "cluster release=1.2")
	_, _, stderr = invoke("run", "in.yaml", "--do=succeed", "--", "get", "jobs", "-a")
	assert.Contains(t, stderr, "--old-kubectl")
}

func TestPromptIsShort(t *testing.T) {
	for elapsed, want := range map[string]string{"0s": "0s> ", "1.57s": "1.5s> ", "3m24.069920527s": "3m24s> "} {
		var sh shell
		_, err := sh.session.Do(t.Context(), "run "+elapsed)
		require.NoError(t, err)
		assert.Equal(t, want, sh.prompt())
	}
}

func TestWaitWithTimeoutStartsWithTheRun(t *testing.T) {
	inDirectory(t, good)
	wait := func(args string) (int, string, string) {
		return invoke(append([]string{"run", "in.yaml", "--do=succeed after 10m", "--", "kubectl", "wait"}, strings.Fields(args)...)...)
	}
	status, _, stderr := wait("--for=condition=complete --timeout=30s job/pi")
	assert.Equal(t, exitFailed, status)
	assert.Equal(t, "error: timed out waiting for the condition on jobs/pi\n", stderr)
	for _, args := range []string{"--for=condition=complete --timeout=11m job/pi", "--for=condition=ready --timeout=30s pods --all"} {
		status, stdout, stderr := wait(args)
		assert.Zero(t, status, stderr)
		assert.Contains(t, stdout, " condition met\n")
	}
}

// The Job page of kubernetes.io keeps pod names in a variable.
func TestShellSubstitutesCommands(t *testing.T) {
	inDirectory(t, good)
	status, stdout, stderr := shellWith(`cluster names=numbered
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
	status, stdout, stderr = invoke("play", "a.story")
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
		status, stdout, stderr := shellWith("job pi\n" + line + "\n")
		assert.NotZero(t, status, line)
		assert.Contains(t, stdout+stderr, "job.batch/pi created\n"+want, line)
	}
}

func TestShellReadsHereDocuments(t *testing.T) {
	for _, line := range []string{"cat <<EOF | kubectl apply -f -", "kubectl apply -f - << 'EOF'"} {
		status, stdout, stderr := shellWith(line + "\n" + good + "EOF\nget jobs -o name\n")
		assert.Zero(t, status, stderr)
		assert.Equal(t, "job.batch/pi created\njob.batch/pi\n", stdout, line)
	}
}
