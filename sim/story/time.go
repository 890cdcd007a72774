package story

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kubectl"
)

// span is how far a command lets time pass: until over reports true, or for so long.
type span struct {
	over func(*Session) (bool, error)
	// limit is the longest that it may take; negative: there is none.
	limit time.Duration
}

// The spans that have a name.
var (
	// settled is until every Job is finished and every pod has ended.
	settled = span{func(s *Session) (bool, error) {
		done, err := s.cluster.Done()
		if err != nil && s.end >= 0 { // what has no end goes on until then
			return false, nil
		}
		return done, err
	}, -1}
	// idle is until nothing is left to happen.
	idle = span{func(s *Session) (bool, error) {
		if _, more := s.cluster.Next(); !more {
			return true, nil
		}
		_, err := settled.over(s)
		return false, err
	}, -1}
)

// dayOfCronJobs is how long a command waits beside a CronJob until it looks whether a Job that
// it waits for still goes on.
const dayOfCronJobs = 24 * time.Hour

// allDone is until every Job is finished. A CronJob has no end, and need not: where nothing else
// keeps the cluster from coming to an end, the command gives up once none of the Jobs goes on
// that were there at first. It looks once a day.
func allDone() span {
	since := time.Duration(-1) // when the CronJob was first without an end; negative: it is not
	var look time.Duration
	return span{func(s *Session) (bool, error) {
		if len(s.tally.unfinished) == 0 {
			return true, nil
		}
		_, err := settled.over(s)
		_, endless := errors.AsType[*sim.EndlessError](err)
		switch now := s.cluster.Elapsed(); {
		case !endless:
			since = -1
			return false, err
		case since < 0:
			since, look = now, now+dayOfCronJobs
		case now < look:
		case s.goesOn(since):
			look = now + dayOfCronJobs
		default:
			return false, s.unfinished(now - since)
		}
		return false, nil
	}, -1}
}

// goesOn reports whether a Job does that was there at that time.
func (s *Session) goesOn(since time.Duration) bool {
	then := s.cluster.Start().Add(since)
	return slices.ContainsFunc(s.cluster.Jobs(""), func(j *job.Job) bool {
		return !j.CreationTimestamp.After(then) && s.cluster.JobGoesOn(j.Namespace, j.Name)
	})
}

// unfinished is the error that names the Jobs which are not finished after so long.
func (s *Session) unfinished(after time.Duration) error {
	var lines []string
	for _, j := range s.cluster.Jobs("") {
		if !j.Status.Finished() {
			lines = append(lines, fmt.Sprintf("job %s/%s (%d active, %d succeeded, %d failed)", j.Namespace, j.Name, j.Status.Active, j.Status.Succeeded, j.Status.Failed))
		}
	}
	hours := int64(after.Hours())
	return fmt.Errorf("stopped after %dh beside a CronJob, which has no end; not finished: %s: say how far to go, as in within %dh until done",
		hours, strings.Join(legible.Items(lines, legible.MaxNames), ", "), 2*hours)
}

// lasting is a length of time.
func lasting(d time.Duration) span {
	return span{func(*Session) (bool, error) { return false, nil }, d}
}

// lookEvery is how many steps go by between two looks whether to stop.
const lookEvery = 64

// advance lets time pass. An interrupt ends it as if the time were over, after all that is
// due at that moment.
func (s *Session) advance(far span) error {
	end := s.end
	if far.limit >= 0 {
		if end = s.cluster.Elapsed() + far.limit; s.end >= 0 {
			end = min(end, s.end)
		}
	}
	for steps := 1; !s.interrupted; steps++ {
		if over, err := far.over(s); over || err != nil {
			return err
		}
		if at, more := s.cluster.Next(); end >= 0 && (!more || at > end) {
			return s.cluster.RunFor(end - s.cluster.Elapsed())
		}
		if err := s.cluster.Step(); err != nil {
			return err
		}
		if steps%lookEvery != 0 {
			continue
		}
		if s.Passing != nil {
			s.Passing(s.cluster, lookEvery)
		}
		if s.ctx.Err() != nil {
			return s.interrupt()
		}
	}
	return nil
}

// stepsAfterInterrupt is how many more steps an interrupted command may take.
const stepsAfterInterrupt = 50_000

// interrupt ends a command that lets time pass. It first serves what is due at this instant, so
// that a saved story can repeat the command exactly. If that takes too long it gives up.
func (s *Session) interrupt() error {
	s.interrupted = true
	for range stepsAfterInterrupt {
		if at, more := s.cluster.Next(); !more || at > s.cluster.Elapsed() {
			return s.cluster.RunFor(0)
		}
		if err := s.cluster.Step(); err != nil {
			return err
		}
	}
	return fmt.Errorf("interrupted at %s with more still due at this instant; a saved story will not stop at the same point", s.cluster.Elapsed())
}

