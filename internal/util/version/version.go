// Package version describes the build of jobsim's programs.
package version

import (
	"crypto/sha256"
	"fmt"
	"os"
	"runtime/debug"
	"strings"
	"sync"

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

// Build identifies the code of the running program. It returns [Number] if that names a commit, and otherwise a
// checksum of the program's file.
var Build = sync.OnceValue(func() string {
	if number := Number(); number != "(devel)" && !strings.HasSuffix(number, "+dirty") {
		return number
	}
	path, _ := os.Executable()
	program, _ := os.ReadFile(path) // if that fails, all such builds count as one
	return fmt.Sprintf("build %.6x", sha256.Sum256(program))
})

// Text returns the lines that the named program prints for --version.
func Text(program string) string {
	return fmt.Sprintf("%s %s\nKubernetes %s\nIANA time zones %s\n", program, Number(), jobsim.KubernetesVersion, TimeZones)
}
