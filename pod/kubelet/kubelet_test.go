package kubelet

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/backoff"
)

func TestGoCmpComparesKubelets(t *testing.T) {
	assert.Empty(t, cmp.Diff(Kubelet{}, Kubelet{}))
	assert.Contains(t, cmp.Diff(Kubelet{}, Kubelet{CrashLoop: backoff.CrashLoop{Max: time.Minute}}), "Max")
}
