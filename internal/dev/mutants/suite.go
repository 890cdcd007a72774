package main

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
)

// suite is the tests of the instrumented copy, ready to run.
type suite struct {
	root    string   // of the copy
	bins    string   // where the binaries are
	workers int      // how many processes run at once
	mutants []mutant // that are played

	own []unit // the tests of the root module
	// judge lists the packages of internal/conformance with tests, when it is
	// first called.
	judge func() ([]lazyTests, error)

	cpu atomic.Int64 // nanoseconds of the processor that builds and tests took
}

// count adds the time of the processor that a command took, and returns it.
func (s *suite) count(cmd *exec.Cmd) time.Duration {
	if cmd.ProcessState == nil {
		return 0
	}
	took := cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	s.cpu.Add(int64(took))
	return took
}

// conformance is the module that compares with Kubernetes, and judgeTest its
// test that plays random scenarios.
const (
	conformance = "internal/conformance"
	judgeTest   = "TestJobs"
)

// judgeRounds are how many scenarios the judge plays: most mutants need only the
// short round.
var judgeRounds = []int{200, 1000}

// notKillers matches the tests that say nothing of a mutant: those that do not judge jobsim as it is, and
// those that count allocations, since the instrumented copy may allocate where the module does not.
var notKillers = regexp.MustCompile(`^Test(.*Mutations.*|TheRealSideIsDeterminate|.*Allocates?Nothing|.*DoesNotAllocate|Memory)$`)

// prepare builds the tests of the root module that see one of the mutants, and
// runs them without any.
func (s *suite) prepare() error {
	s.judge = sync.OnceValues(s.judgeTests)
	listed, err := s.list(".")
	if err != nil {
		return err
	}
	units := make([][]unit, len(listed))
	var all errgroup.Group
	all.SetLimit(s.workers)
	for i, b := range listed {
		all.Go(func() (err error) {
			units[i], err = s.unitsOf(b)
			return err
		})
	}
	err = all.Wait()
	s.own = slices.Concat(units...)
	return err
}

// lazyTests are the tests of one package, built when they are first needed.
type lazyTests struct {
	binary
	units func() ([]unit, error)
}

// judgeTests lists the packages of internal/conformance whose tests see one of
// the mutants, that with the random scenarios first.
func (s *suite) judgeTests() ([]lazyTests, error) {
	listed, err := s.list(conformance)
	all := make([]lazyTests, len(listed))
	for i, b := range listed {
		all[i] = lazyTests{b, sync.OnceValues(func() ([]unit, error) { return s.unitsOf(b) })}
	}
	return all, err
}

// unitsOf builds the tests of a package, and runs each without a mutant.
func (s *suite) unitsOf(b binary) ([]unit, error) {
	if err := s.build(&b); err != nil {
		return nil, err
	}
	names, err := s.testsOf(b)
	if err != nil {
		return nil, err
	}
	var units []unit
	for _, name := range names {
		switch {
		case b.dir == conformance && name == judgeTest:
			for _, n := range judgeRounds {
				units = append(units, unit{binary: b, title: fmt.Sprintf("judge of %d", n), test: name, more: []string{"-scenarios", strconv.Itoa(n)}})
			}
		case !notKillers.MatchString(name):
			units = append(units, unit{binary: b, title: b.dir, test: name})
		}
	}
	for i := range units {
		if err := s.measure(&units[i]); err != nil {
			return nil, err
		}
	}
	return units, nil
}

// measure runs a unit without a mutant, and notes how long it takes and what it reaches.
func (s *suite) measure(u *unit) error {
	notes, err := os.CreateTemp(s.bins, "reached")
	if err != nil {
		return err
	}
	defer notes.Close()
	noting := *u
	noting.env = []string{reachedVariable + "=" + notes.Name()}
	o := s.play(noting, 0)
	if o.err != nil {
		return o.err
	}
	if !o.passed {
		return fmt.Errorf("%s fails in the instrumented copy while no mutant is on: %s\n%s", u.title, o.by, o.output)
	}
	u.cpu = max(time.Millisecond, o.cpu) // on a busy machine the clock says little
	u.kills = &killCount{}
	u.reached, err = numbersIn(notes)
	return err
}

// numbersIn reads the numbers that the instrumented copy has written.
func numbersIn(r io.Reader) (map[int]bool, error) {
	numbers := map[int]bool{}
	for {
		var n int
		switch _, err := fmt.Fscanln(r, &n); err {
		case nil:
			numbers[n] = true
		case io.EOF:
			return numbers, nil
		default:
			return nil, fmt.Errorf("reading which mutants are reached: %w", err)
		}
	}
}

// killCount counts the mutants that a unit has killed, by their package. Its methods may be
// called at the same time.
type killCount struct {
	mu    sync.Mutex
	byDir map[string]int
}

func (k *killCount) add(m mutant) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.byDir == nil {
		k.byDir = map[string]int{}
	}
	k.byDir[m.dir()]++
}

func (k *killCount) inPackageOf(m mutant) int {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.byDir[m.dir()]
}

// ordered is the units that reach a mutant, those first that are likely to kill it cheaply:
// that take little time, are of its package, and have killed others of that package. A test of
// the package may take four times as long as another, and each kill is worth about as much again.
func ordered(units []unit, m numbered) []unit {
	type priced struct {
		unit
		price time.Duration
	}
	var list []priced
	for _, u := range units {
		if !u.reached[m.number] {
			continue
		}
		promise := 1 + 4*u.kills.inPackageOf(m.mutant)
		if u.dir == m.dir() {
			promise += 3
		}
		list = append(list, priced{u, u.cpu / time.Duration(promise)})
	}
	slices.SortStableFunc(list, func(a, b priced) int { return cmp.Compare(a.price, b.price) })
	units = make([]unit, len(list))
	for i, p := range list {
		units[i] = p.unit
	}
	return units
}
