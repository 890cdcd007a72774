package job

import (
	"cmp"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/pod"
)

// When the API server rejects a template, the error shows the JSON of its internal type: every
// field, including empty fields, in declaration order and under its Go name. The types below
// reproduce that format. Volumes, mounts and other values inside Extra are shown with the fields of
// jobsim's types.

type shownTemplate struct {
	jobsim.ObjectMeta
	Spec shownSpec
}

type shownSpec struct {
	Volumes                              any
	InitContainers                       []shownContainer
	Containers                           []shownContainer
	EphemeralContainers                  any
	RestartPolicy                        pod.RestartPolicy
	TerminationGracePeriodSeconds        *int64
	ActiveDeadlineSeconds                *int64
	DNSPolicy                            string
	NodeSelector                         map[string]string
	ServiceAccountName                   string
	DeprecatedServiceAccount             string
	AutomountServiceAccountToken         any
	NodeName                             string
	HostNetwork, HostPID, HostIPC        bool
	ShareProcessNamespace                any
	SecurityContext                      field.Internal
	ImagePullSecrets                     any
	Hostname, Subdomain                  string
	Affinity                             field.Internal
	SchedulerName                        string
	Tolerations                          field.Internal
	HostAliases                          any
	PriorityClassName                    string
	Priority                             any
	DNSConfig, ReadinessGates            any
	RuntimeClassName, EnableServiceLinks any
	PreemptionPolicy, Overhead           any
	TopologySpreadConstraints            any
	SetHostnameAsFQDN, OS, HostUsers     any
	SchedulingGates                      field.Internal
	ResourceClaims                       any
	Resources, HostnameOverride          any
	SchedulingGroup, EvictionResponders  any
}

type shownContainer struct {
	Name, Image                   string
	Command, Args                 []string
	WorkingDir                    string
	Ports, EnvFrom                any
	Env                           field.Internal
	Resources                     shownResources
	ResizePolicy                  any
	RestartPolicy                 *pod.RestartPolicy
	RestartPolicyRules            field.Internal
	VolumeMounts, VolumeDevices   any
	LivenessProbe, ReadinessProbe *shownProbe
	StartupProbe                  *shownProbe
	Lifecycle                     *shownLifecycle
	TerminationMessagePath        string
	TerminationMessagePolicy      string
	ImagePullPolicy               string
	SecurityContext               any
	Stdin, StdinOnce, TTY         bool
}

type shownLifecycle struct {
	PostStart, PreStop *shownHook
	StopSignal         any
}

type shownHook struct {
	Exec             field.Internal
	HTTPGet          *shownHTTPGet
	TCPSocket, Sleep field.Internal
}

type shownProbe struct {
	Exec                                field.Internal
	HTTPGet                             *shownHTTPGet
	TCPSocket                           field.Internal
	GRPC                                *shownGRPC
	InitialDelaySeconds, TimeoutSeconds int32
	PeriodSeconds                       int32
	SuccessThreshold, FailureThreshold  int32
	TerminationGracePeriodSeconds       *int64
}

type shownHTTPGet struct {
	Path        string
	Port        pod.Port
	Host        string
	Scheme      string
	HTTPHeaders field.Internal
	Protocol    any
}

type shownGRPC struct {
	Port          int32
	Service, Mode *string
}

type shownResources struct {
	Limits, Requests pod.ResourceList
	Claims           any
}

func showTemplate(t *pod.Template) shownTemplate {
	return shownTemplate{ObjectMeta: t.ObjectMeta, Spec: showSpec(&t.Spec)}
}

