package cli

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/manifest"
	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/workload"
)

// input holds the flags of every command that reads manifests.
type input struct {
	files     []string // from -f and the positional arguments
	workloads []string
	do        string
	namespace string
	recursive bool
	strict    bool
	warnings  string
	cluster   clusterFlags
	helm      helmOptions
	// settings holds the values of --set. It is empty if the command has no such flag.
	settings []sweep.Setting
	// axes holds the values of --vary.
	axes []sweep.Axis
	// choosesRunTime is set if the command assumes a run time of its own, and says so itself.
	choosesRunTime bool
	// checksOrder is set if the command itself reports objects that are created too late for a Job.
	checksOrder bool
	// loader holds the manifest loading options, which only jobsim lint sets. Lint drops the
	// warnings about Pods, which it does not check, and about removed API versions, for which it
	// has a rule.
	loader load.Loader
}

// maxSaved is the size limit in bytes for a file with a saved run or result. The watch output for
// 10,000 pods is about 80 MB.
const maxSaved = 256 << 20

// These are the values of --warnings.
const (
	warnByDocument = "document"
	warnOfAll      = "all"
	warnOfNone     = "none"
)

func (in *input) define(cmd *cobra.Command) {
	in.warnings = warnByDocument
	flags := cmd.Flags()
	flags.StringSliceVarP(&in.files, "filename", "f", nil, "a manifest, a directory, or - for standard input; may be repeated; the same as FILE")
	flags.BoolVarP(&in.recursive, "recursive", "R", false, "also read subdirectories")
	flags.StringVarP(&in.namespace, "namespace", "n", "", "the namespace for objects that have none")
	flags.StringArrayVar(&in.workloads, "workload", nil, "a file that says what the containers do, or - for standard input; may be repeated")
	flags.StringVar(&in.do, "do", "", "what every container does, such as 'fail x3, succeed after 2s'; overrides all Workloads")
	flags.VarP(funcValue{"DIR", func(string) error {
		return errors.New("jobsim does not render kustomizations: use kubectl kustomize DIR | jobsim run -f -")
	}}, "kustomize", "k", "")
	flags.Lookup("kustomize").Hidden = true
	flags.BoolVar(&in.strict, "strict", false, "fail if no Workload rule matches a container")
	warningModes := []string{warnByDocument, warnOfAll, warnOfNone}
	flags.Var(choiceValue{&in.warnings, warningModes}, "warnings", "how to print manifest warnings: grouped by document, all separately, or not at all")
	if name := cmd.Name(); name != "lint" && name != "bounds" { // these ignore cluster settings
		in.cluster.define(cmd)
	}
}

// manifestCommand is implemented by the options of each command that reads manifests.
type manifestCommand interface {
	// define registers the flags on the command.
	define(*cobra.Command)
	// take stores the positional arguments and validates combinations of flags and arguments.
	take(*cobra.Command, []string) error
	run(context.Context, *environment) error
}

// reading connects cmd to o: it registers o's flags and sets RunE. It returns cmd.
func reading(e *environment, o manifestCommand, cmd *cobra.Command) *cobra.Command {
	o.define(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := o.take(cmd, args); err != nil {
			return err
		}
		return o.run(cmd.Context(), e)
	}
	return cmd
}

// take adds the positional arguments to the list of files. It returns an error if there is no file
// or --do is empty.
func (in *input) take(cmd *cobra.Command, args []string) error {
	in.files = append(in.files, args...)
	switch {
	case len(in.files) == 0:
		return usageError(cmd, "no FILE given")
	case in.do == "" && cmd.Flags().Changed("do"):
		return usageError(cmd, `--do: Invalid value: "": must say what containers do, such as 'succeed after 2s'`)
	}
	return nil
}

// read reads the files, applies the flags that change the input, and prints the warnings.
func (in *input) read(e *environment) (*load.Input, error) {
	l := in.loader
	l.Workloads = in.workloads
	l.Namespace = in.namespace
	l.Recursive = in.recursive
	l.Stdin = e.stdin
	got, err := l.Files(in.files...)
	if err != nil {
		return got, err
	}
	workloadNotes := got.Workload.Notes()
	if in.do != "" {
		run, err := parseDo(in.do)
		if err != nil {
			return nil, fmt.Errorf("--do: %w", err)
		}
		got.Workload = &workload.Script{Rules: []workload.ScriptRule{{Run: run}}}
		extendSum(got, in.do)
		workloadNotes = notesOfDo(in.do)
	}
	for _, note := range legible.Items(workloadNotes, legible.MaxNames) {
		e.note(note)
	}
	for _, s := range in.settings {
		e.noteReplacedOutage(s.Field, got.Workload)
	}
	in.cluster.apply(got)
	if l.Lint {
		got.Notes = slices.DeleteFunc(got.Notes, func(note manifest.Warning) bool {
			return note.Reason != manifest.ReasonUnknownField && note.Reason != manifest.ReasonNotRendered
		})
		got.Warnings = slices.DeleteFunc(got.Warnings, isIgnoredByLint)
	}
	in.printRemarks(e, got)
	return got, nil
}

