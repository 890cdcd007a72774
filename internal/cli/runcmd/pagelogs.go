package runcmd

import (
	"fmt"
	"strings"

	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/sim"
)

// A logSource identifies one run of a container. The first run has the number 1.
type logSource struct {
	namespace, pod, container string
	number                    int32
}

// runLogs collects the log of every container run for the playground, including the logs that kubectl
// no longer shows at the end.
type runLogs struct {
	runs  []logSource // in the order of their first lines
	lines map[logSource][]string
}

func (l *runLogs) add(line sim.LogLine) {
	run := logSource{namespace: line.Namespace, pod: line.Pod, container: line.Container, number: line.Run}
	if l.lines[run] == nil {
		l.runs = append(l.runs, run)
	}
	field.Put(&l.lines, run, append(l.lines[run], line.Text))
}

// format returns each log below a heading.
func (l *runLogs) format(c *sim.Cluster) string {
	var all strings.Builder
	for _, run := range l.runs {
		fmt.Fprintf(&all, "\n%s\n%s\n", run.heading(c), strings.Join(l.lines[run], "\n"))
	}
	return all.String()
}

// heading returns the kubectl command that prints the run's log, or says why that log is gone.
func (r logSource) heading(c *sim.Cluster) string {
	name := fmt.Sprintf("# Pod %s, container %s, run %d", r.pod, r.container, r.number)
	p := c.Pod(r.namespace, r.pod)
	if p == nil {
		return name + " (this log was deleted with its pod)"
	}
	if podrules.StatusOf(p, r.container).RestartCount >= r.number {
		return name + " (kubectl logs now shows a later run)"
	}
	return "$ " + cmdutil.KubectlLine(logsCommand(p, r.container))
}
