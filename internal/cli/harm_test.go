package cli

import (
	"encoding/csv"
	"encoding/xml"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/slow"
)

// save writes a text as commands write their results.
func save(path, text string) error {
	return output{path: path}.write(func(w io.Writer) error { _, err := io.WriteString(w, text); return err })
}

func contentOf(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	require.NoError(t, err)
	return string(text)
}

// Each flag that writes a file replaces an empty file and its own earlier output, and nothing else.
func TestForeignFilesAreKept(t *testing.T) {
	inDirectory(t, good)
	_, shard, _ := invoke("sweep", "in.yaml", "--runs", "1", "-o", "json")
	_, pods, _ := invoke("run", "in.yaml", "--", "get", "pods", "-o", "json")
	barePod := "{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {restartPolicy: Never, containers: [{name: c, image: i}]}}"
	for name, text := range map[string]string{"shard": shard, "pods": pods, "a.story": "job a\n", "cron.yaml": nightly, "pod.yaml": barePod} {
		require.NoError(t, save(name, text))
	}
	foreign := []string{
		`<?xml version="1.0"?>` + "\n<project><testsuites/></project>\n", "<!DOCTYPE html>\n<title>Home</title>\n",
		`<svg xmlns="http://www.w3.org/2000/svg"/>`, `{"name": "app"}`, "Job interviews: notes\n", "job a\n", flakyGood,
	}
	for _, command := range []string{
		"play a.story --junit out.xml", "learn pods --to out.yaml", "merge shard --to out",
		"run in.yaml --timeline out.html", "run in.yaml --timeline out.svg", "run in.yaml --timeline out.txt",
		"run cron.yaml --timeline out.txt", "run cron.yaml --until 1s --timeline out.txt", "run pod.yaml --timeline out.txt",
		"sweep in.yaml --runs 1 --to out", "sweep in.yaml --runs 1 --vary backoffLimit=1,2 --to out",
		"sweep in.yaml --runs 1 -o json --to out", "sweep in.yaml --runs 1 -o svg --to out",
		"sweep in.yaml --runs 1 --vary backoffLimit=1,2 -o csv --to out",
		"choose in.yaml --want 0.5 --runs 20 --do succeed --to out", "choose in.yaml --want 0.5 --runs 20 --do succeed -o json --to out",
		"bounds in.yaml --to out", "bounds in.yaml -o wide --to out", "sweep in.yaml --runs 1 -o wide --to out", "bounds in.yaml -o json --to out",
	} {
		args := strings.Fields(command)
		name := args[len(args)-1]
		for _, text := range foreign {
			require.NoError(t, save(name, text))
			status, stdout, stderr := invoke(args...)
			assert.Equal(t, exitUsage, status, command)
			assert.Empty(t, stdout, command)
			assert.Contains(t, stderr, "the file exists and is not a", command)
			assert.Equal(t, text, contentOf(t, name), command)
		}
		require.NoError(t, save(name, ""))
		for range 2 {
			status, _, stderr := invoke(args...)
			assert.Zero(t, status, "%s: %s\n%.500s", command, stderr, contentOf(t, name))
			assert.NotEmpty(t, contentOf(t, name), command)
		}
	}
}

func TestRewriteKeepsAStoryWithAMistake(t *testing.T) {
	inDirectory(t, good)
	require.NoError(t, save("bad.yaml", "kind: Job\n"))
	const outdated = "get jobs\n----\noutdated\n\n"
	for text, message := range map[string]string{
		"apply -f gone.yaml\n----\njob.batch/pi created\n":                 "open gone.yaml: no such file",
		"apply -f gone.yaml\n----\n":                                       "open gone.yaml: no such file",
		"apply -f gone.yaml\n":                                             "open gone.yaml: no such file",
		"at 1s get job x\nat 2s apply -f gone.yaml\nrun\n----\nrecorded\n": "open gone.yaml: no such file",
		"apply -f bad.yaml\n----\njob.batch/pi created\n":                  "first delete the output",
		"get pdos\n----\nNAME\n":                                           "first delete the output",
	} {
		require.NoError(t, save("a.story", outdated+text))
		status, stdout, stderr := invoke("play", "--rewrite", "a.story")
		assert.Equal(t, exitUsage, status, text)
		assert.Empty(t, stdout, text)
		assert.Contains(t, stderr, message, text)
		assert.Equal(t, outdated+text, contentOf(t, "a.story"))
	}
}

