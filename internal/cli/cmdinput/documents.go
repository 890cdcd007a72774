package cmdinput

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/internal/firstrun"
	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/internal/input/rulescope"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/manifest"
	"github.com/jobsim/jobsim/sim/workload"
)

// scopeRules sets in.rules and in.deadRules, before --job selects from the input.
func (in *Input) scopeRules(got *load.Input) {
	if in.Do != "" || got.Workload == nil {
		return
	}
	in.rules = rulescope.New(in.documents...)
	in.rules.MayScale = len(got.Setup.Config(sim.Config{}).Steps) > 0
	if in.SeparatesJobs {
		in.rules.Separate(got.Objects, got.Origins)
	}
	if in.notesDeadRules {
		in.deadRules = slices.DeleteFunc(in.rules.DeadRules(in.objectsWithVariants(got)), func(d rulescope.Dead) bool {
			return hasUnreadJob(got, d.Document.Manifest)
		})
	}
}

// hasUnreadJob reports whether the file is invalid or has a Job that was skipped.
func hasUnreadJob(in *load.Input, file string) bool {
	isInvalid := slices.ContainsFunc(in.Invalid, func(e *manifest.Error) bool { return filepath.Clean(e.File) == file })
	return isInvalid || slices.ContainsFunc(in.Skipped, func(s manifest.Skip) bool { return filepath.Clean(s.File) == file && s.JobLine > 0 })
}

// WorkloadOf returns the rules that reach got.Objects[index], or nil if there are none.
func (in *Input) WorkloadOf(got *load.Input, index int) *workload.Script {
	if in.rules == nil {
		return got.Workload
	}
	return in.rules.ScriptFor(got.Objects[index:index+1], got.Origins[index:index+1])
}

// SplitByWorkload returns the objects that a rule reaches or for which the user has given a Workload, and the others.
func (in *Input) SplitByWorkload(got *load.Input) (described, others []jobsim.Object) {
	for i, o := range got.Objects {
		isOwn := func(d *rulescope.Document) bool {
			return d.Script != nil && (d.BelongsTo(got.Origins[i]) || slices.Contains(in.Workloads, d.File))
		}
		if slices.ContainsFunc(in.documents, isOwn) || in.WorkloadOf(got, i) != nil {
			described = append(described, o)
		} else {
			others = append(others, o)
		}
	}
	return described, others
}

// noteDeadRules prints a note about the rules that can never apply, unless the given warning names them.
func (in *Input) noteDeadRules(e *cmdutil.Environment, warning string) {
	var clauses []string
	for _, d := range in.deadRules {
		listed := `(there is only|there are|,) ` + regexp.QuoteMeta(d.Key) + `[ ,;)]`
		if isNamed, _ := regexp.MatchString(listed, warning); d.Key == "" || !isNamed {
			clauses = append(clauses, d.Text)
		}
	}
	noteExamples(e, "part of the workload has no effect: %s", "; ", slices.Compact(clauses))
	in.deadRules = nil // whatif prepares each Job by itself
}

// NoteBorrowedRules prints a note about the Jobs that use a rule of another manifest. job is the value of --job.
func (in *Input) NoteBorrowedRules(e *cmdutil.Environment, got *load.Input, job string) {
	if in.rules == nil {
		return
	}
	var clauses []string
	for _, c := range JobChoices(got.Objects, job) {
		o, origin := got.Objects[c.Index], got.Origins[c.Index]
		lender := in.rules.Lender(o, origin)
		clause := fmt.Sprintf("%s (%s) uses %s", firstrun.Name(o), document.Position(origin.File, 0), document.Position(lender, 0))
		if lender != "" && !slices.Contains(clauses, clause) {
			clauses = append(clauses, clause)
		}
	}
	noteExamples(e, "a Workload rule also matches a Job of another manifest: %s; "+
		"to change that, describe that Job's containers in its own Workload", ", ", clauses)
}

// noteUnreadWorkloads prints a note about the Workloads beside those sources of an overlay that are outside the input.
func noteUnreadWorkloads(e *cmdutil.Environment, got *load.Input) {
	var manifests []string
	for _, o := range got.Origins {
		stem := strings.TrimSuffix(o.File, filepath.Ext(o.File))
		isUnread := func(ending string) bool {
			_, err := os.Stat(stem + ending)
			return err == nil && !slices.Contains(got.Files, stem+ending)
		}
		isOutside := overlayOf(o) != "" && !slices.Contains(got.Files, o.File)
		if isOutside && (isUnread(".workload.yaml") || isUnread(".workload.yml")) && !slices.Contains(manifests, o.File) {
			manifests = append(manifests, o.File)
		}
	}
	noteExamples(e, "the Workload beside %s was not read; to use it, also name that manifest on the command line", ", ", manifests)
}

// noteClusters prints notes about the Cluster documents that are dropped, or that reach the Jobs of other manifests.
func (in *Input) noteClusters(e *cmdutil.Environment, got *load.Input) {
	var used *rulescope.Document
	var dropped []string
	for _, d := range slices.Backward(in.documents) { // of several documents, lint uses the last
		switch {
		case d.Script != nil:
		case d.IsDropped || used != nil:
			dropped = slices.Insert(dropped, 0, d.Place())
		default:
			used = d
		}
	}
	if used == nil {
		return
	}
	if len(dropped) > 0 {
		e.Note("only one Cluster document counts, so " + used.Place() + " overrides " + strings.Join(legible.Items(dropped, maxExamples), ", "))
	}
	isOther := func(o manifest.Origin) bool { return !used.BelongsTo(o) }
	if slices.ContainsFunc(got.Origins, used.BelongsTo) && slices.ContainsFunc(got.Origins, isOther) {
		e.Note("the Cluster document in " + used.Place() + " also applies to the other manifests; to keep them apart, run jobsim on each by itself")
	}
}

const maxExamples, maxNoteWords = 3, 50

// noteExamples prints a note with as many examples as fit, or nothing if there are none. format has one %s for them.
func noteExamples(e *cmdutil.Environment, format, separator string, examples []string) {
	for n := min(len(examples), maxExamples); n > 0; n-- {
		text := fmt.Sprintf(format, strings.Join(legible.Items(examples, n), separator))
		if n == 1 || len(strings.Fields(text)) < maxNoteWords {
			e.Note(text)
			return
		}
	}
}
