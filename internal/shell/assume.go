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
	// needsValue matches an expansion that fails under -u if its variable is not set.
	needsValue = regexp.MustCompile(`^\$\{?#?([A-Za-z1-9_]\w*)($|[}%#/])`)
	// tailOption matches an option of tail, or its number. tailRetries matches the options with
	// which tail waits for a missing file.
	tailOption  = regexp.MustCompile(`^([-+]|[\d.]+$)`)
	tailRetries = regexp.MustCompile(`^(-\w*F|--retry)`)
)

// assume records something that the command's result depends on. The rules V2 record nothing.
func (sh *shell) assume(fact string) {
	if sh.isV2() {
		return
	}
	fact = legible.Line(fact)
	if !slices.Contains(sh.first.assumed, fact) {
		sh.first.assumed = append(sh.first.assumed, fact)
	}
}

// quote returns the start of a statement in backquotes.
func (sh *shell) quote(s *syntax.Stmt) string {
	const mostWords = 4
	text := strings.TrimSuffix(sh.source(s), ";")
	words := strings.Fields(text)
	if len(words) > mostWords {
		words = append(words[:mostWords], "...")
	}
	return "`" + strings.Join(words, " ") + "`"
}

// assumeProgram records what the image needs in order to run the command's first word.
func (sh *shell) assumeProgram(program string) {
	if !hasWholeCommand(sh.container) {
		sh.assume("the image's entry point, if any, runs the args")
	}
	isOtherShell := sh.name == "bash" || sh.name == "dash"
	isMissingFromBusyBox := isOtherShell || strings.HasPrefix(program, "/usr/")
	if isMissingFromBusyBox && busyBoxImages.MatchString(sh.container.Image) {
		sh.assume("the image has " + program)
	}
}

// assumeOptions records the options that only some shells have.
func (sh *shell) assumeOptions(letters string) {
	switch {
	case sh.name == "bash": // it has all of them
	case strings.Contains(letters, pipefail):
		sh.assume(sh.name + " is a shell with pipefail (Debian 12's exits with 2)")
	case strings.Contains(letters, "E"):
		sh.assume(sh.name + " is a shell with bash's options")
	}
}

// assumeFiles records the files without which a call of tail -f exits.
func (sh *shell) assumeFiles(words []string) {
	if programName(words[0]) != "tail" || slices.ContainsFunc(words, tailRetries.MatchString) {
		return
	}
	for _, word := range words[1:] {
		if !tailOption.MatchString(word) && word != "/dev/null" {
			sh.assume(word + " exists (without a file, tail exits with 1)")
		}
	}
}

// assumeImage records the syntax, files and variables that a script needs.
func (sh *shell) assumeImage(file *syntax.File) {
	if sh.name != "bash" && !parses(sh.script, syntax.LangPOSIX) {
		sh.assume(sh.name + " is a shell with bash's syntax")
	}
	needsVariables := sh.has(nounset) || setsNounset.MatchString(sh.script)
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

// assumeRedirection records that a redirection works, unless it works in every container.
func (sh *shell) assumeRedirection(r *syntax.Redirect) {
	operator := r.Op.String()
	target := sh.source(r.Word)
	isHereDocument := strings.HasPrefix(operator, "<<")
	if !isHereDocument && !alwaysOpen.MatchString(target) {
		sh.assume("the redirection " + operator + target + " works")
	}
}

// assumeVariable records that a variable is set, if its expansion would otherwise fail under -u.
// isSet holds the variables that are known to be set.
func (sh *shell) assumeVariable(expansion *syntax.ParamExp, isSet map[string]bool) {
	match := needsValue.FindStringSubmatch(sh.source(expansion))
	if match == nil {
		return
	}
	if name := match[1]; !isSet[name] {
		sh.assume("$" + name + " is set")
	}
}
