package cli_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestInvalidLabelValueIsAbridgedInEveryField(t *testing.T) {
	const (
		required    = "requiredDuringSchedulingIgnoredDuringExecution"
		expressions = "matchExpressions: [{key: a, operator: In, values: [VALUE]}]"
	)
	for name, c := range map[string]struct{ spec, pod string }{
		"nodeSelector":         {pod: "nodeSelector: {a: VALUE},"},
		"node affinity":        {pod: "affinity: {nodeAffinity: {" + required + ": {nodeSelectorTerms: [{" + expressions + "}]}}},"},
		"pod affinity":         {pod: "affinity: {podAffinity: {" + required + ": [{topologyKey: a, labelSelector: {matchLabels: {a: VALUE}}}]}},"},
		"a namespace selector": {pod: "affinity: {podAntiAffinity: {" + required + ": [{topologyKey: a, namespaceSelector: {" + expressions + "}}]}},"},
		"a spread constraint":  {pod: "topologySpreadConstraints: [{maxSkew: 1, topologyKey: a, whenUnsatisfiable: DoNotSchedule, labelSelector: {" + expressions + "}}],"},
		"a toleration":         {pod: "tolerations: [{key: a, value: VALUE}],"},
		"Exists with a value":  {pod: "tolerations: [{key: a, operator: Exists, value: VALUE}],"},
		"a manual selector":    {spec: "manualSelector: true, selector: {" + expressions + "},"},
		"another selector":     {spec: "selector: {matchLabels: {a: VALUE}},"},
	} {
		t.Run(name, func(t *testing.T) {
			for value, want := range map[string]string{"'https://example.com/T01/§'": `"https:..."`, "feature/x": `"feature/x"`} {
				inPlantedRepository(t, map[string]string{"job.yaml": strings.ReplaceAll(clitest.JobWith(c.spec, c.pod, ""), "VALUE", value)})
				for _, command := range []string{"lint job.yaml", "whatif job.yaml"} {
					assert.Contains(t, reportOf(t, command), want, command)
				}
			}
		})
	}
}
