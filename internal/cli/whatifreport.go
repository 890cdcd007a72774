package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/firstrun"
	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/internal/whatif"
	"github.com/jobsim/jobsim/sim/explore"
)

// A report is wrapped to this width, also if it is piped.
const reportWidth = 80

// reportScreen wraps text to reportWidth.
var reportScreen = screen{terminal: true, width: reportWidth}

// caseReport returns the text about the one case of --case.
func (o *whatifOptions) caseReport(r *whatif.Report) string {
	c := r.Cases[0]
	text := fmt.Sprintf("%s %s, case %s: %s.\n%s\n", r.Kind, legible.Line(nameOf(r)), c.Case, c.Summary, c.Description)
	text += assumptionsOf(r) + caveatsOf(r) + "\n" + explanationOf(c) + "\n"
	if o.live != nil { // jobsim run cannot read the cluster
		return reportScreen.fit(text)
	}
	return reportScreen.fit(text) + o.showCommand("Replay it:", c.Replay) + "\n"
}

// report returns the text about one Job or CronJob.
func (o *whatifOptions) report(r *whatif.Report) string {
	text := o.headline(r) + reportScreen.fit(o.runTimeLine(r)+assumptionsOf(r))
	if o.all && len(r.Failures) > 0 {
		text += "\n" + failureTable(r)
	}
	for i := range r.Weaknesses {
		text += "\n" + o.weakness(r, i)
	}
	text += "\n" + reportScreen.fit(closingParagraph(r))
	if len(r.Failures) > 0 {
		text += o.caseCount(r)
	}
	return text + o.verdict(r)
}

// caseCount says how many cases were run, and how to see more of them.
func (o *whatifOptions) caseCount(r *whatif.Report) string {
	var count string
	switch {
	case !r.Exhaustive:
		count = fmt.Sprintf("Ran a sample of %d cases.", len(r.Cases))
	case len(r.Cases) == 1:
		count = "Ran 1 case."
	default:
		count = fmt.Sprintf("Ran all %d cases.", len(r.Cases))
	}
	if len(r.Weaknesses) == 0 { // no entry above has shown a command
		return o.showCommand(count+" To see one:", o.command("whatif", r, exampleCase(r)))
	}
	if !o.all {
		count += " To see the worst result of each failure, add --all."
	}
	return count + "\n"
}

// headline returns the first lines of a report. They name the Job or CronJob, count its weaknesses, and
// say how it runs without any failure.
func (o *whatifOptions) headline(r *whatif.Report) string {
	name := r.Kind + " " + qualifiedName(r)
	if r.File != "-" {
		name += " (" + document.Position(r.File, r.Line) + ")"
	}
	count := fmt.Sprintf("%d weaknesses", len(r.Weaknesses))
	switch len(r.Weaknesses) {
	case 0:
		count = "no weakness in these cases"
	case 1:
		count = "1 weakness"
	}
	title := name + " has " + count + "."
	undisturbed := o.wrap("Undisturbed: "+r.Cases[0].Summary+".", "")
	if len(r.File) >= reportWidth/2 { // wrapping would cut such a long path in two
		return title + "\n" + undisturbed
	}
	return o.wrap(title, "") + undisturbed
}

// runTimeLine returns a line that says where the run time comes from. It returns "" if --do, a Workload
// document or the container's command gives the run time.
func (o *whatifOptions) runTimeLine(r *whatif.Report) string {
	t := r.RunTime
	switch t.Source {
	case whatif.FromAnnotation:
		return "The run time comes from the annotation " + firstrun.RunTimeAnnotation + ".\n"
	case whatif.FromHistory:
		return fmt.Sprintf("A run takes up to %s, going by %s.\n", whatif.Seconds(t.Seconds), legible.Count(t.PastRuns, "completed Job"))
	case whatif.Unknown:
		tried := whatif.Seconds(t.ShortSeconds)
		if t.LongSeconds > 0 {
			tried += ", and checked the findings again with " + whatif.Seconds(t.LongSeconds)
		}
		return fmt.Sprintf("The run time is unknown, so jobsim assumed %s. %s\n", tried, o.howToGiveRunTime())
	}
	return ""
}

