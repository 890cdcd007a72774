package casetest

import (
	"context"
	"strings"
	"time"

	"github.com/jobsim/jobsim/pod"
)

// A Host is what package simexec needs from the simulation to run a real process as a container.
type Host interface {
	// Container describes the run of the container. A call also tells the search that the program is a real process.
	Container() Container
	// Turn returns a channel that is closed once all goroutines of the case are idle. No virtual time
	// passes until then. Processes take turns in a fixed order.
	Turn() <-chan struct{}
	// Idle is like Turn, but serves any number of goroutines in the order of their calls, and before any turn.
	Idle() <-chan struct{}
	// PollWhenIdle makes the case call poll before virtual time passes. poll waits that long in real time for input, and
	// reports whether any has come. It does not suit a function, whose mutexes can keep a case from idling.
	// Call it again if a server has something to react to that was no step.
	PollWhenIdle(poll func(time.Duration) bool)
	// Steps returns the number of steps that all processes of the case have taken.
	Steps() int
	// WaitsFor tells the watchdog that the process waits for a real server.
	WaitsFor(ServerWait)
	// IsStalled reports whether a stall holds up the steps of the process.
	IsStalled() bool
	// Write takes the named step, which writes data to a volume, and reports whether the search injects
	// [DiskFull]. It returns an error if the process has ended.
	Write(name string) (isDiskFull bool, err error)
	// SetOutput records the lines of the process's output that a report shows. crash is the message and the stack
	// trace of the last panic in the whole output, or "" if there is none.
	SetOutput(lines []string, crash string)
	// SetStack gives the GOROOT in the process's stack traces, and a function that returns the stack trace of its
	// main goroutine. That function may end the process.
	SetStack(goroot string, mainStack func() string)
	// ReachLimit ends the case, because the process seems to hang. isSpin is set for the limit on processor time.
	ReachLimit(reason error, isSpin bool)
	// WaitedWithoutTimeout records that the process has waited for the server for minutes, and that no known limit applied.
	WaitedWithoutTimeout(server string)
}

// StartsCrash reports whether Go's runtime prints the line of output before a stack trace.
func StartsCrash(line string) bool {
	return strings.HasPrefix(line, "panic: ") || strings.HasPrefix(line, "fatal error: ")
}

// A Container describes one run of a container.
type Container struct {
	// Pod is the container's pod, or nil if the pod is gone. Spec is the container's part of its spec.
	Pod  *pod.Pod
	Spec *pod.Container
	// Run counts the runs of the container in its pod, starting at 1.
	Run int
	// Seed is the seed of the cluster.
	Seed uint64
	// Manifests holds the paths of the scenario's files.
	Manifests []string
	// HasTimeLimit is set if a deadline, or the next run of a CronJob, ends a process that runs on.
	HasTimeLimit bool
	// IsAfterSpin is set if an earlier case has reached the limit on processor time. The test then fails anyway, so a
	// lower limit applies.
	IsAfterSpin bool
}

// A Conn is a connection of package adapter.
type Conn interface {
	// SetCallers is called before a real process first reads or writes. It gives the names of the functions
	// on the process's stack, which show the client library.
	SetCallers(functions string)
}

// HTTP2Preface is the start of a gRPC or HTTP/2 connection without TLS.
const HTTP2Preface = "PRI * HTTP/2.0\r\n"

// A ServerWait describes a wait for a real server.
type ServerWait struct {
	// Server is the address that the program has dialed, and Request names its latest call there.
	Server, Request string
	// At is the virtual time.
	At time.Time
}

// hostKey is the context key of a Host.
type hostKey struct{}

// WithHost returns a copy of ctx for which [HostOf] returns h.
func WithHost(ctx context.Context, h Host) context.Context {
	return context.WithValue(ctx, hostKey{}, h)
}

// HostOf returns the host of a process's context, or nil if there is none.
func HostOf(ctx context.Context) Host {
	h, _ := ctx.Value(hostKey{}).(Host)
	return h
}
