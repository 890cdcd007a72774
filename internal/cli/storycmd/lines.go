package storycmd

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"golang.org/x/term"

	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/internal/input/bounded"
	"github.com/jobsim/jobsim/sim/story"
)

// newLineReader returns a reader with a prompt, history and completion if the shell runs in a
// terminal. Otherwise it returns a plain line reader.
func newLineReader(e *cmdutil.Environment, s *story.Session) lineReader {
	in, isFile := e.Stdin.(*os.File)
	if !isFile || !term.IsTerminal(int(in.Fd())) || !cmdutil.ScreenOf(e.Stdout.To).Terminal {
		from := &io.LimitedReader{R: e.Stdin}
		return &plainLines{in: bufio.NewReader(from), from: from}
	}
	t := &terminalLines{in: in}
	t.Terminal = term.NewTerminal(struct {
		io.Reader
		io.Writer
	}{t, e.Stdout}, "")
	t.AutoCompleteCallback = func(line string, at int, key rune) (string, int, bool) {
		if key != '\t' {
			return "", 0, false
		}
		return complete(s, line, at, t)
	}
	return t
}

// plainLines reads lines from a pipe or a file.
type plainLines struct {
	in   *bufio.Reader
	from *io.LimitedReader // the source of in; it limits the length of a line
	rest string            // unread text that followed a lone CR
}

func (p *plainLines) interactive() bool { return false }

func (p *plainLines) read(string) (string, error) {
	var err error
	if p.rest == "" {
		p.rest, err = p.untilLineFeed()
	}
	var line string
	line, p.rest, _ = strings.Cut(p.rest, "\r")
	return line, err
}

// untilLineFeed reads up to the next LF, and drops the line end.
func (p *plainLines) untilLineFeed() (string, error) {
	p.from.N = bounded.MaxBytes
	line, err := p.in.ReadString('\n')
	if p.from.N <= 0 && err != nil {
		return "", fmt.Errorf("a line is too long: limit is %d", bounded.MaxBytes)
	}
	if line != "" && errors.Is(err, io.EOF) {
		err = nil
	}
	return strings.TrimRight(line, "\r\n"), err
}

// terminalLines reads lines that the user types. The terminal is in raw mode only during a read, so
// that Ctrl-C can interrupt a running command.
type terminalLines struct {
	*term.Terminal
	in *os.File
	// below is set while the shell reads the block of text that follows a command, such as a
	// manifest.
	below bool
	// ended is the error that read returns if Ctrl-C or Ctrl-D ended the current line, or nil.
	ended error
}

// errCancelled is returned by read if the user presses Ctrl-C.
var errCancelled = errors.New("cancelled")

func (t *terminalLines) interactive() bool { return true }

func (t *terminalLines) read(prompt string) (string, error) {
	before, err := term.MakeRaw(int(t.in.Fd()))
	if err != nil {
		return "", err
	}
	defer term.Restore(int(t.in.Fd()), before)
	defer cmdutil.WhenTerminated(func() { _ = term.Restore(int(t.in.Fd()), before) })()
	if width, height, err := term.GetSize(int(t.in.Fd())); err == nil && width > 0 { // the default is 80 columns
		_ = t.SetSize(width, height) // the size only affects the wrapping of long lines
	}
	t.SetPrompt(prompt)
	t.below, t.ended = prompt == promptBelow, nil
	line, err := t.ReadLine()
	if errors.Is(err, term.ErrPasteIndicator) {
		err = nil
	}
	if t.ended != nil {
		err = t.ended
	}
	return line, err
}

// Read passes keystrokes to term.Terminal, which would treat both Ctrl-C and Ctrl-D as the end of
// all input. Read makes Ctrl-C cancel only the line, as in other shells, and Ctrl-D end only the
// text block after a command. It reads one byte at a time, so that each key affects the line in
// which it was typed.
func (t *terminalLines) Read(p []byte) (int, error) {
	const ctrlC, ctrlD, enter = 3, 4, '\r'
	n, err := t.in.Read(p[:min(1, len(p))])
	switch {
	case n == 0:
	case p[0] == ctrlC:
		p[0], t.ended = enter, errCancelled
	case p[0] == ctrlD && t.below:
		p[0], t.ended = enter, io.EOF
	}
	return n, err
}

// complete handles the tab key. It inserts the common prefix of the possible completions, or lists
// the completions if that prefix is already typed.
func complete(s *story.Session, line string, at int, list io.Writer) (string, int, bool) {
	begun := line[strings.LastIndexByte(line[:at], ' ')+1 : at]
	candidates := s.Complete(line[:at])
	if len(candidates) == 0 {
		return line, at, true
	}
	common := candidates[0]
	for _, word := range candidates {
		for !strings.HasPrefix(word, common) {
			common = common[:len(common)-1]
		}
	}
	if len(candidates) == 1 && !strings.ContainsRune("=/", rune(common[len(common)-1])) {
		common += " "
	}
	if common == begun {
		fmt.Fprintln(list, strings.Join(candidates, "  "))
	}
	return line[:at-len(begun)] + common + line[at:], at - len(begun) + len(common), true
}
