package whatif

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/firstrun"
	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// A Source says where a run time comes from.
type Source string

// These are the sources, in order of precedence.
const (
	FromWorkload   Source = "workload"
	FromAnnotation Source = "annotation"
	FromCommand    Source = "command"
	FromHistory    Source = "history"
	Unknown        Source = "unknown"
)

// RunTime describes how long the subject's containers run.
type RunTime struct {
	// Source says where the run time comes from. It is Unknown if any container's run time was guessed.
	Source Source `json:"source"`
	// Seconds is the length of the longest undisturbed run, or 0 if it is unknown.
	Seconds float64 `json:"seconds,omitempty"`
	// PastRuns counts the Jobs from which the source FromHistory was taken.
	PastRuns int `json:"pastRuns,omitempty"`
	// If the source is Unknown, a container that nothing describes runs for ShortSeconds in the
	// cases. The claims were checked again with LongSeconds, unless that is 0.
	ShortSeconds float64 `json:"shortSeconds,omitempty"`
	LongSeconds  float64 `json:"longSeconds,omitempty"`
}

// Seconds formats a number of seconds like [Duration].
func Seconds(s float64) string { return Duration(time.Duration(s * float64(time.Second))) }

const (
	// A container that nothing describes is tried with these run times, if they fit.
	shortRunTime = 2 * time.Minute
	longRunTime  = time.Hour
	// A long run may outlast the schedule by up to leastLongRunTime, because it must outlast every outage.
	leastLongRunTime = 15 * time.Minute
	// instantRunTime is the run time of a command that ends at once.
	instantRunTime = 2 * time.Second
)

// With a guessed run time, the Job may use this many quarters of its deadlines and of the time between two runs.
const (
	shortQuarters = 1
	longQuarters  = 3
)

// chooseRunTime sets s.guess and s.RunTime, and records the assumptions about them.
func (s *Subject) chooseRunTime() {
	if s.guess == 0 {
		s.guess = s.fit(shortRunTime, shortQuarters, s.interval())
	}
	s.RunTime.Source = FromCommand
	if s.annotatedRunTime() > 0 {
		s.RunTime.Source = FromAnnotation
	}
	work, err := workload.Start(s.Config.Workload)
	if err != nil { // sim.New reports it
		return
	}

	// Init containers run one after the other, and regular containers run side by side.
	var initTime, regularTime time.Duration
	for _, a := range s.firstAttempts() {
		o := work.Run(a)
		s.updateSource(o)
		s.noteAssumedTime(a, o)
		longest := s.longestTime(a, o)
		if isRegular(&s.spec.Template.Spec, a.Container) {
			regularTime = max(regularTime, longest)
		} else {
			initTime += longest
		}
	}

	switch s.RunTime.Source {
	case Unknown:
		s.RunTime.ShortSeconds = s.guess.Seconds()
	case FromHistory:
		s.RunTime.Seconds = slices.Max(s.Past).Seconds()
		s.RunTime.PastRuns = len(s.Past)
	default:
		podTime := initTime + regularTime
		s.RunTime.Seconds = podTime.Seconds() * float64(s.waves())
	}
}

// annotatedRunTime returns the run time in the subject's annotation, or 0 if there is none.
func (s *Subject) annotatedRunTime() time.Duration {
	annotated, _ := firstrun.RunTime(s.object()) // the loader has checked it
	return annotated
}

// updateSource updates s.RunTime.Source for the outcome of one more container. Once the source is
// Unknown, it stays so.
func (s *Subject) updateSource(o workload.Outcome) {
	if s.RunTime.Source == Unknown {
		return
	}
	annotated := s.annotatedRunTime()
	switch {
	case !o.Assumed:
		if s.HasWorkload && o.After != annotated { // an equal time is taken to come from the annotation
			s.RunTime.Source = FromWorkload
		}
	case annotated > 0:
		// The annotation gives the run time, although it says nothing about this container.
	case len(s.Past) > 0:
		s.RunTime.Source = FromHistory
	default:
		s.RunTime.Source = Unknown
	}
}

// noteAssumedTime adds an assumption if whatif chooses the container's run time, unless past Jobs give it.
func (s *Subject) noteAssumedTime(a workload.Attempt, o workload.Outcome) {
	d, isAssumed := s.assumedTime(a, o)
	isFromHistory := o.Assumed && len(s.Past) > 0
	if isAssumed && !isFromHistory {
		s.assume(fmt.Sprintf("container %s succeeds after %s", a.Container, Duration(d)))
	}
}

// longestTime returns the longest time for which the attempt may run. o is one of its possible outcomes.
func (s *Subject) longestTime(a workload.Attempt, o workload.Outcome) time.Duration {
	if d, isAssumed := s.assumedTime(a, o); isAssumed {
		return d
	}
	extent, err := workload.ExtentOf(s.Config.Workload, a)
	if err != nil { // the workload cannot tell its range
		return o.After
	}
	return min(extent.Longest, sim.DefaultMaxTime)
}

