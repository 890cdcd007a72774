package lintcmd

import (
	"fmt"

	"github.com/jobsim/jobsim/internal/cli/cmdfindings"
)

// lintHelp returns the long help of jobsim lint, with a line for each rule.
func lintHelp() string {
	text := `Finds Job and CronJob settings that are valid but unlikely to work as intended. An error
means that the Job will misbehave; a note may be intended. A Job is checked with
the objects that are deployed with it, such as the rest of its Helm chart.
`
	for _, group := range cmdfindings.RuleGroups {
		text += "\n" + group.Heading + ":\n"
		for _, summary := range group.Rules {
			text += fmt.Sprintf("  %-25s %-6s %s\n", summary.Rule, summary.Level, summary.Text)
		}
	}
	return text + `
The rules in full: ` + cmdfindings.LintDocsURL + `

Container run times come from a Workload, --do, the annotation jobsim.dev/run-time, or
commands such as sleep 600.

To silence rules, use --ignore, or annotate the object:
  jobsim.dev/lint-ignore: logs-vanish,ttl-too-short

Exit status: 0 on success, 1 if an error is found (or what --fail-on names), 2 for bad
flags or an invalid file (the other files are still checked), 3 if interrupted.`
}
