package simenv

import (
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/workload"
)

// These tests follow the section "Choosing the input" of docs/operators.md.

func TestTheLongestNames(t *testing.T) {
	k, err := kube.New(sim.Config{})
	require.NoError(t, err)
	batch := k.Clientset().BatchV1()
	create := func(kind, name string) (err error) {
		j := namedJob(name)
		switch kind {
		case "CronJob":
			spec := batchv1.CronJobSpec{Schedule: "@daily", JobTemplate: batchv1.JobTemplateSpec{Spec: j.Spec}}
			_, err = batch.CronJobs("default").Create(t.Context(), &batchv1.CronJob{ObjectMeta: j.ObjectMeta, Spec: spec}, metav1.CreateOptions{})
			return err
		case "Indexed":
			j.Spec.CompletionMode, j.Spec.Completions = new(batchv1.IndexedCompletion), new(int32(100))
		}
		_, err = batch.Jobs("default").Create(t.Context(), j, metav1.CreateOptions{})
		return err
	}
	for kind, length := range map[string]int{"Job": 63, "CronJob": 52, "Indexed": 63 - len("-99")} {
		name := strings.Repeat("a", length)
		assert.NoError(t, create(kind, name), kind)
		assert.True(t, apierrors.IsInvalid(create(kind, name+"a")), kind)
		assert.Equal(t, kind == "Indexed", apierrors.IsInvalid(create(kind, "a."+name[2:])), kind)
	}
}

// awaitsJob returns a test of a function that creates j, and waits for the Job with the given name.
func awaitsJob(j *batchv1.Job, name string) *Scenario {
	return function("succeed after 1m", func(r runner) error {
		_, err := r.jobs.Create(r.Context(), j, metav1.CreateOptions{})
		for done := false; !done && err == nil; {
			time.Sleep(time.Minute)
			var current *batchv1.Job
			if current, err = r.jobs.Get(r.Context(), name, metav1.GetOptions{}); err == nil {
				done, err = finished(current)
			}
		}
		return err
	}, "oom")
}

// awaitsMain returns a test of a function that creates j, and waits only for its first container.
func awaitsMain(j *batchv1.Job) *Scenario {
	return function("succeed after 1m", func(r runner) error {
		_, err := r.jobs.Create(r.Context(), j, metav1.CreateOptions{})
		require.NoError(r, err)
		for {
			time.Sleep(time.Minute)
			pods, err := r.pods.List(r.Context(), metav1.ListOptions{})
			require.NoError(r, err)
			for _, p := range pods.Items {
				if all := p.Status.ContainerStatuses; len(all) > 0 && all[0].State.Terminated != nil && all[0].State.Terminated.ExitCode == 0 {
					return nil
				}
			}
		}
	}, "oom")
}

// keepsJob returns a test of an operator that creates its Job whenever it finds none. The corrected operator stops
// once it has reported a result.
func keepsJob(ttl *int32, isCorrected bool) *Scenario {
	return reporting(func(k task) {
		report := sync.OnceFunc(func() { k.report("Done") })
		for ; k.ctx.Err() == nil; time.Sleep(recreateWindow - time.Minute) {
			j := taskJob("pay")
			j.Spec.TTLSecondsAfterFinished = ttl
			if apierrors.IsNotFound(k.Client.Get(k.ctx, client.ObjectKeyFromObject(j), j)) {
				k.create(j)
			}
			if done, _ := finished(j); done {
				report()
				if isCorrected {
					return
				}
			}
		}
	}, "ttl")
}

func TestAwkwardInputs(t *testing.T) {
	long := strings.Repeat("a", 63)
	proxied, withSidecar := namedJob("pay"), namedJob("pay")
	proxied.Spec.Template.Spec.Containers = append(proxied.Spec.Template.Spec.Containers, corev1.Container{Name: "proxy", Image: "proxy"})
	withSidecar.Spec.Template.Spec.InitContainers = []corev1.Container{{Name: "proxy", Image: "proxy", RestartPolicy: new(corev1.ContainerRestartPolicyAlways)}}
	operatorOf := func(j *batchv1.Job) *Scenario {
		return reporting(func(k task) { k.report(k.await(k.create(j.DeepCopy()), nil)) }, "pull")
	}
	for name, test := range map[string]struct {
		scenario          *Scenario
		proxyHangs, fails bool
		want              string // a pattern for the report; if it is empty, the report must have no warning
	}{
		"a suffix on a short name":     {scenario: awaitsJob(namedJob("pay-1"), "pay-1")},
		"a suffix on a long name":      {scenario: awaitsJob(namedJob(long+"-1"), long+"-1"), fails: true, want: "no Job, as in none"},
		"the longest name":             {scenario: awaitsJob(namedJob(long), long)},
		"a dot that is replaced once":  {scenario: awaitsJob(namedJob("a-b"), "a.b"), fails: true, want: `false failure, as in none`},
		"a proxy that exits":           {scenario: operatorOf(proxied)},
		"a proxy that hangs":           {scenario: operatorOf(proxied), proxyHangs: true, want: `none +1 +passes with a warning`},
		"a sidecar that hangs":         {scenario: operatorOf(withSidecar), proxyHangs: true},
		"only main, and a hung proxy":  {scenario: awaitsMain(proxied), proxyHangs: true, fails: true, want: "false success, as in none"},
		"only main, and a proxy":       {scenario: awaitsMain(proxied), fails: true, want: "false success, as in oom@"},
		"only main, and no proxy":      {scenario: awaitsMain(namedJob("pay"))},
		"only main, and a sidecar":     {scenario: awaitsMain(withSidecar), proxyHangs: true},
		"a repeat without a TTL":       {scenario: keepsJob(nil, false), want: "passes with a warning"},
		"its correction without a TTL": {scenario: keepsJob(nil, true), want: "passes with a warning"},
		"a repeat with a TTL":          {scenario: keepsJob(new(int32(7200)), false), fails: true, want: "Job created again"},
		"its correction with a TTL":    {scenario: keepsJob(new(int32(7200)), true), want: "none failed"},
	} {
		t.Run(name, func(t *testing.T) {
			s := test.scenario
			if test.proxyHangs {
				s.Config.Workload = workload.PerContainer(map[string]workload.Workload{"proxy": workload.Hang()}).Else(workload.MustParseRun("succeed after 10m"))
			}
			report, failed, err := s.explore(t)
			require.NoError(t, err)
			assert.Equal(t, test.fails, failed, report)
			assert.Regexp(t, test.want, report)
			if test.want == "" {
				assert.NotRegexp(t, "[Ww]arning", report)
			}
		})
	}
}