// firstAttempts returns the first run of each container that is not a sidecar.
func (s *Subject) firstAttempts() []workload.Attempt {
	var list []workload.Attempt
	_, spec, a := firstrun.Attempt(s.object())
	for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
		if !spec.HasSidecar(c.Name) {
			a.Container = c.Name
			a.Image = c.Image
			a.Spec = &c
			list = append(list, a)
		}
	}
	return list
}

// assumedTime returns the run time that whatif uses for the attempt in place of o.After. The second
// result is false if whatif keeps o.After.
func (s *Subject) assumedTime(a workload.Attempt, o workload.Outcome) (time.Duration, bool) {
	simplySucceeds := !o.Hang && o.Next == nil && o.ExitCode == 0
	if !simplySucceeds {
		return 0, false
	}
	if o.Assumed {
		return s.undescribedTime(a, o), true
	}
	isInstantCommand := o.After == 0 && !s.HasWorkload
	if isInstantCommand { // it would leave no moment for a failure
		return min(instantRunTime, s.guess), true
	}
	return 0, false
}

// undescribedTime returns the run time of a container that neither a workload nor its command describes.
func (s *Subject) undescribedTime(a workload.Attempt, o workload.Outcome) time.Duration {
	if s.annotatedRunTime() == 0 {
		if len(s.Past) == 0 {
			return s.guess
		}
		if isRegular(&s.spec.Template.Spec, a.Container) {
			timePerPod := slices.Max(s.Past) / time.Duration(s.waves())
			return max(time.Second, timePerPod)
		}
	}
	return min(o.After, s.guess) // an init container adds little to a known run time
}

// waves returns how many pods the Job runs one after the other. That is its completions divided by the
// number of pods that run at once, rounded up.
func (s *Subject) waves() int32 {
	completions := max(1, field.ValueOr(s.spec.Completions, 1))
	return (completions-1)/firstrun.Width(s.spec) + 1
}

// scheduled returns the first n times at which the CronJob is due within that long from the start.
func (s *Subject) scheduled(within time.Duration, n int) []time.Time {
	start := cmp.Or(s.Config.Start, sim.DefaultStart)
	end := start.Add(within + time.Nanosecond) // so that a run at the very end counts
	return firstrun.Scheduled(s.Config.CronJobController, s.cron, start, end, n)
}

// interval returns the time between the first two scheduled runs, or 0 if there are none.
func (s *Subject) interval() time.Duration {
	times := s.scheduled(sim.DefaultMaxTime, 2)
	if len(times) < 2 {
		return 0
	}
	return times[1].Sub(times[0])
}

// fit returns a run time for each container, in whole seconds from 1s up to wanted. With that run time, the
// Job needs at most the given number of quarters of its deadlines and of the interval between two runs.
// An interval of 0 is ignored.
func (s *Subject) fit(wanted time.Duration, quarters int, interval time.Duration) time.Duration {
	// The init containers run one after the other, and then all regular containers at once.
	stages := len(s.spec.Template.Spec.InitContainers) + 1
	runTime := wanted
	for _, podLimit := range s.podTimeLimits(interval) {
		stageLimit := podLimit / time.Duration(stages)
		runTime = min(runTime, stageLimit/4*time.Duration(quarters))
	}
	return max(time.Second, runTime.Truncate(time.Second))
}

// podTimeLimits returns how long one pod may take under each limit that exists: the pod's deadline, the
// Job's deadline, and the interval between two runs. An interval of 0 is ignored.
func (s *Subject) podTimeLimits(interval time.Duration) []time.Duration {
	var limits []time.Duration
	waves := time.Duration(s.waves())
	if seconds := s.spec.Template.Spec.ActiveDeadlineSeconds; seconds != nil {
		limits = append(limits, apitime.Seconds(*seconds))
	}
	if seconds := s.spec.ActiveDeadlineSeconds; seconds != nil {
		limits = append(limits, apitime.Seconds(*seconds)/waves)
	}
	if interval > 0 {
		limits = append(limits, interval/waves)
	}
	return limits
}

// longGuess returns the second run time to try, or 0 if the run time is known or no longer one fits.
func (s *Subject) longGuess() time.Duration {
	if s.RunTime.Source != Unknown {
		return 0
	}
	interval := s.interval()
	mayOutlastSchedule := interval > 0 && s.concurrency() != cronjob.ReplaceConcurrent
	if mayOutlastSchedule {
		const leastInterval = leastLongRunTime / longQuarters * 4 // leastLongRunTime just fits into it
		interval = max(interval, leastInterval)
	}
	long := s.fit(longRunTime, longQuarters, interval)
	if long <= s.guess {
		return 0
	}
	return long
}
