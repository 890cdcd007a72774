package syscall

import (
	"internal/runtime/syscall/linux"
	"runtime"
	"unsafe"
)

// A simCall is a system call that has been intercepted.
//
// An argument may be an address in the goroutine's stack, which moves if it grows while the call is handled. Such
// an argument is therefore kept as its distance from the end of the stack.
type simCall struct {
	trap    uintptr
	args    [6]uintptr
	onStack [6]bool
}

// simSyscall receives the system calls of package syscall and of golang.org/x/sys/unix.
//
//go:nosplit
func simSyscall(trap, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2 uintptr, err Errno) {
	c := simCall{trap: trap, args: [6]uintptr{a1, a2, a3, a4, a5, a6}}
	lo, hi := runtime.SimStack()
	for i, arg := range &c.args {
		if lo <= arg && arg < hi {
			c.args[i], c.onStack[i] = hi-arg, true
		}
	}
	if r1, err = c.handle(); err != 0 {
		r1 = ^uintptr(0)
	}
	return r1, 0, err
}

// arg returns an argument. An address is valid only until the next call of a function that can grow the stack.
//
//go:nosplit
func (c *simCall) arg(i int) uintptr {
	if c.onStack[i] {
		_, hi := runtime.SimStack()
		return hi - c.args[i]
	}
	return c.args[i]
}

// pointer returns an argument as a pointer, which the runtime adjusts if the stack moves.
//
//go:nosplit
func (c *simCall) pointer(i int) unsafe.Pointer { return unsafe.Pointer(c.arg(i)) }

// bytes returns the buffer that argument i points to, and whose size is the next argument.
func (c *simCall) bytes(i int) []byte { return unsafe.Slice((*byte)(c.pointer(i)), c.args[i+1]) }

// text returns the C string that an argument points to.
func (c *simCall) text(i int) string {
	var b []byte
	for p := c.pointer(i); p != nil && *(*byte)(p) != 0; p = unsafe.Add(p, 1) {
		b = append(b, *(*byte)(p))
	}
	return string(b)
}

// descriptor returns an argument that is a descriptor, for a request.
func (c *simCall) descriptor(i int) string { return SimText(int(int32(c.args[i]))) }

// run passes the call to the kernel.
func (c *simCall) run() (uintptr, Errno) {
	r, _, errno := linux.Syscall6(c.trap, c.arg(0), c.arg(1), c.arg(2), c.arg(3), c.arg(4), c.arg(5))
	return r, Errno(errno)
}

// handle carries out the call in the simulation, and returns its result.
func (c *simCall) handle() (uintptr, Errno) {
	if errno, ok := simRefusedCalls[c.trap]; ok {
		return 0, errno
	}
	if kind, ok := simPathCalls[c.trap]; ok {
		return c.redirect(kind)
	}
	switch c.trap {
	case SYS_EXECVE:
		return 0, SimRefuse("replace itself with " + c.text(0))
	case SYS_KILL:
		return 0, simKill(int(int32(c.args[0])), Signal(c.args[1]))
	case SYS_NANOSLEEP:
		runtime.SimSleep((*Timespec)(c.pointer(0)).Nano())
	case SYS_CLOCK_GETTIME:
		*(*Timespec)(c.pointer(1)) = NsecToTimespec(runtime.SimReadClock())
	case simGetrandom:
		for i, b := 0, c.bytes(0); i < len(b); i++ {
			b[i] = byte(runtime.SimRand())
		}
		return c.args[1], 0
	case SYS_FSYNC, SYS_FDATASYNC: // no simulated failure loses the page cache
	default:
		return c.handleFile()
	}
	return 0, 0
}

// simKill sends a signal to the program, which is process 1, or to one of its subprocesses or their groups.
func simKill(pid int, s Signal) Errno {
	isProgram := pid == 0 || pid == 1
	if isProgram && s != 0 {
		simRaise(s)
	}
	if !isProgram && !SimSignalSubprocess(max(pid, -pid), s) {
		return ESRCH
	}
	return 0
}

// These system calls have the same numbers on amd64 and arm64, and no names in this package.
const simPidfdOpen, simClone3, simOpenat2 = 434, 435, 437

// simRefusedCalls holds the errors of the system calls that never reach the kernel. Callers have a fallback for ENOSYS.
var simRefusedCalls = simWithOld(simOldRefusedCalls, map[uintptr]Errno{
	SYS_SOCKET: EPERM, SYS_CLONE: EPERM, simClone3: EPERM, simExecveat: EPERM, SYS_TKILL: EPERM, SYS_TGKILL: EPERM, SYS_PTRACE: EPERM,
	SYS_MKNODAT: EPERM, SYS_MOUNT: EPERM, SYS_UMOUNT2: EPERM, SYS_CHROOT: EPERM, SYS_PIVOT_ROOT: EPERM, SYS_UNSHARE: EPERM,
	SYS_REBOOT: EPERM, SYS_SETTIMEOFDAY: EPERM, SYS_CLOCK_SETTIME: EPERM, SYS_SETHOSTNAME: EPERM,
	SYS_SETXATTR: ENOTSUP, SYS_LSETXATTR: ENOTSUP, SYS_REMOVEXATTR: ENOTSUP, SYS_LREMOVEXATTR: ENOTSUP,
	simCopyFileRange: ENOSYS, SYS_SENDFILE: ENOSYS, SYS_SPLICE: ENOSYS, simPidfdOpen: ENOSYS, simOpenat2: ENOSYS,
})

// simWithOld adds the entries for the system calls that only this architecture has to a table.
func simWithOld[V any](old, table map[uintptr]V) map[uintptr]V {
	for trap, value := range old {
		table[trap] = value
	}
	return table
}
