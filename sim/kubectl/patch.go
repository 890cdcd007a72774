package kubectl

import (
	"maps"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/k8s/kubectlcore"
	"github.com/jobsim/jobsim/internal/k8s/patch"
)

// patch implements "kubectl patch" for strategic merge, JSON merge and JSON patches.
func (s *session) patch() error {
	text := s.text("patch", "")
	if text == "" {
		return errorf("must specify --patch or --patch-file containing the contents of the patch")
	}
	if err := s.beginChange(); err != nil {
		return err
	}
	kind := s.text("type", "strategic")
	if patch.Types[strings.ToLower(kind)] == nil {
		return errorf("--type must be one of %v, not %q", slices.Sorted(maps.Keys(patch.Types)), kind)
	}
	change, err := yaml.YAMLToJSON([]byte(text))
	if err != nil {
		return errorf("unable to parse %q: %w", text, err)
	}
	warn := func(path field.Path) error { return say(s.errOut, "Warning: unknown field %q", path) }
	return s.eachSelected(func(o jobsim.Object) error {
		after, _, err := s.change(o, kubectlcore.Patch(o, strings.ToLower(kind), change, warn))
		switch {
		case err != nil:
			return refused(err)
		case !field.Equal(o, after):
			return s.done(after, "patched")
		}
		return s.done(after, "patched (no change)")
	})
}
