package story

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/input/bounded"
	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/internal/text/legible"
)

// A Story is a script of commands for a simulated cluster, with their expected output. See the
// package documentation for the format. The fields Steps and End together hold the complete text of
// the file.
type Story struct {
	// Name identifies the story in errors. It is usually the file name.
	Name string
	// Steps are the commands, in order.
	Steps []Step
	// End holds the comments and empty lines after the last command.
	End string
}

// A Step is one command of a [Story], with its expected output and the comments before it.
type Step struct {
	// Prose holds the comments and empty lines before the command.
	Prose string
	// Line is the command's line number, starting at 1.
	Line int
	// Command is the command line, followed by a block of text such as a manifest if the command
	// takes one.
	Command string
	// Shown reports whether the [Story] includes expected output for this command.
	Shown bool
	// Output is the command's expected output. It is empty or ends in a newline.
	Output string
	// wrong holds the syntax errors that Parse found.
	wrong error
}

// mark is the line in a story file that separates a command from its expected output.
const mark = "----"

// Error is a mistake at one line of a [Story], such as an unknown command.
type Error struct {
	// Story is the name of the [Story] that has the mistake, usually a file name. Line is the
	// command's line number, starting at 1.
	Story string
	Line  int
	// Err describes the mistake.
	Err error
}

// Error returns a message of the form "name:line: mistake".
func (e *Error) Error() string { return fmt.Sprintf("%s:%d: %v", legible.Line(e.Story), e.Line, e.Err) }

// Unwrap returns Err.
func (e *Error) Unwrap() error { return e.Err }

// errTooMany is appended when parsing stops after a hundred errors.
var errTooMany = errors.New("too many errors: the remaining input was not read")

// maxCommands is how many commands a story may have.
const maxCommands = 100_000

// Parse parses the text of a [Story] file: commands and their expected output. The returned error
// wraps an [*Error] for each unknown or malformed command and each unterminated block. Parse stops
// after 100 errors.
func Parse(name string, text []byte) (*Story, error) {
	if len(text) > bounded.MaxBytes {
		return nil, fmt.Errorf("%s: request entity too large: limit is %d", name, bounded.MaxBytes)
	}
	r := reader{lines: strings.SplitAfter(withLineFeeds(string(document.PlainText(text))), "\n")}
	s := &Story{Name: name}
	var errs []error
	for {
		prose := r.prose()
		if r.atEnd() {
			s.End = prose
			return s, errors.Join(errs...)
		}
		switch {
		case len(errs) == legible.MaxItems:
			errs = append(errs, &Error{name, r.at + 1, errTooMany})
			return s, errors.Join(errs...)
		case len(s.Steps) == maxCommands:
			return nil, &Error{name, r.at + 1, fmt.Errorf("too many commands: limit is %d", maxCommands)}
		}
		step := Step{Prose: prose, Line: r.at + 1}
		step.wrong = r.step(&step)
		// The text below a command may be invalid on purpose, and then the story records the error.
		recordsError := strings.Contains(step.Output, "error") || strings.Contains(step.Output, "document separator")
		if at := paddedMark.FindStringIndex(step.Command); at != nil && !recordsError {
			step.Line += strings.Count(step.Command[:at[0]], "\n")
			step.wrong = errors.New("remove the spaces after " + mark)
			r.at = len(r.lines) // the output below would be taken for commands
		}
		if step.wrong != nil {
			errs = append(errs, &Error{name, step.Line, step.wrong})
		}
		s.Steps = append(s.Steps, step)
	}
}

// paddedMark matches a separator with spaces after it.
var paddedMark = regexp.MustCompile(`(?m)^-{4,}[ \t]+$`)

// returns matches carriage returns at the end of a line, as in Windows line endings.
var returns = regexp.MustCompile(`(?m)\r+$`)

func withoutReturns(text string) string { return returns.ReplaceAllString(text, "") }

// withLineFeeds converts CRLF and CR line ends to LF. If the text has LF line ends, a lone CR is
// kept, because the recorded output of a container may contain CRs.
func withLineFeeds(text string) string {
	if !strings.Contains(strings.TrimRight(text, "\r\n"), "\n") {
		return strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text)
	}
	return withoutReturns(text)
}

// reader iterates over the lines of a story. Each line includes its line feed. The last line may be
// empty.
type reader struct {
	lines []string
	at    int
	// checker is a session that only checks the syntax of commands and never runs them.
	checker Session
}

func (r *reader) atEnd() bool {
	return r.at == len(r.lines) || r.at == len(r.lines)-1 && r.lines[r.at] == ""
}

func (r *reader) line() string { return strings.TrimSuffix(r.lines[r.at], "\n") }

