package cli

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	sh "mvdan.cc/sh/v3/shell"

	"github.com/jobsim/jobsim/internal/dev/cputime"
)

// unwrapped returns the text with single spaces in place of line breaks and alignment.
func unwrapped(text string) string { return strings.Join(strings.Fields(text), " ") }

func TestWhatifAdvice(t *testing.T) {
	t.Chdir("testdata/advice")
	for _, c := range []struct {
		args      string
		status    int
		want, not string
	}{
		{"guessed-deadline --only hang --all", 0, "activeDeadlineSeconds well above the longest run. To get a number", `Seconds: \d`},
		{"guessed-deadline --only hang -o json", 0, `"advice":`, `"proposals"|"patch"`},
		{"export/input.json --only hang --all", 0, "A run takes up to 1h10m.*activeDeadlineSeconds: 18000", "backup-29970840|deleted unfinished"},
		{"replace-proposed --only hang,node-gone", 0, "CronJob default/mirror", "Replace"},
		{"once-means-never --only drain,node-gone --all", 0, "Policy: Failed Cost: .* While a node is lost, no replacement starts", ""},
		{"once-means-never --only drain,node-gone -o json", 0, `"lessWork", "failures": \[ "node-gone"`, `"workRepeated", "failures": \[[^]]*node-gone`},
		{"lose-node-long-run/job.yaml --only lose-node", 0, "backoffLimit: 2", "podReplacementPolicy"},
		{"lose-node-long-run/deadline.yaml --only lose-node", 0, "Raise spec.activeDeadlineSeconds", `Seconds: \d`},
		{"false-but --only hang,bad-image --do 'succeed after 2m' -o json", 0, `"proposals"`, `"consequence": "runsSkipped"`},
		{"monthly --only hang,bad-image --all", 0, "hangs never ends.* pulled never ends", "has not ended"},
		{"hidden-proposal --only drain,cron-down,hang --all", 0, "Set spec.*backoffLimit: 2.*podFailurePolicy.*startingDeadlineSeconds: 900", "more; see"},
		{"too-slow --do 'succeed after 61m'", 0, "activeDeadlineSeconds: 15600", ""},
		{"-R same-name --only hang --all", 0, "production/job.yaml:1.*same-name/staging/job.yaml:1", ""},
		{"-R same-name --only hang --exclude staging", 0, `Job default/seed \(same-name/production`, ""},
		{"one-bad-file --only hang", 2, "Job default/seed .* has no serious weakness.*pod.yaml.*name", ""},
		{"two-namespaces --only drain", 0, "fails the run. .fewRetries, 1 Job. two-namespaces/jobs.yaml:.. Job blue/seed", "red/seed"},
		{"two-namespaces --only drain --job blue/seed", 0, "Job blue/seed", "red/seed"},
		{"pile-up --only bad-image-all", 0, "If no run can pull its image, .* 288 a day", ""},
		{"pdb-blocks-drain --only drain", 0, "PodDisruptionBudget shop selects the Job's pods", ""},
		{"late-dependency --only dependency --all", 0, "uses up its backoffLimit of 3. Change: spec.backoffLimit: 6", ""},
		{"helper-container --only no-exit --all", 0, "the Job never ends.*native sidecar", ""},
		{"sigterm-exit-zero/job.yaml sigterm-exit-zero/term.yaml --only drain --require completes", 1, "work unfinished", ""},
	} {
		args, err := sh.Fields("whatif "+c.args, nil)
		require.NoError(t, err)
		status, stdout, stderr := invoke(args...)
		assert.Equal(t, c.status, status, "%s\n%s", c.args, stderr)
		assert.Regexp(t, c.want, unwrapped(stdout+stderr), c.args)
		if c.not != "" {
			assert.NotRegexp(t, c.not, unwrapped(stdout), c.args)
		}
		pasteCommands(t, stdout)
	}
}

func TestWhatifTakesTheAnnotatedRunTime(t *testing.T) {
	const note = "annotations: {jobsim.dev/run-time: 40m}"
	archive := strings.Replace(readText(t, "testdata/advice/guessed-deadline/cronjob.yaml"), "name: archive", "name: archive\n  "+note, 1)
	report := strings.Replace(readText(t, "testdata/advice/init/job.yaml"), "name: report", "name: report, "+note, 1)
	assert.Equal(t, "spec.jobTemplate.spec.activeDeadlineSeconds: 10800", whatifReports(t, archive, "--only", "hang")[0].Proposals[0].Change)
	assert.Regexp(t, `^completes after 40m\d+s`, whatifReports(t, report, "--only", "restart")[0].Cases[0].Summary)
}

func TestWhatifDiffMeetsTheRequirements(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	known := strings.Replace(payJob("backoffLimit: 0, "), "name: pay", "name: known, annotations: {jobsim.dev/run-time: 5m}", 1)
	inDirectory(t, known+"---\n"+payJob("backoffLimit: 0, "))
	flags := []string{"whatif", "in.yaml", "--only", "oom,hang", "--require", "completes,ends"}
	status, diff, costs := invoke(append(flags, "-o", "diff")...)
	assert.Equal(t, 1, status)
	assert.Regexp(t, "activeDeadlineSeconds: 2400 .*backoffLimit: 2 .*safe to repeat.*default/pay: not fixed", unwrapped(costs))
	apply := exec.Command("git", "apply")
	apply.Stdin = strings.NewReader(diff)
	output, err := apply.CombinedOutput()
	require.NoError(t, err, "%s\n%s", output, diff)
	status, stdout, _ := invoke(append(flags, "--job", "known")...)
	assert.Zero(t, status, stdout)
}

