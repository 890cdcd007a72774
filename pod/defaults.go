package pod

import (
	"cmp"
	"maps"
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/util/clone"
)

// DefaultTerminationGracePeriodSeconds is the default value of
// [Spec.TerminationGracePeriodSeconds].
const DefaultTerminationGracePeriodSeconds = 30

// The image pull policies.
const (
	// PullAlways contacts the registry every time the container starts.
	PullAlways = "Always"
	// PullIfNotPresent pulls the image only if it is not already on the node.
	PullIfNotPresent = "IfNotPresent"
	// PullNever never pulls the image, which must already be on the node.
	PullNever = "Never"
)

// SetDefaults fills in unset fields, as the API server does when a Pod is
// created (upstream: SetDefaults_PodSpec and SetDefaults_Container in
// pkg/apis/core/v1/defaults.go). It is idempotent.
//
// Some defaults apply to Pods but not to templates: a negative
// terminationGracePeriodSeconds becomes 1, a missing resource request defaults
// to the limit, and with hostNetwork a missing hostPort defaults to the
// containerPort.
func (p *Pod) SetDefaults() {
	p.Spec.setDefaults()
	if *p.Spec.TerminationGracePeriodSeconds < 0 {
		p.Spec.TerminationGracePeriodSeconds = new(int64(1))
	}
	p.Spec.InitContainers = withLimitsRequested(p.Spec.InitContainers)
	p.Spec.Containers = withLimitsRequested(p.Spec.Containers)
	if p.Spec.extra().HostNetwork {
		p.Spec.InitContainers, p.Spec.Containers = withHostPorts(p.Spec.InitContainers), withHostPorts(p.Spec.Containers)
	}
}

// withLimitsRequested defaults each missing resource request to that resource's limit. The slice
// may be shared with a template, so it returns a copy if a container changes.
func withLimitsRequested(containers []Container) []Container {
	lacks := func(c Container) bool { return c.Resources.lacksRequest() }
	if !slices.ContainsFunc(containers, lacks) {
		return containers
	}
	containers = slices.Clone(containers)
	for i := range containers {
		if r := &containers[i].Resources; r.lacksRequest() {
			requests := maps.Clone(r.Limits)
			maps.Copy(requests, r.Requests)
			r.Requests = requests
		}
	}
	return containers
}

// SetDefaults fills in unset fields of the template, as the API server does
// when the enclosing object is created. An unset restartPolicy becomes Always,
// which is invalid in a Job.
func (t *Template) SetDefaults() { t.Spec.setDefaults() }

func (s *Spec) setDefaults() {
	s.RestartPolicy = cmp.Or(s.RestartPolicy, RestartAlways)
	s.Extra = filled(s.Extra, (*ExtraSpec).fill)
	field.SetDefault(&s.TerminationGracePeriodSeconds, DefaultTerminationGracePeriodSeconds)
	for _, containers := range [][]Container{s.InitContainers, s.Containers} {
		for i := range containers {
			containers[i].setDefaults()
		}
	}
}

// setDefaults writes only the fields that change. A new pod shares its containers with a stored
// template, which has its defaults already, and which another goroutine may be reading.
func (c *Container) setDefaults() {
	env := replacing(c.Env, func(v *EnvVar) **EnvVarSource { return &v.ValueFrom }, (*EnvVarSource).fill)
	if !slices.Equal(c.Env, env) {
		c.Env = env
	}
	setIfDifferent(&c.Lifecycle, filled(c.Lifecycle, (*Lifecycle).fill))
	setIfDifferent(&c.Extra, filled(c.Extra, (*ExtraContainer).fill))
	for _, probe := range [...]**Probe{&c.StartupProbe, &c.LivenessProbe, &c.ReadinessProbe} {
		if *probe != nil {
			setIfDifferent(probe, (*probe).withDefaults())
		}
	}
	for _, list := range [...]*ResourceList{&c.Resources.Limits, &c.Resources.Requests} {
		if rounded := list.roundUp(); !maps.Equal(*list, rounded) {
			*list = rounded
		}
	}
	if c.ImagePullPolicy == "" {
		c.ImagePullPolicy = defaultPullPolicy(c.Image)
	}
}

// setIfDifferent stores value in *to, unless *to has that value already.
func setIfDifferent[T comparable](to *T, value T) {
	if *to != value {
		*to = value
	}
}

