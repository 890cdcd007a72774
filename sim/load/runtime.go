package load

import (
	"errors"
	"slices"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/firstrun"
	"github.com/jobsim/jobsim/sim/workload"
)

// withRunTimes returns a copy of the Workload's rules that also honors the run-time annotations. It
// appends rules for the annotated containers that lack one. It also changes the given rules, so that an
// annotation takes precedence wherever a rule would follow the container's command.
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

// runTimeRules returns the rules for the run-time annotations. It leaves out the containers that already
// have a Workload rule.
func (in *Input) runTimeRules() []workload.ScriptRule { return in.annotatedRules(in.hasRuleFor) }

// annotatedRules turns the run-time annotations of the objects into Workload rules. Each rule makes one
// regular container succeed after the annotated time. A container gets no rule if skip returns true for
// its first attempt.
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

// hasRuleFor reports whether the Workload document has a rule for the attempt. Rules with a pod pattern do
// not count, because they may match only some pods.
func (in *Input) hasRuleFor(a workload.Attempt) bool {
	if in.Workload == nil {
		return false
	}
	forAllPods := *in.Workload
	forAllPods.Rules = slices.DeleteFunc(slices.Clone(forAllPods.Rules), func(r workload.ScriptRule) bool { return r.Pod != "" })
	unmatched, isUnmatched := errors.AsType[*workload.UnmatchedError](forAllPods.Run(a).Err)
	noRuleMatches := isUnmatched && unmatched.Unit == "rule" // any other unit is a mismatch inside a matching rule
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
