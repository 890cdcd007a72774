//go:build linux && (amd64 || arm64)

package exectest

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/simtest/simexec"
)

// serial returns a handler that serves one request at a time, and passes its body to f.
func serial(f func(w http.ResponseWriter, r *http.Request, body string)) http.Handler {
	var mu sync.Mutex
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		mu.Lock()
		defer mu.Unlock()
		f(w, r, string(body))
	})
}

// The search finds the bug of each program in cmd/twins, and passes its corrected twin.
func TestTwins(t *testing.T) {
	app := simexec.Build(t, "./cmd/twins")
	exported := func(w *simexec.World) func() bool {
		w.Exec = func(c *simexec.Command) int { fmt.Fprint(c.Stdout, "all rows"); return 0 }
		return func() bool {
			text, _ := os.ReadFile(w.Path("/data/export"))
			return string(text) == "all rows"
		}
	}
	for _, c := range []struct {
		program, wantFailure string
		disruptions          []string
		setup                func(*simexec.World) (isRight func() bool)
	}{
		// No deferred unlock survives a kill, so this search tries only failed calls.
		{"lock", `smallest is error@step2\b.*POST /publish \(FAILS\).*printed:.*connection reset`, []string{"error", "http-503"}, func(w *simexec.World) func() bool {
			isLocked := false
			w.HTTP = serial(func(w http.ResponseWriter, r *http.Request, _ string) {
				if r.URL.Path == "/lock" && isLocked {
					w.WriteHeader(http.StatusConflict)
				}
				isLocked = r.URL.Path != "/unlock"
			})
			return func() bool { return !isLocked }
		}},
		{"checkpoint", `smallest is fail@step2\b.*\n  1m +app-00001  create /data/done, is killed`, nil, func(w *simexec.World) func() bool {
			return func() bool {
				text, _ := os.ReadFile(w.Path("/data/done"))
				return len(text) == 1 // a pod on a lost node may write an older number, which is harmless
			}
		}},
		{"publish", `smallest is fail@step2\b.*starts, rename /data/\w\.new to /data/\w\.csv, is killed`, nil, func(w *simexec.World) func() bool {
			w.Files = map[string]string{"/data/a.new": "", "/data/b.new": "", "/data/c.new": ""}
			return func() bool {
				published, _ := filepath.Glob(w.Path("/data") + "/*.csv")
				return len(published) == 3
			}
		}},
		{"drain", `smallest is drain@step1\b.*gets SIGTERM.*exits with 0`, nil, func(w *simexec.World) func() bool {
			stored := map[string]bool{}
			w.HTTP = serial(func(_ http.ResponseWriter, r *http.Request, _ string) { stored[r.URL.Path] = true })
			return func() bool { return len(stored) == 3 }
		}},
		{"backup", `smallest is error@step1\b.*run dump-shop \(FAILS\)`, nil, func(w *simexec.World) func() bool {
			var latest string
			w.Exec = func(c *simexec.Command) int { fmt.Fprint(c.Stdout, c.Args); return 0 }
			w.HTTP = serial(func(_ http.ResponseWriter, _ *http.Request, body string) { latest = body })
			return func() bool { return latest == "[dump-shop --all]" }
		}},
		{"charge", `smallest is fail@exit\b`, nil, func(w *simexec.World) func() bool {
			charges := map[string]bool{}
			w.HTTP = serial(func(_ http.ResponseWriter, r *http.Request, key string) {
				if r.Host+r.URL.Path == "bank.example/charges/made-up" {
					charges[key] = true
				}
			})
			return func() bool { return len(charges) == 1 }
		}},
		{"export", `: 1 failed. The smallest is disk-full@step2\b.*write /data/\w+ \(DISK FULL\)`, nil, exported},
		{"dump", `smallest is disk-full@step3\b`, []string{"disk-full"}, exported},
	} {
		for version, wantFailure := range map[string]string{"bug": c.wantFailure, "fixed": ""} {
			t.Run(c.program+"/"+version, func(t *testing.T) {
				s := simtest.Scenario{Manifest: manifest, WantFailure: wantFailure}
				s.Search.Disruptions = explore.Named(c.disruptions...)
				simtest.ExploreProgram(t, s, func(t testing.TB) simtest.Program {
					w := app.World(t)
					w.Args = []string{c.program, version}
					isRight := c.setup(w)
					return simtest.Program{Main: w.Main, Check: func(r sim.Result) {
						if r.Status != job.Complete || !isRight() {
							t.Errorf("The Job is %s, and its result is right: %t.", r.Status, isRight())
						}
					}}
				})
			})
		}
	}
}
