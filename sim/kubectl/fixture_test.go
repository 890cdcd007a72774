package kubectl_test

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/kubectl"
)

// noon is the current time in the cluster that testdata/cluster.yaml describes.
var noon = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// fixture is a fake cluster whose objects and clock never change. It records write requests in the field "asked".
type fixture struct {
	JobList     []*job.Job          `json:"jobs"`
	PodList     []*pod.Pod          `json:"pods"`
	CronJobList []*cronjob.CronJob  `json:"cronjobs"`
	EventList   []*jobsim.Event     `json:"events"`
	Lines       map[string][]string `json:"logs"`

	asked []string
	// refusal, if not nil, is the error that CreateAll, Update, Delete and Logs return.
	refusal error
}

var _ kubectl.Cluster = (*fixture)(nil)

func readFixture(t testing.TB) *fixture {
	t.Helper()
	text, err := os.ReadFile("testdata/cluster.yaml")
	require.NoError(t, err)
	f := &fixture{}
	require.NoError(t, yaml.UnmarshalStrict(text, f))
	return f
}

func (f *fixture) Now() time.Time { return noon }

// APIResources returns nil, because the fixture has only kinds that are built into kubectl.
func (f *fixture) APIResources() []jobsim.APIResource { return nil }

func (f *fixture) Objects(kind, namespace string) []jobsim.Object {
	switch kind {
	case "Job":
		return in(namespace, f.JobList)
	case "Pod":
		return in(namespace, f.PodList)
	case "CronJob":
		return in(namespace, f.CronJobList)
	case "Event":
		return in(namespace, f.EventList)
	}
	return nil
}

// CreateAll records the request without storing the objects.
func (f *fixture) CreateAll(objects ...jobsim.Object) ([]jobsim.Object, error) {
	if f.refusal != nil {
		return nil, f.refusal
	}
	for _, o := range objects {
		f.asked = append(f.asked, "create "+kubectl.Reference(o)+" in "+o.GetObjectMeta().Namespace)
	}
	return objects, nil
}

// Update records the request without changing the object.
func (f *fixture) Update(kind, namespace, name string, _ func(jobsim.Object)) error {
	f.asked = append(f.asked, fmt.Sprintf("update %s %s/%s", strings.ToLower(kind), namespace, name))
	return f.refusal
}

func in[T jobsim.Object](namespace string, list []T) []jobsim.Object {
	var found []jobsim.Object
	for _, o := range list {
		if namespace == "" || o.GetObjectMeta().Namespace == namespace {
			found = append(found, o)
		}
	}
	return found
}

// Logs returns the lines stored under "POD/CONTAINER", or under "POD/CONTAINER previous" for an earlier run.
func (f *fixture) Logs(namespace, name, container string, previous bool) ([]string, error) {
	i := slices.IndexFunc(f.PodList, func(p *pod.Pod) bool { return p.Namespace == namespace && p.Name == name })
	run, err := f.PodList[i].LogRun(container, previous)
	if err != nil {
		return nil, badRequest{err}
	}
	key := name + "/" + container
	if newest, err := f.PodList[i].LogRun(container, false); err == nil && run != newest {
		key += " previous"
	}
	return f.Lines[key], f.refusal
}

// Delete records the request, with the grace period for a pod or the propagation policy for any other kind.
func (f *fixture) Delete(kind, namespace, name string, o jobsim.DeleteOptions) error {
	how := string(o.PropagationPolicy)
	if kind == "Pod" {
		how = "its own"
		if o.GracePeriodSeconds != nil {
			how = fmt.Sprint(*o.GracePeriodSeconds)
		}
	}
	f.asked = append(f.asked, fmt.Sprintf("%s %s/%s %s", strings.ToLower(kind), namespace, name, how))
	return f.refusal
}

// badRequest is an API server error with the reason BadRequest.
type badRequest struct{ error }

func (badRequest) StatusReason() string { return "BadRequest" }

// forbidden is an API server error with the reason Forbidden.
type forbidden struct{ error }

func (forbidden) StatusReason() string { return "Forbidden" }

func newForbidden(text string) error { return forbidden{errors.New(text)} }
