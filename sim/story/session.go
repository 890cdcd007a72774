package story

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/load"
)

// A Session runs the commands of a [Story] or an interactive shell, one at a time, against a
// simulated cluster. The zero Session is ready to use. It is not safe for concurrent use.
type Session struct {
	// Dir is the base directory for relative file names. The default is the working directory.
	Dir string
	// Begun, if not nil, is called each time the session creates a cluster, before any objects are
	// added.
	Begun func(*sim.Cluster)
	// Passing, if not nil, is called periodically while a command advances virtual time. It
	// receives the number of simulation steps (scheduled tasks) that have run since the previous
	// call. Use it to show progress. It must not change the cluster.
	Passing func(c *sim.Cluster, steps int64)

	readsBeside bool // see ReadsBeside
	// foresees: what kubectl would refuse is looked for, and no time passes. See Story.Check.
	foresees bool

	ctx      context.Context // of the command that is carried out
	setting  setting
	work     work
	cluster  *sim.Cluster // nil: nothing has happened since the last setting
	tally    *tally
	warnings []string // from the API server; not printed yet
	own      []string // jobsim's own warnings about the current command
	events   int      // printed so far, or passed over
	planned  []done   // by the command at, and not printed yet
	// printing is what the command prints that lets time pass, as far as it has come; nil:
	// there is none.
	printing *strings.Builder
	// inPlanned is set while a command planned with at runs.
	inPlanned bool
	later     int // commands of at that are still to come
	// end is when the command within stops what it carries out, as time since the start;
	// negative: there is no such end.
	end         time.Duration
	interrupted bool
	// repeat is what lets the time pass again that an interrupted command has taken; empty: the
	// command itself.
	repeat string
}

// An Answer is the result of one command run by [Session.Do].
type Answer struct {
	// Text is the command's output. It is empty or ends in a newline. It starts with jobsim's own
	// warnings, if there are any; [Story.Add] and [Story.Play] leave those out.
	Text string
	// Refused is the error that made the command fail, or nil if it succeeded. For example, the API
	// server rejected a request or an "expect" command did not hold. The error's message also
	// appears in [Answer.Text].
	Refused error
	// Command is the command to save in order to replay the session. Normally it is the command
	// that was run. If that command was interrupted, Command is a replacement that stops at the
	// virtual time of the interruption.
	Command string
	// own is the start of Text: the lines with jobsim's own warnings.
	own string
}

// recorded returns the part of Text that a story stores and compares.
func (a Answer) recorded() string { return strings.TrimPrefix(a.Text, a.own) }

// warnOwn adds warnings that neither Kubernetes nor kubectl would print. They are shown to the user,
// but stories do not record or compare them. All warnings of jobsim's own must go through warnOwn.
func (s *Session) warnOwn(texts ...string) { s.own = append(s.own, texts...) }

// warningLines formats warnings as kubectl does.
func warningLines(texts []string) string {
	var b strings.Builder
	for _, text := range texts {
		b.WriteString("Warning: " + text + "\n")
	}
	return b.String()
}

// Cluster returns the current cluster for inspection. It returns nil before the first command that
// needs a cluster, and directly after a "cluster" or "seed" command, which discards the cluster.
func (s *Session) Cluster() *sim.Cluster {
	if s == nil {
		return nil
	}
	return s.cluster
}

// ReadsBeside reports whether any command so far has read a file by a path relative to
// [Session.Dir]. If so, the session's commands can be replayed only in that directory.
func (s *Session) ReadsBeside() bool { return s != nil && s.readsBeside }

// Assumed lists the containers that were assumed to succeed because neither a "do" command nor a
// manifest defined their behavior, for example "container main of job pi". A long list is
// truncated.
func (s *Session) Assumed() []string {
	if s == nil {
		return nil
	}
	return slices.Clone(s.work.assumed)
}

// Do runs one command. The command is one line, followed by a block of text such as a manifest if
// it takes one. Canceling ctx interrupts a long command, and [Answer.Command] then replays it up to
// the same point.
//
// Do returns an error, and has no effect, if the command is unknown or malformed. A valid
// command that fails is reported in [Answer.Refused].
func (s *Session) Do(ctx context.Context, command string) (Answer, error) {
	if s == nil || ctx == nil {
		return Answer{}, errNil
	}
	c, err := parseCall(command)
	if err != nil {
		return Answer{}, err
	}
	s.ctx, s.end, s.interrupted, s.repeat, s.own = ctx, -1, false, "", nil
	from := s.cluster.Elapsed()
	text, refused, err := s.carryOut(c)
	if err != nil {
		return Answer{}, err
	}
	if s.interrupted {
		command = fmt.Sprintf("within %s %s", s.cluster.Elapsed()-from, cmp.Or(s.repeat, withoutWithin(command)))
	}
	own := warningLines(s.own)
	return Answer{Text: own + text, Refused: refused, Command: command, own: own}, nil
}

var errNil = errors.New("story: the Session and the Context are required")

// withoutWithin returns the command that within carries out, and others as they are.
func withoutWithin(command string) string {
	if fields := strings.SplitN(command, " ", 3); fields[0] == "within" && len(fields) == 3 {
		return fields[2]
	}
	return command
}

// errChecked is what carrying out a call returns that is only checked, if it is well written.
var errChecked = errors.New("story: only checked")

// mistake returns what is wrong with the way in which a command is written. It does nothing.
func (s *Session) mistake(command string) error {
	c, err := parseCall(command)
	if err != nil {
		return err
	}
	c.onlyCheck = true
	_, _, err = s.carryOut(c)
	return err
}

// carryOut carries out a call and returns all that it prints: warnings, what it says, and
// why it was refused.
func (s *Session) carryOut(c *call) (text string, refused, err error) {
	if s.cluster == nil && !c.verb.before {
		if err := s.begin(); err != nil {
			return "", nil, err
		}
	}
	text, refused = c.verb.do(s, c)
	if _, misused := errors.AsType[*usageError](refused); misused {
		return "", nil, refused
	}
	if _, printed := errors.AsType[*printedError](refused); refused != nil && !printed {
		text += refused.Error()
	}
	text, s.warnings = warningLines(s.warnings)+text, nil
	if text != "" && !strings.HasSuffix(text, "\n") {
		text += "\n"
	}
	text = withoutReturns(text)
	return text, refused, nil
}

// printedError is a refusal whose words are printed already.
type printedError struct{ error }

func (e *printedError) Unwrap() error { return e.error }

// maxSteps is how many steps a cluster takes at most, which is some minutes.
const maxSteps = 10_000_000

// begin makes the cluster that the settings describe.
func (s *Session) begin() error {
	config := s.setting.Config
	if s.work.fallback != nil {
		config = (&load.Input{}).Config(config)
		config.AssumePlatform = config.AssumePlatform && !s.setting.declaresNodes
	}
	config.RecordRuns = true
	config.Workload, config.MaxSteps, config.MaxTime = &s.work, maxSteps, math.MaxInt64
	c, err := sim.New(config)
	if err != nil {
		return err
	}
	c.OnWarning(func(text string) { s.warnings = append(s.warnings, text) })
	s.tally = newTally(c) // before Begun, which may create Jobs
	if s.Begun != nil {
		s.Begun(c)
	}
	s.cluster, s.events, s.planned, s.later = c, 0, nil, 0
	return nil
}
