package forecast

import (
	"fmt"
	"slices"
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/internal/diagnosis"
	"github.com/jobsim/jobsim/sim/internal/history"
)

// This file describes a CronJob's present state and its next run. Its functions return phrases whose
// subject is the CronJob, such as "is suspended".

// forecastCronJob describes a CronJob's recent runs, and predicts the next.
func (s *simulator) forecastCronJob(cj *cronjob.CronJob) (CronJob, error) {
	all, unfinished := s.jobsOf(cj)
	seen := diagnosis.NewCronSnapshot(cj, all, s.events, s.now)
	s.crons[namespacedName{namespace: cj.Namespace, name: cj.Name}] = seen
	f := CronJob{
		Namespace: cj.Namespace,
		Name:      cj.Name,
		Cause:     causeOf(diagnosis.Finding{Cause: seen.Obstacle}),
		Runs:      runsOf(seen),
	}
	slot, err := s.nextRun(&f, seen, unfinished)
	if s.isFatal(err) {
		return CronJob{}, err
	}
	f.NotSimulated = firstLineOf(err)
	s.describeCronJob(&f, seen, slot, unfinished)
	return f, nil
}

// jobsOf returns all exported Jobs of a CronJob, and those that have not finished.
func (e *export) jobsOf(cj *cronjob.CronJob) (all []*job.Job, unfinished []*exportedJob) {
	for _, j := range e.controlled[namespacedName{namespace: cj.Namespace, name: cj.Name}] {
		if !j.belongsTo(cj) {
			continue
		}
		all = append(all, j.Job)
		if !j.Status.Finished() {
			unfinished = append(unfinished, j)
		}
	}
	return all, unfinished
}

// describeCronJob completes the prediction f with its explanation and next step, and records the
// CronJob's place in the text. slot is the scheduled time of its next Job.
func (s *simulator) describeCronJob(f *CronJob, seen *diagnosis.CronSnapshot, slot time.Time, unfinished []*exportedJob) {
	endIsUnknown := slices.ContainsFunc(unfinished, func(j *exportedJob) bool { return j.endIsUnknown() || j.hasLostPods() })
	past := s.describeRuns(seen)
	phrases := slices.Concat(
		s.describeObstacle(seen),
		past,
		s.describeNextRun(*f, seen, slot, endIsUnknown),
		s.describeUnexportedJobs(seen.CronJob),
	)
	f.Explanation = sentencesAbout("CronJob "+displayName(f.Namespace, f.Name), phrases)
	f.Explanation = append(f.Explanation, describeNotSimulated(f.NotSimulated)...)

	// The CronJob is on schedule if there is nothing to say but when its next Job starts.
	mayRunOnTime := !f.Skipped || endIsUnknown
	hasNextRun := !f.Scheduled.IsZero() && mayRunOnTime
	onSchedule := hasNextRun && len(f.Explanation) == 1
	p := place{rank: rankOfCronJob(seen, onSchedule), at: seen.Last, cause: causeKey(seen.Obstacle)}
	if p.rank == scheduled {
		p.brief = aside("next at " + s.clock(history.Earlier(f.Next, f.Scheduled)))
	}
	s.places[objectKey{kind: cronjob.Kind, namespace: f.Namespace, name: f.Name}] = p

	isInTrouble := p.rank == ongoing || p.rank == failed
	if isInTrouble || len(past) > 0 {
		f.NextStep = s.nextStep(f.Namespace, "cronjob", f.Name, nil, diagnosis.Finding{Cause: seen.Obstacle})
	}
}

// sentencesAbout makes a sentence of each phrase. The first sentence names the subject, and the others call it "It".
func sentencesAbout(subject string, phrases lines) (sentences []string) {
	subject = legible.Line(subject)
	for _, phrase := range phrases {
		sentences = append(sentences, subject+" "+phrase+".")
		subject = "It"
	}
	return sentences
}

// rankOfCronJob returns the rank of a CronJob. onSchedule is set if its next run is all that the text mentions.
func rankOfCronJob(seen *diagnosis.CronSnapshot, onSchedule bool) rank {
	var latest diagnosis.Run
	if n := len(seen.Runs); n > 0 {
		latest = seen.Runs[n-1]
	}
	latestFailed := latest.Outcome == string(job.Failed) || latest.Outcome == diagnosis.RunNoSuccess
	obstacle := seen.Obstacle.Kind
	switch {
	case obstacle == diagnosis.Suspended || obstacle == diagnosis.BeingDeleted: // that may be intended
		return notable
	case obstacle != "" || latest.Outcome == diagnosis.RunMissed:
		return ongoing
	case !seen.NoSuccessSince.IsZero():
		return failed
	case latestFailed && !latest.Exported: // an exported Job reports its own failure
		return failed
	case onSchedule:
		return scheduled
	}
	return notable
}

