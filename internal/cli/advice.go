package cli

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/sweep"
)

// suspended returns an error if the named Job, or any Job if the name is empty, is suspended and no
// step of a Cluster document could resume it.
func suspended(in *load.Input, name string) error {
	if len(in.Config(sim.Config{}).Steps) > 0 {
		return nil
	}
	for _, o := range in.Objects {
		j, ok := sweep.Single(o).(*job.Job)
		if ok && j.Spec.Suspend != nil && *j.Spec.Suspend && (name == "" || name == o.GetObjectMeta().Name) {
			return fmt.Errorf("job %s has spec.suspend: true, so it creates no pods; add --set suspend=false to see it run", nameOf(o))
		}
	}
	return nil
}

// checkChoice returns an error if jobsim choose has no single Job to work on, or if no limit can make
// that Job complete.
func checkChoice(in *load.Input, name string) error {
	if _, err := jobNamed(in, name); err != nil {
		return err
	}
	if err := suspended(in, name); err != nil {
		return &statusError{exitFailed, err}
	}
	return nil
}

// checkAxes returns an error if --vary has no single Job to change or conflicts with --set. It warns
// of a Job that stays suspended.
func (in *input) checkAxes(got *load.Input, name string, axes []sweep.Axis, e *environment) error {
	resumes := false
	for _, axis := range axes {
		if slices.ContainsFunc(in.settings, func(s sweep.Setting) bool { return s.Field == axis.Field }) {
			return fmt.Errorf("--set and --vary both change %s: remove one of them", axis.Field)
		}
		if _, err := jobNamed(got, name); err != nil && axis.Field != sweep.FailureField {
			return err
		}
		resumes = resumes || axis.Field == "suspend" || axis.Field == "spec.suspend"
	}
	if err := suspended(got, ""); err != nil && !resumes {
		e.warn(err.Error())
	}
	return nil
}

// jobToBound applies --set and returns the Job for jobsim bounds.
func (in *input) jobToBound(got *load.Input, name string) (*job.Job, error) {
	work, err := in.applySettings(got, name)
	if work != nil {
		err = errors.New("--set: bounds do not depend on the probability of failure; use --ends to say how a run may end")
	}
	if err != nil {
		return nil, err
	}
	j, err := jobNamed(got, name)
	if err != nil {
		return nil, err
	}
	spec := &j.Spec.Template.Spec // bounds assume that a suitable node exists
	spec.NodeName, spec.NodeSelector, spec.Affinity = "", nil, nil
	return j, suspended(&load.Input{Objects: got.Objects}, name)
}

const hostnameLabel = "kubernetes.io/hostname"

// declaredNode is a node as a Cluster document has it.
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
	for node := range c.EachObject("Node", "") { // there is one
		meta := node.GetObjectMeta()
		nodes = append(nodes, declaredNode{Name: meta.Name})
		for _, o := range in.Objects {
			kind, spec, _ := firstAttempt(o)
			fits := func(n declaredNode) bool {
				labels := maps.Clone(meta.Labels)
				maps.Copy(labels, n.Labels)
				labels[hostnameLabel] = n.Name
				return cmp.Or(spec.NodeName, n.Name) == n.Name && spec.SelectsNode(n.Name, labels)
			}
			if spec != nil && len(nodes) <= mostNodesSuggested && !slices.ContainsFunc(nodes, fits) {
				who = cmp.Or(who, kind+" "+nameOf(o))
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

// mostNodesSuggested bounds the document that warnOfNodes prints.
const mostNodesSuggested = 10

// nodeFor returns a node that has what the pod's nodeName, nodeSelector and first required affinity
// term ask for.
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
