package cli

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/internal/whatif"
)

// The report about one Job fits on a screen of this size, also if it is piped.
const reportWidth, reportHeight = 80, 40

var page = screen{terminal: true, width: reportWidth}

// report returns the text about one Job or CronJob. several is set if the input has other objects.
func (o *whatifOptions) report(r *whatif.Report, several bool) string {
	first, name := r.Cases[0], r.Kind+" "+legible.Line(r.Name)
	head := fmt.Sprintf("%s, undisturbed: %s.\n", name, first.Summary)
	if o.search.Case != "" {
		head = fmt.Sprintf("%s, case %s: %s.\n%s\n", name, first.Case, first.Summary, first.Description)
	}
	if len(r.Assumptions) > 0 {
		head += "Assuming that " + strings.Join(legible.Items(r.Assumptions, 6), "; ") + ".\n"
	}
	if len(r.Failures) == 0 {
		head = page.fit(head + "\n" + legible.Escape(strings.Join(first.Explanation, "\n"), "\n") + "\n\n")
		if o.search.Case == "" {
			return head + "No failure was tried, because it does not complete even without one.\n" + o.verdict(r, several)
		}
		return head + page.command("Replay it:", first.Replay) + "\n"
	}
	rows, example, footnote := [][]string{{"FAILURE", "WHAT IF", "AT WORST"}}, whatif.Failure{Name: first.Case}, ""
	for _, f := range r.Failures {
		if f.NeedsIgnoredSIGTERM {
			f.Summary, footnote = f.Summary+" *", "* Only if a container ignores SIGTERM.\n"
		}
		rows = append(rows, []string{f.Name, f.Text, f.Summary})
		if len(example.Consequences) == 0 && f.Worst != "" {
			example = f
		}
	}
	head = page.fit(head) + "\n"
	for _, row := range rows {
		head += page.wrap(fmt.Sprintf("%-11s  %-27s  %s", row[0], row[1], row[2]), strings.Repeat(" ", 44))
	}
	count := "Ran all %d cases. To see one:"
	if !r.Exhaustive {
		count = "Ran a sample of %d cases. To see one:"
	} else if len(r.Cases) == 1 {
		count = "Ran %d case. To see it:"
	}
	foot := "\n" + page.fit(beyondFields(r)) + page.command(fmt.Sprintf(count, len(r.Cases)), o.command("whatif", r, several, example.Name))
	head, foot = head+footnote, foot+o.verdict(r, several)
	return head + proposals(r, reportHeight-strings.Count(head+foot, "\n")) + foot
}

// proposals returns as many of the proposals as fit in the given number of lines, but at least one.
func proposals(r *whatif.Report, lines int) string {
	if len(r.Proposals) == 0 {
		return ""
	}
	text := "\nChanges that help, each checked on its own by running the cases again:\n"
	for i, p := range r.Proposals {
		next := page.wrap("  "+p.Change, "      ") + page.wrap("    "+effectsOf(p), "    ")
		if left := len(r.Proposals) - i; i > 0 && strings.Count(text+next, "\n")+min(1, left-1) > lines {
			return text + fmt.Sprintf("  and %d more; see -o json\n", left)
		}
		text += next
	}
	return text
}

// effectsOf says what a proposal fixes and what it makes worse.
func effectsOf(p whatif.Proposal) string {
	effects := describeEffects(p.Fixes, func(c whatif.Consequence) string { return remedies[c] })
	effects = strings.ToUpper(effects[:1]) + effects[1:]
	if len(p.Worsens) > 0 {
		effects += " But: " + describeEffects(p.Worsens, whatif.Consequence.Words)
	}
	return effects
}

// remedies says that a consequence is gone.
var remedies = map[whatif.Consequence]string{
	whatif.NeverStarts: "now starts", whatif.NeverEnds: "now ends", whatif.Unknown: "now ends", whatif.Fails: "no longer fails",
	whatif.Deleted: "is not deleted", whatif.WorkRepeated: "does its work once", whatif.PodsOverlap: "no pods overlap",
	whatif.LogsLost: "keeps the logs", whatif.RunsBlocked: "later runs start", whatif.RunsSkipped: "skips no run",
}

// describeEffects returns a sentence such as "now ends (hang, bad-image)." It joins the consequences
// that concern the same failures.
func describeEffects(list []whatif.Effect, say func(whatif.Consequence) string) string {
	var parts, words []string
	for i, e := range list {
		words = append(words, say(e.Consequence))
		if i+1 == len(list) || !slices.Equal(e.Failures, list[i+1].Failures) {
			parts, words = append(parts, legible.List(words)+" ("+strings.Join(e.Failures, ", ")+")"), nil
		}
	}
	return strings.Join(parts, "; ") + "."
}

// beyondFields returns a line for each kind of harm that no field of the manifest rules out.
func beyondFields(r *whatif.Report) (text string) {
	if slices.ContainsFunc(r.Cases, func(c *whatif.Case) bool { return c.Has(whatif.WorkRepeated) }) {
		text += "No field rules out repeated work in general, so keep the work idempotent.\n"
	}
	if slices.Contains(r.Failure("node-gone").Consequences, whatif.NeverEnds) {
		text += "No deadline ends a Job on a lost node: the node must return or be removed.\n"
	}
	return text
}

// verdict returns the lines about --require.
func (o *whatifOptions) verdict(r *whatif.Report, several bool) (text string) {
	flag := "--case"
	if several {
		flag = "--job " + quote(r.Name) + " --case"
	}
	for _, requirement := range slices.Sorted(maps.Keys(r.Broken)) {
		text += page.fit(fmt.Sprintf("Requirement %q is not met: see %s %s\n", requirement, flag, r.Broken[requirement]))
	}
	if len(o.require) > 0 && text == "" && len(r.Cases) == 1 {
		text = "None of these failures applies, so the requirements were not tested.\n"
	} else if len(o.require) > 0 && text == "" {
		text = "These cases meet the requirements: " + strings.Join(o.require, ", ") + ".\n"
	}
	return text
}
