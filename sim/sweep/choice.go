package sweep

// Choice holds the backoff limit and the minimum deadline that [Chooser.Choose] finds. Its Limit and
// deadline fields are valid only if Reached is true.
type Choice struct {
	// Want is the required probability that the Job completes, copied from [Chooser.Want].
	Want float64 `json:"want"`
	// Field names the Job field that the search varied. It is "backoffLimitPerIndex" if the Job
	// sets that field and has restartPolicy Never. Otherwise it is "backoffLimit", because only
	// backoffLimit counts container restarts.
	Field string `json:"field"`
	// OfAll is the Job's backoffLimit if that value capped the search for a backoffLimitPerIndex,
	// and nil otherwise. backoffLimit counts the failures of all indexes together, so if it is
	// below [Chooser.MaxLimit], the search tries no per-index limit above it.
	OfAll *int32 `json:"ofAll,omitempty"`
	// Reached reports whether the search found a backoff limit that gives the required
	// probability of completion.
	Reached bool `json:"reached"`
	// Limit is the smallest backoff limit that gives the required probability of completion.
	Limit int32 `json:"limit"`
	// Exact reports whether Limit and Reached follow from exact probabilities instead of samples.
	Exact bool `json:"exact"`
	// ObservedRuns is the number of real runs from which the workload was learned, or 0 if it was
	// not learned. If it is positive, all results are for [workload.Cautious].
	ObservedRuns int `json:"observedRuns,omitempty"`
	// Path is the manifest path under which to set the backoff limit and the deadline: "spec" for
	// a Job, or "spec.jobTemplate.spec" for a CronJob.
	Path string `json:"path"`
	// Deadline is the minimum activeDeadlineSeconds: it is just long enough for every simulated run
	// that completed, plus Margin. Add room before you use it, because any delay that was not
	// simulated can exceed it. If the odds are exact but the runs are too few to confirm Want with
	// that deadline, Deadline is the worst case from package sim/bounds, if there is one.
	Deadline int64 `json:"deadline"`
	// DeadlineReaches reports whether the Job is known to reach Want with both Limit and Deadline. If
	// it is false, the minimum is unknown.
	DeadlineReaches bool `json:"deadlineReaches"`
	// Margin is the number of seconds in Deadline and ShorterDeadline that allow for the slower
	// timing of a real kubelet. It is 0 if the runs had that timing; see [sim.Config.KubeletCadence].
	Margin int64 `json:"margin"`
	// LimitDeadline is the shortest activeDeadlineSeconds that gives a failing Job time to reach
	// the chosen backoff limit, or 0 if that time is unknown; see TimeToLimit in sim/bounds.
	// [Choice.Deadline] is at least this long.
	LimitDeadline int64 `json:"limitDeadline,omitempty"`
	// ShorterDeadline is an activeDeadlineSeconds that is long enough for 99% of the simulated
	// runs that completed. It is far below [Choice.Deadline] if a few runs take very long.
	ShorterDeadline int64 `json:"shorterDeadline"`
	// Cost estimates the probability that [Choice.Deadline] stops a Job that
	// would otherwise complete. The deadline is chosen to stop none of the simulated runs, so
	// only Cost.High, the upper end of the confidence interval, is informative. It is 0 if
	// Deadline is the worst case.
	Cost Odds `json:"cost"`
	// MayDo is the smallest backoff limit that may be enough but could not be confirmed, or a
	// negative number if there is none. With this limit, the observed completion rate is at least
	// Want, but the lower end of its confidence interval is not. More runs might confirm it.
	MayDo int32 `json:"mayDo"`
	// Trials holds the results for the candidate backoff limits, in ascending order of limit. It
	// omits most candidates that were only screened. A rejected candidate may have fewer runs.
	Trials []Trial `json:"trials"`
}

// Trial holds the results for one candidate backoff limit that a [Chooser] tested. The Job was
// simulated many times with that limit and without activeDeadlineSeconds.
type Trial struct {
	// Limit is the value of backoffLimit or backoffLimitPerIndex that was tested; [Choice.Field]
	// says which.
	Limit int32 `json:"limit"`
	// Odds is the estimated probability that the Job completes with this backoff limit, computed
	// from the embedded Tally.
	Odds Odds `json:"odds"`
	// Exact is the probability that Odds estimates, or nil if it is unknown; see [Point.Exact].
	Exact *float64 `json:"exact,omitempty"`
	Tally
}