// take consumes and returns the lines before the first line for which ends returns true.
func (r *reader) take(ends func(line string) bool) string {
	first := r.at
	for !r.atEnd() && !ends(r.line()) {
		r.at++
	}
	return strings.Join(r.lines[first:r.at], "")
}

// mark consumes and returns a separator line of four or more dashes. It returns "" if the next line
// is not a separator.
func (r *reader) mark() string {
	if r.atEnd() || !isMark(r.line()) {
		return ""
	}
	r.at++
	return strings.TrimSuffix(r.lines[r.at-1], "\n")
}

// isMark reports whether a line has four dashes or more, and nothing else.
func isMark(line string) bool { return len(line) >= len(mark) && strings.Trim(line, "-") == "" }

// prose returns the comments and empty lines before the next command.
func (r *reader) prose() string { return r.take(isCommand) }

func isCommand(line string) bool {
	line = strings.TrimSpace(line)
	return line != "" && !strings.HasPrefix(line, "#")
}

func isEmpty(line string) bool { return strings.TrimSpace(line) == "" }

// step parses a command and its expected output.
func (r *reader) step(step *Step) error {
	step.Command = r.line()
	r.at++
	takes, err := TakesText(step.Command)
	if takes {
		text := r.take(isMark)
		step.Command += "\n" + text
		if r.atEnd() {
			return fmt.Errorf("the text below the command must end with a line %s", mark)
		}
	}
	if err == nil {
		err = r.checker.mistake(step.Command)
	}
	if begin := r.mark(); begin != "" {
		var endless error
		step.Shown = true
		step.Output, endless = r.output(begin)
		err = errors.Join(err, endless)
	}
	return err
}

// output parses a command's expected output, which follows the separator line begin. After a single
// "----", the output ends at an empty line. After two such lines, it ends at two more. After a
// longer line of dashes, it ends at an identical line.
func (r *reader) output(begin string) (string, error) {
	end := []string{begin}
	if begin == mark {
		if r.atEnd() || r.line() != mark {
			text := r.take(isEmpty)
			r.skipEmpty()
			if text != "" && !strings.HasSuffix(text, "\n") { // the last line of the file
				text += "\n"
			}
			return text, nil
		}
		r.at++
		end = []string{mark, mark}
	}
	text := r.take(func(string) bool { return r.areNext(end) })
	if r.atEnd() {
		return text, fmt.Errorf("the output must end with a line %s", strings.Join(end, " and a line "))
	}
	r.at += len(end)
	r.skipEmpty()
	return text, nil
}

// areNext reports whether the unread input starts with the given lines.
func (r *reader) areNext(lines []string) bool {
	for i, line := range lines {
		if r.at+i >= len(r.lines) || strings.TrimSuffix(r.lines[r.at+i], "\n") != line {
			return false
		}
	}
	return true
}

func (r *reader) skipEmpty() {
	if !r.atEnd() && isEmpty(r.line()) {
		r.at++
	}
}

// Add appends a command and its output, as returned by [Session.Do]. The prose argument holds the
// comments and empty lines that precede the command.
func (s *Story) Add(prose string, a Answer) {
	s.Steps = append(s.Steps, Step{
		Prose: prose, Command: a.Command, Output: a.recorded(),
		Shown: a.recorded() != "" || strings.Contains(a.Command, "\n"), // a text block needs a separator to end it
	})
}

// String returns the story in the format that [Parse] reads.
func (s *Story) String() string {
	var b strings.Builder
	for i := range s.Steps {
		step := &s.Steps[i]
		b.WriteString(step.Prose + step.Command)
		if !strings.HasSuffix(step.Command, "\n") {
			b.WriteByte('\n')
		}
		if !step.Shown {
			continue
		}
		begin, end := marksAround(step.Output)
		b.WriteString(begin + step.Output + end)
		if i < len(s.Steps)-1 || s.End != "" {
			b.WriteByte('\n')
		}
	}
	return b.String() + s.End
}

// marksAround returns the separator lines to write before and after an output, so that it parses
// back unchanged.
func marksAround(output string) (begin, end string) {
	longer := "" // a separator longer than any line of dashes in the output
	for line := range strings.Lines(output) {
		if line = strings.TrimSuffix(line, "\n"); isMark(line) && len(line) >= len(longer) {
			longer = line + "-"
		}
	}
	hasEmptyLine := slices.ContainsFunc(slices.Collect(strings.Lines(output)), isEmpty)
	switch {
	case !hasEmptyLine && !strings.HasPrefix(output, mark+"\n"):
		return mark + "\n", ""
	case longer != "":
		return longer + "\n", longer + "\n"
	}
	return mark + "\n" + mark + "\n", mark + "\n" + mark + "\n"
}
