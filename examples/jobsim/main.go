// Command jobsim runs Kubernetes manifests in virtual time and prints what
// becomes of them, as kubectl would.
//
//	jobsim run FILE…              runs Jobs, CronJobs and Pods
//	jobsim run FILE… -- kubectl … asks kubectl about the end
//	jobsim shell [FILE]           gives a cluster to play with
//	jobsim lessons [NUMBER]       lists, prints and plays the built-in lessons
//	jobsim play STORY…            plays stories, and compares what comes with what they show
//	jobsim cron FILE…             shows what becomes of the slots of CronJobs
//	jobsim sweep FILE…            counts over many seeds
//	jobsim merge SHARD…           puts together what several machines have counted
//	jobsim choose FILE…           finds the smallest backoffLimit for the odds wanted
//	jobsim bounds FILE…           computes the earliest and latest end, and the most pods
//	jobsim learn PODS…            makes a Workload from pods that ran
//	jobsim lint FILE…             finds settings that contradict each other
//	jobsim timeline FILE…         draws a run that was saved, of a real cluster too
//
// Each has its --help. A FILE holds Jobs, CronJobs and Pods in YAML or JSON; it may be a
// directory, or - for standard input, and may stand behind -f. What their containers do
// is defined by documents of kind Workload, in the same file, in NAME.workload.yaml
// beside NAME.yaml, in files named with --workload, or in one line with --do. A
// container that none of them names is assumed to succeed after five seconds, which is
// said first.
//
// The exit status is 0 if all Jobs completed, 1 if one failed or kubectl behind --, 2 for bad
// input or flags and for output that could not be written, and 3 if the run was stopped
// before its end: by --until, by a bound, by an interrupt, or because something waits for ever. A
// second interrupt, and one while files are read or the result is written, ends the program at once.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"reflect"
	"regexp"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/jobsim/jobsim/internal/legible"
	"github.com/jobsim/jobsim/sim/kubectl"
)

// The exit statuses.
const (
	exitComplete = iota
	exitFailed
	exitUsage
	exitBound
)

func main() {
	os.Exit(runProgram(context.Background(), os.Args[1:], os.Stdin, os.Stdout, os.Stderr))
}

// environment is where a command reads and writes.
type environment struct {
	stdin  io.Reader
	stdout *stickyWriter
	// stderr is for text, which may name whatever stands in a file; terminal is where it
	// goes, for the line of progress.
	stderr, terminal io.Writer
	warnings         int
}

// warn prints a warning in a line of its own, the first hundred of them.
func (e *environment) warn(text string) {
	if e.warnings++; e.warnings <= legible.MaxItems {
		line := "Warning: " + legible.Escape(legible.Short(text, longestLine), "") + "\n"
		io.WriteString(e.stderr, screenOf(e.terminal).wrap(line, "  ")) // no place is left for the error
	}
}

// statusError ends the program with an exit status. Its error may be nil: all is said.
type statusError struct {
	status int
	err    error
}

func (s *statusError) Error() string {
	if s.err == nil {
		return ""
	}
	return s.err.Error()
}

func (s *statusError) Unwrap() error { return s.err }

// exit is the end of a command with that status, and nothing more to say.
func exit(status int) error {
	if status == exitComplete {
		return nil
	}
	return &statusError{status: status}
}

// commands are the subcommands, in the order in which help lists them. A new one is
// a new row.
var commands = []func(*environment) *cobra.Command{
	runCommand, playCommand, shellCommand, lessonsCommand, applyCommand, getCommand, describeCommand, eventsCommand,
	cronCommand, timelineCommand, sweepCommand, mergeCommand, chooseCommand, boundsCommand,
	learnCommand, lintCommand,
	versionCommand,
}

// runProgram is the program: arguments in, output and exit status out.
func runProgram(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	e := &environment{stdin: stdin, stdout: &stickyWriter{to: stdout}, stderr: textWriter{stderr}, terminal: stderr}
	err := newRoot(e, args).ExecuteContext(ctx)
	if more := e.warnings - legible.MaxItems; more > 0 {
		fmt.Fprintf(e.stderr, "Warning: and %d more\n", more)
	}
	status := exitComplete
	if err != nil {
		status = exitUsage
		if s, ok := errors.AsType[*statusError](err); ok {
			status = s.status
		}
		if text := err.Error(); text != "" && !errors.Is(err, e.stdout.err) {
			fmt.Fprintln(e.stderr, unforged(withWordError(err), args))
		}
	}
	if errors.Is(e.stdout.err, syscall.EPIPE) {
		return 128 + int(syscall.SIGPIPE) // as shells report what the signal ends; see output.check
	}
	if e.stdout.err != nil {
		fmt.Fprintln(e.stderr, "error: writing the output:", e.stdout.err)
		return exitUsage
	}
	return status
}

// withWordError is an error as it is printed. Those of kubectl have their own beginning.
func withWordError(err error) string {
	text := strings.Join(messages(nil, err), "\n")
	lines := strings.Split(text, "\n")
	if more := len(lines) - legible.MaxItems; more > 1 { // a list that is short already has a line that says so
		text = fmt.Sprintf("%s\nand %d more lines", strings.Join(lines[:legible.MaxItems], "\n"), more)
	}
	if _, ok := errors.AsType[*kubectl.Error](err); ok {
		return text
	}
	return "error: " + strings.TrimPrefix(text, "error: ")
}

// messages appends the text of each error that is joined in err. No further line of one looks like the
// beginning of another, whatever it quotes.
func messages(list []string, err error) []string {
	if s, ok := err.(*statusError); ok && s.err != nil {
		err = s.err
	}
	if !isJoined(err) {
		return append(list, beginnings.ReplaceAllString(err.Error(), `\n$1`))
	}
	for _, one := range err.(interface{ Unwrap() []error }).Unwrap() {
		list = messages(list, one)
	}
	return list
}

