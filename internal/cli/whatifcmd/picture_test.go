package whatifcmd_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestTimelineOfACaseAgreesWithItsText(t *testing.T) {
	const deadline, noRetries = "activeDeadlineSeconds: 150,", "backoffLimit: 0,"
	const axisOfASecond, causeFirst = `0s 500ms 1s │`, `1s \S+ Pod \S+ was disrupted: .* 1s \S+ The Job failed`
	for name, test := range map[string]struct {
		spec, do, failure string
		want              []string
		unwanted          string
	}{
		"work that is done twice": {
			do:       "fail x3 after 10s, succeed after 10s",
			failure:  "node-gone@1m41s:pod=4",
			want:     []string{"1 pod exited unseen", `█✓◌ ▞+ @A exited unseen`, "◌ an exit that is unseen"},
			unwanted: "a run that has not ended|NoExecute taint", // the three earlier pods had ended, so nothing disrupted them
		},
		"an unseen exit before the deadline": {
			spec:     deadline,
			do:       "fail after 30s",
			failure:  "node-gone@1s",
			want:     []string{`exited unseen \(2m\) and running containers \(30s\)`, `█✗◌ ▞+ exited unseen`, "The deadline passed.* was disrupted"},
			unwanted: "a run that has not ended",
		},
		"an unseen exit after the deadline": {
			spec:    deadline,
			do:      "fail after 3m",
			failure: "node-gone@1s",
			want:    []string{"The whole time was spent running containers", "exited unseen"},
		},
		"a run that hangs on a lost node": {
			spec:     deadline,
			do:       "hang",
			failure:  "node-gone@1s",
			want:     []string{"The whole time was spent running containers", "a run that has not ended"},
			unwanted: "unseen",
		},
		"a node that returns": {
			spec:     deadline,
			do:       "fail after 30s",
			failure:  "lose-node@1s",
			want:     []string{`running containers \(30s\)`, `█✗◌ .*failed, exit 1`},
			unwanted: "exited unseen",
		},
		"a drain":     {spec: noRetries, do: "succeed after 5m", failure: "drain@1s", want: []string{axisOfASecond, causeFirst}},
		"a spot node": {spec: noRetries, do: "succeed after 5m", failure: "preempt@1s", want: []string{axisOfASecond, causeFirst}},
		"an eviction": {spec: noRetries, do: "succeed after 5m", failure: "evict@1s", want: []string{axisOfASecond, causeFirst}},
	} {
		t.Run(name, func(t *testing.T) {
			_, stdout, stderr := clitest.OnFile(t, clitest.JobWith(test.spec, "", ""), "whatif", "--do", test.do, "--case", test.failure)
			text := strings.Join(strings.Fields(stdout), " ")
			for _, want := range test.want {
				assert.Regexp(t, want, text, stderr)
			}
			if test.unwanted != "" {
				assert.NotRegexp(t, test.unwanted, text)
			}
		})
	}
}
