package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kubectl"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/timeline"
)

// simulation is one run of jobsim: its options, its cluster and where it prints.
type simulation struct {
	*options
	ctx     context.Context
	env     *environment
	input   *load.Input
	created []jobsim.Object // those of the input, with their names
	cluster *sim.Cluster
	cronJob *cronjob.CronJob // see hasCronJob
	// recorder is of the picture; nil: none is asked for.
	recorder *timeline.Recorder
	drawn    int64     // revisions that it has taken in
	stdout   io.Writer // the environment's, in colour if that is asked for
	screen   screen
	// cutShort: the run was stopped while something was still to come.
	cutShort bool
	// untilAssumed: --until is not given, and the run goes as far as one with a CronJob.
	untilAssumed bool
	// awaitsFirstJob is set if the default day had no Job, so that the run goes on for firstJob.
	awaitsFirstJob bool
	firstJob       *job.Job
}

// newSimulation puts the objects into a cluster; nothing has happened yet.
func newSimulation(ctx context.Context, o *options, in *load.Input, run *load.Run, e *environment) (*simulation, error) {
	c, err := sim.New(e.reporting(run))
	if err != nil {
		return nil, err
	}
	s := &simulation{options: o, ctx: ctx, env: e, input: in, cluster: c, stdout: e.stdout, screen: screenOf(e.stdout.to)}
	if s.colored() {
		s.stdout = &painter{to: e.stdout}
	}
	s.watchRevisions()
	if o.timeline != "" {
		s.recorder = timeline.Record(c)
		c.Watch(func(sim.WatchEvent) { s.drawn++ })
	}
	if s.created, err = e.create(c, run.Objects, in.Origins); err != nil {
		return nil, err
	}
	s.assumeUntil()
	return s, nil
}

// play runs the cluster, prints what the options ask for, and returns the end of
// the command.
func (s *simulation) play() error {
	if s.output == "text" && s.kubectl == nil {
		s.printBeginning()
	}
	var asked error
	takesTime := s.kubectl != nil && kubectl.TakesTime(s.kubectl...)
	if kubectl.TimedWait(s.kubectl...) { // it finds the pods that the controllers create at once
		asked = s.follow(0, func(jobsim.Object) bool { return false })
	}
	if takesTime && asked == nil {
		asked = s.printOutput()
	}
	stopped := s.runToEnd()
	s.cutShort = !s.cluster.Settled() && !isIdle(stopped)
	end := s.ending(stopped) // a question may change the cluster
	if !takesTime {
		asked = s.printOutput()
	}
	if errors.Is(asked, errInterrupted) {
		asked = nil // the end says it
	}
	if wrong := errors.Join(asked, s.draw()); wrong != nil {
		return wrong
	}
	return end
}

// printOutput prints the end in the format that is asked for.
func (s *simulation) printOutput() error {
	switch {
	case s.kubectl != nil:
		for _, line := range s.expiredLines() { // of which kubectl will know nothing
			s.env.warn(line)
		}
		out := s.stdout
		if !s.all && kubectl.PrintsTable(s.kubectl...) {
			out = wrapper{s.screen, s.stdout}
		}
		if err := s.ask(out, s.kubectl...); err != nil {
			return &statusError{exitFailed, err} // as kubectl exits
		}
	case s.output == "text":
		return s.printEnd()
	case s.output == "json", s.output == "yaml":
		return s.printObjects()
	}
	return nil
}

// draw makes the picture, if one is asked for.
func (s *simulation) draw() error {
	if s.recorder == nil {
		return nil
	}
	if s.timeline == "-" {
		fmt.Fprint(s.stdout, "\n# Timeline\n")
	}
	return writePicture(s.recorder.Picture(), s.timeline, s.screen.text(), s.stdout)
}

// runToEnd lets time pass until all is over, --until says so, or it is certain that nothing
// else will happen.
func (s *simulation) runToEnd() error {
	steps := 0
	return s.advance(-1, func() bool {
		steps++
		return s.cluster.Settled() && !s.goesOn() || steps%1024 == 0 && s.pilesUp()
	})
}

