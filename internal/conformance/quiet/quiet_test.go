package quiet_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	_ "k8s.io/component-base/metrics/prometheus/workqueue" // installs the metrics provider that Queues must turn off

	"github.com/jobsim/jobsim/internal/conformance/quiet"
	_ "github.com/jobsim/jobsim/internal/conformance/round" // defines the test flags that every package must accept
)

func TestQueues(t *testing.T) {
	assert.NotEqual(t, "workqueue.noopMetricsProvider", quiet.Provider())
	quiet.Queues()
	assert.Equal(t, "workqueue.noopMetricsProvider", quiet.Provider())
}
