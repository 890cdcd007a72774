package setup

import (
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/jobsim/jobsim/backoff"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/internal/input/strict"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/pod/kubelet"
	"github.com/jobsim/jobsim/sim"
)

// decoder reads one Cluster YAML document. Each method is named after the field or step that it
// reads. After an error, the methods record it and continue.
type decoder struct {
	*strict.Decoder
	file         string
	before       int      // number of lines in the file before the document
	nodes        []string // node names declared so far
	addedNodes   []string // names of the nodes that steps add
	removedNodes []string // names of the nodes that steps remove
	aims         []aim
	created      []mention // objects that steps create
	// labelsNode is true if the document has a labelNode step.
	labelsNode bool
}

func (d *decoder) cluster(v strict.Value) *Cluster {
	o := d.Object(v, "apiVersion", "kind", "metadata", "start", "names", "nodes", "priorityClasses", "latency", "quotas",
		"jobController", "cronJobController", "kubelet", "watchLag", "eventTTL", "terminatedPodGCThreshold", "faults", "steps", "missing", "preemptEvery",
		"externalSchedulers", "quietQueue")
	c := &Cluster{Name: d.Header(o, APIVersion, Kind), file: document.Position(d.file, 0)}
	c.config = sim.Config{
		Start:           d.Time(o, "start"),
		NumberedPods:    d.Choice(o, "names", "numbered", "random") == "numbered",
		Nodes:           d.nodeList(o),
		Latency:         d.latency(o),
		PriorityClasses: d.priorityClasses(o),
		Quotas:          d.quotas(o),
		WatchLag:        d.watchLag(o),
		EventTTL:        d.positiveDuration(o, "eventTTL"),
		QuietQueue:      d.Boolean(o, "quietQueue"),
		Faults:          d.faults(o),

		TerminatedPodGCThreshold: d.podGCThreshold(o),
	}
	for _, v := range d.optionalList(o, "externalSchedulers") {
		if v.IsEmpty() {
			d.Invalid(v, "must be the name of a scheduler, such as default-scheduler")
		}
		c.config.ExternalSchedulers = append(c.config.ExternalSchedulers, d.Text(v))
	}
	d.jobController(o, &c.config.Controller)
	d.cronJobController(o, &c.config)
	d.kubelet(o, &c.config)
	c.steps = d.steps(o)
	c.declaresNodes = len(d.addedNodes) > 0 || d.labelsNode
	d.missing(o, c)
	c.PreemptEvery = d.positiveDuration(o, "preemptEvery")
	c.aims = d.aims
	c.created = d.created
	return c
}

// optionalList reads a list field. It returns nil, without an error, if the field is absent.
func (d *decoder) optionalList(o strict.Object, field string) []strict.Value {
	if !o.Get(field).Given() {
		return nil
	}
	return d.List(o, field)
}

// name reads a required string field.
func (d *decoder) name(o strict.Object, field string) string {
	if v := o.Get(field); !v.Given() || v.IsEmpty() {
		d.Required(o, field, "must be a name")
		return ""
	}
	return d.OptionalText(o, field)
}

func (d *decoder) number(o strict.Object, field string, needed bool) int {
	return int(d.Integer(o, field, needed, math.MaxInt32))
}

// positiveNumber reads an integer field and rejects 0, which sim.Config would treat as unset.
// positiveDuration does the same for durations.
func (d *decoder) positiveNumber(o strict.Object, field string) int {
	if isZero(o.Get(field)) {
		d.Invalid(o.Get(field), "must be greater than 0")
		return 0
	}
	return d.number(o, field, false)
}

func (d *decoder) positiveDuration(o strict.Object, name string) time.Duration {
	length := d.Duration(o, name)
	if length != nil && *length == 0 {
		d.Invalid(o.Get(name), "must be greater than 0")
	}
	return field.ValueOr(length, 0)
}

func isZero(v strict.Value) bool {
	if !v.Given() {
		return false
	}
	n, err := strconv.ParseInt(strict.ScalarText(v.Node), 10, 64)
	return err == nil && n == 0
}

// podGCThreshold reads terminatedPodGCThreshold. As with the flag --terminated-pod-gc-threshold, 0
// keeps all pods.
func (d *decoder) podGCThreshold(o strict.Object) int {
	const field = "terminatedPodGCThreshold"
	n := d.number(o, field, false)
	if n == 0 && o.Get(field).Given() {
		return -1
	}
	return n
}

func (d *decoder) latency(o strict.Object) sim.Latency {
	l := d.Section(o, "latency", "schedule", "pull", "start")
	return sim.Latency{
		Schedule: field.ValueOr(d.Duration(l, "schedule"), 0),
		Pull:     field.ValueOr(d.Duration(l, "pull"), 0),
		Start:    field.ValueOr(d.Duration(l, "start"), 0),
	}
}

