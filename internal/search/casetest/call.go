package casetest

import (
	"context"
	"fmt"
	"net"
	"os"
	"syscall"
)

// A Fault is a way in which the search makes a call fail. Its value is the name of the disruption.
type Fault string

// NoFault means that a call works as usual.
const NoFault Fault = ""

// The search tries these faults only at the calls that offer them, and the adapter carries them out.
const (
	// CutReply means that the call takes effect, but its body or result set breaks off halfway.
	CutReply Fault = "cut-reply"
	// SQLError means that a statement fails without effect, and its connection stays open.
	SQLError Fault = "sql-error"
	// Unavailable means that a request has no effect, and gets the HTTP status 503.
	Unavailable Fault = "http-503"
	// Throttled means that a request has no effect, and gets the HTTP status 429 with Retry-After.
	Throttled Fault = "http-429"
	// SlowReply means that the call takes effect, but its reply takes [ProgramCase.Outage].
	SlowReply Fault = "slow-reply"
	// DiskFull means that a write to a volume stops halfway with ENOSPC. Only [Host.Write] offers it.
	DiskFull Fault = "disk-full"
	// SlowBody means that the headers of the reply arrive at once, and its body after [ProgramCase.Outage].
	SlowBody Fault = "slow-body"
	// WrongBody means that a reply of JSON is replaced by an HTML page with status 200.
	WrongBody Fault = "wrong-body"
)

// Withdrawn is what an effect may return instead of nil. The call succeeds, and no longer offers these faults,
// which do not apply to its reply.
type Withdrawn []Fault

func (w Withdrawn) Error() string { return fmt.Sprint("the reply cannot have the faults ", []Fault(w)) }

// ErrReset is the error of a connection that the search has reset. It wraps [syscall.ECONNRESET].
var ErrReset error = &net.OpError{
	Op:  "read",
	Net: "tcp",
	Err: os.NewSyscallError("read", fmt.Errorf("%w (injected by jobsim)", syscall.ECONNRESET)),
}

// A Call describes a call that an adapter makes. Only Name is required.
type Call struct {
	// Name is the same for a call and its retries, so that an outage can recognize them.
	Name string
	// Label, if not empty, replaces Name in reports.
	Label string
	// IsOpaque is set if the label says nothing about the call's content. Reports count a series of such calls.
	IsOpaque bool
	// Operation, if not empty, tells apart the operations that share Name, as all calls to SQS share one URL.
	Operation string
	// Item tells apart the calls of one name, as a request's body does. Reports never show it.
	Item string
	// Offered lists the faults that the adapter can carry out.
	Offered []Fault
	// Refusal returns the client's own error if the client does not send the call, as when its context is done.
	// It is asked after any kill, signal or stall, and must not block. A refused call has no fault and no effect.
	Refusal func() error
	// Reply, if not nil, returns what reports say about the reply, such as "status 404", or "" for nothing.
	// It is asked only if the effect has succeeded and the program gets that reply.
	Reply func() string
}

// A CallFunc makes a call of one process, like simtest.Process.Call. The search also tries the offered
// faults at that call. effect receives the offered fault that it must carry out, or [NoFault].
type CallFunc func(c Call, effect func(Fault) error) error

// callFuncKey is the context key of a CallFunc.
type callFuncKey struct{}

// WithCallFunc returns a copy of ctx for which [CallFuncOf] returns c.
func WithCallFunc(ctx context.Context, c CallFunc) context.Context {
	return context.WithValue(ctx, callFuncKey{}, c)
}

// CallFuncOf returns the CallFunc of the process to which ctx belongs, or nil if there is none.
func CallFuncOf(ctx context.Context) CallFunc {
	c, _ := ctx.Value(callFuncKey{}).(CallFunc)
	return c
}
