//go:build linux

package load_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/story"
)

const aJob = `
apiVersion: batch/v1
kind: Job
metadata: {name: pi}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: perl}]
`

const aWorkload = "---\napiVersion: jobsim.dev/v1alpha1\nkind: Workload\nrules: "

// aStory is the prefix of test inputs that are to be read as .story files rather than as manifests.
const aStory = "# A story.\n"

// Reading an input may use memoryInAnyCase bytes, plus timesTheInput bytes for each byte of input.
const (
	memoryInAnyCase = 64 << 20
	timesTheInput   = 20
)

// TestMemory checks that large and malicious inputs are read within the memory limit above. Each input is
// read in a separate process.
func TestMemory(t *testing.T) {
	slow.Test(t)
	if testing.Short() || hasRaceDetector() {
		t.Skip("takes a while, and the race detector takes memory")
	}
	many := func(n int, format string) string {
		var b strings.Builder
		for i := range n {
			if strings.Contains(format, "%") {
				fmt.Fprintf(&b, format, i)
			} else {
				b.WriteString(format)
			}
		}
		return b.String()
	}
	containers := func(list string) string { return strings.Replace(aJob, "[{name: main, image: perl}]", list, 1) }
	base := memoryOf(t, aJob)
	for _, c := range []struct{ what, in string }{
		{"a list of numbers", "a: [" + many(1_000_000, "1,") + "1]"},
		{"the longest allowed list of numbers", "a: [" + many(42_000, "1,") + "1]"},
		{"a list of long values", "a: [" + many(75_000, "abcdefghijk,") + "1]"},
		{"a list in lines", many(46_000, "- 1\n")},
		{"lists in a list", "a: [" + many(44_000, "[],") + "1]"},
		{"a mapping", many(23_000, "a%d: 1\n")},
		{"keys alone", "{" + many(20_000, "a,") + "a}"},
		{"comments", many(42_000, "#\n")},
		{"anchors", "[" + many(60_000, "&a%d 1,") + "1]"},
		{"aliases", "a: &a [" + many(9000, "1,") + "1]\nb: [" + many(10, "*a,") + "*a]"},
		{"JSON", `{"a":[` + many(44_000, "1,") + "1]}"},
		{"JSON objects", `{"a":[` + many(47_000, "{},") + "1]}"},
		{"empty documents", many(100_000, "---\n")},
		{"documents", many(99_000, "---\na\n")},
		{"a long text", containers(`[{name: main, image: perl, args: ["` + many(10_000_000, "x") + `"]}]`)},
		{"a long text in lines", containers("\n      - name: main\n        image: perl\n        args:\n        - |\n" + many(100_000, "          abc, def, [ghi]: jkl, mno, pqr: {stu}: vwx, yz\n"))},
		{"containers without a name", containers("[" + many(44_000, "{},") + "{}]")},
		{"containers", containers("[" + many(9_000, "{name: a%d, image: b},") + "{name: main, image: perl}]")},
		{"variables", containers("[{name: main, image: perl, env: [" + many(16_000, "{name: a%d},") + "{name: b}]}]")},
		{"arguments", containers("[{name: main, image: perl, args: [" + many(42_000, "a,") + "b]}]")},
		{"very many arguments", containers("[{name: main, image: perl, args: [" + many(400_000, "abcdefghijklmnopqrstuvwxyz,") + "b]}]")},
		{"very many arguments in JSON", `{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "a"}, "spec": {"containers": [{"name": "a", "image": "b", "args": [` + many(400_000, `"abcdefghijklmn",`) + `"b"]}]}}`},
		{"very many pods", "apiVersion: v1\nkind: List\nitems:\n" + many(30_000, "- apiVersion: v1\n  kind: Pod\n  metadata:\n    name: pod-%d\n  spec:\n    containers:\n    - image: example.com/perl:5.42\n      name: main\n    restartPolicy: Never\n")},
		{"very many small pods", many(30_000, "---\napiVersion: v1\nkind: Pod\nmetadata: {name: pod-%d}\nspec: {containers: [{image: perl, name: main}]}\n")},
		{"labels", strings.Replace(aJob, "{name: pi}", "{name: pi, labels: {"+many(24_000, "a%d: a,")+"b: c}}", 1)},
		{"items without a kind", "apiVersion: v1\nkind: List\nitems:\n" + many(29_000, "- {}\n")},
		{"rules", aJob + aWorkload + "[" + many(15_000, "{run: hang},") + "{run: hang}]"},
		{"aliases of a long text", containers("[{name: main, image: perl, args: [&a " + many(500_000, "x") + many(900, ", *a") + "]}]")},
		{"aliases in many documents", many(100, "---"+containers("[&c {name: a%d, image: perl, env: [&e {name: a}"+many(130, ",*e")+"]}"+many(130, ",*c")+"]"))},
		{"many documents of empty containers", many(20, "---"+containers("["+many(20_000, "{},")+"{name: a%d}]"))},
		{"a long line of a workload", aJob + aWorkload + "[{run: '" + many(800_000, "fail,") + "hang'}]"},
		{"aliases of a long workload line", aJob + aWorkload + "[{run: &a '" + many(5_000, "fail,") + "hang'}" + many(90, ",{run: *a}") + "]"},
		{"many documents with long workload lines", aJob + many(100, aWorkload+"[{run: '"+many(5_000, "fail,")+"hang'}]\n")},
		{"a long schedule", "{apiVersion: batch/v1, kind: CronJob, metadata: {name: a}, spec: {schedule: '" + many(2_000_000, "1,") + "1 * * * *'}}"},
		{"a story of empty lines", aStory + many(4_000_000, "\n")},
		{"a story of commands", aStory + many(99_000, "run 1s\n")},
		{"a story of long commands", aStory + many(20, "get "+many(60_000, "a ")+"\n")},
		{"a story of commands in commands", aStory + many(20_000, "at 1s ") + "get pods"},
		{"a story of nodes", aStory + many(5, "cluster nodes="+many(60_000, "a,")+"b\n")},
		{"pods", "apiVersion: v1\nkind: List\nitems:\n" + many(5_000, "- apiVersion: v1\n  kind: Pod\n  metadata:\n    name: pod-%d\n  spec:\n    containers:\n    - image: perl\n      name: main\n    restartPolicy: Never\n")},
	} {
		t.Run(c.what, func(t *testing.T) {
			allowed := memoryInAnyCase + timesTheInput*len(c.in)
			took := memoryOf(t, c.in) - base
			t.Logf("%d KB are read in %d MB of %d", len(c.in)>>10, took>>20, allowed>>20)
			assert.LessOrEqual(t, took, allowed)
		})
	}
}

