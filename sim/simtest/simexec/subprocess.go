package simexec

import (
	"bytes"
	"path"
	"runtime/debug"
	"strconv"
	"strings"
	"syscall"
)

// commandNotFound is a shell's exit code for an unknown command.
const commandNotFound = 127

// which returns the path of a command. Every command exists if there is a function to play it.
func (p *process) which(name string) ([]string, error) {
	if p.Exec == nil {
		p.remark("The program did not find the command %s, because World.Exec is nil.%s", name, p.adviceIfSelf(name))
		return nil, syscall.ENOENT
	}
	if !strings.Contains(name, "/") {
		name = "/usr/bin/" + name
	}
	return []string{name}, nil
}

// adviceIfSelf returns the rest of the remark about a missing command that may be the program itself, or "" for any
// other command. If the spec has no command, os.Args[0] is only the container's name, which may also name a tool.
func (p *process) adviceIfSelf(name string) string {
	const advice = " simexec cannot run a program that starts itself. Use World.Args or World.Env to make it do its work in the first process."
	switch {
	case strings.Contains(name, "/") && path.Clean(p.absolute(workingFolder, name)) == p.executable:
		return " That is the program itself, and" + advice
	case name == p.command:
		return " That may be the program itself, and" + advice
	}
	return ""
}

// exec returns the exit code and the two outputs of a subprocess. If the search makes the call fail, the code
// is 1, and at most half of the output arrives.
func (p *process) exec(c *Command) ([]string, error) {
	var stdout, stderr bytes.Buffer
	c.Stdout, c.Stderr = &stdout, &stderr
	name, code := path.Base(c.Args[0]), 1
	err := p.sim.Call("run "+name, func() error {
		code = p.play(c)
		return nil
	})
	if code == commandNotFound {
		p.remark("The program ran the command %s, for which World.Exec returned %d.%s", name, code, p.adviceIfSelf(c.Args[0]))
	}
	if err != nil {
		code = 1
		stdout.Truncate(stdout.Len() / 2)
		stderr.WriteString("failure injected by jobsim\n")
	}
	return []string{strconv.Itoa(code & 0xff), stdout.String(), stderr.String()}, nil
}

// play calls World.Exec, and returns its exit code. If Exec panics or calls t.Fatal, the case fails.
func (p *process) play(c *Command) int {
	code := make(chan int, 1)
	go func() {
		result := 1
		defer func() {
			if v := recover(); v != nil {
				p.testCase.T.Errorf("World.Exec panicked: %v\n%s", v, debug.Stack())
			}
			code <- result
		}()
		result = p.Exec(c)
	}()
	return <-code
}
