package sim

import (
	"fmt"
	"math"
	"time"

	"github.com/jobsim/jobsim/internal/random"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/pod/kubelet"
	"github.com/jobsim/jobsim/sim/workload"
)

// container is the container runtime's part in one container of a pod: it
// carries out the Outcomes of the workload.
type container struct {
	worker *podWorker
	index  int
	// doing is what the pending task does when it fires with token.
	doing activity
	token uint32
	// killToken is that of the task that ends a run that was ordered to stop.
	killToken uint32
	changedAt uint32 // the number of looks, podWorker.looks, at the latest change
	// asked: outcome is that of the next run, which has not started.
	asked   bool
	alike   uint8 // how many outcomes before it took just as long, up to surelyAlike
	outcome workload.Outcome

	attempt workload.Attempt
	// namesakes is that of the attempt's Job.
	namesakes int64
	rand      workload.Rand
	tries     int // how often the start of the next run was attempted
	steps     int // how often the workload was asked in this run
	term      workload.Termination
	last      ending // of a run that was ordered to stop
	// grace is how long it may take after the SIGTERM that it gets when its preStop hook is over; 0: it
	// has got that.
	grace time.Duration
	// ends is when a run ends that has got SIGTERM, unless it is killed before; 0: it has got none.
	ends time.Duration
	// health is what probes find; nil: that all is well. It counts from healthSince.
	health      *workload.Health
	healthSince time.Duration
}

// ending is how a run ends that was ordered to stop.
type ending struct {
	exitCode int32
	log      []string
}

// activity is what a container is doing until its next task is due.
type activity uint8

const (
	pulling activity = iota + 1
	starting
	working
	retrying
	unnoticed // it could not be started, which the kubelet has not seen yet
)

func (k *container) run() *kubelet.Run { return &k.worker.runs[k.index] }

func (k *container) spec() *pod.Container { return k.worker.pod.get().Spec.Container(k.index) }

// isAlive reports whether the container runs or is about to.
func (k *container) isAlive() bool {
	s := k.run().State
	return s == kubelet.Running || s == kubelet.Starting
}

// reset makes the container ready for another pod. The token stays ahead of
// all tasks that are pending.
func (k *container) reset() {
	*k = container{token: (k.token + 1) &^ killBit, killToken: (k.killToken + 1) &^ killBit}
}

// later arranges for the activity to be over after d, instead of what was
// pending.
func (k *container) later(c *Cluster, a activity, d time.Duration) {
	k.doing = a
	k.token = (k.token + 1) &^ killBit
	c.after(d, k, k.token)
}

func (k *container) fire(c *Cluster, token uint32) {
	w := k.worker
	if w == nil || !k.changed(c, token) && !w.unseen {
		return
	}
	// What containers of one pod do at one moment, with nothing in between, the kubelet
	// sees at one look. It looks between two changes of the same one: a sidecar that
	// ends as soon as it runs has run, and what comes after it may start.
	k.changedAt = w.looks
	if next, ok := c.queue.following(c.now).(*container); ok && next.worker == w && next.changedAt != w.looks {
		w.unseen = true
		return
	}
	if wait := k.untilSeen(c); wait > 0 {
		w.unseen, w.expectsNews = false, true
		c.after(wait, w, w.token)
		return
	}
	c.kubelets.sync(c, w)
}

// changed does what was scheduled with that token, and reports whether the kubelet sees
// something of it.
func (k *container) changed(c *Cluster, token uint32) bool {
	switch token {
	case k.killToken | killBit:
		if k.grace > 0 {
			return k.signal(c, k.grace)
		}
		k.killed(c)
		return true
	case k.token:
		doing, before := k.doing, k.run().ConfigError
		k.proceed(c)
		switch doing {
		case working:
			return k.run().State != kubelet.Running
		case retrying:
			return k.run().ConfigError != before
		}
		return true
	}
	return false // overtaken
}

// proceed is the end of what the container was doing.
func (k *container) proceed(c *Cluster) {
	switch k.doing {
	case pulling:
		k.pulled(c)
	case starting:
		k.started(c)
	case working:
		k.stepped(c)
	case retrying:
		k.drop(c)
		k.ask(c)
		k.run().ConfigError = k.outcome.ConfigError
		if k.outcome.ConfigError != "" {
			k.later(c, retrying, k.worker.configRetry(c))
		}
	}
}

