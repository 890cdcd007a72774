package shell

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
)

var (
	// sleepTime matches an argument of sleep: a number and its unit.
	sleepTime = regexp.MustCompile(`^(\d+\.?\d*|\.\d+)([smhd]?)$`)
	// maybeTime matches the other arguments that a sleep may accept, possibly after an expansion.
	maybeTime = regexp.MustCompile(`(?i)[$*?[{~]|^(-[-0.]|[\s+]|0x|inf|[\d.]+e[-+\d])`)
)

// exitBadArgument is the status with which a shell exits if the argument of exit is not a number.
const exitBadArgument = 2

// call interprets one simple command, such as sleep, and reports whether the command is supported.
func (sh *shell) call(words []string) bool {
	if slices.Contains(builtins, words[0]) {
		return sh.builtin(words[0], words[1:])
	}
	sh.status = 0
	args := words[1:]
	switch programName(words[0]) {
	case "true":
		return true
	case "false":
		sh.status = 1
		return true
	case "echo":
		sh.echo(args)
		return true
	case "date":
		return sh.date(args)
	case "sleep":
		return sh.sleep(args)
	}
	return false
}

// builtin interprets one of the builtins, and reports whether the rules support the command.
func (sh *shell) builtin(name string, args []string) bool {
	if name == "exit" {
		return sh.exit(args)
	}
	sh.status = 0
	switch name {
	case ":":
		return !sh.isV2()
	case "set":
		return !sh.isV2() && sh.set(args)
	case "exec":
		return !sh.isV2() && sh.exec(args)
	case "trap":
		return sh.rules == Current && sh.trap(args)
	case "wait":
		return sh.rules == Current && sh.waitForJobs(args)
	}
	return false
}

// exec interprets the arguments of the built-in exec, and reports whether they name a supported
// program.
func (sh *shell) exec(args []string) bool {
	if len(args) == 0 || slices.Contains(builtins, args[0]) {
		return false
	}
	sh.replaceShell()
	if !sh.call(args) {
		return false
	}
	sh.ended = true
	return true
}

// exit interprets the arguments of the built-in exit, and reports whether they are supported.
func (sh *shell) exit(args []string) bool {
	sh.ended = true
	if len(args) == 0 {
		sh.status = sh.bareExitStatus()
		return true
	}
	return sh.setExitStatus(args[0]) && len(args) == 1
}

// setExitStatus sets the status from the argument of exit, and reports whether it is supported.
func (sh *shell) setExitStatus(arg string) bool {
	code, err := strconv.ParseInt(arg, 10, 32)
	sh.status = int32(uint8(code)) // an exit code keeps only its lowest byte
	if sh.isV2() {                 // these rules support only 0 to 255
		_, err := strconv.ParseUint(arg, 10, 8)
		return err == nil
	}
	startsWithLetter := strings.IndexFunc(arg, unicode.IsLetter) == 0
	mayExpandToNumber := maybeTime.MatchString(arg)
	if startsWithLetter && !mayExpandToNumber {
		sh.status = exitBadArgument
		return true
	}
	if code < 0 && sh.name != "bash" {
		sh.assume(sh.name + " accepts a negative exit code")
	}
	return err == nil
}

// echo records the output of echo with the arguments. It supports the flags -n and -e.
func (sh *shell) echo(args []string) {
	flags := ""
	if len(args) > 0 && slices.Contains([]string{"-n", "-e", "-ne", "-en"}, args[0]) {
		flags = args[0]
		args = args[1:]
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

// defaultDateFormat is the format of date without arguments.
const defaultDateFormat = "%a %b %e %T %Z %Y"

// date records the output of date with the arguments, and reports whether they are supported.
func (sh *shell) date(args []string) bool {
	format := defaultDateFormat
	formatsGiven := 0
	for _, arg := range args {
		switch {
		case arg == "-u" || arg == "--utc": // a container's time zone is UTC in any case
		case strings.HasPrefix(arg, "+"):
			format = strings.TrimPrefix(arg, "+")
			formatsGiven++
		case dateFormats[arg] != "":
			format = dateFormats[arg]
			formatsGiven++
		default:
			return false
		}
	}
	if formatsGiven > 1 && !sh.isV2() { // date refuses more than one format
		sh.status = 1
		return true
	}
	sh.last.prints = append(sh.last.prints, printed{text: format + "\n", isDate: true})
	return true
}

// sleepUnits are the suffixes of sleep, in seconds.
var sleepUnits = map[string]float64{"": 1, "s": 1, "m": 60, "h": 3600, "d": 86400}

// longestSleep is a hundred years in seconds. A longer sleep is treated as endless.
const longestSleep = 100 * 365 * 86400

// sleep interprets the arguments of sleep, and reports whether they are supported.
func (sh *shell) sleep(args []string) bool {
	seconds, ok := sleepSeconds(args)
	if !ok {
		// The command fails, unless some sleep accepts the arguments.
		sh.status = 1
		return !sh.isV2() && !slices.ContainsFunc(args, maybeTime.MatchString)
	}
	if seconds >= longestSleep {
		return sh.block(forever, inCommand)
	}
	d := time.Duration(seconds * float64(time.Second))
	return sh.block(d.Round(time.Microsecond), inCommand)
}

// sleepSeconds returns the sum of the arguments of sleep. It returns false if there is no argument,
// or if an argument is not a time.
func sleepSeconds(args []string) (seconds float64, ok bool) {
	for _, arg := range args {
		if arg == "infinity" || arg == "inf" {
			seconds = longestSleep
			continue
		}
		match := sleepTime.FindStringSubmatch(arg)
		if match == nil {
			return 0, false
		}
		number, unit := match[1], match[2]
		n, _ := strconv.ParseFloat(number, 64) // a number that is too large becomes +Inf
		// The conversion prevents a fused multiply-add, which rounds differently on some processors.
		seconds += float64(n * sleepUnits[unit])
	}
	return seconds, len(args) > 0
}

// passTime adds d to the run time. If d is forever, the script hangs.
func (sh *shell) passTime(d time.Duration) {
	sh.now = addTimes(sh.now, d)
	if d == forever {
		sh.last.hangs = true
		sh.ended = true
		return
	}
	if len(sh.last.prints) > 0 { // the output so far appears before the sleep
		sh.beginStep()
	}
	sh.last.sleep = addTimes(sh.last.sleep, d)
}

// beginStep appends an empty step to the recorded steps.
func (sh *shell) beginStep() {
	sh.last.next = &Trace{}
	sh.last = sh.last.next
}
