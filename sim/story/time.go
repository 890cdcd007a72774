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
	"github.com/jobsim/jobsim/internal/util/hidden"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kubectl"
)

// span is a stop condition for a command that advances time. The command stops when over returns
// true, or when limit has passed.
type span struct {
	over func(*Session) (bool, error)
	// limit is the maximum duration, or negative for no limit.
	limit time.Duration
}

var (
	// settled is the stop condition that is met when all Jobs and pods have finished.
	settled = span{func(s *Session) (bool, error) {
		done, err := s.cluster.Done()
		if err != nil && s.end >= 0 { // an endless run continues until the "within" deadline
			return false, nil
		}
		return done, err
	}, -1}
	// idle is the stop condition that is met when the simulation has no pending events.
	idle = span{func(s *Session) (bool, error) {
		if _, more := s.cluster.Next(); !more {
			return true, nil
		}
		_, err := settled.over(s)
		return false, err
	}, -1}
)

// dayOfCronJobs is how often "until done" checks for stuck Jobs while a CronJob keeps the
// simulation running.
const dayOfCronJobs = 24 * time.Hour

// allDone returns the stop condition that is met when every Job has finished. A CronJob can keep
// the simulation running forever beside a stuck Job. In that case the condition checks once per
// simulated day whether any of the older Jobs can still make progress, and fails if none can.
func allDone() span {
	since := time.Duration(-1) // since when only CronJobs have kept the run going, or negative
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
		case s.anyJobProgresses(since):
			look = now + dayOfCronJobs
		default:
			return false, s.unfinished(now - since)
		}
		return false, nil
	}, -1}
}

// anyJobProgresses reports whether any Job created at or before the given time can still make progress.
func (s *Session) anyJobProgresses(since time.Duration) bool {
	then := s.cluster.Start().Add(since)
	return slices.ContainsFunc(s.cluster.Jobs(""), func(j *job.Job) bool {
		return !j.CreationTimestamp.After(then) && s.cluster.JobGoesOn(j.Namespace, j.Name)
	})
}

// unfinished returns an error that lists the Jobs still unfinished after the given duration.
func (s *Session) unfinished(after time.Duration) error {
	var lines []string
	for _, j := range s.cluster.Jobs("") {
		if st := &j.Status; !st.Finished() {
			lines = append(lines, fmt.Sprintf("job %s/%s (%d active, %d succeeded, %d failed)", j.Namespace, j.Name, st.Active, st.Succeeded, st.Failed))
		}
	}
	hours := int64(after.Hours())
	return fmt.Errorf("stopped after %dh, because a CronJob's schedule has no end; not finished: %s: set a time limit, as in within %dh until done",
		hours, legible.Names(lines), 2*hours)
}

// lasting returns a stop condition that is met after the simulated duration d.
func lasting(d time.Duration) span {
	return span{func(*Session) (bool, error) { return false, nil }, d}
}

// cancelCheckSteps is the number of simulation steps between checks for cancellation.
const cancelCheckSteps = 64

// advance runs the simulation until the stop condition far is met. If the user interrupts it, it
// first finishes the events due at the current instant.
func (s *Session) advance(far span) error {
	end := s.end
	if far.limit >= 0 {
		end = s.cluster.Elapsed() + far.limit
		if s.end >= 0 {
			end = min(end, s.end)
		}
	}
	for steps := 1; !s.interrupted; steps++ {
		if over, err := far.over(s); over || err != nil {
			return err
		}
		at, more := s.cluster.Next()
		isIdleUntilEnd := !more || at > end
		if end >= 0 && isIdleUntilEnd {
			return s.cluster.RunFor(end - s.cluster.Elapsed())
		}
		if err := s.cluster.Step(); err != nil {
			return err
		}
		if steps%cancelCheckSteps != 0 {
			continue
		}
		if s.Passing != nil {
			s.Passing(s.cluster, cancelCheckSteps)
		}
		if s.ctx.Err() != nil {
			return s.interrupt()
		}
	}
	return nil
}

// stepsAfterInterrupt limits the simulation steps spent to finish an instant after an interrupt.
const stepsAfterInterrupt = 50_000

// interrupt stops a command that advances time. It first processes the events due at the current
// instant, so that a saved story can replay the command exactly. It gives up after
// stepsAfterInterrupt steps.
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
	return fmt.Errorf("interrupted at %s while events were still pending at that time; a saved story will not stop at the same point", s.cluster.Elapsed())
}

// within implements the "within" command, which runs another command with a time limit.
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
	text, refused, err := s.execute(inner)
	if err != nil {
		return "", err
	}
	if refused != nil {
		refused = &printedError{refused}
	}
	return text, refused
}

