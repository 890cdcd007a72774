// Twins holds small batch programs, each with one bug. The first argument selects the program, and the second is
// "bug" or "fixed".
package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"fmt"
	"log"
	"net/http"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

var (
	isFixed   = os.Args[2] == "fixed"
	client    = &http.Client{Timeout: time.Minute, Transport: &http.Transport{TLSClientConfig: &tls.Config{MinVersion: tls.VersionTLS13}}}
	randomKey = rand.Text()
)

func main() {
	programs := map[string]func() error{
		"lock": lock, "checkpoint": checkpoint, "drain": drain, "backup": backup, "charge": charge, "export": export, "dump": dump,
		"publish": publish,
	}
	must(programs[os.Args[1]]())
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func post(url string, body []byte) error {
	r, err := client.Post(url, "text/plain", bytes.NewReader(body))
	if err != nil {
		return err
	}
	defer r.Body.Close()
	if r.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", url, r.Status)
	}
	return nil
}

// lock publishes a report under a lock. The bug: log.Fatal skips the deferred unlock.
func lock() error {
	if err := post("https://reports.example/lock", nil); err != nil {
		return err
	}
	defer func() {
		for post("https://reports.example/unlock", nil) != nil {
			time.Sleep(time.Second)
		}
	}()
	err := post("https://reports.example/publish", nil)
	if !isFixed {
		must(err)
	}
	return err
}

// checkpoint records its progress on a claim. The bug: it truncates the file in place.
func checkpoint() error {
	done := 0
	if text, err := os.ReadFile("/data/done"); err == nil {
		done, err = strconv.Atoi(string(text))
		must(err)
	}
	for done < 3 {
		time.Sleep(time.Minute)
		done++
		name := "/data/done"
		if isFixed {
			name = "/data/" + randomKey
		}
		must(os.WriteFile(name, []byte(strconv.Itoa(done)), 0o644))
		if isFixed {
			must(os.Rename(name, "/data/done"))
		}
	}
	return nil
}

// publish renames its staged files concurrently. The bug: it takes one published file to mean that all are.
func publish() error {
	if published, _ := filepath.Glob("/data/*.csv"); len(published) > 0 && !isFixed {
		return nil
	}
	staged, err := filepath.Glob("/data/*.new")
	var group sync.WaitGroup
	for _, name := range staged {
		group.Go(func() { must(os.Rename(name, strings.TrimSuffix(name, "new")+"csv")) })
	}
	group.Wait()
	return err
}

// drain stores three items. The bug: after SIGTERM it exits with 0, although work is left.
func drain() error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	for _, item := range []string{"a", "b", "c"} {
		select {
		case <-time.After(time.Minute):
		case <-ctx.Done():
			if isFixed {
				return ctx.Err()
			}
			return nil
		}
		must(post("https://store.example/"+item, nil))
	}
	return nil
}

// backup uploads the output of a subprocess. The bug: it only logs a failure of that subprocess.
func backup() error {
	output, err := exec.Command("dump-shop", "--all").Output()
	if err != nil && isFixed {
		return err
	}
	return post("https://bucket.example/latest", output)
}

// charge bills one invoice. The bug: each process makes up a new idempotency key.
func charge() error {
	key := randomKey
	if isFixed {
		key = os.Getenv("INVOICE")
	}
	return post(os.Getenv("BANK")+"/charges/"+os.Getenv("TOKEN"), []byte(key))
}

// export writes a file, and then renames it. The bug: it ignores the error of the write.
func export() error {
	err := os.WriteFile("/data/"+randomKey, []byte("all rows"), 0o644)
	if err != nil && isFixed {
		return err
	}
	return os.Rename("/data/"+randomKey, "/data/export")
}

// dump is like export, but a subprocess writes the file.
func dump() error {
	f, err := os.CreateTemp("/data", "")
	must(err)
	cmd := exec.Command("dump-shop")
	cmd.Stdout = f
	if err := cmd.Run(); err != nil && isFixed {
		return err
	}
	return os.Rename(f.Name(), "/data/export")
}
