package kubectl

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/util/json"
	"k8s.io/client-go/util/jsonpath"

	"github.com/jobsim/jobsim/internal/conformance/worlds"
	"github.com/jobsim/jobsim/sim/kubectl"
)

// templates are typical JSONPath templates, both valid and invalid.
var templates = []string{
	`{.items[*].metadata.name}`,
	`{.items[0].metadata.name}{"\n"}`,
	`{.items[-1].metadata.name} {.items[-1:].status}`,
	`{.items[0:2].metadata.uid}`,
	`{.items[::2].metadata.name}`,
	`{.items[0,1].metadata.name}`,
	`{.items[7].metadata.name}`,
	`{range .items[*]}{.metadata.name}{"\t"}{.status.failed}{"\t"}{.status.phase}{"\n"}{end}done`,
	`{range .items[*]}{.metadata.name}:{range .status.conditions[*]} {.type}={.status}{end};{end}`,
	`{.items[*].status.conditions[?(@.type=="Complete")].status}`,
	`{.items[?(@.status.failed>1)].metadata.name}`,
	`{.items[?(@.status.succeeded)].metadata.name}`,
	`{.items[?(@.metadata.name!="pi")].spec.backoffLimit}`,
	`{.items[*].metadata.labels.job-name}`,
	`{.items[*].metadata.labels.batch\.kubernetes\.io/job-name}`,
	`{.items[*].metadata.labels['batch\.kubernetes\.io/job-name']}`,
	`{.items[*].spec.template.spec.containers[*].image}`,
	`{.items[*].spec.template.spec}`,
	`{..image}`,
	`{.items..reason}`,
	`{.items[*]['metadata.name', 'status.phase']}`,
	`{.kind}{' of '}{.nothing}{$.items[0].kind}{@.apiVersion}`,
	`plain`,
	`{.kind[0]}`, `{.items[3:1].kind}`, `{.items[a]}`, `{.items[0}`, `{"open}`, `{.items`, `{end}`, `{.items[?(@.kind==1)].kind}`, `{#}`,
}

// TestJSONPath compares jobsim's -o jsonpath with client-go's JSONPath on the same objects.
func TestJSONPath(t *testing.T) {
	eachWorld(t, func(j *comparer, seed uint64) {
		c, err := worlds.New(seed)
		require.NoError(t, err)
		require.NoError(t, c.RunFor(time.Duration(j.Int64N(int64(worlds.Horizon)/2))))
		for _, kind := range []string{"jobs", "pods"} {
			var list map[string]any
			require.NoError(t, json.Unmarshal([]byte(j.run(c, "get", kind, "-A", "-o", "json")), &list))
			for _, template := range templates {
				var ours strings.Builder
				refused := kubectl.Run(c, &ours, "get", kind, "-A", "-o", "jsonpath="+template)
				want, err := realJSONPath(template, list)
				j.same("get "+kind+" -o jsonpath="+template, outcome(template, want, err), outcome(template, ours.String(), refused))
			}
		}
	})
}

func realJSONPath(template string, list any) (string, error) {
	path := jsonpath.New("out").AllowMissingKeys(true)
	if err := path.Parse(template); err != nil {
		return "", err
	}
	var b strings.Builder
	err := path.Execute(&b, list)
	return b.String(), err
}

// outcome normalizes a result for comparison. Any error becomes "refused", because the real errors
// quote all objects. The output of ".." is sorted, because it follows map order.
func outcome(template, text string, err error) string {
	if err != nil {
		return "refused"
	}
	if strings.Contains(template, "..") {
		return strings.Join(slices.Sorted(slices.Values(strings.Fields(text))), " ")
	}
	return text
}
