package cli

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/firstrun"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/workload"
)

// assumptions reports what is assumed of containers that no Workload rule matches: they follow
// their command if it is simple, and succeed otherwise. It reports each container name once for a
// Job, or for all Jobs of a CronJob.
type assumptions struct {
	said map[[2]string]bool
	env  *environment
	// prefixes are the values of generateName, to which the API server appends some characters.
	prefixes []string
}

func newAssumptions(e *environment) *assumptions {
	return &assumptions{said: map[[2]string]bool{}, env: e}
}

// generatedLength is how many characters follow generateName.
const generatedLength = 5

// key is the same for a container's name in a Job, in all Jobs of a CronJob, and in all of
// one generateName.
func (as *assumptions) key(a workload.Attempt) [2]string {
	for _, prefix := range as.prefixes {
		if len(a.Job) == len(prefix)+generatedLength && strings.HasPrefix(a.Job, prefix) {
			return [2]string{prefix, a.Container}
		}
	}
	return [2]string{strings.TrimRight(a.Job, "0123456789"), a.Container}
}

// assuming returns the workload with workload.FromCommand for the runs that it does not match.
func (as *assumptions) assuming(work *workload.Instance) workload.Workload {
	fallback, _ := workload.Start(workload.FromCommand()) // it is always valid
	return &assuming{Instance: work, fallback: fallback, assumptions: as}
}

type assuming struct {
	*workload.Instance
	*assumptions
	fallback *workload.Instance
}

func (w *assuming) Run(a workload.Attempt) workload.Outcome {
	outcome := w.Instance.Run(a)
	unmatched, ok := errors.AsType[*workload.UnmatchedError](outcome.Err)
	if !ok {
		return outcome
	}
	if key := w.key(a); !w.said[key] {
		w.said[key] = true
		if does, ok := workload.CommandOutcome(a.Spec); ok {
			w.env.note(fmt.Sprintf("%s: following its command (%s)", unmatched, does))
		} else {
			w.env.warn(fmt.Sprintf("%s: assumed to succeed after %s", unmatched, workload.DefaultRunTime))
		}
	}
	return w.fallback.Run(a)
}

// Lasts implements workload.Lasting. A container that no rule matches does the same in every run.
func (w *assuming) Lasts(a workload.Attempt, o workload.Outcome) bool {
	if w.Instance.Lasts(a, o) {
		return true
	}
	// ExtentOf has no side effects. For a rule with a pod pattern it finds a possible match.
	_, err := workload.ExtentOf(w.Instance, a)
	unmatched, ok := errors.AsType[*workload.UnmatchedError](err)
	return ok && unmatched.Unit == "rule"
}

// assumed is a container whose first run no workload matches.
type assumed struct {
	who   string // container main of job pi
	why   string // no rule matches: …
	first workload.Attempt
}

// foresee says at once what has to be assumed of the input. With strict that is an error.
func (as *assumptions) foresee(in *load.Input, strict bool) error {
	list := unmatched(in)
	if len(list) == 0 {
		return nil
	}
	for _, o := range in.Objects {
		if m := o.GetObjectMeta(); m.Name == "" {
			as.prefixes = append(as.prefixes, m.GenerateName)
		}
	}
	const instead = "with --workload FILE, or --do 'fail x3, succeed after 2s'"
	var names, followed []string
	for _, a := range list {
		as.said[as.key(a.first)] = true
		name := a.who
		if in.Workload != nil && len(in.Workload.Rules) > 0 {
			name += " (" + a.why + ")"
		}
		if does, ok := workload.CommandOutcome(a.first.Spec); ok && !strict {
			followed = append(followed, name+": "+does.String())
		} else {
			names = append(names, name)
		}
	}
	who := strings.Join(legible.Items(names, legible.MaxNames), ", ")
	if strict {
		return fmt.Errorf("--strict: no Workload describes %s; describe it %s", who, instead)
	}
	if len(followed) > 0 {
		as.env.note("following the command of " + strings.Join(legible.Items(followed, legible.MaxNames), "; "))
	}
	if len(names) > 0 {
		as.env.warn(fmt.Sprintf("assumed to succeed after %s: %s; to change that, give a Workload %s", workload.DefaultRunTime, who, instead))
	}
	return nil
}

// useCommandsForSlots makes jobsim cron run the Jobs even without a Workload if a simple command can
// get slots skipped or replaced. That takes a Job that fails or outlasts the minute between two slots.
func useCommandsForSlots(in *load.Input) {
	for _, o := range in.Objects {
		c, ok := o.(*cronjob.CronJob)
		if !ok || in.Workload != nil || cmp.Or(c.Spec.ConcurrencyPolicy, cronjob.AllowConcurrent) == cronjob.AllowConcurrent {
			continue
		}
		for _, a := range unmatched(&load.Input{Objects: []jobsim.Object{c}}) {
			if does, _ := workload.CommandOutcome(a.first.Spec); does.Hang || does.ExitCode != 0 || does.After >= time.Minute {
				in.Workload = &workload.Script{}
			}
		}
	}
}

// unmatched returns the containers of the input whose first run no workload matches.
func unmatched(in *load.Input) []assumed {
	script := in.Workload
	if script == nil {
		script = &workload.Script{}
	}
	work, err := workload.Start(script)
	if err != nil { // making the cluster says what is wrong
		return nil
	}
	var list []assumed
	for _, o := range in.Objects {
		kind, spec, attempt := firstAttempt(o)
		if spec == nil {
			continue
		}
		for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
			attempt.Container, attempt.Image, attempt.Spec = c.Name, c.Image, &c
			wrong, ok := errors.AsType[*workload.UnmatchedError](work.Run(attempt).Err)
			if !ok {
				continue
			}
			_, why, _ := strings.Cut(wrong.Error(), ", container "+c.Name+": ")
			if kind == "cronjob" {
				why += "; its Jobs are named " + nameOf(o) + "-*"
			}
			list = append(list, assumed{
				who: fmt.Sprintf("container %s of %s %s", c.Name, kind, nameOf(o)), why: why, first: attempt,
			})
		}
	}
	return list
}

var (
	nameOf       = firstrun.Name
	firstAttempt = firstrun.Attempt
)

// withDefault returns the workload of the input.
func withDefault(in *load.Input) workload.Workload {
	run, _ := in.Prepare(load.Options{})
	return run.Config.Workload
}
