package workload

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/jobsim/jobsim/internal/image"
	"github.com/jobsim/jobsim/internal/legible"
	"github.com/jobsim/jobsim/pod"
)

// Task is the Workload that the constructors of this package return. It is immutable: its
// methods return a new Task. The zero Task is [Default].
type Task struct{ work Workload }

// Run implements [Workload].
func (t Task) Run(a Attempt) Outcome { return plain(t).Run(a) }

// String describes the task in a few words: "exit 1 after 5s".
func (t Task) String() string { return describe(t) }

// Exit codes that stand for a signal or for a process that never ran.
const (
	exitCommandNotFound = 127 // of a shell, and what Docker reported
	exitKilled          = 128 + 9
	maxExitCode         = 255 // wait(2) leaves 8 bits
)

// Succeed is a run that ends at once with exit code 0.
func Succeed() Task { return Exit(0) }

// Fail is a run that ends at once with exit code 1.
func Fail() Task { return Exit(1) }

// Exit is a run that ends at once with that exit code, from 0 to 255; 0 is
// success.
func Exit(code int32) Task {
	if err := checkExitCode(code); err != nil {
		return invalidf("Exit: %w", err)
	}
	return Task{Outcome{ExitCode: code}}
}

func checkExitCode(code int32) error {
	if code >= 0 && code <= maxExitCode {
		return nil
	}
	return fmt.Errorf("exit code %d must be from 0 to %d", code, maxExitCode)
}

// Hang is a run that never ends by itself.
func Hang() Task { return Task{Outcome{Hang: true}} }

// OOMKilled is a run whose process is killed because the container is out of
// memory: exit code 137, reason OOMKilled.
func OOMKilled() Task { return Task{Outcome{ExitCode: exitKilled, Reason: pod.ReasonOOMKilled}} }

// OOMKilledChild is a run in which the kernel kills a child of the process for
// want of memory, and the process itself ends with exit code 0. The container
// has the reason OOMKilled and has succeeded all the same: only the exit code
// counts (https://github.com/kubernetes/kubernetes/issues/116042).
func OOMKilledChild() Task { return Task{Outcome{Reason: pod.ReasonOOMKilled}} }

// CommandNotFound is a run that cannot start because the container's image
// has no such command. The message is that of containerd and runc, the exit
// code 127.
func CommandNotFound(command string) Task {
	why := "executable file not found in $PATH"
	if strings.Contains(command, "/") {
		why = "stat " + command + ": no such file or directory"
	}
	return Task{Outcome{
		ExitCode: exitCommandNotFound,
		Reason:   pod.ReasonStartError,
		StartError: "failed to create containerd task: failed to create shim task: OCI runtime create failed: " +
			"runc create failed: unable to start container process: error during container init: " +
			"exec: " + strconv.Quote(command) + ": " + why + ": unknown",
	}}
}

// ConfigMapMissing is a container that cannot be created because its
// environment refers to a ConfigMap that does not exist.
func ConfigMapMissing(name string) Task {
	return Task{Outcome{ConfigError: fmt.Sprintf("configmap %q not found", name)}}
}

// ImageCannotBePulled is a container whose image is not in the registry. The message is
// containerd's. If the node already has the image and does not need to pull it, the run
// succeeds immediately.
func ImageCannotBePulled() Task { return Task{imageNotFound{}} }

type imageNotFound struct{}

func (imageNotFound) Run(a Attempt) Outcome {
	name := image.Canonical(a.Image)
	return Outcome{PullError: fmt.Sprintf("rpc error: code = NotFound desc = failed to pull and unpack image %q: "+
		"failed to resolve reference %q: %s: not found", name, name, name)}
}

func (imageNotFound) String() string { return "imageCannotBePulled" }

// WithLog returns a task whose runs log a copy of these lines instead of their own. A run with
// several steps, such as a run of a [WorkQueue], writes them in its first step.
//
// The placeholders {job}, {pod}, {container}, {index}, {replica}, {run}, {attempt} (see
// [Attempt.Number]) and {item} are replaced with the values of the Attempt. Other braces are
// left unchanged.
func (t Task) WithLog(lines ...string) Task {
	return modify(t, newLog(lines))
}

// Else returns a task that uses w for runs that match none of its entries. Without Else, such a
// run stops the cluster with an [*UnmatchedError]. Else applies to [PerContainer], [PerJob],
// [PerIndex], [Attempts], [Tries] and [FromCommand], even inside wrappers such as [After]. On
// any other task, [Start] reports an error. A second call replaces the first fallback.
func (t Task) Else(w Workload) Task {
	switch of := t.work.(type) {
	case invalid:
		return t
	case *modified:
		return Task{&modified{of.modifier, Task{of.work}.Else(w).work}}
	case *fromCommand:
		return Task{&fromCommand{otherwise: plain(w)}}
	case *choice:
		if of.unit != "" {
			return Task{of.otherwise(w)}
		}
	}
	return invalidf("Else: %s has no entries that may not match", t)
}

// log is a modifier: what each run writes.
type log struct {
	lines []string
	// template is set where a line has placeholders.
	template bool
}

func newLog(lines []string) log {
	l := log{lines: slices.Clone(lines)}
	for _, line := range lines {
		for _, p := range placeholders {
			l.template = l.template || strings.Contains(line, p.name)
		}
	}
	return l
}

func (l log) apply(_ Attempt, o Outcome) Outcome {
	o.Log, o.template = l.lines, l.template
	return o
}

func (log) isFixed() bool  { return true }
func (log) suffix() string { return "" }

var placeholders = []struct {
	name  string
	value func(Attempt) string
}{
	{"{job}", func(a Attempt) string { return a.Job }},
	{"{pod}", func(a Attempt) string { return a.Pod }},
	{"{container}", func(a Attempt) string { return a.Container }},
	{"{index}", func(a Attempt) string { return strconv.Itoa(a.Index) }},
	{"{replica}", func(a Attempt) string { return strconv.Itoa(a.Replica) }},
	{"{run}", func(a Attempt) string { return strconv.Itoa(a.Run) }},
	{"{attempt}", func(a Attempt) string { return strconv.Itoa(a.Number()) }},
	{"{item}", func(a Attempt) string { return strconv.Itoa(a.Item) }},
}

func expand(lines []string, a Attempt) []string {
	pairs := make([]string, 0, 2*len(placeholders))
	for _, p := range placeholders {
		pairs = append(pairs, p.name, p.value(a))
	}
	replacer := strings.NewReplacer(pairs...)
	return legible.Each(lines, func(line string) string { return replacer.Replace(line) })
}
