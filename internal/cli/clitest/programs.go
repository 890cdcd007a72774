package clitest

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

// NeedProgram skips the test if helm or kustomize is missing. .ci/run sets JOBSIM_HELM and JOBSIM_KUSTOMIZE, so that
// the test fails instead.
func NeedProgram(t *testing.T, name string) {
	t.Helper()
	if _, err := exec.LookPath(name); err != nil && os.Getenv("JOBSIM_"+strings.ToUpper(name)) == "" {
		t.Skipf("%s is not in PATH; .ci/%[1]s provides it", name)
	}
}
