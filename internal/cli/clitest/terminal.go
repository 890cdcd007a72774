//go:build unix

package clitest

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// Typist types into a program that runs in a pseudo-terminal.
type Typist struct {
	t      *testing.T
	master *os.File
	shown  chan string
	Text   string // the output after the last text that was waited for
}

// NewTypist returns a Typist for the pseudo-terminal with the given master side.
func NewTypist(t *testing.T, master *os.File) *Typist {
	y := &Typist{t: t, master: master, shown: make(chan string, 1000)}
	go func() {
		buffer := make([]byte, 4096)
		for {
			n, err := master.Read(buffer)
			if err != nil {
				return
			}
			y.shown <- string(buffer[:n])
		}
	}()
	return y
}

// WaitFor reads until the terminal shows the text, after the text of the previous call.
func (y *Typist) WaitFor(text string) {
	y.t.Helper()
	for limit := time.After(time.Minute); !strings.Contains(y.Text, text); {
		select {
		case more := <-y.shown:
			y.Text += more
		case <-limit:
			y.t.Fatalf("the terminal does not show %q, but %q", text, y.Text)
		}
	}
	_, y.Text, _ = strings.Cut(y.Text, text)
}

// Types types the keys, and waits until the terminal shows brings.
func (y *Typist) Types(keys, brings string) {
	y.t.Helper()
	_, err := y.master.WriteString(keys)
	require.NoError(y.t, err)
	y.WaitFor(brings)
}
