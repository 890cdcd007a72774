package adapter

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
)

// A fileServer keeps files in memory. PUT replaces a file, and POST appends to it.
type fileServer struct {
	mu    sync.Mutex
	files map[string]string
}

func (s *fileServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	body, _ := io.ReadAll(r.Body)
	switch r.Method {
	case http.MethodGet:
		fmt.Fprint(w, s.files[r.URL.Path])
	case http.MethodPut:
		s.files[r.URL.Path] = string(body)
	case http.MethodPost:
		s.files[r.URL.Path] += string(body)
	}
}

// A fileClient leaves all checks to its caller.
type fileClient struct{ *http.Client }

func newFileClient(ctx context.Context, h http.Handler) fileClient {
	return fileClient{&http.Client{Transport: Transport(ctx, h), Timeout: 30 * time.Second}}
}

// A fileReply holds the body of a response, and each way in which the request may have failed.
type fileReply struct {
	body                        string
	status                      int
	sendErr, statusErr, readErr error
}

func (r fileReply) err() error { return errors.Join(r.sendErr, r.statusErr, r.readErr) }

func (c fileClient) do(method, path string, body io.Reader) fileReply {
	request, _ := http.NewRequest(method, "https://files.invalid"+path, body)
	response, err := c.Do(request)
	if err != nil {
		return fileReply{sendErr: err}
	}
	defer response.Body.Close()
	data, err := io.ReadAll(response.Body)
	reply := fileReply{body: string(data), status: response.StatusCode, readErr: err}
	if reply.status != http.StatusOK {
		reply.statusErr = errors.New(response.Status)
	}
	return reply
}

func (c fileClient) get(path string) fileReply { return c.do(http.MethodGet, path, nil) }
func (c fileClient) put(path, body string) fileReply {
	return c.do(http.MethodPut, path, strings.NewReader(body))
}

// retryWhile sends a request up to three times.
func retryWhile(isTransient func(fileReply) bool, send func() fileReply) fileReply {
	reply := send()
	for try := 1; try < 3 && isTransient(reply); try++ {
		time.Sleep(time.Second)
		reply = send()
	}
	return reply
}

func TestTransportFindsBugsInErrorHandling(t *testing.T) {
	type program func(c fileClient, hasBug bool) error
	type condition = func(fileReply) bool
	hasStatus := func(status int) condition { return func(r fileReply) bool { return r.status == status } }
	isCut := func(r fileReply) bool { return errors.Is(r.readErr, io.ErrUnexpectedEOF) && r.body == "da" }
	isTimeout := func(r fileReply) bool { return os.IsTimeout(r.sendErr) }
	isOpError := func(r fileReply) bool { return errors.As(r.sendErr, new(*net.OpError)) }

	ignores := func(trouble condition) program {
		return func(c fileClient, hasBug bool) error {
			r := c.get("/source")
			if r.err() == nil || hasBug && trouble(r) {
				r = c.put("/copy", r.body)
			}
			return r.err()
		}
	}
	givesUpSilently := func(trouble condition) program {
		return func(c fileClient, hasBug bool) error {
			r := retryWhile(trouble, func() fileReply { return c.put("/copy", "data") })
			if hasBug && trouble(r) {
				return nil
			}
			return r.err()
		}
	}
	appendsAgain := func(trouble condition) program {
		return func(c fileClient, hasBug bool) error {
			if r := c.get("/copy"); r.err() != nil || r.body != "" {
				return r.err()
			}
			method := map[bool]string{true: http.MethodPost, false: http.MethodPut}[hasBug]
			return retryWhile(trouble, func() fileReply { return c.do(method, "/copy", strings.NewReader("data")) }).err()
		}
	}
	reusesBody := func(c fileClient, hasBug bool) error {
		body := strings.NewReader("data")
		return retryWhile(hasStatus(429), func() fileReply {
			if !hasBug {
				body.Reset("data")
			}
			return c.do(http.MethodPut, "/copy", body)
		}).err()
	}
	trustsFallback := func(c fileClient, hasBug bool) error {
		if c.put("/copy", "data").err() == nil {
			return nil
		}
		r := c.get("/source")
		if r.err() == nil || hasBug {
			time.Sleep(time.Minute)
			r = c.put("/copy", r.body)
		}
		return r.err()
	}
	for _, c := range []struct {
		name, foundBy string
		outage        time.Duration
		run           program
	}{
		{"an ignored status", "http-503", 0, ignores(hasStatus(503))},
		{"a truncated body", "cut-reply", 0, ignores(isCut)},
		{"a repeat after a reset", "lost-reply", 0, appendsAgain(isOpError)},
		{"an ignored timeout", "slow-reply", 30 * time.Second, ignores(isTimeout)},
		{"a repeat after a timeout", "slow-reply", time.Minute, appendsAgain(isTimeout)},
		{"a used body", "http-429", time.Minute, reusesBody},
		{"a reset behind retries", "outage", time.Minute, givesUpSilently(isOpError)},
		{"503 behind retries", "outage-503", time.Minute, givesUpSilently(hasStatus(503))},
		{"an unchecked fallback", "outage-503", time.Minute, trustsFallback},
		{"429 behind retries", "outage-429", time.Minute, givesUpSilently(hasStatus(429))},
	} {
		run := func(t *testing.T, hasBug bool, s simtest.Scenario) {
			s.Outage = c.outage
			simtest.ExploreProgram(t, s, func(t testing.TB) simtest.Program {
				server := &fileServer{files: map[string]string{"/source": "data"}}
				main := func(ctx context.Context) error { return c.run(newFileClient(ctx, server), hasBug) }
				return simtest.Program{Main: main, Check: func(r sim.Result) {
					assert.Equal(t, job.Complete, r.Status)
					assert.Equal(t, "data", server.files["/copy"])
				}}
			})
		}
		t.Run(c.name, func(t *testing.T) {
			run(t, true, search("The smallest is "+c.foundBy+"@", c.foundBy))
			run(t, false, search("", c.foundBy))
		})
		t.Run(c.name+", corrected, with all failures", func(t *testing.T) {
			slow.Test(t)
			run(t, false, search(""))
		})
	}
}

