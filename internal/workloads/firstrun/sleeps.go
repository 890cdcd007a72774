package firstrun

import (
	"fmt"
	"strings"
	"time"

	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/internal/workloads/shell"
	"github.com/jobsim/jobsim/sim/workload"
)

// A Sleeper is a container that is assumed to succeed after [workload.DefaultRunTime], although its script sleeps
// for longer.
type Sleeper struct {
	// Kind is job, cronjob or pod. Name ends in * if it will be generated.
	Kind, Namespace, Name, Container string
	// Least is the total of the sleeps that every successful run passes.
	Least time.Duration
	// HasRule is set if a rule with only onTerm or onProbe matches the container. It would hide a later rule.
	HasRule bool
	// IsLeftOut is set if that rule is instead a line with afterInit. Both fields may be set although Least is 0.
	IsLeftOut bool
}

// SleeperOf describes the container of a run that is assumed to succeed. It returns the zero Sleeper if the assumed
// run time covers the sleeps.
func SleeperOf(kind, name string, a workload.Attempt) Sleeper {
	least := shell.LeastTime(a.Spec)
	if least <= workload.DefaultRunTime {
		return Sleeper{}
	}
	return Sleeper{Kind: kind, Namespace: a.Namespace, Name: name, Container: a.Container, Least: least}
}

// Line returns the workload line for the shortest run that the container can have.
func (s Sleeper) Line() string { return "succeed after " + legible.TrimZeros(s.Least.String()) }

// RuleAdvice says how to give Line to this container alone. where tells the user where to put a new Workload document.
func (s Sleeper) RuleAdvice(where string) string {
	if s.IsLeftOut {
		return InitAdvice
	}
	if s.HasRule {
		return "put a copy of its Workload rule first, match only this container there, and add to its run: do: " + s.Line()
	}
	field, pattern := s.Kind, strings.ReplaceAll(s.Name, "*", strings.Repeat("?", GeneratedLength))
	if s.Kind == "cronjob" { // report-* would also match the Jobs of report-weekly
		field, pattern = "job", pattern+"-[0-9]???????"
	}
	return fmt.Sprintf("%s: {apiVersion: %s, kind: Workload, rules: [{namespace: %q, %s: %q, container: %q, run: %s}]}",
		where, workload.APIVersion, s.Namespace, field, pattern, s.Container, s.Line())
}

// SleepNote returns one note about all the sleepers. advice says how to give a run time to the first.
func SleepNote(sleepers []Sleeper, advice string) string {
	facts := legible.Each(sleepers, func(s Sleeper) string {
		return fmt.Sprintf("container %s of %s %s sleeps for at least %s", s.Container, s.Kind, s.Name, legible.TrimZeros(s.Least.String()))
	})
	return fmt.Sprintf("the assumed run time of %s is too short: %s. Give the real run time, which may be longer. For example, %s",
		workload.DefaultRunTime, strings.Join(legible.Items(facts, 3), ", "), advice)
}
