package cli

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim"
)

// These types implement pflag.Value. The errors from their Set methods omit the flag and the value,
// because flagError adds both.

// durationValue is a duration flag. Zero means that the flag is not set.
type durationValue time.Duration

func (d *durationValue) Type() string { return "DURATION" }
func (d *durationValue) String() string {
	if *d == 0 { // otherwise help would show a default of 0s
		return ""
	}
	return time.Duration(*d).String()
}
func (d *durationValue) Set(text string) error {
	value, err := time.ParseDuration(text)
	switch {
	case err != nil:
		return errors.New("must be a length of time such as 90s, 10m or 2h30m")
	case value <= 0:
		return errors.New("must be greater than 0")
	}
	*d = durationValue(value)
	return nil
}

// timeValue is a flag for the cluster's start time. Zero means that the flag is not set, so a
// Cluster document may set the time.
type timeValue time.Time

func (t *timeValue) String() string {
	return cmp.Or(time.Time(*t), sim.DefaultStart).Format(time.RFC3339)
}
func (t *timeValue) Type() string { return "TIME" }
func (t *timeValue) Set(text string) error {
	value, err := time.Parse(time.RFC3339, text)
	if err != nil {
		return errors.New("must be a time such as 2026-01-31T18:30:00Z")
	}
	if value.IsZero() { // the zero time means that the flag is not set
		return errors.New("must be later than 0001-01-01T00:00:00Z")
	}
	*t = timeValue(value)
	return nil
}

// choiceValue is a flag whose value must be one of the allowed words.
type choiceValue struct {
	to      *string
	allowed []string
}

func (c choiceValue) String() string { return *c.to }
func (c choiceValue) Type() string   { return strings.Join(c.allowed, "|") }
func (c choiceValue) Set(text string) error {
	if err := among(c.allowed, text); err != nil {
		return err
	}
	*c.to = text
	return nil
}

// choiceListValue is a flag whose value is a comma-separated list of allowed words. If the flag is
// repeated, the last list wins.
type choiceListValue struct {
	to      *[]string
	allowed []string
}

func (c choiceListValue) String() string { return strings.Join(*c.to, ",") }
func (c choiceListValue) Type() string   { return "LIST" }
func (c choiceListValue) Set(text string) error {
	words := strings.Split(text, ",")
	if err := among(c.allowed, words...); err != nil {
		return err
	}
	*c.to = words
	return nil
}

// completeChoices registers shell completion for the flags that have a fixed set of values. File
// names are not offered for them.
func completeChoices(root *cobra.Command) {
	for _, cmd := range root.Commands() {
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			var complete cobra.CompletionFunc
			switch value := f.Value.(type) {
			case choiceValue:
				complete = cobra.FixedCompletions(value.allowed, cobra.ShellCompDirectiveNoFileComp)
			case choiceListValue:
				complete = value.complete
			default:
				return
			}
			if err := cmd.RegisterFlagCompletionFunc(f.Name, complete); err != nil {
				panic(err) // the flag is registered twice
			}
		})
	}
}

// complete returns the shell completions for the last word of the comma-separated list.
func (c choiceListValue) complete(_ *cobra.Command, _ []string, begun string) ([]string, cobra.ShellCompDirective) {
	before := begun[:strings.LastIndexByte(begun, ',')+1]
	lists := legible.Each(c.allowed, func(word string) string { return before + word })
	return lists, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
}

// funcValue is a flag that passes each of its values to a function.
type funcValue struct {
	kind string
	set  func(string) error
}

func (f funcValue) String() string        { return "" }
func (f funcValue) Type() string          { return f.kind }
func (f funcValue) Set(text string) error { return f.set(text) }

// unsupportedError reports a value that is not one of the allowed words.
type unsupportedError struct{ word, allowed string }

func (e *unsupportedError) Error() string {
	return fmt.Sprintf("Unsupported value: %q: supported values: %s", e.word, e.allowed)
}

// among returns an error if any of the words is not in allowed.
func among(allowed []string, words ...string) error {
	for _, word := range words {
		if !slices.Contains(allowed, word) {
			return &unsupportedError{word, strings.Join(allowed, ", ")}
		}
	}
	return nil
}

// flagError rewrites an error from flag parsing. The new message names the flag, the value and the
// allowed values once each, and points to --help.
func flagError(cmd *cobra.Command, err error) error {
	text := err.Error()
	if wrong, ok := errors.AsType[*pflag.InvalidValueError](err); ok {
		name := "--" + wrong.GetFlag().Name
		if short := wrong.GetFlag().Shorthand; short != "" {
			name = "-" + short + ", " + name
		}
		cause := plainCause(legible.Cause(wrong.Unwrap(), wrong.GetValue())) // some parsers, such as sweep.ParseAxis, repeat the value
		text = fmt.Sprintf("%s: Invalid value: %q: %s", name, wrong.GetValue(), cause)
		if unsupported, ok := errors.AsType[*unsupportedError](err); ok {
			text = name + ": " + unsupported.Error()
		}
	}
	return usageError(cmd, legible.Escape(text+twoDashes(cmd, err), ""))
}

// twoDashes returns a hint if a long flag was written with one dash, as in -rewrite, which pflag
// reads as a group of shorthands. Otherwise it returns "".
func twoDashes(cmd *cobra.Command, err error) string {
	word := ""
	if unknown, ok := errors.AsType[*pflag.NotExistError](err); ok {
		word = unknown.GetSpecifiedShortnames()
	}
	if wrong, ok := errors.AsType[*pflag.InvalidValueError](err); ok { // pflag reads -output as -o with the value "utput"
		word = wrong.GetFlag().Shorthand + wrong.GetValue()
	}
	word, _, _ = strings.Cut(word, "=")
	if len(word) < 2 || cmd.Flags().Lookup(word) == nil {
		return ""
	}
	return "; did you mean --" + word + "?"
}

// plainCause returns the message of err, with errors from package strconv put into plain English.
func plainCause(err error) string {
	number, ok := err.(*strconv.NumError)
	switch {
	case !ok:
		return err.Error()
	case number.Func == "ParseBool":
		return "must be true or false"
	}
	return "must be a whole number, and not too large"
}

// usageError returns an error for an invalid command line, with a pointer to --help.
func usageError(cmd *cobra.Command, text string) error {
	return fmt.Errorf("%s\nSee '%s --help' for usage", text, cmd.CommandPath())
}