// howToGiveRunTime returns a sentence that says how the user can state the run time.
func (o *whatifOptions) howToGiveRunTime() string {
	text := "To give it, add an annotation such as " + firstrun.RunTimeAnnotation + ": 40m, or "
	if o.inPlayground() {
		return text + "fill in " + doField + "."
	}
	return text + "use --do 'succeed after 40m'."
}

// assumptionsOf returns a line with the report's assumptions, or "" if there are none.
func assumptionsOf(r *whatif.Report) string {
	const maxShown = 8
	if len(r.Assumptions) == 0 {
		return ""
	}
	return "Assuming that " + strings.Join(legible.Items(r.Assumptions, maxShown), "; ") + ".\n"
}

// explanationOf returns the lines of the case's explanation, with control characters escaped.
func explanationOf(c *whatif.Case) string {
	return legible.Escape(strings.Join(c.Explanation, "\n"), "\n") + "\n"
}

// failureTable returns a table with the worst result of each failure.
func failureTable(r *whatif.Report) string {
	const (
		textWidth     = 27
		gap           = "  "
		hangingIndent = 2 // of the further lines of a result
	)
	nameWidth := len("fail-always") // the least width, so that most tables line up
	for _, f := range r.Failures {
		nameWidth = max(nameWidth, len(f.Name))
	}
	row := func(name, text, result string) string {
		start := fmt.Sprintf("%-*s%s%-*s%s", nameWidth, name, gap, textWidth, text, gap)
		resultColumn := nameWidth + len(gap) + textWidth + len(gap)
		return reportScreen.wrap(start+result, strings.Repeat(" ", resultColumn+hangingIndent))
	}
	table := row("FAILURE", "WHAT IF", "AT WORST")
	footnote := ""
	for _, f := range r.Failures {
		result := f.Summary
		if f.NeedsIgnoredSIGTERM {
			result += " *"
			footnote = "* Only if a container ignores SIGTERM.\n"
		}
		table += row(f.Name, f.Text, result)
	}
	return table + footnote
}

// labelWidth is the column at which the text after a label such as "Cost:" starts.
const labelWidth = 12

// wrap is like reportScreen.wrap, except in the playground, which wraps text to its own width.
func (o *whatifOptions) wrap(line, indent string) string {
	if o.inPlayground() {
		return line + "\n"
	}
	return reportScreen.wrap(line, indent)
}

// labelled returns the label and the wrapped text as two columns. The text starts in column labelWidth.
func (o *whatifOptions) labelled(label, text string) string {
	return o.wrap(fmt.Sprintf("%-*s%s", labelWidth, label, text), strings.Repeat(" ", labelWidth))
}

// entryIndent is the indentation of the lines below the number of a weakness.
const entryIndent = "   "

// weakness returns the entry for the weakness with that index: its cause, its remedies, and a command
// that shows it.
func (o *whatifOptions) weakness(r *whatif.Report, index int) string {
	w := r.Weaknesses[index]
	text := o.weaknessCause(r, index)
	for _, change := range w.Changes {
		text += o.remedy(r, index, change)
	}
	if len(w.Changes) == 0 && w.Kind != whatif.NeverCompletes {
		text += entryIndent + "No single change that jobsim knows removes it.\n"
	}
	if o.inPlayground() { // the playground shows no commands
		return text
	}
	return text + o.seeItLines(o.command("whatif", r, w.Case))
}

// weaknessCause returns the number, the title and the explanation of the weakness with that index.
func (o *whatifOptions) weaknessCause(r *whatif.Report, index int) string {
	w := r.Weaknesses[index]
	cause := w.Text
	if w.Kind == whatif.NeverCompletes { // explain the first case, which is the run without any failure
		cause = "\n" + strings.TrimSuffix(explanationOf(r.Cases[0]), "\n")
	}
	if w.ShortRunsOnly {
		cause += fmt.Sprintf(" This happens with a run time of %s, but not with %s.",
			whatif.Seconds(r.RunTime.ShortSeconds), whatif.Seconds(r.RunTime.LongSeconds))
	}
	entry := fmt.Sprintf("%d. %s %s", index+1, w.Kind.Title(), cause)
	entry = strings.ReplaceAll(entry, " \n", "\n") // no line ends in a space
	entry = strings.ReplaceAll(entry, "\n", "\n"+entryIndent)
	return o.wrap(entry, entryIndent)
}