func TestErrorsDoNotQuoteOtherFiles(t *testing.T) {
	inDirectory(t, good)
	require.NoError(t, save("a.story", "apply -f other.yaml\n"))
	for _, text := range []string{
		"password: hunter2\n", `{"token": "hunter2"}`, "kind: Secret\ndata: {key: hunter2}\n", "apiVersion: v1\ndata: {key: hunter2}\n",
		"apiVersion: v1\nkind: List\nitems: [{key: hunter2}]\n", "--- hunter2\n", "TOKEN=hunter2\n", "- hunter2\n",
	} {
		require.NoError(t, save("other.yaml", text))
		for _, command := range []string{"play a.story --junit -", "run other.yaml", "run in.yaml --workload other.yaml", "learn other.yaml", "timeline other.yaml", "merge other.yaml"} {
			status, stdout, stderr := invoke(strings.Fields(command)...)
			assert.Equal(t, exitUsage, status, command)
			assert.Contains(t, stderr, "other.yaml", command)
			assert.NotContains(t, stdout+stderr, "hunter2", command)
		}
	}
}

func TestJUnitWithControlCharacters(t *testing.T) {
	inDirectory(t, good)
	require.NoError(t, save("a.story", "job pi\n"+`do succeed saying "\x1b[32mdone]]>"`+"\nrun\nkubectl logs job/pi\n----\ndone\xff\uffff\n"))
	status, stdout, _ := invoke("play", "--junit", "-", "a.story", "missing\x01.story")
	assert.Equal(t, exitUsage, status)
	var report junitReport
	require.NoError(t, xml.Unmarshal([]byte(stdout), &report))
	assert.Equal(t, `  -done\xff\uffff`+"\n"+`  +\x1b[32mdone]]>`+"\n", report.Suites[0].Cases[3].Failure.Text)
	assert.Contains(t, report.Suites[1].Cases[0].Error.Text, `missing\x01.story`)
}

func TestCSVHasNoFormulas(t *testing.T) {
	inDirectory(t, good)
	status, stdout, stderr := invoke("sweep", "in.yaml", "--runs", "1", "-o", "csv",
		"--vary", "template.spec.containers[0].image=--fast,=1+1,@x,+x,-1+1,-1,-1.5e3,a=b")
	require.Zero(t, status, stderr)
	records, err := csv.NewReader(strings.NewReader(stdout)).ReadAll()
	require.NoError(t, err)
	var cells []string
	for _, record := range records[1:] {
		cells = append(cells, record[0])
	}
	assert.Equal(t, []string{"'--fast", "'=1+1", "'@x", "'+x", "'-1+1", "-1", "-1.5e3", "a=b"}, cells)
}

func TestPrintedCommandsQuoteFileNames(t *testing.T) {
	inDirectory(t, good)
	require.NoError(t, save("my job.yaml", good))
	require.NoError(t, save("-x.yaml", good))
	for want, args := range map[string][]string{
		"$ kubectl apply -f 'my job.yaml'\n": {"run", "my job.yaml"},
		" 'my job.yaml'\n":                   {"sweep", "--runs", "1", "my job.yaml"},
		" ./-x.yaml\n":                       {"sweep", "--runs", "1", "-f", "-x.yaml"},
		"jobsim run ./-x.yaml\n":             {"play", "-f", "-x.yaml"},
	} {
		_, stdout, stderr := invoke(args...)
		assert.Contains(t, stdout+stderr, want)
	}
	_, stdout, _ := shellWith("job pi\nsave -x.story\n")
	assert.Contains(t, stdout, "jobsim play ./-x.story\n")
}

func TestCRLineEnds(t *testing.T) {
	inDirectory(t, good)
	const text = "# check\rjob pi\rdo fail\rrun\rexpect job/pi status=Complete\r"
	for _, end := range []string{"", "\n"} {
		require.NoError(t, save("cr.story", text+end))
		status, stdout, _ := invoke("play", "cr.story")
		assert.Equal(t, exitFailed, status)
		assert.Regexp(t, `^cr.story:5: expect .*\n.*\nFAIL  cr.story  4 commands\n$`, stdout)
	}
	status, stdout, _ := shellWith(text)
	assert.Equal(t, exitFailed, status)
	assert.Contains(t, stdout, "but status is Failed")
}

func TestStoryWithoutCommands(t *testing.T) {
	inDirectory(t, good)
	for _, text := range []string{"", "# only a comment\n"} {
		require.NoError(t, save("a.story", text))
		status, stdout, stderr := invoke("play", "a.story")
		assert.Zero(t, status)
		assert.Equal(t, "skip  a.story  0 commands\n", stdout)
		assert.Equal(t, "Warning: a.story: the story has no commands, so it checks nothing\n", stderr)
	}
}

func TestShellSurvivesALoopWithoutTime(t *testing.T) {
	slow.Test(t)
	status, stdout, _ := shellWith("cluster release=1.2\ndo fail\njob pi\nrun 1m\ndo fail after 1s\nrun 5s\n")
	assert.Equal(t, exitFailed, status)
	assert.Regexp(t, `(?s)stopped at 0s: time does not advance: .* job default/pi .*\n5s: now\n$`, stdout)
}
