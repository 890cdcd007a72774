package simenv

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// timesOut returns a function that polls its Job until judge says that it has finished, and returns timeout after limit.
func timesOut(interval, limit time.Duration, timeout error, judge func(*batchv1.Job) (bool, error)) func(runner) error {
	return func(r runner) error {
		require.NoError(r, r.create("pay", 0))
		defer r.remove("pay")
		for range limit / interval {
			j, _ := r.jobs.Get(r.Context(), "pay", metav1.GetOptions{})
			if done, err := judge(j); done {
				return err
			}
			time.Sleep(interval)
		}
		return timeout
	}
}

// pauses returns a function whose timeout comes 20 minutes after its nth failed Job.
func pauses(n int, attempt func(r runner, name string) error) func(runner) error {
	return func(r runner) error {
		for i := range n {
			if attempt(r, fmt.Sprint("try-", i)) == nil {
				return nil
			}
			time.Sleep(20 * time.Minute)
		}
		return context.DeadlineExceeded
	}
}

func TestVerdictsOnTimeouts(t *testing.T) {
	const (
		fails, passes = true, false
		quick, slow   = "succeed after 1m", "succeed after 45m"
		minute        = time.Minute
	)
	deadline := context.DeadlineExceeded
	never := func(*batchv1.Job) (bool, error) { return false, nil }
	onlySuccess := func(j *batchv1.Job) (bool, error) { return j.Status.Succeeded > 0, nil }
	checking := func(s *Scenario) *Scenario { s.Check = doNothing; return s }
	deletesJob := func(r runner, name string) error { return r.poll(name, 0, finished) }
	keepsJob := func(r runner, name string) error {
		require.NoError(r, r.create(name, 0))
		time.Sleep(2 * minute)
		j, _ := r.jobs.Get(r.Context(), name, metav1.GetOptions{})
		_, err := finished(j)
		return err
	}
	keepsWatch := func(r runner, name string) error {
		_, _ = r.jobs.Watch(r.Context(), metav1.ListOptions{})
		return keepsJob(r, name)
	}
	pollsPods := func(r runner) error {
		require.NoError(r, r.create("pay", 0))
		for range 20 {
			time.Sleep(minute)
			if list, _ := r.pods.List(r.Context(), metav1.ListOptions{FieldSelector: "status.phase=Succeeded"}); len(list.Items) > 0 {
				return nil
			}
		}
		return deadline
	}
	outwaitsTTL := func(r runner) error {
		j := payJob()
		j.Spec.TTLSecondsAfterFinished = new(int32(3000))
		_, err := r.jobs.Create(r.Context(), j, metav1.CreateOptions{})
		require.NoError(r, err)
		for range 60 {
			time.Sleep(minute)
			_, _ = r.jobs.Get(r.Context(), j.Name, metav1.GetOptions{})
		}
		return errBroken
	}
	deaf := func(r runner) error {
		if done, err := r.watch(""); done {
			return err
		}
		time.Sleep(time.Hour)
		return deadline
	}
	for name, test := range map[string]verdictTest{
		"a missed success":    {checking(acceptingAll(function(quick, timesOut(minute, 3*minute, deadline, never)))), fails, `none +1 +misses the end`},
		"too short a timeout": {function(slow, timesOut(minute, 3*minute, deadline, finished)), fails, "Compare the function's timeout with the workload"},
		"a checked timeout":   {checking(function(slow, timesOut(minute, 3*minute, deadline, finished), "pull")), passes, ""},
		"an accepted timeout": {acceptingAll(function(slow, timesOut(minute, 3*minute, deadline, finished), "pull")), passes, ""},
		"a slow Job":          {function(quick, timesOut(minute, 3*minute, deadline, finished), "pull"), passes, ""},
		"a slow poll":         {function(quick, timesOut(5*minute, 10*minute, deadline, finished), "pull", "fail-always"), passes, ""},

		"a missed failure":      {function(quick, timesOut(minute, 11*minute, deadline, onlySuccess), "fail-always"), fails, `after 11m, but Job pay finished 10m\d+s earlier`},
		"a missed failed pod":   {function(quick, pollsPods, "fail-always"), fails, `fail-always +1 +misses the end`},
		"a recent failure":      {function(quick, timesOut(minute, 10*minute, deadline, onlySuccess), "fail-always"), passes, ""},
		"a missed deletion":     {function(quick, timesOut(minute, 20*minute, deadline, finished), "ttl"), fails, "but Job pay was deleted"},
		"a later deletion":      {acceptingAll(function(quick, outwaitsTTL)), fails, `after 1h0m, but Job pay finished 58m\d+s earlier`},
		"an ended watch":        {function(quick, deaf, "watch-ends"), fails, "(?s)misses the end.*had ended a watch"},
		"an ignored watch":      {function(quick, pauses(1, keepsWatch), "fail-always"), fails, "misses the end"},
		"an own timeout":        {acceptingAll(function(quick, timesOut(minute, 3*minute, errBroken, finished), "pull")), passes, ""},
		"a late own timeout":    {acceptingAll(function(quick, timesOut(minute, 20*minute, errBroken, onlySuccess), "fail-always")), fails, "misses the end"},
		"an unknown late error": {function(quick, timesOut(minute, 20*minute, errBroken, onlySuccess), "fail-always"), passes, "If this error is a timeout"},
		"a sleep after success": {acceptingAll(function(quick, func(r runner) error { _ = polls(r); time.Sleep(time.Hour); return errBroken })), fails, "misses the end"},

		"a pause after a cleanup": {function(quick, pauses(1, deletesJob), "retries-fail"), passes, ""},
		"a pause after a retry":   {function(quick, pauses(2, keepsWatch), "retries-fail"), passes, ""},
		"a possible pause":        {function(quick, pauses(1, keepsJob), "retries-fail"), passes, "assumed to have paused"},
	} {
		t.Run(name, test.run)
	}
}
