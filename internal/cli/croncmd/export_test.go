package croncmd

// The external tests use these private names.

type CronReport = cronReport

var (
	SelectsByTime = selectsByTime
	ToReplay      = toReplay
)
