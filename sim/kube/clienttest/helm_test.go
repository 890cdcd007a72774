package clienttest

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"helm.sh/helm/v4/pkg/action"
	"helm.sh/helm/v4/pkg/chart/v2/loader"
	helmkube "helm.sh/helm/v4/pkg/kube"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/jobsim/jobsim/sim"
)

func TestHelmWaitsForAHookJob(t *testing.T) {
	chart, err := loader.Load("testdata/chart")
	require.NoError(t, err)
	synctest.Test(t, func(t *testing.T) {
		ctx, k := t.Context(), newCluster(t, "fail x2, succeed after 1m")
		defer k.Follow(sim.RealClock{})()
		c, err := kubernetes.NewForConfig(k.RESTConfig())
		require.NoError(t, err)
		helm := action.NewConfiguration()
		require.NoError(t, helm.Init(configFlags(t, k), "default", "secret"))
		install := func(retries int) error {
			i := action.NewInstall(helm)
			i.ReleaseName, i.Namespace, i.Replace = "shop", "default", true
			i.WaitStrategy, i.Timeout = helmkube.StatusWatcherStrategy, 5*time.Minute
			_, err := i.RunWithContext(ctx, chart, map[string]any{"retries": retries})
			return err
		}
		installed := func() bool {
			_, err := c.CoreV1().ConfigMaps("default").Get(ctx, "settings", metav1.GetOptions{})
			require.True(t, err == nil || apierrors.IsNotFound(err), "%v", err)
			return err == nil
		}

		// One retry is not enough, so the hook fails before the timeout.
		began := time.Now()
		require.ErrorContains(t, install(1), "failed pre-install")
		assert.Less(t, time.Since(began), time.Minute)
		assert.False(t, installed())

		began = time.Now()
		require.NoError(t, install(2))
		assert.InDelta(t, 90, time.Since(began).Seconds(), 10)
		assert.True(t, installed())
		job, err := c.BatchV1().Jobs("default").Get(ctx, "migrate", metav1.GetOptions{})
		require.NoError(t, err)
		assert.EqualValues(t, 2, job.Status.Failed)
		assert.EqualValues(t, 1, job.Status.Succeeded)

		uninstall := action.NewUninstall(helm)
		uninstall.WaitStrategy, uninstall.Timeout = helmkube.StatusWatcherStrategy, time.Minute
		_, err = uninstall.Run("shop")
		require.NoError(t, err)
		assert.False(t, installed())
	})
}
