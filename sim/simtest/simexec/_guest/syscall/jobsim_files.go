package syscall

import (
	"internal/runtime/syscall/linux"
	"runtime"
	"unsafe"
)

// A simFile is a file that is open for writing.
type simFile struct {
	isOnVolume bool // its writes are steps
	isFull     bool // the latest write has stopped halfway, so the write of the rest fails
}

// simFiles holds the files by their descriptors.
var simFiles = map[uintptr]*simFile{}

// handleFile carries out a call that is not redirected to other paths.
func (c *simCall) handleFile() (uintptr, Errno) {
	const setOwnLock, awaitOwnLock = 37, 38 // F_OFD_SETLK and F_OFD_SETLKW
	fd, command := c.args[0], c.args[1]
	switch c.trap {
	case SYS_GETCWD:
		reply, _ := SimAsk(nil, "getwd")
		return uintptr(copy(c.bytes(0), reply[0]+"\x00")), 0
	case SYS_READLINKAT:
		return c.readLink(c.descriptor(0), 1)
	case simReadlink:
		return c.readLink(SimText(_AT_FDCWD), 0)
	case SYS_WRITE, SYS_PWRITE64, SYS_WRITEV, SYS_PWRITEV, SYS_FTRUNCATE, SYS_FALLOCATE:
		if f := simFiles[fd]; f != nil {
			return c.write(f)
		}
	case SYS_CLOSE:
		delete(simFiles, fd)
	case SYS_DUP, SYS_DUP3, simDup2:
		return c.duplicate()
	case SYS_FLOCK:
		if command&LOCK_NB == 0 {
			return c.awaitLock(command | LOCK_NB)
		}
	case SYS_FCNTL:
		switch command {
		case F_DUPFD, F_DUPFD_CLOEXEC:
			return c.duplicate()
		case F_SETLKW:
			return c.awaitLock(F_SETLK)
		case awaitOwnLock:
			return c.awaitLock(setOwnLock)
		}
	}
	return c.run()
}

// readLink reads the link whose name is argument i into the buffer that follows it.
func (c *simCall) readLink(folder string, i int) (uintptr, Errno) {
	reply, err := SimAsk(nil, "readlink", folder, c.text(i))
	if err != nil {
		return 0, simErrno(err)
	}
	return uintptr(copy(c.bytes(i+1), reply[0])), 0
}

// write makes a call that changes the content of f. On a volume, the call is a step.
func (c *simCall) write(f *simFile) (uintptr, Errno) {
	if f.isFull {
		f.isFull = false
		return 0, ENOSPC
	}
	if f.isOnVolume {
		verb := "write"
		var size uintptr
		switch c.trap {
		case SYS_WRITE, SYS_PWRITE64:
			size = c.args[2]
		case SYS_FTRUNCATE:
			verb = "truncate"
		}
		reply, err := SimAsk(nil, "writefile", verb, c.descriptor(0), SimText(int(size)))
		switch {
		case err != nil:
			return 0, simErrno(err)
		case reply[0] == "true" && size == 1:
			return 0, ENOSPC
		case reply[0] == "true":
			c.args[2], f.isFull = size/2, true
		}
	}
	r, errno := c.run()
	simTouch(int(c.args[0]), "")
	return r, errno
}

// duplicate makes a call that returns another descriptor for a file.
func (c *simCall) duplicate() (uintptr, Errno) {
	fd, errno := c.run()
	if errno == 0 {
		simFiles[fd] = simFiles[c.args[0]]
	}
	return fd, errno
}

// awaitLock repeats a call with a command that does not wait, until it gets its lock. The lock's holder could not
// run while this process waited in the kernel.
func (c *simCall) awaitLock(command uintptr) (uintptr, Errno) {
	const second = 1e9
	for c.args[1] = command; ; runtime.SimSleep(second) {
		if r, errno := c.run(); errno != EAGAIN {
			return r, errno
		}
	}
}

// simTouch gives a file the virtual time. It is the file at a real path, or the descriptor's file if name is empty.
func simTouch(fd int, name string) {
	now := NsecToTimespec(runtime.SimNow())
	times := [2]Timespec{now, now}
	var path *byte
	var flags uintptr
	if name != "" {
		path, _ = BytePtrFromString(name)
		flags = _AT_SYMLINK_NOFOLLOW
	}
	linux.Syscall6(SYS_UTIMENSAT, uintptr(fd), uintptr(unsafe.Pointer(path)), uintptr(unsafe.Pointer(&times)), flags, 0, 0)
}