func (d *decoder) priorityClasses(o strict.Object) []sim.PriorityClass {
	var classes []sim.PriorityClass
	for _, v := range d.optionalList(o, "priorityClasses") {
		class := d.Object(v, "name", "value", "preemptionPolicy", "globalDefault")
		value := int64(0)
		if given := class.Get("value"); given.Given() {
			var err error
			if value, err = strconv.ParseInt(strict.ScalarText(given.Node), 10, 32); err != nil {
				d.Invalid(given, "must be a whole number up to 2000001000")
			}
		}
		c := sim.PriorityClass{Name: d.name(class, "name"), Value: int32(value), GlobalDefault: d.Boolean(class, "globalDefault")}
		if c.Name != "" {
			for _, wrong := range c.Validate() {
				v := class.Get(strings.ToLower(wrong.Field))
				d.Add(wrong.Type, v.Line, v.Path, wrong.BadValue, wrong.Detail)
			}
		}
		c.PreemptionPolicy = pod.PreemptionPolicy(d.Choice(class, "preemptionPolicy", string(pod.PreemptLowerPriority), string(pod.PreemptNever)))
		classes = append(classes, c)
	}
	return classes
}

// watchLag reads how far each component's cache lags behind the API server.
func (d *decoder) watchLag(o strict.Object) map[sim.Component]time.Duration {
	var lags map[sim.Component]time.Duration
	s := d.Section(o, "watchLag", watching...)
	for _, who := range watching {
		if lag := d.Duration(s, who); lag != nil {
			field.Put(&lags, sim.Component(who), *lag)
		}
	}
	return lags
}

func (d *decoder) quotas(o strict.Object) []sim.PodQuota {
	var quotas []sim.PodQuota
	for _, v := range d.optionalList(o, "quotas") {
		q := d.Object(v, "name", "namespace", "pods")
		quotas = append(quotas, sim.PodQuota{Namespace: d.OptionalText(q, "namespace"), Name: d.name(q, "name"), Pods: d.number(q, "pods", true)})
	}
	return quotas
}

func (d *decoder) jobController(o strict.Object, c *job.Controller) {
	s := d.Section(o, "jobController",
		"podFailureBackOff", "ignoreBackoffLimit", "maxPodCreateDeletePerSync", "maxUncountedPods", "syncJobBatchPeriod", "apiBackOff")
	c.PodFailureBackOff = d.exponential(s, "podFailureBackOff")
	c.IgnoreBackoffLimit = d.Boolean(s, "ignoreBackoffLimit")
	c.MaxPodCreateDeletePerSync = d.positiveNumber(s, "maxPodCreateDeletePerSync")
	c.MaxUncountedPods = d.positiveNumber(s, "maxUncountedPods")
	c.SyncJobBatchPeriod = d.Duration(s, "syncJobBatchPeriod")
	c.APIBackOff = d.exponential(s, "apiBackOff")
}

func (d *decoder) cronJobController(o strict.Object, cfg *sim.Config) {
	s := d.Section(o, "cronJobController", "timeZone", "nextScheduleDelta", "apiBackOff", "resyncPeriod")
	cfg.ResyncPeriod = d.positiveDuration(s, "resyncPeriod")
	cfg.CronJobController = cronjob.Controller{
		TimeZone: d.OptionalText(s, "timeZone"), NextScheduleDelta: d.Duration(s, "nextScheduleDelta"), APIBackOff: d.exponential(s, "apiBackOff"),
	}
	for _, wrong := range (cronjob.Controller{TimeZone: cfg.CronJobController.TimeZone}).Validate() {
		d.Invalid(s.Get("timeZone"), wrong.Detail)
	}
}

func (d *decoder) kubelet(o strict.Object, c *sim.Config) {
	s := d.Section(o, "kubelet", "crashLoop", "imagePull", "cadence")
	c.Kubelet = kubelet.Kubelet{CrashLoop: d.crashLoop(s, "crashLoop"), ImagePull: d.crashLoop(s, "imagePull")}
	c.KubeletCadence = d.Boolean(s, "cadence")
}

// exponential reads an exponential back-off, or returns nil if the field is absent.
func (d *decoder) exponential(o strict.Object, name string) *backoff.Exponential {
	if !o.Get(name).Given() {
		return nil
	}
	wait := d.Object(o.Get(name), "initial", "max")
	initial := d.RequiredDuration(wait, "initial")
	if initial == 0 { // disables the back-off, regardless of max
		return &backoff.Exponential{Max: field.ValueOr(d.Duration(wait, "max"), 0)}
	}
	return &backoff.Exponential{Initial: initial, Max: d.positiveDuration(wait, "max")}
}

func (d *decoder) crashLoop(o strict.Object, name string) backoff.CrashLoop {
	wait := d.exponential(o, name)
	if wait != nil && wait.Initial == 0 {
		d.Invalid(o.Get(name), "initial must be greater than 0")
	}
	return backoff.CrashLoop(field.ValueOr(wait, backoff.Exponential{}))
}
