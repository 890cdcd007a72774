package pod

import (
	"fmt"
	"iter"
	"strings"

	"github.com/jobsim/jobsim/internal/k8s/field"
)

// deprecatedNodeLabels maps each deprecated node label to the warning for selectors that use it
// (upstream: pkg/api/node).
var deprecatedNodeLabels = map[string]string{
	"beta.kubernetes.io/arch":                       `deprecated since v1.14; use "kubernetes.io/arch" instead`,
	"beta.kubernetes.io/os":                         `deprecated since v1.14; use "kubernetes.io/os" instead`,
	"failure-domain.beta.kubernetes.io/region":      `deprecated since v1.17; use "topology.kubernetes.io/region" instead`,
	"failure-domain.beta.kubernetes.io/zone":        `deprecated since v1.17; use "topology.kubernetes.io/zone" instead`,
	"beta.kubernetes.io/instance-type":              `deprecated since v1.17; use "node.kubernetes.io/instance-type" instead`,
	"app.kubernetes.io/created-by":                  `deprecated since v1.9`,
	"scheduler.alpha.kubernetes.io/preferAvoidPods": `deprecated since v1.22; use Taints and Tolerations instead`,
	"node-role.kubernetes.io/master":                `use "node-role.kubernetes.io/control-plane" instead`,
}

// deprecatedAnnotations lists the pod annotations that no longer have any effect, in the order of
// their warnings.
var deprecatedAnnotations = []struct{ key, message string }{
	{"scheduler.alpha.kubernetes.io/critical-pod", `non-functional in v1.16+; use the "priorityClassName" field instead`},
	{"security.alpha.kubernetes.io/sysctls", `non-functional in v1.11+; use the "sysctls" field instead`},
	{"security.alpha.kubernetes.io/unsafe-sysctls", `non-functional in v1.11+; use the "sysctls" field instead`},
}

// These are the warnings for annotations that were replaced by a field.
const (
	seccompMessage  = `non-functional in v1.27+; use the "seccompProfile" field instead`
	appArmorMessage = `deprecated since v1.30; use the "appArmorProfile" field instead`
)

// Warnings returns the warnings that the API server sends when p is created.
// Call [Pod.SetDefaults] first (upstream: podStrategy.WarningsOnCreate,
// applyAppArmorVersionSkew).
func Warnings(p *Pod) []string {
	if p == nil {
		return nil
	}
	var warnings []string
	for c := range p.Spec.containers(field.Unwritten) {
		warnings = append(warnings, annotationWarning("", p.Annotations, appArmorPrefix+c.Name, appArmorMessage)...)
	}
	if msgs := field.IsDNS1123Label(p.Name); len(msgs) > 0 {
		warnings = append(warnings, fmt.Sprintf("metadata.name: this is used in the Pod's hostname, "+
			"which can result in surprising behavior; a DNS label is recommended: %v", msgs))
	}
	return append(warnings, warningsForPodSpecAndMeta("", &Template{p.ObjectMeta, p.Spec}, false)...)
}

// TemplateWarnings returns the API server's warnings about deprecated or
// misleading labels, annotations and values in a pod template (upstream:
// GetWarningsForPodTemplate). The API server sends them when the enclosing
// object is created or its spec changes.
//
// The path argument is the template's field path in that object, such as
// "spec.template". Like [ValidateTemplate], TemplateWarnings works for any kind
// that embeds a pod template.
func TemplateWarnings(path string, t *Template) []string {
	if t == nil {
		return nil
	}
	return warningsForPodSpecAndMeta(field.Path(path), t, true)
}

// warningsForPodSpecAndMeta returns the API server's warnings for a pod or template, in the same
// order as the upstream function of this name.
func warningsForPodSpecAndMeta(p field.Path, t *Template, isTemplate bool) []string {
	var warnings []string
	spec := p.Child("spec")
	annotations := t.Annotations
	for _, key := range field.Keys(t.Spec.NodeSelector) {
		if message, deprecated := deprecatedNodeLabels[key]; deprecated {
			warnings = append(warnings, fmt.Sprintf("%s: %s", spec.Child("nodeSelector").Key(key), message))
		}
	}
	if a := t.Spec.Affinity; a != nil && a.NodeAffinity != nil {
		warnings = append(warnings, nodeAffinityWarnings(spec.Child("affinity", "nodeAffinity"), a.NodeAffinity)...)
	}
	for _, d := range deprecatedAnnotations {
		warnings = append(warnings, annotationWarning(p, annotations, d.key, d.message)...)
	}
	warnings = append(warnings, annotationWarning(p, annotations, seccompAnnotation, seccompMessage)...)
	for c, at := range t.Spec.containers(spec) {
		warnings = append(warnings, annotationWarning(p, annotations, seccompPrefix+c.Name, seccompMessage)...)
		if isTemplate {
			warnings = append(warnings, annotationWarning(p, annotations, appArmorPrefix+c.Name, appArmorMessage)...)
		}
		warnings = append(warnings, resourceWarnings(at.Child("resources"), &c.Resources)...)
		warnings = append(warnings, envWarnings(at, c.Env)...)
	}
	if grace := t.Spec.TerminationGracePeriodSeconds; grace != nil && *grace < 0 {
		warnings = append(warnings, fmt.Sprintf("%s: must be >= 0; negative values are invalid and will be treated as 1",
			spec.Child("terminationGracePeriodSeconds")))
	}
	if a := t.Spec.Affinity; a != nil {
		for term, at := range a.podTerms(spec.Child("affinity")) {
			if term.LabelSelector == nil {
				warnings = append(warnings, fmt.Sprintf("%s: a null labelSelector results in matching no pod", at.Child("labelSelector")))
			}
		}
	}
	return warnings
}

