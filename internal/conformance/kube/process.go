package kube

import (
	"errors"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"

	"github.com/jobsim/jobsim/internal/conformance/scenario"
)

// process simulates the operating system process of one controller. It starts and stops the controller, delays its
// watch events, and crashes it, as the scenario specifies.
type process struct {
	cluster *cluster
	scenario.Process
	calls map[string]scenario.Call
	serve clienttesting.ReactionFunc
	run   func(*fake.Clientset) (stop func())

	end       func() // stops the running controller; nil if none is running
	isStopped bool   // a scenario action stopped the controller
	isDown    bool   // the controller crashed and has not been replaced yet

	matched int           // number of API calls so far of the kind that triggers the crash
	crashed chan struct{} // created when the crash is triggered, closed when the process exits
}

// startProcess starts a controller by calling the function run, and calls it again with a new client on each restart.
// The scenario.Process specifies the controller's watch lag and when it crashes. The map calls lists the requests that
// the test can make fail, keyed by verb and resource ("create pods").
func (c *cluster) startProcess(as scenario.Process, calls map[string]scenario.Call, run func(*fake.Clientset) (stop func())) *process {
	p := &process{cluster: c, Process: as, calls: calls, serve: c.faulty(calls), run: run}
	p.restart()
	return p
}

// stop stops the controller until restart is called.
func (p *process) stop() {
	p.isStopped = true
	p.update()
}

// restart replaces the controller with a new one. After a crash, the new controller starts when the downtime ends.
func (p *process) restart() {
	p.isStopped = false
	p.update()
}

// update stops the running controller and starts a new one, unless p is marked as stopped or as down after a crash.
func (p *process) update() {
	if p.end != nil {
		p.end()
		p.end = nil
	}
	if p.isStopped || p.isDown {
		return
	}
	client := &fake.Clientset{}
	client.AddReactor("*", "*", func(a clienttesting.Action) (bool, runtime.Object, error) { return p.react(client, a) })
	client.AddWatchReactor("*", p.watch)
	p.end = p.run(client)
}

// errCrashed is returned by a crashed controller's API calls. Being a status error, it stops event recorder retries.
var errCrashed = apierrors.NewInternalError(errors.New("the process has ended"))

// react forwards a controller's API call to the server. If the controller has crashed, the call blocks until all
// goroutines are idle and then fails. The wait lets events recorded before the crash reach the server.
func (p *process) react(client sync.Locker, a clienttesting.Action) (bool, runtime.Object, error) {
	crashed, passes := p.admit(a)
	var o runtime.Object
	var err error
	if passes {
		_, o, err = p.serve(a)
	}
	if crashed != nil {
		client.Unlock() // the fake client holds its lock during a call, which would block other calls
		<-crashed
		client.Lock()
		return true, nil, errCrashed
	}
	return true, o, err
}

// admit reports, in passes, whether a controller's API call reaches the server. If the test injects a crash at this
// call, admit triggers it. If the channel crashed is not nil, the call must wait until it is closed and then fail.
func (p *process) admit(a clienttesting.Action) (crashed chan struct{}, passes bool) {
	switch {
	case a.GetResource().Resource == "events" && !p.isDown:
		return nil, true
	case p.crashed != nil:
		return p.crashed, false
	case p.Crash == nil || p.calls[callOf(a)] != p.Crash.Call:
		return nil, true
	}
	p.matched++
	if p.matched != p.Crash.Number {
		return nil, true
	}
	p.crashed = make(chan struct{})
	p.cluster.interrupt(0, p.crash)
	return p.crashed, p.Crash.After
}

// crash stops the controller and schedules its replacement.
func (p *process) crash() {
	p.isDown = true
	close(p.crashed)
	p.update()
	p.cluster.taskQueue.after(p.Crash.Down, func() {
		p.isDown = false
		p.crashed = nil
		p.update()
	})
}

// watch starts a watch for the controller. The watch delays each event by p.Lag.
func (p *process) watch(a clienttesting.Action) (bool, watch.Interface, error) {
	w := newWatcher()
	send := w.send
	if p.Lag > 0 {
		send = func(e watch.Event) { p.cluster.interrupt(p.Lag, func() { w.send(e) }) }
	}
	p.cluster.server.subscribe(a, send)
	return true, w, nil
}

// interrupt schedules do() to run after d, before anything else that is due at the same time.
func (c *cluster) interrupt(d time.Duration, do func()) {
	c.interrupts.after(d, do)
	time.AfterFunc(d, c.taskQueue.alert)
}
