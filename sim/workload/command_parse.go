package workload

import (
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"mvdan.cc/sh/v3/syntax"

	"github.com/jobsim/jobsim/pod"
)

// maxScript is the length in bytes of the longest script that is parsed. It bounds the parser's
// recursion.
const maxScript = 8 << 10

var (
	shells = []string{"sh", "bash", "ash", "dash"}
	// shellOptions maps the names that may follow -o to their one-letter flags. pipefail needs no
	// flag, because scripts with pipes are not interpreted.
	shellOptions = map[string]string{"errexit": "e", "nounset": "u", "xtrace": "x", "pipefail": ""}
	// baseImages matches images that have no entry point, so that a container's args are its whole
	// command.
	baseImages = regexp.MustCompile(`(^|/)(busybox|alpine|debian|ubuntu)([:@][^/]*)?$`)
	shellFlags = regexp.MustCompile(`^-[celuvx]*o?$`)
	variable   = regexp.MustCompile(`^\$(\w+|\{\w+\})$`)
	sleepTime  = regexp.MustCompile(`^(\d+\.?\d*|\.\d+)([smhd]?)$`)
	// These match backslash escapes outside quotes and inside double quotes.
	bareEscape   = regexp.MustCompile(`(?s)\\(.)`)
	quotedEscape = regexp.MustCompile("\\\\([$`\"\\\\])")
)

// parseCommand returns the steps (sleeps, output and exit) of a container's command, or nil if
// jobsim cannot interpret the command.
func parseCommand(c *pod.Container) *trace {
	if c == nil || len(c.Command)+len(c.Args) == 0 {
		return nil
	}
	words := slices.Concat(c.Command, c.Args)
	first := &trace{}
	sh := shell{last: first}
	understood := false
	switch name := programName(words[0]); {
	case slices.Contains(shells, name):
		understood = sh.start(words[1:])
	case name == "exit": // exit is a shell built-in, not a program
	case len(c.Command) > 0 || baseImages.MatchString(c.Image):
		understood = sh.call(words) || callFate(words) == neverEnds && words[0] != "exec" && sh.hang()
	}
	if !understood {
		return nil
	}
	sh.last.exitCode, first.isPartial = sh.status, sh.isPartial
	return first
}

// programName returns word without a leading /bin/ or /usr/bin/.
func programName(word string) string {
	if dir, name := path.Split(word); name != "exit" && (dir == "/bin/" || dir == "/usr/bin/") {
		return name
	}
	return word
}

// shell interprets a shell script and records its sleeps, output and exit code as a list of steps.
// Its methods return false for unsupported syntax or commands.
type shell struct {
	script  string
	last    *trace
	status  int32 // exit status of the latest command
	errExit bool  // sh -e
	ended   bool  // no further command runs
	// isPartial is set if the script runs forever and its later steps were not recorded.
	isPartial bool
}

// hang records that the script runs forever from the current step on. It always returns true.
func (sh *shell) hang() bool {
	sh.last.hangs, sh.status, sh.isPartial = true, 0, true
	return true
}

// start interprets the command-line arguments of a shell, including the script given with -c.
func (sh *shell) start(args []string) bool {
	flags := ""
	for ; len(args) > 1 && args[0] != "-" && shellFlags.MatchString(args[0]); args = args[1:] {
		if flags += args[0]; strings.HasSuffix(flags, "o") {
			args = args[1:]
			letter, ok := shellOptions[args[0]]
			if !ok {
				return false
			}
			flags = strings.TrimSuffix(flags, "o") + letter
		}
	}
	if len(args) > 0 && args[0] == "--" {
		args = args[1:]
	}
	// The parser ignores a carriage return, but a shell takes it as part of a word.
	if !strings.Contains(flags, "c") || len(args) == 0 || len(args[0]) > maxScript || strings.Contains(args[0], "\r") {
		return false
	}
	if strings.Contains(flags, "u") && strings.Contains(args[0], "$") { // a variable may be unset
		return false
	}
	sh.script, sh.errExit = args[0], strings.Contains(flags, "e")
	file, err := syntax.NewParser().Parse(strings.NewReader(sh.script), "")
	if err != nil {
		return false
	}
	for _, s := range file.Stmts {
		if !sh.statement(s, false) {
			return sh.isEndless(file.Stmts) && sh.hang()
		}
	}
	return true
}

// statement interprets one shell statement. tested is true if && or || follows the statement, so
// that its failure does not exit the script under sh -e.
func (sh *shell) statement(s *syntax.Stmt, tested bool) bool {
	if s.Negated || s.Background || s.Coprocess || slices.ContainsFunc(s.Redirs, leavesLog) {
		return false
	}
	if sh.ended { // the statement does not run, but it must be understood too
		return (&shell{script: sh.script, last: &trace{}}).statement(s, tested)
	}
	switch cmd := s.Cmd.(type) {
	case *syntax.BinaryCmd:
		if cmd.Op != syntax.AndStmt && cmd.Op != syntax.OrStmt || !sh.statement(cmd.X, true) {
			return false
		}
		if (sh.status == 0) != (cmd.Op == syntax.AndStmt) {
			return (&shell{script: sh.script, ended: true}).statement(cmd.Y, tested)
		}
		return sh.statement(cmd.Y, tested)
	case *syntax.CallExpr:
		words := make([]string, len(cmd.Args))
		for i, arg := range cmd.Args {
			var ok bool
			if words[i], ok = sh.unquote(arg.Parts, bareEscape); !ok {
				return false
			}
		}
		if len(cmd.Assigns) > 0 || !sh.call(words) {
			return false
		}
		sh.ended = sh.ended || sh.errExit && !tested && sh.status != 0
		return true
	}
	return false
}