// nodeAffinityWarnings returns warnings for deprecated node labels, and for invalid label values in
// preferred terms, which validation does not reject.
func nodeAffinityWarnings(p field.Path, a *NodeAffinity) []string {
	var warnings []string
	if s := a.RequiredDuringSchedulingIgnoredDuringExecution; s != nil {
		for i := range s.NodeSelectorTerms {
			warnings = append(warnings, nodeTermWarnings(p.Child(requiredField, "nodeSelectorTerms").Index(i), &s.NodeSelectorTerms[i], false)...)
		}
	}
	for i := range a.PreferredDuringSchedulingIgnoredDuringExecution {
		term := &a.PreferredDuringSchedulingIgnoredDuringExecution[i].Preference
		warnings = append(warnings, nodeTermWarnings(p.Child(preferredField).Index(i).Child("preference"), term, true)...)
	}
	return warnings
}

// nodeTermWarnings warns about deprecated node labels in a node selector term and, if checkValues
// is set, about invalid label values (upstream: GetWarningsForNodeSelectorTerm).
func nodeTermWarnings(p field.Path, t *NodeSelectorTerm, checkValues bool) []string {
	var warnings []string
	for i, r := range t.MatchExpressions {
		at := p.Child("matchExpressions").Index(i)
		if message, deprecated := deprecatedNodeLabels[r.Key]; deprecated {
			warnings = append(warnings, fmt.Sprintf("%s: %s is %s", at.Child("key"), r.Key, message))
		}
		for i, v := range r.Values {
			for _, msg := range field.IsLabelValue(v) {
				if checkValues {
					warnings = append(warnings, fmt.Sprintf("%s: %s is invalid, %s", at.Child("values").Index(i), v, msg))
				}
			}
		}
	}
	return warnings
}

// resourceWarnings returns warnings for memory and ephemeral storage quantities that are not a
// whole number of bytes.
func resourceWarnings(p field.Path, r *ResourceRequirements) []string {
	var warnings []string
	for _, name := range []string{resourceMemory, resourceEphemeralStorage} {
		for _, list := range []struct {
			name  string
			given ResourceList
		}{{"limits", r.Limits}, {"requests", r.Requests}} {
			if q, ok := list.given[name]; ok && !q.isInteger() {
				path := p.Child(list.name).Key(name)
				warnings = append(warnings, fmt.Sprintf("%s: fractional byte value %q is invalid, must be an integer", path, q.String()))
			}
		}
	}
	return warnings
}

// annotationWarning returns a warning with the given message if the object at p has the annotation
// key.
func annotationWarning(p field.Path, annotations map[string]string, key, message string) []string {
	if _, ok := annotations[key]; !ok {
		return nil
	}
	return []string{fmt.Sprintf("%s: %s", p.Child("metadata").Child("annotations").Key(key), message)}
}

// envWarnings returns a warning for each environment variable that overrides an earlier variable of
// the same name, unless its value extends the earlier value.
func envWarnings(container field.Path, env []EnvVar) []string {
	var warnings []string
	known := make(map[string]bool, len(env))
	for i, v := range env {
		isHiding := known[v.Name]
		known[v.Name] = true
		reference := "$(" + v.Name + ")"
		if isHiding && (v.ValueFrom != nil || v.Value == reference || !strings.Contains(v.Value, reference)) {
			warnings = append(warnings, fmt.Sprintf("%s: hides previous definition of %q, which may be dropped when using apply",
				container.Child("env").Index(i), v.Name))
		}
	}
	return warnings
}

// containers yields each container of the spec with its field path under p, starting with the init
// containers (upstream: VisitContainersWithPath).
func (s *Spec) containers(p field.Path) iter.Seq2[*Container, field.Path] {
	return func(yield func(*Container, field.Path) bool) {
		for i := range s.InitContainers {
			if !yield(&s.InitContainers[i], p.Child("initContainers").Index(i)) {
				return
			}
		}
		for i := range s.Containers {
			if !yield(&s.Containers[i], p.Child("containers").Index(i)) {
				return
			}
		}
	}
}
