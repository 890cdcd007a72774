// Timeouts sends HTTP requests. Its argument selects what limits the wait for a reply, if anything does.
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"
)

// auth hides the real transport from the client, as a transport that adds credentials does.
type auth struct{}

func (auth) RoundTrip(r *http.Request) (*http.Response, error) {
	return http.DefaultTransport.RoundTrip(r.Clone(r.Context()))
}

func try(ctx context.Context, c *http.Client, host string) error {
	r, _ := http.NewRequestWithContext(ctx, "GET", "https://"+host+"/key-s3cr3t/rates", nil)
	response, err := c.Do(r)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	_, err = io.ReadAll(response.Body)
	return err
}

func main() {
	ctx, cancel := context.WithCancel(context.Background())
	c, timed, host := &http.Client{}, &http.Client{Timeout: 20 * time.Second}, "rates.example"
	get := func(c *http.Client, host string) {
		if err := try(ctx, c, host); err != nil {
			log.Fatal(err)
		}
	}
	switch os.Args[1] {
	case "dial-only":
		c.Transport = &http.Transport{DialContext: (&net.Dialer{Timeout: time.Second}).DialContext, TLSHandshakeTimeout: time.Second, IdleConnTimeout: time.Minute}
	case "second":
		get(timed, "login.example")
	case "signal":
		ctx, cancel = signal.NotifyContext(ctx, syscall.SIGTERM)
	case "parallel":
		var wg sync.WaitGroup
		wg.Go(func() { get(c, host) })
		defer wg.Wait()
	case "many":
		for i := range 8 {
			get(c, fmt.Sprintf("feed%d.example", i))
		}
	case "fallback":
		if try(ctx, timed, "login.example") == nil {
			return
		}
	case "header-only":
		c.Transport = &http.Transport{ResponseHeaderTimeout: time.Minute}
	case "client":
		c = timed
	case "client-1h":
		c.Timeout = time.Hour
	case "context":
		ctx, cancel = context.WithTimeout(ctx, time.Minute)
	case "context-2h":
		ctx, cancel = context.WithTimeout(ctx, 2*time.Hour)
	case "wrapped":
		c = &http.Client{Transport: auth{}, Timeout: 30 * time.Minute}
	case "afterfunc":
		time.AfterFunc(time.Minute, cancel)
	case "watchdog":
		time.AfterFunc(2*time.Minute, func() { os.Exit(1) })
	case "watchdog-30m":
		time.AfterFunc(30*time.Minute, func() { os.Exit(1) })
	case "select":
		done := make(chan error)
		go func() { done <- try(ctx, c, host) }()
		select {
		case <-done:
			return
		case <-time.After(time.Minute):
			os.Exit(1)
		}
	case "background":
		go try(ctx, c, "telemetry.example")
		time.Sleep(20 * time.Minute)
		c = timed
	case "apiserver":
		host = os.Getenv("KUBERNETES_SERVICE_HOST") + ":443"
	}
	defer cancel()
	get(c, host)
}
