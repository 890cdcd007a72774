package shell

import (
	"fmt"
	"regexp"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// This file parses scripts, and reads the words and redirections of their syntax trees.

var (
	// lenientSyntax matches the constructs in which a shell accepts more than the parser does.
	lenientSyntax = regexp.MustCompile("<<|`|\\$\\{\\w*[^\\w}]|\\(\\(|\\[\\[|\\$\\[")
	// plainVariable matches $NAME and ${NAME}.
	plainVariable = regexp.MustCompile(`^\$(\w+|\{\w+\})$`)
	// These match backslash escapes outside quotes and inside double quotes.
	bareEscape   = regexp.MustCompile(`(?s)\\(.)`)
	quotedEscape = regexp.MustCompile("\\\\([$`\"\\\\])")
)

// parseScript parses a script in the given shell language. A here-document without an end is an error.
func parseScript(script string, language syntax.LangVariant) (*syntax.File, error) {
	parser := syntax.NewParser(syntax.Variant(language))
	file, err := parser.Parse(strings.NewReader(script), "")
	if err == nil && strings.Contains(script, "<<") {
		err = checkHereDocuments(parser, script)
	}
	return file, err
}

// checkHereDocuments returns an error if the script ends inside a here-document. The parser
// accepts such a script.
func checkHereDocuments(parser *syntax.Parser, script string) error {
	// The added line is a syntax error, unless it becomes part of a here-document.
	extended := script + "\n\n)"
	file, err := parser.Parse(strings.NewReader(extended), "")
	if err != nil {
		return nil
	}
	for node := range syntax.Preorder(file) {
		if r, ok := node.(*syntax.Redirect); ok && int(r.End().Offset()) > len(script) {
			word := strings.Trim(extended[r.Word.Pos().Offset():r.Word.End().Offset()], `'"\`)
			return syntax.ParseError{Pos: r.Pos(), Text: fmt.Sprintf("unclosed here-document %#q", word)}
		}
	}
	return nil
}

// parses reports whether the script has no syntax error in the language.
func parses(script string, language syntax.LangVariant) bool {
	_, err := parseScript(script, language)
	return err == nil
}

// IsUnparsable reports whether the text is short enough to be parsed, and is not a valid script.
func IsUnparsable(text string) bool { return len(text) <= maxScript && !parses(text, syntax.LangBash) }

// linesBeforeError returns the lines of an invalid script that come before the statement with the
// syntax error. It drops lines from the end until the remaining lines are complete statements.
func linesBeforeError(script string) string {
	for {
		before, _, found := strings.CutLast(script, "\n")
		if !found {
			return ""
		}
		script = before
		isContinued := strings.HasSuffix(script, `\`)
		if !isContinued && parses(script, syntax.LangBash) {
			return script
		}
	}
}

// isAndOr reports whether the command is X && Y or X || Y, rather than a pipeline.
func isAndOr(cmd *syntax.BinaryCmd) bool {
	return cmd.Op == syntax.AndStmt || cmd.Op == syntax.OrStmt
}

// staysInLog reports whether a redirection only joins the two output streams, as >&2 and 2>&1 do,
// so that all output stays in the container's log.
func staysInLog(r *syntax.Redirect) bool {
	if r.Op != syntax.DplOut {
		return false
	}
	isOutputStream := func(number string) bool { return number == "1" || number == "2" }
	return isOutputStream(redirectedStream(r)) && isOutputStream(r.Word.Lit())
}

// hidesOutput reports whether a redirection keeps standard output out of the container's log, as
// >file does. Output to /dev/stdout or /dev/stderr still reaches the log.
func hidesOutput(r *syntax.Redirect) bool {
	if staysInLog(r) || strings.HasPrefix(r.Word.Lit(), "/dev/std") {
		return false
	}
	return redirectedStream(r) == "1"
}

// redirectedStream returns the number of the stream that an output redirection applies to.
func redirectedStream(r *syntax.Redirect) string {
	if r.N == nil {
		return "1" // standard output
	}
	return r.N.Value
}

// unquote joins the parts of a shell word, and removes their quotes and backslash escapes. The
// pattern escape matches the escapes that are valid in this context. $NAME and ${NAME} stay in the
// result as they are. For any other expansion, ok is false.
func (sh *shell) unquote(parts []syntax.WordPart, escape *regexp.Regexp) (word string, ok bool) {
	for _, part := range parts {
		text, ok := sh.unquotePart(part, escape)
		if !ok {
			return "", false
		}
		word += text
	}
	return word, true
}

// unquotePart returns one part of a shell word without its quotes and backslash escapes. The
// pattern escape matches the escapes that are valid in this context, and captures the escaped
// character. $NAME and ${NAME} are returned as they are. For any other expansion, ok is false.
func (sh *shell) unquotePart(part syntax.WordPart, escape *regexp.Regexp) (text string, ok bool) {
	switch p := part.(type) {
	case *syntax.Lit:
		if !strings.Contains(p.Value, `\`) { // the pattern is slow, and most words have no escape
			return p.Value, true
		}
		return escape.ReplaceAllString(p.Value, "$1"), true
	case *syntax.SglQuoted:
		return p.Value, !p.Dollar // $'...' has escapes of its own
	case *syntax.DblQuoted:
		return sh.unquote(p.Parts, quotedEscape)
	}
	text = sh.source(part)
	return text, plainVariable.MatchString(text)
}

// source returns the text of a part of the script.
func (sh *shell) source(n syntax.Node) string {
	start := min(int(n.Pos().Offset()), len(sh.script))
	end := min(int(n.End().Offset()), len(sh.script))
	return sh.script[start:end]
}
