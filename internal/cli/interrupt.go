package cli

import (
	"context"
	"os"
	"os/signal"
	"syscall"
)

// sigpipe is syscall.SIGPIPE, which js/wasm does not declare.
const sigpipe = syscall.Signal(13)

// untilInterrupt returns a context that is canceled by the first SIGINT or SIGTERM, or by the
// returned function. Once the context is canceled, a signal ends the program again. A command
// should use it only while it polls the context, not while it blocks on input or output.
func untilInterrupt(ctx context.Context) (context.Context, context.CancelFunc) {
	return untilSignal(ctx, os.Interrupt, syscall.SIGTERM)
}

func untilSignal(ctx context.Context, signals ...os.Signal) (context.Context, context.CancelFunc) {
	ctx, stop := signal.NotifyContext(ctx, signals...)
	context.AfterFunc(ctx, stop)
	return ctx, stop
}

// whenTerminated registers restore to run before a SIGTERM ends the program. The returned function
// unregisters it.
func whenTerminated(restore func()) (forget func()) {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	keep := context.AfterFunc(ctx, func() {
		restore()
		os.Exit(128 + int(syscall.SIGTERM)) // the status that shells report for SIGTERM
	})
	return func() { keep(); stop() }
}
