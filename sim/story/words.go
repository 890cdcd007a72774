package story

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jobsim/jobsim/internal/text/legible"
)

// maxLine is the maximum length of a command line, excluding its text block. It equals Linux's
// limit for one argument.
const maxLine = 128 << 10

// words splits a line into arguments as a shell does, at unquoted spaces. Outside quotes, a
// backslash escapes any character. In double quotes it escapes only a backslash or a double quote,
// and in single quotes it is literal. An unquoted | is a separate argument.
func words(line string) ([]string, error) {
	if len(line) > maxLine {
		return nil, fmt.Errorf("the line is too long: limit is %d bytes", maxLine)
	}
	var list []string
	var word strings.Builder
	var quote rune
	begun, escaped := false, false
	for _, r := range line {
		switch {
		case escaped:
			if quote == '"' && r != '"' && r != '\\' {
				word.WriteByte('\\')
			}
			word.WriteRune(r)
			escaped = false
		case r == '\\' && quote != '\'':
			escaped, begun = true, true
		case quote != 0 && r == quote:
			quote = 0
		case quote == 0 && (r == '"' || r == '\''):
			quote, begun = r, true
		case quote == 0 && (r == ' ' || r == '\t' || r == '|'):
			if begun {
				list = append(list, word.String())
				word.Reset()
				begun = false
			}
			if r == '|' {
				list = append(list, "|")
			}
		default:
			word.WriteRune(r)
			begun = true
		}
	}
	if quote != 0 {
		return nil, fmt.Errorf("the closing %c is missing", quote)
	}
	if escaped {
		word.WriteByte('\\')
	}
	if begun {
		list = append(list, word.String())
	}
	return list, nil
}

// call is one invocation of a command. Its methods consume arguments and collect errors. The end
// method returns those errors and rejects unconsumed arguments.
type call struct {
	verb *verb
	// line is the raw text after the verb. args holds the unconsumed arguments from that text.
	line string
	args []string
	// text holds the lines below the command line, such as an inline manifest.
	text  string
	wrong []error
	// withUsage is true if the error message should include the command's usage.
	withUsage bool
	// refused is the error if the command is valid but the cluster's state does not allow it.
	refused error
	// onlyCheck is true if the command should parse its arguments but not run. See errChecked.
	onlyCheck bool
}

func (c *call) fail(format string, args ...any) {
	c.wrong = append(c.wrong, fmt.Errorf(format, args...))
}

// miss records an error for a missing required argument.
func (c *call) miss(what string) {
	c.fail("%s is missing", what)
	c.withUsage = true
}

// word consumes the next argument. If there is none, it records an error that names the missing
// argument.
func (c *call) word(what string) string {
	if len(c.args) == 0 {
		c.miss(what)
		return ""
	}
	word := c.args[0]
	c.args = c.args[1:]
	return word
}

// has reports whether word is among the arguments, and consumes it if so.
func (c *call) has(word string) bool {
	i := slices.Index(c.args, word)
	if i >= 0 {
		c.args = slices.Concat(c.args[:i], c.args[i+1:])
	}
	return i >= 0
}

// option consumes a KEY=VALUE argument, if present, and returns its value.
func (c *call) option(key string) (value string, given bool) {
	for i, arg := range c.args {
		if value, ok := strings.CutPrefix(arg, key+"="); ok {
			c.args = slices.Concat(c.args[:i], c.args[i+1:])
			return value, true
		}
	}
	return "", false
}

// duration consumes a KEY=DURATION argument and returns its value, or unset if the argument is
// absent.
func (c *call) duration(key string, unset time.Duration) time.Duration {
	text, ok := c.option(key)
	if !ok {
		return unset
	}
	return c.length(key, text)
}

// label returns the "NAME: " prefix for an error about an argument, or "" for a positional
// argument.
func label(what string) string {
	if what == "" {
		return ""
	}
	return what + ": "
}

// length parses a duration argument, and records an error if it is invalid.
func (c *call) length(what, text string) time.Duration {
	d, err := parseLength(text)
	if err != nil {
		c.fail("%s%w", label(what), err)
	}
	return d
}

func parseLength(text string) (time.Duration, error) {
	d, err := legible.ParseNonNegative(text)
	if err != nil {
		return 0, &valueError{"Invalid", text, err.Error()}
	}
	return d, nil
}

// number parses a non-negative integer that fits the API's int32 fields.
func (c *call) number(what, text string) int {
	n, err := strconv.ParseInt(text, 10, 32)
	switch {
	case n == math.MaxInt32 && err != nil:
		c.tooLarge(what, text)
	case err != nil || n < 0:
		c.fail("%sInvalid value: %q: must be a whole number of 0 or more", label(what), text)
	}
	return int(n)
}

func (c *call) tooLarge(what, text string) {
	c.fail("%sInvalid value: %q: must be less than or equal to %d", label(what), text, math.MaxInt32)
}

func (c *call) seed(text string) uint64 {
	seed, err := strconv.ParseUint(text, 10, 64)
	if err != nil && text != "" {
		c.fail("Invalid value: %q: must be a whole number of 0 or more", text)
	}
	return seed
}

// valueError reports an invalid value in the format of a Kubernetes validation error.
type valueError struct{ how, value, allowed string }

func (e *valueError) Error() string {
	return fmt.Sprintf("%s value: %q: %s", e.how, e.value, e.allowed)
}

// usageError reports incorrect command syntax. The command had no effect.
type usageError struct {
	verb *verb
	err  error
	// withUsage is true if the message should include the usage, because an argument is missing or
	// unexpected.
	withUsage bool
}

func (e *usageError) Error() string {
	text := e.verb.name + ": " + strings.ReplaceAll(e.err.Error(), "\n", "; ")
	if e.withUsage {
		text += "; usage: " + e.verb.usage()
	}
	return text
}
func (e *usageError) Unwrap() error { return e.err }

// end finishes argument parsing. It returns a usageError for invalid or leftover arguments,
// errChecked in check-only mode, and c.refused otherwise.
func (c *call) end() error {
	if len(c.args) > 0 {
		c.fail("unexpected %q", strings.Join(c.args, " "))
		c.withUsage = true
	}
	switch {
	case len(c.wrong) > 0:
		return &usageError{c.verb, errors.Join(c.wrong...), c.withUsage}
	case c.onlyCheck:
		return errChecked
	}
	return c.refused
}
