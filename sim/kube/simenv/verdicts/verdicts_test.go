package verdicts

import (
	"fmt"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/jobsim/jobsim/sim/kube/simenv"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestTTL(t *testing.T) {
	recreates := func(r *round) string { return r.ensure("a") }
	waits := func(r *round) string { return r.once("a", running) }
	search(t, "fixed/recreates-no-ttl", "created again.*no TTL of its own", operator{only: "ttl", step: recreates})
	search(t, "fixed/recreates-15m", "created again.*own TTL of 15m", operator{only: "ttl", step: recreates, job: ttl(15 * time.Minute)})
	search(t, "fixed/recreates-18m", "only a warning", operator{only: "ttl", step: recreates, job: ttl(18 * time.Minute)})
	search(t, "fixed/waits-1h", "reports no result.*only a warning", operator{only: "ttl", step: waits, job: ttl(time.Hour)})
	search(t, "fixed/sound-1m", "", operator{only: "ttl", step: sound, job: ttl(time.Minute)})
	search(t, "bug/recreates-5m", "Job created again.*own TTL is 5m", operator{only: "ttl", step: recreates, job: ttl(5 * time.Minute)})
	search(t, "bug/reads-directly", "Job created again", operator{only: "ttl", step: recreates, job: ttl(time.Minute), direct: true})
	search(t, "fixed/reads-directly", "", operator{only: "ttl", step: sound, job: ttl(time.Minute), direct: true})
	search(t, "bug/waits-10m", "never reports, as in ttl@0s.operator-down", operator{only: "ttl", step: waits, job: ttl(10 * time.Minute)})
	// An operator in Start cannot be taken down.
	inStart := func(s *simenv.Scenario) {
		operator, create := s.Operator, s.Create
		s.Operator, s.Create = nil, nil
		s.Start = func(t testing.TB, c *simenv.Case) { go operator(t, c); create(t, c) }
	}
	search(t, "fixed/start-waits-1h", "only a warning", operator{only: "ttl", step: waits, job: ttl(time.Hour), with: inStart})
	search(t, "bug/start-waits-10m", "never reports", operator{only: "ttl", step: waits, job: ttl(10 * time.Minute), with: inStart})
	search(t, "bug/without-result", "Job created again", operator{only: "ttl", step: recreates, with: func(s *simenv.Scenario) { s.Result = nil }})
	// After a restart, this operator ignores whatever exists already.
	search(t, "bug/updates-only", "never reports, as in ttl@0s.operator-down",
		operator{only: "ttl", step: waits, events: predicate.Funcs{CreateFunc: func(e event.CreateEvent) bool {
			return time.Since(e.Object.GetCreationTimestamp().Time) < time.Minute
		}}})
	search(t, "bug/panics", "panic, as in", operator{only: "ttl", step: func(r *round) string {
		phase := r.run("a")
		r.Data["job"] = r.get("a").Name
		return phase
	}})
}

func TestSuspend(t *testing.T) {
	onSuspended := func(react func(*batchv1.Job) string) func(*round) string {
		return func(r *round) string {
			if j := r.get("a"); j != nil && len(j.Status.Conditions) > 0 && j.Status.Conditions[0].Type == batchv1.JobSuspended {
				return react(j)
			}
			return r.run("a")
		}
	}
	givesUp := onSuspended(func(*batchv1.Job) string { return failed })
	kueue := func(j *batchv1.Job) { j.Labels = map[string]string{"kueue.x-k8s.io/queue-name": "team"} }
	search(t, "fixed/gives-up", "only a warning", operator{only: "suspend@30s", step: givesUp})
	search(t, "fixed/sound-kueue", "", operator{only: "suspend@30s", step: sound, job: kueue})
	search(t, "bug/kueue", "false failure", operator{only: "suspend@30s", step: givesUp, job: kueue})
	search(t, "bug/success", "false success", operator{only: "suspend@30s", step: onSuspended(func(*batchv1.Job) string { return done })})
	search(t, "bug/failure-then-success", "false success", operator{only: "suspend@30s", step: givesUp, after: func(r *round) { r.Data["phase"] = done }})
	search(t, "bug/panics", "panic, as in",
		operator{only: "suspend@30s", step: onSuspended(func(j *batchv1.Job) string { return j.Status.CompletionTime.Time.String() })})
	const labeledWarning = "the test fails.*The case also has this warning:\n[^\n]*reported the failure.*This is only a warning"
	search(t, "bug/assertion", labeledWarning, operator{only: "suspend@30s", step: givesUp, with: func(s *simenv.Scenario) {
		s.Check = func(t testing.TB, c *simenv.Case) {
			_, err := s.Result(t.Context(), c.Client)
			exitOn(t, err)
		}
	}})
}

