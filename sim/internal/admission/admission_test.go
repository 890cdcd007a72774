package admission

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/apiserver"
	"github.com/jobsim/jobsim/sim/internal/loop"
	"github.com/jobsim/jobsim/sim/internal/missing"
	"github.com/jobsim/jobsim/sim/internal/policyrules"
	"github.com/jobsim/jobsim/sim/internal/store"
	"github.com/jobsim/jobsim/sim/policy"
)

// fixture is an API server with all admission plugins, and no controller.
type fixture struct {
	*Registry
	api     *apiserver.Server
	missing missing.Set
}

func newFixture() *fixture {
	l, s := &loop.Loop{Start: time.Unix(1e9, 0)}, new(store.Store)
	s.Init(l, 0)
	imports := store.NewImports(s)
	f := &fixture{api: apiserver.New(apiserver.Options{Loop: l, Guard: new(loop.Guard), Store: s, Numbering: store.NewNumbering(s, imports), Imports: imports})}
	f.Registry = &Registry{Loop: l, Quotas: NewQuotas(QuotaOptions{Loop: l, Objects: s.View(0)}), Classes: new(policyrules.Classes)}
	for _, plugin := range []apiserver.Admission{f.SetDefaults, ServiceAccounts(&f.missing), f.Admit, f.Quotas.Admit} {
		f.api.AddAdmission(plugin)
	}
	return f
}

func (f *fixture) createPod(namespace, name string) error {
	p := &pod.Pod{ObjectMeta: jobsim.ObjectMeta{Namespace: namespace, Name: name}, Spec: pod.Spec{Containers: []pod.Container{{Name: "c", Image: "app"}}}}
	_, err := f.api.Create([]jobsim.Object{p})
	return err
}

func TestAQuotaCountsOnlyItsNamespace(t *testing.T) {
	f := newFixture()
	f.Quotas.Set("a", "q", 1)
	require.NoError(t, f.createPod("b", "other"))
	require.NoError(t, f.createPod("a", "first"))
	err := f.createPod("a", "second")
	assert.True(t, apiserver.HasReason(err, "Forbidden"))
	assert.ErrorContains(t, err, "exceeded quota: q")
}

func TestAMissingServiceAccountRefusesPods(t *testing.T) {
	f := newFixture()
	f.missing.Put(missing.Ref{Kind: missing.ServiceAccount, Namespace: "a", Name: "default"}, true)
	assert.ErrorContains(t, f.createPod("a", "p"), `serviceaccount "default" not found`)
	assert.NoError(t, f.createPod("b", "p"))
}

func TestAnUnknownPolicyIsNotFound(t *testing.T) {
	_, err := newFixture().Get(policy.KindLimitRange, "a", "none")
	assert.Equal(t, apiserver.NewError(apiserver.ReasonNotFound, `limitranges "none" not found`), err)
}

func TestALimitRangeGivesItsDefaultsToInitContainers(t *testing.T) {
	f := newFixture()
	defaults := pod.ResourceList{"cpu": "500m"}
	limits := &policy.LimitRange{Namespace: "a", Name: "defaults"}
	limits.Spec.Limits = []policy.Limit{{Type: policy.LimitContainer, Default: defaults, DefaultRequest: defaults}}
	_, err := f.Create(limits)
	require.NoError(t, err)

	own := pod.ResourceRequirements{Limits: pod.ResourceList{"cpu": "2"}, Requests: pod.ResourceList{"cpu": "1"}}
	p := &pod.Pod{Namespace: "a", Name: "p", Spec: pod.Spec{
		InitContainers: []pod.Container{{Name: "bare", Image: "app"}, {Name: "sized", Image: "app", Resources: own}},
		Containers:     []pod.Container{{Name: "main", Image: "app"}},
	}}
	rows, err := f.api.Create([]jobsim.Object{p})
	require.NoError(t, err)
	created := rows[0].(*store.Pod).Get().Spec
	assert.Equal(t, pod.ResourceRequirements{Limits: defaults, Requests: defaults}, created.InitContainers[0].Resources)
	assert.Equal(t, own, created.InitContainers[1].Resources)
}
