package cluster

import (
	"errors"
	"net/http"
	"os"
	"sync"
	"syscall"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"

	"github.com/jobsim/jobsim/sim"
)

// verbs maps each API request that the test can make fail, written as "verb resource subresource", to its sim.Verb.
var verbs = map[string]sim.Verb{"patch pods status": sim.VerbUpdateStatus, "delete pods ": sim.VerbDelete, "create pods binding": sim.VerbBind}

// faults holds the fault injection rules and the number of calls that each rule has matched.
type faults struct {
	mu    sync.Mutex
	rules []sim.Fault
	calls []int
}

// next counts an API call by the component who, and returns the failure to inject, or "" if the call should succeed.
func (f *faults) next(who sim.Component, verb sim.Verb) (how sim.Failure) {
	f.mu.Lock()
	defer f.mu.Unlock()
	now := time.Since(start)
	for i, rule := range f.rules {
		if rule.Component != who || rule.Verb != verb || now < rule.From || now >= rule.Until {
			continue
		}
		f.calls[i]++
		if f.calls[i] >= rule.First && (rule.Last == 0 || f.calls[i] <= rule.Last) && how == "" {
			how = rule.Failure
		}
	}
	return how
}

// clientOf returns an API client for the named Kubernetes controller. The client injects the failures that the
// scenario's Faults specify for that controller.
func (p *realRun) clientOf(who sim.Component) *fake.Clientset {
	client := &fake.Clientset{}
	client.AddReactor("*", "*", func(action clienttesting.Action) (bool, runtime.Object, error) {
		verb := verbs[action.GetVerb()+" "+action.GetResource().Resource+" "+action.GetSubresource()]
		how := p.faults.next(who, verb)
		if how == "" {
			o, err := p.client.Invokes(action, nil)
			return true, o, err
		}
		if how == sim.LateTimeout {
			_, _ = p.client.Invokes(action, nil) // the call takes effect, but its response is lost
		}
		return true, nil, failures[how]
	})
	client.AddWatchReactor("*", func(action clienttesting.Action) (bool, watch.Interface, error) {
		w, err := p.client.InvokesWatch(action)
		return true, w, err
	})
	return client
}

// timeout is the error of a call that times out.
var timeout = &apierrors.StatusError{ErrStatus: metav1.Status{
	Status: metav1.StatusFailure, Code: http.StatusGatewayTimeout, Reason: metav1.StatusReasonTimeout,
	Message: "the server was unable to return a response in the time allotted, but may still be processing the request",
}}

// failures maps each kind of injected failure to the error that the call returns.
var failures = map[sim.Failure]error{
	sim.ConnectionRefused: &os.SyscallError{Syscall: "connect", Err: syscall.ECONNREFUSED},
	sim.Conflict:          apierrors.NewConflict(resources["Pod"].GroupResource(), "pod", errors.New("the object has been modified")),
	sim.Timeout:           timeout,
	sim.LateTimeout:       timeout,
}
