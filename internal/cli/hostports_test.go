package cli_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

// On the host's network, a pod's ports become host ports. A template's ports do not, so only the pod is invalid.
func TestPortsOnTheHostsNetwork(t *testing.T) {
	const (
		main  = "{name: main, image: app, ports: [{containerPort: 9090}]}"
		onNet = "hostNetwork: true, "
	)
	other := func(port string) string {
		return "containers: [" + main + ", {name: b, image: app, ports: [{" + port + "}]}]"
	}
	initial := func(fields string) string {
		return "containers: [" + main + "], initContainers: [{name: b, image: app, " + fields + "}]"
	}
	for name, test := range map[string]struct {
		spec      string
		isRefused bool
	}{
		"the same port":              {spec: onNet + other("containerPort: 9090"), isRefused: true},
		"twice in an init container": {spec: onNet + initial("ports: [{containerPort: 80}, {containerPort: 80}]"), isRefused: true},
		"another port":               {spec: onNet + other("containerPort: 9091")},
		"another protocol":           {spec: onNet + other("containerPort: 9090, protocol: UDP")},
		"a sidecar":                  {spec: onNet + initial("restartPolicy: Always, ports: [{containerPort: 9090}]")},
		"the pod's own network":      {spec: other("containerPort: 9090")},
	} {
		t.Run(name, func(t *testing.T) {
			clitest.InDirectory(t, clitest.JobWithPodSpec("restartPolicy: Never, "+test.spec))
			for _, command := range []string{"run", "lint", "whatif --fail-on critical"} {
				status, output := outcomeOf(command + " in.yaml")
				assert.Equal(t, test.isRefused, status != 0, "%s: %s", command, output)
				assert.Equal(t, test.isRefused, strings.Contains(output, "hostPort: Duplicate value"), "%s: %s", command, output)
			}
		})
	}
}