func TestWhatifDiffNamesEachFileOnceByItsRealPath(t *testing.T) {
	inDirectory(t, payJob("backoffLimit: 0, "))
	require.NoError(t, os.Mkdir("prod", 0o700))
	if err := os.Symlink("../in.yaml", "prod/link.yaml"); err != nil {
		t.Skip(err)
	}
	flags := []string{"whatif", "--only", "oom", "--require", "completes", "-o", "diff"}
	status, want, stderr := invoke(append(flags, "in.yaml")...)
	require.Zero(t, status, stderr)
	require.Contains(t, want, "--- a/in.yaml\n")
	for _, files := range []string{"prod/link.yaml", "-R ."} {
		status, diff, stderr := invoke(append(flags, strings.Fields(files)...)...)
		assert.Zero(t, status, stderr)
		assert.Equal(t, want, diff, files)
		assert.NotContains(t, stderr, "outside")
	}
	t.Chdir("prod")
	_, _, stderr = invoke(append(flags, "link.yaml")...)
	assert.Contains(t, stderr, "outside the working directory")
}

func TestWhatifNamesTheCaseThatBreaksAStep(t *testing.T) {
	withStep := func(target string) string {
		return payJob("") + "---\n{apiVersion: jobsim.dev/v1alpha1, kind: Cluster, names: numbered, steps: [{at: 1m, evict: " + target + "}]}\n"
	}
	inDirectory(t, withStep("pod/pay-00001"))
	status, _, stderr := invoke("whatif", "in.yaml", "--only", "fail,delete")
	assert.Equal(t, 2, status)
	assert.Regexp(t, `Job default/pay, case delete@\S+: at 1m0s: in.yaml:6: .*not found.*job/NAME.*--skip delete`, unwrapped(stderr))

	// Both ways out work.
	status, _, stderr = invoke("whatif", "in.yaml", "--only", "fail,delete", "--skip", "delete")
	assert.Zero(t, status, stderr)
	inDirectory(t, withStep("job/pay"))
	status, _, stderr = invoke("whatif", "in.yaml", "--only", "fail,delete")
	assert.Zero(t, status, stderr)
}

func TestWhatifOfALiveCluster(t *testing.T) {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	command := NewLiveWhatif(flags)
	require.NoError(t, flags.Parse([]string{"--only", "hang"}))
	var out bytes.Buffer
	status := command.Run(t.Context(), []byte(readText(t, "testdata/advice/export/input.json")), "cronjob/backup", []string{"--context=prod"}, &out, &out)
	assert.Zero(t, status)
	assert.Regexp(t, "up to 1h10m.*kubectl jobsim whatif cronjob/backup -n db --context=prod", unwrapped(out.String()))
}

// BenchmarkWhatifOfTwins reports the processor time for 100 Jobs that differ only in names and images,
// as a multiple of the time for one.
func BenchmarkWhatifOfTwins(b *testing.B) {
	b.Chdir(b.TempDir())
	var many strings.Builder
	for i := range 100 {
		many.WriteString(strings.NewReplacer("pay", fmt.Sprint("pay-", i), "image: x", fmt.Sprint("image: x", i)).Replace(payJob("")) + "---\n")
	}
	require.NoError(b, os.WriteFile("one.yaml", []byte(payJob("")), 0o600))
	require.NoError(b, os.WriteFile("many.yaml", []byte(many.String()), 0o600))
	used := map[string]time.Duration{}
	for b.Loop() {
		for _, file := range []string{"one.yaml", "many.yaml"} {
			before := cputime.Used()
			status, _, stderr := invoke("whatif", file)
			require.Zero(b, status, stderr)
			used[file] += cputime.Used() - before
		}
	}
	b.ReportMetric(float64(used["many.yaml"])/float64(used["one.yaml"]), "times-one-Job")
}

func TestTheFirstRetryStatesItsOverlap(t *testing.T) {
	for fields, overlaps := range map[string]bool{"": true, "podReplacementPolicy: Failed, ": false} {
		inDirectory(t, payJob("backoffLimit: 0, "+fields))
		_, _, stderr := invoke("whatif", "in.yaml", "--only", "oom", "--require", "completes", "-o", "diff")
		assert.Contains(t, stderr, "backoffLimit: 2")
		assert.Equal(t, overlaps, strings.Contains(strings.Join(strings.Fields(stderr), " "), "Two pods may then run at once"), stderr)
	}
}

func TestAnEmptyDiffIsExplained(t *testing.T) {
	inDirectory(t, payJob(""))
	status, stdout, stderr := invoke("whatif", "in.yaml", "--only", "oom", "--require", "completes", "-o", "diff")
	assert.Zero(t, status)
	assert.Empty(t, stdout)
	assert.Contains(t, stderr, "The diff is empty")
}
