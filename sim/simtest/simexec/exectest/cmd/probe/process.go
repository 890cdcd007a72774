//go:build linux

package main

import (
	"context"
	"crypto/rand"
	"crypto/x509"
	"fmt"
	mathrand "math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

func init() {
	probes["args"] = func(args []string) string { return words(os.Args[0], args) }
	probes["env"] = func(names []string) string {
		var values []string
		for _, name := range names {
			value, ok := os.LookupEnv(name)
			if !ok {
				value = "unset"
			}
			values = append(values, value)
		}
		return strings.Join(values, "|")
	}
	probes["in-cluster"] = func([]string) string {
		const dir = "/var/run/secrets/kubernetes.io/serviceaccount/"
		hasAddress := os.Getenv("KUBERNETES_SERVICE_HOST") != "" && os.Getenv("KUBERNETES_SERVICE_PORT") != ""
		return words(hasAddress, exists(dir+"token"), x509.NewCertPool().AppendCertsFromPEM([]byte(read(dir+"ca.crt"))), read(dir+"namespace"))
	}
	probes["exists"] = func(args []string) string { return words(exists(args[0])) }
	probes["random"] = func([]string) string {
		var group sync.WaitGroup
		for key := range map[int]bool{1: true, 2: true, 3: true, 4: true, 5: true} {
			group.Go(func() { tell(words(key, rand.Text(), mathrand.Int(), time.Now())) })
		}
		group.Wait()
		return ""
	}
	probes["mutex"] = func([]string) string {
		var mu sync.Mutex
		var group sync.WaitGroup
		start := time.Now()
		for range 2 {
			group.Go(func() {
				mu.Lock()
				defer mu.Unlock()
				time.Sleep(time.Hour)
			})
		}
		group.Wait()
		return words(time.Since(start).Round(time.Millisecond))
	}
	probes["run"] = func(args []string) string {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		cmd := exec.CommandContext(ctx, args[0], args[1:]...)
		cmd.Stdin, cmd.Dir = strings.NewReader("input"), "/tmp"
		cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
		output, err := cmd.CombinedOutput()
		return words(string(output), err, exists("/tmp/output"))
	}
	probes["start-self"] = func([]string) string {
		self, err := os.Executable()
		must(err)
		return words(exec.Command(self, "print", "again").Run() == nil)
	}
	probes["first-process"] = func([]string) string { return words(os.Getpid() == 1) }
	probes["processors"] = func([]string) string { return words(runtime.NumCPU(), runtime.GOMAXPROCS(0)) }
	probes["set-processors"] = func([]string) string {
		return words(runtime.GOMAXPROCS(0), runtime.GOMAXPROCS(5), runtime.GOMAXPROCS(0))
	}
	probes["print"] = func(lines []string) string {
		fmt.Println(strings.Join(lines, "\n"))
		return ""
	}
	probes["first-run"] = func(args []string) string { // fails in the given way, and succeeds in the next pod
		if exists("/data/tried") {
			return "done"
		}
		must(os.WriteFile("/data/tried", nil, 0o600))
		switch args[0] {
		case "log":
			fmt.Println("panic: no rates")
			os.Exit(2)
		case "recover":
			defer func() {
				fmt.Printf("panic: %v\n\n%s", recover(), debug.Stack())
				os.Exit(1)
			}()
		}
		panic("no rates")
	}
	probes["spin"] = func(args []string) string {
		fmt.Println("spinning")
		var isDone atomic.Bool
		time.AfterFunc(time.Second, func() { isDone.Store(true) })
		for !isDone.Load() {
		}
		return ""
	}
	probes["tick"] = func(args []string) string {
		interval, _ := time.ParseDuration(args[0])
		for range time.Tick(interval) {
		}
		return ""
	}
	probes["poll"] = func([]string) string {
		for !exists("/data/ready") {
		}
		return ""
	}
	probes["wait"] = func([]string) string {
		get(http.DefaultClient, "/hang")
		return ""
	}
}
