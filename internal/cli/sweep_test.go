package cli

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/load"

	"github.com/jobsim/jobsim/sim/sweep"
)

// flakyGood is a Job with one half of its runs failing.
const flakyGood = good + "---\napiVersion: jobsim.dev/v1alpha1\nkind: Workload\nrules: [{run: 50% succeed after 2s else fail after 3s}]\n"

// inDirectory puts in.yaml into a directory of its own and goes there.
func inDirectory(t *testing.T, content string) {
	t.Helper()
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("in.yaml", []byte(content), 0o600))
}

// invoke runs the program with these arguments.
func invoke(args ...string) (status int, stdout, stderr string) {
	var out, errOut bytes.Buffer
	status = Run(context.Background(), args, os.Stdin, &out, &errOut)
	return status, out.String(), errOut.String()
}

func TestSweepShardsAndMerge(t *testing.T) {
	inDirectory(t, flakyGood)
	for _, format := range sweepOutputs {
		args := []string{"sweep", "--runs", "50", "--seed", "4", "--vary", "backoffLimit=0..2", "in.yaml", "-o", format}
		status, want, stderr := invoke(append(args, "--workers", "1")...)
		require.Zero(t, status, stderr)
		status, again, _ := invoke(append(args, "--workers", "3")...)
		require.Zero(t, status)
		assert.Equal(t, want, again)
		for _, shard := range []string{"0/3", "1/3", "2/3"} {
			status, stdout, stderr := invoke("sweep", "--runs", "50", "--seed", "4", "--vary", "backoffLimit=0..2", "in.yaml",
				"-o", "json", "--shard", shard, "--to", "shard-"+shard[:1]+".json")
			require.Zero(t, status, stderr)
			assert.Empty(t, stdout)
		}
		status, merged, stderr := invoke("merge", "shard-2.json", "shard-0.json", "shard-1.json", "-o", format)
		require.Zero(t, status, stderr)
		assert.Equal(t, want, merged)
	}
	status, _, stderr := invoke("merge", "shard-0.json", "shard-2.json")
	assert.Zero(t, status)
	assert.Contains(t, stderr, "1 of 3 shards are missing")
	status, _, stderr = invoke("merge", "shard-0.json", "shard-0.json")
	assert.Equal(t, exitUsage, status)
	assert.Contains(t, stderr, "shard-0.json: shard 0/3 is given twice")
}

// A forgotten value of --to, as in "merge --to shard-*.json", must not cost the first shard.
func TestShardsAreKept(t *testing.T) {
	inDirectory(t, flakyGood)
	const sweep = "sweep in.yaml --runs 9 "
	for _, i := range []string{"0", "1", "2"} {
		status, _, stderr := invoke(strings.Fields(sweep + "-o json --shard " + i + "/3 --to s" + i)...)
		require.Zero(t, status, stderr)
	}
	shard := contentOf(t, "s0")
	require.NoError(t, save("copy", shard))
	for command, replaces := range map[string]bool{
		"merge s1 s2": false, "merge s1 s2 -o json": false, "merge copy s1 s2": false,
		"bounds in.yaml": false, "choose in.yaml --want 0.5": false,
		sweep + "-o json --shard 1/3": false, sweep + "-o json --shard 0/2": false,
		sweep + "-o json --shard 0/3 --seed 1": false, sweep + "-o csv --shard 0/3": false,
		sweep + "-o json --shard 0/3": true, sweep + "-o json": true,
		"merge copy s1 -o json": true, "merge copy s1 s2 -o json": true,
	} {
		require.NoError(t, save("s0", shard))
		status, _, stderr := invoke(strings.Fields(command + " --to s0")...)
		if replaces {
			assert.Zero(t, status, "%s: %s", command, stderr)
			continue
		}
		assert.Equal(t, exitUsage, status, command)
		assert.Contains(t, stderr, "the file holds shard 0/3 of a sweep", command)
		assert.Equal(t, shard, contentOf(t, "s0"), command)
	}

	require.NoError(t, save("s0", shard))
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	var out bytes.Buffer
	assert.Equal(t, exitBound, Run(ctx, strings.Fields(sweep+"-o json --shard 0/3 --to s0"), os.Stdin, &out, &out))
	assert.Equal(t, shard, contentOf(t, "s0"), "an interrupted run does not replace the finished shard")
}

