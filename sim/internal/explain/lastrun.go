package explain

import (
	"time"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/history"
)

// sayLastRun adds a warning if a Job completed only because its last container run was short. Under
// OnFailure, a Job with an active pod fails one second after its restarts reach the backoffLimit.
func (w *writer) sayLastRun() {
	if !w.EnforcesLimit || w.Job.Spec.Template.Spec.RestartPolicy != pod.RestartOnFailure {
		return
	}
	for _, p := range w.Pods {
		_, restarted := restartsUntil(p, p.Ended)
		lastRunWasShort := !restarted.IsZero() && p.Ended.Sub(restarted) <= time.Second
		if p.Status.Phase != pod.Succeeded || !lastRunWasShort {
			continue
		}
		var restarts int32
		for _, other := range w.Pods {
			hadEnded := !other.Ended.IsZero() && other.Ended.Before(restarted)
			wasActive := other.Stopping.IsZero() && !hadEnded
			if other == p || wasActive {
				n, _ := restartsUntil(other, restarted)
				restarts += n
			}
		}
		if limit := field.ValueOr(w.Job.SpecAt(p.Ended).BackoffLimit, 0); restarts >= limit {
			w.say("It completed only because the last run that its backoffLimit of %d allows took a second or less. "+
				"A real run of more than a second would fail the Job, even if that run succeeded", limit)
			w.Explanation.causes = append(w.Explanation.causes, "last run")
			return
		}
	}
}

// restartsUntil returns the number of a pod's container restarts up to t, and the time of the latest.
func restartsUntil(p *history.Pod, t time.Time) (total int32, latest time.Time) {
	for i := range p.Containers {
		var n int32
		for _, run := range p.Containers[i].Runs {
			if run.Number > 1 && !run.Started.After(t) {
				n, latest = run.Number-1, history.Later(latest, run.Started)
			}
		}
		total += n
	}
	return total, latest
}
