package workload

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jobsim/jobsim/internal/share"
	"github.com/jobsim/jobsim/pod"
)

// FromCommand returns a workload that does what the container's command says. It understands
// sleep, exit, true, false, echo and date, run directly or in a script for sh -c, where they may
// be joined by ;, &&, || and newlines:
//
//	command: [sh, -c, "echo start && sleep 30 && exit 42"]
//
// A command that never ends hangs, even if it also runs other programs. Examples are tail -f, and a
// while true loop that cannot break or exit. The log has only the output before the loop or the
// first unknown program.
//
// An exec probe with such a command is followed too, unless [OnProbe] says otherwise.
//
// The command is parsed, never executed. Variables are not expanded: echo logs them as written.
// SIGTERM ends the run at once, unless [OnTerm] says otherwise.
//
// A container with any other command, or with no command, uses the [Default] workload. Use
// [Task.Else] to choose another workload for such containers.
func FromCommand() Task { return Task{&fromCommand{otherwise: defaultOutcome}} }

// CommandOutcome returns the total run time and the exit code (or hang) that [FromCommand]
// derives from the command of container c. The Outcome has no log. The boolean is false if
// FromCommand does not understand the command.
func CommandOutcome(c *pod.Container) (Outcome, bool) {
	if t := parseCommand(c); t != nil {
		return t.total(), true
	}
	return Outcome{}, false
}

// fromCommand is a Workload that derives a container's behavior from its command; see FromCommand.
type fromCommand struct {
	otherwise Workload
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
		t := parseCommand(c)
		return t != nil && t.isPartial || followsProbe(c)
	}
}

// followsProbe reports whether the container has an exec probe that jobsim can interpret and that
// fails, hangs or takes time.
func followsProbe(c *pod.Container) bool {
	return c.HasProbes() && slices.ContainsFunc([]*pod.Probe{c.StartupProbe, c.LivenessProbe, c.ReadinessProbe}, func(p *pod.Probe) bool {
		if p == nil || p.Exec == nil {
			return false
		}
		o, _ := CommandOutcome(&pod.Container{Command: p.Exec.Command})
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
	if old := p.container; old == nil || old.Image != c.Image || !slices.Equal(old.Command, c.Command) || !slices.Equal(old.Args, c.Args) {
		p = parsedCommand{c, parseCommand(c)}
		if f.parsed != nil {
			f.parsed[c.Name] = p
		}
	}
	return p.trace
}

func (f *fromCommand) Run(a Attempt) (o Outcome) {
	if t := f.traceOf(a.Spec); t != nil {
		o = t.Run(a)
	} else {
		o = f.otherwise.Run(a)
	}
	if o.Health == nil && followsProbe(a.Spec) {
		o.Health = &Health{FollowExec: true}
	}
	return o
}

func (f *fromCommand) parts() []part { return []part{{work: f.otherwise}} }

func (f *fromCommand) begun(parts []part) Workload {
	return &fromCommand{otherwise: parts[0].work, parsed: map[string]parsedCommand{}}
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
