package kube

import (
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clienttesting "k8s.io/client-go/testing"

	"github.com/jobsim/jobsim/internal/conformance/scenario"
)

// jobCalls, cronJobCalls and ttlCalls list the API calls that a scenario can make fail, keyed by "verb
// resource".
var (
	jobCalls = map[string]scenario.Call{
		"create pods":        scenario.CreatePod,
		"patch pods":         scenario.PatchPod,
		"delete pods":        scenario.RemovePod,
		"update jobs/status": scenario.UpdateStatus,
	}
	cronJobCalls = map[string]scenario.Call{
		"create jobs":            scenario.CreateJob,
		"delete jobs":            scenario.RemoveJob,
		"update cronjobs/status": scenario.UpdateCronJobStatus,
		"get jobs":               scenario.ReadJob,
		"get cronjobs":           scenario.ReadCronJob,
	}
	ttlCalls = map[string]scenario.Call{
		"get jobs":    scenario.ReadExpired,
		"delete jobs": scenario.RemoveExpired,
	}
)

// faulty returns a fake client reactor that forwards a controller's API calls to the server and injects the test
// scenario's API failures. The map calls lists the requests that can fail, keyed by verb and resource ("create pods").
func (c *cluster) faulty(calls map[string]scenario.Call) clienttesting.ReactionFunc {
	next := func(call scenario.Call) *scenario.Fault {
		c.server.mu.Lock()
		defer c.server.mu.Unlock()
		return c.faults.Next(c.now(), call)
	}
	return func(a clienttesting.Action) (bool, runtime.Object, error) {
		f := next(calls[callOf(a)])
		switch {
		case f == nil:
			return c.server.react(a)
		case f.After:
			if _, _, err := c.server.react(a); err != nil {
				return true, nil, err
			}
		}
		return true, nil, apiError(f)
	}
}

// callOf returns the verb and resource of a request, such as "update jobs/status".
func callOf(a clienttesting.Action) string {
	resource := a.GetResource().Resource
	if a.GetSubresource() != "" {
		resource += "/" + a.GetSubresource()
	}
	return a.GetVerb() + " " + resource
}

// codes maps the status reason of an injected API failure to its HTTP status code.
var codes = map[string]int32{
	"Conflict": http.StatusConflict, "Timeout": http.StatusGatewayTimeout,
	"InternalError": http.StatusInternalServerError, "Forbidden": http.StatusForbidden,
}

func apiError(f *scenario.Fault) error {
	return &apierrors.StatusError{ErrStatus: metav1.Status{
		Status: metav1.StatusFailure, Code: codes[f.Reason], Reason: metav1.StatusReason(f.Reason), Message: f.Message(),
	}}
}
