package sim

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jobsim/jobsim/internal/random"
	"github.com/jobsim/jobsim/sim/workload"
)

// Fault is a rule that makes API calls from cluster components fail; see [Config.Faults]. The zero
// Fault makes every call fail with "connection refused", forever.
type Fault struct {
	// Component, Verb and Kind select the calls that the fault matches. An empty field matches any
	// value. Recording an event is a call of kind [KindEvent].
	Component Component
	Verb      Verb
	Kind      string
	// From and Until limit the fault to a time window, measured from the start of the cluster. From
	// is inclusive and Until is exclusive. If Until is zero, the window never ends.
	From, Until time.Duration
	// First and Last limit the fault to a range of the matching calls, which are numbered from 1.
	// For example, First: 2, Last: 3 fails the second and third calls. A zero value leaves that end
	// of the range open.
	First, Last int
	// Chance is the probability that a matching call fails. The outcome depends on the cluster's
	// seed. Zero means that Chance is not set, so every matching call fails.
	Chance workload.Probability
	// Lasting turns a failure into an outage: after one call fails, all matching calls fail for
	// this long.
	Lasting time.Duration
	// Failure is how the call fails. The default is [ConnectionRefused].
	Failure Failure
	// Down is how long the controller stays down after a [Crash] or [LateCrash]. Zero means 15s,
	// the time that a new leader waits for the old lease to expire (--leader-elect-lease-duration).
	Down time.Duration
}

// Failure is the way in which a [Fault] makes an API call fail.
type Failure string

// These are the ways in which an API call can fail.
const (
	// ConnectionRefused means that the API server cannot be reached.
	ConnectionRefused Failure = "connectionRefused"
	// Conflict means that the API server rejects the call because the object has been modified.
	Conflict Failure = "conflict"
	// Timeout means that the call times out and has no effect.
	Timeout Failure = "timeout"
	// LateTimeout means that the call takes effect, but the caller gets a timeout error.
	LateTimeout Failure = "lateTimeout"
	// Crash means that the controller crashes just before the call and loses its in-memory state.
	// Only the Job and CronJob controllers can crash. The other controllers keep running, although
	// in Kubernetes they share the kube-controller-manager process and would crash too.
	Crash Failure = "crash"
	// LateCrash is like Crash, but the call takes effect and the controller crashes before it gets
	// the response.
	LateCrash Failure = "lateCrash"
)

// failures are what a call comes to, if it would otherwise be carried out by pass.
var failures = map[Failure]func(c *Cluster, f *Fault, q request, pass func() error) error{
	ConnectionRefused: func(*Cluster, *Fault, request, func() error) error { return errConnectionRefused },
	Conflict: func(_ *Cluster, _ *Fault, q request, _ func() error) error {
		_, name := q.about.key()
		return conflict(q.kind, name)
	},
	Timeout: func(*Cluster, *Fault, request, func() error) error { return errTimeout },
	LateTimeout: func(_ *Cluster, _ *Fault, _ request, pass func() error) error {
		_ = pass() // the component does not learn what came of it
		return errTimeout
	},
	Crash: func(c *Cluster, f *Fault, q request, _ func() error) error { return c.crash(q.actor, f.Down) },
	LateCrash: func(c *Cluster, f *Fault, q request, pass func() error) error {
		_ = pass()
		return c.crash(q.actor, f.Down)
	},
}

// AllFailures returns every [Failure] constant, in declaration order.
func AllFailures() []Failure {
	return []Failure{ConnectionRefused, Conflict, Timeout, LateTimeout, Crash, LateCrash}
}

var (
	errConnectionRefused = errors.New("connect: connection refused")
	errTimeout           = &APIError{"Timeout", "the server was unable to return a response in the time allotted, but may still be processing the request"}
	errCrashed           = &APIError{"InternalError", "the process has ended"}
)

// fault is a rule with what has come of it.
type fault struct {
	Fault
	draws random.Identity
	calls int64
	until time.Duration // it lasts; before the first failure 0
}

func newFaults(cfg *Config) []fault {
	faults := make([]fault, len(cfg.Faults))
	for i, f := range cfg.Faults {
		faults[i] = fault{Fault: f, draws: random.New(cfg.Seed).Name("fault").Number(int64(i))}
	}
	return faults
}

