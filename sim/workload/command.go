package workload

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jobsim/jobsim/internal/share"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/pod"
)

// FromCommand returns a workload that does what the container's command says. It understands
// sleep, exit, true, false, echo, date, exec and set, run directly or in a script for sh -c, where
// they may be joined by ;, &&, || and newlines:
//
//	command: [sh, -c, "echo start && sleep 30 && exit 42"]
//
// A command that cannot succeed hangs or fails, even if it also runs other programs. Examples are
// "./setup && tail -f /dev/null" and "./report; exit 1". [CommandAssumption] says what the result
// depends on. The log has only the output of the commands that were followed.
//
// An exec probe with such a command is followed too, unless [OnProbe] says otherwise.
//
// The command is parsed, never executed. $(NAME) and $$ are expanded as by the kubelet. Shell
// variables are not expanded: echo logs them as written.
// SIGTERM ends the run at once, unless [OnTerm] says otherwise.
//
// A container with any other command, or with no command, uses the [Default] workload. Use
// [Task.Else] to choose another workload for such containers.
func FromCommand() Task { return Task{&fromCommand{otherwise: defaultOutcome}} }

// CommandOutcome returns the total run time and the exit code (or hang) that [FromCommand]
// derives from the command of container c. The Outcome has no log. The boolean is false if
// FromCommand does not understand the command.
func CommandOutcome(c *pod.Container) (Outcome, bool) {
	t := parseCommand(c, false)
	return t.total(), t != nil
}

// CommandAssumption returns what [FromCommand] assumes in order to follow the command of container
// c, as in "assuming that /out/app.log exists". It returns "" if FromCommand assumes nothing or does
// not understand the command.
func CommandAssumption(c *pod.Container) string {
	t := parseCommand(c, false)
	if t == nil || len(t.assumed) == 0 {
		return ""
	}
	if len(t.assumed) > 4 {
		return "assuming that " + strings.Join(legible.Items(t.assumed, 4), ", ")
	}
	return "assuming that " + legible.List(t.assumed)
}

// fromCommand is a Workload that derives a container's behavior from its command; see FromCommand.
type fromCommand struct {
	otherwise Workload
	old       bool // see parseCommand
	// parsed caches the latest parsed command for each container name. It is nil until Start copies
	// the workload for a cluster.
	parsed map[string]parsedCommand
}

// parsedCommand caches the steps of a container's command. trace is nil for an unsupported command.
type parsedCommand struct {
	container *pod.Container
	trace     *trace
}

func init() {
	share.NewlyFollowed = func(c *pod.Container) bool {
		t := parseCommand(c, true)
		return t != nil && t.isPartial || hasActiveProbe(c, true)
	}
	share.CommandCorrected = func(c *pod.Container) bool {
		return slices.ContainsFunc(append(execProbes(c), c), func(c *pod.Container) bool {
			return !parseCommand(c, true).sameSteps(parseCommand(c, false))
		})
	}
	share.OldFromCommand = func() any {
		return &fromCommand{otherwise: Outcome{After: DefaultRunTime, Assumed: true}, old: true}
	}
}

// execProbes returns a container with the command of each of c's exec probes.
func execProbes(c *pod.Container) (list []*pod.Container) {
	for _, p := range [...]*pod.Probe{c.StartupProbe, c.LivenessProbe, c.ReadinessProbe} {
		if p != nil && p.Exec != nil {
			list = append(list, &pod.Container{Command: p.Exec.Command})
		}
	}
	return list
}

// followsProbe reports whether the container has an exec probe that jobsim can interpret and that
// fails, hangs or takes time.
func followsProbe(c *pod.Container) bool { return hasActiveProbe(c, false) }

func hasActiveProbe(c *pod.Container, old bool) bool {
	return c.HasProbes() && slices.ContainsFunc(execProbes(c), func(probe *pod.Container) bool {
		o := parseCommand(probe, old).total()
		return o.Hang || o.ExitCode != 0 || o.After > 0
	})
}