func TestSweepAnswersFirst(t *testing.T) {
	inDirectory(t, good)
	for flags, want := range map[string]string{
		"--runs 30 --do succeed":                "100% of 30 runs completed (95% confidence interval: 88% to 100%).\n\n",
		"--runs 3 --do fail --vary limit=0,1":   "0% of the runs completed, with every setting that was run.\nRuns that did not complete: 6 BackoffLimitExceeded.\n",
		"--runs 3 --do fail --vary failure=0,1": "Completion ranges from 0% (failure=1) to 100% (failure=0).\n",
	} {
		_, stdout, stderr := invoke(strings.Fields("sweep in.yaml " + flags)...)
		assert.True(t, strings.HasPrefix(stdout, want), stdout+stderr)
		assert.Contains(t, stdout, "(-o wide shows ")
		_, stdout, _ = invoke(strings.Fields("sweep in.yaml -o wide " + flags)...)
		assert.Contains(t, stdout, "WASTED P50")
	}
}

// The table names the worst runs with a command that does the same again.
func TestSweepReplays(t *testing.T) {
	inDirectory(t, flakyGood)
	status, stdout, stderr := invoke("sweep", "--runs", "200", "--vary", "backoffLimit=1", "--vary", "failure=0.7", "in.yaml")
	require.Zero(t, status, stderr)
	_, lines, found := strings.Cut(stdout, "The worst runs:\n")
	require.True(t, found, stdout)
	replayed := 0
	for line := range strings.Lines(lines) {
		_, command, _ := strings.Cut(line, ": jobsim ")
		status, stdout, stderr := invoke(strings.Fields(command)...)
		require.Equal(t, exitFailed, status, stderr)
		took, _, _ := strings.Cut(strings.TrimPrefix(line, "BackoffLimitExceeded after "), ":")
		assert.Contains(t, stdout, "# "+took+" later")
		replayed++
	}
	assert.Equal(t, 3, replayed)
}

// The command for an unfinished run has one time limit, whatever the other arguments contain.
func TestSweepReplaysUnfinishedRuns(t *testing.T) {
	for args, want := range map[string]string{
		"in.yaml":                "--until 8760h0m0s --seed 7 in.yaml",
		"wait--until.yaml":       "--until 8760h0m0s --seed 7 wait--until.yaml",
		"'a --until b.yaml'":     "--until 8760h0m0s --seed 7 'a --until b.yaml'",
		"--until 1h0m0s in.yaml": "--seed 7 --until 1h0m0s in.yaml",
	} {
		got := replay(&sweep.Result{Replay: args}, sweep.Point{}, sweep.Ran{End: sweep.EndUnfinished, Seed: 7})
		assert.Equal(t, "jobsim run "+want, got)
	}
}

// flakyNightly is a CronJob of which each Job does as flakyGood does.
var flakyNightly = nightly + "---\napiVersion: jobsim.dev/v1alpha1\nkind: Workload\nrules: [{job: nightly-*, run: 50% succeed after 2s else fail after 3s}]\n"

