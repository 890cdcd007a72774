package cmdoutput

import (
	"fmt"
	"io"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/internal/input/bounded"
	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/sim/sweep"
)

// fileKind is a type of output file, such as a timeline. An output flag overwrites an existing file
// only if that file has the type that the flag writes.
type fileKind struct {
	Flag, name string
	// signatures are regular expressions, one of which matches near the start of every file of this
	// kind. If a format changes, add a signature and keep the old one, because users have files in
	// both formats.
	signatures []string
}

// These are the kinds of file that the commands write.
var (
	JUnitFile = fileKind{"--junit", "a JUnit report", []string{
		`^\s*(<\?xml[^>]*>\s*)?(<!--[^>]*-->\s*)*<testsuites?[\s/>]`,
	}}
	resultFile = fileKind{"--to", "a result of sweep, merge, choose or bounds", []string{
		`(?m)^(.* )?COMPLETE +95% FROM +TO `, // tables of sweep and choose
		`(?m)^(.* )?COMPLETE +95% INTERVAL\b`,
		`(?m)^backoffLimit\w* +EXACT +REACHED `,
		`^.*runs,complete,odds,low,high,`,   // CSV
		`^\{[^{]*"kind": *"Sweep"`,          // JSON of sweep
		`^\{\s*"want":[^,]*,\s*"field":`,    // JSON of choose
		`^\{\s*"earliest": *\{`,             // JSON of bounds
		`^Each run (?s:.*)\nEarliest end: `, // text of bounds
		`^The Job .*\nEach run (?s:.*)\nEarliest end: `,
		`^<svg (?s:.*)>Odds that the Jobs complete`, // chart
	}}
	LearnedFile = fileKind{"--to", "a Workload written by learn", []string{`^# Learned from \d`}}
	PictureFile = fileKind{"--timeline", "a picture drawn by jobsim", []string{
		`<title( id="t")?>Timeline\. `,
		`^(Job|CronJob|Pod)(?s:.*)\n +[│|]( +[│|])*\n`, // text: the heading, and the ticks of the time axis
	}}
)

// signatureWindow is how many bytes of a file are searched for a signature.
const signatureWindow = 64 << 10

// Spare returns an error if the output would overwrite an input of the command, or a non-empty file
// that is not of the given kind. This guards against a forgotten flag value, as in "--to *.yaml".
func (o Output) Spare(kind fileKind, inputs []string) error {
	target, err := os.Stat(o.Path)
	if o.isStdout() || err != nil || !target.Mode().IsRegular() { // check and write report these errors
		return nil
	}
	if slices.ContainsFunc(inputs, func(name string) bool { return isSameFile(name, target) }) {
		return fmt.Errorf("%s: Invalid value: %q: would overwrite the input of this command", kind.Flag, o.Path)
	}
	f, err := os.Open(o.Path)
	if err != nil {
		return fmt.Errorf("%s: %w", kind.Flag, err)
	}
	defer f.Close()
	start, err := io.ReadAll(io.LimitReader(document.PlainReader(f), signatureWindow))
	if err != nil {
		return fmt.Errorf("%s: %w", kind.Flag, err)
	}
	if len(start) == 0 || regexp.MustCompile(strings.Join(kind.signatures, "|")).Match(start) {
		return nil
	}
	return fmt.Errorf("%s: Invalid value: %q: the file exists and is not %s: choose another name, or delete the file first", kind.Flag, o.Path, kind.name)
}

// SpareResults is like spare, for the --to flag of sweep, merge, choose and bounds. It also refuses
// to overwrite a saved shard of a sweep, which a later merge needs, unless next includes that
// shard. next is the result that will be written as JSON, or nil for any other output.
func (o Output) SpareResults(inputs []string, next *sweep.Result) error {
	if err := o.Spare(resultFile, inputs); err != nil {
		return err
	}
	if info, err := os.Stat(o.Path); o.isStdout() || err != nil || !info.Mode().IsRegular() {
		return nil
	}
	data, err := bounded.ReadFile(o.Path, nil, cmdutil.MaxSaved)
	if err != nil {
		return fmt.Errorf("--to: %w", err)
	}
	old, err := sweep.ReadResult(o.Path, data)
	if err != nil || old.IsWhole() || old.Interrupted || next.Includes(old) { // an interrupted shard cannot be merged
		return nil
	}
	return fmt.Errorf("--to: Invalid value: %q: the file holds shard %d/%d of a sweep, which would be lost: choose another name, or delete the file first", o.Path, old.Have[0], old.Shards)
}

// Mergeable returns r if the format is JSON, the only format that jobsim merge reads, or else nil.
func Mergeable(r *sweep.Result, format string) *sweep.Result {
	if format != "json" {
		return nil
	}
	return r
}

// isSameFile reports whether name refers to file. The name "-" means standard input.
func isSameFile(name string, file fs.FileInfo) bool {
	info, err := os.Stat(name)
	if name == "-" {
		info, err = os.Stdin.Stat()
	}
	return err == nil && os.SameFile(info, file)
}
