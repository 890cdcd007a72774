package simtest

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/search/casetest"
	"github.com/jobsim/jobsim/sim/explore"
)

func TestHangReportLeavesOutLaterJobs(t *testing.T) {
	defer func(limit int) { maxSteps = limit }(maxSteps)
	maxSteps = 1000
	hourly := cronjob.New("pay", "@hourly", payJob())
	spins := func(ctx context.Context, _ testing.TB) { _ = takesSteps(2 * maxSteps)(ctx) }
	for name, test := range map[string]struct {
		job         jobsim.Object
		byStart     map[int]reaction
		wantShown   []string
		wantOmitted string
	}{
		"Allow":          {job: hourly, byStart: map[int]reaction{1: hangs}, wantShown: []string{"1", "2"}, wantOmitted: "167 later Jobs"},
		"the second run": {job: hourly, byStart: map[int]reaction{2: hangs}, wantShown: []string{"1", "2", "3"}, wantOmitted: "167 later Jobs"},
		"a later run reaches the limit": {
			job:         hourly,
			byStart:     map[int]reaction{1: hangs, 9: spins},
			wantShown:   []string{"1", "2", "9"},
			wantOmitted: "6 later Jobs",
		},
		"Forbid":         {job: hourly.WithConcurrencyPolicy(cronjob.ForbidConcurrent), byStart: map[int]reaction{1: hangs}, wantShown: []string{"1"}},
		"a parallel Job": {job: payJob().WithParallelism(4), byStart: map[int]reaction{1: hangs}, wantShown: []string{"1", "2", "3", "4"}},
	} {
		t.Run(name, func(t *testing.T) {
			s, starts := Scenario{Job: test.job, Search: explore.Search{Case: "none"}}, 0
			if test.job == jobsim.Object(hourly) {
				s.LaterRuns = 1
			}
			report := record(t, s, unchecked(func(ctx context.Context) error {
				starts++
				Step(ctx, fmt.Sprint("step of start ", starts))
				casetest.HostOf(ctx).SetOutput([]string{fmt.Sprint("output of start ", starts)}, "")
				if react := test.byStart[starts]; react != nil {
					react(ctx, t)
				}
				return nil
			})).Messages()
			assert.Equal(t, test.wantShown, captures(`step of start (\d+)`, report))
			assert.Equal(t, test.wantShown, captures(`output of start (\d+)`, report))
			assert.Equal(t, test.wantOmitted, strings.Join(captures(`leaves out (.*)\.`, report), ""))
		})
	}
}

func captures(pattern, text string) (found []string) {
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		found = append(found, match[1])
	}
	return found
}

func TestHangReportHasTheFirstMessages(t *testing.T) {
	logs := func(t testing.TB) {
		for i := range 5000 {
			t.Log("line", i)
		}
	}
	for name, test := range map[string]struct {
		before func(testing.TB)
		want   string
	}{
		"no message": {func(testing.TB) {}, `starts\n\nReplay`},
		"repetitions": {func(t testing.TB) {
			for range 100 {
				t.Log("POST /login")
				t.Error("no tenant")
			}
		}, `:\n  no tenant\n  POST /login\n\nReplay`},
		"many lines":                {logs, `:\n  line 0\n(  line \d\n){9}  \.\.\.\n\nReplay`},
		"an error after many lines": {func(t testing.TB) { logs(t); t.Error("no tenant") }, `:\n  no tenant\n  line 0\n`},
		"testify":                   {func(t testing.TB) { assert.Equal(t, "a", "b") }, `:\n  aborted_test.go:\d+: Not equal.*\n\nReplay`},
	} {
		t.Run(name, func(t *testing.T) {
			report := record(t, oneCase(payJob(), "none"), func(t testing.TB) Program {
				return Program{Main: func(context.Context) error {
					test.before(t)
					time.Sleep(maxRunTime + time.Minute)
					t.Error("after the limit")
					return nil
				}}
			}).Messages()
			assert.Regexp(t, test.want, report)
			assert.NotContains(t, report, "after the limit")
		})
	}
}
