package verdicts

import (
	"context"
	"encoding/json"
	"errors"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/jobsim/jobsim/sim/kube/simenv"
)

// A cleanup is a request that removes a Job or its pods.
type cleanup func(context.Context, client.Client, *batchv1.Job) error

func deletesJob(options ...client.DeleteOption) cleanup {
	return func(ctx context.Context, c client.Client, j *batchv1.Job) error {
		return client.IgnoreNotFound(c.Delete(ctx, j, options...))
	}
}

func deletesPods(ctx context.Context, c client.Client, j *batchv1.Job) error {
	return c.DeleteAllOf(ctx, &corev1.Pod{}, client.InNamespace(j.Namespace), client.MatchingLabels{batchv1.JobNameLabel: j.Name})
}

// cleansUp returns a search of a function that runs a Job, and then sends the requests until one fails.
func cleansUp(only string, requests ...cleanup) operator {
	run := func(t testing.TB, c *simenv.Case) error {
		j := new(round).newJob("a")
		result := runJob(t.Context(), c.Client, j)
		for _, send := range requests {
			if err := send(t.Context(), c.Client, j); err != nil {
				return errors.Join(result, err)
			}
		}
		return result
	}
	return operator{only: only, with: func(s *simenv.Scenario) { *s = simenv.Scenario{Config: s.Config, Search: s.Search, Run: run} }}
}

func TestFunctionThatLeavesPodsBehind(t *testing.T) {
	search(t, "bug/no-policy", "pods left behind, as in none.*Use the policy Background", cleansUp("fail-always", deletesJob()))
	search(t, "bug/only-after-a-failure", "pods left behind, as in fail-always", cleansUp("fail-always", func(ctx context.Context, c client.Client, j *batchv1.Job) error {
		if phaseOf(j) == done {
			return nil
		}
		return c.Delete(ctx, j)
	}))
	for _, policy := range []client.PropagationPolicy{"Background", "Foreground", "Orphan"} {
		search(t, "fixed/"+string(policy), "", cleansUp("fail-always", deletesJob(policy)))
	}
	orphanDependents := func(ctx context.Context, c client.Client, j *batchv1.Job) error {
		options := new(metav1.DeleteOptions)
		if err := json.Unmarshal([]byte(`{"orphanDependents": true}`), options); err != nil {
			return err
		}
		return c.Delete(ctx, j, &client.DeleteOptions{Raw: options})
	}
	search(t, "fixed/orphan-dependents", "", cleansUp("fail-always", orphanDependents))
	search(t, "fixed/pods-first", "", cleansUp("fail-always", deletesPods, deletesJob()))
	search(t, "fixed/pods-afterwards", "", cleansUp("fail-always", deletesJob(), deletesPods))
	search(t, "warned/fails-in-between", "none failed.*its pods remain", cleansUp("write-fails", deletesJob(), deletesPods))
}

func TestOperatorWithoutResultThatLeavesPodsBehind(t *testing.T) {
	deletes := func(options ...client.DeleteOption) operator {
		after := func(r *round) { try(deletesJob(options...)(r.ctx, r.Client, r.newJob("a"))) }
		return operator{only: "write-fails@delete/jobs/a", step: sound, after: after, with: withoutResult}
	}
	search(t, "bug/no-policy", "pods left behind", deletes())
	search(t, "fixed/background", "", deletes(client.PropagationPolicy("Background")))
}
