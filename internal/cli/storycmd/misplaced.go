package storycmd

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/sim/story"
)

// This file finds commands and comments that were written directly below a recorded output, and so count as part of it.

// misplacedLines returns the commands and comments in a recorded output that the actual output lacks.
func misplacedLines(recorded, actual string) []string {
	isPrinted := map[string]bool{}
	for line := range strings.SplitSeq(actual, "\n") {
		isPrinted[line] = true
	}
	return slices.DeleteFunc(strings.Split(recorded, "\n"), func(line string) bool { return isPrinted[line] || !isCommandOrComment(line) })
}

func isCommandOrComment(line string) bool {
	if strings.HasSuffix(line, `" not found.`) { // this message of kubectl label starts like the command
		return false
	}
	if takesText, _ := story.TakesText(line); takesText { // Parse would need the lines below it
		return true
	}
	_, err := story.Parse("", []byte(line))
	return strings.TrimSpace(line) != "" && (err == nil || expectation.MatchString(line))
}

var (
	// expectation matches an expect command, even if a condition is misspelled.
	expectation = regexp.MustCompile(`^\s*((at|within)\s+\S+\s+)*expect\s.*\w[=<>/]`)
	// logsCommand matches kubectl logs, with any prefixes and flags before the verb.
	logsCommand = regexp.MustCompile(`^\s*(within\s+\S+\s+)*(kubectl\s+)?(-\S+\s+(\S+\s+)?)*logs\s`)
)

// misplacedErrors returns an error for each recorded output that contains a command or comment. played must be the
// result of playing all of recorded.
func misplacedErrors(recorded, played *story.Story) []error {
	var errs []error
	for i, step := range recorded.Steps {
		actual := played.Steps[i].Output
		// A container may log anything, such as "job done". Other commands indent the logs and scripts that they show.
		mayBeOutput := func(line string) bool {
			isQuoted := strings.HasPrefix(line, "  ") && strings.Contains(actual, "\n  ")
			return (isQuoted || logsCommand.MatchString(step.Command)) && !expectation.MatchString(line)
		}
		lines := slices.DeleteFunc(misplacedLines(step.Output, actual), mayBeOutput)
		if len(lines) == 0 {
			continue
		}
		advice := "put an empty line above it"
		if strings.Contains(step.Output, "\n\n") {
			advice = "move it below the dashes that end the output"
		}
		err := fmt.Errorf("the line %q and any commands directly below it count as this command's recorded output, and do not run; %s, or delete it", lines[0], advice)
		errs = append(errs, &story.Error{Story: recorded.Name, Line: step.Line, Err: err})
	}
	return errs
}
