//go:build linux

package main

import (
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"
)

// cause returns the errno of an error, without the path.
func cause(err error) error {
	if errno, ok := errors.AsType[syscall.Errno](err); ok {
		return errno
	}
	return err
}

func init() {
	probes["read"] = func(names []string) string {
		var contents []string
		for _, name := range names {
			contents = append(contents, read(name))
		}
		return strings.Join(contents, "|")
	}
	probes["write"] = func(args []string) string {
		return words(cause(os.WriteFile(args[0], []byte("written"), 0o644)), read(args[len(args)-1]))
	}
	probes["move"] = func(args []string) string {
		must(os.WriteFile(args[0], nil, 0o644))
		return words(cause(os.Rename(args[0], args[1])))
	}
	probes["file-names"] = func([]string) string {
		for range 3 {
			must(os.WriteFile(fmt.Sprint(os.TempDir(), "/", time.Now().UnixMicro()), nil, 0o600))
		}
		files, _ := os.ReadDir(os.TempDir())
		return words(len(files))
	}
	probes["worker-names"] = func([]string) string {
		var group sync.WaitGroup
		for range 4 {
			group.Go(func() { writePart(os.TempDir()) })
		}
		group.Wait()
		files, _ := os.ReadDir(os.TempDir())
		return words(len(files))
	}
	probes["pod-names"] = func([]string) string {
		writePart("/data")
		time.Sleep(time.Second)
		files, _ := os.ReadDir("/data")
		return words(len(files))
	}
	probes["clear"] = func(args []string) string {
		must(os.WriteFile(args[0]+"/old", nil, 0o644))
		err := os.RemoveAll(args[0])
		return words(exists(args[0]+"/old"), cause(err))
	}
	probes["remove"] = func(args []string) string { return words(cause(os.Remove(args[0])), cause(os.RemoveAll(args[0]))) }
	probes["file-errors"] = fileErrors
	probes["labels"] = labels
	probes["executable"] = func([]string) string {
		name, _ := os.Executable()
		return words(exists(name), read(name)[1:4])
	}
	probes["tree"] = tree
	probes["file-times"] = fileTimes
	probes["lifetimes"] = lifetimes
	probes["escape"] = escape
	probes["lock"] = lock
	probes["write-twice"] = func([]string) string {
		f, err := os.Create("/data/file")
		must(err)
		n, first := f.WriteString("1234")
		_, second := f.WriteString("5678")
		return words(n, cause(first), second, read("/data/file"))
	}
}

// writePart makes a request, and then names a file by the time.
func writePart(folder string) {
	get(http.DefaultClient, "/")
	must(os.WriteFile(fmt.Sprint(folder, "/part-", time.Now().UnixNano()), nil, 0o644))
}

// fileErrors returns the results of changes that depend on what exists.
func fileErrors([]string) string {
	must(os.Chdir(os.TempDir()))
	must(os.MkdirAll("full/empty", 0o755))
	must(os.WriteFile("full/file", nil, 0o644))
	open := func(name string, flags int) error {
		_, err := os.OpenFile(name, flags|os.O_WRONLY, 0o644)
		return err
	}
	var seen []any
	for _, err := range []error{
		open("full/file", os.O_CREATE|os.O_EXCL), open("missing", os.O_TRUNC), open("full", os.O_CREATE), open("/dev/null", os.O_CREATE|os.O_APPEND),
		os.Remove("full"), syscall.Unlink("full/empty"), syscall.Rmdir("full/file"), os.Remove("full/empty"), os.RemoveAll("full"),
	} {
		seen = append(seen, cause(err))
	}
	return words(seen...)
}

// labels takes one step of each kind, and fails so that the report shows them.
func labels([]string) string {
	const appends = os.O_CREATE | os.O_WRONLY | os.O_APPEND
	_, _ = os.OpenFile("/data/old", appends, 0o644)
	must(os.WriteFile("/data/new", nil, 0o644))
	must(os.WriteFile("/data/new", nil, 0o644))
	f, err := os.OpenFile("/data/log", appends, 0o644)
	must(err)
	must(f.Truncate(0))
	_, err = os.OpenFile("/data/old", appends|os.O_EXCL, 0o644)
	get(http.DefaultClient, "/missing")
	must(err)
	return ""
}

