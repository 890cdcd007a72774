package verdicts

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/jobsim/jobsim/sim/kube/simenv"
)

// proxySpec returns the Deployment of an operator's release. Its selector differs in each release.
func proxySpec(release string) (s appsv1.DeploymentSpec) {
	s.Template.Labels = map[string]string{"release": release}
	s.Selector = &metav1.LabelSelector{MatchLabels: s.Template.Labels}
	s.Template.Spec.Containers = []corev1.Container{{Name: "proxy", Image: "proxy:" + release}}
	return s
}

func TestUpgradeChangesASelector(t *testing.T) {
	upgrades := func(recreates bool) operator {
		return operator{
			only: "oom",
			step: func(r *round) string {
				proxy := &appsv1.Deployment{ObjectMeta: meta("proxy")}
				_, err := ctrl.CreateOrUpdate(r.ctx, r.Client, proxy, func() error {
					if proxy.Spec.Template.Labels["release"] != "2" {
						proxy.Spec = proxySpec("2")
					}
					return nil
				})
				if recreates && apierrors.IsInvalid(err) {
					err = errors.Join(err, r.Client.Delete(r.ctx, proxy))
				}
				try(err)
				return r.run("a")
			},
			with: func(s *simenv.Scenario) {
				createTask := s.Create
				s.Create = func(t testing.TB, c *simenv.Case) {
					exitOn(t, c.Client.Create(t.Context(), &appsv1.Deployment{ObjectMeta: meta("proxy"), Spec: proxySpec("1")}))
					createTask(t, c)
				}
			},
		}
	}
	search(t, "bug/updates", "never reports, as in none.*spec.selector: .*field is immutable", upgrades(false))
	search(t, "fixed/recreates", "", upgrades(true))
}

// This operator runs a Job for each port that a Service has had.
func TestOperatorWatchesAService(t *testing.T) {
	probes := func(filter predicate.Predicate) operator {
		main := func(t testing.TB, c *simenv.Case) {
			probe := func(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
				var s corev1.Service
				if err := c.Client.Get(ctx, req.NamespacedName, &s); err != nil {
					return ctrl.Result{}, err
				}
				j := (&round{}).newJob(fmt.Sprint("probe-", s.Spec.Ports[0].Port))
				return ctrl.Result{}, client.IgnoreAlreadyExists(c.Client.Create(ctx, j))
			}
			mgr := newManager(t, c)
			exitOn(t, ctrl.NewControllerManagedBy(mgr).For(&corev1.Service{}).WithEventFilter(filter).Complete(reconcile.Func(probe)))
			exitOn(t, mgr.Start(t.Context()))
		}
		changesPort := func(t testing.TB, c *simenv.Case) {
			s := &corev1.Service{ObjectMeta: meta("db"), Spec: corev1.ServiceSpec{Ports: []corev1.ServicePort{{Port: 80}}}}
			require.NoError(t, c.Client.Create(t.Context(), s))
			time.Sleep(time.Second)
			s.Spec.Ports[0].Port = 81
			require.NoError(t, c.Client.Update(t.Context(), s))
		}
		check := func(t testing.TB, c *simenv.Case) {
			assert.NoError(t, c.Client.Get(t.Context(), key("probe-81"), new(batchv1.Job)))
		}
		return operator{with: func(s *simenv.Scenario) {
			s.Operator, s.Create, s.Check, s.Result, s.Search.Case = main, changesPort, check, nil, "none"
		}}
	}
	search(t, "bug/generation", `"probe-81" not found`, probes(predicate.GenerationChangedPredicate{}))
	search(t, "fixed/every-change", "", probes(predicate.Funcs{}))
}
