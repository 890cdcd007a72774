package explain

import (
	"regexp"
	"strings"
)

// laterWarning matches a line of a mount program's output that is a warning, and is not the first line.
var laterWarning = regexp.MustCompile(`\nWarning: .*`)

// shortMountError returns the kubelet's message about a failed mount, in a form whose cause is not in the middle that
// [sentence] leaves out. If the mount program's output is long, the output loses its warnings. If it is still long, it
// moves to the start, because its first lines often have the cause, and the command is dropped.
func shortMountError(message string) string {
	const fitsWhole, fitsAtTheEnd = 450, 280 // bytes
	const label = "\nOutput: "
	before, output, _ := strings.Cut(message, label)
	if len(message) <= fitsWhole || len(output) <= fitsAtTheEnd {
		return message
	}
	if output = laterWarning.ReplaceAllString(output, ""); len(output) <= fitsAtTheEnd {
		return before + label + output
	}
	volume, _, _ := strings.Cut(before, " : ") // such as `MountVolume.SetUp failed for volume "data"`
	return trimmed(output) + "; " + volume
}
