package storycmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"

	"github.com/jobsim/jobsim/internal/cli/cmdutil"
)

// This file has the parts of Unix shell syntax that Kubernetes tutorials use. They are resolved
// before a command runs, so a saved story contains none of them.

const (
	quotedText    = `\\.|'[^']*'|"(?:\\.|[^"\\])*"`
	substitution  = `\$\(kubectl (?:` + quotedText + `|[^)])*\)`
	hereDelimiter = `<<-? *(\w+|'\w+'|"\w+")`
)

// These patterns match shell syntax. operators and expansions also match quoted text, so that a
// search does not find syntax inside quotes.
var (
	operators    = regexp.MustCompile(quotedText + `|` + substitution + `|(;(?:\s|$)|&&|\s[12&]?>)`)
	expansions   = regexp.MustCompile(`\\.|'[^']*'|` + substitution + `|\$\w+|\$\{\w+\}`)
	assignment   = regexp.MustCompile(`^(?:export +)?(\w+)=(` + substitution + `)$`)
	hereDocument = regexp.MustCompile(`^cat *` + hereDelimiter + ` *\| *(.*)$|^(.*?) *` + hereDelimiter + `$`)
)

// list runs the commands of a line, which are separated by ; or &&.
func (sh *shell) list(ctx context.Context, line string) error {
	for skip := false; line != ""; {
		command, operator, rest := cutOperator(line)
		if strings.HasSuffix(operator, ">") {
			return errors.New("the shell cannot redirect output: remove the > and the file name, or quote the > to pass it on\n" +
				"To write a file, " + useRealKubectl)
		}
		if command != "" && !skip {
			if err := sh.evaluate(ctx, command); err != nil {
				return err
			}
		}
		line, skip = rest, operator == "&&" && sh.failed
	}
	return nil
}

// cutOperator splits line around its first unquoted ;, && or >.
func cutOperator(line string) (command, operator, rest string) {
	for _, at := range operators.FindAllStringSubmatchIndex(line, -1) {
		if at[2] >= 0 {
			return strings.TrimSpace(line[:at[2]]), strings.TrimSpace(line[at[2]:at[3]]), line[at[3]:]
		}
	}
	return strings.TrimSpace(line), "", ""
}

// evaluate runs a command or an assignment, unless a $(kubectl ...) in it fails.
func (sh *shell) evaluate(ctx context.Context, command string) error {
	sh.failed = false
	var variable string
	if match := assignment.FindStringSubmatch(command); match != nil {
		variable, command = match[1], match[2]
	}
	command, err := sh.expand(ctx, command)
	switch {
	case err != nil || sh.failed:
		return err
	case variable != "":
		sh.variables[variable] = command
	case command != "":
		return sh.command(ctx, command)
	}
	return nil
}

// expand replaces $(kubectl ...) with its output and variables with their values. It keeps
// undefined variables, which may be meant for a container.
func (sh *shell) expand(ctx context.Context, text string) (expanded string, err error) {
	expanded = expansions.ReplaceAllStringFunc(text, func(match string) string {
		if match[0] != '$' || err != nil || sh.failed {
			return match
		}
		if inner, ok := strings.CutPrefix(match, "$("); ok {
			match, err = sh.capture(ctx, strings.TrimSuffix(inner, ")"))
		} else if value, ok := sh.variables[strings.Trim(match, "${}")]; ok {
			match = value
		}
		return match
	})
	return expanded, err
}

// capture runs a command and returns its output on one line. If the command fails, capture prints
// the output instead.
func (sh *shell) capture(ctx context.Context, command string) (string, error) {
	command, err := sh.expand(ctx, command)
	if err != nil {
		return "", err
	}
	var out strings.Builder
	if err := sh.do(ctx, command, &out); err != nil || sh.failed {
		io.WriteString(sh.out, out.String())
		return "", err
	}
	return strings.Join(strings.Fields(out.String()), " "), nil
}

// cutHereDocument splits "COMMAND <<END" or "cat <<END | COMMAND" into COMMAND and END. For any
// other line, end is empty.
func cutHereDocument(line string) (command, end string) {
	match := hereDocument.FindStringSubmatch(line)
	if match == nil {
		return line, ""
	}
	return match[2] + match[3], strings.Trim(match[1]+match[4], `'"`)
}

func (sh *shell) echo(text string) error {
	fmt.Fprintln(cmdutil.TextWriter{To: sh.env.Stdout}, strings.Trim(text, `'"`))
	return nil
}
