package whatifcmd_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	"sigs.k8s.io/yaml"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/internal/whatif"
)

const failJobRule = "{action: FailJob, onExitCodes: {operator: NotIn, values: [1]}}"

var (
	advisedRule = regexp.MustCompile(`make (\{.*\}) the first rule`)
	fieldBlock  = regexp.MustCompile(`(?m)^  backoffLimit.*\n(?:  .*\n)*`)
)

// A proposedPatch is a JSON merge patch, and the kind of output that proposed it.
type proposedPatch struct {
	source string
	patch  []byte
}

func asJSON(t *testing.T, text string) []byte {
	data, err := yaml.YAMLToJSON([]byte(text))
	require.NoError(t, err, text)
	return data
}

// proposedPatches returns the patches of whatif, the rules in its advice, and the fields that choose prints.
func proposedPatches(t *testing.T, input sketch) (patches []proposedPatch) {
	addFields := func(source, fields string) {
		format := `{"spec": %s}`
		if input.schedule != "" {
			format = `{"spec": {"jobTemplate": {"spec": %s}}}`
		}
		patches = append(patches, proposedPatch{source, fmt.Appendf(nil, format, asJSON(t, fields))})
	}
	_, stdout, stderr := clitest.OnFile(t, input.String(), "whatif", "-o", "json", "--only", "drain,hang,fail-always,cron-down")
	var output struct {
		Jobs []struct {
			Proposals []whatif.Proposal
			Advice    []whatif.Advice
		}
	}
	require.NoError(t, json.Unmarshal([]byte(stdout), &output), stderr)
	for _, p := range output.Jobs[0].Proposals {
		patches = append(patches, proposedPatch{"patch", p.Patch})
	}
	for _, advice := range output.Jobs[0].Advice {
		if m := advisedRule.FindStringSubmatch(advice.Change); m != nil {
			addFields("advice", "podFailurePolicy: {rules: ["+m[1]+", "+failJobRule+"]}")
		}
	}
	_, stdout, _ = clitest.Invoke("choose", "in.yaml", "--want", "0.9", "--runs", "200", "--preempt-every", "4h", "--do", "5% fail else succeed after 10m")
	for _, fields := range fieldBlock.FindAllString(stdout, -1) {
		addFields("choose", fields)
	}
	return patches
}

func TestProposalsAreValidInOlderClusters(t *testing.T) {
	var seen string
	for seed := range slow.Sample(16, 60) {
		r := rand.New(rand.NewPCG(seed, 5))
		input := sketch{
			schedule: pick(r, "", "0 */8 * * *", "0 3 * * *"),
			runTime:  pick(r, "20s", "10m"),
			cron:     pick(r, "", "concurrencyPolicy: Forbid, ", "startingDeadlineSeconds: 60, ", "failedJobsHistoryLimit: 0, "),
			job: pick(r, "", "backoffLimit: 0, ", "completionMode: Indexed, completions: 2, backoffLimitPerIndex: 0, ") +
				pick(r, "", "activeDeadlineSeconds: 900, ", "ttlSecondsAfterFinished: 0, "),
			restarts: r.IntN(5) == 0,
		}
		if !input.restarts {
			input.job += pick(r, "", "podReplacementPolicy: TerminatingOrFailed, ", "podFailurePolicy: {rules: ["+failJobRule+"]}, ")
		}
		for _, p := range proposedPatches(t, input) {
			seen += fmt.Sprintf("%s %s\n", p.source, regexp.MustCompile(`\s`).ReplaceAll(p.patch, nil))
			changed, err := jsonpatch.MergePatch(asJSON(t, input.String()), p.patch)
			require.NoError(t, err)
			for _, release := range []string{"1.29", "1.33"} {
				status, stdout, stderr := clitest.OnFile(t, string(changed), "lint", "--kubernetes", release)
				assert.Less(t, status, 2, "seed %d, %s: %s%s", seed, p, stdout, stderr)
				assert.NotContains(t, stdout, "unsupported-field", "seed %d, %s", seed, p)
			}
		}
	}
	for _, source := range []string{"patch", "advice", "choose"} {
		assert.Regexp(t, source+` .*jobTemplate.*Ignore`, seen, "the sample must propose the Ignore rule for a CronJob")
	}
	for _, field := range []string{"podReplacementPolicy", "activeDeadlineSeconds", "backoffLimitPerIndex", "startingDeadlineSeconds"} {
		assert.Regexp(t, `patch .*`+field, seen)
	}
}
