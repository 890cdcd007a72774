package cmdoutput_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
)

// Each flag that writes a file replaces an empty file and its own earlier output, and nothing else.
func TestForeignFilesAreKept(t *testing.T) {
	clitest.InDirectory(t, clitest.GoodJob)
	_, shard, _ := clitest.Invoke("sweep", "in.yaml", "--runs", "1", "-o", "json")
	_, pods, _ := clitest.Invoke("run", "in.yaml", "--", "get", "pods", "-o", "json")
	barePod := "{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {restartPolicy: Never, containers: [{name: c, image: i}]}}"
	for name, text := range map[string]string{"shard": shard, "pods": pods, "a.story": "job a\n", "cron.yaml": clitest.NightlyCronJob, "pod.yaml": barePod} {
		require.NoError(t, clitest.Save(name, text))
	}
	foreign := []string{
		`<?xml version="1.0"?>` + "\n<project><testsuites/></project>\n", "<!DOCTYPE html>\n<title>Home</title>\n",
		`<svg xmlns="http://www.w3.org/2000/svg"/>`, `{"name": "app"}`, "Job interviews: notes\n", "job a\n", clitest.FlakyJob,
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
			require.NoError(t, clitest.Save(name, text))
			status, stdout, stderr := clitest.Invoke(args...)
			assert.Equal(t, cmdutil.ExitUsage, status, command)
			assert.Empty(t, stdout, command)
			assert.Contains(t, stderr, "the file exists and is not a", command)
			assert.Equal(t, text, clitest.ReadText(t, name), command)
		}
		require.NoError(t, clitest.Save(name, ""))
		for range 2 {
			status, _, stderr := clitest.Invoke(args...)
			assert.Zero(t, status, "%s: %s\n%.500s", command, stderr, clitest.ReadText(t, name))
			assert.NotEmpty(t, clitest.ReadText(t, name), command)
		}
	}
}
