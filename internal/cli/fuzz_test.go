package cli_test

import (
	"bytes"
	"context"
	"regexp"
	"strings"
	"testing"
	"time"
	"unicode"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli"
	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
)

const everyFiveMinutes = "apiVersion: batch/v1\nkind: CronJob\nmetadata: {name: c}\nspec:\n  schedule: '*/5 * * * *'\n  timeZone: Europe/Berlin\n  jobTemplate:\n    spec:\n      template:\n        spec: {restartPolicy: Never, containers: [{name: a, image: b}]}\n"

// FuzzProgram runs jobsim with arbitrary flags and file contents. The exit status must be at most 3, and statuses 2 and
// 3 must come with a message. Standard error must have no control characters except newlines and tabs.
func FuzzProgram(f *testing.F) {
	const hang = "---\napiVersion: jobsim.dev/v1alpha1\nkind: Workload\nrules: [{run: hang}]\n"
	f.Add("--do fail --show pods,logs", clitest.GoodJob)
	f.Add("-o watch --until 2h --seed 7", clitest.GoodJob+hang)
	f.Add("-- kubectl describe jobs", strings.Replace(clitest.GoodJob, "backoffLimit: 0", "completions: 3\n  parallelism: 2", 1))
	f.Add("--set backoffLimit=3 --set failure=0.5 -w", clitest.GoodJob)
	f.Add("--start 2026-03-29T00:59:00Z --max-steps 500 -o yaml", everyFiveMinutes)
	f.Add("-- annotate job/pi a=b", strings.Replace(clitest.GoodJob, "name: pi", "name: pi, annotations: {a: "+forged+"}", 1))
	f.Add("sweep --runs 20 --vary backoffLimit=0..4/2 --shard 1/3 -o csv --do fail", "")
	f.Add("choose --want 0.5 --runs 20 --max-limit 3 -o json", "")
	f.Add("bounds --run 1s..2s -o json", "")
	f.Add("lint --job pi", "")
	f.Add("cron --start 2026-03-29T00:59:00Z -o wide", "")
	_, shard, _ := clitest.Invoke("sweep", "../../examples/manifests/flaky.yaml", "--runs=4", "--vary=backoffLimit=0,1", "-o", "json")
	f.Add("merge -o svg", shard)
	f.Fuzz(func(t *testing.T, flags, file string) {
		if strings.ContainsAny(noPaths.ReplaceAllString(flags, ""), `/\`) || parent.MatchString(flags) {
			t.Skip() // The flags might name a file outside the test's directory.
		}
		args, file := commandLine(strings.Fields(flags), file)
		clitest.InDirectory(t, file)
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		defer cancel()
		var stdout, stderr bytes.Buffer
		status := cli.Run(ctx, args, strings.NewReader(""), &stdout, &stderr)
		assert.LessOrEqual(t, status, cmdutil.ExitBound)
		assert.True(t, status < cmdutil.ExitUsage || stderr.Len() > 0, "status %d without a reason", status)
		assert.Negative(t, strings.IndexFunc(stderr.String(), func(r rune) bool { return unicode.IsControl(r) && r != '\n' && r != '\t' }))
		assert.NotContains(t, stderr.String(), "\nerror: forged")
	})
}

// These patterns help to detect file paths in fuzzed flags. noPaths matches harmless slashes, as in job/pi or 1/3.
// parent matches ".." unless it is part of a range such as 0..4.
var (
	noPaths = regexp.MustCompile(`(job|pod|\d)/`)
	parent  = regexp.MustCompile(`\.\.(\D|$)`)
)

// commandLine turns fuzzed input into jobsim's arguments and the content of in.yaml. It uses "jobsim run" unless the
// first word is one of the subcommands below. Subcommands that could simulate for too long get a small fixed manifest.
func commandLine(words []string, file string) (args []string, in string) {
	if len(words) > 0 {
		switch args := append([]string{words[0], "in.yaml"}, words[1:]...); words[0] {
		case "merge":
			return args, file
		case "sweep", "choose", "bounds", "lint":
			return args, clitest.GoodJob
		case "cron":
			return append(args, "--for=2h"), everyFiveMinutes
		}
	}
	return append([]string{"run", "-f", "in.yaml", "--max-steps=5000", "--max-bytes=20000000"}, words...), file
}
