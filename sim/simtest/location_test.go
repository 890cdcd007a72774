package simtest

import (
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/search/casetest"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
)

// locating is a failed test that notes which functions of this package would be printed as the source
// of a message, because they did not call Helper.
type locating struct {
	testing.TB
	helpers  map[string]bool
	messages int
	sources  []string
}

// ownCallers returns the functions of this package on the caller's stack, the innermost first.
func ownCallers() []string {
	pcs := make([]uintptr, 64)
	frames := runtime.CallersFrames(pcs[:runtime.Callers(0, pcs)])
	var names []string
	for {
		frame, more := frames.Next()
		if strings.Contains(frame.Function, "/simtest.") && !strings.HasSuffix(frame.File, "_test.go") {
			names = append(names, frame.Function)
		}
		if !more {
			return names
		}
	}
}

func (l *locating) Helper()               { l.helpers[ownCallers()[0]] = true }
func (l *locating) Failed() bool          { return true }
func (l *locating) Logf(string, ...any)   { l.Log() }
func (l *locating) Errorf(string, ...any) { l.Log() }
func (l *locating) Fatal(...any)          { l.Log(); runtime.Goexit() }

func (l *locating) Log(...any) {
	l.messages++
	for _, name := range ownCallers() {
		if !l.helpers[name] {
			l.sources = append(l.sources, name)
		}
	}
}

func TestMessagesPointToTheCaller(t *testing.T) {
	fails := func(t testing.TB, _ sim.Result) { t.Errorf("failed") }
	for name, call := range map[string]func(testing.TB){
		"RunJob":  func(t testing.TB) { RunJob(t, payJob(), nil) },
		"New":     func(t testing.TB) { New(t, sim.Config{}) },
		"Run":     func(t testing.TB) { Run(t, New(t, sim.Config{}, payJob().WithSuspend(true))) },
		"Load":    func(t testing.TB) { Load(t, "testdata/missing.yaml") },
		"Outcome": func(t testing.TB) { Outcome(t) },
		"Explore": func(t testing.TB) { Explore(t, payJob(), nil, fails, explore.Named("pull")...) },
		"ExploreProgram": func(tb testing.TB) {
			exploreProgram(t, tb, Scenario{}, unchecked(oneStep))
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := &locating{TB: t, helpers: map[string]bool{}}
			t.Cleanup(func() { // it runs after the cleanup functions that log
				assert.Positive(t, l.messages)
				assert.Empty(t, l.sources)
			})
			casetest.NewRecorder(t.Context(), t).Call(func() { call(l) })
		})
	}
}