// withDefaults returns the probe with defaults applied (upstream: SetDefaults_Probe and
// SetDefaults_HTTPGetAction). The probe may be shared with another object, so it returns a copy if
// anything changes.
func (p *Probe) withDefaults() *Probe {
	next := *p
	next.TimeoutSeconds = cmp.Or(p.TimeoutSeconds, 1)
	next.PeriodSeconds = cmp.Or(p.PeriodSeconds, 10)
	next.SuccessThreshold = cmp.Or(p.SuccessThreshold, 1)
	next.FailureThreshold = cmp.Or(p.FailureThreshold, 3)
	if p.HTTPGet != nil && (p.HTTPGet.Path == "" || p.HTTPGet.Scheme == "") {
		get := *p.HTTPGet
		get.Path = cmp.Or(get.Path, "/")
		get.Scheme = cmp.Or(get.Scheme, schemeHTTP)
		next.HTTPGet = &get
	}
	if p.GRPC != nil && p.GRPC.Service == nil {
		next.GRPC = &GRPCAction{Port: p.GRPC.Port, Service: new(string)}
	}
	if next == *p {
		return p
	}
	return &next
}

// PrepareForCreate makes the changes that the API server makes to a new Pod
// between defaulting and validation (upstream: podStrategy.PrepareForCreate):
//
//   - It sets the generation to 1.
//   - It resets the status to the Pending phase and the pod's QoS class.
//   - If the pod has scheduling gates, it adds a PodScheduled condition with
//     the reason SchedulingGated, dated at the pod's creation.
//   - It merges matchLabelKeys and mismatchLabelKeys into the label selectors
//     of the pod affinity terms and topology spread constraints.
func (p *Pod) PrepareForCreate() {
	p.Generation = 1
	p.Status = Status{Phase: Pending, QOSClass: p.Spec.QOSClass()}
	if len(p.Spec.SchedulingGates) > 0 {
		p.Status.Conditions = []Condition{{
			Type: Scheduled, Status: jobsim.ConditionFalse, LastTransitionTime: p.CreationTimestamp, Reason: "SchedulingGated",
			Message: "Scheduling is blocked due to non-empty scheduling gates",
		}}
	}
	p.applyLabelKeys()
	p.applySpreadLabelKeys()
}

// applySpreadLabelKeys merges the matchLabelKeys of each topology spread constraint into its label
// selector (upstream: mutateTopologySpreadConstraints). Extra may be shared with a template, so it
// is copied first.
func (p *Pod) applySpreadLabelKeys() {
	hasKeys := func(c TopologySpreadConstraint) bool { return len(c.MatchLabelKeys) > 0 && c.LabelSelector != nil }
	if !slices.ContainsFunc(p.Spec.extra().TopologySpreadConstraints, hasKeys) {
		return
	}
	p.Spec.Extra = clone.Of(p.Spec.Extra)
	for _, c := range p.Spec.Extra.TopologySpreadConstraints {
		if hasKeys(c) {
			addLabelKeys(c.LabelSelector, c.MatchLabelKeys, jobsim.SelectorIn, p.Labels)
		}
	}
}

// applyLabelKeys merges the matchLabelKeys and mismatchLabelKeys of each pod affinity term into its
// label selector (upstream: mutatePodAffinity). The affinity may be shared with a template, so it
// is copied first.
func (p *Pod) applyLabelKeys() {
	if a := p.Spec.Affinity; a == nil || !a.hasLabelKeys() {
		return
	}
	p.Spec.Affinity = clone.Of(p.Spec.Affinity)
	for t := range p.Spec.Affinity.podTerms(field.Unwritten) {
		if t.LabelSelector != nil {
			addLabelKeys(t.LabelSelector, t.MatchLabelKeys, jobsim.SelectorIn, p.Labels)
			addLabelKeys(t.LabelSelector, t.MismatchLabelKeys, jobsim.SelectorNotIn, p.Labels)
		}
	}
}

func (a *Affinity) hasLabelKeys() bool {
	for t := range a.podTerms(field.Unwritten) {
		if len(t.MatchLabelKeys)+len(t.MismatchLabelKeys) > 0 {
			return true
		}
	}
	return false
}

// addLabelKeys adds a requirement to the selector for each key that is present in labels. The
// requirement compares the key with the label's value, using operator.
func addLabelKeys(s *jobsim.LabelSelector, keys []string, operator jobsim.LabelSelectorOperator, labels map[string]string) {
	for _, key := range keys {
		if value, ok := labels[key]; ok {
			s.MatchExpressions = append(s.MatchExpressions, jobsim.LabelSelectorRequirement{Key: key, Operator: operator, Values: []string{value}})
		}
	}
}