// within is the command within.
func (s *Session) within(c *call) (string, error) {
	limit := c.length("", c.word("DURATION"))
	inner := s.inner(c, false)
	if err := c.end(); err != nil {
		return "", err
	}
	outer, end := s.end, s.cluster.Elapsed()+limit
	if outer >= 0 {
		end = min(end, outer)
	}
	s.end = end
	defer func() { s.end = outer }()
	text, refused, err := s.carryOut(inner)
	if err != nil {
		return "", err
	}
	if refused != nil {
		refused = &printedError{refused}
	}
	return text, refused
}

// letRun is the command run.
func (s *Session) letRun(c *call) (string, error) {
	if strings.Contains(c.line, "--image") {
		return "", &usageError{verb: c.verb, err: fmt.Errorf("it lets time pass here; for a pod: kubectl run %s", c.line)}
	}
	events := c.has("events")
	far := settled
	if len(c.args) > 0 {
		far = lasting(c.length("", c.word("")))
	}
	if err := c.end(); err != nil {
		return "", err
	}
	return s.pass(far, events)
}

// until is the command until.
func (s *Session) until(c *call) (string, error) {
	events := c.has("events")
	far := c.span(c.word("done or idle"))
	if err := c.end(); err != nil {
		return "", err
	}
	return s.pass(far, events)
}

// span is what stands behind until.
func (c *call) span(what string) span {
	switch what {
	case "done":
		return allDone()
	case "idle":
		return idle
	case "":
	default:
		c.fail("Unsupported value: %q: supported values: done, idle", what)
	}
	return span{}
}

// pass lets time pass and returns what the command prints: what the command at had
// planned, the events if they are asked for, and the time.
func (s *Session) pass(far span, events bool) (string, error) {
	err := s.advance(far)
	text, refused := s.happened(events)
	end, err := s.passed(err, refused)
	return text + end, err
}

// passed returns the last line of a command that has let time pass: how late it is, or why it
// was stopped.
func (s *Session) passed(err, refused error) (string, error) {
	if err != nil {
		return "", whyStopped(err, "run 1h")
	}
	return fmt.Sprintf("%s: now\n", s.cluster.Elapsed()), refused
}

// whyStopped says why time did not go on, in the words of the language. bounded is a command that
// says how far to go.
func whyStopped(err error, bounded string) error {
	if err == nil {
		return nil
	}
	if endless, ok := errors.AsType[*sim.EndlessError](err); ok {
		return fmt.Errorf("the schedule of cronjob %s has no end: say how far to go, as in %s", strings.Join(endless.CronJobs, ", "), bounded)
	}
	return plain(err)
}

// plain is an error of package sim without its name.
func plain(err error) error { return errors.New(strings.TrimPrefix(err.Error(), "sim: ")) }

// watch is the command watch: kubectl get -w while time passes.
func (s *Session) watch(c *call) (string, error) {
	word := c.word("pods or jobs")
	kind := map[string]string{"pods": pod.Kind, "jobs": job.Kind}[word]
	if kind == "" {
		c.fail("Unsupported value: %q: supported values: pods, jobs", word)
	}
	far := settled
	if what, ok := c.option("until"); ok {
		far = c.span(what)
	} else if len(c.args) > 0 {
		far = lasting(c.length("", c.word("")))
	}
	if err := c.end(); err != nil {
		return "", err
	}
	text, refused, err := s.print(func(b *strings.Builder) error {
		table := kubectl.NewWatch(b, kubectl.TableOptions{Legacy: s.setting.legacy})
		if err := table.Rows(s.cluster.Now(), s.cluster.Objects(kind, "")...); err != nil {
			return err
		}
		defer s.cluster.Watch(func(e sim.WatchEvent) {
			if e.Object.GetTypeMeta().Kind == kind {
				_ = table.Rows(s.cluster.Now(), e.Object) // a strings.Builder takes all
			}
		})()
		return s.advance(far)
	}, nil)
	end, err := s.passed(err, refused)
	return text + end, err
}

// done is what a planned command printed.
type done struct {
	text    string
	refused error
	events  int // that there were before it
	printed int // bytes, by the command that lets time pass, before it
}

// reported returns the refusal to report for d and the planned commands before it. That is the
// first one, except that a mistake in the story overrides other refusals.
func (d done) reported(earlier error) error {
	if d.refused != nil && (earlier == nil || mistaken(earlier) == nil && mistaken(d.refused) != nil) {
		return &printedError{d.refused}
	}
	return earlier
}

