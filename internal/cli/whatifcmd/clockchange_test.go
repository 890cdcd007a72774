package whatifcmd_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/dev/slow"
)

// A nightly describes a CronJob whose run at 02:00 is repeated when summer time ends.
type nightly struct {
	zone, hours, policy, runTime string
	cronSpec, jobSpec            string // further fields, each followed by a comma
}

func (n nightly) String() string {
	const format = `{apiVersion: batch/v1, kind: CronJob, metadata: {name: backup, annotations: {jobsim.dev/run-time: %s}},
  spec: {schedule: "0 %s * * *", timeZone: %s, concurrencyPolicy: %s, %s jobTemplate: {spec: {%s %s}}}}
`
	return fmt.Sprintf(format, n.runTime, n.hours, n.zone, n.policy, n.cronSpec, n.jobSpec, clitest.PayPod)
}

func TestARepeatedTimeCountsOnceUnderForbid(t *testing.T) {
	usual := nightly{
		zone: "Europe/Berlin", hours: "2", policy: "Forbid", runTime: "90m",
		cronSpec: "startingDeadlineSeconds: 600,", jobSpec: "activeDeadlineSeconds: 14400,",
	}
	twice, allow, replace, long, tight := usual, usual, usual, usual, usual
	twice.hours, allow.policy, replace.policy = "2,3", "Allow", "Replace"
	long.runTime, long.cronSpec, long.jobSpec = "10h", "", "activeDeadlineSeconds: 108000,"
	tight.runTime, tight.jobSpec = "50m", "activeDeadlineSeconds: 3600,"
	for name, c := range map[string]struct {
		input      nightly
		args       []string
		wantStatus int
		want       string // a regular expression
	}{
		"lint":          {input: usual, args: []string{"lint"}, want: `0 errors and 1 note(?s).*clock-change`},
		"whatif":        {input: usual, args: []string{"whatif", "--only", "oom"}, want: `no serious weakness`},
		"cron":          {input: usual, args: []string{"cron"}, want: `364 Run, 1 Forbidden, 1 LeftOut`},
		"a long run":    {input: long, args: []string{"whatif", "--fail-on", "critical"}, want: `no serious weakness`},
		"twice, lint":   {input: twice, args: []string{"lint"}, wantStatus: 1, want: `forbid-starves`},
		"twice, whatif": {input: twice, args: []string{"whatif", "--only", "oom", "-o", "json"}, want: `skipsRuns`},
		"Allow":         {input: allow, args: []string{"whatif", "--only", "oom"}, want: `pods overlap`},
		"Replace":       {input: replace, args: []string{"whatif", "--only", "oom"}, want: `is deleted unfinished(?s).*includes\s+a\s+clock\s+change`},
		"choose": {
			input: tight, args: []string{"choose", "-q", "--want", "0.99", "--do", "5% fail after 10m else succeed after 40m..70m"},
			want: `Set these fields(?s).*activeDeadlineSeconds: \d{5}\n`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			status, stdout, stderr := clitest.OnFile(t, c.input.String(), c.args...)
			assert.Equal(t, c.wantStatus, status, stderr)
			assert.Regexp(t, c.want, stdout)
		})
	}
}

// The run at 02:00 never has a shorter gap than in UTC: a clock change skips it in spring, and repeats it in autumn.
func TestUnderForbidTheZoneOfARepeatedTimeChangesNoVerdict(t *testing.T) {
	slow.Test(t)
	finding := regexp.MustCompile(`(?m)^::(\w+) .*%3A ([\w-]+)::`)
	verdicts := func(n nightly) (found []string) {
		for _, command := range []string{"lint --ignore clock-change", "whatif --only hang,oom --fail-on serious"} {
			_, stdout, _ := clitest.OnFile(t, n.String(), strings.Fields(command+" -o github")...)
			for _, m := range finding.FindAllStringSubmatch(stdout, -1) {
				found = append(found, m[1]+" "+m[2])
			}
		}
		return found
	}
	hasFinding := false
	for seed := range uint64(30) {
		r := rand.New(rand.NewPCG(seed, 0))
		n := nightly{
			zone: "Etc/UTC", hours: "2", policy: "Forbid", runTime: pick(r, "5m", "55m", "90m", "10h", "20h", "30h"),
			cronSpec: pick(r, "", "startingDeadlineSeconds: 600,"),
			jobSpec:  pick(r, "", "activeDeadlineSeconds: 3600,", "activeDeadlineSeconds: 80000,", "activeDeadlineSeconds: 108000,"),
		}
		want := verdicts(n)
		hasFinding = hasFinding || len(want) > 0
		n.zone = "Europe/Berlin"
		assert.Equal(t, want, verdicts(n), "%s", n)
	}
	assert.True(t, hasFinding)
}
