package cli

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/fast"
	"github.com/jobsim/jobsim/internal/firstrun"
	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/workload"
)

// scheduleSuffices reports whether jobsim cron can derive its report from the schedules alone,
// without a simulation. It tries only one Job of each CronJob, so the workload must not be random.
func scheduleSuffices(s sweep.Scenario, period cronjob.Interval) bool {
	if settings, policies := fast.BeyondDefault(s.Config, s.Objects); len(settings)+len(policies) > 0 {
		return false
	}
	return !slices.ContainsFunc(s.Objects, func(o jobsim.Object) bool {
		if cj, ok := o.(*cronjob.CronJob); ok {
			return len(fast.BeyondTrial(cj)) > 0 || !completesInTime(cj, s.Config, period)
		}
		return !fast.IsBystander(o, s.Objects)
	})
}

// completesInTime reports whether a Job of the CronJob completes before the next scheduled time.
// With concurrencyPolicy Forbid or Replace, the Job must also complete within a minute.
func completesInTime(cj *cronjob.CronJob, cfg sim.Config, period cronjob.Interval) bool {
	slots, err := cronjob.Controller{}.Slots(cj, period)
	if err != nil { // the report explains the error
		return true
	}
	var last time.Time
	gap := time.Duration(math.MaxInt64)
	for s := range slots {
		if s.Outcome != cronjob.SlotRuns {
			continue
		}
		gap = min(gap, s.Time.Sub(last))
		last = s.Time
		if gap <= time.Minute { // no later gap is shorter
			break
		}
	}
	cfg.MaxTime = max(1, min(gap-time.Second, period.To.Sub(period.From)))
	if cmp.Or(cj.Spec.ConcurrencyPolicy, cronjob.AllowConcurrent) != cronjob.AllowConcurrent {
		cfg.MaxTime = min(cfg.MaxTime, time.Minute)
	}
	c, err := sweep.Scenario{Objects: []jobsim.Object{cj}, Config: cfg}.Start(cfg.Seed)
	return last.IsZero() || err == nil && c.RunUntil(func(c *sim.Cluster) bool { return c.Totals().Complete > 0 }) == nil
}

// warnOfIgnored warns that a command, such as bounds or lint, ignores the named settings. It does
// nothing if names is empty. format must have one %s, for the names.
func (e *environment) warnOfIgnored(format string, names []string) {
	if len(names) > 0 {
		e.warn(fmt.Sprintf(format, strings.Join(legible.Items(names, legible.MaxNames), ", ")) + "; jobsim run shows the effect")
	}
}

// warnOfPod warns that the command named by shortcut, such as bounds, ignores the given pod spec
// fields. It also warns if the pod of o cannot start in the default cluster.
func (e *environment) warnOfPod(shortcut string, o jobsim.Object, fields []string, cfg sim.Config) {
	kind, spec, attempt := firstrun.Attempt(o)
	e.warnOfIgnored(fmt.Sprintf("%s %s: %s does not account for %%s", kind, firstrun.Name(o), shortcut), fields)
	if podrules.AnyBreaksNonRoot(spec) { // bounds refuses such a pod, and lint has a rule for it
		return
	}
	cfg.Policies = nil
	if settings, _ := fast.BeyondDefault(cfg, []jobsim.Object{o}); len(settings) > 0 { // these settings get their own warning
		return
	}
	j := job.New("trial", "").WithBackoffLimit(0)
	j.Namespace, j.Spec.Template.Spec = attempt.Namespace, *spec
	j.Spec.Template.Spec.RestartPolicy, j.Spec.Template.Spec.ActiveDeadlineSeconds = pod.RestartNever, nil
	script := &workload.Script{Else: workload.Outcome{After: time.Second}}
	for _, c := range spec.InitContainers {
		if c.IsSidecar() { // if it exits before its startup probe runs, it restarts forever
			script.Rules = append(script.Rules, workload.ScriptRule{Container: c.Name, Run: workload.Hang()})
		}
	}
	cfg.Workload = script
	c, err := sweep.Scenario{Objects: []jobsim.Object{j}, Config: cfg}.Start(0)
	if err != nil {
		return
	}
	why := ""
	if idle, ok := errors.AsType[*sim.IdleError](c.Run()); ok && len(idle.Waits) > 0 && idle.Waits[0].Reason != "" {
		why = idle.Waits[0].Reason + ": " + idle.Waits[0].Message
	} else if c.Totals().Failed > 0 && spec.NodeName != "" {
		why = "nodeName is " + spec.NodeName + ", and there is no such node"
	}
	if why != "" {
		e.warn(fmt.Sprintf("%s %s: %s assumes that its pods start, but they cannot: %s", kind, firstrun.Name(o), shortcut, legible.Line(why)))
	}
}
