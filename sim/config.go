package sim

import (
	"cmp"
	"fmt"
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/clone"
	"github.com/jobsim/jobsim/internal/nils"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/pod/kubelet"
	"github.com/jobsim/jobsim/sim/workload"
)

// Config says what a cluster is like. The zero Config is a good one: one node
// with room for every pod, no latencies, seed 0.
type Config struct {
	// Seed chooses among all that may happen. Two clusters with the same
	// Config and the same calls have the same revisions, byte for byte.
	Seed uint64
	// Start is the virtual time at which the cluster begins; zero means
	// [DefaultStart].
	Start time.Time
	// Workload is what the containers do; nil means [workload.Default]: each
	// runs for [workload.DefaultRunTime] and exits with 0. A run of a container
	// for which it has no answer, such as one that no entry matches, stops the
	// run of the cluster with an error; see [workload.UnmatchedError]. One that panics
	// does too; see [PanicError]. The cluster waits for a function that never returns: no
	// bound ends that.
	Workload workload.Workload
	// Latency is how long the parts of the cluster take.
	Latency Latency
	// PodLatency returns how long they take for one pod, in the place of Latency;
	// nil: for all pods the same. It is given the pod of the store, which it must
	// neither change nor keep, and is asked at each step of the pod. What it
	// returns that is negative counts as zero.
	PodLatency func(*pod.Pod) Latency
	// Nodes are where pods run; none means one node, [DefaultNode], without a
	// limit.
	Nodes []Node
	// PriorityClasses are those that pods may name, beside system-cluster-critical and
	// system-node-critical. As long as there is none here, a pod may name any, and all are as
	// important.
	PriorityClasses []PriorityClass
	// Quotas limit how many pods a namespace may have.
	Quotas []PodQuota
	// Steps are what happens to the cluster, each at its time, as if [Cluster.At] had been
	// called with them in their order. A file says them too: see package sim/setup.
	Steps []Step
	// Controller holds the settings of the Job controller.
	Controller job.Controller
	// Reconciler replaces Controller, for a controller of one's own; nil means
	// Controller itself, whose delays hold in either case. What it is given are
	// copies, and what it returns is copied: it may change and keep both. Settle is
	// given the Observation of Plan, whatever the calls have changed.
	Reconciler job.Reconciler
	// CronJobController holds the settings of the CronJob controller.
	CronJobController cronjob.Controller
	// CronJobReconciler replaces CronJobController as Reconciler does Controller:
	// nil means CronJobController itself, whose delays hold in either case. It works
	// on copies too.
	CronJobReconciler cronjob.Reconciler
	// ResyncPeriod is how often the CronJob controller looks at every CronJob whatever has
	// happened, counted from its start. Zero is what kube-controller-manager does: each
	// start draws a period between 12 and 24 hours (--min-resync-period), here from Seed.
	ResyncPeriod time.Duration
	// Kubelet holds the settings of the nodes' kubelets.
	Kubelet kubelet.Kubelet
	// KubeletCadence gives the kubelets the timing of real ones, drawn from Seed: they look once a
	// second, and end a back-off up to half as late again; see [kubelet.Cadence]. Without it they
	// react at the very instant, and all times are the earliest there can be.
	KubeletCadence bool
	// Faults are rules by which API calls of components fail, from Seed. Of several that are for
	// a call the first counts. Intercept sees only the calls that none of them prevents.
	Faults []Fault
	// Intercept is called for each API call of a component, such as the Job
	// controller; nil: all calls pass. It sees writes, the reads that go to the API
	// server and not to a cache, the events that are recorded, and also calls that
	// the API server then refuses: for a name that is taken, an older revision, a
	// quota, an object that is gone. The calls of the user, which are the methods
	// of Cluster, do not come here.
	//
	// A call passes if Intercept returns nil. With an error it fails: before it
	// takes effect, or, if Intercept has called do, after that, as when the
	// answer is lost on its way. An error of do itself is that of the API server;
	// return it. Once Intercept has returned, do returns an error. The component
	// takes the error as it would that of a real API server, and mostly tries again;
	// an *[APIError] has the reason it looks at.
	// An event is dropped after an *APIError; after another error, as when the API
	// server cannot be reached, the component tries up to twelve times, ten seconds
	// apart, and holds its later events up meanwhile.
	Intercept func(call Call, do func() error) error
	// MaxTime is how far from Start a run may go; zero means
	// [DefaultMaxTime]. No run goes beyond the year 9699.
	MaxTime time.Duration
	// MaxSteps is how many steps the cluster may take in all; zero means
	// [DefaultMaxSteps]. A step is one thing that is due: a look of a kubelet, a
	// sync of a Job, the end of a container. A look at a pod of many containers counts as several.
	MaxSteps int64
	// MaxBytes is how much the cluster may keep, roughly counted: objects with their
	// statuses, reasons, logs and events; zero means [DefaultMaxBytes]. The process
	// takes more than that, as any Go program does.
	MaxBytes int64
	// KeepRemoved is how many pods, and how many Jobs, can still be looked at after their
	// removal, the latest ones; zero means [DefaultKeepRemoved], a negative number none.
	KeepRemoved int
	// TerminatedPodGCThreshold is how many pods that have ended there may be. Of more the pod garbage collector deletes the
	// oldest when it looks next, which is every 20 s (kube-controller-manager: --terminated-pod-gc-threshold). The
	// Job counts them before they go. Zero means [DefaultTerminatedPodGCThreshold]; a negative number keeps all.
	TerminatedPodGCThreshold int
	// NumberedPods has the pods of a Job named by their place in it, such as
	// pi-00001, and not by five random characters: for a text that names them.
	NumberedPods bool
	// RecordRuns records the container runs of each Job, including those of deleted pods, so that
	// [Cluster.Result] can list and explain them. It does not change what happens in the cluster.
	RecordRuns bool
	// EventTTL is how long after its last occurrence an event is there, as the
	// API server's --event-ttl, which is an hour by default. Zero keeps events for
	// ever, and with them the objects that they are about: here one looks at a Job when
	// all is over, and the events that say why it failed may be days old by then.
	EventTTL time.Duration

	// WatchLag is how long after a change a controller sees it, of those that watch:
	// its cache is stale. Zero is at once.
	WatchLag map[Component]time.Duration

	// MaxEvents is the limit on steps if MaxSteps is zero.
	//
	// Deprecated: Use MaxSteps.
	MaxEvents int64 `json:"-"`
	// Reconcile replaces Controller.Reconcile if Reconciler is nil. If creations
	// are refused, it is called again with Observation.Refused set. The cluster
	// reads Requeue from the Decision, not RequeueAfter.
	//
	// Deprecated: Use Reconciler.
	Reconcile func(job.Observation) job.Decision `json:"-"`

	// inconsistent switches the gate StaleControllerConsistencyJob off, as
	// before Kubernetes 1.36.
	inconsistent bool
}

