package kubectl_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/kubectl"
)

// --sort-by compares quantities numerically and other strings byte by byte.
func TestSortByQuantity(t *testing.T) {
	for _, c := range []struct{ in, want, why string }{
		{"1Gi 500Mi 64Mi", "64Mi 500Mi 1Gi", "binary suffixes"},
		{"2 1500m 900m", "900m 1500m 2", "thousandths"},
		{"10 9 -1", "-1 9 10", "numbers"},
		{"1e3 1k 999", "999 1e3 1k", "the same amount keeps its order"},
		{"b a9 a10 9a", "9a a10 a9 b", "strings that are not quantities"},
	} {
		f := &fixture{}
		for value := range strings.FieldsSeq(c.in) {
			memory := pod.Container{Resources: pod.ResourceRequirements{Requests: pod.ResourceList{"memory": pod.Quantity(value)}}}
			f.PodList = append(f.PodList, &pod.Pod{
				TypeMeta: jobsim.TypeMeta{APIVersion: "v1", Kind: "Pod"}, ObjectMeta: jobsim.ObjectMeta{Name: value, Namespace: "default"},
				Spec: pod.Spec{Containers: []pod.Container{memory}},
			})
		}
		var out strings.Builder
		require.NoError(t, kubectl.Run(f, &out, "get", "pods", "-o", "name", "--sort-by={.spec.containers[0].resources.requests.memory}"))
		assert.Equal(t, c.want, strings.Join(strings.Fields(strings.ReplaceAll(out.String(), "pod/", "")), " "), c.why)
	}
}
