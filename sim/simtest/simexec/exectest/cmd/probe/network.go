//go:build linux

package main

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"syscall"
	"time"
)

func init() {
	probes["request-keys"] = func([]string) string {
		keys := map[int64]bool{}
		for range 3 {
			keys[time.Now().UnixNano()] = true
			get(http.DefaultClient, "/")
		}
		return words(len(keys))
	}
	probes["calls"] = func(args []string) string {
		n, _ := strconv.Atoi(args[0])
		start := time.Now()
		for range n - 1 { // the answer is the last call
			get(http.DefaultClient, "/stored")
		}
		return words(time.Since(start) < time.Second)
	}
	probes["gzip"] = func([]string) string { return words(get(http.DefaultClient, "/gzip") == "text") }
	probes["raw-gzip"] = func([]string) string {
		return words(get(&http.Client{Transport: &http.Transport{DisableCompression: true}}, "/gzip") == "text")
	}
	probes["large-reply"] = func([]string) string { return words(len(get(http.DefaultClient, "/large"))) }
	probes["broken-upload"] = func([]string) string {
		body, w := io.Pipe()
		go func() {
			_, _ = io.WriteString(w, "half")
			w.CloseWithError(io.ErrClosedPipe)
		}()
		_, err := http.Post(server+"/store", "", body)
		time.Sleep(200 * time.Millisecond)
		return words(get(http.DefaultClient, "/stored"), errors.Is(err, io.ErrClosedPipe))
	}
	probes["timeout"] = func([]string) string {
		_, err := (&http.Client{Timeout: 50 * time.Millisecond}).Get(server + "/hang")
		netErr, ok := errors.AsType[net.Error](err)
		return words(ok && netErr.Timeout())
	}
	probes["get"] = func(args []string) string {
		_, err := http.Get(args[0])
		return words(errors.Is(err, syscall.ECONNREFUSED))
	}
	probes["dial"] = func(args []string) string { // it sends a line, and returns the answer
		conn, err := net.Dial(args[0], args[1])
		if err != nil {
			return words(cause(err))
		}
		_, err = fmt.Fprint(conn, args[2])
		must(err)
		line, err := bufio.NewReader(conn).ReadString('\n')
		return words(line, cause(err))
	}
	probes["dial-tcp"] = func(args []string) string {
		address, err := net.ResolveTCPAddr("tcp", args[0])
		must(err)
		_, err = net.DialTCP("tcp", nil, address)
		return words(cause(err))
	}
	probes["mail-server"] = func([]string) string {
		_, err := net.LookupMX("shop.example.")
		return words(err)
	}
	probes["dial-own-listener"] = func([]string) string {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		must(err)
		_, err = net.Dial("tcp", listener.Addr().String())
		return words(err == nil)
	}
	probes["listen-packet"] = func([]string) string {
		_, err := net.ListenPacket("udp", "127.0.0.1:0")
		return words(err == nil)
	}
	probes["listen"] = func([]string) string {
		go func() { must(http.ListenAndServe(":80", nil)) }()
		time.Sleep(time.Minute)
		return "served"
	}
}
