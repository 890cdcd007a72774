package casetest

import (
	"os"
	"os/signal"
	"syscall"
)

func init() { initSignals() }

// initSignals makes the first use of package os/signal, which starts its goroutines and creates their channels. If that
// happened in a case, they would belong to the case's bubble, and would stop its clock or crash the next case.
func initSignals() {
	// A signal that arrives before Stop is lost, so use one that Go programs ignore anyway.
	const sigalrm = syscall.Signal(14) // js/wasm does not declare syscall.SIGALRM
	c := make(chan os.Signal, 1)
	signal.Notify(c, sigalrm)
	signal.Stop(c)
}
