package diagnosis

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim/sim/internal/history"
)

// This file decides the cause of an exported Job that reached its deadline.

// Cause returns the wait or run that used up the Job's deadline. It returns trouble, which is the main trouble of
// the Job's pods, if there is no such stint or if that trouble explains the failure better.
func (u TimeUse) Cause(trouble Finding) Finding {
	switch {
	case u.Main.Kind == "" && trouble.Kind == "":
		return u.waitOfLargestShare()
	case trouble.Kind == Running && u.outlasts(trouble.Pod):
		return u.Main.Finding
	case u.Main.Kind == "", u.Main.Kind == trouble.Kind, trouble.Kind == NodeLost:
		return trouble
	case u.Main.isWait() && u.explainsWait(trouble), !u.Main.isWait() && u.explainsRun(trouble):
		return trouble
	}
	return u.Main.Finding
}

// FurthestBehind returns the trouble of the pod that was furthest behind at the deadline, if it ranks above the
// given trouble. Otherwise it returns the given trouble.
func (u TimeUse) FurthestBehind(trouble Finding) Finding {
	if len(u.laggards) > 0 && (trouble.Kind == Running || trouble.Kind == FailedCreate && u.laggards[0].lag() > lacksRoom) {
		return u.laggards[0].Finding
	}
	return trouble
}

// mayAwait reports whether Main may have lasted only because the given pod was behind.
func (u TimeUse) mayAwait(peer GonePod) bool {
	if u.hasSuccess { // a hang can take another pod's room, but cannot keep it from starting
		return peer.lag() > lacksRoom
	}
	return peer.lag() > restarted // any restarts came before the main run
}

// outlasts reports whether Main is a run that needed no other pod, and the named pod had no long run. If both
// pods ran for long, Main may be a coordinator that waited for the named pod.
func (u TimeUse) outlasts(podName string) bool {
	ranLong := func(s Stint) bool {
		return s.Pod == podName && (s.Activity == history.Running || s.Kind == Initializing)
	}
	return u.hasSuccess && u.Main.Kind == Running && !slices.ContainsFunc(u.long, ranLong)
}

// awaitsPeerInInit reports whether several pods stayed in an init container, while another pod was further behind.
func (u TimeUse) awaitsPeerInInit() bool {
	hasSeveral := slices.ContainsFunc(u.long, func(s Stint) bool { return s.Kind == Initializing && s.Pod != u.Main.Pod })
	hasWorsePeer := slices.IndexFunc(u.laggards, func(g GonePod) bool { return g.lag() == inInit }) > 0
	return hasSeveral && hasWorsePeer && u.mayAwait(u.laggards[0])
}

// waitOfLargestShare returns a wait that belongs to the largest share of the time, or the zero Finding if there is none.
func (u TimeUse) waitOfLargestShare() Finding {
	for _, wait := range u.Waits {
		if len(u.Shares) > 0 && wait.Activity == u.Shares[0].Activity {
			return wait.Finding
		}
	}
	return Finding{}
}

// explainsWait reports whether the trouble is the reason for the main wait, or already names that wait.
func (u TimeUse) explainsWait(trouble Finding) bool {
	containerFailed := trouble.Container != "" && trouble.Kind != Running
	isAwaited := trouble.Blames(u.Main.Container)
	switch {
	case u.Main.Kind == Initializing && trouble.Blocks() && u.awaitsPeerInInit():
		return true
	case u.Main.Kind == Initializing && isAwaited:
		return trouble.Kind == Running || u.lastFailure.After(u.Main.From)
	case u.Main.Kind == SidecarProbe && isAwaited:
		return containerFailed
	}
	return containerFailed && u.Main.Length() < u.Total/4 // short waits add up because the pods keep failing
}

// explainsRun reports whether the trouble may be the reason why the last run did not end in time.
func (u TimeUse) explainsRun(trouble Finding) bool {
	if trouble.IsDisruption() { // the run may have lacked only the time that was lost
		return true
	}
	// The running container may be a helper, or may need the container that is in trouble.
	otherContainerFailed := trouble.Container != "" && trouble.Role != Init && !u.Main.Blames(trouble.Container)
	return trouble.Pod == u.Main.Pod && (trouble.Blocks() || otherContainerFailed)
}

// main returns the longest stint that can be blamed for an activity that took more than half of the time
// between from and to. It returns the zero Stint if there is none.
func (l stints) main(from, to, lastFailure time.Time) (main Stint) {
	known := slices.DeleteFunc(slices.Clone(l), func(s Stint) bool { return s.Activity == history.Unknown })
	shares, half := known.divide(from, to), to.Sub(from)/2
	if len(shares) == 0 || shares[0].Time <= half {
		return Stint{}
	}
	for _, stint := range known {
		isToBlame := stint.Kind != "" && stint.Activity == shares[0].Activity
		switch stint.Activity {
		case history.NoPod: // a Job also lacks pods for other reasons than a refusal
			isToBlame = isToBlame && stint.Length() > half
		case history.Running:
			isLastRun := to.Sub(stint.To) <= eventLag && !stint.From.Before(lastFailure)
			isToBlame = isToBlame && stint.Length() > half && isLastRun
		}
		if isToBlame && stint.Length() > main.Length() {
			main = stint
		}
	}
	return main
}

// lastFailure returns when a container last failed or was being restarted, or zero.
func (s *Snapshot) lastFailure(all stints) (t time.Time) {
	for _, p := range s.Pods {
		if p.History.Outcome() == history.Failed && !p.Withdrawn && p.Disruption.Kind == "" {
			t = history.Later(t, p.History.Ended)
		}
	}
	for _, stint := range all {
		if stint.Activity == history.Restarting || stint.Activity == history.CrashLoop {
			t = history.Later(t, stint.To)
		}
	}
	return t
}