// act carries out an order of the kubelet, and reports whether it took effect
// at this moment.
func (k *container) act(c *Cluster, a kubelet.Action) bool {
	switch a.Kind {
	case kubelet.Pull:
		k.run().Apply(a, c.Now())
		k.drop(c)
		return k.soon(c, pulling, c.latency(k.worker.pod.get()).Pull, k.pulled)
	case kubelet.Start:
		k.ask(c)
		if k.outcome.ConfigError != "" {
			k.run().ConfigError = k.outcome.ConfigError
			k.later(c, retrying, k.worker.configRetry(c))
			return true
		}
		k.run().Apply(a, c.Now())
		return k.soon(c, starting, c.latency(k.worker.pod.get()).Start, k.started) && k.isStartSeen(c)
	case kubelet.Abandon:
		k.run().Apply(a, c.Now())
		k.worker.rebooted = true
		return true
	case kubelet.Reset, kubelet.Mark:
		k.run().Apply(a, c.Now())
		return a.Kind == kubelet.Reset
	}
	k.run().Apply(a, c.Now())
	return k.stop(c, a)
}

// soon does something after a latency, at once if there is none.
func (k *container) soon(c *Cluster, a activity, latency time.Duration, do func(*Cluster)) bool {
	if latency > 0 {
		k.later(c, a, latency)
		return false
	}
	do(c)
	return true
}

// ask asks the workload what the next run comes to, unless it was asked.
func (k *container) ask(c *Cluster) {
	if k.asked {
		return
	}
	k.asked, k.steps = true, 0
	k.tries++
	if k.tries > 1 && k.failsAsBefore(c) {
		k.attempt.Try = k.tries
		return
	}
	r := k.worker.pod
	k.attempt = workload.Attempt{
		Namespace: r.get().Namespace,
		Pod:       r.get().Name,
		Container: k.spec().Name,
		Image:     k.spec().Image,
		Index:     job.CompletionIndex(r.get()),
		Replica:   max(1, int(r.derived.replica)),
		Run:       int(k.run().Number) + 1,
		Try:       k.tries,
		Start:     c.Now(),
	}
	if spec := k.spec(); len(spec.Command)+len(spec.Args) > 0 {
		k.attempt.Spec = spec
	}
	if owner := r.derived.owner; owner != nil {
		k.attempt.Job, k.namesakes = owner.get().Name, owner.derived.numbers.namesakes
	}
	before := k.outcome.After
	k.outcome, k.alike = k.next(c), min(k.alike+1, surelyAlike)
	if k.outcome.After != before {
		k.alike = 0
	}
	k.term, k.health = terminatedAtOnce, nil
}

// failsAsBefore asks the workload whether this try comes to what the one before came to.
func (k *container) failsAsBefore(c *Cluster) (lasts bool) {
	c.asked = &k.attempt
	c.call(aWorkload, func() { lasts = c.workload.Lasts(k.attempt, k.outcome) })
	return lasts
}

// terminatedAtOnce is what SIGTERM does to a process that does not handle it.
var terminatedAtOnce = workload.Termination{ExitCode: 128 + 15}

// next asks the workload how the run begins or goes on. Where it has no answer
// the cluster stops, and the run is one that cannot start.
func (k *container) next(c *Cluster) workload.Outcome {
	k.steps++
	a := &k.attempt
	id := random.New(c.cfg.Seed).Name(a.Namespace).Name(a.Job)
	if a.Job == "" {
		id = id.Name(a.Pod)
	}
	k.rand = workload.Rand(afterNamesakes(id, k.namesakes).Number(int64(a.Index)).Number(int64(a.Replica)).Name(a.Container).
		Number(int64(a.Run)).Number(int64(a.Try)).Number(int64(k.steps)).Source())
	a.Rand = &k.rand
	c.asked = a
	var o workload.Outcome
	c.call(aWorkload, func() {
		if k.steps == 1 {
			o = c.workload.Run(*a)
		} else {
			o = c.workload.Continue(k.outcome, *a)
		}
	})
	if o.Err == nil {
		return o
	}
	return c.failWorkload(o.Err)
}

// failWorkload stops the cluster, and returns the outcome of a run that cannot start.
func (c *Cluster) failWorkload(err error) workload.Outcome {
	c.fail(fmt.Errorf("at %s: workload: %w (seed %d)", c.now, err, c.cfg.Seed))
	return workload.Outcome{ExitCode: exitNotStarted, StartError: err.Error(), Message: err.Error()}
}

// The exit codes of a process that a signal ended, and of one that could not be
// started.
const (
	exitKilled     = 128 + 9
	exitNotStarted = 128
)

// pulled is the end of a pull.
func (k *container) pulled(c *Cluster) {
	k.ask(c)
	run := k.run()
	if k.outcome.PullError != "" {
		run.Image, run.PullError, run.PullFailed = kubelet.ImageFailed, k.outcome.PullError, c.Now()
		k.drop(c)
		return
	}
	run.Image, run.PullError = kubelet.ImagePresent, ""
	if n := k.worker.pod.derived.node; n != nil {
		n.images.Put(k.spec().Image, arrival{c.now, k.worker.pod})
	}
}

