package adapter

import (
	"bufio"
	"bytes"
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"runtime/debug"
	"testing"

	"github.com/jobsim/jobsim/internal/casetest"
	"github.com/jobsim/jobsim/sim/simtest"
)

// Transport returns a transport that serves every request with h, whatever the host. ctx must be the
// context of Program.Main. Each request is a call, which is named after the method and the path.
//
// The handler runs outside the process, so a kill does not stop it, and it must not take steps. It may
// sleep to make a request slow. If it panics, the case fails. The client gets the response when the handler
// has returned, so responses do not stream.
func Transport(ctx context.Context, h http.Handler) http.RoundTripper {
	return &transport{process: simtest.ProcessOf(ctx), t: casetest.ProgramCaseOf(ctx).T, handler: h}
}

type transport struct {
	process *simtest.Process
	t       testing.TB
	handler http.Handler
}

func (t *transport) RoundTrip(sent *http.Request) (*http.Response, error) {
	// Encode and parse the request, so that the handler sees what it would see in a real server.
	var wire bytes.Buffer
	if err := sent.Write(&wire); err != nil {
		return nil, err
	}
	received, err := http.ReadRequest(bufio.NewReader(&wire))
	if err != nil {
		return nil, err
	}
	received.RemoteAddr = "127.0.0.1:1"

	w := httptest.NewRecorder()
	err = call(sent.Context(), t.process, received.Method+" "+received.URL.Path, func(ctx context.Context) error {
		return t.serve(ctx, w, received)
	})
	if err != nil {
		return nil, err
	}
	response := w.Result()
	response.Request = sent
	if received.Method == http.MethodHead {
		response.Body = http.NoBody
	}
	return response, nil
}

// serve starts the handler, and waits until it has returned or the client has given up.
func (t *transport) serve(clientCtx context.Context, w http.ResponseWriter, r *http.Request) error {
	serverCtx, cancel := context.WithCancel(context.Background())
	defer cancel()
	done := make(chan error, 1)
	go func() {
		result := io.EOF // a real server closes the connection if its handler does not return
		defer func() {
			if v := recover(); v != nil && v != http.ErrAbortHandler {
				t.t.Errorf("the handler panicked: %v\n%s", v, debug.Stack())
			}
			done <- result
		}()
		t.handler.ServeHTTP(w, r.WithContext(serverCtx))
		result = nil
	}()
	select {
	case err := <-done:
		return err
	case <-clientCtx.Done():
		return clientCtx.Err()
	}
}
