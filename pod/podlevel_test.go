package pod_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/pod"
)

func TestPodLevelResources(t *testing.T) {
	const small = `{requests: {cpu: 1, memory: 1Gi}, limits: {cpu: 1, memory: 1Gi}}`
	for name, test := range map[string]struct {
		own, container string
		requests       pod.ResourceList
		class          string
	}{
		"none":      {own: `{}`, container: `{}`, requests: pod.ResourceList{}, class: pod.QOSBestEffort},
		"a request": {own: `{requests: {cpu: 3}}`, container: `{}`, requests: pod.ResourceList{"cpu": "3"}, class: pod.QOSBurstable},
		"limits are requested": {
			own: `{limits: {cpu: 3, memory: 2Gi}}`, container: `{}`, requests: pod.ResourceList{"cpu": "3", "memory": "2Gi"}, class: pod.QOSGuaranteed,
		},
		"a container's request overrides the pod's limit": {
			own: `{limits: {cpu: 3}}`, container: small, requests: pod.ResourceList{"cpu": "1", "memory": "1Gi"}, class: pod.QOSBurstable,
		},
		"a missing limit is at least the request": {
			own: `{requests: {cpu: 3}}`, container: small, requests: pod.ResourceList{"cpu": "3", "memory": "1Gi"}, class: pod.QOSGuaranteed,
		},
		"huge pages are not overcommitted": {
			own: `{limits: {hugepages-2Mi: 4Mi}}`, container: `{requests: {cpu: 1, hugepages-2Mi: 2Mi}}`,
			requests: pod.ResourceList{"cpu": "1", "hugepages-2Mi": "4Mi"}, class: pod.QOSBurstable,
		},
	} {
		s := specOf(t, `{resources: `+test.own+`, containers: [{resources: `+test.container+`}]}`)
		assert.Equal(t, test.requests, s.Requests(), name)
		assert.Equal(t, test.class, s.QOSClass(), name)
	}
}
