//go:build linux && (amd64 || arm64)

package exectest

import (
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim/simtest/adapter"
	"github.com/jobsim/jobsim/sim/simtest/simexec"
)

func TestLikePod(t *testing.T) {
	app := simexec.Build(t, "./cmd/probe")
	t.Setenv("ONLY_IN_THE_TEST", "1")
	const account = "/var/run/secrets/kubernetes.io/serviceaccount/"
	indexed := withJobFields("completionMode: Indexed", "completions: 2")
	twoPods := withJobFields("completions: 2", "parallelism: 2")
	readOnlyRoot := withField("securityContext: {readOnlyRootFilesystem: true}")
	files := func(files map[string]string) func(*simexec.World) { return func(w *simexec.World) { w.Files = files } }
	env := func(name, value string) func(*simexec.World) { return func(w *simexec.World) { w.Env[name] = value } }
	play := func(f func(*simexec.Command) int) func(*simexec.World) { return func(w *simexec.World) { w.Exec = f } }
	for name, c := range map[string]struct {
		probe
		want string
	}{
		"args":            {probe{edits: withField("args: [args, $(INVOICE), $$(INVOICE), $(HOME)]")}, "main [march $(INVOICE) $(HOME)]"},
		"command":         {probe{edits: withField("command: [/app/run, args, a]")}, "/app/run [a]"},
		"args in a shell": {probe{args: "args b", edits: withField("command: [sh, -c, run]")}, "main [b]"},

		"env":          {probe{args: "env INVOICE TOKEN HOSTNAME ONLY_IN_THE_TEST"}, "march|made-up|app-00001|unset"},
		"env prefix":   {probe{args: "env S_user", edits: []string{"{configMapRef: {name: settings}}", "{prefix: S_, secretRef: {name: bank}}"}}, "shop"},
		"env order":    {probe{args: "env A", edits: withEnv("{name: A, value: $(INVOICE)-$(TOKEN)}")}, "march-$(TOKEN)"},
		"env optional": {probe{args: "env A", edits: withEnv("{name: A, valueFrom: {secretKeyRef: {name: bank, key: pin, optional: true}}}")}, "unset"},
		"env supplied": {probe{
			args: "env A B INVOICE", edits: withEnv("{name: A, valueFrom: {secretKeyRef: {name: gone, key: pin}}}, {name: B, value: $(A)}"),
			setup: func(w *simexec.World) { w.Env["A"], w.Env["INVOICE"] = "1234", "may" },
		}, "1234|1234|may"},
		"env namespace": {probe{args: "env INVOICE", edits: []string{"{name: app}", "{name: app, namespace: other}"}}, "april"},
		"env fields": {probe{args: "env A B C", edits: withEnv(`{name: A, valueFrom: {fieldRef: {fieldPath: "metadata.labels['job-name']"}}}, ` +
			`{name: B, valueFrom: {fieldRef: {fieldPath: spec.serviceAccountName}}}, {name: C, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}`)},
			"app|default|node-1"},
		"env resources": {probe{args: "env A B", edits: slices.Concat(withField("resources: {limits: {cpu: 1500m, memory: 1Gi}}"), withEnv(
			"{name: A, valueFrom: {resourceFieldRef: {resource: limits.cpu}}}, {name: B, valueFrom: {resourceFieldRef: {resource: limits.memory, divisor: 1Mi}}}"))},
			"2|1024"},
		"index": {probe{args: "env JOB_COMPLETION_INDEX HOSTNAME A", edits: slices.Concat(indexed, withEnv("{name: A, value: $(JOB_COMPLETION_INDEX)}"))},
			"0|app-0|$(JOB_COMPLETION_INDEX)\n1|app-1|$(JOB_COMPLETION_INDEX)"},

		"in cluster":      {probe{args: "in-cluster", edits: []string{"{name: app}", "{name: app, namespace: shop}"}}, "true true true shop"},
		"no token":        {probe{args: "exists " + account + "token", edits: withPodField("automountServiceAccountToken: false")}, "false"},
		"termination log": {probe{args: "exists /dev/termination-log"}, "true"},

		"working folder": {probe{args: "write x /work/x", edits: withField("workingDir: /work")}, "<nil> written"},
		"WORKDIR":        {probe{args: "write x /app/x", setup: env("PWD", "/app")}, "<nil> written"},
		"both folders":   {probe{args: "write x /work/x", edits: withField("workingDir: /work"), setup: env("PWD", "/app")}, "<nil> written"},
		"home folder":    {probe{args: "write /opt/app/x", setup: env("HOME", "/opt/app")}, "<nil> written"},
		"files":          {probe{args: "read /etc/a /data/b", setup: files(map[string]string{"/etc/a": "a", "/data/b": "b"})}, "a|b"},
		"empty folder":   {probe{args: "write /out/x", setup: files(map[string]string{"/out/": ""})}, "<nil> written"},
		"file by Path":   {probe{args: "read /data/in/a", setup: func(w *simexec.World) { _ = os.WriteFile(w.Path("/data/in/a"), []byte("a"), 0o644) }}, "a"},
		"secret":         {probe{args: "write /s/user", edits: withVolume("secret: {secretName: bank}", "mountPath: /s")}, "read-only file system shop"},
		"one key":        {probe{args: "read /etc/month", edits: withVolume("configMap: {name: settings}", "mountPath: /etc/month, subPath: INVOICE")}, "march"},
		"projected": {probe{args: "read /p/a/user /p/name", edits: withVolume("projected: {sources: [{secret: {name: bank, items: [{key: user, path: a/user}]}}, "+
			"{downwardAPI: {items: [{path: name, fieldRef: {fieldPath: metadata.name}}]}}]}", "mountPath: /p")}, "shop|app-00001"},
		"two mounts": {probe{args: "write /out/x /data/out/x", edits: []string{"volumeMounts: [", "volumeMounts: [{name: data, mountPath: /out, subPath: out}, "}},
			"<nil> written"},
		"folder for each pod": {probe{args: "lock flock", edits: slices.Concat(twoPods, withEnv("{name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}"),
			[]string{"mountPath: /data", "mountPath: /data, subPathExpr: $(POD)"})}, "0s\n0s"},
		"read-only mount":       {probe{args: "write /data/x /dev/null", edits: []string{"mountPath: /data", "mountPath: /data, readOnly: true"}}, "read-only file system"},
		"read-only root":        {probe{args: "write /tmp/x /dev/null", edits: readOnlyRoot}, "read-only file system"},
		"read-only root, mount": {probe{args: "write /scratch/x", edits: readOnlyRoot}, "<nil> written"},
		"read-only root, log":   {probe{args: "write /dev/termination-log", edits: readOnlyRoot}, "<nil> written"},
		"move between mounts":   {probe{args: "move /tmp/x /data/x"}, "invalid cross-device link"},
		"new pod":               {probe{args: "lifetimes"}, "false false false\nfalse false true"},
		"restart":               {probe{args: "lifetimes", edits: []string{"Never", "OnFailure"}}, "false false false\nfalse true true"},
		"times on a volume":     {probe{args: "file-times /data"}, "2h0m0s 1h0m0s"},
		"times elsewhere":       {probe{args: "file-times /tmp"}, "2h0m0s 1h0m0s"},
		"flock":                 {probe{args: "lock flock", edits: twoPods}, "0s\n1h0m0s"},
		"fcntl":                 {probe{args: "lock fcntl", edits: twoPods}, "0s\n1h0m0s"},
		"disk full":             {probe{args: "write-twice", caseName: "disk-full@step2"}, "2 no space left on device <nil> 125678"},

		"names in three pods":    {probe{args: "pod-names", edits: withJobFields("completions: 3", "parallelism: 3")}, "3\n3\n3"},
		"clear a mount":          {probe{args: "clear /data"}, "false device or resource busy"},
		"clear, read-only root":  {probe{args: "clear /data", edits: readOnlyRoot}, "true read-only file system"},
		"remove a mount":         {probe{args: "remove /data"}, "device or resource busy device or resource busy"},
		"remove a mounted file":  {probe{args: "remove /dev/termination-log"}, "device or resource busy device or resource busy"},
		"command names a mount":  {probe{args: "write /data/x", edits: withField("command: [./data]")}, "<nil> written"},
		"command names a folder": {probe{args: "read /app/a", edits: withField("command: [./app]"), setup: files(map[string]string{"/app/a": "a"})}, "a"},

		"processors":  {probe{args: "processors"}, "2 2"},
		"quick calls": {probe{args: "calls 100"}, "true"},
		"mutex":       {probe{args: "mutex"}, "2h0m0s"},
		"listener":    {probe{args: "listen"}, "served"},
		"datagram":    {probe{args: "dial udp statsd:8125 count"}, "connection refused"},

		"subprocess": {probe{args: "run tool output", setup: play(func(c *simexec.Command) int {
			input, _ := io.ReadAll(c.Stdin)
			fmt.Fprint(c.Stdout, c.Dir, " ", string(input))
			fmt.Fprint(c.Stderr, " ", slices.Contains(c.Env, "INVOICE=march"))
			_ = os.WriteFile(c.Path(c.Args[1]), nil, 0o644)
			return 3
		})}, "/tmp input true exit status 3 true"},
		"subprocess with a timeout": {probe{args: "run tool", setup: play(func(*simexec.Command) int { time.Sleep(time.Hour); return 0 })}, "signal: killed false"},
	} {
		t.Run(name, func(t *testing.T) { assert.Equal(t, c.want, c.run(t, app)) })
	}
}

