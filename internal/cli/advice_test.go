package cli

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
)

// jobWith returns a Job with additional fields in its spec, its pod spec and its container. Each
// field must end with a comma.
func jobWith(spec, podSpec, container string) string {
	return fmt.Sprintf(`apiVersion: batch/v1
kind: Job
metadata: {name: pi}
spec: {%s template: {spec: {%s restartPolicy: Never, containers: [{%s name: main, image: perl}]}}}
`, spec, podSpec, container)
}

func TestBoundsAssumeASuitableNode(t *testing.T) {
	for _, placement := range []string{"nodeSelector: {kubernetes.io/arch: arm64},", "nodeName: worker-3,"} {
		inDirectory(t, jobWith("", placement, ""))
		status, stdout, stderr := invoke("bounds", "in.yaml", "--do", "succeed after 9s")
		assert.Zero(t, status, stderr)
		assert.Contains(t, stdout, "The Job takes 10s and creates at most 1 pod.", placement)
	}
}

func TestErrorsSayWhereAFieldBelongs(t *testing.T) {
	for manifest, want := range map[string]string{
		jobWith("", "volumes: [{name: v, secret: {name: s}}],", ""):                "did you mean secretName?",
		jobWith("", "volumes: [{name: v, persistentVolumeClaim: {name: s}}],", ""): "did you mean claimName?",
		jobWith("", "securityContext: {capabilities: {drop: [ALL]}},", ""):         "a field of a container's securityContext",
		jobWith("", "", "securityContext: {fsGroup: 1},"):                          "a field of the pod's securityContext",
		jobWith("selector: {matchLabels: {controller-uid: abc}},", "", ""):         "remove spec.selector and the controller-uid labels",
	} {
		inDirectory(t, manifest)
		status, _, stderr := invoke("run", "in.yaml")
		assert.Equal(t, 2, status, manifest)
		assert.Contains(t, stderr, want)
	}
}
