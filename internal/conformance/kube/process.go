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

// process is a controller that is stopped and started, sees changes late, and crashes, as
// a scenario says.
type process struct {
	cluster *cluster
	scenario.Process
	calls map[string]scenario.Call
	serve clienttesting.ReactionFunc
	run   func(*fake.Clientset) (stop func())

	end       func() // ends the controller that runs; nil: none does
	isStopped bool   // by the user
	isDown    bool   // after a crash

	matched int           // calls that the Crash is for
	crashed chan struct{} // is there from the crash on, and closed when the process has ended
}

// startProcess starts a controller, which is run with a new client each time.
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

// restart replaces the controller by a new one. After a crash that has to wait for the lease.
func (p *process) restart() {
	p.isStopped = false
	p.update()
}

// update ends the controller, and runs another one if there is to be one.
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

// errCrashed is an answer after which client-go does not send an event again.
var errCrashed = apierrors.NewInternalError(errors.New("the process has ended"))

// react passes a call on, unless the controller has crashed. From the crash on its calls hang until
// all has come to rest: the events that it has recorded before are on their way.
func (p *process) react(client sync.Locker, a clienttesting.Action) (bool, runtime.Object, error) {
	crashed, passes := p.admit(a)
	var o runtime.Object
	var err error
	if passes {
		_, o, err = p.serve(a)
	}
	if crashed != nil {
		client.Unlock() // a fake client makes one call at a time
		<-crashed
		client.Lock()
		return true, nil, errCrashed
	}
	return true, o, err
}

// admit says whether a call reaches the server, and, if it gets no answer, how long it hangs.
func (p *process) admit(a clienttesting.Action) (crashed chan struct{}, passes bool) {
	switch {
	case a.GetResource().Resource == "events" && !p.isDown:
		return nil, true
	case p.crashed != nil:
		return p.crashed, false
	case p.Crash == nil || p.calls[callOf(a)] != p.Crash.Call:
		return nil, true
	}
	if p.matched++; p.matched != p.Crash.Number {
		return nil, true
	}
	p.crashed = make(chan struct{})
	p.cluster.interrupt(0, p.crash)
	return p.crashed, p.Crash.After
}

// crash ends the process, and plans its successor.
func (p *process) crash() {
	p.isDown = true
	close(p.crashed)
	p.update()
	p.cluster.agenda.after(p.Crash.Down, func() {
		p.isDown, p.crashed = false, nil
		p.update()
	})
}

// watch starts a watch of the controller, which brings each revision after the Lag.
func (p *process) watch(a clienttesting.Action) (bool, watch.Interface, error) {
	w := newWatcher()
	send := w.send
	if p.Lag > 0 {
		send = func(e watch.Event) { p.cluster.interrupt(p.Lag, func() { w.send(e) }) }
	}
	p.cluster.server.subscribe(a, send)
	return true, w, nil
}

// interrupt does something after d, before anything else of that moment.
func (c *cluster) interrupt(d time.Duration, do func()) {
	c.interrupts.after(d, do)
	time.AfterFunc(d, c.agenda.alert)
}
