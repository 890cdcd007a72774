package story

import (
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/pflag"
)

// outputLine is a line that a command printed, and its byte offset in the command's output.
type outputLine struct {
	text   string
	offset int
}

// filter is one stage of a shell-like pipeline after a kubectl command, such as grep or head.
type filter func([]outputLine) []outputLine

var errFilter = errors.New("a pipe supports only grep [-cviE] [-A|-B|-C N] [-e] TEXT, head [-n N], tail [-n N] and wc -l")

// pipe splits a command line into the arguments before the first | and the filters after it.
func pipe(args []string) (left []string, filters []filter, err error) {
	first := slices.Index(args, "|")
	if first < 0 {
		return args, nil, nil
	}
	for rest := args[first:]; len(rest) > 0; {
		end := 1
		for end < len(rest) && (rest[end] != "|" || needsPattern(rest[1:end])) {
			end++
		}
		f, err := parseFilter(rest[1:end])
		if err != nil {
			return nil, nil, fmt.Errorf("%s: %w", strings.Join(rest[:end], " "), err)
		}
		filters, rest = append(filters, f), rest[end:]
	}
	return args[:first], filters, nil
}

// needsPattern reports whether a grep command still expects its pattern, which may be "|".
func needsPattern(stage []string) bool {
	return slices.Equal(stage, []string{"grep"}) || slices.Equal(stage, []string{"grep", "-v"}) ||
		len(stage) > 1 && stage[len(stage)-1] == "-e"
}

func parseFilter(args []string) (filter, error) {
	if len(args) == 0 {
		return nil, errFilter
	}
	flags := pflag.NewFlagSet(args[0], pflag.ContinueOnError)
	flags.SetOutput(io.Discard)
	switch {
	case args[0] == "grep":
		return parseGrep(flags, args[1:])
	case args[0] == "head", args[0] == "tail":
		return parseHeadOrTail(flags, args[1:])
	case slices.Equal(args, []string{"wc", "-l"}):
		return countLines, nil
	}
	return nil, errFilter
}

// countLines implements wc -l by counting line feeds.
func countLines(lines []outputLine) []outputLine {
	n, offset := 0, 0
	for _, line := range lines {
		n, offset = n+strings.Count(line.text, "\n"), line.offset
	}
	return []outputLine{{strconv.Itoa(n) + "\n", offset}}
}

// lineCount matches the short form of a count, as in head -3.
var lineCount = regexp.MustCompile(`^-\d+$`)

func parseHeadOrTail(flags *pflag.FlagSet, args []string) (filter, error) {
	if len(args) == 1 && lineCount.MatchString(args[0]) {
		args = []string{"-n", args[0][1:]}
	}
	count := flags.StringP("lines", "n", "10", "")
	if flags.Parse(args) != nil || flags.NArg() > 0 {
		return nil, errFilter
	}
	n, err := strconv.Atoi(*count)
	if err != nil || n < 0 {
		return nil, errFilter
	}
	return func(lines []outputLine) []outputLine {
		switch {
		case flags.Name() == "head":
			return lines[:min(n, len(lines))]
		case strings.HasPrefix(*count, "+"): // +N starts at line N
			return lines[min(max(n-1, 0), len(lines)):]
		}
		return lines[max(len(lines)-n, 0):]
	}, nil
}

// parseGrep parses the arguments of grep. Without -E, patterns are fixed strings.
func parseGrep(flags *pflag.FlagSet, args []string) (filter, error) {
	given := flags.StringArrayP("regexp", "e", nil, "")
	invert, fold := flags.BoolP("invert-match", "v", false, ""), flags.BoolP("ignore-case", "i", false, "")
	extended := flags.BoolP("extended-regexp", "E", false, "")
	before, after := flags.Uint16P("before-context", "B", 0, ""), flags.Uint16P("after-context", "A", 0, "")
	context, count := flags.Uint16P("context", "C", 0, ""), flags.BoolP("count", "c", false, "")
	if flags.Parse(args) != nil || flags.NArg() > 1 || (flags.NArg() == 0) == (len(*given) == 0) {
		return nil, errFilter
	}
	var patterns []*regexp.Regexp
	for _, text := range append(*given, flags.Args()...) {
		if !*extended {
			text = regexp.QuoteMeta(text)
		}
		if *fold {
			text = "(?i)" + text
		}
		pattern, err := regexp.Compile(text)
		if err != nil {
			return nil, err
		}
		patterns = append(patterns, pattern)
	}
	matches := func(line outputLine) bool {
		text := strings.TrimSuffix(line.text, "\n")
		return *invert != slices.ContainsFunc(patterns, func(p *regexp.Regexp) bool { return p.MatchString(text) })
	}
	if *count {
		return func(lines []outputLine) []outputLine {
			kept := grep(matches, 0, 0)(lines)
			return []outputLine{{strconv.Itoa(len(kept)) + "\n", countLines(lines)[0].offset}}
		}, nil
	}
	return grep(matches, int(max(*before, *context)), int(max(*after, *context))), nil
}

// grep keeps the matching lines and their context. With context, "--" separates the groups.
func grep(matches func(outputLine) bool, before, after int) filter {
	return func(lines []outputLine) (kept []outputLine) {
		next := 0 // index of the line after the last kept line
		for i, line := range lines {
			if !matches(line) {
				continue
			}
			from, to := max(i-before, next), min(i+after+1, len(lines))
			if from > next && next > 0 && before+after > 0 {
				kept = append(kept, outputLine{"--\n", lines[from].offset})
			}
			kept, next = append(kept, lines[from:to]...), to
		}
		return kept
	}
}

// filtered splits output into lines and passes them through the filters.
func filtered(output string, filters []filter) []outputLine {
	var lines []outputLine
	offset := 0
	for text := range strings.Lines(output) {
		lines = append(lines, outputLine{text, offset})
		offset += len(text)
	}
	for _, f := range filters {
		lines = f(lines)
	}
	return lines
}
