package cli

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/firstrun"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/workload"
)

const setSuspend = "add --set suspend=false"

// noteSuspendedCronJobs prints a note for each suspended CronJob that says how to run it. It prints
// nothing if the Cluster document has steps, because a step could resume the CronJob.
func noteSuspendedCronJobs(in *load.Input, e *environment) {
	for _, o := range in.Objects {
		cj, ok := o.(*cronjob.CronJob)
		isSuspended := ok && field.ValueOr(cj.Spec.Suspend, false)
		if isSuspended && !hasSteps(in) {
			fix := e.either("add --once to run one Job from it", "remove that line to see it run")
			e.note(fmt.Sprintf("cronjob %s has spec.suspend: true, so it creates no Jobs; %s", cj.Name, fix))
		}
	}
}

// hasSteps reports whether a Cluster document changes the cluster during the run.
func hasSteps(in *load.Input) bool { return len(in.Config(sim.Config{}).Steps) > 0 }

// suspended returns an error if the named Job, or any Job if the name is empty, is suspended and no
// step of a Cluster document could resume it. fix tells the user how to resume the Job.
func suspended(in *load.Input, name, fix string) error {
	if hasSteps(in) {
		return nil
	}
	for _, o := range in.Objects {
		j, ok := sweep.Single(o).(*job.Job)
		isSuspended := ok && field.ValueOr(j.Spec.Suspend, false)
		if isSuspended && (name == "" || name == o.GetObjectMeta().Name) {
			return fmt.Errorf("job %s has spec.suspend: true, so it creates no pods; %s to see it run", firstrun.Name(o), fix)
		}
	}
	return nil
}

// checkChoice returns an error if jobsim choose cannot advise on the named Job: the Job is missing,
// ambiguous or suspended, or the input does not say how its containers behave.
func checkChoice(in *load.Input, name string) error {
	if _, err := jobNamed(in, name); err != nil {
		return err
	}
	if err := suspended(in, name, setSuspend); err != nil {
		return &statusError{exitFailed, err}
	}
	chosen := load.Input{Workload: in.Workload, Objects: slices.DeleteFunc(slices.Clone(in.Objects), func(o jobsim.Object) bool {
		_, isJob := sweep.Single(o).(*job.Job)
		return !isJob || name != "" && o.GetObjectMeta().Name != name
	})}
	run, err := chosen.Prepare(load.Options{})
	if err != nil {
		return err
	}
	for _, a := range run.Assumptions {
		if a.Kind == load.AssumedSuccess {
			return fmt.Errorf("no advice without knowing how long %s runs and how often it fails: "+
				"give a Workload that matches it (see jobsim learn), or use --do '95%% succeed after 10m else fail after 1m'", a.Subject)
		}
	}
	return nil
}

// stuck simulates the scenario once. It returns the IdleError if the run would wait forever, and
// nil otherwise.
func stuck(s sweep.Scenario, seed uint64) *sim.IdleError {
	s.Config.MaxSteps = trialSteps
	c, err := s.Start(seed)
	if err != nil {
		return nil
	}
	idle, _ := errors.AsType[*sim.IdleError](c.Run())
	return idle
}

// whyStuck repeats the run with the given seed, and returns the reason why a pod cannot be created
// or cannot start. It returns "" if the run does not get stuck in that way.
func whyStuck(s sweep.Scenario, seed uint64, settings ...sweep.Setting) string {
	s, _ = s.With(settings...) // the sweep has already validated the settings
	if idle := stuck(s, seed); idle != nil {
		for _, w := range idle.Waits {
			if w.Reason != "" && w.Message != "" {
				return legible.Line(w.Reason + ": " + w.Message)
			}
		}
	}
	return ""
}