// hasRaceDetector reports whether the tests were built with -race.
func hasRaceDetector() bool {
	build, ok := debug.ReadBuildInfo()
	return ok && slices.Contains(build.Settings, debug.BuildSetting{Key: "-race", Value: "true"})
}

// inputOfChild is the environment variable that tells a child process of TestMemory which file to read.
const inputOfChild = "JOBSIM_TEST_INPUT"

// memoryOf reads the input in a child process and returns that process's peak memory in bytes. The child
// uses stop-the-world garbage collection, so that the result does not depend on the machine's load.
func memoryOf(t *testing.T, in string) int {
	name := filepath.Join(t.TempDir(), "in.yaml")
	if strings.HasPrefix(in, aStory) {
		name += ".story"
	}
	require.NoError(t, os.WriteFile(name, []byte(in), 0o600))
	child := exec.Command(os.Args[0], "-test.run=^TestMemoryOfChild$", "-test.v")
	child.Env = append(os.Environ(), inputOfChild+"="+name, "GODEBUG=gcstoptheworld=2", "GOGC=100")
	out, err := child.Output()
	require.NoError(t, err)
	_, peak, found := strings.Cut(string(out), "VmHWM:")
	require.True(t, found, string(out))
	kB, err := strconv.Atoi(strings.Fields(peak)[0])
	require.NoError(t, err)
	return kB << 10
}

func TestMemoryOfChild(t *testing.T) {
	name := os.Getenv(inputOfChild)
	if name == "" {
		t.Skip("is run by TestMemory")
	}
	read(t, name)
	status, err := os.ReadFile("/proc/self/status")
	require.NoError(t, err)
	fmt.Print(string(status))
}

// read loads a story or a manifest. It ignores invalid content, because only the memory use matters.
func read(t *testing.T, name string) {
	if filepath.Ext(name) != ".story" {
		_, _ = load.Files(name)
		return
	}
	text, err := os.ReadFile(name)
	require.NoError(t, err)
	s, _ := story.Parse(name, text)
	_ = s.Check(filepath.Dir(name))
}
