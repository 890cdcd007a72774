package cmdutil

import (
	"errors"
	"fmt"
	"io"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim/kubectl"
)

// These are the exit statuses of the program.
const (
	ExitComplete = iota
	ExitFailed
	ExitUsage
	ExitBound
)

// StatusError ends the program with an exit status.
type StatusError struct {
	Status int   // such as ExitFailed
	Err    error // nil if there is no message to print
}

func (s *StatusError) Error() string {
	if s.Err == nil {
		return ""
	}
	return s.Err.Error()
}

func (s *StatusError) Unwrap() error { return s.Err }

// Exit returns an error that ends the command with the given status and no message. It returns nil
// for ExitComplete.
func Exit(status int) error {
	if status == ExitComplete {
		return nil
	}
	return &StatusError{Status: status}
}

// ErrorPrefix starts each error message.
const ErrorPrefix = "error: "

// FormatError formats err for printing, with ErrorPrefix. A kubectl error keeps its own prefix.
func FormatError(err error) string {
	if _, ok := errors.AsType[*kubectl.Error](err); ok {
		return ErrorText(err)
	}
	return ErrorPrefix + WithHelp(ErrorText(err))
}

// WithHelp adds the name of the help topic to a message about a workload line.
func WithHelp(message string) string {
	if strings.Contains(message, legible.ValidLine) {
		return message + "\nSee 'jobsim help workload' for the syntax"
	}
	return message
}

// ErrorText returns the messages of err, shortened to a readable number of lines.
func ErrorText(err error) string {
	text := strings.Join(messages(nil, err), "\n")
	if _, ok := errors.AsType[*kubectl.Error](err); !ok { // kubectl prints the API server's message in full
		text = withoutPodRestartPolicy(text, err)
	}
	lines := strings.Split(text, "\n")
	// Allow one line too many, because a list that was already shortened ends with a line that says so.
	if more := len(lines) - legible.MaxItems; more > 1 {
		text = fmt.Sprintf("%s\nand %d more lines", strings.Join(lines[:legible.MaxItems], "\n"), more)
	}
	return text
}

// withoutPodRestartPolicy removes a misleading error from text, the message of err. The API server
// rejects a Job's invalid restartPolicy twice: by the rules for pods, which suggest Always, and by
// the rules for Jobs. Only the second error is kept.
func withoutPodRestartPolicy(text string, err error) string {
	switch err := err.(type) {
	case *jobsim.InvalidError:
		shown := *err
		shown.Errs = withoutEarlierRestartPolicy(err.Errs)
		return strings.Replace(text, err.Error(), shown.Error(), 1)
	case interface{ Unwrap() error }:
		return withoutPodRestartPolicy(text, err.Unwrap())
	case interface{ Unwrap() []error }:
		for _, one := range err.Unwrap() {
			text = withoutPodRestartPolicy(text, one)
		}
	}
	return text
}

// withoutEarlierRestartPolicy returns a copy of errs without repeated errors about an unsupported
// restartPolicy. The API server rejects that field first by the rules for pods, and then by the rules for
// Jobs. Only the last error is kept.
func withoutEarlierRestartPolicy(errs []*jobsim.FieldError) []*jobsim.FieldError {
	last := map[string]*jobsim.FieldError{} // by field
	for _, e := range errs {
		if e.Type == jobsim.ErrorTypeNotSupported && strings.HasSuffix(e.Field, "template.spec.restartPolicy") {
			last[e.Field] = e
		}
	}
	isEarlier := func(e *jobsim.FieldError) bool { return last[e.Field] != nil && last[e.Field] != e }
	return slices.DeleteFunc(slices.Clone(errs), isEarlier)
}

// messages appends the message of each error that is joined in err. It escapes a newline inside a
// message if the next line would look like a new error or warning.
func messages(list []string, err error) []string {
	if s, ok := err.(*StatusError); ok && s.Err != nil {
		err = s.Err
	}
	if !isJoined(err) {
		return append(list, beginnings.ReplaceAllString(err.Error(), `\n$1`))
	}
	for _, one := range err.(interface{ Unwrap() []error }).Unwrap() {
		list = messages(list, one)
	}
	return list
}

// isJoined reports whether err was returned by errors.Join, and so has no message of its own.
func isJoined(err error) bool { return reflect.TypeOf(err) == reflect.TypeOf(errors.Join(io.EOF)) }

// beginnings matches a newline followed by the prefix of an error or a warning.
var beginnings = regexp.MustCompile(`\n(error:|Error from server|Warning:)`)

// EscapeForgedLines escapes the newlines in message if any argument contains one. Otherwise an argument that
// the message quotes could forge a line of output.
func EscapeForgedLines(message string, args []string) string {
	if strings.Contains(strings.Join(args, ""), "\n") {
		return legible.Escape(message, "")
	}
	return message
}