func TestCaseRepeats(t *testing.T) {
	app := simexec.Build(t, "./cmd/probe")
	random := probe{args: "random", edits: []string{"Never", "OnFailure"}, caseName: "fail@exit"}
	first := random.run(t, app)
	for range 20 {
		require.Equal(t, first, random.run(t, app))
	}
	texts := map[string]bool{}
	for line := range strings.Lines(first) {
		texts[strings.Fields(line)[1]] = true
	}
	assert.Len(t, texts, 10, "each start of the container has its own random numbers")
}

// echoServer returns the address of a server that answers with what it receives, and a channel that receives a
// value for each connection.
func echoServer(t *testing.T, network, address string) (string, chan struct{}) {
	listener, err := net.Listen(network, address)
	require.NoError(t, err)
	t.Cleanup(func() { _ = listener.Close() })
	connections := make(chan struct{}, 100)
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			connections <- struct{}{}
			_, _ = io.Copy(conn, conn)
			_ = conn.Close()
		}
	}()
	return listener.Addr().String(), connections
}

func TestServerAddress(t *testing.T) {
	app := simexec.Build(t, "./cmd/probe")
	for network, local := range map[string]string{"tcp": "127.0.0.1:0", "unix": filepath.Join(t.TempDir(), "socket")} {
		address, _ := echoServer(t, network, local)
		serve := func(w *simexec.World) { w.Servers["db:5432"] = adapter.Server{Address: address} }
		assert.Equal(t, "hello\n <nil>", probe{args: "dial tcp db:5432 hello\n", setup: serve}.run(t, app), network)
	}
}

func TestNothingRealIsHarmed(t *testing.T) {
	app := simexec.Build(t, "./cmd/probe")
	file := filepath.Join(t.TempDir(), "keep")
	require.NoError(t, os.WriteFile(file, []byte("kept"), 0o644))
	before, _ := os.Stat(file)
	assert.Equal(t, "done", probe{args: "escape " + file}.run(t, app))
	after, err := os.Stat(file)
	require.NoError(t, err)
	assert.Equal(t, []any{before.Size(), before.Mode(), before.ModTime()}, []any{after.Size(), after.Mode(), after.ModTime()})
	assert.Contains(t, probe{args: "read " + file}.run(t, app), "no such file")

	address, connections := echoServer(t, "tcp", "127.0.0.1:0")
	assert.Equal(t, "connection refused", probe{args: "dial tcp " + address + " hello"}.run(t, app))
	assert.Equal(t, "operation not permitted", probe{args: "dial-tcp " + address}.run(t, app))
	assert.Empty(t, connections)
}
