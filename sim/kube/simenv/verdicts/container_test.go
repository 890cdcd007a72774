package verdicts

import (
	"errors"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/jobsim/jobsim/sim/kube/simenv"
	"github.com/jobsim/jobsim/sim/workload"
)

// This file tests code that waits for the container main, and then deletes the Job with its proxy.

var hangingProxy = workload.PerContainer(map[string]workload.Workload{"proxy": workload.Hang()}).Else(workload.MustParseRun("succeed after 1m"))

func withProxy(j *batchv1.Job) {
	j.Spec.BackoffLimit, j.Spec.ActiveDeadlineSeconds = new(int32(0)), new(int64(600))
	p := &j.Spec.Template.Spec
	p.Containers = append(p.Containers, corev1.Container{Name: "proxy", Image: "proxy:1"})
}

// exitCodes returns the exit codes of the container main in the pods.
func exitCodes(pods []corev1.Pod) (codes []int32) {
	for _, p := range pods {
		for _, s := range p.Status.ContainerStatuses {
			if s.Name == "main" && s.State.Terminated != nil {
				codes = append(codes, s.State.Terminated.ExitCode)
			}
		}
	}
	return codes
}

// A mainWaiter is such a function.
type mainWaiter struct {
	container       string // for the Scenario
	only            string
	work            workload.Workload
	ignoresExitCode bool
	needsPod        bool // the function overlooks a complete Job whose pod is gone
}

func (w mainWaiter) run(t testing.TB, c *simenv.Case) error {
	ctx := t.Context()
	j := new(round).newJob("a")
	withProxy(j)
	if err := c.Client.Create(ctx, j); err != nil {
		return err
	}
	defer func() { _ = c.Client.Delete(ctx, j, client.PropagationPolicy("Background")) }()
	for {
		time.Sleep(50 * time.Second)
		var pods corev1.PodList
		if c.Client.List(ctx, &pods) != nil {
			continue
		}
		if codes := exitCodes(pods.Items); len(codes) > 0 {
			if codes[0] != 0 && !w.ignoresExitCode {
				return errors.New("main failed")
			}
			return nil
		}
		if err := c.Client.Get(ctx, key("a"), j); apierrors.IsNotFound(err) || phaseOf(j) == failed {
			return errors.New("the Job has failed or is gone")
		}
		if phaseOf(j) == done && !w.needsPod {
			return nil
		}
	}
}

func (w mainWaiter) operator() operator {
	return operator{only: w.only, work: w.work, with: func(s *simenv.Scenario) {
		*s = simenv.Scenario{Config: s.Config, Search: s.Search, Run: w.run, Container: w.container}
		s.Check = func(t testing.TB, c *simenv.Case) {
			if c.Err == nil && c.Jobs()[0].Status != "Complete" {
				t.Error("the Job is", c.Jobs()[0].Status)
			}
		}
	}}
}

func TestFunctionThatWaitsForOneContainer(t *testing.T) {
	const advice = "false success.*name that container in Scenario.Container"
	search(t, "bug/unnamed", advice, mainWaiter{only: "fail-always", work: hangingProxy}.operator())
	search(t, "bug/unnamed-beside-a-proxy-that-exits", advice, mainWaiter{only: "fail-always"}.operator())
	search(t, "fixed/named", "", mainWaiter{container: "main", only: "fail-always ttl", work: hangingProxy}.operator())
	search(t, "fixed/killed", "", mainWaiter{container: "main", only: "oom@30s", work: hangingProxy}.operator())
	search(t, "fixed/beside-a-proxy-that-exits", "", mainWaiter{container: "main", only: "fail-always"}.operator())
	search(t, "bug/ignores-the-exit-code", "false success, as in fail-always",
		mainWaiter{container: "main", only: "fail-always", work: hangingProxy, ignoresExitCode: true}.operator())
	const succeedsAndGoes = "delete@1m2s+ignore-sigterm"
	search(t, "bug/needs-the-pod", "never returns", mainWaiter{container: "main", only: succeedsAndGoes, needsPod: true}.operator())
	search(t, "fixed/also-reads-the-job", "", mainWaiter{container: "main", only: succeedsAndGoes}.operator())
	search(t, "bug/names-the-proxy", "false success, as in none", mainWaiter{container: "proxy", only: "oom", work: hangingProxy}.operator())
	search(t, "bug/misspelt", `Container is "mian", but no Job has such a container, only main and proxy`, mainWaiter{container: "mian", only: "oom"}.operator())
}

func TestOperatorThatWaitsForOneContainer(t *testing.T) {
	// awaits returns an operator whose Job needs two pods. It runs that number of them, and then reports success.
	awaits := func(pods int) operator {
		o := operator{only: "fail-always", onPods: true, work: hangingProxy, with: func(s *simenv.Scenario) { s.Container = "main" }}
		o.job = func(j *batchv1.Job) {
			withProxy(j)
			j.Spec.Completions, j.Spec.Parallelism, j.Spec.CompletionMode = new(int32(2)), new(int32(pods)), new(batchv1.IndexedCompletion)
		}
		o.step = func(r *round) string {
			succeeded := 0
			for _, code := range exitCodes(r.pods(r.Client, "a")) {
				if code != 0 {
					return failed
				}
				succeeded++
			}
			if succeeded >= pods {
				return done
			}
			return sound(r)
		}
		o.after = func(r *round) { r.remove(r.newJob("a")) }
		return o
	}
	search(t, "bug/one-pod", "false success, as in none", awaits(1))
	o := awaits(2)
	o.only = "fail-always@0s"
	search(t, "fixed/each-pod", "", o)

	o = awaits(2)
	o.step, o.after = sound, nil
	o.job = func(j *batchv1.Job) { withProxy(j); j.Spec.ActiveDeadlineSeconds = nil }
	search(t, "bug/waits-for-the-proxy", "never reports, as in none", o)
	search(t, "bug/no-result", "Container applies only", o.and(func(s *simenv.Scenario) { s.Container, s.Result = "main", nil }))
}
