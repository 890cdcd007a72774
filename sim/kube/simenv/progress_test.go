package simenv

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// stderrOf returns what f prints on standard error.
func stderrOf(t *testing.T, f func()) string {
	file, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	require.NoError(t, err)
	defer file.Close()
	stderr := os.Stderr
	os.Stderr = file
	defer func() { os.Stderr = stderr }()
	f()
	text, err := os.ReadFile(file.Name())
	require.NoError(t, err)
	return string(text)
}

func TestProgressIsShownEveryTenSeconds(t *testing.T) {
	got := stderrOf(t, func() {
		synctest.Test(t, func(t *testing.T) {
			progress := (&exploration{t: t}).progressFunc()
			for done := 1; done <= 25; done++ {
				time.Sleep(time.Second + time.Millisecond)
				progress(done)
			}
		})
	})
	assert.Equal(t, fmt.Sprintf("jobsim: %[1]s has run 10 cases in 10s.\njobsim: %[1]s has run 20 cases in 20s.\n", t.Name()), got)
}

func TestWhenARunIsCalledSlow(t *testing.T) {
	for name, test := range map[string]struct {
		advances, standsStill time.Duration // in real time
		want                  []time.Duration
	}{
		"quick":            {advances: 9 * time.Second},
		"a standstill":     {advances: time.Second, standsStill: 50 * time.Second},
		"slow":             {advances: time.Minute, want: []time.Duration{10 * time.Second, 20 * time.Second, 40 * time.Second}},
		"slow, then still": {advances: 15 * time.Second, standsStill: 50 * time.Second, want: []time.Duration{10 * time.Second}},
	} {
		synctest.Test(t, func(t *testing.T) {
			var noted []time.Duration
			w := watchdog{onSlow: func(taken, virtual time.Duration) {
				noted = append(noted, taken)
				assert.InEpsilon(t, 60*taken, virtual, 0.01, name)
			}}
			for range 2 { // each run starts its own count
				noted = nil
				assert.NoError(t, w.run("case", func() {
					for began := time.Now(); time.Since(began) < test.advances; time.Sleep(tickInterval / 3) {
						w.elapsed.Store(int64(60 * time.Since(began)))
					}
					time.Sleep(test.standsStill)
				}))
				assert.Equal(t, test.want, noted, name)
			}
		})
	}
}

func TestNoticeOfASlowCase(t *testing.T) {
	const (
		slow   = "jobsim: TestNoticeOfASlowCase is slow in case none: 5m of virtual time took 10s.\n"
		latest = ", most recently GET /apis/batch/v1/namespaces/default/jobs/gone (status 404).\n"
		advice = "  If your code polls or retries in a loop, end that loop, or give it a much longer pause in the test.\n"
	)
	for name, test := range map[string]struct {
		requests int
		progress func(int)
		want     string
	}{
		"no request":       {want: slow},
		"one request":      {requests: 1, want: slow + "  The function has sent 1 request" + latest},
		"a loop":           {requests: 500, want: slow + "  The function has sent 500 requests" + latest + advice},
		"its own Progress": {requests: 1, progress: func(int) {}},
	} {
		var x *exploration
		var notice string
		s := function("succeed", func(r runner) error {
			for range test.requests {
				_, _ = r.jobs.Get(r.Context(), "gone", metav1.GetOptions{})
			}
			notice = slowNotice(t, x)
			return polls(r)
		}, "oom")
		s.Search.Case, s.Search.Progress = undisturbedCase, test.progress
		x, err := newExploration(t, *s)
		require.NoError(t, err)
		report, err := x.Search.Explore(t.Context())
		require.NoError(t, err)
		assert.Nil(t, report.Smallest, "a slow case still passes")
		assert.Equal(t, test.want, notice, name)
	}
}

// slowNotice returns what the watchdog would print if the running case of x had taken ten seconds.
func slowNotice(t *testing.T, x *exploration) string {
	return stderrOf(t, func() { x.watchdog.onSlow(10*time.Second, 5*time.Minute) })
}

func TestASlowCaseNamesTheFirstFailedCase(t *testing.T) {
	var x *exploration
	var notice string
	// The function has two bugs: it gives up after one failed pod, and it asks for a deleted Job for ever.
	s := function("succeed after 1m", func(r runner) error {
		require.NoError(r, r.create("pay", 2))
		for ; r.Context().Err() == nil; time.Sleep(time.Minute) {
			switch j, err := r.jobs.Get(r.Context(), "pay", metav1.GetOptions{}); {
			case err != nil && notice == "":
				notice = slowNotice(t, x)
			case j.Status.Succeeded > 0:
				return nil
			case j.Status.Failed > 0:
				return errJobFailed
			}
		}
		return nil
	}, "oom", "fail", "ttl")
	x, err := newExploration(t, *s)
	require.NoError(t, err)
	report, err := x.Search.Explore(t.Context())
	require.NoError(t, err)
	assert.Regexp(t, `is slow in case ttl@\S+: .*\. Case oom@\S+ has failed: false failure\.\n.*jobs/pay \(status 404\)`, notice)
	assert.Regexp(t, `(?s)false failure, as in oom@.*never returns, as in ttl@`, x.describe(report))
}

func TestAFailurePastTheTTLIsNoted(t *testing.T) {
	x, err := newExploration(t, *keepsJob(new(int32(7200)), false))
	require.NoError(t, err)
	_, err = x.Search.Explore(t.Context())
	require.NoError(t, err)
	assert.Contains(t, slowNotice(t, x), "Case past-ttl has failed: Job created again.")
}
