package cmdutil

import (
	"context"
	"errors"
	"os"
	"os/signal"
	"runtime"
	"slices"
	"syscall"
)

// SIGPIPE and sighup are the signals of package syscall, which js/wasm does not declare.
const SIGPIPE, sighup = syscall.Signal(13), syscall.Signal(1)

// StopSignals lists the signals that stop a command. It lacks SIGHUP if that is ignored, as under nohup.
var StopSignals = append(slices.DeleteFunc([]os.Signal{sighup}, isIgnored), os.Interrupt, syscall.SIGTERM, syscall.SIGQUIT)

// isIgnored is like signal.Ignored, which panics in a browser.
func isIgnored(s os.Signal) bool { return runtime.GOOS == "js" || signal.Ignored(s) }

// UntilInterrupt returns a context that is canceled by the first of [StopSignals], or by the
// returned function. Once the context is canceled, a signal ends the program again. A command
// should use it only while it polls the context, not while it blocks on input or output.
func UntilInterrupt(ctx context.Context) (context.Context, context.CancelFunc) {
	return UntilSignal(ctx, StopSignals...)
}

// UntilSignal is like UntilInterrupt for the given signals.
func UntilSignal(ctx context.Context, signals ...os.Signal) (context.Context, context.CancelFunc) {
	ctx, stop := signal.NotifyContext(ctx, signals...)
	context.AfterFunc(ctx, stop)
	return ctx, stop
}

// WhenTerminated registers restore to run before a SIGTERM ends the program. The returned function
// unregisters it.
func WhenTerminated(restore func()) (forget func()) {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	keep := context.AfterFunc(ctx, func() {
		restore()
		os.Exit(128 + int(syscall.SIGTERM)) // the status that shells report for SIGTERM
	})
	return func() { keep(); stop() }
}

// ErrInterrupted says that a signal has stopped a command.
var ErrInterrupted = errors.New("interrupted before the end")
