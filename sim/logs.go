package sim

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/pod"
)

// runLog is what one run of a container wrote, and when each line.
type runLog struct {
	container int
	run       int32
	lines     []string
	times     []time.Duration
}

// log keeps lines of a run. As on a node, the logs of the newest run and of
// the one before it are kept.
func (w *podWorker) log(container int, run int32, at time.Duration, texts []string) {
	n := w.pod.derived.allNotes()
	i := slices.IndexFunc(n.logs, func(l runLog) bool { return l.container == container && l.run == run })
	if i < 0 {
		n.logs = slices.DeleteFunc(n.logs, func(l runLog) bool { return l.container == container && l.run < run-1 })
		i = len(n.logs)
		n.logs = append(n.logs, runLog{container: container, run: run})
	}
	l, lines := &n.logs[i], split(texts)
	if l.lines == nil {
		l.lines = slices.Clip(lines)
	} else {
		l.lines = append(l.lines, lines...)
	}
	for range lines {
		l.times = append(l.times, at)
	}
}

// split returns lines of which none has a line feed: mostly the texts themselves.
func split(texts []string) []string {
	if !slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(text, "\n") }) {
		return texts
	}
	lines := make([]string, 0, len(texts))
	for _, text := range texts {
		lines = append(lines, strings.Split(text, "\n")...)
	}
	return lines
}

// Logs returns the log lines of a container's latest run. If the argument previous is true, it
// returns the lines of the run before that, like kubectl logs --previous. The container name may be
// empty if the pod has only one container. The logs of a deleted pod are available while the
// cluster retains the pod; see [Config.KeepRemoved].
func (c *Cluster) Logs(namespace, name, container string, previous bool) ([]string, error) {
	l, err := c.logOf(namespace, name, container, previous)
	return slices.Clone(l.lines), err
}

// LogTimes returns the timestamp of each line that [Cluster.Logs] returns.
func (c *Cluster) LogTimes(namespace, name, container string, previous bool) (times []time.Time, err error) {
	l, err := c.logOf(namespace, name, container, previous)
	for _, at := range l.times {
		times = append(times, c.Start().Add(at))
	}
	return times, err
}

// logOf returns what a run has written.
func (c *Cluster) logOf(namespace, name, container string, previous bool) (runLog, error) {
	c = c.orZero()
	r := c.pods.findKept(namespace, name)
	if r == nil {
		return runLog{}, notFoundError("pods", name)
	}
	index, err := findContainer(r.get(), container)
	if err != nil {
		return runLog{}, err
	}
	run, err := r.get().LogRun(r.get().Spec.Container(index).Name, previous)
	if err != nil {
		return runLog{}, &APIError{"BadRequest", err.Error()}
	}
	if more := r.derived.moreNotes(); more != nil {
		for _, l := range more.logs {
			if l.container == index && l.run == run {
				return l, nil
			}
		}
	}
	return runLog{}, nil
}

// findContainer returns the position of a container: first the init
// containers, then the others.
func findContainer(p *pod.Pod, name string) (int, error) {
	inits, regular := p.Spec.InitContainers, p.Spec.Containers
	if name == "" {
		if len(inits)+len(regular) == 1 {
			return 0, nil
		}
		return 0, &APIError{"BadRequest", fmt.Sprintf(
			"a container name must be specified for pod %s, choose one of: [%s]%s",
			p.Name, strings.Join(names(regular), " "), orInit(names(inits)))}
	}
	if i := slices.Index(append(names(inits), names(regular)...), name); i >= 0 {
		return i, nil
	}
	return 0, &APIError{"BadRequest", fmt.Sprintf("container %s is not valid for pod %s", name, p.Name)}
}

func orInit(names []string) string {
	if len(names) == 0 {
		return ""
	}
	return " or one of the init containers: [" + strings.Join(names, " ") + "]"
}

func names(containers []pod.Container) []string {
	return legible.Each(containers, func(c pod.Container) string { return c.Name })
}