// fails reports whether a call that is made now fails.
func (f *fault) fails(now time.Duration, q request) bool {
	if f.Component != "" && f.Component != q.actor || f.Verb != "" && f.Verb != q.verb || f.Kind != "" && f.Kind != q.kind.name {
		return false
	}
	if now < f.From || f.Until > 0 && now >= f.Until {
		return false
	}
	f.calls++
	if now < f.until {
		return true
	}
	draw := workload.Rand(f.draws.Number(f.calls).Source())
	if f.calls < int64(f.First) || f.Last > 0 && f.calls > int64(f.Last) || f.Chance > 0 && !draw.Chance(f.Chance) {
		return false
	}
	f.until = now + f.Lasting
	return true
}

// meddle lets a request pass unless a fault keeps it from that, or the function of
// [Config.Intercept].
func (c *Cluster) meddle(q request, pass func() error) error {
	if slices.Contains(c.crashed, q.actor) {
		return errCrashed
	}
	if c.cfg.Intercept != nil {
		carryOut := pass
		pass = func() error { return c.intercept(q, carryOut) }
	}
	var first *Fault
	for i := range c.faults { // each counts the calls that it is for
		if f := &c.faults[i]; f.fails(c.now, q) && first == nil {
			first = &f.Fault
		}
	}
	if first == nil {
		return pass()
	}
	return failures[cmp.Or(first.Failure, ConnectionRefused)](c, first, q, pass)
}

// leaseDuration is how long no other process takes the place of a controller that has crashed (upstream:
// RecommendedDefaultLeaderElectionConfiguration).
const leaseDuration = 15 * time.Second

// crash ends the process of a controller in the middle of its work: nothing that it asks for from
// now on is done. Its successor begins after so long.
func (c *Cluster) crash(who Component, down time.Duration) error {
	c.crashed = append(c.crashed, who)
	p := c.process(who)
	c.after(0, taskFunc(func(*Cluster) { p.stop() }), 0)
	c.after(cmp.Or(down, leaseDuration), taskFunc(func(c *Cluster) {
		c.crashed = slices.DeleteFunc(c.crashed, func(crashed Component) bool { return crashed == who })
		p.start()
	}), 0)
	return errCrashed
}

// process is a controller that can be stopped and started.
type process interface {
	stop()
	start()
}

// process returns that of a component; nil: it cannot be stopped by itself.
func (c *Cluster) process(who Component) process {
	switch who {
	case ComponentJobController:
		return &c.jobController
	case ComponentCronJobController:
		return &c.cronJobController
	}
	return nil
}

// validateFaults returns what is wrong with the Faults.
func (cfg Config) validateFaults() error {
	var errs errorList
	for i, f := range cfg.Faults {
		check := func(field string, wrong bool, value any, allowed string) {
			if wrong {
				errs.add(fmt.Errorf("sim.Config.Faults[%d].%s: Invalid value: %v: %s", i, field, value, allowed))
			}
		}
		const notNegative = "must be greater than or equal to 0"
		check("From", f.From < 0, f.From, notNegative)
		check("Until", f.Until < 0, f.Until, notNegative)
		check("First", f.First < 0, f.First, notNegative)
		check("Last", f.Last < 0, f.Last, notNegative)
		check("Chance", !(f.Chance >= 0 && f.Chance <= 1), float64(f.Chance), "must be from 0 to 1")
		check("Lasting", f.Lasting < 0, f.Lasting, notNegative)
		check("Down", f.Down < 0, f.Down, notNegative)
		check("Failure", f.Failure != "" && failures[f.Failure] == nil, f.Failure, fmt.Sprintf("supported values: %v", AllFailures()))
		crashes := f.Failure == Crash || f.Failure == LateCrash
		check("Component", crashes && !slices.Contains(crashing, f.Component), f.Component, fmt.Sprintf("for a crash it must be one of %v", crashing))
	}
	return errs.err()
}

// crashing are the components for which there is a Crash.
var crashing = []Component{ComponentJobController, ComponentCronJobController}
