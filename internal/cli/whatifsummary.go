package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/internal/whatif"
)

// summary returns the text about several Jobs and CronJobs, grouped by weakness.
func (o *whatifOptions) summary(repo *repository, reports []*whatif.Report) string {
	text := reportScreen.fit(o.summaryIntro(repo, reports))
	text += o.weaknessGroups(reports)
	sound := selectReports(reports, func(r *whatif.Report) bool { return len(r.Weaknesses) == 0 })
	if len(sound) > 0 {
		text += "\nThe cases show no weakness.\n" + o.listJobs(sound, nil)
	}
	for _, requirement := range o.require {
		text += o.summaryVerdict(reports, requirement)
	}
	text += "\n" + reportScreen.fit(o.summaryCaveats(reports))
	example := o.command("whatif", weakestReport(reports), "")
	return text + o.showCommand("To see one Job in full, with changes that help:", example)
}

// weaknessGroups returns a table that counts the Jobs with each kind of weakness, and then lists the Jobs
// of each kind. It returns "" if no report has a weakness.
func (o *whatifOptions) weaknessGroups(reports []*whatif.Report) string {
	var table, lists string
	for _, kind := range whatif.Kinds {
		affected := selectReports(reports, func(r *whatif.Report) bool { return weaknessOf(r, kind) != nil })
		if len(affected) == 0 {
			continue
		}
		remark := func(r *whatif.Report) string { return remarkOn(r, weaknessOf(r, kind)) }
		table += fmt.Sprintf("%5d  %s\n", len(affected), kind.Title())
		lists += "\n" + kind.Title() + "\n" + o.listJobs(affected, remark)
	}
	if table == "" {
		return ""
	}
	return "\n JOBS  WEAKNESS, WORST FIRST\n" + table + lists
}

// weakestReport returns the first report with the worst weakness, or the first report if none has a weakness.
func weakestReport(reports []*whatif.Report) *whatif.Report {
	for _, kind := range whatif.Kinds {
		for _, r := range reports {
			if weaknessOf(r, kind) != nil {
				return r
			}
		}
	}
	return reports[0]
}

// summaryIntro returns the first lines of a summary. They say how many Jobs were checked, what was left
// out, and how many run times were guessed.
func (o *whatifOptions) summaryIntro(repo *repository, reports []*whatif.Report) string {
	text := fmt.Sprintf("Checked %d Jobs and CronJobs", len(reports))
	if o.live == nil { // objects from a live cluster have no files
		files := legible.Each(reports, func(r *whatif.Report) string { return r.File })
		slices.Sort(files)
		text += " in " + legible.Count(len(slices.Compact(files)), "file")
	}
	text += ".\n"
	if len(repo.Invalid) > 0 {
		text += "Invalid documents were left out; their errors follow the report.\n"
	}
	text += repo.uncheckedNote()
	guessed := selectReports(reports, func(r *whatif.Report) bool { return r.RunTime.Source == whatif.Unknown })
	if len(guessed) > 0 {
		text += fmt.Sprintf("The run time of %d of them is unknown, so it was assumed. %s\n", len(guessed), o.howToGiveRunTime())
	}
	return text
}

// selectReports returns a new slice with the reports for which keep returns true.
func selectReports(reports []*whatif.Report, keep func(*whatif.Report) bool) []*whatif.Report {
	return slices.DeleteFunc(slices.Clone(reports), func(r *whatif.Report) bool { return !keep(r) })
}

// weaknessOf returns the report's weakness of that kind, or nil if there is none.
func weaknessOf(r *whatif.Report, kind whatif.Kind) *whatif.Weakness {
	if i := slices.IndexFunc(r.Weaknesses, func(w whatif.Weakness) bool { return w.Kind == kind }); i >= 0 {
		return &r.Weaknesses[i]
	}
	return nil
}

// remarkOn returns the remark that follows a Job in the list of Jobs with weakness w, or "" if there is
// none.
func remarkOn(r *whatif.Report, w *whatif.Weakness) string {
	switch {
	case w.Kind == whatif.NeverCompletes:
		return r.Cases[0].Summary // the run without any failure
	case w.ShortRunsOnly:
		return "if a run takes " + whatif.Seconds(r.RunTime.ShortSeconds)
	}
	return ""
}

// listJobs returns a line for each report, with its file, line, namespace and name. If remark is not nil,
// its result follows in parentheses.
func (o *whatifOptions) listJobs(reports []*whatif.Report, remark func(*whatif.Report) string) string {
	const maxWidth = 48 // limits the padding, so that one long path does not push all names to the right
	placeOf := func(r *whatif.Report) string { return document.Position(r.File, r.Line) }
	width := 0
	for _, r := range reports {
		width = max(width, len(placeOf(r)))
	}
	width = min(width, maxWidth)
	var text strings.Builder
	for _, r := range reports {
		line := r.Kind + " " + qualifiedName(r)
		if o.live == nil { // an object from a live cluster has no file
			line = fmt.Sprintf("%-*s  %s", width, placeOf(r), line)
		}
		if remark != nil && remark(r) != "" {
			line += " (" + remark(r) + ")"
		}
		text.WriteString("  " + line + "\n")
	}
	return text.String()
}

// summaryVerdict returns the lines that say which Jobs meet one requirement.
func (o *whatifOptions) summaryVerdict(reports []*whatif.Report, requirement string) string {
	var met, inapplicable, untested, broken []*whatif.Report
	for _, r := range reports {
		switch {
		case r.Broken[requirement] != "":
			broken = append(broken, r)
		case !slices.Contains(r.Untested, requirement):
			met = append(met, r)
		case r.Applies(requirement):
			untested = append(untested, r)
		default:
			inapplicable = append(inapplicable, r)
		}
	}
	text := "\n"
	if len(met) > 0 {
		text += fmt.Sprintf("Requirement %q is met by %d of %d in these cases.\n", requirement, len(met), len(reports))
	}
	if len(inapplicable) > 0 {
		text += reportScreen.fit(fmt.Sprintf("Requirement %q was not tested for these, because it does not apply to %s:\n", requirement, aWorkQueue))
		text += o.listJobs(inapplicable, nil)
	}
	if len(untested) > 0 {
		text += fmt.Sprintf("Requirement %q was not tested for these, because no case could break it:\n", requirement)
		text += o.listJobs(untested, nil)
	}
	if len(broken) > 0 {
		text += fmt.Sprintf("Requirement %q is not met by these:\n", requirement)
		text += o.listJobs(broken, nil)
		first := broken[0]
		text += o.showCommand("To see why for the first:", o.command("whatif", first, first.Broken[requirement]))
	}
	return text
}

// summaryCaveats returns the caveats of all reports. Each caveat appears once, after the names of the Jobs
// that it concerns. The lines about harm that no Job can avoid come last.
func (o *whatifOptions) summaryCaveats(reports []*whatif.Report) string {
	const maxNames = 3
	var lines []string                // without repetitions
	affected := map[string][]string{} // the names of the Jobs, by line
	for _, r := range reports {
		caveats := caveatsOf(r)
		if !r.Exhaustive && len(r.Failures) > 0 {
			caveats += "Only a sample of the cases was run.\n"
		}
		for line := range strings.Lines(caveats) {
			if affected[line] == nil {
				lines = append(lines, line)
			}
			affected[line] = append(affected[line], qualifiedName(r))
		}
	}
	text := ""
	for _, line := range lines {
		names := legible.Items(affected[line], maxNames)
		text += "For " + strings.Join(names, ", ") + ": " + line
	}
	return text + unavoidableHarm(reports...)
}
