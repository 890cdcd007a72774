package lint

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/input/inventory"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/internal/missing"
	"github.com/jobsim/jobsim/sim/workload"
)

// installTimeout is how long Helm waits for a hook by default.
const installTimeout = 5 * time.Minute

// An absence is an object of the input that does not exist while the Job waits for it.
type absence struct {
	object *inventory.Object
	tool   tool
	// jobStep and objectStep are the steps at which the tool creates the Job and the object.
	jobStep, objectStep step
}

// isDeleted reports whether the object is created in an earlier phase than the Job. Such an object can
// be missing only because it has been deleted.
func (a absence) isDeleted() bool { return a.objectStep.phase < a.jobStep.phase }

// neededTooEarly reports a Job that needs objects that the same install creates only after the Job
// has finished, or has already deleted.
func (s *subject) neededTooEarly() (*Finding, error) {
	isSuspended := field.ValueOr(s.job.Spec.Suspend, false)
	if !s.isPlainManifest() || isSuspended {
		return nil, nil
	}
	var absences []absence
	var evidence string // about the first missing object
	peers := s.peers()
	for _, ref := range s.references() {
		a := s.absenceOf(ref, peers)
		if a == nil {
			continue
		}
		event, err := s.simulateWithout(ref)
		if err != nil {
			return nil, err
		}
		if event == "" { // the reference is optional, or no container mounts the volume
			continue
		}
		absences = append(absences, *a)
		if evidence == "" {
			evidence = fmt.Sprintf("in a simulation without %s %s, the Job still waits after %s: %s",
				ref.Kind, ref.Name, concise(installTimeout), event)
		}
	}
	if len(absences) == 0 {
		return nil, nil
	}
	return &Finding{Field: s.hookField(absences[0].tool), Message: describeAbsences(absences), Arithmetic: evidence}, nil
}

// references returns the objects that the Job's pods refer to, each only once.
func (s *subject) references() []missing.Ref {
	var refs []missing.Ref
	seen := map[missing.Ref]bool{}
	for _, ref := range missing.References(namespaceOf(&s.meta), &s.job.Spec.Template.Spec) {
		if !seen[ref] {
			seen[ref] = true
			refs = append(refs, ref)
		}
	}
	return refs
}

// absenceOf returns why the object that ref names is missing when the Job starts. It returns nil if
// the object exists by then, or if the input does not tell.
func (s *subject) absenceOf(ref missing.Ref, peers []*inventory.Object) *absence {
	if ref.Kind == missing.ServiceAccount && ref.Name == "default" { // Kubernetes creates it
		return nil
	}
	providers := providersOf(ref, peers)
	if len(providers) == 0 {
		return nil
	}
	t := toolFor(append(providers, s.source)...)
	jobStep, ok := s.firstRun(t)
	if !ok {
		return nil
	}
	// The object is missing only if every step that creates it comes at the wrong time.
	var last *absence
	for _, o := range providers {
		for _, objectStep := range t.steps(o) {
			a := absence{object: o, tool: t, jobStep: jobStep, objectStep: objectStep}
			if !s.installsTogether(t, o) || s.isInTime(a) {
				return nil
			}
			last = &a
		}
	}
	return last
}

// providersOf returns the peers that provide the object that ref names. There can be several, because
// a chart may define an object both as a hook and as an ordinary object.
func providersOf(ref missing.Ref, peers []*inventory.Object) []*inventory.Object {
	wanted := inventory.Reference{Kind: ref.Kind, Name: ref.Name}
	var providers []*inventory.Object
	for _, o := range peers {
		if o.Provides == wanted {
			providers = append(providers, o)
		}
	}
	return providers
}

