package httpapi

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	utilnet "k8s.io/apimachinery/pkg/util/net"
)

// RoundTrip serves a request in the calling goroutine. A stream, such as a watch, is produced as
// the caller reads the body.
func (s *Server) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Body != nil {
		defer r.Body.Close()
	}
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	answer := s.respond(r)
	code := cmp.Or(answer.code, http.StatusOK)
	return &http.Response{
		StatusCode: code, Status: fmt.Sprint(code, " ", http.StatusText(code)), Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1,
		Header: answer.header(), Body: answer.open(r.Context()), ContentLength: -1, Request: r,
	}, nil
}

// ServeHTTP serves a request from the network.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	answer := s.respond(r)
	body := answer.open(r.Context())
	defer body.Close()
	maps.Copy(w.Header(), answer.header())
	w.WriteHeader(cmp.Or(answer.code, http.StatusOK))
	if answer.next == nil {
		_, _ = io.Copy(w, body) // an error means that the client has gone
		return
	}
	control := http.NewResponseController(w)
	stop := interruptWrites(control, answer.dropped)
	defer stop()
	buffer := make([]byte, 32<<10)
	for {
		_ = control.Flush() // not every ResponseWriter supports flushing
		n, readErr := body.Read(buffer)
		if _, err := w.Write(buffer[:n]); err != nil || readErr != nil {
			return
		}
	}
}

// interruptWrites makes writes to the response fail one second after the dropped channel is closed. This unblocks a
// write to a stalled client, but lets a reading client see the stream end normally. Call stop after the response.
func interruptWrites(control *http.ResponseController, dropped <-chan struct{}) (stop func()) {
	finished := make(chan struct{})
	go func() {
		select {
		case <-dropped:
			_ = control.SetWriteDeadline(time.Now().Add(time.Second)) // not every ResponseWriter supports deadlines
			<-finished
		case <-finished:
		}
	}()
	return func() { finished <- struct{}{} }
}

func (a *response) header() http.Header {
	h := http.Header{"Content-Type": {cmp.Or(a.contentType, "application/json")}}
	for _, text := range a.warnings {
		if warning, err := utilnet.NewWarningHeader(299, "-", text); err == nil {
			h.Add("Warning", warning)
		}
	}
	return h
}

// open returns the body of the response.
func (a *response) open(ctx context.Context) io.ReadCloser {
	b := &body{response: a}
	b.ctx, b.cancel = context.WithCancelCause(ctx)
	if a.stop != nil {
		context.AfterFunc(b.ctx, a.stop) // a client may cancel its request and never close the body
	}
	if build, ok := a.value.(deferred); ok {
		a.value, b.err = build()
	}
	if a.next == nil && b.err == nil {
		b.unread, b.err = encode(a.value)
		b.err = cmp.Or(b.err, io.EOF)
	}
	return b
}

// A deferred is a response value that is slow to build, such as a long list. The server calls it after unlocking the
// cluster.
type deferred func() (runtime.Object, error)

// body is the io.ReadCloser from which a client reads a response. Close may be called during a Read.
type body struct {
	*response
	ctx    context.Context
	cancel context.CancelCauseFunc
	unread []byte
	err    error // returned once unread is empty
}

func (b *body) Read(p []byte) (int, error) {
	for len(b.unread) == 0 {
		if b.err != nil {
			return 0, b.err
		}
		b.unread, b.err = b.next(b.ctx)
		if b.ctx.Err() != nil {
			b.unread = nil
			b.err = context.Cause(b.ctx)
		}
	}
	n := copy(p, b.unread)
	b.unread = b.unread[n:]
	return n, nil
}

func (b *body) Close() error {
	b.cancel(io.EOF) // client-go logs any error but io.EOF from a watch that it has stopped
	return nil
}