// isJoined reports whether an error is one of errors.Join, which has no words of its own.
func isJoined(err error) bool { return reflect.TypeOf(err) == reflect.TypeOf(errors.Join(io.EOF)) }

// beginnings are the lines with which errors and warnings begin, after a line end.
var beginnings = regexp.MustCompile(`\n(error:|Error from server|Warning:)`)

// unforged is a message in one line if an argument, which it may repeat, has several.
func unforged(message string, args []string) string {
	if strings.Contains(strings.Join(args, ""), "\n") {
		return legible.Escape(message, "")
	}
	return message
}

// newRoot is the command without a word behind it.
func newRoot(e *environment, args []string) *cobra.Command {
	root := &cobra.Command{
		Use:   "jobsim",
		Short: "Runs Kubernetes Jobs in virtual time and prints what becomes of them",
		Long: `Runs Kubernetes Jobs, CronJobs and Pods in virtual time, without a cluster and without
waiting, and prints what becomes of them, as kubectl would.`,
		Example: `  jobsim run job.yaml
  jobsim run -f manifests/ --do 'fail x3, succeed after 2s' --show pods,logs,why
  jobsim run job.yaml -- kubectl describe job pi`,
		Version:       versions(),
		SilenceErrors: true,
		SilenceUsage:  true,
		Args:          cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return usageError(cmd, "a command is required, such as jobsim run FILE")
			}
			return usageError(cmd, unknownCommand(cmd, args[0]))
		},
	}
	root.SetVersionTemplate("{{.Version}}")
	root.SuggestionsMinimumDistance = 1 // letters
	root.SetIn(e.stdin)
	root.SetOut(e.stdout)
	root.SetErr(e.stderr)
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		if cmd == root && !strings.HasPrefix(args[0], "-") { // the flags are those of another program
			return usageError(cmd, unknownCommand(cmd, args[0]))
		}
		return flagError(cmd, err)
	})
	for _, command := range commands {
		root.AddCommand(command(e))
	}
	root.SetArgs(respell(root, args))
	completeChoices(root)
	refuseUnknownTopics(root)
	fitHelp(root, screenOf(e.stdout.to))
	return root
}

// fitHelp makes help as wide as the terminal.
func fitHelp(root *cobra.Command, s screen) {
	if !s.terminal || s.width < leastWrapped {
		return
	}
	root.SetUsageTemplate(strings.ReplaceAll(root.UsageTemplate(), ".FlagUsages", fmt.Sprintf(".FlagUsagesWrapped %d", s.width)))
	write := root.HelpFunc()
	root.SetHelpFunc(func(cmd *cobra.Command, args []string) {
		var text strings.Builder
		out := cmd.OutOrStdout()
		cmd.SetOut(&text)
		write(cmd, args)
		cmd.SetOut(out)
		io.WriteString(out, s.wrapHelp(text.String())) // stdout remembers what went wrong
	})
}

// refuseUnknownTopics has help and completion refuse words that they do not know, for which
// cobra prints other help, with the exit status 0.
func refuseUnknownTopics(root *cobra.Command) {
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	for _, cmd := range root.Commands() {
		switch cmd.Name() {
		case "completion":
			cmd.RunE = func(cmd *cobra.Command, _ []string) error { return cmd.Help() }
		case "help":
			cmd.Run, cmd.RunE = nil, func(_ *cobra.Command, args []string) error {
				about, left, err := root.Find(args)
				if err != nil || len(left) > 0 {
					return usageError(root, unknownCommand(root, strings.Join(args, " ")))
				}
				return about.Help()
			}
		}
	}
}

// unknownCommand says what is wrong with the first word. The words of kubectl that
// need a cluster which lasts get the way that there is.
func unknownCommand(root *cobra.Command, word string) string {
	for _, verb := range []string{"kubectl", "logs", "delete", "create", "scale", "wait", "patch", "edit", "exec", "top"} {
		if word == verb {
			return fmt.Sprintf("unknown command %q: a cluster of jobsim lasts as long as one command; ask its end with jobsim run FILE -- kubectl %s, or play with one in jobsim shell", word, strings.TrimPrefix(word+" …", "kubectl "))
		}
	}
	if _, err := os.Stat(word); err == nil {
		return fmt.Sprintf("unknown command %q: to run that file: jobsim run %s", word, quote(word))
	}
	if meant := root.SuggestionsFor(word); len(meant) > 0 {
		return fmt.Sprintf("unknown command %q; did you mean %s?", word, strings.Join(meant, " or "))
	}
	return fmt.Sprintf("unknown command %q", word)
}

// textWriter writes text to a terminal, which is to do nothing but show it: what is not
// printed, but for line ends and tabs, becomes an escape, and a line that would fill the screen loses its middle.
type textWriter struct{ to io.Writer }

func (w textWriter) Write(p []byte) (int, error) {
	var text strings.Builder
	for line := range strings.Lines(string(p)) {
		most := longestLine
		if strings.Contains(line, "Invalid value: {") {
			most += legible.MaxObject
		}
		text.WriteString(legible.Escape(legible.Short(line, most), "\n\t"))
	}
	if _, err := io.WriteString(w.to, text.String()); err != nil {
		return 0, err
	}
	return len(p), nil
}

// longestLine has room for a file, an object, a field and a value that were each made short.
const longestLine = 5 * legible.MaxText

// stickyWriter writes until it cannot, and remembers why.
type stickyWriter struct {
	to  io.Writer
	err error
}

func (w *stickyWriter) Write(p []byte) (int, error) {
	if w.err != nil {
		return 0, w.err
	}
	n, err := w.to.Write(p)
	w.err = err
	return n, err
}