// What is about one Job takes one of a CronJob, and says so.
func TestOneJobOfACronJob(t *testing.T) {
	inDirectory(t, flakyNightly)
	const said = "Warning: cronjob nightly: simulating one Job from its spec.jobTemplate; the schedule is ignored\n"
	status, stdout, stderr := invoke("sweep", "-q", "--runs", "100", "--vary", "backoffLimit=0", "in.yaml", "--job", "nightly")
	require.Zero(t, status, stderr)
	assert.Equal(t, said, stderr)
	_, command, found := strings.Cut(stdout, "BackoffLimitExceeded after 4s: jobsim ")
	require.True(t, found, stdout)
	command, _, _ = strings.Cut(command, "\n")
	status, stdout, stderr = invoke(strings.Fields(command)...)
	assert.Equal(t, exitFailed, status, stderr)
	assert.Contains(t, stdout, "job.batch/nightly-29453760 created")
	assert.Contains(t, stdout, "# 4s later")

	status, stdout, stderr = invoke("choose", "-q", "--want", "0.9", "in.yaml")
	require.Zero(t, status, stderr)
	assert.Equal(t, said, stderr)
	assert.Contains(t, stdout, "\n  backoffLimit: 3\n")
	assert.Contains(t, stdout, "Set these fields in spec.jobTemplate.spec:")

	status, stdout, stderr = invoke("bounds", "in.yaml")
	require.Zero(t, status, stderr)
	assert.Equal(t, said, stderr)
	assert.Contains(t, stdout, "Each run lasts 2s to 3s and succeeds or fails.")
}

// A run that has no end is said to take long before the sweep begins.
func TestSweepOfWhatDoesNotEnd(t *testing.T) {
	slow.Test(t)
	status, stdout, stderr := invoke("sweep", "-q", "--runs", "1", "--until", "1h", "../../examples/manifests/pi-2016.yaml")
	require.Zero(t, status, stderr)
	assert.NotContains(t, stderr, "runs may be slow")
	assert.Contains(t, stdout, "Unfinished after 1h0m0s")
	ctx, cancel := context.WithCancel(t.Context())
	var out bytes.Buffer
	warned := writerFunc(func(p []byte) (int, error) {
		out.Write(p)
		cancel()
		return len(p), nil
	})
	status = Run(ctx, []string{"sweep", "../../examples/manifests/pi-2016.yaml"}, os.Stdin, &bytes.Buffer{}, warned)
	assert.Equal(t, exitBound, status)
	assert.Contains(t, out.String(), "Warning: runs may be slow: the first run is unfinished after 200000 steps (")
}

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(p []byte) (int, error) { return f(p) }

// The manifest that runs the shards on a cluster has as many indexes as it asks for
// parts, runs here, and its arguments are those of the program.
func TestSweepManifest(t *testing.T) {
	in, err := load.Files("../../examples/manifests/sweep.yaml")
	require.NoError(t, err)
	j := in.Objects[0].(*job.Job)
	for index := range *j.Spec.Completions {
		var args []string
		for _, arg := range j.Spec.Template.Spec.Containers[0].Args[1:] {
			args = append(args, strings.ReplaceAll(arg, "$(JOB_COMPLETION_INDEX)", fmt.Sprint(index)))
		}
		var o sweepOptions
		cmd := &cobra.Command{}
		o.define(cmd)
		require.NoError(t, cmd.ParseFlags(args))
		assert.Equal(t, int64(index), o.sweep.Shard)
		assert.Equal(t, int64(*j.Spec.Completions), o.sweep.Shards)
		assert.Equal(t, fmt.Sprintf("/results/shard-%d.json", index), o.to)
	}
	status, _, stderr := invoke("run", "../../examples/manifests/sweep.yaml")
	assert.Equal(t, exitComplete, status, stderr)
	status, stdout, stderr := invoke("lint", "../../examples/manifests/sweep.yaml")
	assert.Zero(t, status, stdout+stderr)
}

// A setting of the probability counts also where a default is assumed.
func TestSetFailure(t *testing.T) {
	inDirectory(t, good)
	status, _, stderr := invoke("run", "--set", "failure=1", "in.yaml")
	assert.Equal(t, exitFailed, status, stderr)
	status, _, stderr = invoke("run", "--set", "failure=0", "in.yaml")
	assert.Equal(t, exitComplete, status, stderr)
}

