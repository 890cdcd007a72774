//go:build linux && (amd64 || arm64)

package exectest

import (
	"strings"
	"testing"

	"github.com/johannesboyne/gofakes3"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/simtest/simexec"
)

func TestS3(t *testing.T) {
	app := simexec.Build(t, "./cmd/archive")
	simtest.ExploreProgram(t, simtest.Scenario{Job: job.New("archive", "archive:1")}, func(t testing.TB) simtest.Program {
		w := app.World(t)
		store := serveS3(t, w)

		_, err := store.PutObject("shop", "inbox/order", map[string]string{}, strings.NewReader("book"), 4, nil)
		require.NoError(t, err)
		return simtest.Program{Main: w.Main, Check: func(r sim.Result) {
			assert.Equal(t, job.Complete, r.Status)
			list, err := store.ListBucket("shop", nil, gofakes3.ListBucketPage{})
			require.NoError(t, err)
			require.Len(t, list.Contents, 1)
			assert.Equal(t, "archive/order", list.Contents[0].Key)
		}}
	})
}

func TestClientGo(t *testing.T) {
	app := simexec.Build(t, "./cmd/prune")
	simtest.ExploreProgram(t, simtest.Scenario{Job: job.New("prune", "prune:1")}, func(t testing.TB) simtest.Program {
		w := app.World(t)
		configMaps := serveKubernetes(t, w).CoreV1().ConfigMaps("default")

		for _, meta := range []metav1.ObjectMeta{{Name: "old", Labels: map[string]string{"expired": "true"}}, {Name: "new"}} {
			_, err := configMaps.Create(t.Context(), &corev1.ConfigMap{ObjectMeta: meta}, metav1.CreateOptions{})
			require.NoError(t, err)
		}
		return simtest.Program{Main: w.Main, Check: func(r sim.Result) {
			assert.Equal(t, job.Complete, r.Status)
			list, err := configMaps.List(t.Context(), metav1.ListOptions{})
			require.NoError(t, err)
			require.Len(t, list.Items, 2)
			assert.Equal(t, "kube-root-ca.crt", list.Items[0].Name) // every namespace has it
			assert.Equal(t, "new", list.Items[1].Name)
		}}
	})
}