// leavesLog reports whether a shell redirection is anything other than >&2 or 2>&1, the two
// redirections that keep all output in the container's log.
func leavesLog(r *syntax.Redirect) bool {
	isStream := func(number string) bool { return number == "1" || number == "2" }
	return r.Op != syntax.DplOut || r.N != nil && !isStream(r.N.Value) || !isStream(r.Word.Lit())
}

// unquote returns a word without its quotes and escapes. References to plain variables are left
// unexpanded; only echo accepts such words.
func (sh *shell) unquote(parts []syntax.WordPart, escape *regexp.Regexp) (word string, ok bool) {
	for _, part := range parts {
		text := ""
		switch p := part.(type) {
		case *syntax.Lit:
			text, ok = escape.ReplaceAllString(p.Value, "$1"), true
		case *syntax.SglQuoted:
			text, ok = p.Value, !p.Dollar
		case *syntax.DblQuoted:
			text, ok = sh.unquote(p.Parts, quotedEscape)
		default:
			text = sh.source(p)
			ok = variable.MatchString(text)
		}
		if !ok {
			return "", false
		}
		word += text
	}
	return word, true
}

// source returns the text of a part of the script.
func (sh *shell) source(n syntax.Node) string {
	return sh.script[min(int(n.Pos().Offset()), len(sh.script)):min(int(n.End().Offset()), len(sh.script))]
}

// call interprets one simple command, such as sleep, and reports whether the command is supported.
func (sh *shell) call(words []string) bool {
	previous, args := sh.status, words[1:]
	sh.status = 0
	switch programName(words[0]) {
	case "true":
	case "false":
		sh.status = 1
	case "exit":
		sh.status, sh.ended = previous, true
		if len(args) > 0 {
			code, err := strconv.ParseUint(args[0], 10, 8)
			sh.status = int32(code)
			return err == nil && len(args) == 1
		}
	case "echo":
		sh.echo(args)
	case "date":
		return sh.date(args)
	case "sleep":
		return sh.sleep(args)
	default:
		return false
	}
	return true
}

func (sh *shell) echo(args []string) {
	flags := ""
	if len(args) > 0 && slices.Contains([]string{"-n", "-e", "-ne", "-en"}, args[0]) {
		flags, args = args[0], args[1:]
	}
	text := strings.Join(args, " ")
	if strings.Contains(flags, "e") {
		text = strings.NewReplacer(`\\`, `\`, `\n`, "\n", `\t`, "\t").Replace(text)
	}
	if !strings.Contains(flags, "n") {
		text += "\n"
	}
	sh.last.prints = append(sh.last.prints, printed{text: text})
}

// dateFormats are the flags of date that choose a format.
var dateFormats = map[string]string{
	"-R": "%a, %d %b %Y %T +0000",
	"-I": "%F", "-Is": "%FT%T+00:00", "-Iseconds": "%FT%T+00:00", "--iso-8601=seconds": "%FT%T+00:00",
}

func (sh *shell) date(args []string) bool {
	format := "%a %b %e %T %Z %Y"
	for _, arg := range args {
		if given, ok := strings.CutPrefix(arg, "+"); ok {
			format = given
		} else if named, ok := dateFormats[arg]; ok {
			format = named
		} else if arg != "-u" && arg != "--utc" {
			return false
		}
	}
	sh.last.prints = append(sh.last.prints, printed{text: format + "\n", isDate: true})
	return true
}

// sleepUnits are the suffixes of sleep, in seconds.
var sleepUnits = map[string]float64{"": 1, "s": 1, "m": 60, "h": 3600, "d": 86400}

// longestSleep is a hundred years in seconds. A longer sleep is treated as endless.
const longestSleep = 100 * 365 * 86400

func (sh *shell) sleep(args []string) bool {
	seconds := 0.0
	for _, arg := range args {
		if m := sleepTime.FindStringSubmatch(arg); m != nil {
			n, _ := strconv.ParseFloat(m[1], 64) // a number that is too large becomes +Inf
			seconds += float64(n * sleepUnits[m[2]])
		} else if arg == "infinity" || arg == "inf" {
			seconds = longestSleep
		} else {
			return false
		}
	}
	if seconds >= longestSleep {
		sh.last.hangs, sh.ended = true, true
		return true
	}
	if len(sh.last.prints) > 0 { // the output so far appears before the sleep
		sh.last.next = &trace{}
		sh.last = sh.last.next
	}
	sh.last.sleep = addTimes(sh.last.sleep, time.Duration(seconds*1e9).Round(time.Microsecond))
	return len(args) > 0
}