func TestSweepRefusals(t *testing.T) {
	inDirectory(t, flakyGood)
	require.NoError(t, os.WriteFile("bad.json", []byte("{}"), 0o600))
	for _, c := range []struct {
		args string
		want string
	}{
		{"sweep", "no FILE given"},
		{"sweep in.yaml --vary limit=5..1", "a range must be ascending"},
		{"sweep in.yaml --vary limits=1..5", `unknown field "spec.limits"`},
		{"sweep in.yaml --vary failure=1.5", `invalid probability "1.5"`},
		{"sweep in.yaml --runs 0", "runs: Invalid value: 0"},
		{"sweep in.yaml --shard 3/3", "must be I/N with I from 0 to N-1"},
		{"sweep in.yaml --shard x", "must be I/N with I from 0 to N-1"},
		{"sweep in.yaml --workers -1", "workers: Invalid value: -1"},
		{"sweep in.yaml --until -1s", "--until: Invalid value"},
		{"sweep in.yaml -o xml", `-o, --output: Unsupported value: "xml"`},
		{"sweep in.yaml --to none/out.json", "none"},
		{"sweep in.yaml --to .", "is not a regular file"},
		{"sweep none.yaml", "none.yaml"},
		{"sweep in.yaml --job other --vary backoffLimit=1", "there is no Job other"},
		{"merge", "no SHARD given"},
		{"merge none.json", "none.json"},
		{"merge bad.json", "bad.json: apiVersion"},
		{"merge in.yaml", "in.yaml: "},
		{"run in.yaml --set backoffLimit", "must be FIELD=VALUE"},
		{"run in.yaml --set backofLimit=3", `unknown field "spec.backofLimit"`},
	} {
		status, stdout, stderr := invoke(strings.Fields(c.args)...)
		assert.Equal(t, exitUsage, status, c.args)
		assert.Empty(t, stdout, c.args)
		assert.Contains(t, stderr, c.want, c.args)
	}
	left, err := filepath.Glob("*")
	require.NoError(t, err)
	hidden, err := filepath.Glob(".*")
	require.NoError(t, err)
	assert.Equal(t, []string{"bad.json", "in.yaml"}, left)
	assert.Empty(t, hidden, "nothing partial is left behind")
}

// An interrupt writes what is counted by then, and says so.
func TestSweepIsInterrupted(t *testing.T) {
	inDirectory(t, flakyGood)
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	var stdout, stderr bytes.Buffer
	status := Run(ctx, []string{"sweep", "in.yaml", "--runs", "100000000", "--to", "out.txt"}, os.Stdin, &stdout, &stderr)
	assert.Equal(t, exitBound, status, stderr.String())
	assert.Contains(t, stderr.String(), "interrupted")
	text, err := os.ReadFile("out.txt")
	require.NoError(t, err)
	assert.Contains(t, string(text), "seed 0 (interrupted)")
}

func TestProgressLine(t *testing.T) {
	assert.Equal(t, "2500 of 10000 runs (25%), 500 a second, 15s left", progressLine(2500, 10_000, 5*time.Second))
	assert.Equal(t, "3 of 10000 runs (0%), one in 14s, 38h52m38s left", progressLine(3, 10_000, 42*time.Second))
	assert.Equal(t, "0 of 10000 runs (0%) after 4s", progressLine(0, 10_000, 4*time.Second))
}

// Where one sweep follows another, each has its own rate and time left.
func TestProgressBeginsAnew(t *testing.T) {
	silent := progressEvery
	progressEvery = 0
	defer func() { progressEvery = silent }()
	var stderr bytes.Buffer
	p := newProgress(&environment{stderr: &stderr}, "trying a limit: ")
	p.began = p.began.Add(-time.Hour)
	p.report(5000, 10_000)
	assert.Regexp(t, `^trying a limit: 5000 of 10000 runs \(50%\), 1 a second, 1h0m0s left\n$`, stderr.String())
	p.report(1, 1000)
	assert.WithinDuration(t, time.Now(), p.began, time.Minute)
}

func TestQuote(t *testing.T) {
	assert.Equal(t, "a.yaml", quote("a.yaml"))
	assert.Equal(t, `'it'\''s here.yaml'`, quote("it's here.yaml"))
	assert.Equal(t, "''", quote(""))
}