// What a zero field of Config means.
const (
	DefaultNode              = "node-1"
	DefaultMaxTime           = 10 * 365 * 24 * time.Hour
	DefaultMaxSteps    int64 = 100_000_000
	DefaultMaxBytes    int64 = 512 << 20 // some 1,000,000 pods that have ended
	DefaultKeepRemoved       = 1_000

	DefaultTerminatedPodGCThreshold = 12_500
)

// What most clusters have in common: none of them changes it.
var (
	defaultNodes                           = []Node{{Name: DefaultNode}}
	defaultJobRules     job.Reconciler     = job.Controller{}
	defaultCronJobRules cronjob.Reconciler = cronjob.Controller{}
)

// DefaultStart is when a cluster begins unless [Config.Start] sets another time: the first
// second of 2026, in UTC.
var DefaultStart = time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC)

// lastMoment is more than the longest Duration, 292 years, before the last that JSON can say (RFC 3339 has four digits for a
// year), so that times which lie ahead, such as that of a deletion, can be said too.
var lastMoment = time.Date(9700, time.January, 1, 0, 0, 0, 0, time.UTC)

// Latency is how long the parts of the cluster take; zero is at once.
type Latency struct {
	// Schedule is from the creation of a pod, or from when there is room, to
	// its binding to a node.
	Schedule time.Duration
	// Pull is how long an image takes to arrive.
	Pull time.Duration
	// Start is from the order to start a container to its running.
	Start time.Duration
}

// latency is how long the parts of the cluster take for a pod.
func (c *Cluster) latency(p *pod.Pod) (l Latency) {
	if c.cfg.PodLatency == nil {
		return c.cfg.Latency
	}
	c.call("Config.PodLatency", func() { l = c.cfg.PodLatency(p) })
	return Latency{Schedule: max(0, l.Schedule), Pull: max(0, l.Pull), Start: max(0, l.Start)}
}

