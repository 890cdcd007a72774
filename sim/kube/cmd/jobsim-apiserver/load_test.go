package main

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// skipUnlessSlow duplicates slow.Test, because this module must not depend on that internal package of the root module.
func skipUnlessSlow(t *testing.T) {
	if os.Getenv("JOBSIM_SLOW") == "" {
		t.Skip("takes seconds; set JOBSIM_SLOW=1")
	}
}

// TestLoad overloads the server while another client polls. Every poll must be answered, and the
// server must stop when it is interrupted. The waits depend on the machine, so they are only logged.
func TestLoad(t *testing.T) {
	skipUnlessSlow(t)
	const pods = 100_000
	huge := jobManifest(fmt.Sprintf("parallelism: %d, completions: %[1]d,", pods), opaque)
	for name, overload := range map[string]func(t *testing.T, p *program){
		"CronJob at full speed": func(t *testing.T, p *program) {
			for i := range 20 { // at the highest speed, 20 CronJobs overload any machine
				p.ok("POST "+cronJobsPath, strings.Replace(minutely, "tick", fmt.Sprint("tick", i), 1))
			}
			p.ok("POST /jobsim/speed?factor=100000", "")
			p.eventually(func() bool { return p.stderr() != "" })
			time.Sleep(3 * maxLag)
			assert.Equal(t, "Warning: the simulation cannot keep up with speed 100000, so virtual time falls behind\n", p.stderr())
		},
		"long advance": func(t *testing.T, p *program) {
			p.ok("POST "+cronJobsPath, minutely)
			assert.Equal(t, 48*time.Hour, p.advance("for=48h"))
		},
		"huge Job": func(t *testing.T, p *program) {
			p.ok("POST "+jobsPath, huge)
			p.advance("until=done")
			assert.Equal(t, pods, p.result("pi").Succeeded)
		},
		"huge Job listed and deleted": func(t *testing.T, p *program) {
			p.ok("PUT /jobsim/workload", "hang")
			p.ok("POST "+jobsPath, huge)
			p.advance("until=done")
			assert.Equal(t, pods, strings.Count(p.ok("GET "+podsPath, ""), `"phase":"Running"`))
			p.ok("DELETE "+jobsPath+"/pi?propagationPolicy=Background", "")
			p.advance("for=1m")
			assert.Contains(t, p.ok("GET "+podsPath, ""), `"items":[]`)
		},
		"no rule matches": func(t *testing.T, p *program) {
			p.ok("PUT /jobsim/workload", workloadDocument("{job: other, run: fail}"))
			p.ok("POST "+jobsPath, jobManifest("", opaque))
			p.advance("until=done")
			assert.Equal(t, 1, p.result("pi").Succeeded)
		},
		"patches": func(t *testing.T, p *program) {
			p.ok("POST /apis/apiextensions.k8s.io/v1/customresourcedefinitions", reportCRD)
			p.ok("POST "+reportsPath, report)
			for range 10 {
				code, _ := p.send(t.Context(), "PATCH "+reportsPath+"/sales application/merge-patch+json", nested(9000))
				assert.Equal(t, http.StatusBadRequest, code)
			}
			p.ok("PATCH "+reportsPath+"/sales application/merge-patch+json", nested(100))
			p.ok("PATCH "+reportsPath+"/sales application/json-patch+json", list(10_000, `{"op":"add","path":"/a/b","value":1}`))
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := serve(t)
			ctx, cancel := context.WithTimeout(t.Context(), 15*time.Minute)
			defer cancel()
			defer context.AfterFunc(ctx, p.interrupt)()
			stop, stopped := make(chan struct{}), make(chan struct{})
			go func() {
				defer close(stopped)
				poll(ctx, t, p, stop)
			}()
			func() {
				defer func() { close(stop); <-stopped }()
				overload(t, p)
			}()
			p.interrupt()
			assert.Zero(t, p.wait())
		})
	}
}

// poll reads an object 50 times a second at most, until stop is closed.
func poll(ctx context.Context, t *testing.T, p *program, stop <-chan struct{}) {
	var longest, busiest time.Duration
	for polls := 1; ; polls++ {
		began, used := time.Now(), processorTime()
		code, answer := p.send(ctx, "GET /api/v1/namespaces/default", "")
		longest, busiest = max(longest, time.Since(began)), max(busiest, processorTime()-used)
		if !assert.Equal(t, http.StatusOK, code, answer) {
			return
		}
		select {
		case <-time.After(20 * time.Millisecond):
		case <-stop:
			load, _ := os.ReadFile("/proc/loadavg") // only on Linux
			t.Logf("longest wait of %d polls: %s; most processor time during a wait: %s; load average: %.14s", polls, longest.Round(time.Millisecond), busiest, load)
			return
		}
	}
}

// processorTime returns the processor time of all threads of the process, or 0 outside Linux.
// Unlike elapsed time, it hardly depends on the machine's load.
func processorTime() (total time.Duration) {
	stat, _ := os.ReadFile("/proc/self/stat")
	if fields := strings.Fields(string(stat)); len(fields) > 14 {
		for _, field := range fields[13:15] { // utime and stime, in hundredths of a second
			ticks, _ := strconv.Atoi(field)
			total += time.Duration(ticks) * 10 * time.Millisecond
		}
	}
	return total
}

func TestMemoryDoesNotGrowWithTime(t *testing.T) {
	skipUnlessSlow(t)
	heap := func() int64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.GC() // empties the sync.Pools
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc)
	}
	p := serve(t)
	p.ok("GET "+eventsPath, "")
	empty := heap()
	p.ok("POST "+cronJobsPath, minutely)
	after := func(query string) int64 {
		p.advance(query)
		require.Contains(t, p.ok("GET "+eventsPath, ""), "Job completed")
		return heap() - empty
	}
	one, ten := after("for=24h"), after("for=216h")
	t.Logf("the cluster takes %d KiB after one day, and %d KiB after ten", one>>10, ten>>10)
	assert.Less(t, ten, 2*one)
}
