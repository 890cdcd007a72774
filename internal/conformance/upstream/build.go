package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// suites names the upstream controller packages that are replaced and whose integration tests are run.
var suites = []string{"job", "cronjob"}

const kubernetes = "k8s.io/kubernetes"

// workspace is the directory of the generated Go module in which Kubernetes' integration tests are built. Its path is
// fixed, because the build cache depends on the path.
type workspace struct{ dir, controller string }

// isTheirs reports whether the tests run against Kubernetes' own controllers instead of jobsim's.
func (w workspace) isTheirs() bool { return w.controller == "kubernetes" }

// program returns the path of a suite's test binary.
func (w workspace) program(suite string) string {
	if w.isTheirs() {
		suite += "-kubernetes"
	}
	return filepath.Join(w.dir, suite+".test")
}

// prepare sets up the Go module in which Kubernetes' integration tests are built, and builds etcd. The module copies
// the conformance module's go.mod and uses jobsim from this checkout. It refers to Kubernetes through a symlink,
// because go build cannot overlay files in the module cache.
func prepare(ctx context.Context, controller string) (w workspace, err error) {
	w.controller = controller
	cache, err := os.UserCacheDir()
	if err != nil {
		return w, err
	}
	w.dir = filepath.Join(cache, "jobsim", "upstream")
	here, err := list(ctx, "{{.Dir}}", "github.com/jobsim/jobsim/internal/conformance")
	if err != nil {
		return w, err
	}
	source, err := list(ctx, "{{.Dir}}", kubernetes)
	if err != nil {
		return w, err
	}
	link := filepath.Join(w.dir, "k8s")
	if err := errors.Join(os.MkdirAll(w.dir, 0o755), os.RemoveAll(link), os.Symlink(source, link)); err != nil {
		return w, err
	}
	if err := w.overlay(here, link); err != nil {
		return w, err
	}
	for _, name := range []string{"go.mod", "go.sum"} {
		data, err := os.ReadFile(filepath.Join(here, name))
		if err == nil {
			err = os.WriteFile(filepath.Join(w.dir, name), data, 0o644)
		}
		if err != nil {
			return w, err
		}
	}
	root := filepath.Join(here, "..", "..")
	err = w.goCommand(ctx, "mod", "edit", "-module", "jobsim.dev/upstream", "-replace", kubernetes+"="+link,
		"-replace", "github.com/jobsim/jobsim="+root, "-replace", "github.com/jobsim/jobsim/sim/kube="+filepath.Join(root, "sim", "kube"))
	if err != nil {
		return w, err
	}
	return w, w.goCommand(ctx, "build", "-mod=mod", "-o", "etcd", "go.etcd.io/etcd/server/v3")
}

// overlay writes the go build -overlay file that replaces Kubernetes' controller packages with jobsim's.
func (w workspace) overlay(here, link string) error {
	replace := map[string]string{}
	for _, suite := range suites {
		dir := filepath.Join(link, "pkg", "controller", suite)
		theirs, err := filepath.Glob(filepath.Join(dir, "*.go"))
		if err != nil {
			return err
		}
		for _, file := range theirs {
			replace[file] = ""
		}
		ours, err := filepath.Glob(filepath.Join(here, "upstream", suite, "*.go"))
		if err != nil {
			return err
		}
		for _, file := range ours {
			replace[filepath.Join(dir, filepath.Base(file))] = file
		}
	}
	data, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(w.dir, "overlay.json"), data, 0o644)
}

func (w workspace) build(ctx context.Context, suite string) error {
	args := []string{"test", "-c", "-mod=mod", "-o", w.program(suite)}
	if !w.isTheirs() {
		args = append(args, "-overlay", "overlay.json")
	}
	return w.goCommand(ctx, append(args, kubernetes+"/test/integration/"+suite)...)
}

// goCommand runs the go command in w.dir.
func (w workspace) goCommand(ctx context.Context, args ...string) error {
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir = w.dir
	cmd.Stdout = os.Stderr
	cmd.Stderr = os.Stderr
	cmd.Env = append(os.Environ(), "GOWORK=off")
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("go %s: %w", strings.Join(args, " "), err)
	}
	return nil
}

// list returns the output of go list -m -f format for a module in the conformance module's build list.
func list(ctx context.Context, format, module string) (string, error) {
	output, err := exec.CommandContext(ctx, "go", "list", "-m", "-f", format, module).Output()
	if err != nil {
		return "", fmt.Errorf("%s: run it in internal/conformance, after go mod download: %w", module, err)
	}
	return strings.TrimSpace(string(output)), nil
}