func TestMissingTimeoutBlocksLaterRuns(t *testing.T) {
	hourly := cronjob.New("rates", "0 * * * *", job.New("rates", "rates:1")).WithConcurrencyPolicy("Forbid")
	for _, c := range []struct {
		outage, timeout time.Duration
		wantFailure     string
	}{
		{0, 0, ""},
		{3 * time.Hour, 0, `slow-reply@step1.*its reply takes 3h.*PUT /rates \(REPLY SLOW\)`},
		{3 * time.Hour, time.Minute, ""},
	} {
		s := search(c.wantFailure, "slow-reply")
		if c.outage == 0 {
			s = search("")
		}
		s.Job, s.LaterRuns, s.Outage = hourly, 1, c.outage
		simtest.ExploreProgram(t, s, func(t testing.TB) simtest.Program {
			main := func(ctx context.Context) error {
				client := newFileClient(ctx, &fileServer{files: map[string]string{}})
				client.Timeout = c.timeout
				return client.put("/rates", "fresh").err()
			}
			return simtest.Program{Main: main, Check: func(sim.Result) { assert.Equal(t, job.Complete, simtest.LaterRuns(t)[0].Status) }}
		})
	}
}

func TestInjectedResponses(t *testing.T) {
	endless := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		for r.Context().Err() == nil {
			fmt.Fprint(w, "tick")
			w.(http.Flusher).Flush()
			time.Sleep(time.Second)
		}
	})
	for fault, want := range map[string]string{
		"http-503":  `^503 Service Unavailable .*application/json\]\] `, // without Retry-After, which could break a deadline
		"http-429":  `^429 Too Many Requests .*Retry-After:\[2\]`,
		"cut-reply": `^200 OK .* ti unexpected EOF`,
	} {
		s := search("")
		s.Search.Case, s.Outage = fault+"@step1", 1500*time.Millisecond
		var got string
		simtest.ExploreProgram(t, s, func(testing.TB) simtest.Program {
			return simtest.Program{Check: func(sim.Result) {}, Main: func(ctx context.Context) error {
				got = describeResponse(newFileClient(ctx, endless).Get("http://feed.invalid"))
				return nil
			}}
		})
		assert.Regexp(t, want, got)
	}
}

func TestOnlyBodiesAreCut(t *testing.T) {
	simtest.ExploreProgram(t, search("all 2 cases: 1 failed. The smallest is cut-reply@step2", "cut-reply"), func(t testing.TB) simtest.Program {
		return simtest.Program{Check: func(sim.Result) {}, Main: func(ctx context.Context) error {
			client := newFileClient(ctx, &fileServer{files: map[string]string{}})
			assert.NoError(t, client.put("/a", "data").err())
			assert.NoError(t, client.get("/a").err())
			return nil
		}}
	})
}