func showSpec(s *pod.Spec) shownSpec {
	e := field.ValueOr(s.Extra, pod.ExtraSpec{})
	return shownSpec{
		Volumes:                       internal(e.Volumes),
		ServiceAccountName:            e.ServiceAccountName,
		DeprecatedServiceAccount:      e.DeprecatedServiceAccount,
		AutomountServiceAccountToken:  e.AutomountServiceAccountToken,
		HostNetwork:                   e.HostNetwork,
		HostPID:                       e.HostPID,
		HostIPC:                       e.HostIPC,
		ShareProcessNamespace:         e.ShareProcessNamespace,
		SecurityContext:               internal(field.ValueOr(e.SecurityContext, pod.PodSecurityContext{})),
		ImagePullSecrets:              internal(e.ImagePullSecrets),
		Subdomain:                     e.Subdomain,
		HostAliases:                   internal(e.HostAliases),
		PriorityClassName:             s.PriorityClassName,
		Priority:                      e.Priority,
		DNSConfig:                     internal(e.DNSConfig),
		ReadinessGates:                e.ReadinessGates,
		RuntimeClassName:              e.RuntimeClassName,
		EnableServiceLinks:            e.EnableServiceLinks,
		PreemptionPolicy:              e.PreemptionPolicy,
		Overhead:                      e.Overhead,
		TopologySpreadConstraints:     internal(e.TopologySpreadConstraints),
		SetHostnameAsFQDN:             e.SetHostnameAsFQDN,
		OS:                            e.OS,
		HostUsers:                     e.HostUsers,
		ResourceClaims:                e.ResourceClaims,
		Resources:                     internal(e.Resources),
		HostnameOverride:              e.HostnameOverride,
		InitContainers:                legible.Each(s.InitContainers, showContainer),
		Containers:                    legible.Each(s.Containers, showContainer),
		RestartPolicy:                 s.RestartPolicy,
		TerminationGracePeriodSeconds: s.TerminationGracePeriodSeconds,
		ActiveDeadlineSeconds:         s.ActiveDeadlineSeconds,
		DNSPolicy:                     cmp.Or(e.DNSPolicy, "ClusterFirst"),
		NodeSelector:                  s.NodeSelector,
		NodeName:                      s.NodeName,
		Hostname:                      s.Hostname,
		Affinity:                      internal(s.Affinity),
		SchedulerName:                 cmp.Or(e.SchedulerName, "default-scheduler"),
		Tolerations:                   internal(s.Tolerations),
		SchedulingGates:               internal(s.SchedulingGates),
	}
}

func showContainer(c pod.Container) shownContainer {
	e := field.ValueOr(c.Extra, pod.ExtraContainer{})
	return shownContainer{
		Ports:                    internal(e.Ports),
		EnvFrom:                  internal(e.EnvFrom),
		ResizePolicy:             e.ResizePolicy,
		VolumeMounts:             internal(e.VolumeMounts),
		VolumeDevices:            internal(e.VolumeDevices),
		SecurityContext:          internal(e.SecurityContext),
		Stdin:                    e.Stdin,
		StdinOnce:                e.StdinOnce,
		TTY:                      e.TTY,
		Name:                     c.Name,
		Image:                    c.Image,
		Command:                  c.Command,
		Args:                     c.Args,
		WorkingDir:               c.WorkingDir,
		Env:                      internal(c.Env),
		Resources:                shownResources{Limits: c.Resources.Limits, Requests: c.Resources.Requests, Claims: internal(c.Resources.Claims)},
		RestartPolicy:            c.RestartPolicy,
		RestartPolicyRules:       internal(c.RestartPolicyRules),
		LivenessProbe:            showProbe(c.LivenessProbe),
		ReadinessProbe:           showProbe(c.ReadinessProbe),
		StartupProbe:             showProbe(c.StartupProbe),
		Lifecycle:                showLifecycle(c.Lifecycle),
		TerminationMessagePath:   cmp.Or(e.TerminationMessagePath, "/dev/termination-log"),
		TerminationMessagePolicy: cmp.Or(e.TerminationMessagePolicy, "File"),
		ImagePullPolicy:          c.ImagePullPolicy,
	}
}

func showLifecycle(l *pod.Lifecycle) *shownLifecycle {
	if l == nil {
		return nil
	}
	return &shownLifecycle{PostStart: showHook(l.PostStart), PreStop: showHook(l.PreStop)}
}

func showHook(h *pod.LifecycleHandler) *shownHook {
	if h == nil {
		return nil
	}
	return &shownHook{internal(h.Exec), showHTTPGet(h.HTTPGet), internal(h.TCPSocket), internal(h.Sleep)}
}

func showProbe(p *pod.Probe) *shownProbe {
	if p == nil {
		return nil
	}
	shown := &shownProbe{
		Exec: internal(p.Exec), HTTPGet: showHTTPGet(p.HTTPGet), TCPSocket: internal(p.TCPSocket),
		InitialDelaySeconds: p.InitialDelaySeconds, TimeoutSeconds: p.TimeoutSeconds, PeriodSeconds: p.PeriodSeconds,
		SuccessThreshold: p.SuccessThreshold, FailureThreshold: p.FailureThreshold,
		TerminationGracePeriodSeconds: p.TerminationGracePeriodSeconds,
	}
	if p.GRPC != nil {
		shown.GRPC = &shownGRPC{Port: p.GRPC.Port, Service: p.GRPC.Service}
	}
	return shown
}

func showHTTPGet(get *pod.HTTPGetAction) *shownHTTPGet {
	if get == nil {
		return nil
	}
	return &shownHTTPGet{Path: get.Path, Port: get.Port, Host: get.Host, Scheme: get.Scheme, HTTPHeaders: internal(get.HTTPHeaders)}
}

func internal[T any](value T) field.Internal { return field.Internal{Value: value} }
