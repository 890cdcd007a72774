//go:build unix

package cli

import (
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/creack/pty"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// typist types into a program that runs in a pseudo-terminal.
type typist struct {
	t      *testing.T
	master *os.File
	shown  chan string
	text   string
}

// newTypist returns one at the terminal whose other side is the master.
func newTypist(t *testing.T, master *os.File) *typist {
	y := &typist{t: t, master: master, shown: make(chan string, 1000)}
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

// waitFor reads until the terminal shows a text behind what was waited for before.
func (y *typist) waitFor(text string) {
	y.t.Helper()
	for limit := time.After(time.Minute); !strings.Contains(y.text, text); {
		select {
		case more := <-y.shown:
			y.text += more
		case <-limit:
			y.t.Fatalf("the terminal does not show %q, but %q", text, y.text)
		}
	}
	_, y.text, _ = strings.Cut(y.text, text)
}

// types types keys once there is a prompt, and waits for what they bring.
func (y *typist) types(keys, brings string) {
	y.t.Helper()
	_, err := y.master.WriteString(keys)
	require.NoError(y.t, err)
	y.waitFor(brings)
}

// On a terminal there are a prompt, completion and history, and what is typed and saved replays.
func TestShellOnATerminal(t *testing.T) {
	inDirectory(t, good)
	t.Setenv("NO_COLOR", "")
	require.NoError(t, os.Unsetenv("NO_COLOR"))
	silent := progressEvery
	progressEvery = 0
	t.Cleanup(func() { progressEvery = silent })
	master, terminal, err := pty.Open()
	if err != nil {
		t.Skip("there is no pseudo-terminal here:", err)
	}
	require.NoError(t, pty.Setsize(terminal, &pty.Winsize{Rows: 50, Cols: 120}))
	y := newTypist(t, master)
	ended := make(chan int)
	go func() { ended <- Run(t.Context(), []string{"shell"}, terminal, terminal, terminal) }()

	y.waitFor("0s> ")
	y.types("app\t-f i\t\r", "job.batch/pi created")
	y.waitFor("0s> ")
	y.types("get pods\r", "Hint: a new Job has no pods until time passes")
	y.waitFor("0s> ")
	y.types("run 2s\r", "2s: now")
	y.waitFor("2s> ")
	y.types("\x1b[A\r", "4s: now") // the upward key
	y.waitFor("4s> ")
	y.types("frob\x03get job/\t-o name\r", "job.batch/pi") // Ctrl-C removes what was typed
	y.waitFor("4s> ")
	y.types("get pods | "+strings.Repeat("jq ", 20)+"\r", "\r\n    ") // an error is wrapped between words
	y.waitFor("4s> ")
	y.types("apply\r", "---- ends> ")
	y.types("kind: Job\r", "---- ends> ")
	y.types("\x03", "4s> ") // and the text below a command
	y.types("save typed.story\r", "typed.story: 6 commands")
	y.waitFor("4s> ")
	y.types("apply\rkind: Job\rstatus: {}\r\x04", `'apiVersion' is missing`) // Ctrl-D ends the text, and then the shell
	y.waitFor("4s> ")
	y.types("job e limit=2147483647\r", "4s> ")
	y.types("do fail\r", "4s> ")
	y.types("run 20s\r", "24s> ")
	y.types("get pods\r", "\x1b[31mError\x1b[0m") // in colour
	y.waitFor("24s> ")
	y.types("run\r", " steps, ")                                  // a long run shows how far it is
	require.NoError(t, syscall.Kill(os.Getpid(), syscall.SIGINT)) // the terminal is not that of the test
	y.waitFor("s: now")
	y.waitFor("s> ")
	y.types("\x04", "")
	select {
	case status := <-ended:
		assert.Zero(t, status)
	case <-time.After(time.Minute):
		t.Fatal("the shell does not end")
	}
	require.NoError(t, terminal.Close())
	require.NoError(t, master.Close())
	text, err := os.ReadFile("typed.story")
	require.NoError(t, err)
	assert.Equal(t, "defaults v5\napply -f in.yaml\n----\njob.batch/pi created\n\nget pods\n----\nNo resources found in default namespace.\n\nrun 2s\n----\n2s: now\n\nrun 2s\n----\n4s: now\n\nget job/pi -o name\n----\njob.batch/pi\n", string(text))
	status, stdout, _ := invoke("play", "typed.story")
	assert.Zero(t, status, stdout)
}

func TestLessonWaitsForEnter(t *testing.T) {
	master, terminal, err := pty.Open()
	if err != nil {
		t.Skip("there is no pseudo-terminal here:", err)
	}
	defer master.Close()
	defer terminal.Close()
	require.NoError(t, pty.Setsize(terminal, &pty.Winsize{Rows: 50, Cols: 120}))
	y := newTypist(t, master)
	ended := make(chan int)
	go func() { ended <- Run(t.Context(), []string{"lessons", "3", "--play"}, terminal, terminal, terminal) }()

	y.waitFor("job.batch/report created")
	y.waitFor("(Enter to continue) ")
	assert.Empty(t, y.text)
	y.types("\r", "2s: now")
	y.waitFor("(Enter to continue) ")
	y.types("\x03", "expect job/report") // Ctrl-C shows the rest
	y.waitFor("13s> ")
	y.types("timeline\r", "Job report")
	y.waitFor("13s> ")
	y.types("exit\r", "")
	assert.Zero(t, <-ended)
}
