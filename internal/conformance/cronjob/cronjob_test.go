// Package cronjob compares jobsim's package cronjob with Kubernetes' CronJob controller, one sync at a
// time and without a cluster. A slot is a time at which a schedule fires.
//
//   - TestSync compares whole syncs of random CronJobs and Jobs, with failing API calls.
//   - TestMissedSlots compares the due slot and the next sync time, mostly near clock changes.
//   - TestEdited compares the next sync time after an edit.
//   - TestNext compares slots with a minute-by-minute search that uses no cron library.
//
// Both sides use the same time zone data (package zoneinfo). Package api covers defaults and validation.
//
// To run more: go test ./cronjob -draws 100000 -seed 7 -v. A failure prints a command that reproduces it.
package cronjob

import (
	"encoding/json"
	"fmt"
	"log"
	"os"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/klog/v2"

	"github.com/jobsim/jobsim/internal/conformance/round"
	"github.com/jobsim/jobsim/internal/conformance/zoneinfo"
)

func TestMain(m *testing.M) {
	klog.SetLogger(logr.Discard())
	if err := zoneinfo.Use(); err != nil {
		log.Fatal(err)
	}
	os.Exit(m.Run())
}

// caseTimeout is the time limit for one case. Most cases take less than a millisecond.
const caseTimeout = 60 * time.Second

// maxFailures is how many differences one test shows before it stops.
const maxFailures = 3

// compared holds the input of a case, Kubernetes' result (want) and jobsim's result (have).
type compared struct {
	drawn, want, have string
}

// compareAll calls compare once for each seed and reports the cases whose results differ.
func compareAll(t *testing.T, compare func(*random) compared) {
	failures := 0
	for _, seed := range round.Seeds(t.Name(), *round.Draws) {
		if failures == maxFailures {
			return
		}
		watchdog := time.AfterFunc(caseTimeout, func() { panic(fmt.Sprintf("%s: seed %s does not end", t.Name(), round.Name(seed))) })
		c := compare(newRandom(seed))
		watchdog.Stop()
		if c.want != c.have {
			failures++
			t.Errorf("%s\nKubernetes\n%s\njobsim\n%s\nto repeat: go test ./cronjob -run '^%s$' -scenario %s",
				c.drawn, c.want, c.have, t.Name(), round.Name(seed))
		}
	}
}

// count records how many test cases had each named outcome, to check that the random cases cover all outcomes.
type count map[string]int

// require fails the test if one of the names was never counted. It skips the check in short runs.
func (c count) require(t *testing.T, names ...string) {
	t.Log(c)
	if *round.Draws < 1000 {
		return
	}
	for _, name := range names {
		if c[name] == 0 {
			t.Errorf("%s was never seen", name)
		}
	}
}

func marshal(v any) []byte {
	b, err := json.Marshal(v)
	if err != nil {
		panic(fmt.Errorf("writing %T: %w", v, err)) // generated objects always marshal
	}
	return b
}

// convert converts between a jobsim type and the matching Kubernetes type through JSON.
func convert[To any](from any) *To {
	var to To
	raw := marshal(from)
	if err := json.Unmarshal(raw, &to); err != nil {
		panic(fmt.Errorf("%w: %s", err, raw)) // the two types have the same fields
	}
	return &to
}