// withDefaults returns the config with each zero field filled in, or all that
// is wrong with it.
func (cfg Config) withDefaults() (Config, error) {
	if cfg.Start.IsZero() {
		cfg.Start = DefaultStart
	}
	cfg.Start = cfg.Start.UTC()
	cfg.MaxTime = cmp.Or(cfg.MaxTime, DefaultMaxTime)
	if left := lastMoment.Sub(cfg.Start); left > 0 && left < cfg.MaxTime {
		cfg.MaxTime = left
	}
	cfg.MaxSteps = cmp.Or(cfg.MaxSteps, max(0, cfg.MaxEvents), DefaultMaxSteps)
	cfg.MaxBytes = cmp.Or(cfg.MaxBytes, DefaultMaxBytes)
	cfg.KeepRemoved = cmp.Or(cfg.KeepRemoved, DefaultKeepRemoved)
	cfg.TerminatedPodGCThreshold = cmp.Or(cfg.TerminatedPodGCThreshold, DefaultTerminatedPodGCThreshold)
	if len(cfg.Nodes) == 0 {
		cfg.Nodes = defaultNodes
	}
	cfg.Controller, cfg.CronJobController = ownCopy(cfg.Controller), ownCopy(cfg.CronJobController)
	if cfg.Reconciler == nil && cfg.Reconcile != nil {
		cfg.Reconciler = &funcReconciler{reconcile: cfg.Reconcile}
	}
	if cfg.Reconciler == nil {
		cfg.Reconciler = defaultJobRules
		if cfg.Controller != (job.Controller{}) {
			cfg.Reconciler = cfg.Controller
		}
	}
	if cfg.CronJobReconciler == nil {
		cfg.CronJobReconciler = defaultCronJobRules
		if cfg.CronJobController != (cronjob.Controller{}) {
			cfg.CronJobReconciler = cfg.CronJobController
		}
	}
	return cfg, cfg.validate()
}

// ownCopy returns settings that share nothing with those of the caller, who may change them later.
func ownCopy[T comparable](settings T) (none T) {
	if settings == none { // as in most runs of a sweep, which a copy would cost an allocation
		return none
	}
	return *clone.Of(new(settings))
}

func (cfg Config) validate() error {
	var errs errorList
	if year := cfg.Start.Year(); year < 1 || !cfg.Start.Before(lastMoment) {
		errs.add(fmt.Errorf("sim.Config.Start: Invalid value: year %d: must be between 1 and 9699", year))
	}
	notNegative(&errs, "Latency.Schedule", cfg.Latency.Schedule)
	notNegative(&errs, "Latency.Pull", cfg.Latency.Pull)
	notNegative(&errs, "Latency.Start", cfg.Latency.Start)
	notNegative(&errs, "MaxTime", cfg.MaxTime)
	notNegative(&errs, "EventTTL", cfg.EventTTL)
	notNegative(&errs, "ResyncPeriod", cfg.ResyncPeriod)
	notNegative(&errs, "MaxSteps", cfg.MaxSteps)
	notNegative(&errs, "MaxEvents", cfg.MaxEvents)
	notNegative(&errs, "MaxBytes", cfg.MaxBytes)
	checkNil := func(field string, value any) {
		if nils.Is(value) {
			errs.add(fmt.Errorf("sim.Config.%s: Invalid value: a nil %T", field, value))
		}
	}
	checkNil("Reconciler", cfg.Reconciler)
	checkNil("CronJobReconciler", cfg.CronJobReconciler)
	for _, err := range cfg.Controller.Validate() {
		err.Field = "sim.Config.Controller." + err.Field
		errs.add(err)
	}
	for _, err := range cfg.CronJobController.Validate() {
		err.Field = "sim.Config.CronJobController." + err.Field
		errs.add(err)
	}
	errs.add(validateNodes("sim.Config.Nodes", cfg.Nodes, nil))
	errs.add(cfg.validatePriorityClasses())
	errs.add(cfg.validatePlans())
	errs.add(cfg.validateFaults())
	return errs.err()
}

// notNegative refuses a number or a duration below 0.
func notNegative[T ~int64](errs *errorList, field string, value T) {
	if value < 0 {
		errs.add(fmt.Errorf("sim.Config.%s: Invalid value: %v: must be greater than or equal to 0", field, value))
	}
}
