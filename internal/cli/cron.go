package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"math"
	"time"

	"github.com/spf13/cobra"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/workload"
)

const cronHelp = `Shows when the CronJobs in the files run, and which runs are skipped, late or
overlapping. Each time that a schedule names is called a slot. The report has a
summary, the first ten slots, and the slots at which something unusual happens.

With a Workload or --do, the Jobs are simulated. Otherwise the report follows
from the schedule alone, unless a Forbid or Replace CronJob has a simple command
that fails or sleeps for a minute or more. The CronJobs are created at --start.

Exit status: 0 on success, 2 for invalid input or flags.`

// cronOptions are what the command line of jobsim cron asks for.
type cronOptions struct {
	input
	length time.Duration
	start  time.Time
	seed   uint64
	output string
}

var cronOutputs = []string{"text", "wide", "json"}

// define adds the flags to those of a command.
func (o *cronOptions) define(cmd *cobra.Command) {
	*o = cronOptions{output: "text", length: aYear}
	o.input.define(cmd)
	flags := cmd.Flags()
	flags.Var((*durationValue)(&o.length), "for", "length of the period to report on")
	flags.Var((*timeValue)(&o.start), "start", "start of the period")
	flags.Uint64Var(&o.seed, "seed", 0, "seed for everything that is random")
	flags.VarP(choiceValue{&o.output, cronOutputs}, "output", "o", "output format; wide lists every slot, followed by the summary")
}

// cronCommand is jobsim cron.
func cronCommand(e *environment) *cobra.Command {
	return reading(e, &cronOptions{}, &cobra.Command{
		Use: "cron [FILE...] [flags]", Short: "Shows when CronJobs run and which runs they skip", Long: cronHelp,
		Example: "  jobsim cron --for 168h --do 'succeed after 20m..90m' cronjob.yaml",
	})
}

// run looks at all CronJobs in one run, or without a Workload at one schedule after the other.
func (o *cronOptions) run(_ context.Context, e *environment) error {
	in, err := o.read(e)
	if err != nil {
		return err
	}
	useCommandsForSlots(in)
	if in.Workload != nil {
		warnOfNodes(in, e)
	}
	assumptions := newAssumptions(e)
	if in.Workload != nil || o.strict { // without any, it follows from the schedule
		if err := assumptions.foresee(in, o.strict); err != nil {
			return err
		}
	}
	c, err := o.cluster(in, e, assumptions)
	if err != nil {
		return err
	}
	reports := o.reports(in, c)
	switch {
	case len(reports) == 0:
		return errors.New("no CronJob in the files")
	case in.Workload != nil:
		err = o.follow(c, c.AllSlots(o.length), reports, e)
	default:
		for i := range reports {
			if err = o.follow(c, ofSchedule(reports[i].of, c.Now(), o.length), reports[i:i+1], e); err != nil {
				break
			}
		}
	}
	if err == nil && o.output == "json" {
		err = writeJSON(e.stdout, reports)
	}
	return err
}

// cluster is one that begins with the input.
func (o *cronOptions) cluster(in *load.Input, e *environment, as *assumptions) (*sim.Cluster, error) {
	cfg := sim.Config{Seed: o.seed, Start: o.start, EventTTL: time.Hour, MaxTime: o.length, MaxSteps: math.MaxInt64}
	if in.Workload != nil {
		work, err := workload.Start(in.Workload)
		if err != nil {
			return nil, err
		}
		cfg.Workload = as.assuming(work)
	}
	c, err := sim.New(in.Config(cfg))
	if err != nil {
		return nil, err
	}
	c.OnWarning(e.warn)
	return c, c.Create(in.Objects...)
}

// reports are those of the CronJobs of the input, in its order, before anything has happened.
func (o *cronOptions) reports(in *load.Input, c *sim.Cluster) (list []*cronReport) {
	for _, object := range in.Objects {
		if cj, ok := object.(*cronjob.CronJob); ok {
			stored := c.CronJob(cmp.Or(cj.Namespace, sim.DefaultNamespace), cj.Name)
			r := newCronReport(stored, c.Now(), o.length, in.Workload != nil, o.output)
			r.isNext = len(list) > 0
			list = append(list, r)
		}
	}
	return list
}

// follow puts slots into the reports of their CronJobs and writes these, unless that is to be JSON.
// What the first has to say is written as soon as it is known.
func (o *cronOptions) follow(c *sim.Cluster, slots iter.Seq2[sim.Slot, error], reports []*cronReport, e *environment) error {
	byName := map[string]*cronReport{}
	for i, r := range reports {
		byName[r.CronJob] = r
		if r.out = &r.kept; i == 0 {
			r.out = e.stdout
		}
		r.screen = screenOf(e.stdout.to)
		r.begin(r.out)
	}
	progress := newRunProgress(e, o.length)
	defer progress.clear()
	count := 0
	for s, err := range slots {
		if err != nil {
			return err
		}
		r := byName[s.Namespace+"/"+s.CronJob]
		count++
		if r.add(s); o.output == "wide" {
			r.writeLine(r.out, lineOf(s, remarks(&s)))
		} else if progress.isDue() {
			progress.show(c, legible.Count(count, "slot"))
		}
	}
	progress.clear()
	for _, r := range reports {
		if err := r.findFirst(); err != nil {
			return err
		}
		r.end(r.out)
		if _, err := r.kept.WriteTo(e.stdout); err != nil {
			return err
		}
	}
	return nil
}

// ofSchedule are the slots from the schedule alone.
func ofSchedule(cj *cronjob.CronJob, from time.Time, d time.Duration) iter.Seq2[sim.Slot, error] {
	return func(yield func(sim.Slot, error) bool) {
		slots, err := cronjob.Controller{}.Slots(cj, cronjob.Interval{From: from, To: from.Add(d)})
		if errors.Is(err, cronjob.ErrNoSlots) {
			return
		}
		if err != nil {
			yield(sim.Slot{}, fmt.Errorf("cronjob %s: %w", cj.Name, err))
			return
		}
		for s := range slots {
			if !yield(sim.Slot{Slot: s, Namespace: cj.Namespace, CronJob: cj.Name}, nil) {
				return
			}
		}
	}
}
