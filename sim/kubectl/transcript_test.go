package kubectl_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/jobsim/jobsim/sim/kubectl"
)

// TestTranscripts runs the kubectl commands in testdata/*.txt against the objects in testdata/cluster.yaml.
// Single quotes group arguments, as in a shell. The expected output was compared byte for byte with the real
// kubectl's output for the same objects. The exceptions are objects.txt and legacy.txt, whose headers
// explain how they differ.
func TestTranscripts(t *testing.T) {
	for _, name := range []string{"get", "objects", "legacy", "sort", "describe", "events", "logs", "delete", "errors", "cronjobs", "fields"} {
		datadriven.RunTest(t, "testdata/"+name+".txt", func(t *testing.T, d *datadriven.TestData) string {
			return transcript(readFixture(t), d.Input, d.HasArg("legacy"))
		})
	}
}

// transcript runs a command and returns its output, followed by an indented line for each write request it made.
func transcript(f *fixture, line string, legacy bool) string {
	var b strings.Builder
	c := kubectl.Command{Cluster: f, Out: &b, Legacy: legacy}
	if err := c.Run(words(line)...); err != nil {
		fmt.Fprintln(&b, err)
	}
	for _, asked := range f.asked {
		fmt.Fprintln(&b, "    asked:", asked)
	}
	return b.String()
}

// words splits a command line at spaces outside of single quotes.
func words(line string) []string {
	var list []string
	for i, part := range strings.Split(line, "'") {
		if i%2 == 1 {
			list = append(list, part)
			continue
		}
		list = append(list, strings.Fields(part)...)
	}
	return list
}