// notesOfDo returns the notes about parts of a valid --do value that are easy to misread. Package workload
// gives such notes only for a Workload document, so notesOfDo wraps the value in a document.
func notesOfDo(do string) []string {
	quoted, _ := json.Marshal(do) // a string always encodes
	document := fmt.Appendf(nil, "{apiVersion: %s, kind: %s, rules: [{run: %s}]}", workload.APIVersion, workload.Kind, quoted)
	script, _ := workload.Parse("--do", document)
	return script.Notes()
}

// isIgnoredByLint reports whether w is about a Pod, which lint does not check, or about a removed API
// version, for which lint has a rule.
func isIgnoredByLint(w manifest.Warning) bool {
	kind, name := objectAt(w.Place)
	isAboutPod := kind == pod.Kind && name != ""
	return isAboutPod || w.Reason == manifest.ReasonRemovedAPI
}

// printRemarks prints the warnings and notes about the files that were read.
func (in *input) printRemarks(e *environment, got *load.Input) {
	for _, text := range got.Setup.Warnings(in.objectsWithVariants(got)) {
		e.warn(text)
	}
	for _, note := range got.Notes {
		e.note(note.String())
	}
	for _, line := range warningLines(got, in.warnings) {
		e.warn(line)
	}
	if !in.recursive {
		e.noteUnreadFolders(slices.DeleteFunc(slices.Clone(in.files), in.helm.isChart))
	}
	if !in.checksOrder {
		e.noteOrderOfCreation(got)
	}
}

// noteUnreadFolders prints a note for each of the paths that is a folder with subfolders, because those
// are read only with -R.
func (e *environment) noteUnreadFolders(paths []string) {
	isSubfolder := func(entry os.DirEntry) bool { return entry.IsDir() && !strings.HasPrefix(entry.Name(), ".") }
	for _, name := range paths {
		if info, err := os.Stat(name); err != nil || !info.IsDir() { // check before ReadDir, because opening a named pipe could block
			continue
		}
		if entries, _ := os.ReadDir(name); slices.ContainsFunc(entries, isSubfolder) {
			e.note("the subfolders of " + legible.Line(name) + " were not read; add -R to include them")
		}
	}
}

// parseDo parses the value of --do. Its error does not repeat the value.
func parseDo(text string) (workload.Task, error) {
	run, err := workload.ParseRun(text)
	return run, legible.Cause(err, text)
}

// extendSum adds text to the checksum of the input, so that the shards of a sweep merge only if
// they also agree on that text.
func extendSum(in *load.Input, text string) {
	in.Sum = fmt.Sprintf("%x", sha256.Sum256([]byte(in.Sum+text)))
}

// objectAt splits p.Object, such as "Job pi", into the kind and the name. Either is empty if it is
// unknown.
func objectAt(p manifest.Place) (kind, name string) {
	kind, name, _ = strings.Cut(p.Object, " ")
	return kind, name
}

// warningLines formats the warnings from loading the manifests. how is the value of --warnings.
func warningLines(in *load.Input, how string) []string {
	switch how {
	case warnOfNone:
		return nil
	case warnByDocument:
		return in.Summary()
	}
	return legible.Each(in.Warnings, func(w manifest.Warning) string { return w.String() })
}

// quotedFlags returns the input flags, quoted for a shell, so that a printed command can repeat
// them.
func (in *input) quotedFlags() []string {
	var words []string
	add := func(flag string, values ...string) {
		for _, value := range values {
			if value != "" {
				words = append(words, flag, quote(value))
			}
		}
	}
	add("--workload", in.workloads...)
	add("--do", in.do)
	add("-n", in.namespace)
	add("--set", legible.Each(in.settings, sweep.Setting.String)...)
	add("--missing", in.cluster.missingNames()...)
	add("--preempt-every", in.cluster.preemptEvery.String())
	if in.recursive {
		words = append(words, "-R")
	}
	return append(words, in.helm.quotedFlags()...)
}

// quotedFiles returns the file names, quoted for a shell.
func (in *input) quotedFiles() []string {
	return legible.Each(in.files, quoteFile)
}
