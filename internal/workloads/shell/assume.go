package shell

import (
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/jobsim/jobsim/internal/text/legible"
)

var (
	// alwaysOpen matches the targets of a redirection that every container has.
	alwaysOpen = regexp.MustCompile(`^(/dev/(null|stdout|stderr|termination-log)|[12])$`)
	// busyBoxImages matches images without bash, whose programs are in /bin.
	busyBoxImages = regexp.MustCompile(`(^|/)(busybox|alpine)([:@][^/]*)?$`)
	// setsNounset matches the shell option -u.
	setsNounset = regexp.MustCompile(`\bset [^;&\n]*([-+]\w*u|nounset)`)
	// expansionWithoutDefault matches an expansion that fails under -u if its variable is not set.
	expansionWithoutDefault = regexp.MustCompile(`^\$\{?#?([A-Za-z1-9_]\w*)($|[}%#/])`)
	// tailOption matches an option of tail, or its number. tailRetries matches the options with
	// which tail waits for a missing file.
	tailOption  = regexp.MustCompile(`^([-+]|[\d.]+$)`)
	tailRetries = regexp.MustCompile(`^(-\w*F|--retry)`)
)

// assume records an assumption that the command's result depends on, such as "$X is set". The command's
// trace is a list of steps, and the first step holds the assumptions of the whole command, each once.
func (sh *shell) assume(fact string) {
	fact = legible.Line(replaceMarkers(fact, referenceTo))
	if !slices.Contains(sh.firstStep.assumed, fact) {
		sh.firstStep.assumed = append(sh.firstStep.assumed, fact)
	}
}

// assumeProgram records what must be true of the image for the container to start program, the
// first word of its command line. If the image may have an entry point, that entry point must run
// the args. A BusyBox or Alpine image usually lacks bash, dash and programs in /usr, so their
// presence is an assumption too.
func (sh *shell) assumeProgram(program string) {
	if !hasWholeCommand(sh.container) {
		sh.assume("the image's entry point, if any, runs the args")
	}
	isBashOrDash := sh.name == "bash" || sh.name == "dash"
	isMissingFromBusyBox := isBashOrDash || strings.HasPrefix(program, "/usr/")
	if isMissingFromBusyBox && busyBoxImages.MatchString(sh.container.Image) {
		sh.assume("the image has " + program)
	}
}

// assumeOptions records the assumption that the shell has an option, if only some shells have that
// option. letters holds the one-letter flags of the options in use.
func (sh *shell) assumeOptions(letters string) {
	switch {
	case sh.name == "bash": // it has all of them
	case strings.Contains(letters, pipefail):
		sh.assume(sh.name + " is a shell with pipefail (Debian 12's exits with 2)")
	case strings.Contains(letters, "E"): // -E is bash's option errtrace
		sh.assume(sh.name + " is a shell with bash's options")
	}
}

// assumeTailFiles records the assumption that the files of a "tail -f" command exist, because tail
// would otherwise exit instead of running forever. It records nothing for another program, or if an
// option such as -F makes tail wait for missing files, or if tail also follows /dev/null.
func (sh *shell) assumeTailFiles(words []string) {
	if programName(words[0]) != "tail" || slices.ContainsFunc(words, tailRetries.MatchString) || slices.Contains(words, "/dev/null") {
		return
	}
	for _, word := range words[1:] {
		if !tailOption.MatchString(word) {
			sh.assume(word + " exists (without a file, tail exits with 1)")
		}
	}
}

// assumeScriptNeeds records the assumptions under which the script works in its container: the
// shell understands the script's syntax, the redirections work, and the variables are set.
// Variables matter only under "set -u", which makes an unset variable an error.
func (sh *shell) assumeScriptNeeds(file *syntax.File) {
	if sh.name != "bash" && !parses(sh.script, syntax.LangPOSIX) {
		sh.assume(sh.name + " is a shell with bash's syntax")
	}
	needsVariables := sh.hasOption(nounset) || setsNounset.MatchString(sh.script)
	// These variables are taken to be set in every container.
	isSet := map[string]bool{"PATH": true, "HOME": true, "HOSTNAME": true, "PWD": true}
	for _, v := range sh.container.Env {
		isSet[v.Name] = true
	}
	for n := range syntax.Preorder(file) {
		switch n := n.(type) {
		case *syntax.Redirect:
			sh.assumeRedirection(n)
		case *syntax.Assign:
			if n.Name != nil {
				isSet[n.Name.Value] = true
			}
		case *syntax.ParamExp:
			if needsVariables {
				sh.assumeVariable(n, isSet)
			}
		}
	}
}

// assumeRedirection records the assumption that a redirection works. No assumption is needed for a
// here-document, or for a target that every container has, such as /dev/null.
func (sh *shell) assumeRedirection(r *syntax.Redirect) {
	operator := r.Op.String()
	target := sh.source(r.Word)
	isHereDocument := strings.HasPrefix(operator, "<<")
	if !isHereDocument && !alwaysOpen.MatchString(target) {
		sh.assume("the redirection " + operator + target + " works")
	}
}

// assumeVariable records the assumption that the variable in an expansion is set, for a script that
// uses "set -u". No assumption is needed if the expansion has a default, as ${X:-a} does, or if the
// variable is in isSet.
func (sh *shell) assumeVariable(expansion *syntax.ParamExp, isSet map[string]bool) {
	match := expansionWithoutDefault.FindStringSubmatch(sh.source(expansion))
	if match == nil {
		return
	}
	if name := match[1]; !isSet[name] && !strings.HasPrefix(name, markerPrefix) {
		sh.assume("$" + name + " is set")
	}
}