// describeObstacle says why a CronJob creates no Job, and since when.
func (s *simulator) describeObstacle(seen *diagnosis.CronSnapshot) (l lines) {
	switch c := seen.Obstacle; c.Kind {
	case diagnosis.BeingDeleted:
		l.add("is being deleted, so it has no next run")
	case diagnosis.Suspended:
		l.add("is suspended, so it has no next run")
	case diagnosis.InvalidSchedule:
		l.add("never runs: %s", whyScheduleIsInvalid(seen))
	case diagnosis.MissedDeadline:
		l.add("never runs: its startingDeadlineSeconds is 0, so every run is too late to start")
	case diagnosis.FailedCreate:
		l.add("cannot create Jobs (FailedCreate: %s)", c.Message)
	case diagnosis.HeldBack:
		l.add("is held back until its Job %s finishes or is deleted, because concurrencyPolicy is Forbid", c.Detail)
	case diagnosis.AwaitsNextSync:
		l.add("is overdue on its schedule %q, and the input does not say why. The controller may be down or blocked, the API server may refuse "+
			"its Jobs, the schedule may have been edited, or the export may be old", seen.Spec.Schedule)
	}
	if seen.Obstacle.Kind != "" || missedSeveralRuns(seen) {
		idleSince := seen.Last
		if idleSince.IsZero() {
			idleSince = seen.CreationTimestamp
		}
		l.add("has started no run for %s, since %s", s.since(idleSince), s.clock(idleSince))
	}
	if seen.OtherZone {
		l.add("last ran at %s, which is not on its schedule in UTC. Unless the schedule was edited, the controller uses another time zone, "+
			"and the next time is wrong", s.clock(seen.Last))
	}
	return l
}

// whyScheduleIsInvalid says what is wrong with a schedule that has no times.
func whyScheduleIsInvalid(seen *diagnosis.CronSnapshot) string {
	wasParsed := seen.Schedule.String() != ""
	if wasParsed && seen.Schedule.Never() {
		return fmt.Sprintf("its schedule is %q, and there is no such date", seen.Spec.Schedule)
	}
	return seen.Obstacle.Message
}

// missedSeveralRuns reports whether the CronJob missed at least its last two runs.
func missedSeveralRuns(seen *diagnosis.CronSnapshot) bool {
	n := len(seen.Runs)
	if n < 2 {
		return false
	}
	secondLast := seen.Runs[n-2] // if a run counts as missed, so do all later runs
	return secondLast.Outcome == diagnosis.RunMissed
}

// describeUnexportedJobs returns a phrase for each Job that a CronJob lists as active, but that is not in the input.
func (s *simulator) describeUnexportedJobs(cj *cronjob.CronJob) (l lines) {
	for _, ref := range cj.Status.Active {
		if !s.hasJob(cj.Namespace, ref.Name) {
			l.add("lists an active Job, %s, that is not in the input. The forecast assumes that it has ended; if not, concurrencyPolicy %s applies",
				ref.Name, cj.Spec.ConcurrencyPolicy)
		}
	}
	return l
}

// describeNextRun says when the CronJob creates its next Job, whose scheduled time is slot.
// endIsUnknown is set if the input does not show when its current Job ends.
func (s *simulator) describeNextRun(f CronJob, seen *diagnosis.CronSnapshot, slot time.Time, endIsUnknown bool) (l lines) {
	hasNextJob := !f.Next.IsZero()
	nextIsAhead := hasNextJob && f.Next.Sub(s.now) >= time.Minute
	knowsWhenObstacleEnds := nextIsAhead && !endIsUnknown
	if f.Cause != nil && !knowsWhenObstacleEnds {
		return nil
	}
	waitsForJob := seen.Spec.ConcurrencyPolicy == cronjob.ForbidConcurrent && len(seen.Status.Active) > 0
	because := ""
	if waitsForJob {
		because = ", because concurrencyPolicy is Forbid and its Job is not expected to end in time"
	}
	skipIsUncertain := waitsForJob && endIsUnknown
	switch {
	case f.Skipped && skipIsUncertain:
		l.add("starts its next Job %s if its current Job has finished by then (concurrencyPolicy: Forbid)", s.at(f.Scheduled))
	case f.Skipped:
		l.add("skips its run %s%s", s.at(f.Scheduled), because)
		if hasNextJob {
			l.add("%s", s.describeNextJob(f.Next, slot, ""))
		}
	case hasNextJob:
		l.add("%s", s.describeNextJob(f.Next, slot, because))
	default:
		l.add("has the schedule %q", seen.Spec.Schedule)
	}
	return l
}

// describeNextJob says that the CronJob creates its next Job at the time created. If that is late for
// the scheduled time slot, it says so and appends because.
func (s *simulator) describeNextJob(created, slot time.Time, because string) string {
	if created.Sub(slot) > time.Second {
		return fmt.Sprintf("starts its next Job %s, late for the run of %s%s", s.at(created), s.clock(slot), because)
	}
	return "starts its next Job " + s.at(created)
}
