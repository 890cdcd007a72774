package manifest_test

//lint:file-ignore SA1019 This file tests the deprecated names.

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim/manifest"
)

func TestDeprecatedJobsAndPods(t *testing.T) {
	read, err := manifest.Read("in.yaml", []byte(`
{apiVersion: v1, kind: Pod, metadata: {name: a}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: b}}
`))
	require.NoError(t, err)
	require.Len(t, read.Pods, 1)
	require.Len(t, read.Jobs, 1)
	assert.Same(t, read.Objects[0], read.Pods[0])
	assert.Same(t, read.Objects[1], read.Jobs[0])

	text, err := json.Marshal(read)
	require.NoError(t, err)
	assert.NotRegexp(t, `"(Jobs|Pods)"`, string(text))
}
