package adapter

import (
	"bytes"
	"context"
	"io"
	"math"
	"net"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing/iotest"
	"time"

	"github.com/jobsim/jobsim/internal/search/casetest"
)

// faultsRuledOutBy returns the faults that do not apply to the response.
func faultsRuledOutBy(r *http.Response) casetest.Withdrawn {
	switch {
	case !hasBody(r):
		return casetest.Withdrawn{casetest.CutReply, casetest.SlowBody, casetest.WrongBody}
	case !deliversJSON(r):
		return casetest.Withdrawn{casetest.WrongBody}
	}
	return nil
}

func hasBody(r *http.Response) bool {
	return r.Body != http.NoBody && r.StatusCode != http.StatusSwitchingProtocols
}

// deliversJSON reports whether a correct program would notice an HTML page in place of the response. It could
// not tell a page from other data, and it may look only at the status of a response such as 404.
func deliversJSON(r *http.Response) bool {
	return r.StatusCode == http.StatusOK && hasBody(r) && strings.Contains(r.Header.Get("Content-Type"), "json")
}

// send returns the response to r under the given fault.
func (t *transport) send(r *http.Request, fault casetest.Fault) (*http.Response, error) {
	switch fault {
	case casetest.Unavailable:
		return refusal(r, http.StatusServiceUnavailable), nil
	case casetest.Throttled:
		response := refusal(r, http.StatusTooManyRequests)
		response.Header.Set("Retry-After", strconv.Itoa(int(math.Ceil(t.programCase.Outage.Seconds()))))
		return response, nil
	case casetest.CutReply:
		return t.sendAndCut(r)
	case casetest.SlowReply:
		return t.sendAndDelay(r)
	case casetest.SlowBody:
		return t.sendAndDelayBody(r)
	case casetest.WrongBody:
		return t.sendAndReplaceBody(r)
	}
	return t.exchange(r)
}

// refusal returns a response with an error status. Its body is a JSON object, as with most gateways.
func refusal(r *http.Request, status int) *http.Response {
	const body = `{"message":"injected by jobsim"}`
	w := httptest.NewRecorder()
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Content-Length", strconv.Itoa(len(body)))
	w.WriteHeader(status)
	if r.Method != http.MethodHead {
		_, _ = w.WriteString(body)
	}
	return w.Result()
}

// sendAndCut returns the response to r with a body that breaks off halfway. A stream may never end, so only
// the part of the body that arrives at once counts.
func (t *transport) sendAndCut(r *http.Request) (*http.Response, error) {
	ctx, hangUp := context.WithCancel(r.Context())
	defer hangUp()
	response, err := t.exchange(r.WithContext(ctx))
	if err != nil || !hasBody(response) {
		return response, err
	}
	defer response.Body.Close()
	defer time.AfterFunc(time.Nanosecond, hangUp).Stop()
	body, _ := io.ReadAll(response.Body) // the program gets an error in any case
	half := bytes.NewReader(body[:len(body)/2])
	response.Body = io.NopCloser(io.MultiReader(half, iotest.ErrReader(io.ErrUnexpectedEOF)))
	response.Trailer = nil
	return response, nil
}

// sendAndDelay sends r, and returns the response after Scenario.Outage, unless the client gives up first.
func (t *transport) sendAndDelay(r *http.Request) (*http.Response, error) {
	arrival := time.After(t.programCase.Outage)
	if deadline, ok := r.Context().Deadline(); ok && time.Until(deadline) == t.programCase.Outage {
		arrival = nil // the timeout wins a tie, so that the case always ends alike
	}
	response, err := t.exchange(r)
	if err != nil {
		return nil, err
	}
	select {
	case <-arrival:
		return response, nil
	case <-r.Context().Done():
		return nil, r.Context().Err()
	case <-t.alive.Done():
		return nil, net.ErrClosed
	}
}

// sendAndDelayBody returns the response to r with a body that arrives after Scenario.Outage.
func (t *transport) sendAndDelayBody(r *http.Request) (*http.Response, error) {
	response, err := t.exchange(r)
	if err != nil || !hasBody(response) {
		return response, err
	}
	waiting, endWait := context.WithTimeout(t.alive, t.programCase.Outage+time.Nanosecond) // a timeout wins a tie
	response.Body = slowBody{ReadCloser: response.Body, request: r.Context(), waiting: waiting, endWait: endWait}
	return response, nil
}

// A slowBody delivers nothing until waiting is done. Closing it ends a read, as in net/http.
type slowBody struct {
	io.ReadCloser
	request, waiting context.Context
	endWait          context.CancelFunc
}

func (b slowBody) Read(p []byte) (int, error) {
	select {
	case <-b.waiting.Done():
	case <-b.request.Done():
	}
	if b.request.Err() != nil {
		return 0, context.Cause(b.request)
	}
	return b.ReadCloser.Read(p)
}

func (b slowBody) Close() error {
	defer b.endWait()
	return b.ReadCloser.Close()
}

// sendAndReplaceBody sends r, and returns a proxy's HTML page if the response delivers JSON.
func (t *transport) sendAndReplaceBody(r *http.Request) (*http.Response, error) {
	response, err := t.exchange(r)
	if err != nil || !deliversJSON(response) { // offers are counted by step number, which another pod may use for another call
		return response, err
	}
	_ = response.Body.Close()
	w := httptest.NewRecorder()
	_, _ = w.WriteString("<html><body>Injected by jobsim</body></html>")
	return w.Result(), nil
}