// inner takes the command that stands behind a time. One that is carried out later, or not at
// all, is checked now.
func (s *Session) inner(c *call, later bool) *call {
	if len(c.args) == 0 {
		c.miss("COMMAND")
		return nil
	}
	_, line, _ := strings.Cut(c.line, " ")
	command := strings.TrimSpace(line) + "\n" + c.text
	inner, err := parseCall(command)
	if err == nil && (later || c.onlyCheck) {
		err = s.mistake(command)
	}
	if err != nil {
		c.wrong = append(c.wrong, err)
	}
	c.args = nil
	return inner
}

// maxDepth is how often at and within may stand before a command. Each of them reads the rest.
const maxDepth = 8

// depth is how often they stand at the beginning of a line, each with its time. It divides the line
// as lookUp and inner do.
func depth(line string) (n int) {
	for ; ; n++ {
		name, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		if name != "at" && name != "within" {
			return n
		}
		_, line, _ = strings.Cut(strings.TrimSpace(rest), " ")
	}
}

// plan is the command at.
func (s *Session) plan(c *call) (string, error) {
	at := c.length("", c.word("TIME"))
	planned := s.inner(c, true)
	switch {
	case planned != nil && planned.verb.notLater != "":
		c.fail("%s %s, which it cannot do then", planned.verb.name, planned.verb.notLater)
	case at < s.cluster.Elapsed():
		c.refused = fmt.Errorf("at %s: it is %s now", at, s.cluster.Elapsed())
	}
	if err := c.end(); err != nil {
		return "", err
	}
	s.later++
	s.cluster.At(at, func(*sim.Cluster) error {
		s.later--
		d := done{events: s.eventCount()}
		if s.printing != nil {
			d.printed = s.printing.Len()
		}
		s.inPlanned = true
		text, refused, err := s.carryOut(planned)
		s.inPlanned = false
		head := fmt.Sprintf("%s: %s\n", s.cluster.Elapsed(), planned.verb.typed(planned.line))
		d.text, d.refused = head+indented(text), refused
		s.planned = append(s.planned, d)
		return err
	})
	return "", nil
}

func indented(text string) string {
	if text == "" {
		return ""
	}
	return "  " + strings.ReplaceAll(strings.TrimSuffix(text, "\n"), "\n", "\n  ") + "\n"
}

// print calls act, which lets time pass and writes output as it goes. It returns that output after
// the filters, interleaved with the output of planned commands, and the first refusal of such a command.
func (s *Session) print(act func(*strings.Builder) error, filters []filter) (text string, refused, err error) {
	var b, all strings.Builder
	outer, before := s.printing, s.planned // where this command is itself a planned one
	s.printing, s.planned = &b, nil
	err = act(&b)
	within := s.planned
	s.printing, s.planned = outer, before
	lines := filtered(b.String(), filters)
	for _, d := range within {
		for ; len(lines) > 0 && lines[0].offset < d.printed; lines = lines[1:] {
			all.WriteString(lines[0].text)
		}
		all.WriteString(d.text)
		refused = d.reported(refused)
	}
	for _, line := range lines {
		all.WriteString(line.text)
	}
	return all.String(), refused, err
}

// happened returns what has happened since it was last called: what planned commands have
// printed, and the events if they are asked for; and why the first of the commands was
// refused that were.
func (s *Session) happened(withEvents bool) (text string, refused error) {
	var b strings.Builder
	planned := s.planned
	writePlanned := func(events int) { // the commands that ran before more events existed
		for ; len(planned) > 0 && planned[0].events <= events; planned = planned[1:] {
			b.WriteString(planned[0].text)
			refused = planned[0].reported(refused)
		}
	}
	if withEvents {
		n := 0
		isNew := func(*jobsim.Event) bool { n++; return n > s.events }
		for e := range s.cluster.EventsWhere("", isNew) {
			writePlanned(n - 1)
			fmt.Fprintf(&b, "%s: %s %s/%s: %s", e.FirstTimestamp.Sub(s.cluster.Start()), e.Reason,
				strings.ToLower(e.InvolvedObject.Kind), e.InvolvedObject.Name, e.Message)
			if e.Count > 1 {
				fmt.Fprintf(&b, " (x%d until %s)", e.Count, e.LastTimestamp.Sub(s.cluster.Start()))
			}
			b.WriteByte('\n')
		}
	}
	writePlanned(math.MaxInt)
	s.events, s.planned = s.eventCount(), nil
	return b.String(), refused
}
