package main

// stopMutants are wrong rules of the kubelet for the deadline of a pod and for how it stops.
var stopMutants = []mutant{
	{
		name: "the deadline of a pod counts from its creation",
		file: "pod/kubelet/deadline.go", in: "podSync.pastDeadline",
		old: "!s.now.Before(s.deadline(*s.old.StartTime))", new: "!s.now.Before(s.deadline(s.pod.CreationTimestamp))",
		why: "from status.startTime (pastActiveDeadline in active_deadline.go)",
	},
	{
		name: "a pod may be active for a moment longer than its deadline",
		file: "pod/kubelet/deadline.go", in: "podSync.pastDeadline",
		old: "!s.now.Before(s.deadline(*s.old.StartTime))", new: "s.now.After(s.deadline(*s.old.StartTime))",
		why: "duration >= allowedDuration (active_deadline.go)",
	},
	{
		name: "the deadline of a pod is reported each time",
		file: "pod/kubelet/deadline.go", in: "podSync.noteDeadline",
		old: " || s.deadlineNoted()", new: "",
		why: "once: a documented simplification of the kubelet's repeats",
	},
	{
		name: "the grace of the pod goes before that of its deletion",
		file: "pod/kubelet/stop.go", in: "podSync.graceSeconds",
		old: "case s.deleted && asked != nil:", new: "case s.deleted && asked != nil && s.pod.Spec.TerminationGracePeriodSeconds == nil:",
		why: "the deletion says how long (calculateEffectiveGracePeriod)",
	},
	{
		name: "a grace of 0 kills at once",
		file: "pod/kubelet/stop.go", in: "podSync.stopAfter",
		old: "max(left, minimumGraceSeconds)", new: "max(left, 0)",
		why: "every container gets 2 s (minimumGracePeriodInSeconds)",
	},
	{
		name: "sidecars stop together with the containers",
		file: "pod/kubelet/stop.go", in: "podSync.stop",
		old: "!s.isTurn(i, since) && waited < apitime.Seconds(all)", new: "!s.isTurn(i, since) && waited < 0",
		why: "they wait until the containers have ended (terminationOrdering)",
	},
	{
		name: "a container that ends before its turn is not reported as killed where all begin anew",
		file: "pod/kubelet/restartall.go", in: "podSync.noteEnded",
		old: "r.FinishedAt.After(decided)", new: "false",
		why: "whom the kubelet kills is decided at the beginning (getContainersToReset)",
	},
	{
		name: "sidecars stop in the order of their start",
		file: "pod/kubelet/stop.go", in: "podSync.isTurn",
		old: "next := s.nextSidecar(sidecar)", new: "next := s.inits",
		why: "in the reverse order (terminationOrdering)",
	},
	{
		name: "a sidecar that has ended by itself keeps none waiting",
		file: "pod/kubelet/stop.go", in: "podSync.isTurn",
		old: "r.State == Exited && r.FinishedAt.After(since)", new: "false",
		why: "those before it wait until its turn would have come (terminationOrdering)",
	},
	{
		name: "a grace period that changes reaches sidecars that wait",
		file: "pod/kubelet/stop.go", in: "podSync.stoppingSince",
		old: "r.StopOrdered, r.PodGraceSeconds", new: "r.StopOrdered, graceSeconds",
		why: "the kubelet stops the pod with the grace period of the beginning (SyncTerminatingPod)",
	},
	{
		name: "a deadline that passes while a pod stops is reported at once",
		file: "pod/kubelet/deadline.go", in: "podSync.noteDeadline",
		old: "s.stoppedBefore && s.alive", new: "false",
		why: "the kubelet waits for the containers, and then works out the status",
	},
	{
		name: "a deadline that passes while a pod stops is not reported",
		file: "pod/kubelet/deadline.go", in: "podSync.deadlineNoted",
		old: "s.stoppedBefore && !since.Before(s.deadline(*s.old.StartTime))", new: "s.stoppedBefore && !since.IsZero()",
		why: "the status after the stop says that it has passed, and so does an event (ShouldEvict)",
	},
	{
		name: "a sidecar has the whole grace once its turn comes",
		file: "pod/kubelet/stop.go", in: "podSync.stopAfter",
		old: "max(hook, int64(waited/time.Second))", new: "hook",
		why: "the grace is that of the pod: what the containers took is used up (killContainer with terminationOrdering)",
	},
	{
		name: "a kubelet that was restarted goes on with the counts of its probes",
		file: "pod/kubelet/restart.go", in: "Probing.Restart",
		old: "*p = Probing{Kind: p.Kind}", new: "p.run = 0",
		why: "they are in its memory (worker in prober)",
	},
	{
		name: "a container has to pass its startupProbe again whenever the kubelet is restarted",
		file: "pod/kubelet/restart.go", in: "Probing.Restart",
		old: "apitime.Whole(r.StartedAt).Before(now.Add(-restartGrace))", new: "now.IsZero()",
		why: "only if it has started in the 10 s before (kubeletRestartGracePeriod in prober)",
	},
	{
		name: "a container that has just started need not pass its startupProbe again when the kubelet is restarted",
		file: "pod/kubelet/restart.go", in: "Probing.Restart",
		old: "now.Add(-restartGrace)", new: "now",
		why: "what started in the 10 s before begins anew (kubeletRestartGracePeriod in prober)",
	},
	{
		name: "a kubelet that was restarted goes on with the grace period that it gave",
		file: "pod/kubelet/restart.go", in: "Run.Restart",
		old: "r.Stopping, r.StopOrdered, r.PodGraceSeconds = false, time.Time{}, 0", new: "_ = r.Stopping",
		why: "it gives all of it again (SyncTerminatingPod)",
	},
	{
		name: "with the cadence a retry is up to twice as late",
		file: "pod/kubelet/cadence.go", in: "Cadence.RetryAfter",
		old: "wait / 2 *", new: "wait *",
		why: "workerBackOffPeriodJitterFactor is 0.5",
	},
	{
		name: "with the cadence a long wait takes one sync",
		file: "pod/kubelet/cadence.go", in: "Cadence.RetryAfter",
		old: "min(max(0, left), resyncInterval)", new: "max(0, left)",
		why: "completeWork waits for resyncInterval at most",
	},
	{
		name: "with the cadence a pod ends with its container",
		file: "pod/kubelet/cadence.go", in: "podSync.waitsToStop",
		old: "s.seen(s.lastEnd).Add(relistPeriod)", new: "s.seen(s.lastEnd)",
		why: "podWorkerLoop waits for a newer status",
	},
	{
		name: "with the cadence a crash loop shows at once",
		file: "pod/kubelet/waiting.go", in: "podSync.waiting",
		old: "!r.endShownBy(old) && !r.Replacing", new: "false",
		why: "SyncPod makes the status before doBackOff",
	},
	{
		name: "a pod that was given up keeps its sandbox",
		file: "pod/kubelet/sync.go", in: "podSync.decide",
		old: "s.wasGivenUp()", new: "false",
		why: "KillPod of computePodActions",
	},
	{
		name: "an init container that fails after a reboot is restarted before that is stored",
		file: "pod/kubelet/status.go", in: "podSync.mustShowEnd",
		old: "s.isWithheld(i, old)", new: "false",
		why: "ValidateContainerStateTransition",
	},
}
