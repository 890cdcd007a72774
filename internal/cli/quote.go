package cli

import (
	"strings"

	"github.com/jobsim/jobsim/internal/text/legible"
)

// quote quotes a word for the shell, if it needs quotes.
func quote(word string) string {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_=./:,@%+"
	if word != "" && strings.Trim(word, plain) == "" {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

// quoteFile quotes a file name that is a positional argument, so that it is not taken for a flag.
func quoteFile(name string) string {
	if strings.HasPrefix(name, "-") && name != "-" {
		name = "./" + name
	}
	if legible.Escape(name, "") != name { // in $'...', a shell reads the escapes of unprintable characters
		return "$'" + legible.Escape(strings.NewReplacer(`\`, `\\`, "'", `\'`).Replace(name), "") + "'"
	}
	return quote(name)
}

// kubectlLine returns the kubectl command with these arguments, as one line to paste into a shell.
func kubectlLine(args []string) string {
	return legible.Escape("kubectl "+strings.Join(legible.Each(args, quote), " "), "")
}
