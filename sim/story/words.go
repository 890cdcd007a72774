package story

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"
)

// maxLine is how long a command may be without the text below it: as long as an argument in Linux.
const maxLine = 128 << 10

// words splits a line as a shell does: at spaces outside of quotes, single or double. A
// backslash keeps the character behind it; in double quotes only another one or a double
// quote, and in single quotes none. A | outside of quotes is a word.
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
		return nil, fmt.Errorf("the quote %c has no end", quote)
	}
	if escaped {
		word.WriteByte('\\')
	}
	if begun {
		list = append(list, word.String())
	}
	return list, nil
}

// call is a command while it is carried out. Its methods take arguments away and
// remember what is wrong with them; end returns that, and what is left over.
type call struct {
	verb *verb
	// line is what stands behind the verb as it was written, args the same as words.
	line string
	args []string
	// text stands below the line.
	text  string
	wrong []error
	// withUsage is that of the usageError.
	withUsage bool
	// refused is why the cluster, as it is, does not allow the command.
	refused error
	// onlyCheck: the arguments are read, and nothing is done. See errChecked.
	onlyCheck bool
}

func (c *call) fail(format string, args ...any) {
	c.wrong = append(c.wrong, fmt.Errorf(format, args...))
}

// miss notes that an argument is missing.
func (c *call) miss(what string) {
	c.fail("%s is missing", what)
	c.withUsage = true
}

// word takes the next argument. what names it where there is none.
func (c *call) word(what string) string {
	if len(c.args) == 0 {
		c.miss(what)
		return ""
	}
	word := c.args[0]
	c.args = c.args[1:]
	return word
}

// has takes away a word that may be there.
func (c *call) has(word string) bool {
	for i, arg := range c.args {
		if arg == word {
			c.args = append(c.args[:i:i], c.args[i+1:]...)
			return true
		}
	}
	return false
}

// option takes away KEY=VALUE.
func (c *call) option(key string) (value string, given bool) {
	for i, arg := range c.args {
		if value, ok := strings.CutPrefix(arg, key+"="); ok {
			c.args = append(c.args[:i:i], c.args[i+1:]...)
			return value, true
		}
	}
	return "", false
}

// duration takes away KEY=DURATION; unset is what it is without.
func (c *call) duration(key string, unset time.Duration) time.Duration {
	text, ok := c.option(key)
	if !ok {
		return unset
	}
	return c.length(key, text)
}

// label is what stands before an error about an argument; a positional one has no name.
func label(what string) string {
	if what == "" {
		return ""
	}
	return what + ": "
}

// length reads a length of time.
func (c *call) length(what, text string) time.Duration {
	d, err := parseLength(text)
	if err != nil {
		c.fail("%s%w", label(what), err)
	}
	return d
}

func parseLength(text string) (time.Duration, error) {
	d, err := time.ParseDuration(text)
	if err != nil || d < 0 {
		return 0, &valueError{"Invalid", text, "must be a length of time such as 90s, 10m or 2h30m"}
	}
	return d, nil
}

// number reads a whole number, which may be as large as those of the API.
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

// seed reads a seed.
func (c *call) seed(text string) uint64 {
	seed, err := strconv.ParseUint(text, 10, 64)
	if err != nil && text != "" {
		c.fail("Invalid value: %q: must be a whole number of 0 or more", text)
	}
	return seed
}

// valueError is a value that is wrong, in the words that Kubernetes has for that.
type valueError struct{ how, value, allowed string }

func (e *valueError) Error() string {
	return fmt.Sprintf("%s value: %q: %s", e.how, e.value, e.allowed)
}

// usageError says that a command is not written as it must be. Nothing was done.
type usageError struct {
	verb *verb
	err  error
	// withUsage is set where the usage helps: something is missing or too much.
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

// end returns what is wrong with the arguments, or else why the command is refused.
func (c *call) end() error {
	if len(c.args) > 0 {
		c.fail("%q is not understood", strings.Join(c.args, " "))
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
