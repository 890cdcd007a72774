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

// assume records something that the command's result depends on.
func (sh *shell) assume(fact string) {
	fact = legible.Line(fact)
	if !sh.old && !slices.Contains(sh.first.assumed, fact) {
		sh.first.assumed = append(sh.first.assumed, fact)
	}
}

// quote returns the start of a statement in backquotes.
func (sh *shell) quote(s *syntax.Stmt) string {
	words := strings.Fields(strings.TrimSuffix(sh.source(s), ";"))
	if len(words) > 4 {
		words = append(words[:4], "...")
	}
	return "`" + strings.Join(words, " ") + "`"
}

// assumeProgram records what the image needs in order to run the command's first word.
func (sh *shell) assumeProgram(program string) {
	if len(sh.container.Command) == 0 && !baseImages.MatchString(sh.container.Image) {
		sh.assume("the image's entry point, if any, runs the args")
	}
	if busyBoxImages.MatchString(sh.container.Image) && (sh.name == "bash" || sh.name == "dash" || strings.HasPrefix(program, "/usr/")) {
		sh.assume("the image has " + program)
	}
}

// assumeOptions records the options that only some shells have.
func (sh *shell) assumeOptions(letters string) {
	if sh.name != "bash" && strings.Contains(letters, pipefail) {
		sh.assume(sh.name + " is a shell with pipefail (Debian 12's exits with 2)")
	} else if sh.name != "bash" && strings.Contains(letters, "E") {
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
	if _, err := parseScript(sh.script, syntax.LangPOSIX); err != nil && sh.name != "bash" {
		sh.assume(sh.name + " is a shell with bash's syntax")
	}
	needsVariables := sh.has("u") || setsNounset.MatchString(sh.script)
	isSet := map[string]bool{"PATH": true, "HOME": true, "HOSTNAME": true, "PWD": true}
	for _, v := range sh.container.Env {
		isSet[v.Name] = true
	}
	syntax.Walk(file, func(n syntax.Node) bool {
		switch n := n.(type) {
		case *syntax.Redirect:
			if target := sh.source(n.Word); !strings.HasPrefix(n.Op.String(), "<<") && !alwaysOpen.MatchString(target) {
				sh.assume("the redirection " + n.Op.String() + target + " works")
			}
		case *syntax.Assign:
			if n.Name != nil {
				isSet[n.Name.Value] = true
			}
		case *syntax.ParamExp:
			if m := needsValue.FindStringSubmatch(sh.source(n)); needsVariables && m != nil && !isSet[m[1]] {
				sh.assume("$" + m[1] + " is set")
			}
		}
		return true
	})
}
