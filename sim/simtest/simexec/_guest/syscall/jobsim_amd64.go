package syscall

const (
	simRenameat2, simGetrandom, simExecveat, simCopyFileRange, simStatx = 316, 318, 322, 326, 332
	simFstatat, simReadlink, simDup2                                    = SYS_NEWFSTATAT, SYS_READLINK, SYS_DUP2
)

// Go does not use the old system calls, but C that was translated to Go does.
var (
	simOldPathCalls = map[uintptr]simPathCall{
		SYS_OPEN:   {verb: "open", paths: []int{0}, follows: true},
		SYS_MKDIR:  {verb: "mkdir", paths: []int{0}},
		SYS_UNLINK: {verb: "remove", paths: []int{0}},
		SYS_RMDIR:  {verb: "rmdir", paths: []int{0}},
		SYS_RENAME: {verb: "rename", paths: []int{0, 1}},
		SYS_LINK:   {verb: "link", paths: []int{0, 1}},
		SYS_CHMOD:  {verb: "chmod", paths: []int{0}, follows: true},
		SYS_CHOWN:  {verb: "chown", paths: []int{0}, follows: true},
		SYS_LCHOWN: {verb: "chown", paths: []int{0}},
		SYS_UTIMES: {verb: "touch", paths: []int{0}, follows: true},
		SYS_UTIME:  {verb: "touch", paths: []int{0}, follows: true},
		SYS_STAT:   {verb: "look", paths: []int{0}, follows: true},
		SYS_LSTAT:  {verb: "look", paths: []int{0}},
		SYS_ACCESS: {verb: "look", paths: []int{0}, follows: true},
	}
	simOldRefusedCalls = map[uintptr]Errno{
		SYS_FORK: EPERM, SYS_VFORK: EPERM, SYS_MKNOD: EPERM, SYS_CREAT: ENOSYS, SYS_SYMLINK: ENOSYS, SYS_FUTIMESAT: ENOSYS,
	}
)
