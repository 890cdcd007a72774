package workload

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Notes returns remarks for people about parts of the script that are valid but easy to misread,
// such as a checkpoint that covers only some attempts. The wording may change.
func (s *Script) Notes() []string {
	if s == nil {
		return nil
	}
	notes := slices.Clone(s.notes)
	noteUnsaved(s.choice(), &notes)
	slices.Sort(notes)
	return slices.Compact(notes)
}

// countNotes returns a note if the last step of a valid line has the count x1. Unlike a higher count,
// it does not imply that later attempts succeed.
func countNotes(line string) []string {
	words, _ := splitLine(line)
	if !slices.Contains(words, word{text: "x1"}) {
		return nil
	}
	p := lineParser{words: words}
	last, _ := p.step()
	for p.take(",") {
		last, _ = p.step()
	}
	if p.count != 1 || last.succeeds {
		return nil
	}
	return []string{fmt.Sprintf("in '%s', x1 has no effect: the last entry applies to all later attempts; to use it once, write '%s, succeed'",
		strings.TrimSpace(line), joinWithoutX1(words))}
}

// joinWithoutX1 formats the words as a line, and leaves out the count x1.
func joinWithoutX1(words []word) string {
	var line strings.Builder
	for _, w := range words {
		switch {
		case w.quoted:
			line.WriteString(" " + strconv.Quote(w.text))
		case w.text == ",":
			line.WriteString(",")
		case w.text != "x1":
			line.WriteString(" " + w.text)
		}
	}
	return strings.TrimSpace(line.String())
}

// noteUnsaved adds a note for each branch of w that has no checkpoint, but can outlast the checkpoint
// interval of another branch for the same work. It returns an interval of w, or 0 if there is none.
func noteUnsaved(w Workload, notes *[]string) (every time.Duration) {
	var unsaved []Workload
	switch w := plain(w).(type) {
	case Outcome:
		return w.Checkpoint
	case composite:
		for _, p := range w.parts() {
			interval := noteUnsaved(p.work, notes)
			every = cmp.Or(every, interval)
			if interval <= 0 {
				unsaved = append(unsaved, p.work)
			}
		}
	}
	c, isChoice := plain(w).(*choice)
	if !isChoice || every <= 0 {
		return every
	}
	branchesDoOtherWork := slices.Contains([]unit{byRule, byJob, byContainer, byIndex}, c.unit)
	if branchesDoOtherWork {
		return every
	}
	for _, branch := range unsaved {
		if e, err := ExtentOf(branch, Attempt{}); err == nil && e.Longest >= every {
			*notes = append(*notes, fmt.Sprintf("a checkpoint covers only the branch that names it, so the attempts with (%s) save no work and resume none; "+
				"if that branch gets a checkpoint too, its run time counts from the start of the whole work", describe(branch)))
		}
	}
	return every
}
