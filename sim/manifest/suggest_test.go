package manifest

import (
	"testing"

	"github.com/stretchr/testify/assert"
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