// seeItLines returns the "See it:" lines that end the entry for a weakness. They hold the given shell
// command. If the command does not fit beside the label, it goes below the label.
func (o *whatifOptions) seeItLines(command string) string {
	label := entryIndent + "See it: "
	if o.needsStdin() {
		label = entryIndent + "See it, with the same standard input:"
	}
	fitsOneLine := strings.Count(reportScreen.command(label, command), "\n") <= 1
	if fitsOneLine {
		return label + " " + command + "\n"
	}
	// Wrap to a smaller width, to leave room for indenting the lines below the label.
	narrower := screen{terminal: true, width: reportWidth - len(entryIndent)}
	lines := narrower.command(strings.TrimRight(label, " "), command)
	lines = strings.TrimSuffix(lines, "\n")
	return strings.ReplaceAll(lines, "\n", "\n"+entryIndent) + "\n"
}

// remedy returns the "Change:", "Limit:" and "Cost:" lines for one change that helps against the weakness
// at index. change is the text that identifies an entry of r.Advice or r.Proposals. If an earlier weakness
// lists the same change, the cost is only a reference such as "See 1."
func (o *whatifOptions) remedy(r *whatif.Report, index int, change string) string {
	text := o.labelled(entryIndent+"Change:", change)
	var cost string
	for _, a := range r.Advice {
		if a.Change == change {
			cost = a.Cost
		}
	}
	for _, p := range r.Proposals {
		if p.Change == change {
			cost = p.Cost
			text += o.remedyLimits(r, r.Weaknesses[index], p)
		}
	}
	firstMention := slices.IndexFunc(r.Weaknesses, func(w whatif.Weakness) bool { return slices.Contains(w.Changes, change) })
	if firstMention < index {
		cost = fmt.Sprintf("See %d.", firstMention+1)
	}
	return text + o.labelled(entryIndent+"Cost:", cost)
}

// remedyLimits returns a "Limit:" line if proposal p helps against only some of the failures that expose
// weakness w, or only with the shorter of the two assumed run times. Otherwise it returns "".
func (o *whatifOptions) remedyLimits(r *whatif.Report, w whatif.Weakness, p whatif.Proposal) string {
	always, shortOnly := p.Helps(w)
	var limits []string
	if len(always) > 0 && len(always) < len(w.Failures) {
		limits = append(limits, "against "+legible.List(always))
	}
	if len(shortOnly) > 0 {
		limits = append(limits, fmt.Sprintf("against %s with a run time of %s but not %s", legible.List(shortOnly),
			whatif.Seconds(r.RunTime.ShortSeconds), whatif.Seconds(r.RunTime.LongSeconds)))
	}
	if len(limits) == 0 {
		return ""
	}
	return o.labelled(entryIndent+"Limit:", "It helps only "+strings.Join(limits, ", and ")+".")
}

// closingParagraph returns the last paragraph of a report. It lists the failures that the Job survives, the harm
// that no Job can avoid, and the caveats of the result.
func closingParagraph(r *whatif.Report) string {
	if len(r.Failures) == 0 {
		return "No failure was tried, because it does not complete even without one.\n" + caveatsOf(r)
	}
	text := ""
	always, shortOnly := r.Survived()
	if len(always) > 0 {
		text += "It completes despite " + failuresPhrase(always) + ".\n"
	}
	if len(shortOnly) > 0 {
		text += fmt.Sprintf("It completes despite %s with a run time of %s, but not with %s.\n", failuresPhrase(shortOnly),
			whatif.Seconds(r.RunTime.ShortSeconds), whatif.Seconds(r.RunTime.LongSeconds))
	}
	return text + unavoidableHarm(r) + caveatsOf(r)
}

// failuresPhrase names the failures in words that can follow "despite".
func failuresPhrase(names []string) string {
	if len(names) == 1 {
		return "the failure " + names[0]
	}
	return "any one of the failures " + legible.List(names)
}

