// Package cli implements the jobsim program: its commands, flags, reports and exit statuses.
// It reads files and terminals, and leaves the simulation to package sim and the public
// packages below it.
//
// The command in examples/jobsim calls [Run], and documents the program for its users. Package
// playground runs the same commands for a web page, through a [Page].
package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/internal/version"
	"github.com/jobsim/jobsim/sim/kubectl"
)

// These are the exit statuses of the program.
const (
	exitComplete = iota
	exitFailed
	exitUsage
	exitBound
)

// environment holds the input and output streams of a command and counts its warnings.
type environment struct {
	stdin  io.Reader
	stdout *stickyWriter
	// stderr escapes unprintable characters, because messages may quote any part of a file.
	// terminal is the raw stream under stderr, which the progress line needs.
	stderr, terminal io.Writer
	status           statusLine
	warnings         int
	failOnWarning    bool
	inPlayground     bool // the output is for the playground, which has no flags
}

// either returns the second text if the output is for the playground, and the first text otherwise.
func (e *environment) either(commandLine, page string) string {
	if e.inPlayground {
		return page
	}
	return commandLine
}

// warn prints a warning on its own line. After a hundred warnings it only counts them.
func (e *environment) warn(text string) {
	e.warnings++
	if e.warnings <= legible.MaxItems {
		e.remark("Warning: ", text)
	}
}

// note prints a remark that needs no action. It does not count for --fail-on-warning.
func (e *environment) note(text string) { e.remark("Note: ", text) }

// remark prints one line on standard error, shortened, escaped and wrapped for the terminal.
func (e *environment) remark(prefix, text string) {
	e.status.clear()
	line := prefix + legible.Escape(legible.Short(text, longestLine), "") + "\n"
	io.WriteString(e.stderr, screenOf(e.terminal).wrap(line, "  ")) // there is nowhere to report an error
}

// statusError ends the program with an exit status. err is nil if there is no message to print.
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

// exit returns an error that ends the command with the given status and no message. It returns nil
// for exitComplete.
func exit(status int) error {
	if status == exitComplete {
		return nil
	}
	return &statusError{status: status}
}

// A commandGroup holds the subcommands for one task.
type commandGroup struct {
	title    string
	commands []func(*environment) *cobra.Command
}

// commandGroups are the subcommands, in the order in which help lists them.
var commandGroups = []commandGroup{
	{"Check manifests:", []func(*environment) *cobra.Command{runCommand, whatifCommand, lintCommand, cronCommand}},
	{"Understand a real cluster:", []func(*environment) *cobra.Command{forecastCommand, timelineCommand, learnCommand}},
	{"Know the odds, and choose limits:", []func(*environment) *cobra.Command{sweepCommand, chooseCommand, boundsCommand, mergeCommand}},
	{"Learn and experiment:", []func(*environment) *cobra.Command{lessonsCommand, shellCommand, playCommand}},
	{"Use kubectl's verbs on manifests:", []func(*environment) *cobra.Command{getCommand, describeCommand, eventsCommand, applyCommand}},
}

// init makes the help list the commands in the order in which they are added, not alphabetically.
func init() { cobra.EnableCommandSorting = false }

// Run runs the command that args name and returns the exit status. Args does not include the
// name of the program. Commands that can be interrupted catch SIGINT and SIGTERM while they run.
func Run(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	e := &environment{stdin: stdin, stdout: &stickyWriter{to: stdout}, stderr: textWriter{stderr}, terminal: stderr, status: newStatusLine(stderr)}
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
			fmt.Fprintln(e.stderr, escapeForgedLines(formatError(err), args))
		}
	}
	if e.failOnWarning && e.warnings > 0 && status != exitUsage {
		fmt.Fprintf(e.stderr, "error: --fail-on-warning: %s\n", legible.Count(e.warnings, "warning"))
		status = exitUsage
	}
	if errors.Is(e.stdout.err, syscall.EPIPE) {
		return 128 + int(sigpipe) // the status that shells report for SIGPIPE; see output.check
	}
	if e.stdout.err != nil {
		fmt.Fprintln(e.stderr, "error: writing the output:", e.stdout.err)
		return exitUsage
	}
	return status
}

const errorPrefix = "error: "

// formatError formats err for printing, with errorPrefix. A kubectl error keeps its own prefix.
func formatError(err error) string {
	if _, ok := errors.AsType[*kubectl.Error](err); ok {
		return ErrorText(err)
	}
	return errorPrefix + ErrorText(err)
}

// ErrorText returns the messages of err, shortened to a readable number of lines.
func ErrorText(err error) string {
	text := strings.Join(messages(nil, err), "\n")
	if _, ok := errors.AsType[*kubectl.Error](err); !ok { // kubectl prints the API server's message in full
		text = withoutPodRestartPolicy(text, err)
	}
	lines := strings.Split(text, "\n")
	// Allow one line too many, because a list that was already shortened ends with a line that says so.
	if more := len(lines) - legible.MaxItems; more > 1 {
		text = fmt.Sprintf("%s\nand %d more lines", strings.Join(lines[:legible.MaxItems], "\n"), more)
	}
	return text
}