func TestExit(t *testing.T) {
	const fails, timesOut = "write-fails@create/secrets/certificate", "write-timeout@create/secrets/certificate"
	register := func(t testing.TB, c client.Client) error {
		return c.Create(t.Context(), &corev1.Secret{ObjectMeta: meta("certificate")})
	}
	search(t, "fixed/at-start", "", operator{only: timesOut, step: sound, setup: func(t testing.TB, c client.Client) {
		exitOn(t, client.IgnoreAlreadyExists(register(t, c)))
	}})
	search(t, "bug/never-starts-again", "already exists.*was started again", operator{only: timesOut, step: sound, setup: func(t testing.TB, c client.Client) {
		exitOn(t, register(t, c))
	}})
	search(t, "bug/only-logs-the-error", "not found", operator{only: fails, step: sound, setup: func(t testing.TB, c client.Client) {
		t.Log("registered:", register(t, c))
		exitOn(t, c.Get(t.Context(), key("certificate"), new(corev1.Secret)))
	}})
	search(t, "bug/panics", "panic: Internal error", operator{only: fails, step: sound, setup: func(t testing.TB, c client.Client) {
		utilruntime.Must(register(t, c))
	}})
	search(t, "bug/assertion", "the test fails", operator{only: fails, step: sound, setup: func(t testing.TB, c client.Client) {
		assert.NoError(t, register(t, c))
	}})
	search(t, "bug/forgets-the-job", "never reports", operator{only: "write-fails@create/jobs/a", step: func(r *round) string {
		if r.Data["phase"] == "New" {
			r.Data["phase"] = running
			try(r.Client.Update(r.ctx, &r.ConfigMap))
			if err := r.Client.Create(r.ctx, r.newJob("a")); err != nil {
				time.Sleep(time.Second)
				r.exit(err)
			}
		}
		return phaseOf(r.get("a"))
	}})
}

// scan returns a step that runs the named Job, and then needs its succeeded pod.
func scan(name string, readsLog bool) func(*round) string {
	return func(r *round) string {
		if phase := r.run(name); phase != done {
			return phase
		}
		for _, p := range r.pods(r.Client, name) {
			if p.Status.Phase == corev1.PodSucceeded {
				if readsLog {
					r.readLog(p)
				}
				return done
			}
		}
		return failed
	}
}

func TestLostPod(t *testing.T) {
	const succeedsAndGoes = "delete@59s+ignore-sigterm"
	search(t, "fixed/needs-the-log", "", operator{only: succeedsAndGoes, step: scan("a", true)})
	search(t, "bug/needs-no-log", "false failure", operator{only: succeedsAndGoes, step: scan("a", false)})
	ignoresReplacement := func(r *round) string {
		phase := scan("a", true)(r)
		if phase == done && r.get("a").Status.Failed > 0 {
			return failed
		}
		return phase
	}
	search(t, "bug/ignores-the-replacement", "false failure", operator{only: "delete@1s", step: ignoresReplacement})
	// The deleted pod succeeds after the Job controller has replaced it.
	search(t, "bug/ignores-the-second-success", "false failure", operator{only: "delete@45s+ignore-sigterm", step: ignoresReplacement})
}

func TestResultGoes(t *testing.T) {
	deletesTask := func(r *round) {
		if r.finishedFor(10 * time.Minute) {
			r.remove(&r.ConfigMap)
		}
	}
	resets := func(d time.Duration, o client.Object) func(*round) {
		return func(r *round) {
			if r.Data["phase"] != "" && r.finishedFor(d) {
				r.remove(o)
				r.Data["phase"] = ""
			}
		}
	}
	job := &batchv1.Job{ObjectMeta: meta("a")}
	search(t, "fixed/deletes-the-resource", "", operator{only: "pull", step: sound, after: deletesTask})
	search(t, "fixed/deletes-the-job", "result disappeared after .* configmaps/task still exists",
		operator{only: "fail-always", step: sound, after: resets(10*time.Minute, job)})
	search(t, "fixed/resets-first", "result disappeared", operator{only: "pull", step: sound, after: func(r *round) {
		if r.Data["phase"] == "" {
			r.remove(job)
		} else if r.finishedFor(10 * time.Minute) {
			r.Data["phase"] = ""
		}
	}})
	search(t, "bug/cleans-up-after-the-loss", "never reports", operator{only: "pull", step: sound, after: func(r *round) {
		if r.Data["phase"] = ""; r.finishedFor(10 * time.Minute) {
			r.remove(job)
		}
	}})
	search(t, "bug/at-once", "never reports", operator{only: "fail", step: sound, after: resets(time.Minute, job)})
	search(t, "bug/deletes-something-else", "never reports",
		operator{only: "fail", step: sound, after: resets(10*time.Minute, &corev1.Secret{ObjectMeta: meta("token")}),
			setup: func(t testing.TB, c client.Client) {
				exitOn(t, c.Create(t.Context(), &corev1.Secret{ObjectMeta: meta("token")}))
			}})
	search(t, "bug/cluster-deletes-the-job", "never reports", operator{only: "fail", step: sound, job: ttl(10 * time.Minute), after: func(r *round) {
		r.Data["phase"] = phaseOf(r.get("a"))
	}})
	search(t, "bug/second-run-hangs", "never reports", operator{only: "fail", step: sound, after: func(r *round) {
		if r.Data["phase"] == "" {
			r.ensure("b")
		}
		resets(10*time.Minute, job)(r)
	}})
}

