//go:build linux

package main

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptrace"
	"net/http/httputil"
	"strings"
	"time"
)

func init() {
	probes["dump"] = func([]string) string {
		r := newRequest(context.Background(), "POST", "/charge", strings.NewReader("10"))
		r.Host = "bank.test"
		dump, err := httputil.DumpRequestOut(r, true)
		must(err)
		return words(string(dump), describe(http.DefaultClient.Do(r)))
	}
	probes["invalid-request"] = func(args []string) string { // with a method, and a header's name and value
		r := newRequest(context.Background(), "GET", "/charge", nil)
		r.Method, r.Header[args[1]] = args[0], []string{"valid", args[2]}
		_, err := http.DefaultTransport.RoundTrip(r)
		return words(err, get(http.DefaultClient, "/charge"))
	}
	probes["own-dialer"] = func([]string) string {
		//lint:ignore SA1019 DumpRequestOut sets this field too, and only its transport must stay off the network.
		return get(&http.Client{Transport: &http.Transport{Dial: net.Dial}}, "/charge")
	}
	probes["read-after-cancel"] = func(args []string) string {
		ctx, cancel := context.WithCancel(context.Background())
		response, err := http.DefaultClient.Do(newRequest(ctx, "GET", args[0], nil))
		must(err)
		cancel()
		time.Sleep(200 * time.Millisecond) // a real transport needs time to notice
		_, err = io.ReadAll(response.Body)
		return words(err)
	}
	probes["send"] = func(args []string) string {
		jar, _ := cookiejar.New(nil)
		r := newRequest(context.Background(), args[0], args[1], strings.NewReader(strings.Join(args[2:], " ")))
		return describe((&http.Client{Jar: jar}).Do(r))
	}
	probes["streamed-upload"] = func([]string) string {
		return describe(http.Post(server+"/echo", "text/plain", io.MultiReader(strings.NewReader("a"), strings.NewReader("b"))))
	}
	probes["trailer"] = func([]string) string {
		response, err := http.Get(server + "/trailer")
		describe(response, err)
		return words(response.Trailer.Get("Sum") != "")
	}
	probes["trace"] = func([]string) string {
		var hasConnection bool
		ctx := httptrace.WithClientTrace(context.Background(), &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { hasConnection = true }})
		describe(http.DefaultClient.Do(newRequest(ctx, "GET", "/", nil)))
		return words(hasConnection)
	}
	probes["dialer-is-used"] = func([]string) string {
		refuse := func(context.Context, string, string) (net.Conn, error) { return nil, net.ErrClosed }
		_, err := (&http.Client{Transport: &http.Transport{DialContext: refuse}}).Get(server)
		return words(err != nil)
	}
}

func newRequest(ctx context.Context, method, path string, body io.Reader) *http.Request {
	r, err := http.NewRequestWithContext(ctx, method, server+path, body)
	must(err)
	return r
}

// describe reads a response, and returns all of it except its date.
func describe(r *http.Response, err error) string {
	must(err)
	defer r.Body.Close()
	body, err := io.ReadAll(r.Body)
	r.Header.Del("Date")
	return words(r.Proto, r.Status, r.Header, r.ContentLength, r.Uncompressed, string(body), err)
}
