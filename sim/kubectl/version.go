package kubectl

import "github.com/jobsim/jobsim"

// kustomizeVersion is the version of Kustomize that is built into kubectl (upstream: kubectl's
// go.mod).
const kustomizeVersion = "v5.8.1"

// version implements "kubectl version". It prints the simulated Kubernetes version.
func (s *session) version() error {
	if len(s.args) > 0 && !s.flag("client") {
		return errorf("extra arguments: %v", s.args)
	}
	if err := say(s.out, "Client Version: %s\nKustomize Version: %s", jobsim.KubernetesVersion, kustomizeVersion); err != nil || s.flag("client") {
		return err
	}
	return say(s.out, "Server Version: %s", jobsim.KubernetesVersion)
}
