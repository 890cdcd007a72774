package whatif

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/policy"
)

// underQuota returns the input with a ResourceQuota in the default namespace.
func underQuota(in Input, hard pod.ResourceList) Input {
	q := policy.New("ResourceQuota").(*policy.ResourceQuota)
	q.Name, q.Spec.Hard = "quota", hard
	in.Config.Policies = []policy.Object{q}
	return in
}

func TestFieldsThatPutAFullQuotaInDoubt(t *testing.T) {
	for fields, in := range map[string]Input{
		"ttlSecondsAfterFinished completions": underQuota(taking(hourly(pay), time.Minute), pod.ResourceList{jobCount: "2"}),
		"schedule resources parallelism":      underQuota(taking(hourly(pay), 90*time.Minute), pod.ResourceList{"pods": "1"}),
	} {
		o := explored(t, in, "restart").undisturbed().obstacle
		require.NotNil(t, o, fields)
		assert.Subset(t, o.decidedBy, strings.Fields(fields))
		assert.NotContains(t, o.decidedBy, "image")
	}
}
