package kubectl

import (
	"errors"
	"slices"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// restartPolicies are the values of --restart.
var restartPolicies = []string{"Always", "OnFailure", "Never"}

// run implements "kubectl run", which creates a Pod. With Legacy, --restart=OnFailure creates a
// Job, as it did up to kubectl 1.17. The -i flag does not attach to the container.
func (s *session) run() error {
	if len(s.args) == 0 {
		return errorf("NAME is required for run\nSee 'kubectl run -h' for help and examples")
	}
	image := s.text("image", "")
	restart := s.text("restart", "Always")
	labels, err := s.runLabels()
	switch {
	case err != nil:
		return err
	case image == "":
		return errorf("required flag(s) \"image\" not set")
	case !slices.Contains(restartPolicies, restart):
		return errorf("invalid restart policy: %s\nSee 'kubectl run -h' for help and examples", restart)
	}
	if err := s.beginChange(); err != nil {
		return err
	}
	if s.dry != notDry && (s.flag("stdin") || s.flag("tty")) {
		return errorf("--dry-run=[server|client] can't be used with attached containers options (--attach, --stdin, or --tty)")
	}
	p := &pod.Pod{
		APIVersion: pod.APIVersion, Kind: pod.Kind,
		Name: s.args[0], Labels: labels,
		Spec: pod.Spec{RestartPolicy: pod.RestartPolicy(restart)},
	}
	c := pod.Container{Name: s.args[0], Image: image, Args: s.args[1:]}
	if s.flag("command") {
		c.Command, c.Args = c.Args, nil
	}
	for _, text := range s.list("env") {
		name, value, ok := strings.Cut(text, "=")
		if !ok || name == "" {
			return errorf("invalid env: %s", text)
		}
		c.Env = append(c.Env, pod.EnvVar{Name: name, Value: value})
	}
	p.Spec.Containers = []pod.Container{c}
	var o jobsim.Object = p
	if s.legacy && p.Spec.RestartPolicy == pod.RestartOnFailure {
		j := job.New(p.Name, image)
		j.Labels, j.Spec.Template.Labels, j.Spec.Template.Spec = labels, labels, p.Spec
		o = j
	}
	s.place(o)
	made, err := s.createOne(o)
	if err != nil {
		return refused(err)
	}
	return errors.Join(s.done(made, "created"), s.printChanged(false))
}

// runLabels returns the labels from --labels, or run=NAME if that flag is not given.
func (s *session) runLabels() (map[string]string, error) {
	if !s.changed("labels") {
		return map[string]string{"run": s.args[0]}, nil
	}
	labels := map[string]string{}
	for text := range strings.SplitSeq(s.text("labels", ""), ",") {
		name, value, ok := strings.Cut(text, "=")
		if !ok {
			return nil, errorf("unexpected label spec: %s", text)
		}
		labels[name] = value
	}
	return labels, nil
}
