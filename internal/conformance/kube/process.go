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

// startProcess starts a controller by calling run. The parameter as specifies the controller's watch lag and crash.
// Each restart calls run again with a new client. calls maps a request, such as "create pods", to the scenario's name
// for it.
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

// restart replaces the controller with a new one. After a crash, the new one still waits until p.Crash.Down is over.
func (p *process) restart() {
	p.isStopped = false
	p.update()
}

// update stops the running controller. It starts a new one unless stop was called or a crash's downtime is not over.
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

// errCrashed fails a crashed controller's API calls. It is a status error, so the event recorder does not retry.
var errCrashed = apierrors.NewInternalError(errors.New("the process has ended"))

// react forwards an API call to the server unless the controller has crashed. After a crash, calls block
// until all goroutines are idle, so that events recorded before the crash still reach the server.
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

// admit decides what happens to an API call, and triggers the crash if this is the call that p.Crash selects. passes
// reports whether the call reaches the server. If crashed is not nil, the call must wait for it and then fail.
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
		p.isDown, p.crashed = false, nil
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

// interrupt schedules a task to run after d, before all other tasks of that instant.
func (c *cluster) interrupt(d time.Duration, do func()) {
	c.interrupts.after(d, do)
	time.AfterFunc(d, c.taskQueue.alert)
}
