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
	// shellFlags matches a group of supported flags, and v2Flags a group that the rules V2 support.
	shellFlags = regexp.MustCompile(`^(-[Eacefluvx]*|\+[eux]*)o?$`)
	v2Flags    = regexp.MustCompile(`^-[celuvx]*o?$`)
)

// has reports whether the option with the one-letter flag is on.
func (sh *shell) has(flag string) bool { return strings.Contains(sh.flags, flag) }

// turnOff turns off the option with the one-letter flag.
func (sh *shell) turnOff(flag string) { sh.flags = strings.ReplaceAll(sh.flags, flag, "") }

// isFlagGroup reports whether arg is a group of supported flags, such as -eu or +x.
func (sh *shell) isFlagGroup(arg string) bool {
	if arg == "-" || arg == "+" {
		return false
	}
	if sh.isV2() {
		return v2Flags.MatchString(arg)
	}
	return shellFlags.MatchString(arg)
}

// applyOptions applies the supported options at the start of args, and returns the other arguments.
func (sh *shell) applyOptions(args []string) []string {
	for len(args) > 0 && sh.isFlagGroup(args[0]) {
		group, rest := args[0], args[1:]
		letters, takesName := strings.CutSuffix(group[1:], "o") // as in -euo pipefail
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
			sh.turnOff(letter) // so that no letter is listed twice
			if turnsOn {
				sh.flags += letter
			}
		}
		args = rest
	}
	return args
}

// set interprets the arguments of the built-in set, and reports whether all are supported options.
func (sh *shell) set(args []string) bool {
	others := sh.applyOptions(args)
	hasCommandLineFlag := sh.has(scriptFlag) || sh.has(loginFlag)
	return len(others) == 0 && !hasCommandLineFlag
}

// scriptAndArguments applies the options on a shell's command line. It returns the script of -c and
// the words after it, or nil if there is no script that jobsim can parse.
func (sh *shell) scriptAndArguments(args []string) []string {
	args = sh.applyOptions(args)
	if !sh.has(scriptFlag) || len(args) == 0 {
		return nil
	}
	switch {
	case args[0] == "--":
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
