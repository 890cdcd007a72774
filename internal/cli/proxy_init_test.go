package cli_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/sim/lint"
)

func TestOnlyAnEarlierSidecarCanStopAProxyAmongTheInitContainers(t *testing.T) {
	const (
		withFlag     = "{" + proxyV2 + " name: proxy, args: [--quitquitquit]}"
		withVariable = "{" + proxyV2 + " name: proxy, env: [{name: CSQL_PROXY_QUITQUITQUIT, value: 'true'}]}"
		sidecar      = "{name: stopper, image: app, restartPolicy: Always}"
		plain        = "{name: setup, image: app}"
	)
	inits := func(list string) string { return "initContainers: [" + list + "]," }
	for name, c := range map[string]struct {
		job       sample
		isEndless bool
	}{
		"the flag":                  {sample{pod: inits(withFlag)}, true},
		"the variable":              {sample{pod: inits(withVariable)}, true},
		"shared processes":          {sample{pod: "shareProcessNamespace: true," + inits("{"+proxyV2+" name: proxy}")}, true},
		"an earlier init container": {sample{pod: inits(plain + "," + withFlag)}, true},
		"a later sidecar":           {sample{pod: inits(withFlag + "," + sidecar)}, true},
		"an earlier sidecar":        {sample{pod: inits(sidecar + "," + withFlag)}, false},
		"the annotation":            {sample{pod: inits(withFlag), metadata: ignoring(lint.NeverExits)}, false},
		"a regular container":       {sample{pod: inits(plain), helpers: withFlag}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			c.job.spec = "activeDeadlineSeconds: 1800,"
			c.job.write(t)
			for _, command := range []string{"run", "lint", "bounds", "whatif --fail-on critical --only pull"} {
				status, output := outcomeOf(command + " in.yaml")
				assert.Equal(t, c.isEndless, status != 0, "%s: %s", command, output)
			}
			want := "100%"
			if c.isEndless {
				want = "0% of 2 runs completed"
			}
			_, output := outcomeOf("sweep in.yaml --runs 2")
			assert.Regexp(t, `\b`+want, output)
		})
	}
}
