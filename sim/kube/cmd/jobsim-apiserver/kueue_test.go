package main

import (
	"cmp"
	"context"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	batchv1 "k8s.io/api/batch/v1"
)

const (
	kueueAgent   = "kueue/v0.17.0 (linux/amd64) abcd012"
	kubectlAgent = "kubectl/v1.34.0 (linux/amd64) kubernetes/abcd012"
	kueueWarning = "Kueue acts about a real second after a change, so Jobs may have started late; " +
		"use the parameter wait=1.5s, and run Kueue without leader election"
	workloadCRD = `{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: workloads.kueue.x-k8s.io},
  spec: {group: kueue.x-k8s.io, scope: Namespaced, names: {kind: Workload, plural: workloads},
    versions: [{name: v1beta2, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}}`
)

// connect watches Kueue's Workloads with that User-Agent, until exit is called or the test ends.
func (b bubbled) connect(agent string) (exit func()) {
	b.send(http.MethodPost, "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", workloadCRD)
	ctx, cancel := context.WithCancel(b.t.Context())
	r := httptest.NewRequestWithContext(ctx, http.MethodGet, "/apis/kueue.x-k8s.io/v1beta2/workloads?watch=true", http.NoBody)
	r.Header.Set("User-Agent", agent)
	go b.ServeHTTP(httptest.NewRecorder(), r)
	synctest.Wait()
	return func() {
		cancel()
		synctest.Wait()
	}
}

func TestWhenAdvanceWarnsOfKueue(t *testing.T) {
	for name, test := range map[string]struct {
		agent, wait      string
		hasExited, warns bool
	}{
		"no wait":          {warns: true},
		"a short wait":     {wait: "&wait=1.4s", warns: true},
		"the advised wait": {wait: "&wait=1.5s"},
		"wait=0":           {wait: "&wait=0"},
		"Kueue has exited": {hasExited: true},
		"kubectl":          {agent: kubectlAgent},
		"kueuectl":         {agent: "kueuectl/v0.17.0"},
	} {
		inBubble(t, "succeed", func(t *testing.T, b bubbled) {
			if exit := b.connect(cmp.Or(test.agent, kueueAgent)); test.hasExited {
				exit()
			}
			answer, took := b.advance("for=1h" + test.wait)
			if test.warns {
				assert.Equal(t, []string{kueueWarning}, answer.Warnings, name)
			} else {
				assert.Empty(t, answer.Warnings, name)
			}
			if test.wait == "" {
				assert.Less(t, took, time.Second, name)
			}
		})
	}
}

func TestAdvanceWarnsIfKueueComesAndGoesMeanwhile(t *testing.T) {
	inBubble(t, "succeed after 5m", func(t *testing.T, b bubbled) {
		b.create("long", "completions: 20,")
		b.watch(jobsPath, func(*batchv1.Job) {})
		time.AfterFunc(50*time.Millisecond, func() { time.AfterFunc(time.Second, b.connect(kueueAgent)) })
		answer, _ := b.advance("until=done")
		assert.Equal(t, []string{kueueWarning}, answer.Warnings)
	})
}

// While another Job runs, the cluster is not idle, so only the parameter wait covers Kueue's silent second.
func TestKueueAdmitsAJobWhileAnotherRuns(t *testing.T) {
	const gaveUp = "advance stopped waiting"
	for name, test := range map[string]struct {
		agent, wait string
		busy        time.Duration // how long the controller writes before it admits the Job
		warning     string        // if it is empty, the Job must start on time
	}{
		"no wait":            {warning: kueueWarning},
		"the advised wait":   {wait: "&wait=1.5s"},
		"a long queue":       {wait: "&wait=1.5s", busy: 4 * time.Minute},
		"too long a queue":   {wait: "&wait=1.5s", busy: 5 * time.Minute, warning: gaveUp},
		"a short wait":       {wait: "&wait=1.4s", busy: time.Minute, warning: kueueWarning},
		"another controller": {agent: "manager/v0.0.0", wait: "&wait=1.5s", busy: time.Minute, warning: gaveUp},
	} {
		inBubble(t, "succeed after 5m", func(t *testing.T, b bubbled) {
			b.create("long", "completions: 2,")
			b.create("first", "")
			b.create("next", "suspend: true,")
			b.connect(cmp.Or(test.agent, kueueAgent))
			lateness := make(chan time.Duration, 1)
			var once sync.Once
			b.watch(jobsPath, func(j *batchv1.Job) {
				if j.Name != "first" || j.Status.CompletionTime == nil {
					return
				}
				once.Do(func() {
					time.Sleep(time.Second)
					for range test.busy / time.Second {
						b.send(http.MethodPost, "/api/v1/namespaces/default/configmaps", "{apiVersion: v1, kind: ConfigMap, metadata: {generateName: try-}}")
						time.Sleep(time.Second)
					}
					b.resume("next")
					now, _ := (&call{session: b.current.Load()}).now()
					lateness <- now.Time.Sub(j.Status.CompletionTime.Time)
				})
			})
			answer, _ := b.advance("until=done" + test.wait)
			if test.warning == "" {
				assert.Zero(t, <-lateness, name)
				assert.Empty(t, answer.Warnings, name)
				assert.Empty(t, answer.Unfinished, name)
				return
			}
			assert.Greater(t, <-lateness, time.Minute, name)
			if assert.Len(t, answer.Warnings, 1, name) {
				assert.Contains(t, answer.Warnings[0], test.warning, name)
			}
		})
	}
}

func TestKueueDoesNotSlowDownAnAdvance(t *testing.T) {
	const minutely = `{apiVersion: batch/v1, kind: CronJob, metadata: {name: tick}, spec: {schedule: "* * * * *",
  jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: i}]}}}}}}`
	advance := func(agent string) (answer timeResponse, took time.Duration) {
		inBubble(t, "succeed", func(_ *testing.T, b bubbled) {
			b.create("never-fits", "suspend: true,")
			b.send(http.MethodPost, "/apis/batch/v1/namespaces/default/cronjobs", minutely)
			b.connect(agent)
			b.watch(jobsPath, func(*batchv1.Job) {})
			answer, took = b.advance("for=1h")
		})
		return answer, took
	}
	without, usual := advance(kubectlAgent)
	with, took := advance(kueueAgent)
	assert.InDelta(t, usual, took, float64(50*time.Millisecond))
	assert.Regexp(t, "wait=100ms", without.Warnings)
	assert.Equal(t, []string{kueueWarning}, with.Warnings, "wait=100ms would not help")
}
