package cli

import (
	"context"
	"os"
	"os/signal"
	"syscall"
)

// sigpipe is syscall.SIGPIPE, which js/wasm does not declare.
const sigpipe = syscall.Signal(13)

// untilInterrupt returns a context that the first SIGINT or SIGTERM ends, and a function that
// ends it otherwise. A second signal ends the program, and so does the first one before and after:
// a command catches signals only while it looks at the context, and not while it reads or writes.
func untilInterrupt(ctx context.Context) (context.Context, context.CancelFunc) {
	return untilSignal(ctx, os.Interrupt, syscall.SIGTERM)
}

func untilSignal(ctx context.Context, signals ...os.Signal) (context.Context, context.CancelFunc) {
	ctx, stop := signal.NotifyContext(ctx, signals...)
	context.AfterFunc(ctx, stop)
	return ctx, stop
}

// whenTerminated has a function called before a SIGTERM ends the program, until the function
// that it returns is called.
func whenTerminated(restore func()) (forget func()) {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	keep := context.AfterFunc(ctx, func() {
		restore()
		os.Exit(128 + int(syscall.SIGTERM)) // as shells report it
	})
	return func() { keep(); stop() }
}
