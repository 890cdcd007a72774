package apiserver

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/internal/loop"
	"github.com/jobsim/jobsim/sim/internal/store"
)

func newServer(faults ...Fault) *Server {
	l, s := &loop.Loop{Start: time.Unix(1e9, 0)}, new(store.Store)
	s.Init(l, 0)
	imports := store.NewImports(s)
	return New(Options{Loop: l, Guard: new(loop.Guard), Store: s, Numbering: store.NewNumbering(s, imports), Imports: imports, Faults: faults})
}

func TestABatchIsCreatedWholeOrNotAtAll(t *testing.T) {
	s := newServer()
	_, err := s.Create([]jobsim.Object{job.New("a", "app")})
	require.NoError(t, err)

	_, err = s.Create([]jobsim.Object{job.New("b", "app"), job.New("a", "app")})
	assert.Equal(t, &Error{ReasonAlreadyExists, `jobs.batch "a" already exists`}, err)
	_, err = s.User().Get(job.Kind, store.Key{Namespace: "default", Name: "b"})
	assert.True(t, IsNotFound(err), err)
}

func TestAdmissionAlsoAppliesToADryRun(t *testing.T) {
	s := newServer()
	refusal := NewError("Forbidden", "no")
	s.AddAdmission(func(Creation) error { return refusal })
	_, err := s.DryRunCreate([]jobsim.Object{job.New("a", "app")})
	assert.ErrorIs(t, err, refusal)
}

func TestAFaultAppliesOnlyToItsComponent(t *testing.T) {
	s := newServer(Fault{Component: "broken", Verb: VerbGet}, Fault{Component: "flaky", Verb: VerbGet, Last: 1})
	_, err := s.Create([]jobsim.Object{job.New("a", "app")})
	require.NoError(t, err)
	for component, want := range map[string]struct{ first, second, always bool }{
		"broken": {true, true, true}, "flaky": {true, false, false}, "healthy": {},
	} {
		c := s.Client(component)
		assert.Equal(t, want.always, c.AlwaysFails(VerbGet, store.JobKind), component)
		for _, fails := range []bool{want.first, want.second} {
			_, err := c.Get(job.Kind, store.Key{Namespace: "default", Name: "a"})
			assert.Equal(t, fails, err != nil, component)
		}
	}
}
