package story

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/jobsim/jobsim/internal/legible"
)

// Check returns what is wrong with a story, as far as that is known before it is played: the
// errors of [Parse], the commands that kubectl does not understand, and the manifests
// that are missing or wrong, in the order of their lines. dir is the Dir of the [Session] that is
// to play it. What the story shows as the output of a command is no mistake, and of a command
// behind at kubectl has its say only when its time comes.
func (s *Story) Check(dir string) error {
	if s == nil {
		return errNil
	}
	checker := &Session{Dir: dir, foresees: true}
	var errs []error
	for i := range s.Steps {
		step := &s.Steps[i]
		err := step.wrong
		if err == nil {
			err = checker.foresee(step)
		}
		if err != nil {
			errs = append(errs, &Error{s.Name, step.Line, err})
		}
		if len(errs) == legible.MaxItems {
			return errors.Join(append(errs, errTooMany)...)
		}
	}
	return errors.Join(errs...)
}

// foresee returns the mistake in a step that parses, if it has one. The cluster of the session is
// not as it will be, since no time passes, but that does not matter for a mistake.
func (s *Session) foresee(step *Step) error {
	command := withoutWithin(step.Command)
	v, _, err := lookUp(strings.SplitN(command, "\n", 2)[0])
	if err != nil || !v.foreseen {
		return nil
	}
	answer, err := s.Do(context.Background(), command)
	mistake := mistaken(answer.Refused)
	if err != nil || mistake == nil || step.Shown && strings.Contains(compared(step.Output), compared(withoutReturns(answer.Refused.Error()))) {
		return nil
	}
	for _, hint := range s.own {
		mistake = fmt.Errorf("%w\n%s", mistake, hint)
	}
	return mistake
}
