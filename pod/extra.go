package pod

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"reflect"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/clone"
	"github.com/jobsim/jobsim/internal/field"
)

// ExtraSpec holds the fields of a pod spec that the simulation does not act on. They are stored,
// validated, copied to pods and compared on updates like any other field. In JSON they are fields
// of the spec itself.
//
// A field with a "default" tag is left empty if it is not set, and then compares equal to that value.
type ExtraSpec struct {
	// Volumes are the volumes that containers may mount. They are assumed to mount at once.
	Volumes []Volume `json:"volumes,omitempty"`
	// ServiceAccountName is the identity of the pod. DeprecatedServiceAccount is its old name;
	// defaulting makes the two equal.
	ServiceAccountName           string                 `json:"serviceAccountName,omitempty"`
	DeprecatedServiceAccount     string                 `json:"serviceAccount,omitempty"`
	AutomountServiceAccountToken *bool                  `json:"automountServiceAccountToken,omitempty"`
	ImagePullSecrets             []LocalObjectReference `json:"imagePullSecrets,omitempty"`
	// SecurityContext applies to all containers.
	SecurityContext *PodSecurityContext `json:"securityContext,omitempty" default:"{}"`
	// HostNetwork, HostPID, HostIPC and HostUsers select the node's namespaces. A nil HostUsers means true.
	HostNetwork           bool  `json:"hostNetwork,omitempty"`
	HostPID               bool  `json:"hostPID,omitempty"`
	HostIPC               bool  `json:"hostIPC,omitempty"`
	HostUsers             *bool `json:"hostUsers,omitempty"`
	ShareProcessNamespace *bool `json:"shareProcessNamespace,omitempty"`
	// DNSPolicy is ClusterFirst, ClusterFirstWithHostNet, Default or None. None requires a DNSConfig.
	DNSPolicy          string      `json:"dnsPolicy,omitempty" default:"ClusterFirst"`
	DNSConfig          *DNSConfig  `json:"dnsConfig,omitempty"`
	Subdomain          string      `json:"subdomain,omitempty"`
	SetHostnameAsFQDN  *bool       `json:"setHostnameAsFQDN,omitempty"`
	HostnameOverride   *string     `json:"hostnameOverride,omitempty"`
	HostAliases        []HostAlias `json:"hostAliases,omitempty"`
	EnableServiceLinks *bool       `json:"enableServiceLinks,omitempty"`
	// SchedulerName and the six fields that follow it affect scheduling in a
	// real cluster, but not in the simulation.
	SchedulerName             string                     `json:"schedulerName,omitempty" default:"default-scheduler"`
	Priority                  *int32                     `json:"priority,omitempty"`
	PreemptionPolicy          *PreemptionPolicy          `json:"preemptionPolicy,omitempty"`
	RuntimeClassName          *string                    `json:"runtimeClassName,omitempty"`
	TopologySpreadConstraints []TopologySpreadConstraint `json:"topologySpreadConstraints,omitempty"`
	Overhead                  ResourceList               `json:"overhead,omitempty"`
	Resources                 *ResourceRequirements      `json:"resources,omitempty"`
	// ResourceClaims, ReadinessGates and OS are not validated. EphemeralContainers must be empty.
	ResourceClaims      RawJSON `json:"resourceClaims,omitempty"`
	ReadinessGates      RawJSON `json:"readinessGates,omitempty"`
	OS                  RawJSON `json:"os,omitempty"`
	EphemeralContainers RawJSON `json:"ephemeralContainers,omitempty"`
}

// ExtraContainer holds the fields of a container that the simulation does not act on. See [ExtraSpec].
type ExtraContainer struct {
	// Ports are the ports that the container listens on.
	Ports []ContainerPort `json:"ports,omitempty"`
	// EnvFrom names ConfigMaps and Secrets whose keys all become environment variables.
	EnvFrom []EnvFromSource `json:"envFrom,omitempty"`
	// VolumeMounts and VolumeDevices refer to the volumes of the pod by name.
	VolumeMounts  []VolumeMount  `json:"volumeMounts,omitempty"`
	VolumeDevices []VolumeDevice `json:"volumeDevices,omitempty"`
	// TerminationMessagePolicy is File or FallbackToLogsOnError.
	TerminationMessagePolicy string `json:"terminationMessagePolicy,omitempty" default:"File"`
	TerminationMessagePath   string `json:"terminationMessagePath,omitempty" default:"/dev/termination-log"`
	// SecurityContext overrides the security context of the pod.
	SecurityContext *SecurityContext `json:"securityContext,omitempty"`
	// Stdin, StdinOnce and TTY are for interactive containers.
	Stdin     bool `json:"stdin,omitempty"`
	StdinOnce bool `json:"stdinOnce,omitempty"`
	TTY       bool `json:"tty,omitempty"`
	// ResizePolicy is not validated.
	ResizePolicy RawJSON `json:"resizePolicy,omitempty"`
}

// ContainerPort is a port that a container listens on.
type ContainerPort struct {
	// Name is optional. If set, it must be unique within the container.
	Name          string `json:"name,omitempty"`
	HostPort      int32  `json:"hostPort,omitempty"`
	ContainerPort int32  `json:"containerPort"`
	// Protocol is TCP (the default), UDP or SCTP.
	Protocol string `json:"protocol,omitempty"`
	HostIP   string `json:"hostIP,omitempty"`
}

// DNSConfig adds to the resolver configuration of a pod.
type DNSConfig struct {
	// Nameservers has at most 3 IP addresses, and Searches at most 32 domains.
	Nameservers []string    `json:"nameservers,omitempty"`
	Searches    []string    `json:"searches,omitempty"`
	Options     []DNSOption `json:"options,omitempty"`
}