// withoutPodRestartPolicy removes a misleading error from text, the message of err. The API server
// rejects a Job's invalid restartPolicy twice: by the rules for pods, which suggest Always, and by
// the rules for Jobs. Only the second error is kept.
func withoutPodRestartPolicy(text string, err error) string {
	switch err := err.(type) {
	case *jobsim.InvalidError:
		shown := *err
		shown.Errs = withoutEarlierRestartPolicy(err.Errs)
		return strings.Replace(text, err.Error(), shown.Error(), 1)
	case interface{ Unwrap() error }:
		return withoutPodRestartPolicy(text, err.Unwrap())
	case interface{ Unwrap() []error }:
		for _, one := range err.Unwrap() {
			text = withoutPodRestartPolicy(text, one)
		}
	}
	return text
}

// withoutEarlierRestartPolicy returns a copy of errs without repeated errors about an unsupported
// restartPolicy. The API server rejects that field first by the rules for pods, and then by the rules for
// Jobs. Only the last error is kept.
func withoutEarlierRestartPolicy(errs []*jobsim.FieldError) []*jobsim.FieldError {
	last := map[string]*jobsim.FieldError{} // by field
	for _, e := range errs {
		if e.Type == jobsim.ErrorTypeNotSupported && strings.HasSuffix(e.Field, "template.spec.restartPolicy") {
			last[e.Field] = e
		}
	}
	isEarlier := func(e *jobsim.FieldError) bool { return last[e.Field] != nil && last[e.Field] != e }
	return slices.DeleteFunc(slices.Clone(errs), isEarlier)
}

// messages appends the message of each error that is joined in err. It escapes a newline inside a
// message if the next line would look like a new error or warning.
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

// isJoined reports whether err was returned by errors.Join, and so has no message of its own.
func isJoined(err error) bool { return reflect.TypeOf(err) == reflect.TypeOf(errors.Join(io.EOF)) }

// beginnings matches a newline followed by the prefix of an error or a warning.
var beginnings = regexp.MustCompile(`\n(error:|Error from server|Warning:)`)

// escapeForgedLines escapes the newlines in message if any argument contains one. Otherwise an argument that
// the message quotes could forge a line of output.
func escapeForgedLines(message string, args []string) string {
	if strings.Contains(strings.Join(args, ""), "\n") {
		return legible.Escape(message, "")
	}
	return message
}

func newRoot(e *environment, args []string) *cobra.Command {
	root := &cobra.Command{
		Use:   "jobsim",
		Short: "Simulates Kubernetes Jobs in virtual time",
		Long: `jobsim tells you what a Kubernetes Job or CronJob will do, without a cluster and
without waiting. It simulates your manifests in virtual time and prints the
result as kubectl would. Containers do not really run: you say what they do with
--do or a Workload.`,
		Example: `  jobsim run job.yaml
  jobsim whatif job.yaml
  jobsim lint -R .
  jobsim run job.yaml --do 'fail x3, succeed after 2s' --show pods,why
  jobsim run job.yaml -- kubectl describe job pi
  jobsim sweep job.yaml --do '10% fail' --vary backoffLimit=0..3`,
		Version:       version.Text("jobsim"),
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
	root.PersistentFlags().BoolVar(&e.failOnWarning, "fail-on-warning", false, "exit with status 2 if a warning was printed")
	root.SetVersionTemplate("{{.Version}}")
	root.SuggestionsMinimumDistance = 1 // suggest commands that differ by one letter
	root.SetIn(e.stdin)
	root.SetOut(e.stdout)
	root.SetErr(e.stderr)
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		if cmd == root && !strings.HasPrefix(args[0], "-") { // the command is unknown, so report that and not its flags
			return usageError(cmd, unknownCommand(cmd, args[0]))
		}
		return flagError(cmd, err)
	})
	for _, group := range commandGroups {
		root.AddGroup(&cobra.Group{ID: group.title, Title: group.title})
		for _, command := range group.commands {
			cmd := command(e)
			cmd.GroupID = group.title
			root.AddCommand(cmd)
		}
	}
	root.AddCommand(versionCommand(e))
	root.AddCommand(helpTopics()...)
	root.SetArgs(respell(root, args))
	completeChoices(root)
	refuseUnknownTopics(root)
	fitHelp(root, screenOf(e.stdout.to))
	return root
}

// fitHelp makes help as wide as the terminal.
func fitHelp(root *cobra.Command, s screen) {
	if !s.terminal || s.width < minWrapWidth {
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
		io.WriteString(out, s.wrapHelp(text.String())) // stdout records write errors
	})
}

// refuseUnknownTopics makes the help and completion commands fail on unknown arguments. By default,
// cobra prints unrelated help and exits with status 0.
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

// unknownCommand returns the message for an unknown command, with a hint if the word is a
// kubectl verb, a file or a typo.
func unknownCommand(root *cobra.Command, word string) string {
	for _, verb := range []string{"kubectl", "logs", "delete", "create", "scale", "wait", "patch", "edit", "exec", "top"} {
		if word == verb {
			return fmt.Sprintf("unknown command %q: a simulated cluster exists for one command only; use jobsim run FILE -- kubectl %s, or jobsim shell", word, strings.TrimPrefix(word+" …", "kubectl "))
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

// textWriter writes text safely to a terminal. It escapes unprintable characters except newlines
// and tabs, and cuts the middle out of a line that would fill the screen.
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

// longestLine is the length above which textWriter shortens a line. It leaves room for a message
// that quotes a file name, an object, a field and a value.
const longestLine = 5 * legible.MaxText

// stickyWriter records the first write error and writes nothing after it.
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
