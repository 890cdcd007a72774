package cli_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/sim/lint"
)

// A Job that works, and that no single failure harms, gets a note instead of an error.
func TestLintPassesAWorkingJob(t *testing.T) {
	const halfAnHour = "annotations: {jobsim.dev/run-time: 30m},"
	twiceTheRun := sample{metadata: halfAnHour, spec: "activeDeadlineSeconds: 3600,"}
	workload := func(rule string) sample {
		s := twiceTheRun
		s.others = "---\n{apiVersion: jobsim.dev/v1alpha1, kind: Workload, rules: [{" + rule + "}]}\n"
		return s
	}
	for name, c := range map[string]struct {
		sample
		limit, flags string
		note         lint.Rule
	}{
		"the default limit in ten minutes": {sample: sample{spec: "activeDeadlineSeconds: 600,"}, limit: "6", note: lint.LimitUnreachable},
		"the example of Kubernetes":        {sample: sample{spec: "activeDeadlineSeconds: 100,"}, limit: "5", note: lint.LimitUnreachable},
		"a success without a time":         {sample: twiceTheRun, limit: "3", flags: "--do succeed", note: lint.DeadlineTooShort},
		"a success with a time":            {sample: workload("run: succeed after 30m"), limit: "3", note: lint.DeadlineTooShort},
		"only a response to SIGTERM":       {sample: workload("run: {onTerm: {exitCode: 143}}"), limit: "3", note: lint.DeadlineTooShort},
		"restarts that do not count": {
			sample: sample{spec: "completionMode: Indexed, completions: 2, backoffLimitPerIndex: 1,", onFailure: true},
			limit:  "6", flags: "--ignore logs-vanish", note: lint.UncountedLimit,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			c.write(t, "backoffLimit: 1", "backoffLimit: "+c.limit)
			status, output := outcomeOf("lint in.yaml " + c.flags)
			assert.Zero(t, status, output)
			assert.Contains(t, output, "note: job default/pi: "+c.note)
			status, output = outcomeOf("lint in.yaml --fail-on note " + c.flags)
			assert.Equal(t, 1, status, output)
		})
	}

	t.Run("a deadline below the run time", func(t *testing.T) {
		t.Chdir(t.TempDir())
		twiceTheRun.write(t, "3600", "1700")
		for _, flags := range []string{"", "--do succeed"} {
			status, output := outcomeOf("lint in.yaml " + flags)
			assert.Equal(t, 1, status, output)
			assert.Contains(t, output, "error: job default/pi: deadline-too-short")
		}
	})
}

func TestLintIgnoreCountsOnEachTemplate(t *testing.T) {
	const vault = "vault.hashicorp.com/agent-inject: 'true',"
	for rule, s := range map[lint.Rule]sample{
		lint.TinyMemoryLimit: {container: tinyLimit},
		lint.MissingKey:      {container: misspeltKey, others: secretDB},
		lint.NeverExits:      {helpers: "{" + proxyV2 + " name: proxy}"},
		lint.InjectedSidecar: {podMetadata: "annotations: {" + vault + "},"},
	} {
		s.cron, s.spec = "concurrencyPolicy: Forbid,", "activeDeadlineSeconds: 600,"
		s.metadata = ignoring(lint.EitherDay) // the CronJob's own list must not replace a template's list
		t.Run(string(rule)+" on the Job template", func(t *testing.T) {
			t.Chdir(t.TempDir())
			s.write(t, "jobTemplate: {", "jobTemplate: {metadata: {"+ignoring(rule)+"}, ")
			assertAnswers(t, true, nil)
		})
		t.Run(string(rule)+" on the pod template", func(t *testing.T) {
			t.Chdir(t.TempDir())
			onPods := s
			onPods.podMetadata = ignoring(rule)
			if s.podMetadata != "" {
				onPods.podMetadata = strings.Replace(ignoring(rule), "{", "{"+vault, 1)
			}
			onPods.write(t)
			assertAnswers(t, true, nil)
		})
	}
}

func TestDeadlinesOfAJobAndItsPod(t *testing.T) {
	const failsJob = "podFailurePolicy: {rules: [{action: FailJob, onExitCodes: {operator: NotIn, values: [0]}}]},"
	for name, c := range map[string]struct {
		spec, podDeadline, do string
		want                  string
		keepsPod              bool
	}{
		"equal":                      {spec: "backoffLimit: 0,", podDeadline: "600", do: "hang", want: "DeadlineExceeded"},
		"equal, with a FailJob rule": {spec: failsJob, podDeadline: "600", do: "hang", want: "DeadlineExceeded"},
		"equal, with retries left":   {podDeadline: "600", do: "hang", want: "DeadlineExceeded"},
		"a longer one for the pod":   {spec: "backoffLimit: 0,", podDeadline: "601", do: "hang", want: "DeadlineExceeded"},
		"none for the pod":           {spec: "backoffLimit: 0,", podDeadline: "null", do: "hang", want: "DeadlineExceeded"},
		"a shorter one for the pod":  {spec: "backoffLimit: 0,", podDeadline: "580", do: "hang", want: "BackoffLimitExceeded", keepsPod: true},
		"none for the Job": {
			spec: "backoffLimit: 0, activeDeadlineSeconds: null,", podDeadline: "600", do: "hang", want: "BackoffLimitExceeded", keepsPod: true,
		},
		"an earlier failure": {spec: "backoffLimit: 0,", podDeadline: "600", do: "fail after 9m", want: "BackoffLimitExceeded", keepsPod: true},
		"an earlier success": {podDeadline: "600", do: "succeed after 9m", want: "Complete", keepsPod: true},
	} {
		t.Run(name, func(t *testing.T) {
			if !strings.Contains(c.spec, "activeDeadlineSeconds") {
				c.spec += "activeDeadlineSeconds: 600,"
			}
			clitest.InDirectory(t, strings.Replace(clitest.PayJob(c.spec), "restartPolicy:", "activeDeadlineSeconds: "+c.podDeadline+", restartPolicy:", 1))
			_, stdout, stderr := clitest.Invoke("run", "in.yaml", "--do", c.do)
			assert.Contains(t, stdout, c.want, stderr)
			assert.Equal(t, c.keepsPod, strings.Contains(stdout, "READY"), stdout)

			_, stdout, stderr = clitest.Invoke("sweep", "in.yaml", "--do", c.do, "--runs", "1", "-o", "json")
			assert.Contains(t, stdout, `"end": "`+c.want+`"`, stderr)
		})
	}
}
