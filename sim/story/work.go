package story

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/kubectl"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/workload"
)

// work is what the containers do: the rules of the command do and of the manifests, latest first.
type work struct {
	// rules are those for single objects, and the last for all containers.
	rules []*rule
	// assumed are the containers that have run and that none of them is for; see
	// Session.Assumed.
	assumed []string
	// waits has the rule of each container that could not start since the latest of them came.
	waits map[container]*rule
	// fallback is for the containers that no rule matches. If it is nil, they use workload.Default.
	fallback *workload.Instance
}

// rule is one command do.
type rule struct {
	source workload.Workload
	*workload.Instance
	forAll bool
	// file is the manifest that has the rule; empty: the command do said it.
	file string
}

type container struct{ namespace, pod, name string }

func containerOf(a workload.Attempt) container { return container{a.Namespace, a.Pod, a.Container} }

// Run returns what a run comes to: the latest rule that matches says so.
func (w *work) Run(a workload.Attempt) workload.Outcome {
	for _, r := range w.rules {
		outcome := r.Run(a)
		if _, unmatched := errors.AsType[*workload.UnmatchedError](outcome.Err); !unmatched || r.forAll && w.fallback == nil {
			if outcome.PullError != "" || outcome.ConfigError != "" {
				w.waits[containerOf(a)] = r
			}
			return outcome
		}
	}
	if w.fallback == nil {
		w.assume(a)
		return workload.Default().Run(a)
	}
	outcome := w.fallback.Run(a)
	if outcome.Assumed {
		w.assume(a)
	}
	return outcome
}

// slotMinute is what stands behind the name of a CronJob in those of its Jobs.
var slotMinute = regexp.MustCompile(`-\d{8,}$`)

// assume notes a container that is assumed to succeed: once for all Jobs of a CronJob.
func (w *work) assume(a workload.Attempt) {
	of := "pod " + a.Pod
	if a.Job != "" {
		of = "job " + slotMinute.ReplaceAllString(a.Job, "-*")
	}
	of = "container " + a.Container + " of " + of
	if len(w.assumed) < legible.MaxNames && !slices.Contains(w.assumed, of) {
		w.assumed = append(w.assumed, of)
	}
}

// Lasts implements [workload.Lasting]. The answer holds until the next command do. Without the new
// defaults it knows only about containers that cannot start.
func (w *work) Lasts(a workload.Attempt, o workload.Outcome) bool {
	if r := w.waits[containerOf(a)]; r != nil || w.fallback == nil {
		return r != nil && r.Lasts(a, o)
	}
	for _, r := range w.rules {
		if r.Lasts(a, o) {
			return true
		}
		_, err := workload.ExtentOf(r.Instance, a) // unlike Run, it has no side effects
		if unmatched, ok := errors.AsType[*workload.UnmatchedError](err); !ok || unmatched.Unit != "rule" {
			return false
		}
	}
	return w.fallback.Lasts(a, o)
}

// MayReject reports whether a rule may reject a pod; see [workload.Instance.MayReject].
func (w *work) MayReject() bool {
	return slices.ContainsFunc(w.rules, func(r *rule) bool { return r.MayReject() })
}

// Unused returns the entries that no run came to.
func (w *work) Unused() []string {
	var lines []string
	for _, r := range w.rules {
		lines = append(lines, r.Instance.Unused()...)
	}
	return lines
}

// add puts a rule before the others, or in the place of all.
func (w *work) add(source workload.Workload, begun *workload.Instance, forAll bool) {
	if forAll {
		w.rules = nil
	}
	w.waits = map[container]*rule{}
	w.rules = slices.Insert(w.rules, 0, &rule{source: source, Instance: begun, forAll: forAll})
}

// addOf puts the workload in a file, and beside it, before the other rules, and in the place
// of the one that the file had before.
func (w *work) addOf(file string, in *load.Input) error {
	if file == "-" {
		file = in.Sum // each text below a command is a file of its own
	}
	begun, err := workload.Start(in.Workload)
	if err != nil {
		return err
	}
	w.add(in.Workload, begun, false)
	w.rules = slices.DeleteFunc(w.rules, func(r *rule) bool { return r.file == file })
	w.rules[0].file = file
	return nil
}

// restart makes each rule as if no container had run.
func (w *work) restart() error {
	for _, r := range w.rules {
		begun, err := workload.Start(r.source)
		if err != nil {
			return err
		}
		r.Instance = begun
	}
	return nil
}

// setWork is the command do.
func (s *Session) setWork(c *call) (string, error) {
	var begun *workload.Instance
	source, forAll, err := readWork(c)
	if err == nil {
		begun, err = workload.Start(source)
	}
	if err != nil {
		_, what, found := strings.Cut(err.Error(), fmt.Sprintf("invalid run %q: ", c.line)) // the line is known
		if found {
			err = errors.New(what)
		}
		return "", &usageError{verb: c.verb, err: err}
	}
	if c.onlyCheck {
		return "", errChecked
	}
	s.work.add(source, begun, forAll)
	return "", nil
}

// readWork reads the line or the document.
func readWork(c *call) (source workload.Workload, forAll bool, err error) {
	if c.text != "" {
		script, err := workload.Parse("workload", []byte(c.text))
		return script, true, err
	}
	who, line, _ := strings.Cut(c.line, " ")
	kind, name, named := strings.Cut(who, "/")
	if !named {
		run, err := workload.ParseRun(c.line)
		return run, true, err
	}
	rule := workload.ScriptRule{}
	switch kubectl.KindNamed(kind) {
	case job.Kind:
		rule.Job = name
	case cronjob.Kind: // its Jobs have the minute of their slot behind its name
		rule.Job = name + "-*"
	case pod.Kind:
		rule.Pod = name
	default:
		return nil, false, fmt.Errorf("%s: must be job/NAME, cronjob/NAME or pod/NAME", who)
	}
	rule.Run, err = workload.ParseRun(line)
	return &workload.Script{Rules: []workload.ScriptRule{rule}}, false, err
}
