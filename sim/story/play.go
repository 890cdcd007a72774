package story

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/rogpeppe/go-internal/diff"

	"github.com/jobsim/jobsim/internal/legible"
	"github.com/jobsim/jobsim/sim/kubectl"
)

// Result is what came of a story that was played.
type Result struct {
	// Story is the story as it was played: where it shows what a command prints, it has
	// what came this time.
	Story *Story
	// Failures are the commands that did not go as the story says, in their order.
	Failures []Failure
	// Warnings are jobsim's own warnings, such as about a field that it does not simulate. Each
	// starts with the story's name and line. They are not recorded and never cause a failure.
	Warnings []string
}

// Failure is a command that did not go as the story says: it printed something else, or it
// was refused where the story shows no output.
type Failure struct {
	// Story is the name that errors call the story by, such as that of its file.
	Story string
	// Step is the step as the story has it.
	Step Step
	// Got is what the command has printed.
	Got string
	// Mistake is what is wrong with the command: a manifest that is not there, or wrong, or a
	// command line that kubectl does not understand. nil: that is not why it failed.
	Mistake error
}

// String returns the place, the command, and below them what came in the place of what.
func (f Failure) String() string {
	line, _, _ := strings.Cut(f.Step.Command, "\n")
	text := f.Got
	if f.Step.Shown {
		text = difference(recordedWarning.ReplaceAllString(f.Step.Output, ""), f.Got)
	}
	return fmt.Sprintf("%s:%d: %s\n%s", legible.Line(f.Story), f.Step.Line, line, indented(text))
}

// difference returns the lines that are different, behind a minus as they were expected and
// behind a plus as they came, with some lines around them.
func difference(want, got string) string {
	var b strings.Builder
	header := 3 // lines
	for line := range strings.Lines(string(diff.Diff("story", []byte(want), "played", []byte(got)))) {
		switch header--; {
		case header >= 0:
		case !strings.HasPrefix(line, "@@"):
			b.WriteString(line)
		case b.Len() > 0:
			b.WriteString("…\n")
		}
	}
	return b.String()
}

// Play plays a story in a session, which should be a new one, and compares what its
// commands print with what it shows. It goes on behind a command that prints something
// else. The error has an [*Error] for each command that is not one of the language, and for each
// that names a manifest which cannot be read or is wrong, or that kubectl does not understand, unless
// the story shows an output; and one for an interrupt, which ends the story. [Story.Check] knows
// most of them before.
func (s *Story) Play(ctx context.Context, session *Session) (*Result, error) {
	r := &Result{Story: &Story{Name: s.Name, End: s.End}}
	if ctx == nil {
		return r, errNil
	}
	var errs []error
	for _, step := range s.Steps {
		answer, err := session.Do(ctx, step.Command)
		mistake := mistaken(answer.Refused)
		if err == nil && !step.Shown {
			err = mistake
		}
		if err != nil && len(errs) < legible.MaxItems {
			errs = append(errs, &Error{s.Name, step.Line, err})
		}
		if ctx.Err() != nil {
			errs = append(errs, &Error{s.Name, step.Line, interruptedError{ctx.Err()}})
			break
		}
		if err != nil {
			continue
		}
		for _, text := range session.own {
			r.Warnings = append(r.Warnings, fmt.Sprintf("%s:%d: %s", legible.Line(s.Name), step.Line, text))
		}
		got := answer.recorded()
		if step.Shown && compared(got) != compared(step.Output) || !step.Shown && answer.Refused != nil {
			r.Failures = append(r.Failures, Failure{s.Name, step, got, mistake})
		}
		if step.Shown {
			step.Output = got
		}
		r.Story.Steps = append(r.Story.Steps, step)
	}
	return r, errors.Join(errs...)
}

// interruptedError is that of the context which ended a story.
type interruptedError struct{ by error }

func (interruptedError) Error() string   { return "interrupted before the end" }
func (e interruptedError) Unwrap() error { return e.by }

// mistaken returns why a command was refused, if that is a manifest which is not there or is wrong,
// or the way in which a command of kubectl is written; nil: it is something else.
func mistaken(refused error) error {
	if wrong, ok := errors.AsType[*manifestError](refused); ok {
		return wrong.error
	}
	if wrong, ok := errors.AsType[*kubectl.Error](refused); ok && wrong.Misuse {
		return errors.New(wrong.Message)
	}
	return nil
}
