package kubectl

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/pod"
)

// resources writes a container's resource requests or limits, sorted by name.
func (w *describeWriter) resources(title string, list pod.ResourceList) {
	if len(list) == 0 {
		return
	}
	w.line(2, "%s:", title)
	for _, name := range slices.Sorted(maps.Keys(list)) {
		w.line(3, "%s:\t%s", name, list[name])
	}
}

// tolerations writes the tolerations of a pod or template, sorted by key (kubectl:
// printTolerationsMultilineWithIndent). The sort is stable, whereas kubectl may reorder equal keys
// if there are more than twelve tolerations.
func (w *describeWriter) tolerations(indent string, tolerations []pod.Toleration) {
	sorted := slices.Clone(tolerations)
	slices.SortStableFunc(sorted, func(a, b pod.Toleration) int { return cmp.Compare(a.Key, b.Key) })
	w.list(indent, "Tolerations", legible.Each(sorted, tolerationText))
}

func tolerationText(t pod.Toleration) string {
	text := t.Key
	if t.Value != "" {
		text += "=" + t.Value
	}
	if t.Effect != "" {
		text += ":" + string(t.Effect)
	}
	if t.Operator == pod.TolerationExists && t.Value == "" {
		if text != "" {
			text += " "
		}
		text += "op=Exists"
	}
	if t.TolerationSeconds != nil {
		text += fmt.Sprintf(" for %ds", *t.TolerationSeconds)
	}
	return text
}
