package legible

import "fmt"

// invalidError says why a text cannot be parsed as a kind of value, such as a probability.
type invalidError struct {
	kind, text string
	cause      error
}

func (e *invalidError) Error() string {
	return fmt.Sprintf("invalid %s %q: %v", e.kind, e.text, e.cause)
}

func (e *invalidError) Unwrap() error { return e.cause }

// Invalid returns a parser's error of the form `invalid KIND "TEXT": CAUSE`.
func Invalid(kind, text string, cause error) error { return &invalidError{kind, text, cause} }

// Cause returns the cause of an error that [Invalid] returned for text, so that a message need not
// quote text twice. It returns any other error unchanged.
func Cause(err error, text string) error {
	if e, ok := err.(*invalidError); ok && e.text == text {
		return e.cause
	}
	return err
}

// ValidLine precedes the example in an error about a workload line. The program looks for it, to name its help.
const ValidLine = "; a valid line looks like "
