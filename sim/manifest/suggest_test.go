package manifest

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestNearest(t *testing.T) {
	for _, c := range []struct{ typ, name, want, why string }{
		{"v1.Container", "imge", "image", "a letter left out"},
		{"v1.Container", "iamge", "image", "two letters swapped"},
		{"v1.Container", "imagePulPolcy", "imagePullPolicy", "two slips in a long name"},
		{"v1.Container", "Image", "image", "another case"},
		{"v1.Container", "IMAGEPULLPOLICY", "imagePullPolicy", "another case throughout"},
		{"v1.Container", "volumesMounts", "volumeMounts", "a letter too many"},
		{"v1.Container", "tt", "", "one slip in two letters could be anything"},
		{"v1.Container", "picture", "", "a synonym is not near"},
		{"v1.JobSpec", "completion", "completions", "not completionMode"},
	} {
		assert.Equal(t, c.want, nearest(schemaTypes()[c.typ], c.name), c.why)
	}
}

func TestHintForAMisplacedNamespace(t *testing.T) {
	const cron = `{apiVersion: batch/v1, kind: CronJob, metadata: {name: a}, spec: {schedule: "@daily", jobTemplate: {spec: {template: {spec: {
  restartPolicy: Never, containers: [{name: main, image: app, envFrom: [{secretRef: {name: db}}]}]}}}}}}`
	for place, isOfCronJob := range map[string]bool{
		"spec: {": true, "jobTemplate: {": true, "jobTemplate: {spec: {": true, "template: {": true, "template: {spec: {": true,
		"secretRef: {": false,
	} {
		text := strings.Replace(cron, place, place+"namespace: staging, ", 1)
		_, err := Reader{}.Read(Source{Data: []byte("---\n" + text)})
		require.ErrorContains(t, err, "unknown field")
		assert.Equal(t, isOfCronJob, strings.Contains(err.Error(), "did you mean metadata.namespace?"), err)
	}
}
