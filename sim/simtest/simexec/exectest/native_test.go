//go:build linux && (amd64 || arm64)

package exectest

import (
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim/simtest/simexec"
)

// sameAsNative holds the arguments of the probes that see the same in a native run and in the simulation.
var sameAsNative = []string{
	"ids", "rate", "busy-wait", "sleep", "set-processors",
	"file-names", "worker-names", "executable", "tree", "file-errors",
	"request-keys", "gzip", "raw-gzip", "large-reply", "broken-upload", "streamed-upload", "timeout", "dump", "own-dialer",
	"send GET /echo?a=%2F", "send PUT /echo text", "send POST /moved text", "send HEAD /missing", "send GET /missing", "send GET /gzip",
	"invalid-request G(T Key a", "invalid-request GET K:y a", "invalid-request GET Key a\nb",
	"read-after-cancel /charge", "read-after-cancel /large", "read-after-cancel /late-body",
}

// differences holds the probes that see something else in the simulation, each with the words in which the
// reference says so.
var differences = map[string]string{
	"computing-time":         "Computing takes almost no time",
	"first-process":          "The program is process 1",
	"exists /proc/self/stat": "Most of `/proc` is missing",
	"start-self":             "A program cannot start itself",
	"trailer":                "no upgrades, trailers",
	"trace":                  "`httptrace`",
	"dialer-is-used":         "Its dialer, proxy and TLS settings are ignored",
	"dial-own-listener":      "a listener never gets a connection",
	"listen-packet":          "`net.ListenPacket`",
}

// TestAgainstNativeRun runs each probe natively against a loopback server and in the simulation, and compares the two.
func TestAgainstNativeRun(t *testing.T) {
	app := simexec.Build(t, "./cmd/probe")
	program := buildPlain(t)
	simulate := func(t *testing.T, args string) string {
		seen := probe{args: args, setup: func(w *simexec.World) { w.Env["GOMAXPROCS"] = "3" }}.run(t, app)
		require.NotEmpty(t, seen, "The probe has failed in the simulation.")
		return seen
	}
	for _, args := range sameAsNative {
		t.Run(args, func(t *testing.T) { assert.Equal(t, runNatively(t, program, args), simulate(t, args)) })
	}

	reference, err := os.ReadFile("../../../../docs/reference/simexec.md")
	require.NoError(t, err)
	for args, words := range differences {
		t.Run(args, func(t *testing.T) {
			assert.NotEqual(t, runNatively(t, program, args), simulate(t, args), "The reference lists a difference that is gone.")
			assert.Equal(t, 1, strings.Count(string(reference), words), "The reference must say once: %s", words)
		})
	}
}

// runNatively returns what a probe sees without the simulation.
func runNatively(t *testing.T, program, args string) string {
	s := new(server)
	loopback := httptest.NewServer(s)
	cmd := exec.Command(program, strings.Split(args, " ")...)
	cmd.Env = []string{"TMPDIR=" + t.TempDir(), "SERVER=" + loopback.URL, "GOMAXPROCS=3"}
	output, err := cmd.CombinedOutput()
	loopback.Close()
	require.NoError(t, err, "%s", output)
	require.Len(t, s.seen, 1)
	return s.seen[0]
}