func TestImage(t *testing.T) {
	withInit := func(j *batchv1.Job) {
		j.Spec.Template.Spec.InitContainers = []corev1.Container{{Name: "prepare", Image: "tools:1"}}
	}
	onBackOff := func(phase string) func(*round) string {
		return func(r *round) string {
			for _, p := range r.pods(r.cache, "a") {
				for _, s := range p.Status.ContainerStatuses {
					if s.State.Waiting != nil && s.State.Waiting.Reason == "ImagePullBackOff" {
						return phase
					}
				}
			}
			return r.run("a")
		}
	}
	search(t, "bug/behind-init", "false success, as in bad-main-image",
		operator{only: "bad-image bad-main-image", onPods: true, step: onBackOff(done), job: withInit})
	search(t, "fixed/behind-init", "leaves the stuck Job a running", operator{only: "bad-main-image", onPods: true, step: onBackOff(failed), job: withInit})
	search(t, "bug/short-outage", "false failure", operator{only: "pull", onPods: true, step: onBackOff(failed)})
}

func TestLongTimeout(t *testing.T) {
	after3h := func(phase string) func(*round) string {
		return func(r *round) string {
			r.again = time.Hour
			if j := r.get("a"); j != nil && time.Since(j.CreationTimestamp.Time) >= 3*time.Hour {
				return phase
			}
			return r.run("a")
		}
	}
	waits := func(s *simenv.Scenario) { s.For = 4 * time.Hour }
	search(t, "fixed/not-awaited", "got stuck.*longer timeout, set Scenario.For", operator{only: "bad-image@0s", step: after3h(failed)})
	search(t, "fixed/awaited", "has reported its result", operator{only: "bad-image@0s", step: after3h(failed), with: waits})
	search(t, "bug/success", "false success", operator{only: "bad-image@0s", step: after3h(done), with: waits})
}

// A deleted pod that stops slowly becomes Failed and goes in one instant.
func TestOrder(t *testing.T) {
	slow := workload.IgnoreTerm(workload.MustParseRun("succeed after 10m"))
	follow := func(ifFailed, ifVanished string) func(*round) string {
		return func(r *round) string {
			before := r.Data["pod"]
			delete(r.Data, "pod")
			for _, p := range r.pods(r.cache, "a") {
				if p.DeletionTimestamp != nil && len(p.Finalizers) == 0 && time.Since(p.CreationTimestamp.Time) < 9*time.Minute {
					r.Data["pod"] = string(p.Status.Phase)
				}
			}
			if before == "Running" && r.Data["pod"] == "Failed" {
				return ifFailed
			} else if before == "Running" && r.Data["pod"] == "" {
				return ifVanished
			}
			return r.run("a")
		}
	}
	search(t, "bug/sees-the-failure", "false failure, as in delete@[^+]+(.ignore-sigterm)?\\n",
		operator{only: "delete@1s", work: slow, onPods: true, step: follow(failed, running)})
	report := search(t, "bug/misses-the-failure", "false success, as in delete@\\S+.missed-pod-end\\n",
		operator{only: "delete", work: slow, onPods: true, step: follow(running, done)})
	search(t, "fixed/waits", "", operator{only: "delete@1s+missed-pod-end", work: slow, onPods: true, step: follow(running, running)})

	// The printed case replays the order that has failed, and the case without its last word replays the other order.
	if printed := regexp.MustCompile(`(-jobsim.case=\S+)\+missed-pod-end`).FindStringSubmatch(report); printed != nil {
		assert.Regexp(t, `Case \S+missed-pod-end fails`, runChild(t, "TestOrder/bug/misses", printed[0]))
		assert.Contains(t, runChild(t, "TestOrder/bug/misses", printed[1]), "which passes")
	}
}