// letRun implements the "run" command, which advances simulated time.
func (s *Session) letRun(c *call) (string, error) {
	if strings.Contains(c.line, "--image") {
		return "", &usageError{verb: c.verb, err: fmt.Errorf("this command lets time pass; to create a pod, use: kubectl run %s", c.line)}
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

// until implements "until done" and "until idle", which advance simulated time.
func (s *Session) until(c *call) (string, error) {
	events := c.has("events")
	far := c.span(c.word("done or idle"))
	if err := c.end(); err != nil {
		return "", err
	}
	return s.pass(far, events)
}

// span returns the stop condition for the argument of "until": done or idle.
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

// pass advances time and returns the text to print: the output of "at" commands, the events if
// requested, and the current time.
func (s *Session) pass(far span, events bool) (string, error) {
	err := s.advance(far)
	text, refused := s.happened(events)
	end, err := s.passed(err, refused)
	return text + end, err
}

// passed returns the last output line of a command that advanced time, which shows the current
// time. If the run stopped early, it returns an error that says why.
func (s *Session) passed(err, refused error) (string, error) {
	if err != nil {
		return "", s.whyStopped(err, "run 1h")
	}
	return fmt.Sprintf("%s: now\n", s.cluster.Elapsed()), refused
}

// whyStopped rewords a simulation error for the author of a story. bounded is an example command
// with a time limit, to suggest if the run is endless.
func (s *Session) whyStopped(err error, bounded string) error {
	if err == nil {
		return nil
	}
	if endless, ok := errors.AsType[*sim.EndlessError](err); ok {
		return fmt.Errorf("the schedule of cronjob %s has no end: set a time limit, as in %s", strings.Join(endless.CronJobs, ", "), bounded)
	}
	return s.plain(err)
}

// plain returns the error of a run without the name of package sim.
func (s *Session) plain(err error) error { return errors.New(hidden.Of(s.cluster).Message(err)) }

// watch implements the "watch" command, which advances time and prints changes as kubectl get -w
// does.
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
				_ = table.Rows(s.cluster.Now(), e.Object) // writing to a strings.Builder cannot fail
			}
		})()
		return s.advance(far)
	}, nil)
	end, err := s.passed(err, refused)
	return text + end, err
}

// done is the result of a command that was scheduled with "at".
type done struct {
	text    string
	refused error
	events  int // number of cluster events before the command ran
	printed int // length of Session.printing when the command ran
}

// reported returns the error to report if several commands scheduled with "at" have run. It prefers
// the earlier error, unless only d's error is an invalid manifest or a kubectl usage error.
func (d done) reported(earlier error) error {
	if d.refused != nil && (earlier == nil || mistaken(earlier) == nil && mistaken(d.refused) != nil) {
		return &printedError{d.refused}
	}
	return earlier
}

// inner consumes and parses the command nested in "at TIME" or "within DURATION". If that command
// will run later, or is only being checked, inner checks its syntax now.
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

// maxDepth limits the nesting of "at" and "within", because each level parses the rest of the line
// again.
const maxDepth = 8

// depth returns the number of "at TIME" and "within DURATION" prefixes of a line. It splits the
// line the same way as lookUp and inner.
func depth(line string) (n int) {
	for ; ; n++ {
		name, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		if name != "at" && name != "within" {
			return n
		}
		_, line, _ = strings.Cut(strings.TrimSpace(rest), " ")
	}
}

// plan implements the "at" command, which schedules another command.
func (s *Session) plan(c *call) (string, error) {
	at := c.length("", c.word("TIME"))
	planned := s.inner(c, true)
	switch {
	case planned != nil && planned.verb.whyNotSchedulable != "":
		c.fail("cannot schedule %s, because it %s", planned.verb.name, planned.verb.whyNotSchedulable)
	case at < s.cluster.Elapsed():
		c.refused = fmt.Errorf("at %s: it is %s now, so that time has already passed", at, s.cluster.Elapsed())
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
		text, refused, err := s.execute(planned)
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

// print calls act, which advances time and writes output. It returns that output after filtering,
// interleaved with the output of any commands scheduled with "at", and their first error.
func (s *Session) print(act func(*strings.Builder) error, filters []filter) (text string, refused, err error) {
	var b, all strings.Builder
	outer, before := s.printing, s.planned // saved in case this command was itself scheduled with "at"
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

// happened returns the output of the "at" commands that ran since the last call, interleaved with
// the new events if withEvents is true. It also returns the first error of those commands.
func (s *Session) happened(withEvents bool) (text string, refused error) {
	var b strings.Builder
	planned := s.planned
	writePlanned := func(events int) { // writes the commands that ran when at most this many events existed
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
