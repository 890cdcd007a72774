//go:build linux

package main

import (
	"fmt"
	"log"
	"net/http"
	"os"
	"strconv"
)

func init() {
	probes["stale-lock"] = staleLock
	probes["write-late"] = func(args []string) string { // after the given number of requests
		must(os.WriteFile("/data/late", []byte("early"), 0o600))
		requests, _ := strconv.Atoi(args[0])
		for range requests {
			exists("/data/late")
		}
		must(os.WriteFile("/data/late", []byte("late"), 0o600))
		return ""
	}
}

// staleLock waits in the given way if a killed process has left its lock behind. It also never recovers from a
// failed request.
func staleLock(args []string) string {
	if exists("/data/failed") {
		log.Fatal("an earlier run has failed")
	}
	if exists("/data/lock") {
		fmt.Println("waiting")
		for args[0] == "spin" || args[0] == "poll" && exists("/data/lock") {
		}
		select {}
	}
	must(os.Mkdir("/data/lock", 0o700))
	if _, err := http.Get(server + "/charge"); err != nil {
		must(os.Mkdir("/data/failed", 0o700))
		panic(err)
	}
	must(os.Remove("/data/lock"))
	return ""
}
