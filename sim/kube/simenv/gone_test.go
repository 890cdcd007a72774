package simenv

import (
	"cmp"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const goneWarning = `(?s)ttl +1 +passes with a warning.*In the extra run ttl@0s\+fail-always@0s, the Job fails before it is deleted\. `

const goneFailure = `(?s)failed-job-gone +1 +false success, as in ttl@0s\+fail-always@0s\n.*`

// outcomeOf runs j, and returns its outcome. It returns ifGone if the Job vanishes.
func (k task) outcomeOf(j *batchv1.Job, ifGone error) error {
	for k.create(j); k.ctx.Err() == nil; {
		time.Sleep(25 * time.Second)
		if apierrors.IsNotFound(k.Client.Get(k.ctx, client.ObjectKeyFromObject(j), j)) {
			return ifGone
		}
		if done, err := finished(j); done {
			return err
		}
	}
	return k.ctx.Err()
}

// asFunction and asOperator return a search with ttl and fail-always, for a client that reports the result of work.
func asFunction(work func(task) error) *Scenario {
	s := function("succeed after 1m", nil, "ttl", "fail-always")
	s.Run = func(t testing.TB, c *Case) error { return work(task{c, t.Context()}) }
	return s
}

func asOperator(work func(task) error) *Scenario {
	return reporting(func(k task) {
		if work(k) == nil {
			k.report("Done")
		} else {
			k.report("Failed")
		}
	}, "ttl", "fail-always")
}

func TestAMissingJobIsNoSuccess(t *testing.T) {
	second := corev1.Container{Name: "second", Image: "second"}
	for shape, change := range map[string]func(*batchv1.Job){
		"no TTL":           func(*batchv1.Job) {},
		"a short TTL":      func(j *batchv1.Job) { j.Spec.TTLSecondsAfterFinished = new(int32(60)) },
		"a long TTL":       func(j *batchv1.Job) { j.Spec.TTLSecondsAfterFinished = new(int32(7200)) },
		"a generated name": func(j *batchv1.Job) { j.Name, j.GenerateName = "", "pay-" },
		"two completions":  func(j *batchv1.Job) { j.Spec.Completions = new(int32(2)) },
		"two pods at once": func(j *batchv1.Job) { j.Spec.Completions, j.Spec.Parallelism = new(int32(2)), new(int32(2)) },
		"restarts":         func(j *batchv1.Job) { j.Spec.Template.Spec.RestartPolicy = corev1.RestartPolicyOnFailure },
		"two containers": func(j *batchv1.Job) {
			j.Spec.Template.Spec.Containers = append(j.Spec.Template.Spec.Containers, second)
		},
		"an init container": func(j *batchv1.Job) { j.Spec.Template.Spec.InitContainers = []corev1.Container{second} },
	} {
		shaped := taskJob("pay")
		change(shaped)
		trusting := verdictTest{want: goneWarning + `[^\n]*but Job pay\S* had failed`}
		if shaped.Spec.TTLSecondsAfterFinished != nil {
			trusting = verdictTest{fails: true, want: goneFailure + `but Job pay had failed.*may have failed.*add "failed-job-gone" to Search.Skip`}
		}
		for ifGone, test := range map[error]verdictTest{nil: trusting, errBroken: {}} {
			work := func(k task) error {
				j := taskJob("pay")
				change(j)
				return k.outcomeOf(j, ifGone)
			}
			for _, s := range []*Scenario{asFunction(work), asOperator(work)} {
				test.scenario = s
				t.Run(fmt.Sprintf("%s/%s/%v", shape, s.client(), ifGone), test.run)
			}
		}
	}
}

// onDeletedFailure returns a test of a function that reads the outcome from the events of a watch. It calls react if
// its Job has failed and is gone.
func onDeletedFailure(react func()) *Scenario {
	return function("succeed after 1m", func(r runner) error {
		err := watchesOnce(r)
		if err != nil && apierrors.IsNotFound(onlyWaits(r)) {
			react()
		}
		return err
	}, "ttl", "fail-always")
}

func TestExtraRunForAMissingJob(t *testing.T) {
	const fails, passes = true, false
	trusting := func(change func(*Scenario)) *Scenario {
		s := asFunction(func(k task) error { return k.outcomeOf(taskJob("pay"), nil) })
		change(s)
		return s
	}
	createsItAgain := asFunction(func(k task) error {
		if err := k.outcomeOf(taskJob("pay"), errBroken); err != errBroken {
			return err
		}
		return k.outcomeOf(taskJob("pay"), errBroken)
	})
	trustsSecondJob := asFunction(func(k task) error {
		return cmp.Or(k.outcomeOf(taskJob("pay"), errBroken), k.outcomeOf(taskJob("mail"), nil))
	})
	for name, test := range map[string]verdictTest{
		"a replay":             {trusting(func(s *Scenario) { s.Search.Case = "ttl@0s" }), passes, goneWarning},
		"the combined case":    {trusting(func(s *Scenario) { s.Search.Case = "ttl@0s+fail-always@0s" }), fails, "false success"},
		"skipped fail-always":  {trusting(func(s *Scenario) { s.Search.Skip = []string{"fail-always"} }), passes, ""},
		"only ttl":             {trusting(func(s *Scenario) { s.Search.Disruptions = s.Search.Disruptions[:1] }), passes, ""},
		"the same cases":       {trusting(func(*Scenario) {}), passes, "Ran all 3 cases"},
		"a second Job":         {trustsSecondJob, passes, `extra run ttl@0s:job=mail\+fail-always@0s:job=mail,`},
		"a new Job":            {createsItAgain, passes, ""},
		"the deletion's event": {onDeletedFailure(func() {}), passes, ""},
		"an endless wait":      {onDeletedFailure(func() { select {} }), passes, goneWarning + "Run has not returned"},
		"a panic":              {onDeletedFailure(func() { panic("oops") }), passes, `Warning: An extra run of case ttl@0s\+fail-always@0s has failed: .*oops`},
	} {
		t.Run(name, test.run)
	}
}

func TestFailedJobThatItsTTLDeletes(t *testing.T) {
	const fails, passes = true, false
	expiring := func(name string) *batchv1.Job {
		j := taskJob(name)
		j.Spec.TTLSecondsAfterFinished = new(int32(600))
		return j
	}
	trusting := func(change func(*Scenario)) *Scenario {
		s := asFunction(func(k task) error { return k.outcomeOf(expiring("pay"), nil) })
		change(s)
		return s
	}
	onlySecondExpires := asFunction(func(k task) error {
		return cmp.Or(k.outcomeOf(taskJob("pay"), nil), k.outcomeOf(expiring("mail"), nil))
	})
	for name, test := range map[string]verdictTest{
		"the advice":   {trusting(func(*Scenario) {}), fails, `set Search.Skip to \[\]string\{"failed-job-gone"\}`},
		"accepted":     {trusting(func(s *Scenario) { s.Search.Skip = []string{failedJobGone} }), passes, `^[^W]*left out failed-job-gone[^W]*ttl +1 +passes\n[^W]*$`},
		"a replay":     {trusting(func(s *Scenario) { s.Search.Case = "ttl@0s+fail-always@0s" }), fails, `add "failed-job-gone" to Search.Skip`},
		"a second Job": {onlySecondExpires, fails, `failed-job-gone +1 +false success, as in ttl@0s:job=mail\+fail-always@0s:job=mail`},
	} {
		t.Run(name, test.run)
	}
}

func TestAHangAfterAMissingJobOnlyWarns(t *testing.T) {
	shortenStallLimit(t)
	output, err := childResult(t, onDeletedFailure(stopTime), "-test.v")
	assert.NoError(t, err, output)
	assert.Regexp(t, `(?s)Ran all 3 cases.*Warning: .* An extra run of case ttl@0s\+fail-always@0s hangs`, output)
}

func TestExtraRunEndsEndlessRetries(t *testing.T) {
	mostJobs := 0
	s := asOperator(func(k task) error {
		for jobs := 1; k.outcomeOf(taskJob("pay"), errBroken) != nil && k.ctx.Err() == nil; jobs++ {
			mostJobs = max(mostJobs, jobs)
			k.remove("pay", background)
		}
		return nil
	})
	verdictTest{scenario: s, want: "Warning 2 of 2"}.run(t)
	assert.Less(t, mostJobs, 2*maxExtraJobs)
}
