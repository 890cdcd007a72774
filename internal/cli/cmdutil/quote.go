package cmdutil

import (
	"strings"

	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim/manifest"
)

// Quote quotes a word for the shell, if it needs quotes.
func Quote(word string) string {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_=./:,@%+"
	if word != "" && strings.Trim(word, plain) == "" {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

// QuoteFile quotes a file name that is a positional argument, so that it is not taken for a flag.
func QuoteFile(name string) string {
	if strings.HasPrefix(name, "-") && name != "-" {
		name = "./" + name
	}
	if legible.Escape(name, "") != name { // in $'...', a shell reads the escapes of unprintable characters
		return "$'" + legible.Escape(strings.NewReplacer(`\`, `\\`, "'", `\'`).Replace(name), "") + "'"
	}
	return Quote(name)
}

// KubectlLine returns the kubectl command with these arguments, as one line to paste into a shell.
func KubectlLine(args []string) string {
	return legible.Escape("kubectl "+strings.Join(legible.Each(args, Quote), " "), "")
}

// ObjectAt splits p.Object, such as "Job pi", into the kind and the name. Either is empty if it is
// unknown.
func ObjectAt(p manifest.Place) (kind, name string) {
	kind, name, _ = strings.Cut(p.Object, " ")
	return kind, name
}