// tree uses folders, links and relative paths in the temporary folder.
func tree([]string) string {
	top := os.TempDir()
	must(os.MkdirAll(top+"/a/b", 0o755))
	must(os.Chdir(top + "/a"))
	must(os.WriteFile("b/file", []byte("text"), 0o644))
	must(os.Symlink("b", "relative"))
	must(os.Symlink(top+"/a/b", "../absolute"))
	must(os.Symlink("loop", "loop"))
	must(os.Link("relative/file", "hard"))
	root, err := os.OpenRoot(".")
	must(err)
	inRoot, _ := root.ReadFile("relative/file")
	target, _ := os.Readlink("../absolute")
	real, _ := filepath.EvalSymlinks(top + "/absolute/file")
	folder, _ := syscall.Getwd()
	_, loop := os.Stat("loop")
	_, slash := os.Stat("hard/")
	link, _ := os.Lstat("relative")
	seen := words(string(inRoot), read("../absolute/../hard"), target, real, folder, cause(loop), cause(slash), link.Mode().Type())
	must(os.Remove("relative"))
	must(os.RemoveAll(top + "/absolute"))
	must(filepath.WalkDir(top, func(name string, _ fs.DirEntry, err error) error {
		seen += " " + name
		return err
	}))
	return strings.ReplaceAll(seen, top, "")
}

// fileTimes returns the ages of a folder and a file that were last changed two hours and one hour ago.
func fileTimes(args []string) string {
	must(os.Mkdir(args[0]+"/folder", 0o755))
	time.Sleep(time.Hour)
	f, err := os.Create(args[0] + "/folder/file")
	must(err)
	time.Sleep(time.Hour)
	_, err = f.WriteString("text")
	must(err)
	time.Sleep(time.Hour)
	folder, _ := os.Stat(args[0] + "/folder")
	file, _ := f.Stat()
	return words(time.Since(folder.ModTime()).Round(time.Second), time.Since(file.ModTime()).Round(time.Second))
}

// lifetimes tells which files an earlier run has left. The first run crashes.
func lifetimes([]string) string {
	names := []string{"/tmp/x", "/scratch/x", "/data/x"}
	isFirst := !exists("/data/x")
	tell(words(exists(names[0]), exists(names[1]), !isFirst))
	for _, name := range names {
		must(os.WriteFile(name, nil, 0o644))
	}
	if isFirst {
		go panic("the first run crashes")
		time.Sleep(time.Second)
	}
	return ""
}

// escape tries to change a file of the test, by its path and through links. It ignores all errors.
func escape(args []string) string {
	up := strings.Repeat("../", 20)
	_ = os.Symlink(args[0], "/tmp/absolute")
	_ = os.Symlink(up+args[0], "/tmp/relative")
	_ = os.Symlink(up, "/tmp/up")
	for _, name := range []string{"/tmp/absolute", "/tmp/relative", "/tmp/up" + args[0], up + args[0], "/proc/self/root" + args[0], args[0]} {
		_ = os.WriteFile(name, nil, 0o644)
		_ = os.Chmod(name, 0)
		_ = os.Chtimes(name, time.Unix(1, 0), time.Unix(1, 0))
		_ = os.Link(name, "/tmp/hard")
		_ = os.Truncate("/tmp/hard", 0)
		_ = syscall.Unlink(name)
	}
	return "done"
}

// lock holds a lock on a claim for an hour, and returns how long it has waited for the lock.
func lock(args []string) string {
	f, err := os.OpenFile("/data/lock", os.O_CREATE|os.O_RDWR, 0o644)
	must(err)
	start := time.Now()
	if args[0] == "flock" {
		must(syscall.Flock(int(f.Fd()), syscall.LOCK_EX))
	} else {
		must(syscall.FcntlFlock(f.Fd(), syscall.F_SETLKW, &syscall.Flock_t{Type: syscall.F_WRLCK}))
	}
	waited := time.Since(start).Round(time.Minute)
	time.Sleep(time.Hour)
	must(f.Close())
	return words(waited)
}
