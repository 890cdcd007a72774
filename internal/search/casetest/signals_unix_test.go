//go:build unix

package casetest

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// A SIGTERM ends a program that imports this package, even if it arrives during initSignals. The child process
// calls that function in a loop, so that the signal is likely to arrive there.
func TestSIGTERMDuringInit(t *testing.T) {
	const asChild = "JOBSIM_TEST_INIT_SIGNALS"
	if os.Getenv(asChild) != "" {
		fmt.Println("ready")
		for {
			initSignals()
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for range 10 {
		child := exec.CommandContext(ctx, os.Args[0], "-test.run=^"+t.Name()+"$")
		child.Env = append(os.Environ(), asChild+"=1")
		output, err := child.StdoutPipe()
		require.NoError(t, err)
		require.NoError(t, child.Start())
		_, err = fmt.Fscanf(output, "ready\n")
		require.NoError(t, err)

		require.NoError(t, child.Process.Signal(syscall.SIGTERM))
		require.EqualError(t, child.Wait(), "signal: terminated")
	}
}
