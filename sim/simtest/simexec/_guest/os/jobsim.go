package os

import (
	"errors"
	"io"
	"syscall"
)

// A simProcess is a subprocess that World.Exec plays.
type simProcess struct {
	stdin, stdout, stderr *File
	ended                 chan struct{}
	status                *syscall.WaitStatus // nil while it runs
}

// simProcesses holds the subprocesses by their IDs.
var simProcesses = map[int]*simProcess{}

func init() {
	syscall.SimSignalSubprocess = func(pid int, s syscall.Signal) bool {
		p := simProcesses[pid]
		if p == nil || p.status != nil {
			return false
		}
		if s != 0 {
			p.end(syscall.WaitStatus(s))
		}
		return true
	}
}

func simStartProcess(name string, argv []string, attr *ProcAttr) (*Process, error) {
	if _, err := syscall.SimAsk(nil, "which", name); err != nil {
		return nil, &PathError{Op: "fork/exec", Path: name, Err: err}
	}
	if attr.Dir != "" {
		if _, err := Stat(attr.Dir); err != nil {
			return nil, &PathError{Op: "chdir", Path: attr.Dir, Err: errors.Unwrap(err)}
		}
	}
	if len(argv) == 0 {
		argv = []string{name}
	}
	env := attr.Env
	if env == nil {
		env = Environ()
	}
	p := &simProcess{stdin: simInherit(attr, 0), stdout: simInherit(attr, 1), stderr: simInherit(attr, 2), ended: make(chan struct{})}
	pid := 2 + len(simProcesses)
	simProcesses[pid] = p
	go p.run(syscall.SimTrace(), syscall.SimPack(argv), syscall.SimPack(env), attr.Dir)
	return newPIDProcess(pid), nil
}

// simInherit returns a copy of one of a subprocess's files, or nil if it has none. The caller closes the original.
func simInherit(attr *ProcAttr, i int) *File {
	if i >= len(attr.Files) || attr.Files[i] == nil {
		return nil
	}
	fd, _ := syscall.Dup(attr.Files[i].pfd.Sysfd)
	return NewFile(uintptr(fd), attr.Files[i].Name())
}

// run reads the subprocess's input, has the parent play it, and writes its output.
func (p *simProcess) run(trace, args, env, dir string) {
	input, _ := io.ReadAll(p.stdin)
	if p.status != nil {
		return
	}
	reply, err := syscall.SimAskFor(trace, p.ended, "exec", args, env, dir, string(input))
	if err != nil { // a signal has ended it
		return
	}
	code := syscall.SimNumber(reply[0])
	if reply[1] != "" && p.stdout != nil {
		if _, err := p.stdout.WriteString(reply[1]); err != nil { // as when the disk is full
			code = max(code, 1)
		}
	}
	if reply[2] != "" {
		p.stderr.WriteString(reply[2])
	}
	p.end(syscall.WaitStatus(code << 8))
}

func (p *simProcess) end(status syscall.WaitStatus) {
	if p.status != nil {
		return
	}
	p.status = &status
	p.stdin.Close()
	p.stdout.Close()
	p.stderr.Close()
	close(p.ended)
}

func simWait(pid int) (*ProcessState, error) {
	p := simProcesses[pid]
	if p == nil {
		return nil, NewSyscallError("wait", syscall.ECHILD)
	}
	<-p.ended
	return &ProcessState{pid: pid, status: *p.status, rusage: new(syscall.Rusage)}, nil
}

func simSignal(pid int, sig Signal) error {
	s, _ := sig.(syscall.Signal)
	if syscall.Kill(pid, s) != nil {
		return ErrProcessDone
	}
	return nil
}
