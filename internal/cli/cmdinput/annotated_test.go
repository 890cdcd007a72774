package cmdinput_test

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/whatif"
)

func TestAnOverlaysAnnotationReplacesOnlyTheTimeOfABasesRule(t *testing.T) {
	const never, tooLong = "[neverCompletes]", "2h"
	for name, c := range map[string]struct {
		run, annotated, settings, want string
	}{
		"a longer time":           {run: "succeed after 5m", annotated: tooLong, want: never},
		"a shorter time":          {run: "succeed after 2h", annotated: "20m", want: "[]"},
		"a random time":           {run: "succeed after 1h..2h", annotated: "20m", want: "[]"},
		"a work queue":            {run: "{workQueue: {items: 2, item: succeed after 1m}}", annotated: tooLong, want: never},
		"a checkpoint":            {run: "succeed after 5m checkpoint 1m", annotated: tooLong, want: never},
		"too many failures":       {run: "'fail x7, succeed after 2m'", annotated: "10m", want: never},
		"few failures":            {run: "'fail x2, succeed after 2h'", annotated: "10m", want: "[]"},
		"slow failures":           {run: "{do: fail x2, after: 20m..25m}", annotated: "1m", want: never},
		"failures, renamed":       {run: "'fail x7, succeed after 2m'", annotated: "10m", settings: "nameSuffix: -eu\n", want: never},
		"a hang":                  {run: "hang", annotated: "10m", want: never},
		"only an exit on SIGTERM": {run: "{onTerm: {exitCode: 0}}", annotated: "10m", want: "[falseSuccess]"},
		"that exit, and a time":   {run: "{do: succeed after 2h, onTerm: {exitCode: 0}}", annotated: "10m", want: "[falseSuccess]"},
	} {
		t.Run(name, func(t *testing.T) {
			inOverlays(t, tree{
				"dev/kustomization.yaml":  "",
				"base/job.workload.yaml":  rules("job: migrate, run: " + c.run),
				"prod/job.yaml":           "",
				"prod/kustomization.yaml": plainOverlay + c.settings + "commonAnnotations: {jobsim.dev/run-time: " + c.annotated + "}\n",
			})
			for _, input := range []string{"-R .", "prod"} {
				_, stdout, stderr := invoke("whatif --fail-on critical --only drain -o json " + input)
				var out struct{ Jobs []*whatif.Report }
				require.NoError(t, json.Unmarshal([]byte(stdout), &out), stderr)
				require.Len(t, out.Jobs, 1)
				var kinds []whatif.Kind
				for _, w := range out.Jobs[0].Failing(whatif.Critical) {
					kinds = append(kinds, w.Kind)
				}
				assert.Equal(t, c.want, fmt.Sprint(kinds), input)
				assert.NotContains(t, stderr, "matches no Job")
			}
		})
	}
}