// advance lets time pass until over reports true, for so long at most, and not beyond --until;
// a negative limit is none. Where nothing is left to happen before a limit, the time passes.
func (s *simulation) advance(limit time.Duration, over func() bool) error {
	ctx, stop := untilInterrupt(s.ctx)
	defer stop()
	stopAt := s.cluster.Elapsed() + limit
	horizon := func() (end time.Duration, limited bool) {
		if limit >= 0 && (s.until == 0 || stopAt < s.until) {
			return stopAt, true
		}
		return s.until, s.until > 0
	}
	end, limited := horizon()
	progress := newRunProgress(s.env, end)
	defer progress.clear()
	for !over() && !s.firstJobIsOver() {
		if !limited {
			if _, err := s.cluster.Done(); err != nil {
				return err
			}
		}
		switch at, more := s.cluster.Next(); {
		case progress.steps%1024 == 0 && ctx.Err() != nil:
			s.ctx = ctx // time does not go on after it
			return errInterrupted
		case s.drawn > s.maxBytes/perRevisionDrawn:
			return errPictureTooLarge
		case limited && (!more || at > end):
			if end == s.until && s.postponeEnd() {
				end, limited = horizon()
				continue
			}
			return s.cluster.RunFor(max(0, end-s.cluster.Elapsed()))
		}
		if err := s.cluster.Step(); err != nil {
			return err
		}
		progress.step(s.cluster)
	}
	return nil
}

// perRevisionDrawn is about how many bytes a picture takes for each revision in it.
const perRevisionDrawn = 500

var errPictureTooLarge = &sim.BoundError{Kind: sim.ByteBound}

// follow lets time pass for a command of kubectl; see kubectl.Command.
func (s *simulation) follow(limit time.Duration, over func(jobsim.Object) bool) error {
	is := false
	defer s.cluster.Watch(func(e sim.WatchEvent) { is = is || over(e.Object) })()
	err := s.advance(limit, func() bool { return is || limit < 0 && s.cluster.Settled() && !s.goesOn() })
	if sim.IsBound(err) {
		return nil // the end of the command says it
	}
	return err
}

// goesOn reports whether something happens later, although all has come to rest: a step of the
// input, or with --until a slot of a CronJob, or the end of a Job's time to live.
func (s *simulation) goesOn() bool {
	if s.cluster.Planned() > 0 {
		return true
	}
	expires := func(j *job.Job) bool { return j.Spec.TTLSecondsAfterFinished != nil && j.DeletionTimestamp == nil }
	return s.until > 0 && (s.hasCronJob() || slices.ContainsFunc(s.cluster.Jobs(""), expires))
}

// hasCronJob reports whether the cluster has a CronJob. It is called after most steps, so it lists
// the CronJobs only if the one that it found last is gone.
func (s *simulation) hasCronJob() bool {
	if c := s.cronJob; c != nil && s.cluster.CronJob(c.Namespace, c.Name) != nil {
		return true
	}
	all := s.cluster.CronJobs("")
	if len(all) > 0 {
		s.cronJob = all[0]
	}
	return len(all) > 0
}

// creating is the command of kubectl that creates the objects: apply refuses generateName.
func creating(in *load.Input) string {
	if slices.ContainsFunc(in.Objects, func(o jobsim.Object) bool { return o.GetObjectMeta().Name == "" }) {
		return "create"
	}
	return "apply"
}

func (s *simulation) printBeginning() {
	words := append([]string{creating(s.input)}, s.inNamespace()...)
	for _, name := range s.files {
		words = append(words, "-f", name)
	}
	s.print("$ " + kubectlLine(words) + "\n")
	for _, o := range s.created {
		s.print(kubectl.Reference(o) + " created\n")
	}
	if s.watch {
		fmt.Fprint(s.stdout, "\n$ kubectl get pods -w\n")
	}
}

// inNamespace is the flag of kubectl for the namespace that was asked for.
func (s *simulation) inNamespace() []string {
	if s.namespace == "" {
		return nil
	}
	return []string{"-n", s.namespace}
}