func TestWarnings(t *testing.T) {
	conflict := func(repeats bool) func(*round) string {
		return func(r *round) string {
			if r.Data["phase"] == "New" {
				note := &corev1.Secret{ObjectMeta: meta("note")}
				try(r.Client.Create(r.ctx, note))
				stale := note.DeepCopy()
				note.Labels = map[string]string{"step": "1"}
				try(r.Client.Update(r.ctx, note))
				stale.Labels = map[string]string{"step": "2"}
				utilruntime.HandleError(fmt.Errorf("saving the note: %w", r.Client.Update(r.ctx, stale)))
				if repeats {
					note.Labels = stale.Labels
					try(r.Client.Update(r.ctx, note))
				}
			}
			return r.run("a")
		}
	}
	search(t, "quiet/conflict", "", operator{only: "pull", step: conflict(true)})
	search(t, "warns/conflict", "reported an error", operator{only: "pull", step: conflict(false)})
	// The write from the stale cache is refused, and the next round has nothing left to write.
	search(t, "quiet/stale-cache", "", operator{only: "stale-cache", step: sound, after: func(r *round) {
		if j := new(batchv1.Job); r.cache.Get(r.ctx, key("a"), j) == nil && j.Labels["seen"] == "" {
			j.Labels["seen"] = "yes"
			r.again = 1500 * time.Millisecond
			utilruntime.HandleError(r.Client.Update(r.ctx, j))
		}
	}})
	node := func(last bool) func(*round) string {
		return func(r *round) string {
			for i, p := range r.pods(r.Client, "a") {
				if r.Data["node"] = p.Spec.NodeName; i > 0 && !last {
					r.Data["node"] = ""
				}
			}
			return r.run("a")
		}
	}
	search(t, "quiet/node", "", operator{only: "evict@30s", step: node(true)})
	search(t, "warns/node", "end state differs", operator{only: "evict@30s", step: node(false)})
}

func firstWins(r *round) string {
	if a, b := r.run("a"), r.run("b"); a != done && b != done {
		return both(a, b)
	}
	return done
}

func optionalSecond(r *round) string {
	phase := r.run("a")
	if phase == done && r.run("b") == running {
		return running
	}
	return phase
}

func TestAllJobs(t *testing.T) {
	all := func(s *simenv.Scenario) { s.AllJobs = true }
	retries := func(ofA, ofB string) func(*round) string {
		return func(r *round) string {
			a, b := r.run("a"), r.run("b")
			if a == failed {
				a = r.run(ofA)
			}
			if b == failed {
				b = r.run(ofB)
			}
			return both(a, b)
		}
	}
	search(t, "bug/first-wins", "false success", operator{only: "pull@0s:job=b", with: all, step: firstWins})
	search(t, "bug/ignores-second", "neither Job b ", operator{only: "fail-always", with: all, step: optionalSecond})
	search(t, "bug/ignores-a-slow-job", "neither Job b ", operator{only: "pull", with: all, step: func(r *round) string {
		a, b := r.run("a"), r.run("b")
		if j := r.get("b"); b != running || j.Status.Failed > 0 {
			return both(a, b)
		}
		return a
	}})
	search(t, "bug/retries-the-wrong-job", "neither Job b ", operator{with: all, only: "fail-always", step: retries("a-2", "a-2")})
	search(t, "fixed/retries", "none failed", operator{only: "fail-always", with: all, step: retries("a-2", "b-2")})
	search(t, "fixed/retry-differs", "none failed", operator{with: all, only: "fail-always", step: retries("a-2", "b-2"), job: func(j *batchv1.Job) {
		j.Spec.Template.Spec.Containers[0].Env = []corev1.EnvVar{{Name: "ATTEMPT", Value: j.Name}}
	}})
	search(t, "fixed/undisturbed-retry", "none failed", operator{with: all, only: "fail-always", step: retries("a-2", "b-2"),
		work: &workload.Script{Rules: []workload.ScriptRule{{Job: "a", Run: workload.Fail()}, {Run: workload.MustParseRun("succeed after 1m")}}}})
}

func TestSkip(t *testing.T) {
	skipping := func(names ...string) operator {
		return operator{only: "ttl pull", step: func(r *round) string { return r.ensure("a") }, job: ttl(time.Minute),
			with: func(s *simenv.Scenario) { s.Search.Skip = names }}
	}
	search(t, "fixed/ttl", "Search.Skip left out ttl and lose-node", skipping("ttl", "lose-node"))
	search(t, "bug/another", "set Search.Skip to ..string.\"lose-node\", \"ttl\".", skipping("lose-node"))
	search(t, "bug/misspelled", `Search.Skip: unknown failure "loose-node"`, skipping("ttl", "loose-node"))
}
