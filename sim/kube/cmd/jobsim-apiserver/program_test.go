package main

import (
	"bufio"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/jobsim/jobsim/sim"
)

// program is a jobsim-apiserver that runs in the test's process and listens on a loopback port.
type program struct {
	t               *testing.T
	kubeconfig, url string
	client          *http.Client
	interrupt       func()
	wait            func() int // waits for the exit status

	mu     sync.Mutex
	output strings.Builder // standard error
}

// serve runs the program with a paused clock until the test ends.
func serve(t *testing.T, args ...string) *program {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	status := make(chan int, 1)
	p := &program{t: t, kubeconfig: filepath.Join(t.TempDir(), "kubeconfig"), interrupt: cancel, wait: sync.OnceValue(func() int { return <-status })}
	stdout, w := io.Pipe()
	go func() {
		defer w.Close()
		status <- run(ctx, append([]string{"--kubeconfig", p.kubeconfig, "--speed", "0"}, args...), w, p)
	}()
	t.Cleanup(func() { p.wait() })
	_, err := bufio.NewReader(stdout).ReadString('\n')
	require.NoError(t, err, p.stderr())
	config, err := clientcmd.BuildConfigFromFlags("", p.kubeconfig)
	require.NoError(t, err)
	p.url = config.Host
	p.client, err = rest.HTTPClientFor(config)
	require.NoError(t, err)
	t.Cleanup(p.client.CloseIdleConnections)
	return p
}

func (p *program) Write(data []byte) (int, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.output.Write(data)
}

func (p *program) stderr() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.output.String()
}

// open sends a request of the form "METHOD PATH [CONTENT-TYPE]". The default type is YAML.
func (p *program) open(ctx context.Context, request, body string) (*http.Response, error) {
	words := append(strings.Fields(request), "application/yaml")
	r, err := http.NewRequestWithContext(ctx, words[0], p.url+words[1], strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	r.Header.Set("Content-Type", words[2])
	return p.client.Do(r)
}

// send returns the status code and the body of the response, or 0 and the error if there is none.
func (p *program) send(ctx context.Context, request, body string) (code int, answer string) {
	response, err := p.open(ctx, request, body)
	if err != nil {
		return 0, err.Error()
	}
	defer response.Body.Close()
	data, err := io.ReadAll(response.Body)
	if err != nil {
		return 0, err.Error()
	}
	return response.StatusCode, string(data)
}

// ok is like send for a request that must succeed.
func (p *program) ok(request, body string) (answer string) {
	p.t.Helper()
	code, answer := p.send(p.t.Context(), request, body)
	require.True(p.t, code/100 == 2, "%s: %d %.500s", request, code, answer)
	return answer
}

// advance returns the virtual time after the request.
func (p *program) advance(query string) time.Duration {
	p.t.Helper()
	var now timeResponse
	require.NoError(p.t, json.Unmarshal([]byte(p.ok("POST /jobsim/advance?"+query, "")), &now))
	return now.Elapsed
}

func (p *program) result(job string) (r sim.Result) {
	p.t.Helper()
	require.NoError(p.t, json.Unmarshal([]byte(p.ok("GET /jobsim/result/default/"+job, "")), &r))
	return r
}

// eventually waits for a condition, with a limit that only a hanging server reaches.
func (p *program) eventually(condition func() bool) {
	p.t.Helper()
	for deadline := time.Now().Add(2 * time.Minute); !condition(); time.Sleep(5 * time.Millisecond) {
		require.True(p.t, time.Now().Before(deadline), "the condition was never met")
	}
}