// started is the moment at which the process runs, or turns out not to start.
func (k *container) started(c *Cluster) {
	run := k.run()
	k.asked, k.ends = false, 0
	c.totals.began(run, k.worker.pod.derived.owner)
	if k.outcome.StartError != "" {
		run.StartFailed = true
		k.exit(c, k.outcome.ExitCode, k.outcome.Reason, k.outcome.StartError)
		return
	}
	run.State, run.StartedAt = kubelet.Running, c.Now()
	k.attempt.Start = run.StartedAt
	k.begin(c)
}

// begin begins a step of the run.
func (k *container) begin(c *Cluster) {
	if k.outcome.Term != nil {
		k.term = *k.outcome.Term
	}
	if k.outcome.Health != nil {
		k.health, k.healthSince = k.outcome.Health, c.now
		for _, p := range k.worker.probers {
			p.arm(c)
		}
	}
	k.later(c, working, max(0, k.outcome.After))
}

// stepped is the end of a step: the run goes on, or ends.
func (k *container) stepped(c *Cluster) {
	k.log(c, k.outcome.Log)
	switch {
	case k.outcome.Hang:
		k.doing = 0
		k.token++
	case k.outcome.Next != nil:
		k.attempt.Elapsed = c.Now().Sub(k.run().StartedAt)
		k.outcome = k.next(c)
		k.begin(c)
	default:
		k.exit(c, k.outcome.ExitCode, k.outcome.Reason, k.outcome.Message)
	}
}

func (k *container) exit(c *Cluster, code int32, reason, message string) {
	run := k.run()
	wasRunning := run.State == kubelet.Running
	run.State, run.FinishedAt = kubelet.Exited, c.Now()
	run.ExitCode, run.Reason, run.Message = code, reason, message
	c.weight.added += int64(len(message))
	if wasRunning {
		c.totals.ended(run, k.spec().IsSidecar())
	}
	if c.records != nil && (wasRunning || run.StartFailed) {
		recordExit(k.worker.pod, k.index, run)
	}
	k.doing = 0
	k.token++
	k.killToken++
	k.outcome.Next, k.tries = nil, 0
}

// stop orders the run to end, and reports whether it has ended already.
func (k *container) stop(c *Cluster, a kubelet.Action) bool {
	if !k.isAlive() {
		return true
	}
	if k.run().State == kubelet.Starting {
		k.drop(c)
		k.exit(c, exitKilled, "", "")
		return true
	}
	if a.PreStop > 0 && (k.ends == 0 || k.ends-c.now > a.PreStop) {
		k.grace = a.Grace
		k.killToken++
		c.after(a.PreStop, k, k.killToken|killBit)
		return false
	}
	return k.signal(c, max(a.PreStop, a.Grace)) // an earlier kubelet may have sent SIGTERM: it ends before the hook then
}

// signal sends SIGTERM, and SIGKILL when the grace has passed. It reports whether the run has ended already.
func (k *container) signal(c *Cluster, grace time.Duration) bool {
	k.grace = 0
	k.terminate(c)
	dies := k.ends - c.now
	k.last = ending{k.term.ExitCode, k.term.Log}
	if dies > grace {
		dies = grace
		k.last = ending{exitCode: exitKilled}
	}
	if dies <= 0 {
		k.killed(c)
		return true
	}
	k.killToken++
	c.after(dies, k, k.killToken|killBit)
	return false
}

// terminate sends SIGTERM, once in a run (containerd: StopContainer). It ends what the process was doing, unless
// that ignores it.
func (k *container) terminate(c *Cluster) {
	switch {
	case k.ends != 0:
	case k.term.Ignore:
		k.ends = math.MaxInt64
	default:
		k.token++
		k.ends = c.now + min(k.term.After, math.MaxInt64-c.now)
	}
}

// killBit marks the token of the task that ends a run that was ordered to stop.
const killBit = 1 << 31

// killed is the end of a run that was ordered to stop.
func (k *container) killed(c *Cluster) {
	k.interrupt(c)
	k.log(c, k.last.log)
	k.exit(c, k.last.exitCode, "", "")
}

// drop forgets an outcome that was asked for and whose run does not begin.
func (k *container) drop(c *Cluster) {
	if k.asked {
		k.asked = false
		k.interrupt(c)
	}
}

// interrupt notifies a workload that has more steps that there will be none.
func (k *container) interrupt(c *Cluster) {
	if i, ok := k.outcome.Next.(workload.Interrupter); ok {
		k.attempt.Elapsed = 0
		if k.run().State == kubelet.Running {
			k.attempt.Elapsed = c.Now().Sub(k.run().StartedAt)
		}
		k.attempt.Rand = nil
		c.call(aWorkload, func() { i.Interrupted(k.attempt) })
	}
	k.outcome.Next = nil
}

// log keeps what the run writes.
func (k *container) log(c *Cluster, lines []string) {
	if len(lines) > 0 {
		c.weight.added += textWeight(lines)
		k.worker.log(k.index, k.run().Number, c.now, lines)
	}
}