// DNSOption is a resolver option, such as ndots.
type DNSOption struct {
	// Name is required.
	Name  string  `json:"name,omitempty"`
	Value *string `json:"value,omitempty"`
}

// HostAlias is an entry in the hosts file of a pod.
type HostAlias struct {
	// IP is the address that the Hostnames resolve to.
	IP        string   `json:"ip"`
	Hostnames []string `json:"hostnames,omitempty"`
}

// TopologySpreadConstraint limits how unevenly pods are spread over groups of nodes.
type TopologySpreadConstraint struct {
	// MaxSkew is the largest difference in matching pods between two values of the node label TopologyKey.
	MaxSkew     int32  `json:"maxSkew"`
	TopologyKey string `json:"topologyKey"`
	// WhenUnsatisfiable is DoNotSchedule or ScheduleAnyway.
	WhenUnsatisfiable string                `json:"whenUnsatisfiable"`
	LabelSelector     *jobsim.LabelSelector `json:"labelSelector,omitempty"`
	MinDomains        *int32                `json:"minDomains,omitempty"`
	// NodeAffinityPolicy and NodeTaintsPolicy are Honor or Ignore.
	NodeAffinityPolicy *string  `json:"nodeAffinityPolicy,omitempty"`
	NodeTaintsPolicy   *string  `json:"nodeTaintsPolicy,omitempty"`
	MatchLabelKeys     []string `json:"matchLabelKeys,omitempty"`
}

// LocalObjectReference names an object in the namespace of the pod.
type LocalObjectReference struct {
	// Name is the name of the object. The simulation assumes that the object
	// exists.
	Name string `json:"name,omitempty"`
}

// RawJSON is the JSON text of a field that has no Go type in this package. It is empty if the field is not set.
type RawJSON string

// MarshalJSON returns r, or null if r is empty.
func (r RawJSON) MarshalJSON() ([]byte, error) { return []byte(cmp.Or(r, "null")), nil }

// UnmarshalJSON stores data in compact form with sorted keys, so that equal values have equal
// text. Null and an empty list leave r empty.
func (r *RawJSON) UnmarshalJSON(data []byte) error {
	value, err := decode(data)
	if err != nil {
		return err
	}
	text, err := marshal(value)
	if *r = RawJSON(text); *r == "null" || *r == "[]" {
		*r = ""
	}
	return err
}

// These types have the same fields as Spec and Container, but not their JSON methods.
type (
	plainSpec      Spec
	plainContainer Container
)

// MarshalJSON writes the fields of s and s.Extra as one object.
func (s Spec) MarshalJSON() ([]byte, error) {
	return marshal(struct {
		plainSpec
		*ExtraSpec
	}{plainSpec(s), s.Extra})
}

// UnmarshalJSON reads the fields of s and s.Extra from one object.
func (s *Spec) UnmarshalJSON(data []byte) error {
	return unmarshalWithExtra(data, (*plainSpec)(s), &s.Extra)
}

// MarshalJSON writes the fields of c and c.Extra as one object.
func (c Container) MarshalJSON() ([]byte, error) {
	return marshal(struct {
		plainContainer
		*ExtraContainer
	}{plainContainer(c), c.Extra})
}

// UnmarshalJSON reads the fields of c and c.Extra from one object.
func (c *Container) UnmarshalJSON(data []byte) error {
	return unmarshalWithExtra(data, (*plainContainer)(c), &c.Extra)
}

// decode parses JSON and keeps numbers as they are written.
func decode(data []byte) (value any, err error) {
	d := json.NewDecoder(bytes.NewReader(data))
	d.UseNumber()
	err = d.Decode(&value)
	return value, err
}

// unmarshal is like [json.Unmarshal], but accepts a number or boolean for a string. sigs.k8s.io/yaml
// makes that conversion for plain structs, and leaves it to types that have an UnmarshalJSON method.
func unmarshal[T any](data []byte, to *T) error {
	err := json.Unmarshal(data, to)
	if _, wrongType := errors.AsType[*json.UnmarshalTypeError](err); !wrongType {
		return err
	}
	value, err := decode(data)
	if err != nil {
		return err
	}
	value, _ = field.QuoteScalars(value, reflect.TypeFor[T]())
	if data, err = json.Marshal(value); err != nil {
		return err
	}
	return json.Unmarshal(data, to)
}

// marshal is like [json.Marshal], but leaves the escaping of HTML characters to the caller's encoder.
func marshal(value any) ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	err := e.Encode(value)
	return bytes.TrimSpace(b.Bytes()), err
}

// unmarshalWithExtra decodes data into plain and into a copy of *extra, which may be shared. It
// sets *extra to that copy, or to nil if the copy is empty.
func unmarshalWithExtra[P, E any](data []byte, plain *P, extra **E) error {
	if err := unmarshal(data, plain); err != nil {
		return err
	}
	fresh := cmp.Or(clone.Of(*extra), new(E))
	err := unmarshal(data, fresh)
	if *extra = fresh; field.IsZero(fresh) {
		*extra = nil
	}
	return err
}

// These values stand in for a nil Extra. They are never written to.
var (
	noExtraSpec      ExtraSpec
	noExtraContainer ExtraContainer
)

func (s *Spec) extra() *ExtraSpec { return cmp.Or(s.Extra, &noExtraSpec) }

func (c *Container) extra() *ExtraContainer { return cmp.Or(c.Extra, &noExtraContainer) }
