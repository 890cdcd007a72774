package verdicts

import (
	"testing"

	"github.com/stretchr/testify/assert"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/jobsim/jobsim/sim/kube/simenv"
	"github.com/jobsim/jobsim/sim/workload"
)

func ignoresSecond(r *round) string {
	a := r.run("a")
	r.run("b")
	return a
}

func needsBoth(r *round) string { return both(r.run("a"), r.run("b")) }

// secondDoes returns a workload in which Job b follows the script, and other Jobs succeed after a minute.
func secondDoes(script string) workload.Workload {
	return &workload.Script{Rules: []workload.ScriptRule{{Job: "b", Run: workload.MustParseRun(script)}, {Run: workload.MustParseRun("succeed after 1m")}}}
}

func TestSuccessNeedsEachJob(t *testing.T) {
	const advice = "neither Job b .*If some Jobs are optional, set Scenario.AnyJob"
	anyJob := func(s *simenv.Scenario) { s.AnyJob = true }
	search(t, "bug/ignores-second", advice, operator{only: "fail-always", step: ignoresSecond})
	search(t, "bug/ignores-a-longer-job", "as in none.*"+advice, operator{only: "fail-always", step: ignoresSecond, work: secondDoes("succeed after 5m")})
	search(t, "bug/first-wins", advice, operator{only: "pull", step: firstWins})
	for _, report := range []string{
		search(t, "fixed/needs-both", "", operator{only: "fail-always", step: needsBoth}),
		search(t, "fixed/first-wins", "none failed", operator{only: "pull", step: firstWins, with: anyJob}),
		search(t, "fixed/optional-second", "none failed", operator{only: "fail-always", step: optionalSecond, with: anyJob}),
	} {
		assert.NotContains(t, report, "There are several Jobs")
	}
	search(t, "fixed/second-always-fails", "none failed", operator{only: "pull", step: ignoresSecond, work: secondDoes("fail")})
	search(t, "bug/both-fields", "AnyJob together with AllJobs", operator{step: needsBoth, with: func(s *simenv.Scenario) { s.AnyJob, s.AllJobs = true, true }})
	search(t, "bug/no-result", "AnyJob applies only", operator{step: needsBoth, with: func(s *simenv.Scenario) { s.AnyJob, s.Result = true, nil }})
}

func TestJobAfterTheFirstReportIsNotNeeded(t *testing.T) {
	o := operator{only: "fail-always", step: sound, after: func(r *round) { r.run("b") }}
	search(t, "fixed/by-default", "none failed.*set Scenario.AllJobs", o)
	search(t, "bug/all-jobs", "neither Job b ", o.and(func(s *simenv.Scenario) { s.AllJobs = true }))
}

// The first result needs two Jobs, but an edit may come before both have succeeded.
func TestEditMayReplaceAnyJob(t *testing.T) {
	report := search(t, "fixed/edit", "none failed", operator{only: "fail-always", with: edited, step: func(r *round) string {
		if r.Data["job"] == "" {
			return both(r.run("a"), r.run("c"))
		}
		return runsB(r)
	}})
	assert.NotContains(t, report, "AllJobs")
}

// Job b belongs to the resource "other", whose result the test does not read.
func TestJobOfAnotherResourceIsNotNeeded(t *testing.T) {
	ownedBy := func(ownerOfB string) operator {
		return operator{only: "fail-always", step: ignoresSecond,
			job: func(j *batchv1.Job) {
				owner := map[string]string{"a": "task", "b": ownerOfB}[j.Name]
				j.OwnerReferences = []metav1.OwnerReference{{APIVersion: "v1", Kind: "ConfigMap", Name: owner, UID: types.UID(owner), Controller: new(true)}}
			},
			with: func(s *simenv.Scenario) {
				s.Create = func(t testing.TB, c *simenv.Case) {
					for _, name := range []string{"other", "task"} {
						exitOn(t, c.Cluster.Tracker().Add(&corev1.ConfigMap{
							ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: name, UID: types.UID(name)}, Data: map[string]string{"phase": "New"},
						}))
					}
				}
			},
		}
	}
	search(t, "fixed/another-owner", "none failed", ownedBy("other"))
	search(t, "bug/the-same-owner", "neither Job b ", ownedBy("task"))
}

func TestFalseSuccessNamesTheRightOneOfEqualJobs(t *testing.T) {
	equal := func(j *batchv1.Job) {
		j.Spec.Template.Spec.Containers[0].Args = nil
		j.Spec.TTLSecondsAfterFinished = new(int32(0))
	}
	trustsGoneJobs := func(r *round) string { return both(r.once("a", done), r.once("b", done)) }
	report := search(t, "bug/gone", "neither Job a ", operator{only: "fail-always@0s:job=a", job: equal, step: trustsGoneJobs})
	assert.NotContains(t, report, "AnyJob", "that field would hide the bug")

	equalSpec := func(j *batchv1.Job) { j.Spec.Template.Spec.Containers[0].Args = nil }
	ignoresFirst := func(r *round) string { r.run("a"); return r.run("b") }
	search(t, "bug/ignores-first", "neither Job a ", operator{only: "fail-always", job: equalSpec, step: ignoresFirst})
	search(t, "bug/ignores-second", "neither Job b ", operator{only: "fail-always", job: equalSpec, step: ignoresSecond})
	search(t, "fixed/needs-both", "", operator{only: "fail-always", job: equalSpec, step: needsBoth})
}
