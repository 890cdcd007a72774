package whatifcmd_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

// withTwoLimits returns an Indexed Job of four indexes.
func withTwoLimits(parallelism, total, perIndex int) string {
	const fields = "completionMode: Indexed, completions: 4, parallelism: %d, backoffLimit: %d, backoffLimitPerIndex: %d, "
	return clitest.PayJob(fmt.Sprintf(fields, parallelism, total, perIndex))
}

func TestAdviceNamesTheLimitThatIsUsedUp(t *testing.T) {
	const total, perIndex = `backoffLimit\b`, "PerIndex"
	for name, c := range map[string]struct{ manifest, only, want, not string }{
		"the indexes share backoffLimit": {manifest: withTwoLimits(4, 3, 1), only: "drain", want: "backoffLimit is 3.*spec.backoffLimit: 8", not: perIndex},
		"an outage of all indexes":       {manifest: withTwoLimits(4, 6, 2), only: "dependency", want: "its backoffLimit of 6", not: perIndex},
		"restarts": {
			manifest: strings.Replace(withTwoLimits(1, 3, 1), "Never", "OnFailure", 1),
			only:     "dependency",
			want:     "its backoffLimit of 3.*spec.backoffLimit: 8",
			not:      perIndex,
		},

		"no retry for an index": {manifest: withTwoLimits(4, 3, 0), only: "fail", want: "spec.backoffLimitPerIndex: 1", not: total},
		"an ample backoffLimit": {manifest: withTwoLimits(4, 100, 1), only: "dependency", want: "spec.backoffLimitPerIndex: 6", not: total},
		"an index fails first": { // the Job then ends with BackoffLimitExceeded
			manifest: withTwoLimits(1, 5, 1),
			only:     "dependency",
			want:     "fails: BackoffLimitExceeded.*spec.backoffLimitPerIndex: 6",
			not:      total,
		},
	} {
		t.Run(name, func(t *testing.T) {
			_, stdout, stderr := clitest.OnFile(t, c.manifest, "whatif", "--all", "--only", c.only, "--do", "succeed after 1m")
			assert.Regexp(t, c.want, unwrapped(stdout), stderr)
			assert.NotRegexp(t, c.not, unwrapped(stdout))
		})
	}
}

func TestTheDiffRaisesEachLimitThatNeedsIt(t *testing.T) {
	for name, c := range map[string]struct {
		manifest, flags string
		raisesPerIndex  bool
	}{
		"only backoffLimit": {manifest: withTwoLimits(4, 3, 1), flags: "--only drain,oom --fail-on serious"},
		"both limits":       {manifest: withTwoLimits(4, 1, 0), flags: "--only drain,oom --fail-on serious", raisesPerIndex: true},
	} {
		t.Run(name, func(t *testing.T) {
			clitest.InDirectory(t, c.manifest)
			gate := append(strings.Fields("whatif in.yaml "+c.flags), "--do", "succeed after 1m")
			_, diff, stderr := clitest.Invoke(append(gate, "-o", "diff")...)
			assert.Contains(t, stderr, "spec.backoffLimit:")
			assert.Equal(t, c.raisesPerIndex, strings.Contains(stderr, "spec.backoffLimitPerIndex:"), stderr)
			applyDiff(t, diff)
			status, stdout, _ := clitest.Invoke(gate...)
			assert.Zero(t, status, stdout)
		})
	}
}
