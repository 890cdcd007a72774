package pod_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/pod"
)

func TestAGatedPodMayBeNarrowed(t *testing.T) {
	terms := func(list string) string {
		return "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [" + list + "]}}}"
	}
	const (
		gate = "schedulingGates: [{name: g}], "
		a    = "{matchExpressions: [{key: a, operator: Exists}]}"
		ab   = "{matchExpressions: [{key: a, operator: Exists}, {key: b, operator: Exists}]}"
	)
	for _, c := range []struct{ old, updated, want string }{
		{gate, "nodeSelector: {a: b}", ""},
		{gate + "nodeSelector: {a: b}", gate + "nodeSelector: {a: b, c: d}", ""},
		{gate, terms(a + "," + ab), ""},
		{gate + terms(a), terms(ab), ""},
		{"", "nodeSelector: {a: b}", "spec: Forbidden"},
		{gate, "nodeSelector: {a: '!'}", `spec.nodeSelector: Invalid value: "!"`},
		{gate, terms("{matchExpressions: [{key: a, operator: In}]}"), "values: Required value"},
		{gate + "nodeSelector: {a: b}", "nodeSelector: {a: c}", `spec.nodeSelector: Invalid value: {"a":"c"}: only additions to spec.nodeSelector are allowed`},
		{gate + terms(a), terms(a + "," + ab), "no additions/deletions to non-empty NodeSelectorTerms list"},
		{gate + terms(a), "", "nodeSelectorTerms: Invalid value: null: no additions/deletions"},
		{gate + terms(ab), terms(a), "nodeSelectorTerms[0]: Invalid value: {\"MatchExpressions\":"},
		{gate + terms("{}"), terms(a), "only additions are allowed"},
		{gate, "affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone}]}}", "spec: Forbidden"},
	} {
		old, updated := validateCase{spec: "{" + c.old + "}"}.pod(t), validateCase{spec: "{" + c.updated + "}"}.pod(t)
		updated.ResourceVersion = "1"
		got := lines(pod.ValidateUpdate(updated, old))
		assert.Contains(t, got, c.want, "%+v", c)
		assert.Equal(t, c.want == "", got == "", "%+v: %s", c, got)
	}
}