// unavoidableHarm returns a line for each kind of harm that occurs in the reports and that no manifest can
// prevent.
func unavoidableHarm(reports ...*whatif.Report) string {
	repeatsWork := func(r *whatif.Report) bool {
		return slices.ContainsFunc(r.Cases, func(c *whatif.Case) bool { return c.Has(explore.WorkRepeated) })
	}
	waitsForLostNode := func(r *whatif.Report) bool {
		return slices.Contains(r.Failure("node-gone").Consequences, explore.NeverEnds)
	}
	text := ""
	if slices.ContainsFunc(reports, repeatsWork) {
		text += "Any Job can do its work twice, so keep the work idempotent.\n"
	}
	if slices.ContainsFunc(reports, waitsForLostNode) {
		text += "No Job can finish while one of its pods is on a lost node.\n"
	}
	return text
}

// exampleCase returns a value for --case to show as an example. The value selects the worst case of the
// first failure that was tried. If no failure was tried, it selects the run without any failure.
func exampleCase(r *whatif.Report) string {
	for _, f := range r.Failures {
		if f.Worst == "" { // the failure was not tried
			continue
		}
		if r.Exhaustive { // all cases were run, so --case with the failure's name finds the same worst case
			return f.Name
		}
		return f.Worst
	}
	return r.Cases[0].Case
}

// qualifiedName returns the report's NAMESPACE/NAME, with control characters escaped.
func qualifiedName(r *whatif.Report) string { return legible.Line(r.Namespace + "/" + r.Name) }

// nameOf returns the name of the report's Job or CronJob. It adds the namespace if the input has another
// Job or CronJob of that name.
func nameOf(r *whatif.Report) string {
	isAmbiguous := strings.Contains(r.Label, "/") // Label is the plain name if that name is unique
	if isAmbiguous {
		return r.Namespace + "/" + r.Name
	}
	return r.Name
}

// caveatsOf returns a line for each of these limits of the report: the runs depend on the seed, some Jobs
// got no failure, or some failures were never tried.
func caveatsOf(r *whatif.Report) (text string) {
	if r.Seed != nil {
		text += fmt.Sprintf("The runs are random, and all cases used seed %d. Another --seed may give other results; jobsim sweep gives the odds.\n", *r.Seed)
	}
	if len(r.Undisrupted) > 0 {
		text += "No case disrupted " + legible.Line(legible.List(r.Undisrupted)) + ", which the steps of the Cluster document create.\n"
	}
	var untried []string
	for _, f := range r.Failures {
		if f.Worst == "" {
			untried = append(untried, f.Name)
		}
	}
	if len(untried) > 0 {
		text += "No case tried " + legible.List(untried) + ", because the run has no moment for that.\n"
	}
	return text
}

// showCommand returns the label followed by the command. If the command has to be given the same standard
// input again, the label says so.
func (o *whatifOptions) showCommand(label, command string) string {
	if o.needsStdin() {
		label = strings.TrimSuffix(label, ":") + ", with the same standard input:"
	}
	return reportScreen.command(label, command)
}

// needsStdin reports whether a printed command must be given the same standard input.
func (o *whatifOptions) needsStdin() bool {
	if o.live != nil { // the command reads the cluster again
		return false
	}
	return slices.Contains(o.files, "-") || slices.Contains(o.workloads, "-")
}

// aWorkQueue names the only Jobs to which a requirement does not apply.
const aWorkQueue = "a work queue (parallelism without completions)"

// verdict returns the lines that say, for each requirement of --require, whether it is met, broken or
// untested.
func (o *whatifOptions) verdict(r *whatif.Report) (text string) {
	var met []string
	for _, requirement := range o.require {
		switch {
		case r.Broken[requirement] != "":
			label := fmt.Sprintf("Requirement %q is not met. To see why:", requirement)
			text += o.showCommand(label, o.command("whatif", r, r.Broken[requirement]))
		case !r.Applies(requirement):
			text += reportScreen.fit(fmt.Sprintf("Requirement %q was not tested, because it does not apply to %s.\n", requirement, aWorkQueue))
		case slices.Contains(r.Untested, requirement):
			text += reportScreen.fit(fmt.Sprintf("Requirement %q was not tested, because no case could break it.\n", requirement))
		default:
			met = append(met, requirement)
		}
	}
	if len(met) > 0 {
		text += "These cases meet the requirements: " + strings.Join(met, ", ") + ".\n"
	}
	return text
}
