//go:build linux && (amd64 || arm64)

package exectest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim/simtest/simexec"
)

// writeFiles writes files below dir. They get old times, because go test caches nothing that depends on a new file.
func writeFiles(t *testing.T, dir string, age time.Duration, files map[string]string) {
	for name, content := range files {
		name = filepath.Join(dir, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o755))
		require.NoError(t, os.WriteFile(name, []byte(content), 0o644))
		require.NoError(t, os.Chtimes(name, time.Now().Add(-age), time.Now().Add(-age)))
	}
}

// A fatalRecorder keeps the message with which Build fails.
type fatalRecorder struct {
	*testing.T
	message string
}

func (r *fatalRecorder) Fatalf(format string, args ...any) {
	r.message = fmt.Sprintf(format, args...)
	runtime.Goexit()
}

func TestBuildErrors(t *testing.T) {
	const usesC = "package db\n\nimport \"C\"\n\nfunc Open() {}\n"
	for name, c := range map[string]struct {
		files map[string]string
		want  string
	}{
		"library": {map[string]string{"a.go": "package a\n"}, "not a main package"},
		"mistake": {map[string]string{"a.go": "package main\n\nfunc main() { missing() }\n"}, "undefined: missing"},
		"cgo":     {map[string]string{"a.go": "package main\n\nimport \"app/db\"\n\nfunc main() { db.Open() }\n", "db/db.go": usesC}, "uses it in app/db. Choose"},
	} {
		dir := t.TempDir()
		c.files["go.mod"] = "module app\n\ngo 1.21\n"
		writeFiles(t, dir, 0, c.files)
		r, done := &fatalRecorder{T: t}, make(chan struct{})
		go func() {
			defer close(done)
			simexec.Build(r, dir)
		}()
		<-done
		assert.Contains(t, r.message, c.want, name)
	}
}

// oldProgram exits with 1 if its go.mod names a version before 1.22, in which a loop shares its variable.
const oldProgram = `package main

import "os"

func main() {
	var names []*string
	for _, name := range []string{"a", "b"} {
		names = append(names, &name)
	}
	if *names[0] != "a" {
		os.Exit(1)
	}
}
`

const nestedTest = `package simtests

import (
	"testing"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/simtest/simexec"
)

func TestApp(t *testing.T) {
	app := simexec.Build(t, "..")
	s := simtest.Scenario{Manifest: "../job.yaml", Search: explore.Search{Case: "none"}}
	simtest.ExploreProgram(t, s, func(t testing.TB) simtest.Program {
		return simtest.Program{Main: app.World(t).Main, Check: func(r sim.Result) {
			if r.Status != job.Complete {
				t.Errorf("The Job is %s.", r.Status)
			}
		}}
	})
}
`

// The test is in a module of its own, as the manual says. Each step changes some files, and runs go test again.
func TestProgramKeepsItsModule(t *testing.T) {
	t.Parallel()
	root, err := filepath.Abs("../../../..")
	require.NoError(t, err)
	jobs, err := os.ReadFile(manifest)
	require.NoError(t, err)
	dir := t.TempDir()
	writeFiles(t, dir, time.Hour, map[string]string{
		"main.go": oldProgram, "job.yaml": string(jobs), "simtests/app_test.go": nestedTest,
		"simtests/go.mod": "module app/simtests\n\ngo 1.27.0\n", "simtests/go.work": "go 1.27.0\n\nuse .\nuse " + root + "\n",
	})
	imports := func(pkg string) string {
		return "package main\n\nimport \"" + pkg + "\"\n\nfunc main() { lib.Open() }\n"
	}
	for i, step := range []struct {
		files map[string]string
		want  string
	}{
		{map[string]string{"go.mod": "module app\n\ngo 1.21\n"}, "The Job is Failed"},
		{map[string]string{"go.mod": "module app\n\ngo 1.22\n"}, `^ok .*\ds\n`},
		{nil, `\(cached\)`},
		{map[string]string{"main.go": strings.Replace(oldProgram, "!=", "==", 1)}, "The Job is Failed"},
		{map[string]string{"main.go": oldProgram}, "^ok"},
		{map[string]string{"job.yaml": strings.Replace(string(jobs), "key: token", "key: pin", 1)}, "needs the key pin"},
		{map[string]string{
			"job.yaml": string(jobs), "main.go": imports("app/lib"), "lib/c.go": "package lib\n\nimport \"C\"\n\nfunc Open() {}\n",
			"lib/stub.go": "//go:build !cgo\n\npackage lib\n\nfunc Open() { println(\"lib requires cgo to work\") }\n",
		}, "says that it needs cgo.*app/lib"},
		{map[string]string{
			"main.go": imports("google.golang.org/grpc"), "grpc/go.mod": "module google.golang.org/grpc\n",
			"go.mod":       "module app\n\ngo 1.22\n\nrequire google.golang.org/grpc v1.0.0\n\nreplace google.golang.org/grpc => ./grpc\n",
			"grpc/dial.go": "package lib\n\nimport \"net\"\n\nfunc Open() { net.Dial(\"tcp\", \"collector:4317\") }\n",
		}, "gRPC or HTTP/2 connection to collector:4317"},
	} {
		writeFiles(t, dir, time.Hour-time.Duration(i+1)*time.Minute, step.files)
		output, err := goCommand(dir+"/simtests", "test", ".").CombinedOutput()
		if _, hasRun := err.(*exec.ExitError); !hasRun {
			require.NoError(t, err)
		}
		require.Regexp(t, step.want, string(output), "step %d", i)
	}
}
