package workload

import (
	"errors"
	"fmt"
	"reflect"
	"time"

	"github.com/jobsim/jobsim/pod"
)

// Workload decides what a container does. It is to the cluster what an
// http.Handler is to a server: the cluster calls Run once for each run of a
// container, when the run is about to start, and carries out the Outcome.
//
// Most workloads come from the constructors of this package. A custom workload is a [Func] or
// any type with a Run method. It should return the same Outcome for the same Attempt, and take
// all randomness from Attempt.Rand. If it needs state, it should implement [Beginner]. It may
// read the cluster that calls it, but must not change it.
//
// A nil sim.Config.Workload means [Default]. Inside another workload, a nil Workload or a nil
// pointer is an error that [Start] reports.
type Workload interface {
	// Run returns the outcome of a run that is about to start. If the Workload is an
	// Outcome.Next, Run returns the next step of the run.
	Run(Attempt) Outcome
}

// Func adapts a function to the Workload interface:
//
//	workload.Func(func(a workload.Attempt) workload.Outcome {
//		if a.Index == 3 {
//			return workload.Outcome{ExitCode: 1, Log: []string{"index 3 always fails"}}
//		}
//		return workload.After(time.Second, workload.Succeed()).Run(a)
//	})
type Func func(Attempt) Outcome

// Run calls f. If f is nil, it returns an Outcome with Err set.
func (f Func) Run(a Attempt) Outcome {
	if f == nil {
		return Outcome{Err: errNil}
	}
	return f(a)
}

// Attempt describes a run of a container that is about to start, or to continue with its next
// step (see Outcome.Next).
type Attempt struct {
	// Namespace, Job, Pod and Container name what runs. Job is empty for a
	// pod that no Job controls.
	Namespace, Job, Pod, Container string
	// Image is the container's image, as its spec names it.
	Image string
	// Spec is the container if it has a command or args, and nil otherwise.
	// A workload must not modify it.
	Spec *pod.Container
	// Index is the completion index of the pod, or -1 if it has none.
	Index int
	// Replica is the pod's position in the order of creation, starting at 1. An Indexed Job
	// counts the pods of each index separately.
	Replica int
	// Run counts the runs of the container in its pod, from 1.
	Run int
	// Try counts the kubelet's tries to start this run, starting at 1. It increases after a
	// failed image pull or a failure to create the container.
	Try int
	// Item is the number of the current [WorkQueue] item, starting at 1, or 0 outside a queue.
	Item int
	// Start is when the run starts, in virtual time.
	Start time.Time
	// Elapsed is the time since the run started. It is 0 except in calls to an Outcome.Next.
	Elapsed time.Duration
	// Rand is the random stream for this step of this run. It is derived from the seed,
	// Namespace, Job, Container, Index, Replica, Run, Try, the number of the step, and the
	// number of earlier Jobs with the same name. For a pod without a Job, it also depends on
	// Pod. It is valid only until Run returns.
	Rand *Rand
}

// Number returns the number of the attempt: Replica + Run − 1. It counts 1, 2, 3, … both when
// failed pods are replaced (restartPolicy Never) and when the container is restarted in place
// (OnFailure).
func (a Attempt) Number() int { return a.Replica + a.Run - 1 }

// Beginner is an optional interface for a custom Workload that has state. Each cluster gets its
// own copy, in the initial state. If the copy has a method Unused() []string, [Instance.Unused]
// includes its result.
type Beginner interface {
	Workload
	// Begin returns the copy. [Start] calls it, possibly for several clusters concurrently, so
	// it must not modify the receiver.
	Begin() Workload
}

// Interrupter is an optional interface for a custom Outcome.Next. It is notified if the run
// stops before the next step, for example because the pod was deleted or its node was lost.
type Interrupter interface {
	Workload
	// Interrupted is called once, after the process has ended. It receives the Attempt of the
	// last step, with Elapsed updated and without Rand.
	Interrupted(Attempt)
}

// DefaultRunTime is how long a container runs under [Default]. It is long
// enough to be seen running.
const DefaultRunTime = 5 * time.Second

// Default is a run that succeeds after [DefaultRunTime].
func Default() Task { return Task{} }

var defaultOutcome = Outcome{After: DefaultRunTime}

var errNil = errors.New("a Workload is nil")

// invalid stands where a constructor was given something that it does not
// allow. [Start] reports it; a run that comes to it without stops the cluster.
type invalid struct{ err error }

func invalidf(format string, args ...any) Task {
	return Task{invalid{fmt.Errorf(format, args...)}}
}

func (i invalid) Run(Attempt) Outcome { return Outcome{Err: i.err} }

func (i invalid) String() string { return "invalid: " + i.err.Error() }

// plain returns what a Task holds, other workloads as they are, and for nil and
// a nil pointer or function an invalid one.
func plain(w Workload) Workload {
	switch w := w.(type) {
	case nil:
		return invalid{errNil}
	case Task:
		if w.work == nil {
			return defaultOutcome
		}
		return w.work
	}
	if v := reflect.ValueOf(w); (v.Kind() == reflect.Pointer || v.Kind() == reflect.Func) && v.IsNil() {
		return invalid{fmt.Errorf("%w: %T", errNil, w)}
	}
	return w
}

// describe names a workload in a few words.
func describe(w Workload) string {
	w = plain(w)
	if s, ok := w.(fmt.Stringer); ok {
		return s.String()
	}
	return fmt.Sprintf("%T", w)
}
