package lint_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim/lint"
)

func TestAcceptedWeaknesses(t *testing.T) {
	const budget = "{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: b}, spec: {maxUnavailable: 1, selector: {matchLabels: {app: shop}}}}"
	slow := mainWith("command: [sleep, '7200']")
	for _, c := range []struct {
		name string
		rule lint.Rule
		text string
	}{
		{"neverCompletes", lint.NeverExits, jobText("", mainWith("command: [sleep, infinity]"))},
		{"neverCompletes", lint.NeverFires, cron("0 0 31 2 *")},
		{"neverCompletes", lint.ReplaceStarves, strings.Replace(forbidding("@hourly", "", slow), "Forbid", "Replace", 1)},
		{"neverCompletes", lint.DeadlineTooShort, jobText("activeDeadlineSeconds: 5,", slow)},
		{"blocksLaterRuns", lint.ForbidNoDeadline, forbidding("@hourly", "", app)},
		{"blocksDrain", lint.BudgetSelectsJob, besideShop(labeledLikeShop(jobText("", app)), budget)},
		{"skipsRuns", lint.ForbidStarves, forbidding("@hourly", "", slow)},
		{"losesLogs", lint.LogsVanish, onFailure(jobText("", app))},
		{"losesLogs", lint.TTLTooShort, jobText("ttlSecondsAfterFinished: 1,", app)},
		{"losesLogs", lint.NoFailedHistory, cron("@daily", "failedJobsHistoryLimit: 0")},
	} {
		found := func(accepted string, only ...lint.Rule) []lint.Rule {
			r := readForLint(t, strings.Replace(c.text, "{name: a}", "{name: a, annotations: {jobsim.dev/accept: '"+accepted+"'}}", 1))
			findings, err := lint.Checker{}.CheckScope(t.Context(), r.Objects, lint.Scope{Origins: r.Origins, Only: only})
			require.NoError(t, err)
			return rulesOf(findings)
		}
		assert.NotContains(t, found("fewRetries, "+c.name), c.rule)
		assert.Contains(t, found("tightDeadline, replaced, helperContainer"), c.rule)
		assert.Contains(t, found(c.name, c.rule), c.rule, "the caller asks for the rule")
	}
}