// warnOfLastAttempt warns if a sweep's result depends on a race. With restartPolicy OnFailure, the
// Job controller fails the Job a second after the restart that reaches backoffLimit. A container
// that succeeds within that second completes the Job, but only if the kubelet reports it at once.
func warnOfLastAttempt(s sweep.Scenario, axes []sweep.Axis, e *environment) {
	scenarios := []sweep.Scenario{s}
	for _, axis := range axes {
		name := axis.Field[strings.LastIndexByte(axis.Field, '.')+1:]
		if !slices.Contains([]string{"backoffLimit", "limit", "restartPolicy", sweep.FailureField}, name) {
			continue
		}
		var varied []sweep.Scenario
		for _, s := range scenarios {
			for _, value := range axis.Values {
				with, _ := s.With(sweep.Setting{Field: axis.Field, Value: value}) // the sweep reports any error
				varied = append(varied, with)
			}
		}
		scenarios = varied
	}
	for _, s := range scenarios {
		for _, o := range s.Objects {
			if limit, ok := lastAttemptRaces(o, s.Config.Workload); ok {
				e.warn(fmt.Sprintf("the result for %s depends on the kubelet's timing: with OnFailure and backoffLimit %d, some runs complete only because "+
					"the last allowed attempt takes a second or less. A real run of more than a second would fail the Job, and a real kubelet usually reports a shorter one too late; "+
					"compare with and without kubelet: {cadence: true} in a Cluster document", firstrun.Name(o), limit))
				return
			}
		}
	}
}

// lastAttemptRaces reports whether a Job is subject to the race that warnOfLastAttempt describes:
// in samples of w, a container often succeeds within a second of its last allowed restart. It also
// returns the Job's backoffLimit.
func lastAttemptRaces(o jobsim.Object, w workload.Workload) (limit int, races bool) {
	j, isJob := sweep.Single(o).(*job.Job)
	work, err := workload.Start(w)
	if !isJob || err != nil || j.Spec.Template.Spec.RestartPolicy != pod.RestartOnFailure {
		return 0, false
	}
	defaulted := job.Job{Spec: job.Spec{BackoffLimit: j.Spec.BackoffLimit, BackoffLimitPerIndex: j.Spec.BackoffLimitPerIndex}}
	defaulted.SetDefaults()
	limit = int(*defaulted.Spec.BackoffLimit)
	const samples, often = 1000, 50
	_, spec, a := firstrun.Attempt(o)
	for _, c := range spec.Containers {
		a.Container, a.Image, a.Spec = c.Name, c.Image, &c
		failures, quick := 0, 0
		for range samples {
			a.Run = max(1, min(limit, math.MaxInt16))
			if work.Run(a).ExitCode != 0 {
				failures++
			}
			a.Run++
			if last := work.Run(a); last.Err == nil && last.Next == nil && !last.Hang && last.ExitCode == 0 && last.After <= time.Second {
				quick++
			}
		}
		races = races || failures > 0 && quick >= often
	}
	return limit, races
}

// checkAxes returns an error if --vary has no single Job to change or conflicts with --set. It warns
// of a Job that stays suspended.
func (in *input) checkAxes(got *load.Input, name string, axes []sweep.Axis, e *environment) error {
	resumes := false
	for _, axis := range axes {
		if slices.ContainsFunc(in.settings, func(s sweep.Setting) bool { return s.Field == axis.Field }) {
			return fmt.Errorf("--set and --vary both change %s: remove one of them", axis.Field)
		}
		if _, err := jobNamed(got, name); err != nil && !changesWorkload(axis.Field) {
			return err
		}
		resumes = resumes || axis.Field == "suspend" || axis.Field == "spec.suspend"
	}
	if err := suspended(got, "", e.either(setSuspend, "remove that line")); err != nil && !resumes {
		e.warn(err.Error())
	}
	return nil
}

// jobToBound applies --set to the input and returns the Job that jobsim bounds analyzes.
func (in *input) jobToBound(e *environment, got *load.Input, name string) (*job.Job, error) {
	settings, err := in.applySettings(e, got, name)
	if len(settings) > 0 && settings[0].Field == sweep.CheckpointField {
		err = errors.New("--set: bounds cannot allow for checkpoints; use sweep")
	} else if len(settings) > 0 {
		err = errors.New("--set: bounds do not depend on the probability of failure; use --ends to say how a run may end")
	}
	if err != nil {
		return nil, err
	}
	j, err := jobNamed(got, name)
	if err != nil {
		return nil, err
	}
	return j, suspended(&load.Input{Objects: got.Objects}, name, setSuspend)
}

