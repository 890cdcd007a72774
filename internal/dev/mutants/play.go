package main

import (
	"slices"
	"strings"
	"sync"
	"time"
)

// result is what became of a mutant.
type result struct {
	numbered
	// root and judge name the first test that killed the mutant, of the root
	// module and of internal/conformance; empty: none.
	root, judge string
	// judged says that the judge was asked.
	judged bool
	took   time.Duration
	err    error
}

func (r result) killed() bool { return r.root != "" || r.judge != "" }

// options say which tests a mutant is given to.
type options struct {
	// noJudge leaves out internal/conformance.
	noJudge bool
	// alwaysJudge asks the judge also for a mutant that the root's tests have
	// killed, where the judge looks at the package.
	alwaysJudge bool
}

// judgedDirs are the packages whose rules the judge compares.
var judgedDirs = []string{"backoff", "job"}

// kill runs the tests that see a mutant until one fails.
func (s *suite) kill(m numbered, o options) result {
	start := time.Now()
	r := result{numbered: m}
	r.root, r.err = s.first(s.own, m)
	if r.judged = r.err == nil && !o.noJudge && (r.root == "" || o.alwaysJudge && slices.Contains(judgedDirs, m.dir())); r.judged {
		r.judge, r.err = s.askJudge(m)
	}
	r.took = time.Since(start)
	return r
}

// askJudge returns the first failure of internal/conformance; empty: all pass.
func (s *suite) askJudge(m numbered) (string, error) {
	packages, err := s.judge()
	if err != nil {
		return "", err
	}
	for _, t := range packages {
		if !t.sees(m.mutant) {
			continue
		}
		units, err := t.units()
		if err != nil {
			return "", err
		}
		if by, err := s.first(units, m); by != "" || err != nil {
			return by, err
		}
	}
	return "", nil
}

// first returns the first failure of the units; empty: all pass. Those to which
// the mutant makes no difference are not run.
func (s *suite) first(units []unit, m numbered) (string, error) {
	for _, u := range ordered(units, m) {
		o := s.play(u, m.number)
		if o.err != nil {
			return "", o.err
		}
		if o.passed {
			continue
		}
		u.kills.add(m.mutant)
		if !strings.HasPrefix(o.by, u.test) {
			o.by = u.test + ": " + o.by
		}
		return u.title + ": " + o.by, nil
	}
	return "", nil
}

// killAll gives each mutant of these numbers to a worker and passes the results
// as they come.
func (s *suite) killAll(numbers []int, o options, pass func(result)) []result {
	todo := make(chan int)
	go func() {
		defer close(todo)
		for _, n := range numbers {
			todo <- n
		}
	}()
	var (
		mu      sync.Mutex
		results []result
		wait    sync.WaitGroup
	)
	for range s.workers {
		wait.Go(func() {
			for n := range todo {
				r := s.kill(numbered{n, table[n-1]}, o)
				mu.Lock()
				results = append(results, r)
				pass(r)
				mu.Unlock()
			}
		})
	}
	wait.Wait()
	slices.SortFunc(results, func(a, b result) int { return a.number - b.number })
	return results
}
