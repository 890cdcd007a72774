package load

import (
	"errors"
	"slices"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/firstrun"
	"github.com/jobsim/jobsim/sim/workload"
)

// withRunTimes returns a copy of the Workload's rules, followed by the rules for the annotated run
// times. The annotation also applies to a container whose rule has only onTerm or onProbe.
func (in *Input) withRunTimes(rules []workload.ScriptRule) []workload.ScriptRule {
	rules = slices.Clone(rules)
	skipNone := func(workload.Attempt) bool { return false }
	if all := in.annotatedRules(skipNone); len(all) > 0 {
		for i := range rules {
			rules[i].Run = workload.OverrideCommand(rules[i].Run, all...)
		}
	}
	return append(rules, in.runTimeRules()...)
}

// runTimeRules returns a rule for each regular container that has an annotated run time, unless a
// Workload rule describes all of its runs.
func (in *Input) runTimeRules() []workload.ScriptRule { return in.annotatedRules(in.describes) }

// annotatedRules returns a rule for each regular container that has an annotated run time, unless
// skip returns true for its first run.
func (in *Input) annotatedRules(skip func(workload.Attempt) bool) []workload.ScriptRule {
	var rules []workload.ScriptRule
	for _, o := range in.Objects {
		runTime, _ := firstrun.RunTime(o) // the Loader reports an invalid value
		kind, spec, attempt := firstrun.Attempt(o)
		if runTime == 0 || spec == nil {
			continue
		}
		for _, c := range spec.Containers {
			attempt.Container = c.Name
			attempt.Image = c.Image
			attempt.Spec = &c
			if skip(attempt) {
				continue
			}
			rule := workload.ScriptRule{Namespace: attempt.Namespace, Container: c.Name, Run: workload.Outcome{After: runTime}}
			if kind == "pod" {
				rule.Pod = namePattern(o)
			} else {
				rule.Job = namePattern(o)
			}
			if kind == "cronjob" {
				const slotDigits = 8 // the name of a scheduled Job ends in minutes since 1970, such as 29970840
				rule.Job += "-" + strings.Repeat("?", slotDigits)
			}
			rules = append(rules, rule)
		}
	}
	return rules
}

// describes reports whether a Workload rule decides the attempt, whatever the name of its pod.
func (in *Input) describes(a workload.Attempt) bool {
	if in.Workload == nil {
		return false
	}
	certain := *in.Workload
	certain.Rules = slices.DeleteFunc(slices.Clone(certain.Rules), func(r workload.ScriptRule) bool { return r.Pod != "" })
	wrong, isUnmatched := errors.AsType[*workload.UnmatchedError](certain.Run(a).Err)
	noRuleMatches := isUnmatched && wrong.Unit == "rule"
	return !noRuleMatches
}

// namePattern returns a pattern that matches the object's name, also if the name will be generated.
func namePattern(o jobsim.Object) string {
	m := o.GetObjectMeta()
	if m.Name == "" {
		return m.GenerateName + strings.Repeat("?", firstrun.GeneratedLength)
	}
	return m.Name
}

// checkRunTime returns an error if the object's annotated run time is invalid.
func checkRunTime(o jobsim.Object) error {
	_, err := firstrun.RunTime(o)
	return err
}