// traceOf returns the steps of the container's command, or nil if jobsim cannot interpret the
// command. It caches the result.
func (f *fromCommand) traceOf(c *pod.Container) *trace {
	if c == nil {
		return nil
	}
	p := f.parsed[c.Name]
	if was := p.container; was == nil || was.Image != c.Image || !slices.Equal(was.Command, c.Command) || !slices.Equal(was.Args, c.Args) ||
		was.IsSidecar() != c.IsSidecar() || !slices.EqualFunc(was.Env, c.Env, sameValue) {
		p = parsedCommand{c, parseCommand(c, f.old)}
		if f.parsed != nil {
			f.parsed[c.Name] = p
		}
	}
	return p.trace
}

func sameValue(a, b pod.EnvVar) bool {
	return a.Name == b.Name && a.Value == b.Value && (a.ValueFrom == nil) == (b.ValueFrom == nil)
}

func (f *fromCommand) Run(a Attempt) (o Outcome) {
	if t := f.traceOf(a.Spec); t != nil {
		o = t.Run(a)
	} else {
		o = f.otherwise.Run(a)
	}
	if o.Health == nil && hasActiveProbe(a.Spec, f.old) {
		o.Health = &Health{FollowExec: true}
	}
	return o
}

func (f *fromCommand) parts() []part { return []part{{work: f.otherwise}} }

func (f *fromCommand) begun(parts []part) Workload {
	return &fromCommand{otherwise: parts[0].work, old: f.old, parsed: map[string]parsedCommand{}}
}

func (f *fromCommand) String() string { return "what the command says, else " + describe(f.otherwise) }

// A trace is a linked list of the steps of a command. Each step sleeps, prints, and then either
// continues with next or ends the command.
type trace struct {
	sleep    time.Duration
	prints   []printed
	next     *trace
	hangs    bool
	exitCode int32
	// isPartial is set on the first step if the command runs forever and later steps are omitted.
	isPartial bool
	// assumed is set on the first step. Each entry continues the words "assuming that".
	assumed []string
}

// sameSteps reports whether two commands take the same steps, apart from their output.
func (t *trace) sameSteps(u *trace) bool {
	if t == nil || u == nil {
		return t == u
	}
	return t.sleep == u.sleep && t.hangs == u.hangs && t.exitCode == u.exitCode && t.next.sameSteps(u.next)
}

// printed is the output of one echo or date. For date, text is the format.
type printed struct {
	text   string
	isDate bool
}

func (t *trace) Run(a Attempt) Outcome {
	o := Outcome{After: t.sleep, Hang: t.hangs, ExitCode: t.exitCode}
	if t.next != nil {
		o.Next = t.next
	}
	var output strings.Builder
	for _, p := range t.prints {
		if p.isDate {
			p.text = formatDate(p.text, a.Start.Add(a.Elapsed).Add(t.sleep).UTC())
		}
		output.WriteString(p.text)
	}
	for line := range strings.Lines(output.String()) {
		o.Log = append(o.Log, strings.TrimSuffix(line, "\n"))
	}
	return o
}

// total returns an Outcome with the command's total run time, its exit code and whether it hangs.
func (t *trace) total() (o Outcome) {
	for ; t != nil; t = t.next {
		o = Outcome{After: addTimes(o.After, t.sleep), Hang: t.hangs, ExitCode: t.exitCode}
	}
	return o
}

// dateLayouts are Go's layouts for the conversions of date(1).
var dateLayouts = map[byte]string{
	'a': "Mon", 'b': "Jan", 'd': "02", 'e': "_2", 'm': "01", 'Y': "2006", 'F': time.DateOnly,
	'H': "15", 'M': "04", 'S': "05", 'T': time.TimeOnly, 'Z': "MST",
}

// formatDate formats a time as date(1) does. It leaves unknown conversions as they are.
func formatDate(format string, t time.Time) string {
	var b strings.Builder
	for {
		before, after, _ := strings.Cut(format, "%")
		b.WriteString(before)
		if after == "" {
			return b.String()
		}
		switch layout, ok := dateLayouts[after[0]]; {
		case ok:
			b.WriteString(t.Format(layout))
		case after[0] == 's':
			b.WriteString(strconv.FormatInt(t.Unix(), 10))
		default:
			b.WriteString("%" + after[:1])
		}
		format = after[1:]
	}
}