const hostnameLabel = "kubernetes.io/hostname"

// declaredNode is a node in the format of a Cluster document.
type declaredNode struct {
	Name   string            `yaml:"name"`
	Labels map[string]string `yaml:"labels,omitempty,flow"`
}

// warnOfNodes warns if no nodes are declared and a pod rules out the default node. It prints a
// Cluster document with a suitable node for each such pod.
func warnOfNodes(in *load.Input, e *environment) {
	cfg := in.Config(sim.Config{})
	c, err := sim.New(sim.Config{})
	if err != nil || len(cfg.Nodes)+len(cfg.Steps) > 0 { // a step may add or label a node
		return
	}
	who := ""
	var nodes []declaredNode
	for node := range c.EachObject("Node", "") { // the default cluster has exactly one node
		meta := node.GetObjectMeta()
		nodes = append(nodes, declaredNode{Name: meta.Name})
		for _, o := range in.Objects {
			kind, spec, _ := firstrun.Attempt(o)
			fits := func(n declaredNode) bool {
				labels := maps.Clone(meta.Labels)
				maps.Copy(labels, n.Labels)
				labels[hostnameLabel] = n.Name
				return cmp.Or(spec.NodeName, n.Name) == n.Name && spec.SelectsNode(n.Name, labels)
			}
			if spec != nil && !fitsDefaultNode(spec) {
				who = cmp.Or(who, kind+" "+firstrun.Name(o))
			}
			// Once a declared node has labels, jobsim no longer assumes any, so the suggested nodes
			// must suit the other pods too.
			if spec != nil && len(nodes) <= mostNodesSuggested && !slices.ContainsFunc(nodes, fits) {
				nodes = append(nodes, nodeFor(spec, fmt.Sprintf("node-%d", len(nodes)+1)))
			}
		}
	}
	list, err := yaml.Marshal(nodes)
	if who == "" || err != nil {
		return
	}
	e.warn(fmt.Sprintf("%s asks for a particular node, but no nodes are declared and the default node does not match. Add this document to the input:", who))
	fmt.Fprintf(e.stderr, "---\napiVersion: jobsim.dev/v1alpha1\nkind: Cluster\nnodes:\n%s", list)
}

// fitsDefaultNode reports whether the pod can run on the default node, with its assumed labels and
// platform.
func fitsDefaultNode(spec *pod.Spec) bool {
	const name = sim.DefaultNode
	if cmp.Or(spec.NodeName, name) != name {
		return false
	}
	matchesLabels := podrules.MaySelect(spec, name, podrules.NodeLabels(name, nil))
	return matchesLabels || podrules.OtherPlatform(spec, name) != ""
}

// mostNodesSuggested limits the number of nodes in the document that warnOfNodes prints.
const mostNodesSuggested = 10

// nodeFor returns a node that satisfies the pod's nodeName, nodeSelector and first required node
// affinity term.
func nodeFor(spec *pod.Spec, name string) declaredNode {
	n := declaredNode{name, map[string]string{}}
	if a := spec.Affinity; a != nil && a.NodeAffinity != nil && a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution != nil {
		terms := a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms
		for _, term := range terms[:min(1, len(terms))] {
			for _, r := range slices.Concat(term.MatchExpressions, term.MatchFields) {
				if r.Operator == pod.NodeSelectorIn && len(r.Values) > 0 {
					n.Labels[r.Key] = r.Values[0]
				} else if r.Operator == pod.NodeSelectorExists {
					n.Labels[r.Key] = "true"
				}
			}
		}
	}
	maps.Copy(n.Labels, spec.NodeSelector)
	n.Name = cmp.Or(spec.NodeName, n.Labels["metadata.name"], n.Labels[hostnameLabel], name)
	delete(n.Labels, "metadata.name")
	delete(n.Labels, hostnameLabel)
	return n
}
