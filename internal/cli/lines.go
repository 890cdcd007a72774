package cli

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"golang.org/x/term"

	"github.com/jobsim/jobsim/internal/input/bounded"
	"github.com/jobsim/jobsim/sim/story"
)

// newLineReader reads from a terminal with a prompt, history and completion, and otherwise
// plain lines.
func newLineReader(e *environment, s *story.Session) lineReader {
	in, isFile := e.stdin.(*os.File)
	if !isFile || !term.IsTerminal(int(in.Fd())) || !screenOf(e.stdout.to).terminal {
		from := &io.LimitedReader{R: e.stdin}
		return &plainLines{in: bufio.NewReader(from), from: from}
	}
	t := &terminalLines{in: in}
	t.Terminal = term.NewTerminal(struct {
		io.Reader
		io.Writer
	}{t, e.stdout}, "")
	t.AutoCompleteCallback = func(line string, at int, key rune) (string, int, bool) {
		if key != '\t' {
			return "", 0, false
		}
		return complete(s, line, at, t)
	}
	return t
}

// plainLines are the lines of a pipe or a file.
type plainLines struct {
	in   *bufio.Reader
	from *io.LimitedReader // that in reads from
	rest string            // lines that were read with an earlier one, because a lone CR ended that line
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

// terminalLines are lines that a person types. The terminal is in raw mode only meanwhile,
// so that an interrupt key reaches the command that runs.
type terminalLines struct {
	*term.Terminal
	in *os.File
	// below is set while a text is read that stands below a command.
	below bool
	// ended is why the line that is read ends otherwise than with the enter key.
	ended error
}

// errCancelled is what reading a line returns after Ctrl-C.
var errCancelled = errors.New("cancelled")

func (t *terminalLines) interactive() bool { return true }

func (t *terminalLines) read(prompt string) (string, error) {
	before, err := term.MakeRaw(int(t.in.Fd()))
	if err != nil {
		return "", err
	}
	defer term.Restore(int(t.in.Fd()), before)
	defer whenTerminated(func() { _ = term.Restore(int(t.in.Fd()), before) })()
	if width, height, err := term.GetSize(int(t.in.Fd())); err == nil {
		_ = t.SetSize(width, height) // it is only for long lines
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

// Read gives the terminal what is typed. Ctrl-C cancels the line, as in other shells, and
// Ctrl-D ends a text below a command; the terminal would take both as the end of all. It
// reads one byte, so that a key belongs to the line in which it is typed.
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

// complete is the tab key: it adds what all candidates have in common, or lists them.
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
