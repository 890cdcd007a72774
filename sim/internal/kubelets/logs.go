package kubelets

import (
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/sim/internal/apiserver"
	"github.com/jobsim/jobsim/sim/internal/memsize"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// A runLog holds the lines that one run of a container wrote, and the time of each line.
type runLog struct {
	container int
	run       int32
	lines     []string
	times     []time.Duration
}

// log appends output to the current run's log. Like a real node, it keeps the logs of the latest
// run and the one before.
func (c *container) log(output []string) {
	if len(output) == 0 {
		return
	}
	k, run := c.worker.kubelets, c.run().Number
	k.opts.Budget.Add(memsize.Lines(output))
	n := k.privateNotes(c.worker.pod)
	i := slices.IndexFunc(n.logs, func(l runLog) bool { return l.container == c.index && l.run == run })
	if i < 0 {
		n.logs = slices.DeleteFunc(n.logs, func(l runLog) bool { return l.container == c.index && l.run < run-1 })
		i = len(n.logs)
		n.logs = append(n.logs, runLog{container: c.index, run: run})
	}
	l, lines := &n.logs[i], splitLines(output)
	if l.lines == nil {
		l.lines = slices.Clip(lines)
	} else {
		l.lines = append(l.lines, lines...)
	}
	for range lines {
		l.times = append(l.times, k.opts.Loop.Elapsed())
	}
	k.opts.OnLog(c.worker.pod, c.spec().Name, run, lines)
}

// These constants limit a termination message that is taken from the log (upstream:
// MaxContainerTerminationMessageLogLines, MaxContainerTerminationMessageLogLength).
const (
	maxMessageLines = 80
	maxMessageBytes = 2048
)

// messageFromLog returns the end of the current run's log if the container's
// terminationMessagePolicy asks for that, and "" otherwise (upstream:
// readLastStringFromContainerLogs).
func (c *container) messageFromLog() string {
	extra, n := c.spec().Extra, c.worker.kubelets.notes.Get(c.worker.pod)
	if extra == nil || extra.TerminationMessagePolicy != "FallbackToLogsOnError" || n == nil || n.private == nil {
		return ""
	}
	for _, l := range n.private.logs {
		if l.container == c.index && l.run == c.run().Number {
			text := strings.Join(l.lines[max(0, len(l.lines)-maxMessageLines):], "\n") + "\n"
			return strings.Clone(strings.ToValidUTF8(text[max(0, len(text)-maxMessageBytes):], ""))
		}
	}
	return ""
}

// splitLines splits the strings at newlines. It returns its argument if there are none.
func splitLines(output []string) []string {
	if !slices.ContainsFunc(output, func(s string) bool { return strings.Contains(s, "\n") }) {
		return output
	}
	lines := make([]string, 0, len(output))
	for _, s := range output {
		lines = append(lines, strings.Split(s, "\n")...)
	}
	return lines
}

// Log returns the lines of a container's latest or previous run, and the time of each line. The
// container name may be empty if the pod has only one regular container. The caller must not modify
// the slices.
func (k *Kubelets) Log(r *store.Pod, container string, previous bool) (lines []string, times []time.Duration, err error) {
	p := r.Get()
	index, err := podrules.LogContainer(p, container)
	if err != nil {
		return nil, nil, apiserver.BadRequest(err.Error())
	}
	run, err := p.LogRun(p.Spec.Container(index).Name, previous)
	if err != nil {
		return nil, nil, apiserver.BadRequest(err.Error())
	}
	if n := k.notes.Get(r); n != nil && n.private != nil {
		for _, l := range n.private.logs {
			if l.container == index && l.run == run {
				return l.lines, l.times, nil
			}
		}
	}
	return nil, nil, nil
}
