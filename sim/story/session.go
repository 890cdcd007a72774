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
)

// Session is a cluster that takes the commands of stories, one after the other. The zero
// Session is ready for use; it is not safe for concurrent use.
type Session struct {
	// Dir is where the names of files begin that are not absolute; empty: the working
	// directory.
	Dir string
	// Begun is called with each cluster of the session, before anything is in it; nil: it
	// is not.
	Begun func(*sim.Cluster)
	// Passing is called every so many steps while a command lets time pass, to show how far
	// it is; nil: it is not. It must not change the cluster.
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

// Answer is what came of a command.
type Answer struct {
	// Text is what the command prints: empty, or whole lines. It starts with jobsim's own
	// warnings, if there are any; [Story.Add] and [Story.Play] leave those out.
	Text string
	// Refused is why the command did not do what it says: a refusal of the API server
	// or of kubectl, a run that was stopped before its end, an expectation that does not
	// hold. Its words are in Text too. Nil: all is well.
	Refused error
	// Command does the same when it is played again. It is the command that was given,
	// except where a run was interrupted: then it runs as far as that one came.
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

// Cluster returns the cluster as it is, to look at; nil before the first command that
// needs one, and after one that begins anew.
func (s *Session) Cluster() *sim.Cluster {
	if s == nil {
		return nil
	}
	return s.cluster
}

// ReadsBeside reports whether a command has read a file whose name begins in Dir. A story with
// that command replays only in Dir.
func (s *Session) ReadsBeside() bool { return s != nil && s.readsBeside }

// Assumed returns the containers that have run and were assumed to succeed, because neither the
// command do nor a manifest says what they do: "container main of job pi". Of very many it has
// the first.
func (s *Session) Assumed() []string {
	if s == nil {
		return nil
	}
	return slices.Clone(s.work.assumed)
}

// Do carries out one command: a line, and below it the text that some commands take. With
// ctx a long run can be interrupted; it ends at a moment that can be repeated. The error
// says that the command is not one of the language; nothing was done then.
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
