package shell

import (
	"regexp"
	"strings"
)

// These are the one-letter flags of a shell's options.
const (
	errexit = "e"
	nounset = "u"
	xtrace  = "x"
	// pipefail has no letter of its own, so this character stands for it.
	pipefail = "|"
	// These two are valid only on the shell's command line.
	scriptFlag = "c"
	loginFlag  = "l"
)

var (
	// shellOptions maps the names that may follow -o to their one-letter flags.
	shellOptions = map[string]string{"errexit": errexit, "nounset": nounset, "xtrace": xtrace, "pipefail": pipefail}
	// flagGroup matches an argument that consists of supported flags.
	flagGroup = regexp.MustCompile(`^(-[Eacefluvx]*|\+[eux]*)o?$`)
)

// hasOption reports whether the option with the one-letter flag is on.
func (sh *shell) hasOption(flag string) bool { return strings.Contains(sh.flags, flag) }

// turnOffOption turns off the option with the one-letter flag.
func (sh *shell) turnOffOption(flag string) { sh.flags = strings.ReplaceAll(sh.flags, flag, "") }

// isFlagGroup reports whether arg is a sign followed by one or more supported one-letter flags. For
// example, "-eu" turns two shell options on, and "+x" turns one off.
func (sh *shell) isFlagGroup(arg string) bool {
	if arg == "-" || arg == "+" { // the pattern below would also match a sign without flags
		return false
	}
	return flagGroup.MatchString(arg)
}

// applyOptions turns shell options on or off for the flags at the start of args, such as "-eu",
// "+x" or "-o pipefail". It stops at the first argument that is not a supported flag, and returns
// the arguments from there on.
func (sh *shell) applyOptions(args []string) []string {
	for len(args) > 0 && sh.isFlagGroup(args[0]) {
		group, rest := args[0], args[1:]
		// After the sign come the letters. A final "o" takes the next argument as the name of an option.
		letters, takesName := strings.CutSuffix(group[1:], "o")
		if takesName {
			if len(rest) == 0 || shellOptions[rest[0]] == "" {
				return args
			}
			letters += shellOptions[rest[0]]
			rest = rest[1:]
		}
		sh.assumeOptions(letters)
		turnsOn := strings.HasPrefix(group, "-")
		for _, letter := range strings.Split(letters, "") {
			sh.turnOffOption(letter) // so that no letter is listed twice
			if turnsOn {
				sh.flags += letter
			}
		}
		args = rest
	}
	return args
}

// runSet interprets the arguments of a "set" command, and reports whether they are all supported
// options. The flags -c and -l are not supported here, because they are valid only on the shell's
// command line.
func (sh *shell) runSet(args []string) bool {
	others := sh.applyOptions(args)
	hasCommandLineFlag := sh.hasOption(scriptFlag) || sh.hasOption(loginFlag)
	return len(others) == 0 && !hasCommandLineFlag
}

// scriptAndArguments reads the arguments of a shell, such as "-e -c SCRIPT ARG", and applies their
// options to sh. It returns SCRIPT and the words after it. It returns nil if there is no -c with a
// script, or if jobsim does not support an option or cannot parse the script.
func (sh *shell) scriptAndArguments(args []string) []string {
	args = sh.applyOptions(args)
	if !sh.hasOption(scriptFlag) || len(args) == 0 {
		return nil
	}
	switch {
	case args[0] == "--": // the end of the options
		args = args[1:]
	case strings.HasPrefix(args[0], "-"), strings.HasPrefix(args[0], "+"): // an unknown option
		return nil
	}
	if len(args) == 0 {
		return nil
	}
	// The parser ignores a carriage return, but a shell takes it as part of a word.
	if script := args[0]; len(script) > maxScript || strings.Contains(script, "\r") {
		return nil
	}
	return args
}
