// Package version describes the build of jobsim's programs.
//
// Released versions of the module sim/kube import this package, so its exported names must stay.
package version

import (
	"fmt"
	"runtime/debug"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/zones"
)

// release is the tag of a release build. The linker sets it; see .goreleaser.yaml.
var release string

// TimeZones is the release of the embedded time zone database.
const TimeZones = zones.Release

// Number returns the release's tag, or else the module version from the build information, or "(devel)".
func Number() string {
	if release != "" {
		return release
	}
	if info, ok := debug.ReadBuildInfo(); ok && info.Main.Version != "" {
		return info.Main.Version
	}
	return "(devel)"
}

// Text returns the lines that the named program prints for --version.
func Text(program string) string {
	return fmt.Sprintf("%s %s\nKubernetes %s\nIANA time zones %s\n", program, Number(), jobsim.KubernetesVersion, TimeZones)
}