// isInTime reports whether a.object, which the tool creates at a.objectStep, exists while the Job
// waits for it.
func (s *subject) isInTime(a absence) bool {
	isEarlierStep := a.objectStep.compare(a.jobStep) < 0
	isSameStep := a.objectStep == a.jobStep
	if a.tool == argoCD { // it applies a whole wave, and then waits for it
		return isEarlierStep || isSameStep
	}
	switch {
	case a.objectStep.phase < a.jobStep.phase: // Helm deletes hooks when their whole phase has succeeded
		objectIsHook := a.objectStep.phase != mainPhase
		isDeleted := objectIsHook && slices.Contains(listed(a.object, helmDeletePolicy), "hook-succeeded")
		return !isDeleted
	case a.jobStep.phase == mainPhase: // by default, Helm does not wait for an ordinary Job
		return true
	case isSameStep: // Helm runs hooks of one weight one at a time, in the order of their names
		isOrderUnknown := s.source.Name == ""
		return isOrderUnknown || a.object.Name <= s.source.Name
	}
	return isEarlierStep
}

// simulateWithout runs one pod of the Job in a cluster that lacks the object. It returns the event
// that shows the pod waiting for the object, or "" if the pod does not need it.
func (s *subject) simulateWithout(ref missing.Ref) (string, error) {
	keepRunning := workload.Outcome{Hang: true}
	succeed := workload.Outcome{After: time.Second}
	cluster, err := sim.New(sim.Config{
		Missing:  []sim.Reference{{Kind: ref.Kind, Name: ref.Name}},
		Workload: workload.IfSidecar(keepRunning, succeed),
	})
	if err != nil {
		return "", err
	}
	j := &job.Job{}
	j.ObjectMeta = jobsim.ObjectMeta{Name: s.meta.Name, GenerateName: s.meta.GenerateName, Namespace: s.meta.Namespace}
	j.Spec.Template.Spec = s.trialJob().Spec.Template.Spec
	if err := errors.Join(cluster.Create(j), cluster.RunFor(installTimeout)); err != nil {
		return "", err
	}
	notFound := fmt.Sprintf("%q not found", ref.Name)
	for _, event := range cluster.Events(ref.Namespace) {
		if strings.Contains(event.Message, notFound) {
			return event.Reason + ": " + event.Message, nil
		}
	}
	return "", nil
}

// describeAbsences returns the message about the missing objects: the effect, the causes and the remedy.
// absences must not be empty.
func describeAbsences(absences []absence) string {
	var causes []string
	for _, group := range groupByCause(absences) {
		names := legible.Each(group, func(a absence) string { return a.object.String() })
		causes = append(causes, group[0].cause(legible.List(names)))
	}
	first := absences[0]
	return fmt.Sprintf("on a first install, the Job never starts its work: %s creates it %s, but %s; %s",
		first.tool, first.tool.describe(first.jobStep), strings.Join(causes, ", and "), first.remedy())
}

// groupByCause groups the objects that the same tool creates at the same step. It keeps their order.
func groupByCause(absences []absence) [][]absence {
	var groups [][]absence
	for _, a := range absences {
		i := slices.IndexFunc(groups, func(group []absence) bool {
			return group[0].tool == a.tool && group[0].objectStep == a.objectStep
		})
		if i < 0 {
			groups = append(groups, []absence{a})
		} else {
			groups[i] = append(groups[i], a)
		}
	}
	return groups
}

// cause says why the named objects are missing. The result continues a sentence such as "Helm …".
func (a absence) cause(names string) string {
	switch {
	case a.isDeleted():
		return "has already deleted " + names + " because of the policy hook-succeeded"
	case a.objectStep == a.jobStep:
		return "creates " + names + " only after the Job has finished, because hooks of one weight run in the order of their names"
	}
	return "creates " + names + " only after the Job has finished, " + a.tool.describe(a.objectStep)
}

// remedy says how to make the object exist when the Job needs it.
func (a absence) remedy() string {
	switch {
	case a.tool == argoCD:
		return "move what the Job needs to an earlier phase or wave, or the Job to a later one"
	case a.isDeleted():
		return "remove hook-succeeded from the " + helmDeletePolicy + " of what the Job needs"
	case a.objectStep.phase == a.jobStep.phase:
		return "give the Job a higher " + helmWeight + " than what it needs"
	}
	return "give the Job its own copies as pre-install hooks of a lower weight, or make it a post-install hook if no workload waits for it"
}
