package diagnosis_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/sim/internal/diagnosis"
)

// The property TestDetailsOfMessagesDoNotChangeTheCause in package forecast covers the messages that have one cause.
func TestMessageKeyKeepsCausesApart(t *testing.T) {
	ids := [2]string{strings.Repeat("a1", 20), strings.Repeat("b2", 20)}
	for _, test := range []struct {
		kind    diagnosis.Kind
		message string
		values  [2]string
	}{
		{diagnosis.NodePressure, "The node was low on resource: %s. Threshold quantity: 1Gi.", [2]string{"memory", "ephemeral-storage"}},
		{diagnosis.StorageLimit, "Pod ephemeral local storage usage exceeds the total limit of containers %s. ", [2]string{"1.5Gi", "1.7Gi"}},
		{diagnosis.Rejected, "Node didn't have enough resource: %s, requested: 3, used: 3, capacity: 4", [2]string{"cpu", "memory"}},
		{diagnosis.Unschedulable, "0/3 nodes are available: 3 Insufficient %s.", [2]string{"cpu", "memory"}},
		{diagnosis.Unschedulable, `0/3 nodes are available: persistentvolumeclaim "data-%s" not found.`, ids},
		{diagnosis.Exited, "the command exited with %s", [2]string{"1", "2"}},
		{diagnosis.Exited, "dial tcp %s:5432: connection refused", [2]string{"10.0.0.1", "10.0.0.2"}},
		{diagnosis.ImagePull, "unexpected status %s", [2]string{"401", "429"}},
		{diagnosis.ImagePull, "app@sha256:%s: not found", ids},
		{diagnosis.ImagePull, `Back-off pulling image "app:%s"`, ids},
		{diagnosis.CannotStart, `secret "%s" not found`, [2]string{"api-http2", "api-https"}},
		{diagnosis.CannotStart, `secret "token-%s" not found`, ids},
		{diagnosis.CannotStart, `configmap "settings-%s" not found`, ids},
		{diagnosis.FailedMount, `MountVolume.SetUp failed for volume "pvc-%s"`, ids},
		{diagnosis.FailedMount, "access denied by server while mounting %s:/data", [2]string{"10.0.0.1", "10.0.0.2"}},
		{diagnosis.FailedCreate, `pods "p" is forbidden: exceeded quota: %s, used: pods=2, limited: pods=2`, [2]string{"team-1", "team-2"}},
		{diagnosis.FailedCreate, "exceeded quota: q, requested: cpu=%s, used: cpu=4, limited: cpu=4", [2]string{"1", "5"}},
		{diagnosis.Suspended, "insufficient unused quota for cpu in flavor %s, 2 more needed", [2]string{"3090", "4090"}},
		{diagnosis.Suspended, "ClusterQueue %s is inactive", [2]string{"2d", "3d"}},
	} {
		key := func(value string) string {
			return diagnosis.Finding{Cause: diagnosis.Cause{Kind: test.kind, Message: fmt.Sprintf(test.message, value)}}.MessageKey()
		}
		assert.NotEqual(t, key(test.values[0]), key(test.values[1]), test.message)
	}
}

func TestMessageKeyIgnoresTheOrderOfASchedulersReasons(t *testing.T) {
	key := func(reasons string) string {
		return diagnosis.Finding{Cause: diagnosis.Cause{Kind: diagnosis.Unschedulable, Message: "0/3 nodes are available: " + reasons}}.MessageKey()
	}
	assert.Equal(t, key("1 Insufficient cpu, 2 Too many pods."), key("1 Too many pods, 2 Insufficient cpu."))
}
