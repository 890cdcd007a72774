// Command upstream runs Kubernetes' unmodified Job and CronJob integration tests against
// sim/kube/controller, with a real API server and etcd.
//
//	cd internal/conformance && go run ./upstream
//
// It prints a table of results. The first build takes minutes. Binaries and test logs are kept in the
// user's cache directory.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
)

// controllers lists the values of the -controller flag. idle and keeper are deliberately broken, to show which tests
// detect that.
var controllers = []string{"jobsim", "kubernetes", "idle", "keeper"}

func main() {
	run := flag.String("run", "", "run only the tests that match this `regexp`")
	parallel := flag.Int("parallel", 3, "how many tests run at once: they mostly wait")
	attempts := flag.Int("attempts", 3, "how often a test that fails is run: some race with the controller, whosever it is")
	controller := flag.String("controller", controllers[0], "whose controller to run: kubernetes has its own, idle does nothing, keeper never removes a finalizer")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	all, err := play(ctx, *run, *parallel, *attempts, *controller)
	if err != nil {
		fmt.Fprintln(os.Stderr, "upstream:", err)
		os.Exit(1)
	}
	fmt.Print(table(all))
	for _, r := range all {
		if r.finding() == failed {
			os.Exit(1)
		}
	}
}

// play builds Kubernetes' integration tests and runs them in parallel. The run argument is a regexp that selects tests.
func play(ctx context.Context, run string, parallel, attempts int, controller string) ([]result, error) {
	wanted, err := regexp.Compile(run)
	if err != nil {
		return nil, err
	}
	if !slices.Contains(controllers, controller) {
		return nil, fmt.Errorf("-controller %s: supported values: %s", controller, strings.Join(controllers, ", "))
	}
	w, err := prepare(ctx, controller)
	if err != nil {
		return nil, err
	}
	var all []result
	for _, suite := range suites {
		names, err := w.list(ctx, suite)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			if wanted.MatchString(name) {
				all = append(all, result{suite: suite, test: name})
			}
		}
	}
	w.testAll(ctx, all, parallel, attempts)
	return all, ctx.Err()
}

// list builds the tests of a suite and returns their names.
func (w workspace) list(ctx context.Context, suite string) ([]string, error) {
	if err := w.build(ctx, suite); err != nil {
		return nil, err
	}
	names, err := w.command(ctx, suite, "-test.list", "^Test").Output()
	if err != nil {
		return nil, fmt.Errorf("the tests of %s cannot be listed: %w", suite, err)
	}
	return slices.DeleteFunc(strings.Fields(string(names)), func(name string) bool { return !strings.HasPrefix(name, "Test") }), nil
}

// testAll runs the given tests and stores each test's outcome in the slice. It skips tests that need Kubernetes'
// Workload API. A failing test is retried, up to the given number of attempts.
func (w workspace) testAll(ctx context.Context, all []result, parallel, attempts int) {
	var working sync.WaitGroup
	next := make(chan *result)
	for range max(1, parallel) {
		working.Go(func() {
			for r := range next {
				for r.attempts = 1; ; r.attempts++ {
					passed := w.test(ctx, r)
					if passed || r.attempts >= attempts || ctx.Err() != nil {
						break
					}
				}
				fmt.Fprintln(os.Stderr, r.test, r.finding())
			}
		})
	}
	for i := range all {
		if !workloads[all[i].test] {
			next <- &all[i]
		}
	}
	close(next)
	working.Wait()
}

// test runs one test in its own process, with its own etcd, and reports whether it passed.
func (w workspace) test(ctx context.Context, r *result) bool {
	cmd := w.command(ctx, r.suite, "-test.run", "^"+r.test+"$", "-test.v", "-test.timeout", "15m")
	output, err := cmd.CombinedOutput()
	if err != nil && cmd.Process != nil {
		_ = cmd.Cancel() // a test that panics leaves its etcd running
	}
	r.passed = err == nil
	r.log = filepath.Join(w.dir, fmt.Sprintf("%s.%d.log", r.test, r.attempts))
	if err := os.WriteFile(r.log, output, 0o644); err != nil {
		r.log = err.Error()
	}
	return r.passed
}

// command returns a command that runs a suite's test binary, using the etcd binary in w.dir.
func (w workspace) command(ctx context.Context, suite string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, w.program(suite), args...)
	cmd.Dir = w.dir
	cmd.Env = append(os.Environ(),
		"PATH="+w.dir+string(filepath.ListSeparator)+os.Getenv("PATH"),
		"KUBE_INTEGRATION_ETCD_URL=http://127.0.0.1:1", // a dead address, so that the test starts its own etcd
		"JOBSIM_CONTROLLER="+w.controller,
	)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	return cmd
}
