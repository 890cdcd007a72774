package clienttest

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"helm.sh/helm/v4/pkg/action"
	"helm.sh/helm/v4/pkg/chart/v2/loader"
	chartutil "helm.sh/helm/v4/pkg/chart/v2/util"
	helmkube "helm.sh/helm/v4/pkg/kube"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/cli-runtime/pkg/genericclioptions"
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

func TestHelmUpgradesADefinitionAsHelm3Does(t *testing.T) {
	chart, err := loader.Load("testdata/crdchart")
	require.NoError(t, err)
	flags, helm := configFlags(t, newCluster(t, "succeed")), action.NewConfiguration()
	require.NoError(t, helm.Init(flags, "default", "secret"))
	install, upgrade := action.NewInstall(helm), action.NewUpgrade(helm)
	install.ReleaseName, install.Namespace, install.ServerSideApply, install.WaitStrategy = "c", "default", false, helmkube.HookOnlyStrategy
	upgrade.Namespace, upgrade.ServerSideApply, upgrade.WaitStrategy = "default", "false", helmkube.HookOnlyStrategy
	_, err = install.RunWithContext(t.Context(), chart, map[string]any{"v": 1})
	require.NoError(t, err)
	_, err = upgrade.RunWithContext(t.Context(), "c", chart, map[string]any{"v": 2})
	require.NoError(t, err)
	kubectl{t, flags}.expect("get crd -l v=2", "things.example.com")
}

func TestHelmUpgradesAndRollsBackStoredKinds(t *testing.T) {
	chart, err := loader.Load("testdata/kinds")
	require.NoError(t, err)
	for name, mode := range map[string]struct{ serverSide, replaces bool }{
		"server-side": {serverSide: true}, "client-side": {}, "force-replace": {replaces: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				k := newCluster(t, "succeed")
				k.AssumeReady()
				defer k.Follow(sim.RealClock{})()
				flags, helm := configFlags(t, k), action.NewConfiguration()
				require.NoError(t, helm.Init(flags, "default", "secret"))
				const wait = helmkube.StatusWatcherStrategy
				install, upgrade, rollback := action.NewInstall(helm), action.NewUpgrade(helm), action.NewRollback(helm)
				install.ReleaseName, install.Namespace, upgrade.Namespace = "shop", "default", "default"
				install.ServerSideApply, install.WaitStrategy, install.Timeout = mode.serverSide, wait, time.Minute
				upgrade.ForceReplace, upgrade.WaitStrategy, upgrade.Timeout = mode.replaces, wait, time.Minute
				rollback.ForceReplace, rollback.WaitStrategy, rollback.Timeout = mode.replaces, wait, time.Minute
				upgrade.ServerSideApply, rollback.ServerSideApply = "auto", "auto"

				_, err = install.RunWithContext(t.Context(), chart, map[string]any{"v": 1})
				require.NoError(t, err)
				_, err = upgrade.RunWithContext(t.Context(), "shop", chart, map[string]any{"v": 2})
				require.NoError(t, err)
				kubectl{t, flags}.expect("get statefulsets -l version=2", "shop")
				require.NoError(t, rollback.Run("shop"))
				kubectl{t, flags}.expect("get statefulsets -l version=1", "shop")
				kubectl{t, flags}.expect("wait pvc/shop --for=jsonpath={.status.phase}=Bound", "condition met")
				kubectl{t, flags}.expect("wait deployment/shop --for=condition=Available", "condition met")

				_, err = upgrade.RunWithContext(t.Context(), "shop", chart, map[string]any{"v": 1, "role": "edit"})
				assert.ErrorContains(t, err, "field is immutable")
			})
		})
	}
}

// installDemo installs the chart of helm create, with the files in testdata/demo added. It uses
// the settings of helm install --create-namespace --wait.
func installDemo(t *testing.T, flags *genericclioptions.ConfigFlags, name string, wait helmkube.WaitStrategy, values map[string]any) error {
	t.Helper()
	dir, err := chartutil.Create("demo", t.TempDir())
	require.NoError(t, err)
	require.NoError(t, os.CopyFS(filepath.Join(dir, "templates"), os.DirFS("testdata/demo")))
	chart, err := loader.Load(dir)
	require.NoError(t, err)
	flags.Namespace = &name
	helm := action.NewConfiguration()
	require.NoError(t, helm.Init(flags, name, "secret"))
	i := action.NewInstall(helm)
	i.ReleaseName, i.Namespace, i.CreateNamespace, i.ServerSideApply = name, name, true, true
	i.WaitStrategy, i.Timeout = wait, time.Minute
	_, err = i.RunWithContext(t.Context(), chart, values)
	return err
}

func TestHelmWaitsForReadiness(t *testing.T) {
	values := map[string]any{"stateful": true, "service": map[string]any{"type": "LoadBalancer"}}
	for _, wait := range []helmkube.WaitStrategy{helmkube.StatusWatcherStrategy, helmkube.LegacyStrategy} { // Helm 4 and Helm 3
		for _, ready := range []bool{true, false} {
			t.Run(fmt.Sprint(wait, " ready=", ready), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					k := newCluster(t, "fail, succeed")
					if ready {
						k.AssumeReady()
					}
					defer k.Follow(sim.RealClock{})()
					flags := configFlags(t, k)
					if err := installDemo(t, flags, "shop", wait, values); !ready {
						require.ErrorContains(t, err, "deadline exceeded")
					} else {
						require.NoError(t, err)
						kubectl{t, flags}.expect("get events", `Completed +job/migrate`)
						kubectl{t, flags}.expect("get pods -l app.kubernetes.io/name", "^No resources found")
					}
				})
			})
		}
	}
}
